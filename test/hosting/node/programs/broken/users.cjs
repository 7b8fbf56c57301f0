// Needs the table of users.sql. It logs nothing, and its health check does not use the database.
const express = require('express')
const { Pool } = require('pg')

const pool = new Pool({ connectionTimeoutMillis: 1000, query_timeout: 1000 })
pool.on('error', () => {}).on('connect', (client) => client.on('error', () => {}))
express()
  .get('/health', (_, response) => response.send('ok'))
  .get('/users', (_, response) =>
    pool.query('SELECT * FROM users').then(
      ({ rows }) => response.json(rows),
      () => response.sendStatus(500),
    ),
  )
  .listen(3000)
