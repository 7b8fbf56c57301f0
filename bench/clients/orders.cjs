// One of three services with express: the shop asks the stock and the payments for each order.
const express = require('express')

/** Starts a service. The shop needs the addresses of the others. */
function serve(port, others) {
  const app = express().use(express.json())
  app.post('/orders', async ({ body }, response) => {
    const answers = []
    for (const address of others) answers.push(await order(address, body))
    response.json({ ...body, answers })
  })
  return app.listen(port, process.env.HOST)
}

async function order(address, body) {
  const headers = { 'content-type': 'application/json' }
  const reply = await fetch(`${address}/orders`, { method: 'POST', headers, body: JSON.stringify(body) })
  return reply.json()
}

if (require.main === module) serve(3000, process.env.OTHERS?.split(' ') ?? [])
module.exports = { serve, order }
