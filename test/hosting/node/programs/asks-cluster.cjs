// Asks a Redis Cluster with ioredis and node-redis, or one of its nodes. Each request is a list of words; the first one is `ioredis`, `node-redis` or the name of a node.
const { createServer } = require('node:http')
const { Cluster, Redis } = require('ioredis')
const { createCluster } = require('redis')

const quiet = (client) => client.on('error', () => undefined)
const cluster = quiet(new Cluster([{ host: 'redis-1' }]))
const other = quiet(createCluster({ rootNodes: [{ url: 'redis://redis-1:6379' }] }))
const connected = other.connect()
const nodes = new Map()

async function answer([to, ...words]) {
  if (to === 'ioredis') return cluster.call(...words)
  if (to === 'node-redis') {
    await connected
    return other.sendCommand(words[1], words[0] === 'get', words)
  }
  if (!nodes.has(to)) nodes.set(to, quiet(new Redis({ host: to })))
  return nodes.get(to).call(...words)
}

createServer(async (request, response) => {
  let text = ''
  for await (const part of request) text += part
  const result = await answer(JSON.parse(text)).catch(({ message }) => ({ error: message }))
  response.end(JSON.stringify(result))
}).listen(80)
