const node = require('./maelstrom-node.cjs')

let before = ''
node.on('echo', ({ echo }) => {
  // The mistake: an answer for everybody, which is that of the request before.
  const answer = node.mistaken ? before : echo
  before = echo
  return { echo: answer }
})
