// Saves two values in LevelDB or SQLite, beside a heartbeat and a read. After a restart, it prints the first value.
const fs = require('node:fs')
const { setTimeout: sleep } = require('node:timers/promises')

function openLevel() {
  const { ClassicLevel } = require('classic-level')
  const db = new ClassicLevel('/data/db')
  return { put: (key) => db.put(key, '1', { sync: true }), get: (key) => db.get(key).catch(() => {}) }
}

function openSqlite() {
  const { Database, Statement } = require('sqlite3')
  Database.prototype.emit = () => true
  const [writer, reader] = [new Database('/data/db'), new Database('/data/db')]
  writer.exec('CREATE TABLE IF NOT EXISTS t (key, n)')
  return {
    put: (key) => new Promise((resolve) => writer.exec(`INSERT INTO t VALUES ('${key}', 1)`, resolve)),
    get: (key) =>
      new Promise((resolve) =>
        new Statement(reader, 'SELECT n FROM t WHERE key = ?').all(key, (error, rows) =>
          resolve(error ?? rows[0]?.n),
        ),
      ),
  }
}

async function main() {
  const isRestart = fs.existsSync('/data/db')
  const db = process.argv[2] === 'level' ? openLevel() : openSqlite()
  await sleep(100)
  if (isRestart) return console.log('found', await db.get('a'))
  let [last, longestGap] = [performance.now(), 0]
  const heartbeat = setInterval(() => {
    longestGap = Math.max(longestGap, performance.now() - last)
    last = performance.now()
  }, 50)
  const save = (key) =>
    db.put(key).then(
      () => console.log('saved', key),
      () => console.log('failed', key),
    )
  await Promise.all([
    save('a'),
    sleep(1000).then(async () => console.log('read', await db.get('a'))),
    sleep(1500).then(() => save('b')),
  ])
  clearInterval(heartbeat)
  console.log('longest gap', Math.round(longestGap))
}
void main()
