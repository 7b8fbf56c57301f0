const net = require('node:net')
const { once } = require('node:events')
const { cases, described, each, outcome, wait } = require('./lib/cases.cjs')

const told =
  'lookup connect ready data end finish drain timeout close error connectionAttempt connection listening drop'.split(
    ' ',
  )
function watched(name, one) {
  const emit = one.emit.bind(one)
  one.emit = (event, ...given) => {
    if (told.includes(event))
      console.log(
        name,
        event,
        ...given
          .map((each) =>
            each instanceof Error
              ? described(each)
              : Buffer.isBuffer(each) || typeof each !== 'object'
                ? String(each)
                : '',
          )
          .map((each) => each.replace(/\b\d{4,5}\b/g, 'PORT')),
      )
    return emit(event, ...given)
  }
  return one
}
/** Reads a socket to its end. */
const closed = (socket) => new Promise((resolve) => socket.resume().once('close', resolve))
const listening = async (handler, options = {}) => {
  const server = net.createServer(options, handler)
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  return server
}

cases({
  async 'a conversation'() {
    const server = await listening((socket) =>
      watched('server', socket).on('data', (data) => socket.end(`echo ${data}`)),
    )
    const client = watched('client', net.connect(server.address().port, '127.0.0.1'))
    client.resume()
    client.write('hello')
    await closed(client)
    console.log(client.bytesRead, client.bytesWritten, client.readyState, client.destroyed, client.connecting)
    server.close()
    await once(server, 'close')
    console.log(server.listening, server.address())
    await wait(10)
  },
  async 'nobody listens'() {
    const server = await listening(() => {})
    const { port } = server.address()
    server.close()
    await once(server, 'close')
    const client = watched('client', net.connect(port, '127.0.0.1'))
    client.on('error', () => {})
    await closed(client)
  },
  async 'a name with two addresses, where nobody listens'() {
    const server = await listening(() => {})
    const { port } = server.address()
    server.close()
    await once(server, 'close')
    const lookup = (_host, options, told) =>
      options.all
        ? told(null, [
            { address: '127.0.0.1', family: 4 },
            { address: '127.0.0.2', family: 4 },
          ])
        : told(null, '127.0.0.1', 4)
    const client = net.connect({ port, host: 'two.test', lookup })
    const [error] = await once(client, 'error')
    console.log(
      error.constructor.name,
      error.code,
      error.errors?.map((each) => described(each).replace(/\d{4,5}/g, 'PORT')),
    )
  },
  'wrong arguments': () =>
    each({
      'port 70000': () => net.connect(70_000),
      'port text': () => net.connect({ port: 'x' }),
      'no port': () => net.connect({}),
      'listen at 70000': () => net.createServer().listen(70_000),
      'listen at text': () => net.createServer().listen({ port: 'x' }),
      'a handler of text': () => net.createServer('x'),
      'a time-out of text': () => new net.Socket().setTimeout('x'),
      'a negative time-out': () => new net.Socket().setTimeout(-1),
      'write without a connection': () => new net.Socket().on('error', () => {}).write('x'),
      'listen twice': () => {
        const server = net.createServer().listen(0, '127.0.0.1')
        try {
          server.listen(0)
        } finally {
          server.close()
        }
      },
      'close what is closed': () =>
        new Promise((resolve) => net.createServer().close((error) => resolve(described(error)))),
    }),
  async 'a port in use'() {
    const server = await listening(() => {})
    const other = watched('other', net.createServer())
    other.on('error', () => {})
    other.listen(server.address().port, '127.0.0.1')
    await wait(5)
    console.log(other.listening)
    server.close()
  },
  async 'half open'() {
    const server = await listening(
      (socket) => {
        socket.on('end', () => setTimeout(() => socket.end('l'), 5)).resume()
      },
      { allowHalfOpen: true },
    )
    const client = watched(
      'client',
      net.connect({ port: server.address().port, host: '127.0.0.1', allowHalfOpen: true }),
    )
    client.end('x')
    await closed(client)
    server.close()
  },
  async 'a time-out'() {
    const server = await listening(() => {})
    const client = watched(
      'client',
      net.connect({ port: server.address().port, host: '127.0.0.1', timeout: 10 }),
    )
    await once(client, 'timeout')
    console.log(client.timeout, client.destroyed)
    client.on('error', () => {}).destroy(new Error('own'))
    await closed(client)
    server.close()
  },
  async reset() {
    const server = await listening((socket) => socket.once('data', () => socket.resetAndDestroy()))
    const client = watched('client', net.connect(server.address().port, '127.0.0.1'))
    client.on('error', () => {})
    client.write('x')
    await closed(client)
    server.close()
  },
  async 'a server with one place'() {
    const server = await listening((socket) => socket.write('welcome'))
    let dropped
    server.on('drop', ({ remoteAddress }) => (dropped = remoteAddress))
    server.maxConnections = 1
    const first = net.connect(server.address().port, '127.0.0.1')
    await once(first, 'data')
    const second = watched('second', net.connect(server.address().port, '127.0.0.1'))
    second.on('error', () => {})
    await closed(second)
    server.getConnections((error, count) => console.log(error, count, dropped))
    first.destroy()
    server.close()
    await wait(5)
  },
  async aborted() {
    const controller = new AbortController()
    const server = net.createServer()
    server.listen({ port: 0, host: '127.0.0.1', signal: controller.signal })
    await once(server, 'listening')
    const client = watched('client', new net.Socket({ signal: controller.signal }))
    client.on('error', () => {})
    client.connect(server.address().port, '127.0.0.1')
    await once(client, 'connect')
    controller.abort()
    await wait(10)
    console.log(server.listening)
  },
  async addresses() {
    const server = await listening((socket) =>
      socket.end(`${socket.remoteFamily} ${socket.localAddress} ${socket.remoteAddress}`),
    )
    const client = net.connect(server.address().port, '127.0.0.1')
    console.log(
      String((await once(client, 'data'))[0]),
      client.address().family,
      client.remoteAddress,
      client.localFamily,
      typeof client.localPort,
    )
    server.close()
  },
  'addresses as text': () =>
    each({
      isIP: () => ['1.2.3.4', '::1', 'x', ''].map((each) => net.isIP(each)),
      BlockList: () => {
        const list = new net.BlockList()
        list.addSubnet('10.0.0.0', 8)
        return [list.check('10.1.1.1'), list.check('11.1.1.1')]
      },
      SocketAddress: () => new net.SocketAddress({ address: '1.2.3.4', port: 5 }).family,
      autoSelectFamily: () => net.getDefaultAutoSelectFamily(),
    }),
  async 'a local socket that does not exist'() {
    const client = watched('client', net.connect('/no/such.sock'))
    client.on('error', () => {})
    await closed(client)
    const [error] = await once(require('node:http').get({ socketPath: '/no/such.sock' }), 'error')
    console.log(error.message)
  },
  async 'a local socket'() {
    const path = require('node:path').join(require('node:os').tmpdir(), 'like-node.sock')
    const server = net.createServer((socket) => socket.end('local'))
    server.listen(path)
    await once(server, 'listening')
    const client = net.connect(path)
    console.log(String((await once(client, 'data'))[0]), server.address() === path)
    server.close()
  },
})
