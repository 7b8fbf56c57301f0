const http = require('node:http')
const { once } = require('node:events')
const { cases, described, each, outcome, wait } = require('./lib/cases.cjs')

const scrubbed = (text) => String(text).replace(/:\d{4,5}\b/g, ':PORT')
async function serving(handler, act, options = {}) {
  const server = http.createServer(options, handler)
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  try {
    await act(server.address().port, server)
  } finally {
    server.closeAllConnections()
    server.close()
  }
}
async function ask(port, path, { body, ...options } = {}) {
  const request = http.request({ port, host: '127.0.0.1', path, agent: false, ...options })
  request.end(body)
  const [response] = await once(request, 'response')
  const parts = []
  for await (const part of response) parts.push(part)
  return [response.statusCode, response.statusMessage, Buffer.concat(parts).toString(), response]
}
/** Sends text as it is, and gives what comes back, without the date. */
async function raw(port, text) {
  const socket = require('node:net').connect(port, '127.0.0.1')
  socket.end(text)
  const parts = []
  socket.on('error', (error) => parts.push(described(error)))
  socket.on('data', (part) => parts.push(part))
  await new Promise((resolve) => socket.on('close', resolve))
  return JSON.stringify(parts.join('')).replace(/Date: [^\\]+/g, 'Date: …')
}

cases({
  'headers as they are sent': () =>
    serving(
      (request, response) => {
        response.setHeader('X-Many', ['a', 'b'])
        response.setHeader('Set-Cookie', ['c=1', 'd=2'])
        response.end(
          JSON.stringify([
            request.method,
            request.url,
            request.httpVersion,
            request.headers,
            request.rawHeaders.length,
          ]).replace(/:\d{4,5}/g, ':PORT'),
        )
      },
      async (port) => {
        console.log(
          await raw(
            port,
            'GET /a?b HTTP/1.1\r\nHost: h\r\nX-One: 1\r\nX-One: 2\r\nConnection: close\r\n\r\n',
          ),
        )
        console.log(await raw(port, 'GET / HTTP/1.0\r\n\r\n'))
        const [, , text, { headers, rawHeaders }] = await ask(port, '/', {
          headers: { 'X-Own': 'x', accept: ['a', 'b'] },
        })
        console.log(
          text,
          Object.keys(headers).join(' '),
          headers['set-cookie'],
          headers['x-many'],
          rawHeaders.length,
        )
      },
    ),
  'requests that are no HTTP': () =>
    serving(
      (_request, response) => response.end('ok'),
      async (port, server) => {
        console.log(await raw(port, 'nonsense\r\n\r\n'))
        console.log(await raw(port, 'GET / HTTP/1.1\r\n\r\n'))
        console.log(await raw(port, `GET / HTTP/1.1\r\nHost: h\r\nX-Long: ${'x'.repeat(20_000)}\r\n\r\n`))
        console.log(
          await raw(
            port,
            'POST / HTTP/1.1\r\nHost: h\r\nContent-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n',
          ),
        )
        server.on('clientError', (error, socket) => {
          console.log(error.code, error.rawPacket?.length)
          socket.end('HTTP/1.1 400 Own\r\n\r\n')
        })
        console.log(await raw(port, 'GET / HTTP/9.9\r\n\r\n'))
      },
    ),
  'wrong calls of a response': () =>
    serving(
      async (_request, response) => {
        await each({
          'a header with a line break': () => response.setHeader('x', 'a\nb'),
          'a header without a value': () => response.setHeader('x'),
          'a header with a space': () => response.setHeader('a b', 'x'),
          'a status of text': () => response.writeHead('x'),
          'a status of 5': () => response.writeHead(5),
          'a number as body': () => response.write(5),
        })
        response.writeHead(200, { 'content-length': 2 })
        response.write('ok')
        await each({
          'headers after the head': () => response.setHeader('x', 'y'),
          'the head again': () => response.writeHead(200),
          headersSent: () => response.headersSent,
        })
        response.on('error', (error) => console.log('error', described(error)))
        response.end()
        console.log(response.writableEnded, response.write('more'), response.end('more') === response)
      },
      async (port) => {
        console.log(...(await ask(port, '/')).slice(0, 3))
        await wait(5)
      },
    ),
  'wrong requests': () =>
    each({
      'a path with a space': () => http.request({ path: '/a b' }),
      'a method with a space': () => http.request({ method: 'a b' }),
      'another protocol': () => http.request('ftp://h/'),
      'a wrong URL': () => http.request('nothing'),
      'a host of 5': () => http.request({ host: 5 }),
      'an agent of text': () => http.request({ agent: 'x' }),
    }),
  'nobody answers': async () => {
    let port
    await serving(
      () => {},
      async (known) => (port = known),
    )
    await wait(5)
    const request = http.get({ port, host: '127.0.0.1' })
    const [error] = await once(request, 'error')
    console.log(scrubbed(described(error)), request.destroyed)
  },
  'time-outs of a request': () =>
    serving(
      () => {},
      async (port) => {
        const request = http.get({ port, host: '127.0.0.1', timeout: 20 })
        request.on('timeout', () => {
          console.log('timeout', request.destroyed)
          request.destroy(new Error('too slow'))
        })
        const [error] = await once(request, 'error')
        console.log(described(error))
      },
    ),
  'bodies of methods': () =>
    serving(
      async (request, response) => {
        let size = 0
        for await (const part of request) size += part.length
        response.end(
          `${request.method} ${size} ${request.headers['content-length']} ${request.headers['transfer-encoding']}`,
        )
      },
      async (port) => {
        for (const method of ['GET', 'POST', 'PUT', 'DELETE', 'PATCH', 'OPTIONS'])
          console.log((await ask(port, '/', { method, body: method === 'GET' ? undefined : 'body' }))[2])
        console.log((await ask(port, '/', { method: 'HEAD' }))[2].length)
        const request = http.request({ port, host: '127.0.0.1', method: 'POST', agent: false })
        request.write('a')
        request.end('b')
        const [response] = await once(request, 'response')
        console.log(String((await once(response, 'data'))[0]))
      },
    ),
  'a body that is cut off'() {
    const seen = []
    let started, closed
    const begun = new Promise((resolve) => (started = resolve))
    const over = new Promise((resolve) => (closed = resolve))
    return serving(
      async (request, response) => {
        request.on('aborted', () => seen.push('aborted'))
        request.on('error', (error) => seen.push(`request ${described(error)}`))
        response.on('close', () => {
          seen.push(`response closed ${response.writableFinished}`)
          closed()
        })
        request.resume()
        started()
      },
      async (port) => {
        const request = http.request({
          port,
          host: '127.0.0.1',
          method: 'POST',
          headers: { 'content-length': 10 },
        })
        request.on('error', (error) => console.log('client', described(error)))
        request.write('half')
        await begun
        request.destroy()
        await over
        await wait(5)
        for (const one of seen) console.log(one)
      },
    )
  },
  'a response that is cut off': () =>
    serving(
      (_request, response) => {
        response.writeHead(200, { 'content-length': 10 })
        response.write('half')
        setTimeout(() => response.destroy(), 5)
      },
      async (port) => {
        const response = await new Promise((resolve) => http.get({ port, host: '127.0.0.1' }, resolve))
        try {
          for await (const part of response) console.log(String(part))
        } catch (error) {
          console.log(described(error), response.complete, response.aborted)
        }
      },
    ),
  'a length that does not fit': () =>
    serving(
      (request, response) => {
        response.strictContentLength = request.url === '/strict'
        response.setHeader('content-length', 2)
        console.log(outcome(() => response.end('three') === response))
        response.destroy()
      },
      async (port) => console.log(await outcome(() => ask(port, '/strict'))),
    ),
  'an agent': () =>
    serving(
      (request, response) => setTimeout(() => response.end(request.url), 5),
      async (port) => {
        const agent = new http.Agent({ keepAlive: true, maxSockets: 2 })
        const all = ['/1', '/2', '/3', '/4'].map((path) => ask(port, path, { agent }))
        await wait(2)
        console.log(
          Object.values(agent.requests).flat().length,
          Object.values(agent.sockets).flat().length,
          agent.totalSocketCount,
        )
        console.log((await Promise.all(all)).map(([, , text]) => text))
        await wait(2)
        console.log(
          Object.values(agent.freeSockets).flat().length,
          Object.keys(agent.freeSockets).map(scrubbed),
        )
        agent.destroy()
        console.log(
          http.globalAgent.keepAlive,
          http.globalAgent.maxSockets,
          http.globalAgent instanceof http.Agent,
        )
      },
    ),
  'a server that goes': () =>
    serving(
      (_request, response) => response.end('ok'),
      async (port, server) => {
        const agent = new http.Agent({ keepAlive: true })
        await ask(port, '/', { agent })
        const closed = once(server, 'close')
        server.close()
        await closed
        console.log('closed', server.listening)
        await wait(5)
        console.log(scrubbed(await outcome(() => ask(port, '/', { agent }))))
      },
    ),
  'what there is': () =>
    each({
      methods: () => http.METHODS.length > 30,
      codes: () => http.STATUS_CODES[418],
      maxHeaderSize: () => http.maxHeaderSize,
      'time-outs of a server': () => {
        const { timeout, headersTimeout, requestTimeout, keepAliveTimeout, maxHeadersCount } =
          http.createServer()
        return [timeout, headersTimeout, requestTimeout, keepAliveTimeout, maxHeadersCount]
      },
      validateHeaderName: () => http.validateHeaderName('a b'),
      WebSocket: () => typeof http.WebSocket,
    }),
  'a slow request': () =>
    serving(
      (_request, response) => response.end('ok'),
      async (port) => {
        const socket = require('node:net').connect(port, '127.0.0.1')
        socket.write('GET / HTTP/1.1\r\n')
        const [data] = await Promise.race([once(socket, 'data'), wait(500).then(() => ['no answer'])])
        console.log(JSON.stringify(String(data)))
        socket.destroy()
      },
      { headersTimeout: 50, requestTimeout: 60, connectionsCheckingInterval: 20 },
    ),
})
