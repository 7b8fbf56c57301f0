import { code, oneOf, phase, some, soon } from './source.js'

const data = oneOf(`'x'`, `''`, `['a', Buffer.from('b')]`, 'Buffer.alloc(65_507)', 'Buffer.alloc(65_508)')
/** Each step sends one datagram in each direction, because the network may reorder two. */
const action = (me: string) => {
  const send = code`send(${me}, ${data}, ${oneOf(`${me}.callback('sent #')`, 'undefined')})`
  const close = `${me}.socket.close(${me}.callback('closed #'))`
  const connect = `${me}.peer && ${me}.socket.connect(${me}.peer.port, ${me}.peer.address, () => { ${me}.isConnected = true })`
  // A socket loses a port that Linux has chosen. The port of the server is such a port only in plain Node.
  const disconnect = me === 'client' ? 'client.socket.disconnect(); client.isConnected = false' : send
  const any = oneOf(send, send, send, send, connect, connect, disconnect, close, code`${send}; ${close}`)
  return soon(code`try { ${any} } catch (error) { ${me}.event(error.code) }`)
}
const step = (actor: string, other: string) =>
  code`await step(${actor}, ${other}, ${phase}, () => { ${action(actor)} }, () => { ${oneOf('', action(other))} })`

/** Two UDP sockets that send, connect and close. Loopback delivers before an immediate and a network after it, so no immediates are logged. */
export const datagrams = code`const client = strand('client #'), server = strand('server #', 'server')
const send = ({ socket, peer, isConnected }, data, done) => isConnected ? socket.send(data, done) : peer && socket.send(data, peer.port, peer.address, done)
for (const me of [client, server]) {
  me.hasImmediates = false
  me.socket = me.watch(dgram.createSocket('udp4'), 'socket', 'listening connect error close')
  me.socket.on('message', (data, from) => { me.peer = from; me.input(\`\${from.size} bytes of \${from.family}: \${data.toString('hex', 0, 2)}\`) })
}
client.peer = await bind(server)
await bind(client)
await settle()
${some(oneOf(step('client', 'server'), step('client', 'server'), step('server', 'client')), 7, '\n')}`
