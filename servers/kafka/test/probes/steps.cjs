// The steps that the probes of Kafka share.
process.env.KAFKAJS_NO_PARTITIONER_WARNING = '1'
const { Kafka, logLevel } = require('kafkajs')
const { noted, probes, sleep } = require('../../../../test/comparison/probes.cjs')

const kafka = new Kafka({
  brokers: process.env.URL.split(','),
  logLevel: logLevel.NOTHING,
  retry: { retries: 2 },
})
const admin = kafka.admin()

/** Returns Kafka's name of an error. */
const type = (e) => noted(e).type ?? e.cause?.type ?? e.errors?.[0]?.type ?? `${e.name}: ${e.message}`
const err = (promise) => promise.then(() => 'ok', type)

function topic(name, options = {}, configs = {}) {
  const configEntries = Object.entries(configs).map(([key, value]) => ({ name: key, value }))
  return admin.createTopics({
    topics: [{ topic: name, numPartitions: 1, replicationFactor: 1, configEntries, ...options }],
  })
}

async function producer(options) {
  const created = kafka.producer(options)
  await created.connect()
  return created
}

const put = (sender, name, ...values) =>
  sender.send({ topic: name, messages: values.map((value) => ({ key: 'k', value })) })

let groups = 0

/** Returns the values that a consumer receives within `ms`. */
async function read(name, options = {}, ms = 6000) {
  const consumer = kafka.consumer({ groupId: `readers-${++groups}`, ...options })
  const values = []
  await consumer.subscribe({ topic: name, fromBeginning: true })
  await consumer.run({ eachMessage: async ({ message }) => void values.push(String(message.value)) })
  await sleep(ms)
  await consumer.disconnect()
  return values
}

/** Runs each probe with a name of its own. */
const brokerProbes = (all) => probes(all, { before: (name) => name, show: type })

module.exports = { admin, brokerProbes, err, kafka, producer, put, read, sleep, topic, type }
