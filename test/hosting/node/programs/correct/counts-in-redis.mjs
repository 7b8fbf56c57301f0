// Counts in Redis. A connection that stays silent is replaced.
import { createServer } from 'node:http'
import { Redis } from 'ioredis'

const redis = new Redis(process.env.REDIS_URL, { commandTimeout: 2000, socketTimeout: 5000 })
redis.on('error', ({ message }) => console.error(message))

createServer((_request, response) => {
  redis.incr('visits').then(
    (visits) => response.end(String(visits)),
    () => response.writeHead(503).end(),
  )
}).listen(3000)
