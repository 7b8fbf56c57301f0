// Twelve workers with many kinds of transactions on few rows. Every answer goes into the digest of the run.
const { createPool } = require('mysql2/promise')

const WORKERS = 12
const pool = createPool({
  host: 'db',
  user: 'shop',
  password: 'any',
  database: 'app',
  connectionLimit: WORKERS,
})
const pick = (n) => 1 + Math.floor(Math.random() * n)
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms))
const transaction = (act) => async (db) => {
  await db.query(`SET TRANSACTION ISOLATION LEVEL ${pick(4) === 1 ? 'READ COMMITTED' : 'REPEATABLE READ'}`)
  await db.query('BEGIN')
  await act(db)
  await db.query(pick(4) === 1 ? 'ROLLBACK' : 'COMMIT')
}

const kinds = [
  transaction(async (db) => {
    for (const by of [-1, 1])
      await db.execute('UPDATE accounts SET balance = balance + ? WHERE id = ?', [by, pick(3)])
  }),
  transaction(async (db) => {
    const k = pick(30)
    const [rows] = await db.execute('SELECT * FROM tags WHERE k = ? FOR UPDATE', [k])
    if (rows.length === 0) await db.execute('INSERT INTO tags (k) VALUES (?)', [k])
  }),
  transaction(async (db) => {
    const id = pick(3)
    await db.query('SELECT * FROM accounts WHERE id = ? LOCK IN SHARE MODE', [id])
    await db.query('UPDATE accounts SET balance = balance * 2 % 997 WHERE id = ?', [id])
  }),
  transaction((db) => db.query('UPDATE accounts SET balance = balance + 1')),
  transaction((db) => db.query('INSERT INTO tags (k) VALUES (?)', [pick(2)])),
  transaction(async (db) => {
    const [[job]] = await db.query('SELECT id FROM tags ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED')
    if (job) await db.query('DELETE FROM tags WHERE id = ?', [job.id])
  }),
  transaction(async (db) => {
    await db.query('SET innodb_lock_wait_timeout = 1')
    await db.query('SELECT * FROM accounts WHERE id = ? FOR UPDATE', [pick(3)])
    if (pick(4) === 1) await db.query('SELECT SLEEP(1.2)')
  }),
  (db) => db.query('INSERT INTO log (what) SELECT balance FROM accounts WHERE id = ? FOR UPDATE', [pick(3)]),
  (db) => db.execute('INSERT INTO tags (k) VALUES (?) ON DUPLICATE KEY UPDATE n = n + 1', [pick(3)]),
  (db) => db.query('DELETE FROM tags WHERE k = ?', [pick(3)]),
  (db) => pick(3) === 1 && db.query(`ALTER TABLE accounts ALTER balance SET DEFAULT ${pick(9)}`),
  async (db) => {
    const [[{ got }]] = await db.execute('SELECT GET_LOCK(?, ?) AS got', ['a', 0.1])
    if (!got) return
    await db.query(
      "SELECT NOW(6), SYSDATE(6), RAND(), UUID(), UUID_SHORT(), RANDOM_BYTES(4), IS_USED_LOCK('a'), LAST_INSERT_ID()",
    )
    await db.query("SELECT RELEASE_LOCK('a')")
  },
]

async function work() {
  for (let i = 0; i < 3; i++) {
    let db
    try {
      db = await pool.getConnection()
      await kinds[pick(kinds.length) - 1](db)
    } catch (error) {
      console.log(error.code)
      await (db === undefined || error.fatal ? sleep(1000) : db.query('ROLLBACK').catch(() => {}))
    }
    db?.release()
  }
}

Promise.all(Array.from({ length: WORKERS }, work))
  .then(async () => {
    for (const table of ['accounts', 'tags', 'log'])
      console.log(JSON.stringify((await pool.query(`SELECT * FROM ${table}`))[0]))
  })
  .catch((error) => console.log(error.code))
setInterval(() => {}, 60_000)
