// Routes that decline work while another request does it, and routes that lose a write. KIND selects the store.
const { randomBytes } = require('node:crypto')
const express = require('express')

const app = express().use(express.json())
const receipt = () => randomBytes(9).toString('base64url')

if (process.env.KIND === 'redis') {
  const redis = new (require('ioredis'))('redis://cache').on('error', () => {})
  const add = async (key, amount = 1) => {
    const total = Number(await redis.get(key)) + amount
    await redis.set(key, total)
    return total
  }
  const locked = (path, busy, done) =>
    app.post(path, async (request, response) => {
      if (!(await redis.set('lock', 'held', 'PX', 5000, 'NX'))) return busy(response)
      const total = await add('runs')
      await redis.del('lock')
      done(response, total)
    })
  const ok = (response) => response.json({ ok: true, receipt: receipt() })
  locked('/202', (response) => response.status(202).end(), ok)
  locked('/body', (response) => response.json({ ok: true, skipped: true }), ok)
  locked(
    '/text',
    (response) => response.send('later'),
    (response, total) => response.send(`run ${total}`),
  )
  locked(
    '/303',
    (response) => response.writeHead(303, { location: '/busy' }).end(),
    (response, total) => response.writeHead(303, { location: `/runs/${total}` }).end(),
  )
  locked('/same', ok, ok)
  const withTotal = (response, total) => response.json({ total })
  locked('/stale', async (response) => withTotal(response, 7), withTotal)

  let isBusy = false
  app.post('/flag', async (request, response) => {
    if (isBusy) return response.status(204).end()
    isBusy = true
    await add('runs').finally(() => (isBusy = false))
    response.json({})
  })

  let running = 0
  app.post('/warns', async (request, response) => {
    const isAlone = running++ === 0
    await add('runs').finally(() => running--)
    response.status(isAlone ? 200 : 202).json({ isAlone })
  })
} else {
  const pool = new (require('pg').Pool)({ connectionString: 'postgres://postgres@db/postgres' })
  pool.on('error', () => {})
  const inTransaction = (path, act) =>
    app.post(path, async (request, response) => {
      const client = await pool.connect()
      await client.query('BEGIN')
      const answer = await act((sql, ...values) => client.query(sql, values))
      await client.query('COMMIT')
      client.release()
      response.json(answer)
    })
  inTransaction('/advisory', async (query) => {
    const { rows } = await query('SELECT pg_try_advisory_xact_lock(1) AS got')
    if (rows[0].got) await query('UPDATE jobs SET runs = runs + 1')
    return { started: rows[0].got }
  })
  inTransaction('/skip-locked', async (query) => {
    const { rowCount } = await query('SELECT id FROM jobs FOR UPDATE SKIP LOCKED')
    if (rowCount > 0) await query('UPDATE jobs SET runs = runs + 1')
    return { processed: rowCount }
  })
  app.post('/status', async (request, response) => {
    const { rowCount } = await pool.query("UPDATE jobs SET status = 'running' WHERE status = 'idle'")
    if (rowCount > 0) await pool.query("UPDATE jobs SET status = 'idle', runs = runs + 1")
    response.status(202).json({ status: rowCount > 0 ? 'done' : 'already running' })
  })
  app.post('/ignores', async (request, response) => {
    const [{ runs }] = (await pool.query('SELECT runs FROM jobs')).rows
    await pool.query('UPDATE jobs SET runs = runs + 1 WHERE runs = $1', [runs])
    response.status(202).json({ runs: runs + 1, receipt: receipt() })
  })
  app.post('/single', async (request, response) => {
    await pool.query('UPDATE jobs SET runs = runs + 1')
    response.end()
  })
}

app.listen(3000)
