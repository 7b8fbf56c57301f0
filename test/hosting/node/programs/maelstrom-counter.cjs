const node = require('./maelstrom-node.cjs')

/** By node: the sum of what was added there, and how often. */
const sums = {}

node.on('add', ({ delta }) => {
  const { sum, times } = sums[node.id] ?? { sum: 0, times: 0 }
  sums[node.id] = { sum: sum + delta, times: times + 1 }
})
node.on('read', () => ({ value: Object.values(sums).reduce((all, { sum }) => all + sum, 0) }))
node.on('replicate', ({ value }) => {
  for (const [id, other] of Object.entries(value))
    // The mistake: what is heard last is taken for the newest, even of this node itself.
    if (node.mistaken || !(sums[id]?.times >= other.times)) sums[id] = other
})
setInterval(() => {
  for (const peer of node.peers) node.send(peer, { type: 'replicate', value: sums })
}, 1000)
