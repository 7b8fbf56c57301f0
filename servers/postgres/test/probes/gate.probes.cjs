// Everything that the gate does in place of PostgreSQL: waits, time limits and clocks.
const pg = require('pg')
const { probes, sleep } = require('../../../../test/comparison/probes.cjs')

const open = []
async function connect(url = process.env.URL) {
  const client = new pg.Client(url)
  client.on('error', (error) => (client.lastError ??= error.code))
  open.push(client)
  await client.connect()
  return client
}

const codeOf = (query) =>
  query.then(
    () => 'ok',
    ({ code }) => code,
  )
const valueOf = async (client, sql, values) => Object.values((await client.query(sql, values)).rows[0])[0]
const take = (client, table, id) => client.query(`UPDATE ${table} SET n = n + 1 WHERE id = ${id}`)

/** Lets `a` and then `b` wait for the row of the other. Returns their results, and the whole seconds that this took. */
async function deadlock({ a, b, t }, settings = '') {
  for (const [client, id] of [
    [a, 1],
    [b, 2],
  ]) {
    await client.query(`BEGIN; ${settings}`)
    await take(client, t, id)
  }
  const began = Date.now()
  const first = codeOf(take(a, t, 2))
  await sleep(100)
  const codes = await Promise.all([first, codeOf(take(b, t, 1))])
  return { codes, seconds: Math.floor((Date.now() - began) / 1000) }
}

/** Returns the result of a statement of `b` while `a` has locked the first row. */
async function behindLock({ a, b, t }, sql) {
  await a.query('BEGIN')
  await take(a, t, 1)
  return codeOf(b.query(sql))
}

const isNow = (client, table) =>
  valueOf(client, `SELECT abs(extract(epoch FROM at - now())) < 5 FROM ${table} WHERE id = 3`)

probes(
  {
    'deadlock: one victim after a second': async (context) => {
      const { codes, seconds } = await deadlock(context)
      return [codes.toSorted(), seconds]
    },
    'deadlock: the first waiter is the victim': async (context) => (await deadlock(context)).codes,
    'deadlock: deadlock_timeout': async (context) =>
      (await deadlock(context, "SET deadlock_timeout = '2s'")).seconds,
    'deadlock: lock_timeout comes first': async (context) =>
      (await deadlock(context, 'SET lock_timeout = 400')).codes.toSorted(),
    'deadlock: statement_timeout comes first': async (context) =>
      (await deadlock(context, 'SET statement_timeout = 400')).codes.toSorted(),
    lock_timeout: (context) => behindLock(context, `SET lock_timeout = 100; DELETE FROM ${context.t}`),
    'lock_timeout as a setting of a function': async (context) => {
      const { b, t } = context
      await b.query(
        `CREATE FUNCTION f${t}() RETURNS void LANGUAGE sql SET lock_timeout = '100ms' AS 'DELETE FROM ${t}'`,
      )
      return behindLock(context, `SELECT f${t}()`)
    },
    'lock_timeout in the body of a function': async (context) => {
      const { b, t } = context
      const body = `BEGIN SET LOCAL lock_timeout = '100ms'; DELETE FROM ${t}; END`
      await b.query(`CREATE FUNCTION f${t}() RETURNS void LANGUAGE plpgsql AS $$${body}$$`)
      return behindLock(context, `SELECT f${t}()`)
    },
    NOWAIT: (context) => behindLock(context, `SELECT FROM ${context.t} FOR UPDATE NOWAIT`),
    'statement_timeout in pg_sleep': ({ a }) =>
      codeOf(a.query('SET statement_timeout = 100; SELECT pg_sleep(1)')),
    'idle in a transaction': async ({ a }) => {
      await a.query('SET idle_in_transaction_session_timeout = 100; BEGIN')
      await sleep(400)
      return a.lastError
    },
    pg_cancel_backend: async ({ a, b }) => {
      const pid = await valueOf(a, 'SELECT pg_backend_pid()')
      const sleeping = codeOf(a.query('SELECT pg_sleep(5)'))
      await sleep(200)
      await b.query('SELECT pg_cancel_backend($1)', [pid])
      return sleeping
    },
    'serialization failure': async ({ a, b, t }) => {
      await a.query(`BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT FROM ${t}`)
      await take(b, t, 1)
      return codeOf(take(a, t, 1))
    },
    "'now' as a parameter": async ({ a, t }) => {
      await a.query(`INSERT INTO ${t} (id, note, at) VALUES ($1, $2, $3)`, [3, 'now', 'now'])
      return [await isNow(a, t), await valueOf(a, `SELECT note FROM ${t} WHERE id = 3`)]
    },
    "'now' without a cast": async ({ a, t }) => {
      await a.query(`INSERT INTO ${t} (id, note, at) VALUES (3, 'now', 'now')`)
      return [await isNow(a, t), await valueOf(a, `SELECT note FROM ${t} WHERE id = 3`)]
    },
    "'now' beside parameters": async ({ a, t }) => {
      await a.query(`INSERT INTO ${t} (id, at) VALUES ($1, 'NOW')`, [3])
      return isNow(a, t)
    },
    "timestamp 'now'": ({ a }) =>
      valueOf(a, "SELECT timestamptz 'now' = now() AND timestamp with time zone 'now' = now()"),
    "'tomorrow' and 'yesterday'": ({ a }) =>
      valueOf(
        a,
        "SELECT ARRAY['tomorrow'::date - current_date, $1::date - current_date, (current_date > 'yesterday')::int]",
        ['yesterday'],
      ),
    "'now' in a batch, a temporary table, an array and a function": async ({ a }) => {
      await a.query(`BEGIN; CREATE TEMP TABLE u (at timestamptz, days date[]); INSERT INTO u VALUES ('now()', '{today}');
        DO $$ DECLARE word text := 'now'; BEGIN INSERT INTO u VALUES (word::timestamptz, ARRAY[current_date]); END $$`)
      return valueOf(a, 'SELECT count(*) FROM u WHERE at = now() AND days[1] = current_date')
    },
    'an invalid time': ({ a }) =>
      a
        .query("SELECT 'nowhere'::timestamptz")
        .catch(({ code, message, position, where }) => [code, message, position, where]),
    'a keyword in a string': ({ a }) => valueOf(a, 'SELECT $$current_date$$'),
    'pg_terminate_backend of an unknown process': ({ a }) =>
      valueOf(a, 'SELECT pg_terminate_backend(1999999999)'),
    'now() stands still in a transaction': async ({ a }) => {
      await a.query('BEGIN')
      const first = await valueOf(a, 'SELECT now()::text')
      await sleep(50)
      return first === (await valueOf(a, 'SELECT now()::text'))
    },
    'SHOW of a limit': async ({ a }) => (
      await a.query('SET lock_timeout = 2000'),
      valueOf(a, 'SHOW lock_timeout')
    ),
    'own pid in pg_locks': ({ a }) =>
      valueOf(a, 'SELECT count(*) > 0 FROM pg_locks WHERE pid = pg_backend_pid()'),
    'limits in their largest units': async ({ a }) => {
      const values = []
      for (const limit of ["'120s'", "'1.5s'", '0', "'24h'", "'90min'"]) {
        await a.query(`SET statement_timeout = ${limit}`)
        values.push(await valueOf(a, "SELECT current_setting('statement_timeout')"))
      }
      return values
    },
    'the other connections are ended through pg_stat_activity': async ({ a, b }) => {
      const sql = `SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()`
      const ended = await valueOf(a, sql)
      await sleep(200)
      return [ended, b.lastError]
    },
    'pg_stat_activity and pg_blocking_pids name the holder of a lock': async ({ a, b, t }) => {
      await a.query('BEGIN')
      await take(a, t, 1)
      const waiting = take(b, t, 1)
      await sleep(1200)
      const { rows } = await a.query(
        `SELECT pg_blocking_pids(pid) = ARRAY[pg_backend_pid()] AS mine, state, clock_timestamp() - xact_start BETWEEN '1s' AND '5s' AS recent
         FROM pg_stat_activity WHERE wait_event_type = 'Lock'`,
      )
      await Promise.all([a.query('COMMIT'), waiting])
      return rows
    },
    'advisory locks in pg_locks': async ({ a, b }) => {
      await a.query('SELECT pg_advisory_lock(7)')
      return (await b.query("SELECT objid, granted FROM pg_locks WHERE locktype = 'advisory'")).rows
    },
    'unknown database': () => codeOf(connect(process.env.URL.replace(/postgres$/, 'missing'))),
  },
  {
    async before(unique) {
      const [a, b, t] = [await connect(), await connect(), unique.replaceAll('-', '_')]
      await a.query(
        `CREATE TABLE ${t} (id int PRIMARY KEY, n int DEFAULT 0, note text, at timestamptz); INSERT INTO ${t} VALUES (1), (2)`,
      )
      return { a, b, t }
    },
    after: () => Promise.all(open.splice(0).map((client) => client.end())),
  },
)
