const node = require('./maelstrom-node.cjs')

let elements = new Set()

node.on('add', ({ element }) => {
  elements.add(element)
})
node.on('read', () => ({ value: [...elements] }))
node.on('replicate', ({ value }) => {
  // The mistake: what others have takes the place of one's own.
  elements = new Set(node.mistaken ? value : [...elements, ...value])
})
setInterval(() => {
  for (const peer of node.peers) node.send(peer, { type: 'replicate', value: [...elements] })
}, 1000)
