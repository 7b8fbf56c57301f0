// Thirty counters, enough for two batches. /n00 and /n29 lose updates at the same line, and /n20 at another one.
const { createServer } = require('node:http')
const Redis = require('ioredis')

const redis = new Redis('redis://cache')
redis.on('error', () => {})
/** The counters whose second increment ends the process, so that they cannot be raced. */
const fragile = new RegExp(process.env.FRAGILE || '^$')

async function count(name) {
  if (name === 'n00' || name === 'n29') await redis.set('both', Number(await redis.get('both')) + 1)
  else if (name === 'n20') await redis.set(name, Number(await redis.get(name)) + 1)
  else if ((await redis.incr(name)) > 1 && fragile.test(name)) process.exit(1)
}

createServer((request, response) =>
  count(request.url.slice(1)).then(
    () => response.end(),
    () => response.writeHead(503).end(),
  ),
).listen(3000)
