// Requests and answers of many kinds, and what each side sees of them. Plain Node and a simulated node must print the same.
const http = require('node:http')
const { Readable } = require('node:stream')
const { pipeline } = require('node:stream/promises')
const { paced, wait } = require('./pace.cjs')

const MANY = Number(process.env.BYTES ?? 3_000_000)
const told =
  'socket connect continue information response upgrade timeout abort aborted finish close error end'.split(
    ' ',
  )

let said = []
const tell = (who, ...what) => {
  const line = `${who}: ${what.map((each) => (each instanceof Error ? `${each.code} ${each.message}` : each)).join(' ')}`
  said.push(line.replace(/:\d{4,5}\b/g, ':PORT'))
}

/** Writes down the events of a request or an answer, without listening to any. */
function watch(who, emitter) {
  const emit = emitter.emit.bind(emitter)
  emitter.emit = (event, ...given) => {
    if (told.includes(event)) tell(who, event, ...given.filter((each) => each instanceof Error))
    return emit(event, ...given)
  }
  return emitter
}

/** Answers by the path. */
const answers = {
  '/plain': (_, response) => response.end('plain'),
  '/status': (_, response) => response.writeHead(404, 'Not here', { 'x-one': ['a', 'b'] }).end(),
  '/echo': (request, response) => request.pipe(response),
  async '/count'(request, response) {
    let count = 0
    for await (const part of request) count += part.length
    response.end(String(count))
  },
  '/large': (_, response) => response.end(Buffer.alloc(MANY, 'z')),
  '/length': (_, response) => response.writeHead(200, { 'content-length': 4 }).end('four'),
  async '/stream'(_, response) {
    for (const part of ['one ', 'two ', 'three']) {
      response.write(part)
      await wait(5)
    }
    response.addTrailers({ 'x-sum': '3' })
    response.end()
  },
  '/slow': async (_, response) => {
    await wait(200)
    response.end('slow')
  },
  '/break': (_, response) => {
    response.write('half')
    void wait(10).then(() => response.destroy())
  },
  '/hang-up': (request) => request.socket.destroy(),
  '/reset': (request) => request.socket.resetAndDestroy(),
  '/early': (_, response) => {
    response.writeEarlyHints({ link: '</a.css>; rel=preload' })
    response.end('late')
  },
  '/no-body': (_, response) => response.writeHead(204).end(),
}

async function ask(port, path, { body, told: who = 'client', ...options } = {}) {
  const request = watch(who, http.request({ port, host: '127.0.0.1', path, ...options }))
  const response = new Promise((resolve, reject) => request.on('response', resolve).on('error', reject))
  if (body instanceof Readable) pipeline(body, request).catch(() => {})
  else request.end(body)
  try {
    const got = watch(`${who}'s answer`, await response)
    const parts = []
    for await (const part of got) parts.push(part)
    const text = Buffer.concat(parts).toString()
    const { 'x-one': one, 'content-length': length, 'transfer-encoding': encoding, connection } = got.headers
    tell(who, got.statusCode, got.statusMessage, one, length, encoding, connection)
    tell(
      who,
      text.length > 99 ? text.length : text,
      JSON.stringify(got.trailers),
      got.complete,
      request.reusedSocket,
    )
  } catch (error) {
    tell(who, 'fails', error)
  }
}

const scenes = {
  async 'one after the other, by an agent that keeps its socket'(port) {
    const agent = new http.Agent({ keepAlive: true, maxSockets: 1 })
    await ask(port, '/plain', { agent })
    await ask(port, '/status', { agent })
    await Promise.all([ask(port, '/length', { agent }), ask(port, '/no-body', { agent, told: 'second' })])
    tell('agent', Object.values(agent.freeSockets).flat().length, Object.values(agent.sockets).flat().length)
    agent.destroy()
  },
  async 'without an agent'(port) {
    await ask(port, '/plain', { agent: false })
  },
  async 'a stream of answers, with a trailer'(port) {
    await ask(port, '/stream')
  },
  async 'large bodies both ways'(port) {
    await ask(port, '/large')
    await ask(port, '/count', { method: 'POST', body: Buffer.alloc(MANY, 'q') })
    const pieces = Array.from({ length: 50 }, (_, i) => Buffer.alloc(20_000, `${i}`))
    await ask(port, '/count', { method: 'POST', body: Readable.from(pieces) })
    await ask(port, '/echo', { method: 'POST', body: 'echo' })
  },
  async 'Expect: 100-continue'(port) {
    const request = watch(
      'client',
      http.request({ port, path: '/echo', method: 'POST', headers: { expect: '100-continue' } }),
    )
    request.on('continue', () => request.end('went on'))
    request.flushHeaders()
    const [response] = await require('node:events').once(request, 'response')
    for await (const part of response) tell('client', part.toString())
  },
  async 'early hints'(port) {
    await ask(port, '/early')
  },
  async 'an upgrade'(port) {
    const request = watch(
      'client',
      http.request({ port, path: '/up', headers: { connection: 'Upgrade', upgrade: 'echo' } }),
    )
    request.end()
    const [response, socket, head] = await require('node:events').once(request, 'upgrade')
    tell('client', response.statusCode, response.headers.upgrade, head.length)
    socket.write('x')
    const [data] = await require('node:events').once(socket, 'data')
    tell('client', data.toString())
    socket.end()
    await wait(10)
    tell('client', socket.destroyed)
  },
  async 'answers that break off'(port) {
    for (const path of ['/break', '/hang-up', '/reset']) await ask(port, path)
  },
  async 'aborted by the client'(port) {
    const controller = new AbortController()
    void wait(20).then(() => controller.abort())
    await ask(port, '/slow', { signal: controller.signal })
    const request = watch('second', http.get({ port, path: '/slow' }))
    request.on('error', () => {})
    await wait(20)
    request.destroy()
    await wait(10)
    tell('second', request.destroyed, request.aborted)
  },
  async 'a time-out that somebody heeds'(port) {
    const request = watch('client', http.get({ port, path: '/slow', timeout: paced(30) }))
    request.on('timeout', () => wait(0).then(() => request.destroy(new Error('too slow'))))
    request.on('error', () => {})
    await wait(60)
  },
  async 'a bad request'(port) {
    const socket = require('node:net').connect(port, '127.0.0.1')
    socket.end('nonsense\r\n\r\n')
    for await (const part of socket) tell('client', part.toString().split('\r\n')[0])
  },
  async 'a server that has started again'(port, server, listen) {
    const agent = new http.Agent({ keepAlive: true })
    await ask(port, '/plain', { agent })
    server.close(() => tell('server', 'closed'))
    await wait(10)
    tell('agent', Object.values(agent.freeSockets).flat().length)
    await listen(port)
    await ask(port, '/plain', { agent })
    server.closeAllConnections()
    await wait(10)
    await ask(port, '/plain', { agent })
    agent.destroy()
  },
}

async function main() {
  for (const [name, play] of Object.entries(scenes)) {
    const server = http.createServer({ keepAliveTimeout: 500 }, (request, response) => {
      watch('request', request)
      answers[request.url](request, watch('response', response))
    })
    server.on('checkContinue', (request, response) => {
      tell('server', 'checks', request.headers.expect)
      response.writeContinue()
      request.pipe(response)
    })
    server.on('upgrade', (request, socket) => {
      socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n')
      socket.pipe(socket)
    })
    server.on('clientError', (error, socket) => {
      tell('server', error.code)
      if (socket.writable) socket.end('HTTP/1.1 400 Bad Request\r\n\r\n')
    })
    const listen = (port) => new Promise((resolve) => server.listen(port, '127.0.0.1', resolve))
    await listen(0)
    console.log(`# ${name}`)
    await play(server.address().port, server, listen)
    await wait(30)
    http.globalAgent.destroy()
    server.closeAllConnections()
    server.close()
    await wait(10)
    // What the two sides see at the same time has no order between them.
    for (const who of [...new Set(said.map((line) => line.split(':')[0]))].sort())
      for (const line of said) if (line.startsWith(`${who}:`)) console.log(line)
    said = []
  }
}
void main()
