// Asks Sentinels, and the master that they name, with ioredis. Each request is a list of words, with `sentinel` or `master` as the first one. A job of bullmq is `job` and its name.
const { createServer } = require('node:http')
const { Queue, Worker } = require('bullmq')
const { Redis } = require('ioredis')

const sentinels = [1, 2, 3].map((i) => ({ host: `sentinel-${i}`, port: 26379 }))
const connection = { sentinels, name: 'mymaster', failoverDetector: true, maxRetriesPerRequest: null }
const quiet = (client) => client.on('error', () => undefined)
const clients = { sentinel: quiet(new Redis({ ...sentinels[0] })), master: quiet(new Redis(connection)) }

const done = []
const queue = quiet(new Queue('jobs', { connection }))
quiet(new Worker('jobs', async ({ name }) => void done.push(name), { connection }))

const events = []
quiet(new Redis({ ...sentinels[1] }).on('pmessage', (_pattern, channel) => events.push(channel))).psubscribe(
  '*',
)

async function answer([to, ...words]) {
  if (to === 'events') return events
  if (to === 'done') return done
  if (to === 'job') return (await queue.add(words[0], {})).name
  return clients[to].call(...words).catch(({ message }) => ({ error: message }))
}

createServer(async (request, response) => {
  let text = ''
  for await (const part of request) text += part
  response.end(JSON.stringify(await answer(JSON.parse(text))))
}).listen(80)
