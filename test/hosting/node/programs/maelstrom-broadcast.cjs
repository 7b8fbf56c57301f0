const node = require('./maelstrom-node.cjs')

const messages = new Set()
let neighbours = []

/** The mistake: a message is told once, and whoever does not hear it never does. */
async function tell(neighbour, message) {
  for (;;) {
    try {
      return await node.ask(neighbour, { type: 'broadcast', message })
    } catch {
      if (node.mistaken) return
    }
  }
}

node.on('topology', ({ topology }) => {
  neighbours = topology[node.id]
})
node.on('broadcast', ({ message }, from) => {
  if (messages.has(message)) return
  messages.add(message)
  for (const neighbour of neighbours) if (neighbour !== from) void tell(neighbour, message)
})
node.on('read', () => ({ messages: [...messages] }))
