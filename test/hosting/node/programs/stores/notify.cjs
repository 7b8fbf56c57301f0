// Announces an order once, by the way in VIA. It asks whether it has done so, and marks the order afterwards. The fix marks it first, in one command.
const Redis = require('ioredis')
const { isFixed, serve } = require('./serve.cjs')

const redis = new Redis('redis://db').on('error', () => {})

const ways = {
  async mail() {
    const transport = require('nodemailer').createTransport('smtp://out')
    return (order) =>
      transport.sendMail({
        from: 'shop@example.com',
        to: 'ann@example.com',
        subject: `Order ${order}`,
        text: 'Paid',
      })
  },
  async bullmq() {
    const { Queue, Worker } = require('bullmq')
    const options = { connection: { host: 'out' } }
    const queue = new Queue('paid', options)
    new Worker('paid', async () => {}, options).on('error', () => {})
    return (order) => queue.add('announce', { order })
  },
  async rabbitmq() {
    const connection = await require('amqplib').connect('amqp://out')
    const channel = await connection.on('error', () => {}).createConfirmChannel()
    await channel.assertQueue('paid')
    return (order) => {
      channel.sendToQueue('paid', Buffer.from(JSON.stringify({ order })))
      return channel.waitForConfirms()
    }
  },
}

void ways[process.env.VIA]().then((announce) =>
  serve({
    async 'POST /payments'({ order }) {
      const key = `paid:${order}`
      if (isFixed ? !(await redis.set(key, 'yes', 'NX')) : await redis.exists(key)) return 200
      await announce(order)
      if (!isFixed) await redis.set(key, 'yes')
      return 200
    },
  }),
)
