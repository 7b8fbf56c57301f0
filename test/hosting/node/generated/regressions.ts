import { readFileSync } from 'node:fs'

const pem = (name: string): string =>
  readFileSync(new URL(`../like-node/programs/lib/${name}.pem`, import.meta.url), 'utf8')
const KEYS = JSON.stringify({ key: pem('ec'), cert: pem('ec-certificate') })

const SIDES = `const client = strand('client'), server = strand('server', 'server')`

/** Returns a program in which the client connects, and then does this with its `socket`. */
const connecting = (server: string, client: string): string => `${SIDES}
const address = await listen(${server})
await step(client, server, 'io', () => { const socket = (client.socket = net.connect(address)); atEnd(() => socket.destroy()); ${client} })`

/** Returns a program on one node, with the strand `me`. */
const alone = (phase: string, body: string): string => `const me = strand('me')
if (has('client')) await from('${phase}', async () => { ${body} })`

const requests = (text: string): string =>
  connecting(
    `http.createServer((request) => { server.event('request'); server.watch(request, 'request', 'data end') })`,
    `socket.write(${JSON.stringify(text)})`,
  )
const HEAD = 'POST / HTTP/1.1\r\nhost: a\r\n'

const http2 = (answer: string): string => `${SIDES}
const address = await listen(http2.createServer().on('stream', (it) => (server.stream = server.watch(it.resume(), 'stream', 'finish aborted close'))))
await step(client, server, 'io', () => {
  const session = http2.connect(\`http://\${address.host}:\${address.port}\`).on('error', () => {})
  atEnd(() => session.destroy())
  client.watch(session.request(), 'stream', 'response data end close', { immediate: false })
})
await step(server, client, 'io', () => { const it = server.stream; ${answer} })`

/** A small program for each difference that was found, by what must hold. */
export const regressions: Readonly<Record<string, string>> = {
  "the promises of 'data' run before 'end'": connecting(
    `net.createServer((socket) => socket.end('x'))`,
    `client.watch(socket, 'socket', 'data end')`,
  ),
  "the promises of 'connection' run before 'data'": connecting(
    `net.createServer((socket) => { server.event('connection'); server.watch(socket, 'socket', 'data') })`,
    `socket.write('x')`,
  ),
  'data that has waited comes in a callback of its own': `${connecting(
    `net.createServer({ pauseOnConnect: true }, (socket) => (server.socket = server.watch(socket, 'socket', 'data')))`,
    `socket.write('x')`,
  )}
await step(server, client, 'io', () => { server.socket.resume(); server.event('resumed') })`,
  "the promises of end() run before 'finish'": `${connecting('net.createServer({ allowHalfOpen: true })', `client.watch(socket, 'socket', 'finish')`)}
await step(client, server, 'io', () => { client.socket.end(); client.event('ended') })`,
  "immediates run before 'close'": `${connecting('net.createServer()', `client.watch(socket, 'socket', 'close')`)}
await step(client, server, 'io', () => { client.socket.destroy(); client.event('destroyed') })`,
  "the promises of a request's 'data' run before its 'end'": requests(`${HEAD}content-length: 1\r\n\r\nx`),
  'promises run between the chunks of a request, and after its trailers': requests(
    `${HEAD}transfer-encoding: chunked\r\n\r\n1\r\nx\r\n1\r\ny\r\n0\r\na: b\r\n\r\n${HEAD}\r\n`,
  ),
  "HTTP/2: the promises of 'end' run before 'close'": http2(`it.respond(); it.end('x')`),
  "HTTP/2: a stream with several writes emits 'finish'": http2(`it.respond(); it.write('x'); it.end('y')`),
  'HTTP/2: a reset leaves before immediates': http2(`server.event('acts'); it.close(8)`),
  "TLS: the promises of 'connect' and 'connection' run before the handshake ends": `${SIDES}
const address = await listen(server.watch(tls.createServer(${KEYS}, (socket) => socket.on('error', () => {})), 'server', 'connection secureConnection', { immediate: false }))
await step(client, server, 'io', () => {
  const socket = tls.connect({ ...address, rejectUnauthorized: false }).on('error', () => {})
  atEnd(() => socket.destroy())
  client.watch(socket, 'socket', 'connect secureConnect', { immediate: false })
})`,
  'data that was written before a reset arrives': `${connecting(
    `net.createServer((socket) => (server.socket = socket))`,
    `socket.on('data', client.log).on('error', () => {})`,
  )}
await step(server, client, 'io', () => { server.socket.write('x'); server.socket.resetAndDestroy() })`,
  'a reset replaces an end of the same callback': `${connecting(
    `net.createServer({ pauseOnConnect: true }, (socket) => (server.socket = socket))`,
    `client.watch(socket, 'socket', 'end error').resume().write('x')`,
  )}
await step(server, client, 'io', () => { server.socket.end(); process.nextTick(() => server.socket.destroy()) })`,
  'a read of no bytes calls back in a tick': alone(
    'io',
    `const fd = fs.openSync(folder() + '/a', 'w+'); atEnd(() => fs.closeSync(fd)); fs.read(fd, Buffer.alloc(1), 0, 0, 0, me.callback('read')); me.event('returned')`,
  ),
  'a file that is copied onto itself keeps its content': alone(
    'io',
    `const file = folder() + '/a'; fs.writeFileSync(file, 'text'); await fs.promises.copyFile(file, file); me.log(fs.readFileSync(file))`,
  ),
  'immediates run before the callback of a file': alone(
    'io',
    `await new Promise((resolve) => { fs.stat('/', () => resolve(me.event('stat'))); me.event('returned') })`,
  ),
  "a file handle emits 'close' at once": alone(
    'io',
    `const closed = me.watch(await fs.promises.open(folder() + '/a', 'w'), 'handle', 'close').close(); me.log('returned'); await closed`,
  ),
  'promises run between the events of a watcher': alone(
    'io',
    `const dir = folder(), watcher = fs.watch(dir, (_, name) => me.event(name)); atEnd(() => watcher.close()); fs.mkdirSync(dir + '/a'); fs.mkdirSync(dir + '/b')`,
  ),
  'an address is looked up in a tick': alone(
    'io',
    `dns.lookup('127.0.0.1', me.callback('found')); me.event('returned')`,
  ),
  'a message of a port comes in the poll phase': alone(
    'timer',
    `const { port1, port2 } = new MessageChannel(); me.event('begins'); port1.once('message', () => me.event('message')); port2.postMessage(1)`,
  ),
  'promises run between the last messages of a closed port': alone(
    'io',
    `const { port1, port2 } = new MessageChannel(); port2.postMessage(1); port2.postMessage(2); port2.close(); me.watch(port1, 'port', 'message close', { immediate: false })`,
  ),
  'an aborted timer rejects after as many promises as in Node': alone(
    'io',
    `const c = new AbortController(); timers.setTimeout(999, null, c).catch(() => me.log('timeout')); timers.setInterval(999, null, c).next().catch(() => me.log('interval')); c.abort(); for (let i = 0; i < 12; i++) me.log(await i)`,
  ),
}
