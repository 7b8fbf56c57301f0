// Counts visits in the store that CLIENT names. With REPAIRED, it gives up connections that are read-only or do not answer.
const { createServer } = require('node:http')

const isRepaired = process.env.REPAIRED === 'true'
const log = (error) => console.error(error.message)
const INSERT = 'INSERT INTO visits VALUES (1)'

const clients = {
  pg() {
    const limits = isRepaired && { query_timeout: 2000, connectionTimeoutMillis: 2000 }
    const pool = new (require('pg').Pool)({ host: 'db', user: 'postgres', ...limits }).on('error', log)
    pool.on('connect', (client) => client.on('error', log))
    return async () => {
      const client = await pool.connect()
      try {
        await client.query(INSERT)
        client.release()
      } catch (error) {
        client.release(isRepaired)
        throw error
      }
    }
  },
  mysql2() {
    const pool = require('mysql2/promise').createPool({ host: 'db', user: 'shop', database: 'app' })
    if (!isRepaired)
      return () => pool.getConnection().then((one) => one.query(INSERT).finally(() => one.release()))
    return async () => {
      const connection = await pool.getConnection()
      try {
        await connection.query({ sql: INSERT, timeout: 2000 })
        connection.release()
      } catch (error) {
        connection.destroy()
        throw error
      }
    }
  },
  ioredis() {
    const repairs = { reconnectOnError: ({ message }) => message.startsWith('READONLY'), socketTimeout: 2000 }
    const redis = new (require('ioredis').Redis)({ host: 'db', ...(isRepaired && repairs) }).on('error', log)
    return () => redis.incr('visits')
  },
  redis() {
    const connect = () => {
      const client = require('redis').createClient({ url: 'redis://db' }).on('error', log)
      client.connect().catch(log)
      return client
    }
    let redis = connect()
    if (!isRepaired) return () => redis.incr('visits')
    return async () => {
      const used = redis
      let timer
      const limit = new Promise((_, reject) => (timer = setTimeout(reject, 2000, new Error('no answer'))))
      try {
        await Promise.race([used.incr('visits'), limit])
      } catch (error) {
        if (used === redis) {
          redis = connect()
          used.destroy()
        }
        throw error
      } finally {
        clearTimeout(timer)
      }
    }
  },
}

const count = clients[process.env.CLIENT]()
createServer((_, response) => {
  count().then(
    () => response.end('counted'),
    (error) => response.writeHead(500).end(error.message),
  )
}).listen(3000)
