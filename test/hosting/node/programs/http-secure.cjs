// HTTPS and TLS, and what each side sees of them. Plain Node and a simulated node, which reads no certificate, must print the same.
const https = require('node:https')
const net = require('node:net')
const tls = require('node:tls')
const { once } = require('node:events')
const { wait } = require('./pace.cjs')

/** For localhost, signed by itself, and used by nothing but this test. */
const pem = (what, text) =>
  `-----BEGIN ${what}-----\n${text.replace(/.{64}/g, '$&\n')}\n-----END ${what}-----\n`
const key = pem(
  'PRIVATE' + ' KEY',
  'MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgOEO6TVZLQ+UeqFz62WWgw1uQ8ceh5DyABZsWKGVGa4ehRANCAAT7mFEOGnpZlQIBfgFHfZTfUAmKqZ0wAHsP+2gt6zKPVj+hvgEqKKsAGH5VJrRS08XNVbWcCyJ+icnjdPlLUHyS',
)
const cert = pem(
  'CERTIFICATE',
  'MIIBnDCCAUGgAwIBAgIUJyUyVkTSuTbbQeAHqIIRVq74ah0wCgYIKoZIzj0EAwIwFDESMBAGA1UEAwwJbG9jYWxob3N0MCAXDTI2MTIyMjAxMjA0NloYDzIxMjYxMTI4MDEyMDQ2WjAUMRIwEAYDVQQDDAlsb2NhbGhvc3QwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAT7mFEOGnpZlQIBfgFHfZTfUAmKqZ0wAHsP+2gt6zKPVj+hvgEqKKsAGH5VJrRS08XNVbWcCyJ+icnjdPlLUHySo28wbTAdBgNVHQ4EFgQUKMNmQ4IAm3moDWlMrQhhkqcM96EwHwYDVR0jBBgwFoAUKMNmQ4IAm3moDWlMrQhhkqcM96EwDwYDVR0TAQH/BAUwAwEB/zAaBgNVHREEEzARgglsb2NhbGhvc3SHBH8AAAEwCgYIKoZIzj0EAwIDSQAwRgIhAPxHyl1hB2zxZIhflEFH73rubjR9PWVYCuDqku/cdRaBAiEAtNt4dqBnXhVrubKEROE7P8qDrOk7k49BzdTu5p65XRI=',
)

const tell = (who, socket) =>
  console.log(
    who,
    socket.encrypted,
    socket.authorized,
    socket.authorizationError,
    socket.alpnProtocol,
    socket instanceof tls.TLSSocket,
  )

async function overHttps() {
  const server = https.createServer({ key, cert }, async (request, response) => {
    tell('request', request.socket)
    response.write(`${request.method} ${request.url} `)
    for await (const part of request) response.write(part)
    response.end()
  })
  await once(server.listen(0), 'listening')
  const { port } = server.address()
  const agent = new https.Agent({ keepAlive: true, ca: cert })
  for (const body of ['one', 'two']) {
    const request = https.request({ host: 'localhost', port, path: `/${body}`, method: 'POST', agent })
    request.end(body)
    const [response] = await once(request, 'response')
    tell('response', response.socket)
    let text = ''
    for await (const part of response) text += part
    console.log(text, request.reusedSocket)
  }
  agent.destroy()
  server.close()
  await once(server, 'close')
}

async function overTls() {
  const server = tls.createServer({ key, cert }, (socket) => {
    tell('accepted', socket)
    socket.pipe(socket)
  })
  await once(server.listen(0), 'listening')
  const { port } = server.address()
  const events = []
  const client = tls.connect(port, 'localhost', { ca: cert }, () => events.push('told'))
  for (const event of ['connect', 'ready', 'secureConnect', 'end', 'close'])
    client.on(event, () => events.push(event))
  console.log(client.authorized, client.encrypted, client.connecting)
  await once(client, 'secureConnect')
  tell('client', client)
  client.end('hello')
  let text = ''
  for await (const part of client) text += part
  console.log(text)
  await wait(10)
  console.log(events.join(' '))
  server.close()
}

/** A connection that begins in plain text and goes on with TLS, as databases and mail have it. */
async function upgraded() {
  const server = net.createServer((plain) => {
    plain.once('data', () => {
      plain.write('+')
      const secure = new tls.TLSSocket(plain, { isServer: true, key, cert })
      secure.on('data', (data) => secure.end(`${data}!`))
    })
  })
  await once(server.listen(0), 'listening')
  const plain = net.connect(server.address().port, 'localhost')
  plain.write('?')
  await once(plain, 'data')
  const client = tls.connect({ socket: plain, ca: cert, host: 'localhost' })
  await once(client, 'secureConnect')
  tell('upgraded', client)
  client.write('x')
  let text = ''
  for await (const part of client) text += part
  console.log(text)
  await wait(10)
  console.log(plain.destroyed)
  server.close()
}

void overHttps().then(overTls).then(upgraded)
