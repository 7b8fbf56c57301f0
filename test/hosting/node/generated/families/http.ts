import fc from 'fast-check'
import { code, oneOf, phase, some, soon, type Source } from './source.js'

// As with sockets, one side acts at a time. Each chunk of a body has one byte.

/** The ways to read a message, `it`. */
const reading = (name: string, side: string, options = '{}'): Source => {
  const data = `${side}.event(\`${name} data \${data}\`, ${options})`
  return oneOf(
    `it.on('data', (data) => ${data})`,
    'it.resume()',
    `void (async () => { for await (const data of it) ${data} })().then(${side}.callback('${name} read', ${options}), ${side}.callback('${name} throws'))`,
    `it.on('readable', () => { for (let data; (data = it.read()) !== null; ) ${data} })`,
    `Promise.resolve().then(() => { ${side}.log(\`complete: \${it.complete}\`); it.on('data', (data) => ${data}) })`,
    '',
  )
}

/** Writes a part of a message, or its rest. */
const writes = (it: string, side: string): Source =>
  some(oneOf(`${it}.write('x', ${side}.callback('written #'))`, `${it}.flushHeaders()`), 2)
const ending = (it: string, side: string): Source =>
  code`${writes(it, side)}; ${it}.end(${oneOf(`'y'`, 'undefined')}, ${side}.callback('ended #'))`

const answer = ending('server.res', 'server')
const request = ending('client.req', 'client')

/** What the server does with a request, or later in a step of its own. */
const serverOf = (
  handling: Source,
): Source => code`const client = strand('client #'), server = strand('server #', 'server')
const address = await listen(http.createServer((it, res) => {
  server.res = server.watch(res, 'response', 'finish error close')
  server.watch(it, 'request', 'end aborted error close').once('end', () => server.input('request is read'))
  server.event('request')
  ${reading('request', 'server')}
  ${handling}
}).on('connection', (socket) => server.watch(socket, 'socket', 'close')))`

const closing = oneOf('', `res.setHeader('connection', 'close')`)
const step = (actor: 'client' | 'server', action: Source, from: Source | string = phase): Source =>
  code`await step(${actor}, ${actor === 'client' ? 'server' : 'client'}, ${from}, () => { ${action} })`

const START = `start()`
const aborts = oneOf(
  step('client', oneOf('client.req.destroy()')),
  step('server', oneOf('server.res?.destroy()')),
)
const later = (action: Source): Source =>
  step('server', code`if (server.res?.writableEnded === false) { ${action} }`)

const exchange = code`${oneOf(
  step('client', code`${START}; ${request}`, `'io'`),
  code`${step('client', code`${START}; client.req.flushHeaders(); ${writes('client.req', 'client')}`, `'io'`)}\n${oneOf(step('client', request), aborts)}`,
)}
${oneOf(later(answer), code`${later(writes('server.res', 'server'))}\n${oneOf(later(answer), aborts)}`)}`

/** The server and the client of `node:http`, with and without keep-alive. */
export const http = code`${serverOf(code`${closing}; ${oneOf('', soon(answer), code`it.on('end', () => { if (!res.writableEnded) { ${answer} } })`)}`)}
const agent = new http.Agent({ keepAlive: ${fc.boolean()} })
atEnd(() => agent.destroy())
const start = () => {
  client.req = client.watch(http.request({ ...address, agent, method: 'POST' }), 'request', 'socket finish error close')
  client.log(\`reused: \${client.req.reusedSocket}\`)
  client.req.on('response', (it) => {
    client.watch(it, 'response', 'end aborted error close')
    client.event('response')
    ${reading('response', 'client')}
  })
}
${exchange}
${oneOf('', exchange)}`

const body = oneOf(
  `client.event(\`text \${await response.text()}\`)`,
  'for await (const data of response.body) client.event(`data ${data}`)',
)
const fetching = code`fetch(\`http://\${address.host}:\${address.port}\`, { signal: (client.abort = new AbortController()).signal, ${oneOf('', `method: 'POST', body: 'x'`)} })
  .then(async (response) => { client.event(\`status \${response.status}\`); ${body} }).catch(client.callback('fetch throws'))`
const fetchAborts = oneOf(
  step('client', oneOf('client.abort.abort()')),
  step('server', oneOf('server.res?.destroy()')),
)
const fetchExchange = code`${step('client', fetching)}
${oneOf(later(answer), code`${later(writes('server.res', 'server'))}\n${oneOf(later(answer), fetchAborts)}`)}`

/** `fetch` with a server of `node:http`. */
export const fetches = code`${serverOf(code`${closing}; ${oneOf('', soon(answer))}`)}
${fetchExchange}`

const HEAD = 'POST / HTTP/1.1\\r\\nhost: a\\r\\n'
const raw = oneOf(
  `${HEAD}content-length: 1\\r\\n\\r\\nx`,
  `${HEAD}\\r\\n`,
  `${HEAD}transfer-encoding: chunked\\r\\n\\r\\n1\\r\\nx\\r\\n1\\r\\ny\\r\\n0\\r\\ntrailer: z\\r\\n\\r\\n`,
)

/** Several requests in one write. */
export const pipelining = code`${serverOf(oneOf('', 'res.end()', 'Promise.resolve().then(() => res.end())', `it.on('end', () => res.end())`))}
await step(client, server, 'io', () => { client.socket = net.connect(address).on('error', () => {}).resume() })
await step(client, server, 'io', () => client.socket.write('${some(raw, 3, '')}'))
await step(client, server, 'io', () => client.socket.end())`

/** The frames of a stream leave in several writes, so the network decides whether an immediate of the receiver comes between them. */
const FRAME = '{ immediate: false }'

const http2Writes = (side: string): Source => some(oneOf(`${side}.stream.write('x')`), 1)
const http2Ending = (side: string): Source =>
  code`${http2Writes(side)}; ${side}.stream.end(${oneOf(`'y'`, '')})`
const respond = code`server.stream.respond(); ${http2Ending('server')}`

/** A stream of HTTP/2 on an open session. */
export const http2 = code`const client = strand('client #'), server = strand('server #', 'server')
const address = await listen(http2.createServer().on('stream', (it) => {
  server.stream = server.watch(server.watch(it, 'stream', 'end', ${FRAME}), 'stream', 'finish aborted error close')
  server.event('stream', ${FRAME})
  ${reading('stream', 'server', FRAME)}
}))
await step(client, server, 'io', () => { client.session = http2.connect(\`http://\${address.host}:\${address.port}\`).on('error', () => {}); atEnd(() => client.session.destroy()) })
${step('client', code`const it = (client.stream = client.watch(client.session.request({ ':method': 'POST' }), 'stream', 'finish aborted error close')); client.watch(it, 'stream', 'response end', ${FRAME}); ${reading('stream', 'client', FRAME)}; ${http2Ending('client')}`)}
${step('server', oneOf(respond, 'server.stream.close(http2.constants.NGHTTP2_CANCEL)'))}`
