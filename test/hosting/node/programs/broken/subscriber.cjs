// Consumes the queue "orders", which does not exist at first. With the argument `declares`, it creates the queue after the error.
const amqp = require('amqplib')

async function consume() {
  const connection = await amqp.connect('amqp://rabbitmq')
  const open = async () => (await connection.createChannel()).on('error', () => {})
  try {
    await (await open()).consume('orders', () => {})
  } catch {
    if (process.argv[2] !== 'declares') return
    const channel = await open()
    await channel.assertQueue('orders')
    await channel.consume('orders', () => {})
  }
}

void consume()
