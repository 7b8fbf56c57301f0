// Inserts three rows with the native classes of the package sqlite3, and prints their order. The argument selects the mode.
const { Database, Statement } = require('sqlite3')

Database.prototype.emit = () => true
const [mode] = process.argv.slice(2)
const db = new Database(':memory:')
db.exec('CREATE TABLE t (n)')
function insertAll() {
  for (const n of [1, 2, 3]) new Statement(db, 'INSERT INTO t VALUES (?)').run(n).finalize()
}
if (mode === 'serialize') db.serialize(insertAll)
else if (mode === 'sticky') insertAll(db.serialize())
else if (mode === 'after serialize') insertAll(db.serialize(() => {}))
else if (mode === 'parallelize') db.serialize(() => db.parallelize(insertAll))
else if (mode === 'one statement')
  new Statement(db, 'INSERT INTO t VALUES (?)').run(1).run(2).run(3).finalize()
else insertAll()
db.wait(() =>
  new Statement(db, 'SELECT n FROM t').all((_, rows) => console.log(rows.map(({ n }) => n).join(''))),
)
