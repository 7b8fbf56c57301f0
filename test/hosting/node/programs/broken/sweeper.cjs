// A worker that needs the table of users.sql, and ignores all errors.
const { Pool } = require('pg')

const pool = new Pool({ connectionTimeoutMillis: 1000, query_timeout: 1000 })
pool.on('error', () => {}).on('connect', (client) => client.on('error', () => {}))
setInterval(() => void pool.query("DELETE FROM users WHERE name = ''").catch(() => {}), 2000)
