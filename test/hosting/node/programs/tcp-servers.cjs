// Servers: addresses, ports that are taken, connections that stay open.
const net = require('node:net')
const scenes = require('./tcp-scenes.cjs')
const { wait } = scenes

const listen = (stage, server, ...where) =>
  new Promise((resolve) => {
    server.once('error', () => {}).once('close', resolve)
    server.listen(...where, () => {
      stage.name(server.address().port, 'PORT')
      resolve()
    })
  })

void scenes({
  async 'fields of both sockets'(stage) {
    const { server, client, socket } = await stage.pair()
    stage.tell('server', server.address(), server.listening)
    for (const [name, end] of [
      ['client', client],
      ['accepted', socket],
    ]) {
      const { remoteAddress, remotePort, remoteFamily, localAddress, localPort, localFamily } = end
      stage.tell(name, remoteAddress, remotePort, remoteFamily, localAddress, localPort, localFamily)
      stage.tell(name, end.address(), end.readyState, end.pending, end.connecting, end.allowHalfOpen)
    }
  },
  async 'before anything'(stage) {
    const server = new net.Server()
    const socket = new net.Socket()
    stage.tell('server', server.address(), server.listening)
    stage.tell(
      'socket',
      socket.address(),
      socket.readyState,
      socket.pending,
      socket.connecting,
      socket.remoteAddress,
    )
    stage.tell('socket', socket.localPort, socket.bytesRead, socket.bytesWritten, socket.timeout)
    await new Promise((resolve) => server.close((error) => resolve(stage.tell('server', error))))
  },
  async 'close with an open connection'(stage) {
    const { server, client, socket } = await stage.pair()
    client.resume()
    socket.resume()
    server.close((error) => stage.tell('server', 'told that it closed', error))
    stage.tell('server', server.listening, server.address())
    await wait(20)
    server.getConnections((error, count) => stage.tell('server', 'connections', error, count))
    await wait(5)
    client.end()
  },
  async 'a port that is taken'(stage) {
    const first = stage.watch('first', net.createServer())
    const second = stage.watch('second', net.createServer())
    await listen(stage, first, 0)
    second.on('error', () => {})
    second.listen(first.address().port)
    stage.tell('second', second.listening)
    await wait(10)
    stage.tell('second', second.listening, second.address())
    first.close()
    await wait(10)
  },
  async 'a port that is taken, by a host'(stage) {
    const first = stage.watch('first', net.createServer())
    const second = stage.watch('second', net.createServer())
    await listen(stage, first, 0, '127.0.0.1')
    stage.tell('first', first.address())
    second.on('error', () => {})
    second.listen(first.address().port, '127.0.0.1')
    await wait(10)
  },
  async 'listens twice'(stage) {
    const server = stage.watch('server', net.createServer())
    await listen(stage, server, 0)
    try {
      server.listen(0)
    } catch (error) {
      stage.tell('server', 'throws', error)
    }
  },
  async 'listens again after it has closed'(stage) {
    const server = stage.watch('server', net.createServer())
    await listen(stage, server, 0)
    const { port } = server.address()
    await new Promise((resolve) => server.close(resolve))
    await listen(stage, server, port)
    stage.tell('server', server.address())
  },
  async 'most connections'(stage) {
    const { server, port } = await stage.pair()
    server.maxConnections = 1
    server.on('drop', ({ remoteAddress }) => stage.tell('server', 'drops', remoteAddress))
    const second = stage.watch('second', net.connect(port, '127.0.0.1'))
    second.on('error', () => {}).resume()
    await wait(20)
    server.getConnections((error, count) => stage.tell('server', 'connections', error, count))
    await wait(5)
  },
  async 'paused on connect'(stage) {
    const { client, socket } = await stage.pair({ pauseOnConnect: true })
    socket.on('data', () => {})
    client.write('wait')
    await wait(20)
    stage.tell('accepted', 'goes on')
    socket.resume()
  },
})
