// Answers every operation with status 200, and labels each refusal as Apollo labels a thrown error.
const { createServer } = require('node:http')
const { json } = require('node:stream/consumers')
const Redis = require('ioredis')

const cache = new Redis('redis://cache')
const refusal = (message) => ({ errors: [{ message, extensions: { code: 'INTERNAL_SERVER_ERROR' } }] })

const fields = {
  restock: async () => ({ data: { restock: await cache.incrby('free', 3) } }),
  async buy() {
    if (Number(await cache.get('free')) < 1) return refusal('sold out')
    return { data: { buy: (await cache.decr('free')) >= -9 } }
  },
  async edit() {
    if ((await cache.set('lock', 1, 'NX')) === null) return refusal('try again')
    await cache.incr('version')
    await cache.del('lock')
    return { data: { edit: true } }
  },
  free: async () => ({ data: { free: await cache.get('free') } }),
  decline: () => ({ data: { decline: false } }),
}

createServer(async (request, response) => {
  const [, name] = /\{ (\w+)/.exec((await json(request)).query)
  response.end(JSON.stringify((await fields[name]?.()) ?? refusal('unknown field')))
}).listen(3000)
