import http from 'node:http'
import { once } from 'node:events'
import lib from './lib/cases.cjs'

const { cases, described, each, outcome, wait } = lib
const scrubbed = (text) => String(text).replace(/:\d{4,5}\b/g, ':PORT')
const server = http.createServer(async (request, response) => {
  const { url, method, headers } = request
  if (url === '/redirect') return response.writeHead(302, { location: '/plain' }).end()
  if (url === '/loop') return response.writeHead(302, { location: '/loop' }).end()
  if (url === '/json') return response.writeHead(200, { 'content-type': 'application/json' }).end('{"a":1}')
  if (url === '/missing') return response.writeHead(404, 'Gone').end('none')
  if (url === '/slow') return void setTimeout(() => response.end('slow'), 200)
  if (url === '/hang-up') return request.socket.destroy()
  if (url === '/half')
    return response
      .writeHead(200, { 'content-length': 9 })
      .write('half', () => setTimeout(() => response.destroy(), 5))
  if (url === '/gzip')
    return response
      .writeHead(200, { 'content-encoding': 'gzip' })
      .end((await import('node:zlib')).gzipSync('unpacked'))
  if (url === '/cookies')
    return response
      .writeHead(
        200,
        [
          ['set-cookie', 'a=1'],
          ['set-cookie', 'b=2'],
        ].flat(),
      )
      .end()
  const parts = []
  for await (const part of request) parts.push(part)
  response.end(
    JSON.stringify({
      method,
      type: headers['content-type']?.replace(/boundary=.*/, 'boundary'),
      length: headers['content-length'] ?? headers['transfer-encoding'],
      body: Buffer.concat(parts)
        .toString()
        .replace(/-{4,}\S+/g, '----'),
    }),
  )
})
server.listen(0, '127.0.0.1')
await once(server, 'listening')
const { port } = server.address()
const at = (path) => `http://127.0.0.1:${port}${path}`

await cases({
  answers: () =>
    each({
      plain: async () => (await fetch(at('/plain'))).text(),
      json: async () => (await fetch(at('/json'))).json(),
      'not json': async () => (await fetch(at('/missing'))).json(),
      status: async () => {
        const { ok, status, statusText, redirected, type, url, bodyUsed } = await fetch(at('/missing'))
        return [ok, status, statusText, redirected, type, scrubbed(url), bodyUsed]
      },
      redirect: async () => scrubbed((await fetch(at('/redirect'))).url),
      'redirect by hand': async () =>
        (await fetch(at('/redirect'), { redirect: 'manual' })).headers.get('location'),
      'redirect refused': () => fetch(at('/redirect'), { redirect: 'error' }),
      loop: () => fetch(at('/loop')),
      gzip: async () => (await fetch(at('/gzip'))).text(),
      cookies: async () => (await fetch(at('/cookies'))).headers.getSetCookie(),
      'read twice': async () => {
        const response = await fetch(at('/json'))
        await response.text()
        return response.text()
      },
      clone: async () => {
        const response = await fetch(at('/json'))
        return [await response.clone().text(), await response.text()]
      },
      'a stream': async () => {
        const parts = []
        for await (const part of (await fetch(at('/json'))).body) parts.push(Buffer.from(part).toString())
        return parts
      },
    }),
  bodies: async () => {
    const form = new FormData()
    form.append('a', '1')
    form.append('file', new Blob(['x']), 'x.txt')
    const post = async (body, options) =>
      (await fetch(at('/echo'), { method: 'POST', body, ...options })).text()
    await each({
      text: () => post('é'),
      bytes: () => post(new Uint8Array([65])),
      parameters: () => post(new URLSearchParams({ a: 'b c' })),
      form: () => post(form),
      blob: () => post(new Blob(['x'], { type: 'text/own' })),
      stream: () => post(new Blob(['x']).stream(), { duplex: 'half' }),
      'a stream without duplex': () => post(new Blob(['x']).stream()),
      'GET with a body': () => post('x', { method: 'GET' }),
      empty: () => post(undefined),
    })
  },
  failures: async () => {
    const fails = async (...given) => {
      try {
        const response = await fetch(...given)
        return await response.text()
      } catch (error) {
        return scrubbed(described(error))
      }
    }
    await each({
      'no URL': () => fails('nothing'),
      'another protocol': () => fails('ftp://h/'),
      'hung up': () => fails(at('/hang-up')),
      'half a body': () => fails(at('/half')),
      'aborted at once': () => fails(at('/slow'), { signal: AbortSignal.abort() }),
      'aborted for a reason': () => fails(at('/slow'), { signal: AbortSignal.abort(new Error('own')) }),
      'aborted later': () => {
        const controller = new AbortController()
        setTimeout(() => controller.abort(), 10)
        return fails(at('/slow'), { signal: controller.signal })
      },
      'timed out': () => fails(at('/slow'), { signal: AbortSignal.timeout(10) }),
      'a wrong header': () => fails(at('/'), { headers: { 'a b': 'c' } }),
      'a forbidden port': () => fails('http://127.0.0.1:1/'),
    })
  },
  classes: () =>
    each({
      Response: async () => [
        new Response('x').status,
        await Response.json({ a: 1 }).text(),
        Response.error().type,
      ],
      'Response, wrong': () => new Response('x', { status: 99 }),
      Request: () => {
        const { method, headers, credentials } = new Request(at('/'), { method: 'post', headers: { A: 'b' } })
        return [method, headers.get('a'), credentials]
      },
      Headers: () => [
        ...new Headers([
          ['b', '1'],
          ['a', '2'],
          ['B', '3'],
        ]),
      ],
      'Headers, shown': () => new Headers({ a: 'b' }),
      FormData: () => {
        const form = new FormData()
        form.set('a', 'b')
        return [...form]
      },
      instances: async () => {
        const response = await fetch(at('/plain'))
        return [
          response instanceof Response,
          response.headers instanceof Headers,
          response.constructor === Response,
          response.body instanceof ReadableStream,
        ]
      },
    }),
  async 'a server that has gone'() {
    server.closeAllConnections()
    server.close()
    await wait(10)
    const error = await fetch(at('/')).catch((error) => error)
    console.log(error.name, error.message, scrubbed(described(error.cause)))
  },
})
