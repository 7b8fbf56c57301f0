// Declarations that are repeated or contain a mistake.
const {
  both,
  brokerProbes,
  classic,
  connect,
  dlx,
  drain,
  err,
  open,
  send,
  sleep,
  take,
} = require('./steps.cjs')

const REPLY = 'amq.rabbitmq.reply-to'

/** Returns the name to which replies to a channel go. */
async function replyQueue(ch, q) {
  await ch.assertQueue(q)
  await take(ch, REPLY, { noAck: true }, 50)
  await send(ch, q, 'm', { replyTo: REPLY })
  return (await ch.get(q, { noAck: true })).properties.replyTo
}

/** Returns whether a step succeeds, and whether its connection can still open a channel. */
async function outcome(step) {
  const conn = await connect()
  const answer = await step(await open(conn)).then(
    () => 'ok',
    ({ code }) => (typeof code === 'number' ? code : 'lost'),
  )
  await sleep(200)
  return [
    answer,
    await conn.close().then(
      () => 'open',
      () => 'closed',
    ),
  ]
}

brokerProbes({
  ...both('a later declaration with arguments of another type', async ({ ch, conn, q }, type) => {
    await ch.assertQueue(q, type())
    const all = []
    for (const more of [
      { 'x-max-priority': 5 },
      { 'x-delivery-limit': 5 },
      { 'x-max-age': '1D' },
      { 'x-message-ttl': -1 },
    ])
      all.push(await err((await open(conn)).assertQueue(q, type(more))))
    return all
  }),
  ...both('a TTL that is NaN', ({ q }, type) =>
    outcome((ch) => ch.assertQueue(q, type({ 'x-message-ttl': NaN }))),
  ),
  'a length that is Infinity': ({ q }) => outcome((ch) => ch.assertQueue(q, { maxLength: Infinity })),
  'an unknown argument that is NaN': ({ q }) => outcome((ch) => ch.assertQueue(q, classic({ a: NaN }))),
  async 'a priority of a consumer that is NaN'({ ch, q }) {
    await ch.assertQueue(q)
    return outcome((other) => other.consume(q, () => {}, { priority: NaN }))
  },
  async 'a reply queue is declared on three channels'({ ch, conn, q }) {
    const name = await replyQueue(ch, q)
    const declared = async (channel) => err((channel ?? (await open(conn))).assertQueue(name))
    return [await declared(), await declared(ch), await sleep(200).then(declared)]
  },
  async 'the fields of an expired message'({ ch, q }) {
    await ch.assertQueue(`${q}d`)
    await ch.assertQueue(q, classic(dlx(q)))
    await send(ch, q, 'm', { expiration: '10' })
    await sleep(300)
    return drain(ch, `${q}d`, ({ properties }) => Object.keys(properties.headers['x-death'][0]))
  },
})
