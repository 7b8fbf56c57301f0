// Runs its arguments as SQL, and exports the rows of the last one.
const { Client } = require('pg')

async function main() {
  const client = new Client({ host: process.env.HOST ?? 'db', user: 'postgres' })
  await client.connect()
  for (const sql of process.argv.slice(2)) exports.seen = (await client.query(sql)).rows
  if (process.env.STAYS === undefined) await client.end()
}
void main()
