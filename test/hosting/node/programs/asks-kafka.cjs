// Does with kafkajs what its requests ask for, such as { send: [{ topic, messages }] }.
const { createServer } = require('node:http')
const { Kafka } = require('kafkajs')

const kafka = new Kafka({
  clientId: 'program',
  brokers: process.env.KAFKA.split(','),
  sasl: { mechanism: 'plain', username: 'program', password: 'secret' },
})
const producer = kafka.producer()
const consumers = new Map()

/** Returns the next `count` messages that a member of a group receives. */
async function receive({ topic, group, count, ...options }) {
  let consumer = consumers.get(group)
  if (consumer === undefined) {
    const received = []
    consumers.set(group, (consumer = { received, notify() {} }))
    const member = kafka.consumer({ groupId: group, ...options })
    await member.connect()
    await member.subscribe({ topic, fromBeginning: true })
    await member.run({
      eachMessage: async ({ partition, message }) => {
        received.push(`${partition} ${message.offset} ${String(message.key)}=${String(message.value)}`)
        consumer.notify()
      },
    })
  }
  while (consumer.received.length < count) await new Promise((resolve) => (consumer.notify = resolve))
  return consumer.received.splice(0, count)
}

/** Sends messages in a transaction, with the offsets of a group. */
async function transact({ id, commits, messages, offsets }) {
  const own = kafka.producer({ transactionalId: id, maxInFlightRequests: 1, idempotent: true })
  await own.connect()
  const transaction = await own.transaction()
  await transaction.send(messages)
  if (offsets !== undefined) await transaction.sendOffsets(offsets)
  await (commits ? transaction.commit() : transaction.abort())
  await own.disconnect()
  return commits
}

const actions = {
  transact,
  async send(...given) {
    await producer.connect()
    const [{ partition, baseOffset }] = await producer.send(...given)
    return `${partition} ${baseOffset}`
  },
  receive,
  async admin(method, ...given) {
    const admin = kafka.admin()
    await admin.connect()
    try {
      return (await admin[method](...given)) ?? null
    } finally {
      await admin.disconnect()
    }
  },
}

createServer(async (request, response) => {
  let text = ''
  for await (const part of request) text += part
  const [action, ...given] = JSON.parse(text)
  const answer = await actions[action](...given).catch((error) => ({ error: error.message }))
  response.end(JSON.stringify(answer))
}).listen(80)
