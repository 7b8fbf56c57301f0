// Asks a server whatever it is told to, by ioredis.
const { createServer } = require('node:http')
const { Redis } = require('ioredis')

const clients = new Map()

function clientOf(host) {
  if (!clients.has(host))
    clients.set(
      host,
      new Redis({ host }).on('error', () => undefined),
    )
  return clients.get(host)
}

createServer(async (request, response) => {
  let text = ''
  for await (const part of request) text += part
  const [server, name, ...words] = JSON.parse(text)
  const answer = await clientOf(server)
    .call(name, ...words)
    .catch(({ message }) => ({ error: message }))
  response.end(JSON.stringify(answer))
}).listen(80)
