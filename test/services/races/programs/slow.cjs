// Counts correctly, after a pause as long as that of a payment.
const { setTimeout: sleep } = require('node:timers/promises')

const pool = new (require('pg').Pool)({ host: 'db', user: 'postgres' })
require('node:http')
  .createServer(async (_, response) => {
    await pool.query('select n from visits')
    await sleep(8000)
    await pool.query('update visits set n = n + 1')
    response.end()
  })
  .listen(3000)
