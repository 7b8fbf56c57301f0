// Numbers tickets without a lock. All statements go through helpers, and a poller uses the same connections.
const http = require('node:http')

const stores = {
  postgres() {
    const pool = new (require('pg').Pool)({ host: 'db', user: 'postgres' })
    const send = (db, sql, values) => db.query(sql, values)
    const logged = async (db, sql, values) => {
      await Promise.resolve()
      return await send(db, sql, values)
    }
    const rows = async (db, sql, values) => (await logged(db, sql, values)).rows
    const add = async (db, number) => await rows(db, 'insert into tickets values ($1)', [number])
    setInterval(() => rows(pool, 'update tickets set number = 0 where false'), 300)
    return async () => {
      const db = await pool.connect()
      await rows(db, 'begin')
      const [{ next }] = await rows(db, 'select count(*) + 1 as next from tickets')
      await add(db, next)
      await rows(db, 'commit')
      db.release()
    }
  },
  redis() {
    const db = new (require('ioredis'))({ host: 'db' })
    const call = (...command) => db.call(...command)
    setInterval(() => call('type', 'jobs'), 200)
    return async () => {
      const last = await call('get', 'number')
      await call('set', 'number', Number(last) + 1)
    }
  },
}

const sell = stores[process.env.STORE]()
http.createServer((_, response) => void sell().then(() => response.end('{}'))).listen(3000)
