// The steps that the probes of RabbitMQ share.
const amqp = require('amqplib')
const { noted, probes, sleep } = require('../../../../test/comparison/probes.cjs')

const classic = (given = {}) => ({ arguments: given })
const quorum = (given = {}) => ({ arguments: { 'x-queue-type': 'quorum', ...given } })

/** Returns the arguments by which the queue `q` passes dead letters to the queue `q + 'd'`. */
const dlx = (q, more) => ({ 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': `${q}d`, ...more })

/** Returns a probe for each type of queue. Its second argument returns the options for that type. */
const both = (name, run, options) => ({
  [`classic: ${name}`]: { ...options, run: (context) => run(context, classic) },
  [`quorum: ${name}`]: { ...options, run: (context) => run(context, quorum) },
})

/** Resolves to `ok`, or to the code of the error. */
const err = (promise) =>
  promise.then(
    () => 'ok',
    (error) => `${noted(error).code ?? /\b\d{3}\b/.exec(error.message)?.[0] ?? error.message}`,
  )

/** Opens a connection, which collects the codes of its errors. */
async function connect(query = '') {
  const conn = await amqp.connect(process.env.URL + query)
  conn.errors = []
  conn.on('close', (error) => error && conn.errors.push(noted(error).code))
  return conn.on('error', noted)
}

/** Opens a channel, which collects the codes of its errors. */
async function open(conn, confirms = true) {
  const ch = await (confirms ? conn.createConfirmChannel() : conn.createChannel())
  ch.errors = []
  return ch.on('error', (error) => ch.errors.push(noted(error).code))
}

const publish = (ch, exchange, key, body, options) =>
  new Promise((resolve) => {
    ch.publish(exchange, key, Buffer.from(String(body)), options, (error) => resolve(error ? 'nack' : 'ack'))
  })

const send = (ch, q, body, options) => publish(ch, '', q, body, options)

/** Sends the numbers from 0 one by one. */
async function fill(ch, q, count, options) {
  const answers = []
  for (let i = 0; i < count; i++) answers.push(await send(ch, q, i, options))
  return answers
}

const text = (message) => message.content.toString()

/** Removes and returns all messages of a queue. */
async function drain(ch, q, show = text) {
  const all = []
  for (let message; (message = await ch.get(q, { noAck: true }));) all.push(show(message))
  return all
}

/** Starts a consumer and waits. Returns the list to which it adds its messages. */
async function take(ch, q, options, ms = 400) {
  const all = []
  all.tag = (await ch.consume(q, (message) => all.push(message), options)).consumerTag
  await sleep(ms)
  return all
}

/** Runs each probe with a connection `conn`, a channel `ch` and a name `q` of its own. */
const brokerProbes = (all) =>
  probes(all, {
    async before(q) {
      const conn = await connect()
      return { conn, ch: await open(conn), q }
    },
    after: ({ conn }) => Promise.race([conn.close(), sleep(1000)]),
    show: (error) => error.code ?? error.message.slice(0, 80),
  })

module.exports = {
  both,
  brokerProbes,
  classic,
  connect,
  dlx,
  drain,
  err,
  fill,
  open,
  publish,
  quorum,
  send,
  sleep,
  take,
  text,
}
