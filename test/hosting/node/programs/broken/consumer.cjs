// Consumes a queue at BROKER, and tries again for ever.
const amqp = require('amqplib')

async function consume() {
  const connection = await amqp.connect(process.env.BROKER ?? 'amqp://rabbit')
  const closed = new Promise((resolve) => connection.on('error', () => {}).on('close', resolve))
  const channel = (await connection.createChannel()).on('error', () => {})
  await channel.assertQueue('orders')
  await channel.consume('orders', (message) => message && channel.ack(message))
  await closed
}

function start() {
  consume()
    .catch((error) => console.log(`waiting for the broker: ${error.message}`))
    .finally(() => setTimeout(start, 2000))
}
start()
