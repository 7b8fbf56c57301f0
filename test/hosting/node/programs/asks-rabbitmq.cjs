// Calls a method of a confirm channel of amqplib for each request, and answers with its result.
const { once } = require('node:events')
const { createServer } = require('node:http')
const amqp = require('amqplib')

let channel

async function open() {
  const connection = await amqp.connect('amqp://rabbitmq')
  connection.on('error', () => undefined).on('close', () => (channel = undefined))
  channel = await connection.createConfirmChannel()
  channel.on('error', () => undefined).on('close', () => (channel = undefined))
}

const shown = (result) =>
  result?.content === undefined
    ? result
    : { content: result.content.toString(), ...result.fields, headers: result.properties.headers }

const methods = {
  /** Opens another connection, and returns the time until it receives data, ms. */
  async firstSilence(heartbeat) {
    const { connection } = await amqp.connect(`amqp://rabbitmq?heartbeat=${heartbeat}`)
    const opened = Date.now()
    await once(connection.stream, 'readable')
    return Date.now() - opened
  },
  /** Connects with frames of 4096 bytes, as this version of amqplib. */
  async smallFrames(version) {
    await amqp.connect('amqp://rabbitmq?frameMax=4096', { clientProperties: { version } })
    return 'connected'
  },
  /** Sends a message, and waits until it is confirmed. */
  async send(queue, text, options) {
    channel.sendToQueue(queue, Buffer.from(text), options)
    await channel.waitForConfirms()
    return 'confirmed'
  },
  publish(exchange, key, text, options) {
    channel.publish(exchange, key, Buffer.from(text), options)
    return channel.waitForConfirms()
  },
  /** Rejects the next message for good. */
  async refuse(queue) {
    channel.reject(await channel.get(queue), false)
  },
  /** Returns the next message, and puts it back into its queue. */
  async putBack(queue) {
    const message = await channel.get(queue)
    channel.nack(message)
    return message
  },
  /** Returns the next message, and acknowledges it. */
  async take(queue) {
    const message = await channel.get(queue)
    if (message) channel.ack(message)
    return message
  },
}

async function call(method, ...given) {
  try {
    if (channel === undefined) await open()
    return shown(await (methods[method]?.(...given) ?? channel[method](...given))) ?? null
  } catch ({ message }) {
    // After a crash of the server, only a request shows that the connection is lost.
    return message.startsWith('Channel ended') ? call(method, ...given) : { error: message }
  }
}

createServer(async (request, response) => {
  let text = ''
  for await (const part of request) text += part
  response.end(JSON.stringify(await call(...JSON.parse(text))))
}).listen(80)
