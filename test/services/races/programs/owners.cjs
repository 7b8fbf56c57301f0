// The last owner may not leave. Only a change of a role leads to two owners.
const express = require('express')

const pool = new (require('pg').Pool)({ host: 'db', user: 'postgres' })

express()
  .post('/role', async ({ query }, response) => {
    await pool.query("update members set role = 'owner' where id = $1", [query.id])
    response.json({})
  })
  .delete('/drafts', async (_, response) => {
    await pool.query('delete from drafts')
    response.json({})
  })
  .post('/leave', async ({ query }, response) => {
    const others = await pool.query("select id from members where role = 'owner' and id <> $1", [query.id])
    if (others.rowCount === 0) return response.status(409).json({})
    await pool.query('delete from members where id = $1', [query.id])
    response.json({})
  })
  .listen(3000)
