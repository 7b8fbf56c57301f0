// How a connection begins, or does not.
const net = require('node:net')
const scenes = require('./tcp-scenes.cjs')
const { wait } = scenes

const notFound = (host) =>
  Object.assign(new Error(`getaddrinfo ENOTFOUND ${host}`), {
    errno: -3008,
    code: 'ENOTFOUND',
    syscall: 'getaddrinfo',
    hostname: host,
  })

void scenes({
  async 'to localhost, by its name'(stage) {
    const { port } = await stage.pair()
    const socket = stage.watch('second', net.connect({ port, host: 'localhost', family: 4 }))
    stage.tell('second', socket.connecting, socket.pending, socket.readyState, socket.remoteAddress)
    await new Promise((resolve) => socket.once('ready', resolve))
    stage.tell('second', socket.connecting, socket.pending, socket.readyState, socket.remoteAddress)
  },
  async 'with a lookup of its own'(stage) {
    const { port } = await stage.pair()
    const lookup = (host, options, done) =>
      setTimeout(
        () => (options.all ? done(null, [{ address: '127.0.0.1', family: 4 }]) : done(null, '127.0.0.1', 4)),
        5,
      )
    const socket = stage.watch('second', net.connect({ port, host: 'anything', lookup }))
    await new Promise((resolve) => socket.once('ready', resolve))
  },
  async 'with a lookup that fails'(stage) {
    const lookup = (host, _options, done) => setTimeout(() => done(notFound(host)), 5)
    const socket = stage.watch('client', net.connect({ port: 1, host: 'nobody', lookup }))
    socket.on('error', () => {})
    await wait(20)
  },
  async 'written before it is connected'(stage) {
    const { port, server } = await stage.pair()
    server.on('connection', (socket) => socket.resume())
    const socket = stage.watch(
      'second',
      net.connect(port, '127.0.0.1', () => stage.tell('second', 'told')),
    )
    stage.tell('second', socket.write('early'), socket.bytesWritten)
    socket.end('end')
    await wait(20)
    stage.tell('second', socket.bytesWritten)
  },
  async 'where nobody listens'(stage) {
    // The port is that of a client: taken, and no server's.
    const { client } = await stage.pair()
    const socket = stage.watch('second', net.connect(client.localPort, '127.0.0.1'))
    socket.on('error', () => {})
    socket.write('early', (error) => stage.tell('second', 'written', error))
    await wait(20)
    stage.tell('second', socket.destroyed, socket.readyState, socket.connecting, socket.pending)
  },
  async 'destroyed while it connects'(stage) {
    const { port } = await stage.pair()
    const socket = stage.watch('second', net.connect(port, '127.0.0.1'))
    socket.destroy()
    stage.tell('second', socket.connecting, socket.readyState)
    await wait(20)
  },
  async 'connected a second time'(stage) {
    const { port, client, server } = await stage.pair()
    server.on('connection', (socket) => socket.resume())
    client.resume()
    client.end()
    await new Promise((resolve) => client.once('close', resolve))
    client.connect(port, '127.0.0.1')
    await new Promise((resolve) => client.once('connect', resolve))
    client.end('again')
    await wait(20)
  },
  async 'a signal'(stage) {
    const { port } = await stage.pair()
    const controller = new AbortController()
    const socket = stage.watch('second', new net.Socket({ signal: controller.signal }))
    socket.on('error', () => {})
    socket.connect(port, '127.0.0.1')
    await wait(10)
    controller.abort()
    await wait(10)
    stage.tell('second', socket.destroyed)
  },
  async 'ports that are none'(stage) {
    for (const port of [-1, 65_536, 'x', undefined])
      try {
        net.connect({ port, host: '127.0.0.1' })
      } catch (error) {
        stage.tell('client', error.name, error)
      }
    for (const port of [-1, 65_536])
      try {
        net.createServer().listen(port)
      } catch (error) {
        stage.tell('server', error.name, error)
      }
  },
})
