// What an `AsyncLocalStorage` holds in each event of sockets and of HTTP. Plain Node and a simulated node must print the same.
const { AsyncLocalStorage } = require('node:async_hooks')
const http = require('node:http')
const net = require('node:net')
const { paced, wait } = require('./pace.cjs')

const context = new AsyncLocalStorage()
const lines = []
const say = (what) => lines.push(`${what}: ${context.getStore()}`)

async function sockets() {
  const server = net.createServer((socket) => {
    say('connection')
    socket.on('data', () => {
      say('accepted data')
      context.run('answer', () => socket.write('y', () => say('accepted written')))
    })
    for (const event of ['end', 'close']) socket.on(event, () => say(`accepted ${event}`))
  })
  await new Promise((resolve) => context.run('listen', () => server.listen(0, resolve)))
  const { port } = server.address()
  const client = context.run('connect', () => net.connect(port, '127.0.0.1', () => say('connected')))
  context.run('listener', () => {
    for (const event of ['data', 'end', 'close']) client.on(event, () => say(event))
  })
  context.run('time-out', () => client.setTimeout(paced(20), () => say('timeout')))
  await wait(10)
  context.run('write', () => client.write('x', () => say('written')))
  await wait(50)
  context.run('end', () => client.end(() => say('ended')))
  await wait(20)
  server.close()
}

async function requests() {
  const server = http.createServer((request, response) => {
    say('request')
    request.resume()
    response.on('finish', () => say('finish'))
    context.run('in request', () => setTimeout(() => response.end('x'), paced(5)))
  })
  await new Promise((resolve) => context.run('listen', () => server.listen(0, resolve)))
  const agent = new http.Agent({ keepAlive: true })
  for (const n of [1, 2, 3]) {
    await new Promise((resolve) => {
      const answered = (response) => {
        say('response')
        response.on('data', () => say('response data'))
        response.on('end', () => resolve(say('response end')))
      }
      context.run(`get ${n}`, () => http.get({ port: server.address().port, agent }, answered))
    })
    await wait(5)
  }
  agent.destroy()
  server.close()
}

void sockets()
  .then(requests)
  .then(() => lines.sort().forEach((line) => console.log(line)))
