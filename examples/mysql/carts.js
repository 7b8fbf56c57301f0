// An ordinary service: it locks the cart of a customer, and creates it if there is none.
import express from 'express'
import mysql from 'mysql2/promise'

const pool = mysql.createPool(process.env.DATABASE_URL)

async function addItem(customer) {
  const db = await pool.getConnection()
  try {
    await db.beginTransaction()
    // If the row is missing, FOR UPDATE locks the gap where it would be. Several transactions can do so, and then none of them can insert there.
    const [rows] = await db.execute('SELECT items FROM carts WHERE customer = ? FOR UPDATE', [customer])
    if (rows.length === 0) await db.execute('INSERT INTO carts VALUES (?, 1)', [customer])
    else await db.execute('UPDATE carts SET items = items + 1 WHERE customer = ?', [customer])
    await db.commit()
  } catch (error) {
    await db.rollback()
    throw error
  } finally {
    db.release()
  }
}

// One statement locks only its own row.
const addItemSafely = (customer) =>
  pool.execute('INSERT INTO carts VALUES (?, 1) ON DUPLICATE KEY UPDATE items = items + 1', [customer])

express()
  .post('/carts/:customer/items', async (request, response) => {
    try {
      await (process.env.SAFE ? addItemSafely : addItem)(request.params.customer)
      response.status(201).send('added')
    } catch (error) {
      response.status(500).send(error.message)
    }
  })
  .listen(3000)
