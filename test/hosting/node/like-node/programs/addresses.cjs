// All sockets are on the loopback interface.
const dgram = require('node:dgram')
const dns = require('node:dns/promises')
const { once } = require('node:events')
const net = require('node:net')
const { promisify } = require('node:util')
const { cases, each } = require('./lib/cases.cjs')

const codeOf = (error) => `${error.syscall} ${error.code}`
const ends = (socket) => `${socket.localAddress} > ${socket.remoteAddress}`

async function connection(at, host, localAddress) {
  const server = net.createServer((socket) => socket.end(ends(socket))).listen(0, at)
  await once(server, 'listening')
  const { port, address } = server.address()
  const client = net.connect({ port, host, localAddress })
  const result = await once(client, 'connect').then(
    async () => `${address}, ${ends(client)}, ${(await client.toArray()).join('')}`,
    codeOf,
  )
  server.close()
  return result
}

async function bound(address = '127.0.0.1', port = 0, options = {}) {
  const socket = dgram.createSocket({ type: net.isIPv6(address) ? 'udp6' : 'udp4', ...options }).unref()
  await once(socket.bind(port, address), 'listening')
  return Object.assign(socket, { port: socket.address().port, sent: promisify(socket.send) })
}

async function datagram(from, at, to, size = 1) {
  const [sender, receiver] = [await bound(from), await bound(at)]
  await sender.sent(Buffer.alloc(size), receiver.port, to)
  const [, info] = await once(receiver, 'message')
  return { ...info, port: info.port === sender.port }
}

const [V4, MAPPED] = ['127.0.0.1', '::ffff:127.0.0.1']

cases({
  async connections() {
    for (const given of [
      ...[
        MAPPED,
        '::FFFF:7F00:1',
        '0:0:0:0:0:ffff:127.0.0.1',
        '0.0.0.0',
        '127.1',
        '0x7f000001',
        'LOCALHOST',
        '127.0.0.2',
        '::1',
      ].map((host) => [V4, host]),
      ...['::1', '::', '0:0:0:0:0:0:0:1', '127.0.0.2'].map((host) => ['0::0001', host]),
      ...['127.0.0.3', '0.0.0.0', '203.0.113.1', '::1'].map((from) => [V4, V4, from]),
      ['::ffff:7f00:1', V4],
      ['127.0.0.2', '127.0.0.2'],
    ])
      console.log(given.join(' '), '=>', await connection(...given))
  },
  names: () =>
    each({
      number: () => dns.lookup('2130706433'),
      mapped: () => dns.lookup('127.1', { family: 6, hints: require('node:dns').V4MAPPED }),
    }),
  async datagrams() {
    for (const given of [
      ...[0, 65_507, 65_508].map((size) => [V4, V4, V4, size]),
      ...[65_527, 65_528].map((size) => ['::1', '::1', '::1', size]),
      ...['localhost', '0.0.0.0', undefined, '::1', MAPPED].map((to) => [V4, V4, to]),
      [MAPPED, V4, MAPPED],
      [V4, MAPPED, V4],
      ['::1', V4, MAPPED],
      ['127.0.0.2', '127.0.0.3', '127.0.0.3'],
      ['203.0.113.1', V4, V4],
    ])
      console.log(given.join(' '), '=>', await datagram(...given).catch(codeOf))
  },
  async 'a shared port'() {
    const { port } = await bound(V4, 0, { reuseAddr: true })
    console.log(await bound(V4, port).catch(codeOf))
    const last = await bound(V4, String(port), { reuseAddr: true })
    last.send(['to the ', new Uint16Array([0x616c, 0x7473])], port)
    console.log(String((await once(last, 'message'))[0]))
  },
  async 'a chosen port after disconnect'() {
    const [socket, { port }] = [await bound(), await bound()]
    socket.connect(port)
    await once(socket, 'connect')
    socket.disconnect()
    console.log(socket.address())
    console.log(await socket.sent('x', port), socket.address().port > 0)
  },
  async options() {
    const calls = {
      setTTL: 0,
      setMulticastTTL: 256,
      setBroadcast: false,
      addMembership: 'x',
      setMulticastInterface: 'x',
      setRecvBufferSize: 10,
      getRecvBufferSize: 0,
      setSendBufferSize: 5000,
      getSendBufferSize: 0,
      getSendQueueSize: 0,
    }
    for (const socket of [new (class extends dgram.Socket {})('udp4'), await bound()])
      await each(
        Object.fromEntries(Object.entries(calls).map(([name, value]) => [name, () => socket[name](value)])),
      )
    await once(dgram.createSocket({ type: 'udp4', signal: AbortSignal.abort() }), 'close')
    dgram.createSocket('udp5')
  },
})
