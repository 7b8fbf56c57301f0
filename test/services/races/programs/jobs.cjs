// A service with work in the background. JOB selects the work, and FIXED its correct version. With WORKER, it does not listen.
const http = require('node:http')
const { Pool } = require('pg')

const isFixed = process.env.FIXED === '1'
const pool = new Pool({ host: 'db', user: 'postgres' })
const rows = async (sql, ...values) => (await pool.query(sql, values)).rows
const notify = (id) => fetch('http://mailer/send', { method: 'POST', body: String(id) })
const create = async (db = pool) => (await db.query('insert into orders default values returning id')).rows[0]

/** Changes the status of an order that is still new. */
async function leaveNew(id, status, isAtomic) {
  if (isAtomic)
    return (
      await rows("update orders set status = $2 where id = $1 and status = 'new' returning id", id, status)
    )[0]
  const [order] = await rows('select status from orders where id = $1', id)
  if (order?.status !== 'new') return undefined
  return (await rows('update orders set status = $2 where id = $1 returning id', id, status))[0]
}

function queueOf(work) {
  const { Queue, Worker } = require('bullmq')
  const connection = { host: 'cache' }
  void new Worker('orders', ({ data }) => work(data.id), { connection })
  return new Queue('orders', { connection })
}

/** Each job starts its work, and returns the function that creates an order. */
const jobs = {
  interval() {
    setInterval(async () => {
      const due = await rows(
        "select id from orders where status = 'new' and at < now() - interval '30 minutes'",
      )
      for (const { id } of due)
        await rows(
          `update orders set status = 'expired' where id = $1 ${isFixed ? "and status = 'new'" : ''}`,
          id,
        )
    }, 3_600_000)
    return create
  },
  timeout: () => async () => {
    const order = await create()
    setTimeout(() => leaveNew(order.id, 'expired', isFixed), 15 * 60_000)
    return order
  },
  unawaited: () => async () => {
    const order = await create()
    void (async () => {
      const [{ note }] = await rows('select note from orders where id = $1', order.id)
      await notify(order.id)
      if (isFixed) await rows('update orders set sent = true where id = $1', order.id)
      else await rows('update orders set sent = true, note = $2 where id = $1', order.id, note)
    })()
    return order
  },
  // The correct worker claims the order first, and a user may still pay for it.
  table() {
    void (async () => {
      for (;;) {
        const [job] = await rows(
          'delete from jobs where id = (select min(id) from jobs) returning order_id as id',
        )
        if (job === undefined) await new Promise((resolve) => setTimeout(resolve, 500))
        else if (!isFixed) await leaveNew(job.id, 'shipped', false)
        else if (
          (
            await rows("update orders set sent = true where id = $1 and status = 'new' returning id", job.id)
          )[0]
        )
          await leaveNew(job.id, 'shipped', true)
      }
    })()
    return async () => {
      const order = await create()
      await rows('insert into jobs (order_id) values ($1)', order.id)
      return order
    }
  },
  delayed() {
    const queue = queueOf((id) => leaveNew(id, 'expired', isFixed))
    return async () => {
      const order = await create()
      await queue.add('expire', order, { delay: 10 * 60_000 })
      return order
    }
  },
  uncommitted() {
    const queue = queueOf((id) => rows('update orders set sent = true where id = $1', id))
    return async () => {
      const db = await pool.connect()
      await db.query('begin')
      const order = await create(db)
      if (!isFixed) await queue.add('confirm', order)
      await db.query('commit')
      db.release()
      if (isFixed) await queue.add('confirm', order)
      return order
    }
  },
  replicas() {
    setInterval(async () => {
      const db = await pool.connect()
      await db.query('begin')
      const lock = isFixed ? 'for update skip locked' : ''
      for (const { id } of (await db.query(`select id from orders where not sent ${lock}`)).rows) {
        await notify(id)
        await db.query('update orders set sent = true where id = $1', [id])
      }
      await db.query('commit')
      db.release()
    }, 60_000)
    return create
  },
}

const createOrder = jobs[process.env.JOB]()

async function answer({ method, url, headers }) {
  if (url === '/login') return [200, { token: `valid-until-${Date.now() + 5 * 60_000}` }]
  if (!(Number(headers.authorization?.split('-').at(-1)) > Date.now())) return [401, {}]
  const [, , id, action] = url.split('/')
  if (id === undefined) return [201, await createOrder()]
  if (method === 'GET') return [200, await rows('select status, note from orders where id = $1', id)]
  if (action === 'pay') return [(await leaveNew(id, 'paid', true)) ? 200 : 409, {}]
  return [200, await rows("update orders set note = 'leave it at the door' where id = $1", id)]
}

if (process.env.WORKER === undefined)
  http
    .createServer(async (request, response) => {
      const [status, body] = await answer(request)
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body))
    })
    .listen(3000)
