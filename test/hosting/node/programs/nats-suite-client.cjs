// Core NATS stores nothing, so this client keeps the keys that its own subscription has received.
const { connect } = require('nats')

const received = []

module.exports = async () => {
  const nc = await connect({ servers: process.env.NATS_URL, reconnect: false })
  nc.subscribe('keys.*', {
    callback(_error, message) {
      received.push(message.string())
      message.respond()
    },
  })
  return { put: (key) => nc.request('keys.new', key, { timeout: 2000 }), keys: async () => received }
}
