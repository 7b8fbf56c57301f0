const node = require('./maelstrom-node.cjs')

const KEY = 'all'

async function read() {
  try {
    return (await node.ask('lin-kv', { type: 'read', key: KEY })).value
  } catch (error) {
    if (error.code === 20) return {}
    throw error
  }
}

function apply(state, [f, key, value]) {
  if (f === 'r') return [f, key, state[key] ?? null]
  state[key] = f === 'w' ? value : [...(state[key] ?? []), value]
  return [f, key, value]
}

node.on('txn', async ({ txn }) => {
  const from = await read()
  const to = { ...from }
  const done = txn.map((step) => apply(to, step))
  // The mistake: what others have written since the read is overwritten.
  if (node.mistaken) await node.ask('lin-kv', { type: 'write', key: KEY, value: to })
  else await node.ask('lin-kv', { type: 'cas', key: KEY, from, to, create_if_not_exists: true })
  return { txn: done }
})
