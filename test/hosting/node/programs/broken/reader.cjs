// Reads a topic, but only if CONSUME is set.
const { Kafka, logLevel } = require('kafkajs')

setInterval(() => {}, 60_000)
if (process.env.CONSUME) void read()
else console.log('CONSUME is not set, so the consumer is disabled')

async function read() {
  const kafka = new Kafka({ brokers: ['kafka:9092'], logLevel: logLevel.NOTHING })
  const consumer = kafka.consumer({ groupId: 'readers' })
  try {
    await consumer.connect()
    await consumer.subscribe({ topic: 'orders' })
    await consumer.run({ eachMessage: async () => {} })
  } catch {
    setTimeout(read, 2000)
  }
}
