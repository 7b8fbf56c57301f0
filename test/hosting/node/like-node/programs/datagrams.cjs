// All sockets are on the loopback interface.
const dgram = require('node:dgram')
const { once } = require('node:events')
const { cases, described, each, wait } = require('./lib/cases.cjs')

const HOST = '127.0.0.1'
const withoutPort = (error) => described(error)?.replace(/:\d{4,5}\b/, ':port')
const immediate = () => new Promise(setImmediate)

async function bound(options = {}) {
  const socket = dgram.createSocket({ type: 'udp4', ...options }).unref()
  await once(socket.bind(0, HOST), 'listening')
  const got = []
  return Object.assign(
    socket.on('message', (data) => got.push(data)),
    { got, port: socket.address().port },
  )
}

async function connected(port) {
  const socket = await bound()
  socket.connect(port, HOST)
  await once(socket, 'connect')
  return socket.on('error', (error) => console.log('error:', withoutPort(error)))
}

/** Returns a socket whose peer has just been closed. */
async function abandoned() {
  const peer = await bound()
  const socket = await connected(peer.port)
  await once(peer.close(), 'close')
  return socket
}

const report = (title) => (error, size) => console.log(`${title}:`, error ? withoutPort(error) : size)

cases({
  async bursts() {
    for (const [size, recvBufferSize] of [
      ...[0, 100, 512, 1200, 3000, 5000, 9000, 30_000].map((size) => [size]),
      ...[1, 4096, 50_000, 200_000].map((buffer) => [1200, buffer]),
      [65_507, 1],
    ]) {
      const receiver = await bound({ recvBufferSize })
      for (let n = 0; n < 300; n++) receiver.send(Buffer.alloc(size, n), receiver.port, HOST)
      await wait(20)
      const isInOrder = receiver.got.every((data, n) => size === 0 || data[0] === n % 256)
      console.log(size, receiver.getRecvBufferSize(), '=>', receiver.got.length, isInOrder)
    }
  },
  async 'a burst in each turn of the loop'() {
    for (const burst of [32, 50]) {
      const receiver = await bound()
      const sender = await connected(receiver.port)
      await immediate()
      for (let turn = 0; turn < 10; turn++, await immediate())
        for (let n = 0; n < burst; n++) sender.send(Buffer.alloc(1200))
      await wait(20)
      console.log(burst, '=>', receiver.got.length)
    }
  },
  async 'a closed port'() {
    for (const count of [1, 2, 3]) {
      const socket = await abandoned()
      for (let n = 1; n <= count; n++) socket.send('x', report(`${n} of ${count}`))
      await wait(20)
    }
  },
  async 'a port that opens after the datagram'() {
    const socket = await abandoned()
    socket.send('x')
    const late = dgram.createSocket('udp4', () => console.log('received')).unref()
    late.bind(socket.remoteAddress().port, HOST)
    await wait(20)
  },
  async 'a refusal behind unread data'() {
    const peer = await bound()
    const socket = await connected(peer.port)
    socket.on('message', (data) => console.log(String(data)))
    peer.send('last words', socket.port, HOST, () => peer.close(() => socket.send('x')))
    await wait(20)
  },
  async 'too large'() {
    const socket = await connected((await bound()).port)
    socket.send(Buffer.alloc(65_508), report('connected'))
    socket.send([Buffer.alloc(40_000), Buffer.alloc(40_000)], report('in parts'))
    socket.send(Buffer.alloc(65_508))
    ;(await bound()).send(Buffer.alloc(70_000), socket.port, HOST, report('not connected'))
    await wait(20)
  },
  async 'a port in use'() {
    for (const [first, second] of [
      [false, false],
      [true, false],
      [false, true],
    ]) {
      const { port } = await bound({ reuseAddr: first })
      const socket = dgram.createSocket({ type: 'udp4', reuseAddr: second }).unref()
      console.log(withoutPort((await once(socket.bind(port, HOST), 'error'))[0]))
      await each({ address: () => socket.address(), buffer: () => socket.getRecvBufferSize() })
      await once(socket.bind(0, HOST), 'listening')
    }
  },
  async 'calls in the wrong state'() {
    const { port } = await bound()
    const closed = (await bound()).close()
    for (const socket of [closed, await connected(port), await bound()])
      await each({
        address: () => socket.address().address,
        peer: () => socket.remoteAddress().address,
        bind: () => void socket.bind(0, HOST),
        send: () => socket.send('x'),
        'send to': () => socket.send('x', port, HOST),
        'send to port 0': () => socket.send('x', 0, HOST),
        'negative buffer': () => socket.setRecvBufferSize(-1),
        'huge buffer': () => socket.setRecvBufferSize(2 ** 31),
        'no buffer': () => socket.setRecvBufferSize(0),
        disconnect: () => socket.disconnect(),
        close: () => void socket.close(),
      })
  },
})
