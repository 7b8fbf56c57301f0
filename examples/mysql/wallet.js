// An ordinary service: it reads the balance of an account, then stores the new one.
import express from 'express'
import mysql from 'mysql2/promise'

const pool = mysql.createPool(process.env.DATABASE_URL)

async function withdraw(owner, amount) {
  const db = await pool.getConnection()
  try {
    await db.beginTransaction()
    // REPEATABLE READ does not help: the UPDATE overwrites what others have committed since the SELECT.
    const lock = process.env.SAFE ? ' FOR UPDATE' : ''
    const [rows] = await db.execute(`SELECT balance FROM accounts WHERE owner = ?${lock}`, [owner])
    const balance = rows[0].balance - amount
    if (balance >= 0) await db.execute('UPDATE accounts SET balance = ? WHERE owner = ?', [balance, owner])
    await db.commit()
    return balance >= 0
  } catch (error) {
    await db.rollback()
    throw error
  } finally {
    db.release()
  }
}

express()
  .use(express.json())
  .post('/accounts/:owner/withdrawals', async (request, response) => {
    const isPaid = await withdraw(request.params.owner, request.body.amount)
    response.status(isPaid ? 201 : 409).send(isPaid ? 'paid' : 'not enough money')
  })
  .listen(3000)
