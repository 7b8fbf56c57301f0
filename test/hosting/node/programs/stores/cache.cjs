// Writes the new stock to PostgreSQL and then to a cache, where a slower request can overwrite it. The fix only deletes the entry.
const Redis = require('ioredis')
const { Pool } = require('pg')
const { isFixed, serve } = require('./serve.cjs')

const db = new Pool({ connectionString: 'postgres://postgres@db/postgres' }).on('error', () => {})
const cache = new Redis('redis://cache').on('error', () => {})

serve({
  async 'POST /sales'({ item }) {
    const { rows } = await db.query('UPDATE stock SET pieces = pieces - 1 WHERE id = $1 RETURNING pieces', [
      item,
    ])
    await (isFixed ? cache.del(`stock:${item}`) : cache.set(`stock:${item}`, rows[0].pieces, 'EX', 3600))
    return 200
  },
})
