// Routes that a race makes fail or mix up, and correct routes that look similar. The name of each says which it is.
const express = require('express')

const isMysql = process.env.STORE === 'mysql'
const poolOf = (max, more) =>
  isMysql
    ? require('mysql2/promise').createPool({
        host: 'db',
        user: 'root',
        database: 'app',
        connectionLimit: max,
      })
    : new (require('pg').Pool)({ host: 'db', user: 'postgres', max, ...more })
const [pool, other, impatient] = [poolOf(4), poolOf(2), poolOf(3, { connectionTimeoutMillis: 2000 })]
const connect = (from) => (isMysql ? from.getConnection() : from.connect())
const rows = async (sql, values) => (await pool.query(sql, values)).rows
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms))

async function transaction(act, { from = pool, begin = 'begin' } = {}) {
  const db = await connect(from)
  try {
    await db.query(begin)
    await act(db)
    await db.query('commit')
  } catch (error) {
    await db.query('rollback')
    throw error
  } finally {
    db.release()
  }
}

const app = express().use(express.json())
/** Adds a route that answers with the result of `act`, or with this status if it throws. */
const route = (path, act, status = 500) =>
  app.all(path, (request, response) =>
    act(request).then(
      (result) => response.json(result ?? {}),
      () => response.status(status).json({}),
    ),
  )

const rank = ({ body }) =>
  transaction(async (db) => {
    for (const [i, id] of body.ids.entries()) await db.query(`update links set n = ${i + 5} where id = ${id}`)
  })
route('/deadlock', rank)
route('/deadlock-as-conflict', rank, 409)
route('/retried-deadlock', (request) => rank(request).catch(() => rank(request)))

const count = () =>
  transaction(
    async (db) => {
      const [{ n }] = (await db.query('select n from links where id = 1')).rows
      await db.query('update links set n = $1 where id = 1', [n + 1])
    },
    { begin: 'begin isolation level serializable' },
  )
for (const status of [500, 409, 503]) route(`/serializable-${status}`, count, status)
app.post('/taken', async (request, response) => {
  if ((await rows("select 1 from users where name = 'cy'")).length > 0) return response.status(409).end()
  await rows("insert into users values ('cy', 'free')").catch(() => response.status(500))
  response.end()
})

let user
route('/shared-user', async (request) => {
  user = request.get('x-user')
  await rows('select count(*) from notes')
  return (await rows('select plan from users where name = $1', [user]))[0]
})
app.get('/shared-page', async (request, response) => {
  user = request.get('x-user')
  await rows('select count(*) from notes')
  response.send(`<p>Hello ${user}, you are ${request.get('x-user')}</p>`)
})
route('/shared-author', async (request) => {
  user = request.get('x-user')
  await rows('insert into notes (text) values ($1)', [request.get('x-user')])
  await rows('select count(*) from notes')
  return { author: user }
})
let [served, active] = [0, 0]
route('/noisy', async (request) => {
  const number = ++served
  active++
  const [{ plan }] = await rows('select plan from users where name = $1', [request.get('x-user')])
  const time = new Date().toISOString().slice(11, 19)
  return { plan, number, turn: number % 3, active: active--, time, isLucky: Math.random() < 0.5 }
})
route('/list', async (request) => {
  await rows('insert into notes (text) values ($1)', [request.get('x-user')])
  return rows('select text from notes')
})
route('/read-back', async (request) => {
  await rows('update links set n = $1 where id = 1', [request.get('x-user').length])
  const [{ n }] = await rows('select n from links where id = 1')
  return { size: n > 3 ? 'large' : 'small' }
})

const note = (db) => db.query("insert into notes (text) values ('note')")
const nested = (from, inner) => () =>
  transaction(
    async (db) => {
      await db.query('update links set n = n + 1 where id = 1')
      await note(inner)
    },
    { from },
  )
route('/nested', nested(pool, pool))
route('/nested-with-time-out', nested(impatient, impatient))
route('/two-pools', nested(pool, other))
const unreleased = (order) => async () => {
  const db = await connect(pool)
  for (const name of order) await note({ db, pool }[name])
  db.release()
}
route('/unreleased', unreleased(['db', 'pool']))
route('/taken-early', unreleased(['pool', 'db']))
route('/parallel', async () => void (await Promise.all([note(pool), note(pool)])))
route('/not-awaited', () => transaction(async (db) => void (await note(db), note(pool))))
route('/slow', async () => {
  await note(other)
  const db = await connect(impatient)
  await note(db)
  await sleep(2500)
  db.release()
})

app.listen(3000)
