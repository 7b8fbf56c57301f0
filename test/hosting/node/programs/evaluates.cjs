// Runs the code in the variable CODE.
const words = {
  require,
  net: require('node:net'),
  log: console.log,
  /** Returns a UDP socket that logs what it receives, and calls `then` when all nodes have started. */
  udp(at, then = () => {}) {
    const socket = require('node:dgram').createSocket({ type: 'udp4', reuseAddr: true })
    socket.on('message', (data, { address }) => console.log(`${String(data)} from ${address}`))
    socket.on('error', ({ code }) => console.log(code))
    return socket.bind(at, () => setTimeout(then, 1, socket))
  },
}
require('node:vm').compileFunction(process.env.CODE, Object.keys(words))(...Object.values(words))
