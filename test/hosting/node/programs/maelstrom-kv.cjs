const node = require('./maelstrom-node.cjs')

// The mistake: the store promises less than this service.
const [weaker = 'seq-kv'] = process.argv.slice(2)
const store = node.mistaken ? weaker : 'lin-kv'
for (const type of ['read', 'write', 'cas'])
  node.on(type, async ({ key, value, from, to }) => {
    const answer = await node.ask(store, { type, key, value, from, to })
    return type === 'read' ? { value: answer.value } : {}
  })
