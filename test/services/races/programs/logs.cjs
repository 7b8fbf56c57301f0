// POST /orders/pay pays an order once, but two at once both add the row ROW to the table TABLE. READER says who reads that table.
const express = require('express')

const { TABLE, ROW, READER } = process.env
const pool = new (require('pg').Pool)({ host: 'db', user: 'postgres' })
const read = async () => (await pool.query(`select * from ${TABLE}`)).rows

express()
  .post('/orders/pay', async (_, response) => {
    if (READER === 'writer') await read()
    const { rows } = await pool.query('select paid from orders')
    if (!rows[0].paid) {
      await pool.query('update orders set paid = true')
      await pool.query(`insert into ${TABLE} values (${ROW})`)
    }
    response.end()
  })
  .get('/rows', async (_, response) => response.json(READER === 'page' ? await read() : []))
  .listen(3000)
if (READER === 'worker') setInterval(read, 500)
