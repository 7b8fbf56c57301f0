// Counts likes with GET and SET instead of INCR, with the client in CLIENT.
const { isFixed, serve } = require('./serve.cjs')

const url = 'redis://db'
const { CLIENT } = process.env
const redis = CLIENT === 'ioredis' ? new (require('ioredis'))(url) : require('redis').createClient({ url })
redis.on('error', () => {})
if (CLIENT !== 'ioredis') void redis.connect()

serve({
  async 'POST /likes'({ post }) {
    const key = `likes:${post}`
    await (isFixed ? redis.incr(key) : redis.set(key, String(Number(await redis.get(key)) + 1)))
    return 200
  },
})
