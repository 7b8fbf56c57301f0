// Each route hangs in another way. The tests find the lines by their comments.
import http from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'

const { DB } = process.env
const pool =
  DB === 'postgres'
    ? new (await import('pg')).default.Pool({ connectionString: 'postgres://postgres@db/postgres', max: 3 })
    : DB === 'mysql' && (await import('mysql2/promise')).createPool('mysql://root@db/app')
const redis = DB === 'redis' && new (await import('ioredis')).Redis('redis://db')
const connect = () => (DB === 'mysql' ? pool.getConnection() : pool.connect())
const query = (sql, values) => pool.query(sql, values)

const routes = {
  async '/fetch'() {
    await (await fetch('http://service:3000/ok')).text()
    await sleep(10)
    await fetch('http://service:3000/silent', { method: 'POST', body: 'order 7' }) // fetch
  },
  async '/body'() {
    const reply = await fetch('http://service:3000/half') // body
    await reply.text()
  },
  async '/h2'() {
    const { connect, createServer } = await import('node:http2')
    createServer(() => {}).listen(3001)
    const session = connect('http://service:3001')
    await new Promise((resolve) => session.on('connect', resolve))
    await new Promise((resolve) => session.request({ ':path': '/rates' }).on('response', resolve))
  },
  '/ok'() {},
  '/silent': () => new Promise(() => {}),
  '/half': (response) => new Promise(() => response.write('half')),
  async '/pop'() {
    await redis.ping()
    await Promise.all([
      redis.get('a'),
      redis.blpop('replies', 0), // pop
    ])
  },
  async '/spin'() {
    await redis.set('lock', 'a')
    while (!(await redis.set('lock', 'b', 'NX'))) await sleep(200) // spin
  },
  async '/lock'() {
    await query('SELECT 1')
    const db = await connect()
    await db.query('BEGIN')
    await db.query('UPDATE seats SET free = 1') // holds
    await query(`UPDATE seats SET free = ${DB === 'mysql' ? '?' : '$1'}`, [2]) // lock
  },
  async '/advisory'() {
    const db = await connect()
    await db.query('SELECT pg_advisory_lock(7)') // takes
    await pool.query('SELECT pg_advisory_lock(7) AS again') // advisory
  },
  async '/leak'() {
    for (;;) {
      const db = await connect()
      await db.query('BEGIN')
      await db.query('SELECT free FROM seats') // leak
    }
  },
  async '/queued'() {
    const db = await connect()
    void db.query('SELECT 1')
    await db.query('SELECT pg_sleep(1000)')
  },
}

http
  .createServer(async (request, response) => {
    await routes[request.url](response)
    response.end()
  })
  .listen(3000)
