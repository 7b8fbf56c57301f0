// Calls the native classes of the package sqlite3, which compiles SQLite when it is installed and is therefore no dependency of the tests. sqlite3.txt has what version 6 prints in plain Node.
const { EventEmitter } = require('node:events')
const sqlite3 = require('sqlite3')

const { Database, Statement } = sqlite3
for (const { prototype } of [Database, Statement]) prototype.emit ??= EventEmitter.prototype.emit

const shown = (error) => `${error.message} ${error.code} ${error.errno}`
const call = (of, method, ...given) =>
  new Promise((resolve) =>
    of[method](...given, (error, ...results) => resolve(error ? shown(error) : results)),
  )
const made = (Class, ...given) =>
  new Promise((resolve) => {
    const one = new Class(...given, (error) => resolve(error ? shown(error) : one))
  })
const print = (...values) => console.log(JSON.stringify(values))

async function main() {
  process.chdir(require('node:os').tmpdir())
  print(await made(Database, 'missing.db', sqlite3.OPEN_READONLY))
  const db = await made(Database, 'a.db')
  const ask = async (method, sql, ...given) => {
    const statement = await made(Statement, db, sql)
    if (typeof statement === 'string') return print(statement)
    print(await call(statement, method, ...given), statement.lastID, statement.changes)
    await call(statement, 'finalize')
  }
  print(
    db.open,
    db.filename,
    await call(db, 'exec', 'CREATE TABLE t (id INTEGER PRIMARY KEY, a UNIQUE); SELECT 1'),
  )
  await ask('run', 'INSERT INTO t (a) VALUES (?), (?), (?), (?)', [1, 1.5, 'x', Buffer.from('y')])
  await ask('run', 'INSERT INTO t (a) VALUES ($a), (:b)', { $a: false, ':b': new Date(5) })
  await ask('run', 'INSERT INTO t (a) VALUES (?)', 'x')
  await ask('all', 'SELECT a, typeof(a) b FROM t')
  await ask('get', 'SELECT "text" a, ? b', undefined)
  await ask('get', 'SELECT 1 WHERE 0')
  await ask('get', 'SELECT ?', 1, 2)
  await ask('get', 'PRAGMA foreign_keys')
  await ask('all', 'SELEC')
  const ids = await made(Statement, db, 'SELECT id FROM t WHERE id < 3')
  for (const step of ['get', 'get', 'get', 'get', 'reset', 'get']) print(step, await call(ids, step))
  print(await call(ids, 'each', print))
  print(await call(db, 'close'))
  await call(ids, 'finalize')
  print(await call(db, 'close'), db.open, await call(db, 'exec', 'SELECT 1'))
}
void main()
