const { once } = require('node:events')
const fs = require('node:fs')
const http = require('node:http')
const http2 = require('node:http2')
const https = require('node:https')
const net = require('node:net')
const path = require('node:path')
const tls = require('node:tls')
const { promisify } = require('node:util')
const { cases, described, each, wait } = require('./lib/cases.cjs')

const { NGHTTP2_CANCEL, NGHTTP2_REFUSED_STREAM, NGHTTP2_ENHANCE_YOUR_CALM } = http2.constants
const read = (name) => fs.readFileSync(path.join(__dirname, 'lib', name))
const keys = { key: read('ec.pem'), cert: read('ec-certificate.pem') }
const POST = { ':method': 'POST' }

const event = (emitter, name) => new Promise((resolve) => emitter.once(name, (...given) => resolve(given)))
const shown = ({ date, ':authority': _, ...rest }) => JSON.stringify({ ...rest, date: date && 'yes' })

/** Returns the events of a stream in their order, when it has closed. */
function eventsOf(stream) {
  const events = []
  let bytes = ''
  const add = (text) => {
    if (bytes !== '') events.push(bytes.length > 40 ? `${bytes.length} bytes` : `data ${bytes}`)
    bytes = ''
    events.push(text)
  }
  stream.on('data', (chunk) => (bytes += chunk))
  for (const name of ['headers', 'response', 'trailers'])
    stream.on(name, (headers, flags) => add(`${name} ${shown(headers)} ${flags}`))
  for (const name of ['continue', 'aborted', 'end', 'timeout']) stream.on(name, () => add(name))
  stream.on('error', (error) => add(described(error)))
  return event(stream, 'close').then(() => (add(`close ${stream.rstCode}`), events.join(' | ')))
}

/** Runs a case with a server and a session to it, and closes both. */
async function withSession(server, act, { scheme = 'http', ...options } = {}) {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address()
  const session = http2.connect(`${scheme}://127.0.0.1:${port}`, options)
  session.on('error', (error) => console.log('client session:', described(error).replace(port, 'PORT')))
  const closed = event(session, 'close')
  const sockets = []
  server.on('connection', (socket) => sockets.push(socket))
  try {
    await act(session, port)
  } finally {
    session.destroy()
    for (const socket of sockets) socket.destroy()
    await closed
    server.close()
  }
}

/** Prints the events of one stream on both sides. */
function exchange(serve, ask = (session) => session.request(), options = {}) {
  const server = http2.createServer(options)
  const served = new Promise((resolve) =>
    server.on('stream', (stream, headers, flags) => {
      resolve(eventsOf(stream).then((events) => `${shown(headers)} ${flags} | ${events}`))
      serve(stream)
    }),
  )
  return withSession(server, async (session) => {
    console.log('client:', await eventsOf(ask(session)))
    console.log('server:', await served)
  })
}

/** Prints what a client gets from a server with the compatibility API. */
const answered = (onRequest, ask = (session) => session.request()) =>
  withSession(http2.createServer(onRequest), async (session) => console.log(await eventsOf(ask(session))))

const afterResponse = (act) => (session) => {
  const stream = session.request(POST)
  return stream.once('response', () => act(stream, session))
}

cases({
  'a request and its response': () =>
    exchange(
      (stream) => {
        stream.respond({ 'set-cookie': ['a', 'b'], 'X-Many': [1, 2], 'x-long': 'é'.repeat(3) })
        stream.end('hello')
      },
      (session) => session.request({ ':path': '/a?b', cookie: ['a=1', 'b=2'] }),
    ),
  'a body in both directions': () =>
    exchange(
      (stream) => stream.pipe(stream),
      (session) => session.request(POST).end('x'.repeat(300_000)),
    ),
  'a response without a body': () => exchange((stream) => stream.respond({ ':status': 204 })),
  HEAD: () =>
    exchange(
      (stream) => stream.respond({ 'content-length': 5 }),
      (session) => session.request({ ':method': 'HEAD' }),
    ),
  trailers: () =>
    exchange(
      (stream) => {
        stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': 0 }))
        stream.on('end', () => (stream.respond({}, { waitForTrailers: true }), stream.end('down')))
      },
      (session) => {
        const stream = session.request(POST, { waitForTrailers: true })
        return stream.on('wantTrailers', () => stream.sendTrailers({ sum: 1 })).end('up')
      },
    ),
  'informational headers': () =>
    exchange((stream) => {
      stream.additionalHeaders({ ':status': 103, link: '</a>' })
      stream.end('late')
    }),
  'headers in several frames': () =>
    withSession(
      http2.createServer((request, response) => response.end(String(request.headers.big.length))),
      async (session) => console.log(await eventsOf(session.request({ big: '~'.repeat(30_000) }))),
    ),
  'too many headers': () =>
    answered(
      () => console.log('served'),
      (session) => session.request({ many: Array(200).fill('a') }),
    ),
  'the client cancels': () =>
    exchange(
      (stream) => stream.respond(),
      afterResponse((stream) => stream.close(NGHTTP2_CANCEL)),
    ),
  'the client aborts': () => {
    const controller = new AbortController()
    return exchange(
      (stream) => stream.respond(),
      (session) =>
        session.request(POST, { signal: controller.signal }).on('response', () => controller.abort('enough')),
    )
  },
  'the server refuses': () => exchange((stream) => stream.close(NGHTTP2_REFUSED_STREAM)),
  'the server destroys a stream': () => exchange((stream) => stream.destroy(new Error('broken'))),
  // Newer versions of Node end the whole session.
  'a wrong content-length': () =>
    withSession(
      http2.createServer((_request, response) => response.writeHead(200, { 'content-length': 1 }).end('abc')),
      async (session) => {
        session.removeAllListeners('error').on('error', () => {})
        console.log(/PROTOCOL.ERROR/i.test(await eventsOf(session.request())))
      },
    ),
  'an answer before the end of the request': () =>
    answered(
      (_request, response) => response.end('early'),
      (session) => session.request(POST),
    ),
  'an answer before the end of a large request, which is read late': () =>
    withSession(
      http2.createServer((_request, response) => response.writeHead(413).end('too large')),
      async (session) => {
        const stream = session.request(POST).on('error', () => {})
        stream.end(Buffer.alloc(300_000))
        await once(stream, 'response')
        await wait(50)
        console.log(String(stream.read()))
      },
    ),
  'a path without a slash': () =>
    withSession(
      http2.createServer(() => console.log('served')),
      async (session) => {
        session.removeAllListeners('error').on('error', () => {})
        console.log(/ERROR/.test(await eventsOf(session.request({ ':path': 'orders' }))))
      },
    ),
  'the server destroys its session': () =>
    exchange(
      (stream) => {
        stream.respond()
        stream.once('data', () => stream.session.destroy())
      },
      afterResponse((stream) => stream.write('now')),
    ),
  'GOAWAY with an error': () =>
    exchange((stream) => stream.session.goaway(NGHTTP2_ENHANCE_YOUR_CALM, 0, Buffer.from('too_many_pings'))),
  'GOAWAY lets open streams finish': () =>
    exchange(
      (stream) => {
        stream.session.close()
        stream.on('end', () => stream.end('done'))
      },
      (session) => {
        const stream = session.request(POST)
        session.once('goaway', (...given) => {
          console.log('goaway', given)
          setImmediate(() => console.log('closed', session.closed, stream.end('rest').destroyed))
        })
        return stream
      },
    ),
  'GOAWAY refuses later streams': () => {
    const server = http2.createServer().on('stream', (stream) => {
      stream.on('error', () => {})
      if (stream.id === 1) server.once('second', () => stream.end('first'))
      else (stream.session.goaway(0, 1), server.emit('second'))
    })
    return withSession(server, async (session) => {
      for (const events of [session.request(), session.request()].map(eventsOf)) console.log(await events)
    })
  },
  'close before the connection is open': () =>
    answered(
      (_request, response) => response.end(),
      (session) => {
        const stream = session.request()
        session.close()
        return stream
      },
    ),
  'the connection is closed or reset': async () => {
    for (const method of ['destroy', 'resetAndDestroy']) {
      const server = net.createServer((socket) =>
        socket.once('data', () => wait(30).then(() => socket[method]())).resume(),
      )
      await withSession(server, async (session) => console.log(await eventsOf(session.request())))
    }
  },
  'nobody listens': async () => {
    const server = net.createServer().listen(0, '127.0.0.1')
    await once(server, 'listening')
    const url = `http://127.0.0.1:${server.address().port}`
    await promisify(server.close.bind(server))()
    const session = http2.connect(url)
    const [[ofStream], [ofSession]] = await Promise.all(
      [session.request(), session].map((one) => event(one, 'error')),
    )
    console.log(ofStream.code, ofStream.cause.code, ofSession.code)
    console.log(await promisify(http2.connect)(url).catch(({ code }) => code))
  },
  'HTTP/1 on one side': async () => {
    await withSession(http.createServer(), async (session) => console.log(await eventsOf(session.request())))
    const server = http2.createServer()
    await withSession(server, async (_session, port) => {
      const failed = [event(server, 'sessionError'), event(http.get({ host: '127.0.0.1', port }), 'error')]
      console.log(described((await failed[0])[0]), (await failed[1])[0].code)
    })
  },
  'a stream that is not read stops its writer': () => {
    let written = 0
    const server = http2.createServer().on('stream', (stream) => {
      const write = () => stream.write(Buffer.alloc(10_000), () => (++written < 50 ? write() : stream.end()))
      write()
    })
    return withSession(server, async (session) => {
      const stream = session.request()
      await once(stream, 'response')
      await wait(100)
      console.log('written', written)
      console.log(await eventsOf(stream))
    })
  },
  maxConcurrentStreams: () => {
    let [open, most] = [0, 0]
    const server = http2.createServer({ settings: { maxConcurrentStreams: 2 } }, (_request, response) => {
      most = Math.max(most, ++open)
      setTimeout(() => (open--, response.end()), 20)
    })
    return withSession(server, async (session) => {
      await once(session, 'remoteSettings')
      const all = await Promise.all([1, 2, 3, 4, 5].map(() => eventsOf(session.request())))
      console.log(most, new Set(all))
    })
  },
  'settings, windows and PING': () =>
    withSession(http2.createServer({ settings: { initialWindowSize: 100 } }), async (session) => {
      console.log(session.connecting, session.state, session.remoteSettings)
      console.log(await event(session, 'remoteSettings'))
      const [error, { enablePush }] = await new Promise((resolve) =>
        session.settings({ enablePush: false }, (...given) => resolve(given)),
      )
      console.log(error, enablePush, session.pendingSettingsAck, session.alpnProtocol, session.encrypted)
      session.setLocalWindowSize(1_000_000)
      const pong = await new Promise((resolve) =>
        session.ping(Buffer.from('12345678'), (...given) => resolve(given)),
      )
      console.log(pong[0], typeof pong[1], String(pong[2]), session.state)
      session.ping((cancelled) => console.log(described(cancelled)))
    }),
  'time-outs': async () => {
    await exchange((stream) => stream.setTimeout(20, () => stream.close(NGHTTP2_CANCEL)))
    await withSession(http2.createServer().setTimeout(20), async (session) =>
      console.log(await event(session, 'goaway')),
    )
  },
  'the compatibility API': () =>
    answered(
      async (request, response) => {
        const { method, url, httpVersion, socket } = request
        console.log(method, url, httpVersion, socket.remoteAddress, socket instanceof net.Socket)
        let body = ''
        for await (const chunk of request) body += chunk
        response.setTrailer('length', body.length)
        response.writeHead(201, { 'content-type': 'text/plain' }).end(body)
      },
      (session) => session.request({ ...POST, ':path': '/orders', expect: '100-continue' }).end('one'),
    ),
  files: async () => {
    const file = path.join(require('node:os').tmpdir(), 'sent.txt')
    fs.writeFileSync(file, '0123456789'.repeat(20_000))
    await exchange((stream) => stream.respondWithFile(file))
    await exchange((stream) => stream.respondWithFD(fs.openSync(file), {}, { offset: 2, length: 3 }))
    await exchange((stream) =>
      stream.respondWithFile(`${file}.gz`, {}, { onError: ({ code }) => stream.end(code) }),
    )
  },
  'TLS and ALPN': async () => {
    const trusting = { host: '127.0.0.1', rejectUnauthorized: false }
    const reply = (request, response) => response.end(`${request.httpVersion} ${request.socket.alpnProtocol}`)
    for (const allowHTTP1 of [true, false])
      await withSession(
        http2.createSecureServer({ ...keys, allowHTTP1 }, reply),
        async (session, port) => {
          console.log(await eventsOf(session.request()), session.alpnProtocol, session.encrypted)
          const [response] = await once(https.get({ ...trusting, port, agent: false }), 'response')
          console.log(response.statusCode, String(Buffer.concat(await response.toArray())).slice(0, 21))
          for (const ALPNProtocols of [['http/1.1', 'h2'], ['http/1.1']]) {
            const socket = tls.connect({ ...trusting, port, ALPNProtocols })
            console.log(
              await once(socket, 'secureConnect').then(
                () => socket.alpnProtocol,
                ({ code }) => code,
              ),
            )
            socket.destroy()
          }
        },
        { scheme: 'https', rejectUnauthorized: false },
      )
  },
  mistakes: () => {
    const server = http2.createServer()
    return withSession(server, async (session) => {
      const request = session.request()
      const [stream] = await once(server, 'stream')
      await each({
        connection: () => session.request({ connection: 'close' }),
        pseudo: () => session.request({ ':other': 1 }),
        single: () => session.request({ 'content-type': ['a', 'b'] }),
        CONNECT: () => session.request({ ':method': 'CONNECT' }),
        ping: () => session.ping(Buffer.alloc(3), () => {}),
        settings: () => session.settings({ maxFrameSize: 1 }),
        socket: () => session.socket.write('x'),
        status: () => stream.respond({ ':status': 99 }),
        trailers: () => stream.sendTrailers({}),
        twice: () => [stream.respond(), stream.respond()],
        protocol: () => http2.connect('ftp://127.0.0.1'),
      })
      stream.end()
      await eventsOf(request)
    })
  },
})
