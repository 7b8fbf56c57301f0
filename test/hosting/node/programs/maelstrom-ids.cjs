const node = require('./maelstrom-node.cjs')

let made = 0
// The mistake: the time is taken for unique.
node.on('generate', () => ({ id: node.mistaken ? Math.floor(Date.now() / 100) : `${node.id}-${++made}` }))
