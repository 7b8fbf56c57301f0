// Moves money between two tables, and checks the database at each start. It always has a transaction open.
const Database = require('better-sqlite3')

const db = new Database('/data/bank.db')
db.pragma(`journal_mode = ${process.argv[2]}`)
db.exec('CREATE TABLE IF NOT EXISTS a (n); CREATE TABLE IF NOT EXISTS b (n)')
const total = db.prepare('SELECT (SELECT total(n) FROM a) + (SELECT total(n) FROM b)').pluck()
console.log(db.pragma('integrity_check', { simple: true }), total.get())

db.exec('BEGIN; INSERT INTO a VALUES (1)')
setInterval(() => db.exec('INSERT INTO b VALUES (-1); COMMIT; BEGIN; INSERT INTO a VALUES (1)'), 200)
