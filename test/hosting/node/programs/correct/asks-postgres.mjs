// Reads from a pool of connections to PostgreSQL, with time limits.
import { createServer } from 'node:http'
import pg from 'pg'

const limits = { connectionTimeoutMillis: 2000, query_timeout: 2000 }
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, max: 2, ...limits })
pool.on('error', ({ message }) => console.error(message))

createServer((_request, response) => {
  pool.query('SELECT now()').then(
    ({ rows }) => response.end(JSON.stringify(rows)),
    () => response.writeHead(503).end(),
  )
}).listen(3000)
