// Twelve clients run transactions that conflict with each other in all ways that PostgreSQL knows.
const { Client } = require('pg')

/** Returns a number below `count`. */
const any = (count) => Math.floor(Math.random() * count)
const one = (...choices) => choices[any(choices.length)]
const pause = () => new Promise((resolve) => setTimeout(resolve, any(20)))

/** By name. `query` returns the rows of a statement, with the place and the transaction of the rows that it changed. */
const transactions = {
  async transfer(query) {
    const [from, to] = [any(4), any(4)]
    await query(`SELECT n, ctid, xmin FROM accounts WHERE id = ${from} ${one('', 'FOR UPDATE', 'FOR SHARE')}`)
    await pause()
    await query(`UPDATE accounts SET n = n - 1 WHERE id = ${from} RETURNING n, ctid, xmin`)
    await query(`UPDATE accounts SET n = n + 1 WHERE id = ${to} RETURNING n, ctid, xmin`)
  },
  /** Both locks the same rows in any order, which leads to deadlocks, and fails if it would have to wait. */
  async locks(query) {
    for (const id of [any(4), any(4), any(4)])
      await query(`SELECT n, xmax <> 0 AS locked FROM accounts WHERE id = ${id}
        FOR ${one('UPDATE', 'NO KEY UPDATE', 'SHARE', 'KEY SHARE')} ${one('', '', 'NOWAIT')}`)
  },
  async serializable(query) {
    await query('SET TRANSACTION ISOLATION LEVEL SERIALIZABLE')
    const [{ sum }] = await query(`SELECT sum(n) FROM accounts WHERE id % 2 = ${any(2)}`)
    await pause()
    await query(`UPDATE accounts SET n = n + ${sum % 3} WHERE id = ${any(4)} RETURNING n, ctid, xmin`)
  },
  async snapshot(query) {
    await query('SET TRANSACTION ISOLATION LEVEL REPEATABLE READ')
    await query('SELECT id, n, ctid, xmin FROM accounts')
    await pause()
    await query(`UPDATE accounts SET n = n * 2 % 100 WHERE id = ${any(4)} RETURNING n, ctid, xmin`)
  },
  async signUp(query) {
    const insert = `INSERT INTO users VALUES ('u${any(12)}', md5(random()::text))`
    await query(`${insert} RETURNING name, id, ctid, xmin`)
    await pause()
    if (any(3) === 0) await query('ROLLBACK; BEGIN')
  },
  async upsert(query) {
    for (const word of [any(5), any(5)])
      await query(`INSERT INTO words VALUES (${word}, 1) ON CONFLICT (word)
        DO ${one('NOTHING', 'UPDATE SET n = words.n + 1')} RETURNING word, n, ctid, xmin`)
    await pause()
  },
  async order(query) {
    if (any(3) === 0) await query(`DELETE FROM items WHERE id = ${any(3)} RETURNING id, ctid, xmin`)
    else await query(`INSERT INTO orders (item) VALUES (${any(3)}) RETURNING id, item, at, ctid, xmin`)
    await pause()
    await query(`INSERT INTO items VALUES (${any(3)}) ON CONFLICT DO NOTHING RETURNING id, ctid, xmin`)
  },
  async reserve(query) {
    const from = any(20)
    await query(`INSERT INTO stays VALUES ('[${from}, ${from + 4}]') RETURNING days, ctid, xmin`)
    await pause()
  },
  async job(query) {
    const [job] = await query(`SELECT id, ctid FROM jobs WHERE by IS NULL ORDER BY id LIMIT 1
      FOR UPDATE SKIP LOCKED`)
    await pause()
    if (job)
      await query(`UPDATE jobs SET by = pg_backend_pid() WHERE id = ${job.id} RETURNING id, by, ctid, xmin`)
  },
  async advisory(query) {
    for (const key of [any(3), any(3)])
      await query(
        `SELECT ${one('pg_advisory_xact_lock', 'pg_advisory_xact_lock_shared', 'pg_try_advisory_xact_lock')}(${key})`,
      )
    await pause()
  },
  async table(query) {
    await query(`SET LOCAL lock_timeout = ${10 + any(100)}`)
    await query(`LOCK TABLE words IN ${one('SHARE', 'ROW EXCLUSIVE', 'ACCESS EXCLUSIVE')} MODE`)
    await query('SAVEPOINT before')
    await query(`UPDATE words SET n = n + 1 RETURNING word, n, ctid, xmin`)
    await query(one('ROLLBACK TO before', 'RELEASE before'))
  },
  async notify(query) {
    await query(`LISTEN c${any(2)}`)
    await query(`NOTIFY c${any(2)}, '${any(100)}'`)
    await pause()
  },
}

/** What each transaction of this incarnation has answered. */
exports.answers = []

async function connect() {
  const db = new Client({ host: 'db', user: 'postgres', database: 'postgres' })
  db.on('error', () => {})
  db.on('notification', ({ processId, channel, payload }) =>
    exports.answers.push([processId, channel, payload]),
  )
  await db.connect()
  return db
}

async function carryOut(name, db) {
  const answers = [name]
  const query = async (sql) => {
    const { rows } = await db.query(sql)
    answers.push(rows)
    return rows
  }
  try {
    await query('BEGIN')
    await transactions[name](query)
    await query('COMMIT')
  } catch ({ code, message, detail }) {
    answers.push({ code, message, detail })
    await query('ROLLBACK')
  }
  exports.answers.push(answers)
}

async function work() {
  let db
  for (let left = 6; left > 0; left--) {
    await new Promise((resolve) => setTimeout(resolve, any(80)))
    try {
      db ??= await connect()
      await carryOut(one(...Object.keys(transactions)), db)
    } catch (error) {
      exports.answers.push(error.message)
      db = undefined
    }
  }
}

for (let client = 0; client < 12; client++) void work()
