import fc from 'fast-check'
import { code, oneOf, phase, some, soon } from './source.js'

const connect = code`await step(client, server, 'io', () => {
  const socket = client.watch(net.connect(address), 'socket #', 'connect end error close').resume()
  ${oneOf('', `socket.write('x', client.callback('written #'))`)}
  clients.push(socket)
})`
const ofClient = oneOf('clients.shift()?.end()', 'clients.shift()?.destroy()')
const ofServer = oneOf(
  `listener.close(server.callback('closed #'))`,
  `listener.getConnections((_, count) => server.event(\`\${count} connections\`))`,
  'accepted.shift()?.destroy()',
)

/** A server that accepts, counts and refuses connections, and closes. */
export const servers = code`const client = strand('client #'), server = strand('server #', 'server')
const clients = [], accepted = []
atEnd(() => clients.forEach((socket) => socket.destroy()))
const listener = server.watch(net.createServer({ allowHalfOpen: ${fc.boolean()} }), 'server', 'connection close')
listener.on('connection', (socket) => accepted.push(server.watch(socket, 'socket #', 'data end error close')))
const address = await listen(listener)
${some(
  oneOf(
    connect,
    code`await step(client, server, ${phase}, () => { ${soon(ofClient)} })`,
    code`await step(server, client, ${phase}, () => { ${soon(ofServer)}; server.event('act #') })`,
  ),
  5,
  '\n',
)}`
