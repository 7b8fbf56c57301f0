// Runs its arguments as SQL, and exports the rows of the last one.
const { createConnection } = require('mysql2/promise')

async function main() {
  const db = await createConnection({ host: 'db', user: 'root', database: 'shop', multipleStatements: true })
  for (const sql of process.argv.slice(2)) [exports.seen] = await db.query(sql)
  if (!process.env.STAYS) await db.end()
}

void main()
