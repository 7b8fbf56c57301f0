const node = require('./maelstrom-node.cjs')

async function read(key) {
  try {
    return (await node.ask('lin-kv', { type: 'read', key })).value
  } catch (error) {
    if (error.code === 20) return undefined
    throw error
  }
}

/** Changes what the store has, again and again until nobody else has changed it meanwhile. */
async function change(key, by) {
  for (;;) {
    const from = await read(key)
    const to = by(from)
    try {
      await node.ask('lin-kv', { type: 'cas', key, from, to, create_if_not_exists: true })
      return to
    } catch (error) {
      // The mistake: without an answer, the change may have taken place, and is made again.
      if (error.code !== 22 && !node.mistaken) throw error
    }
  }
}

node.on('send', async ({ key, msg }) => {
  const log = await change(`log ${key}`, (before = []) => [...before, msg])
  return { offset: log.length - 1 }
})

node.on('poll', async ({ offsets }) => {
  const msgs = {}
  for (const [key, offset] of Object.entries(offsets)) {
    const log = (await read(`log ${key}`)) ?? []
    msgs[key] = log.map((msg, i) => [i, msg]).slice(offset, offset + 10)
  }
  return { msgs }
})

node.on('commit_offsets', async ({ offsets }) => {
  for (const [key, offset] of Object.entries(offsets))
    await change(`committed ${key}`, (before = 0) => Math.max(before, offset))
})

node.on('list_committed_offsets', async ({ keys }) => {
  const offsets = {}
  for (const key of keys) offsets[key] = await read(`committed ${key}`)
  return { offsets }
})
