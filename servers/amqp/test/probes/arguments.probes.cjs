// The arguments and flags that RabbitMQ accepts, rejects, and compares with an earlier declaration.
const { both, brokerProbes, connect, err, open, quorum, send, sleep } = require('./steps.cjs')

/** A valid value, and invalid ones. */
const VALUES = {
  'x-expires': [60_000, 0, 4e11, '1'],
  'x-message-ttl': [0, -1, 1.5],
  'x-dead-letter-exchange': ['x', 1],
  'x-dead-letter-strategy': ['at-most-once', 'twice'],
  'x-max-length': [1, -1],
  'x-max-length-bytes': [1, '1'],
  'x-max-in-memory-length': [1, -1],
  'x-max-in-memory-bytes': [1, -1],
  'x-max-priority': [1, 256],
  'x-overflow': ['drop-head', 'drop'],
  'x-queue-mode': ['lazy', 'fast'],
  'x-queue-version': [2, 3],
  'x-single-active-consumer': [false, 'true'],
  'x-quorum-initial-group-size': [1, 0],
  'x-quorum-target-group-size': [1],
  'x-delivery-limit': [1, -2, '3'],
  'x-consumer-timeout': [60_000, '1'],
  'x-max-age': ['1D'],
  'x-stream-max-segment-size-bytes': [1000],
  'x-initial-cluster-size': [1],
  'x-queue-leader-locator': ['balanced', 'far'],
  'x-queue-master-locator': ['min-masters', 'far'],
  'x-ha-policy': ['all'],
}

/** Runs a step on a connection of its own. Returns `ok`, or the code of the error that closes its channel or connection. */
async function tried(step) {
  const conn = await connect()
  const ch = await open(conn)
  const result = await Promise.race([err(step(ch, conn)), sleep(3000)])
  await sleep(30)
  await Promise.race([err(conn.close()), sleep(500)])
  return ch.errors[0] ?? conn.errors[0] ?? result
}

async function each(steps) {
  const results = []
  for (const step of steps) results.push(await tried(step))
  return results
}

const declarations = Object.entries(VALUES).map(([name, values]) =>
  both(`${name}: values, then a declaration without it`, ({ q }, T) =>
    each([
      ...values.map((value, i) => (ch) => ch.assertQueue(`${q}.${i}`, T({ [name]: value }))),
      (ch) => ch.assertQueue(`${q}.0`, T()),
    ]),
  ),
)

brokerProbes({
  ...Object.assign({}, ...declarations),
  ...both('arguments of consumers', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T())
    const all = [
      { 'x-priority': '1' },
      { 'x-priority': -1 },
      { 'x-stream-offset': 'first' },
      { 'x-cancel-on-ha-failover': true },
      { 'x-cancel-on-ha-failover': 1 },
      { 'x-own': 1 },
    ]
    return each([
      ...all.map((given) => (o) => o.consume(q, () => 0, { arguments: given })),
      (o) => o.consume(q, () => 0, { noLocal: true }),
    ])
  }),
  ...both('delete ifUnused', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T())
    return tried((o) => o.deleteQueue(q, { ifUnused: true }))
  }),
  ...both('an exclusive single active consumer', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T({ 'x-single-active-consumer': true }))
    return tried((o) => o.consume(q, () => 0, { exclusive: true }))
  }),
  'flags of quorum queues': ({ q }) =>
    each(
      [{ durable: false }, { exclusive: true }, { autoDelete: true }].map(
        (flags) => (ch) => ch.assertQueue(q, { ...quorum(), ...flags }),
      ),
    ),
  'the type classic in a later declaration': ({ q }) =>
    each(
      [{}, { 'x-queue-type': 'classic' }, { 'x-queue-type': 1 }, { 'x-queue-type': 'fast' }].map(
        (given) => (ch) => ch.assertQueue(q, { arguments: given }),
      ),
    ),
  'an exclusive queue with another durability': ({ q }) =>
    tried(async (ch) => {
      for (const durable of [true, false]) await ch.assertQueue(q, { exclusive: true, durable })
    }),
  'a stream': ({ q }) => tried((ch) => ch.assertQueue(q, { arguments: { 'x-queue-type': 'stream' } })),
  'types of exchanges': ({ q }) =>
    each(
      ['Topic', 'x-consistent-hash', 'x-modulus-hash', ''].map((type) => (ch) => ch.assertExchange(q, type)),
    ),
  'declarations of exchanges': ({ q }) =>
    each([
      (ch) => ch.assertExchange(q, 'topic', { arguments: { 'alternate-exchange': 1 } }),
      (ch) => ch.assertExchange(`${q}b`, 'topic'),
      (ch) => ch.assertExchange(`${q}b`, 'direct'),
      (ch) => ch.assertExchange(`${q}b`, 'topic', { durable: false }),
      (ch) => ch.assertExchange('amq.topic', 'topic'),
      (ch) => ch.checkExchange(''),
      (ch) => ch.checkExchange('amq.rabbitmq.trace'),
      (ch) => ch.deleteExchange('nobody'),
    ]),
  bindings: async ({ ch, q }) => {
    await ch.assertQueue(q)
    return each([
      (o) => o.bindQueue(q, 'amq.headers', '', { 'x-match': 'some' }),
      (o) => o.bindQueue(q, 'amq.headers', '', { 'x-match': 1 }),
      (o) => o.bindQueue(q, '', q),
      (o) => o.unbindQueue(q, '', q),
      (o) => o.bindQueue(q, 'nobody', ''),
      (o) => o.bindQueue('nobody', 'amq.topic', ''),
      (o) => o.unbindQueue('nobody', 'nobody', ''),
      (o) => o.unbindExchange('amq.topic', '', ''),
      (o) => o.bindQueue(q, 'amq.topic', '#.a.#.b.#'),
    ])
  },
  'another connection and an exclusive queue': async ({ ch, q }) => {
    await ch.assertQueue(q, { exclusive: true })
    await ch.bindQueue(q, 'amq.direct', q)
    return each([
      (o) => o.checkQueue(q),
      (o) => o.deleteQueue(q),
      (o) => o.unbindQueue(q, 'amq.direct', q),
      (o) => send(o, q, 1),
    ])
  },
  'a line break in a name': async ({ ch, q }) => [
    (await ch.assertQueue(`${q}\r\n`)).queue,
    await tried((o) => o.checkQueue(q)),
    await tried((o) => o.purgeQueue(`${q}\n`)),
  ],
  'properties of messages': ({ q }) =>
    each(
      [
        { headers: { CC: 'a' } },
        { headers: { BCC: 1 } },
        { userId: 'other' },
        { expiration: '' },
        { expiration: '+5' },
        { expiration: 315_360_000_000 },
        { expiration: 315_360_000_001 },
        { replyTo: 'amq.rabbitmq.reply-to' },
        { headers: { 'x-delay': 5 } },
      ].map((options) => (ch) => send(ch, q, 1, options)),
    ),
  'the flag immediate': ({ q }) =>
    tried(async (ch) => {
      ch.sendMessage(
        { ticket: 0, exchange: '', routingKey: q, mandatory: false, immediate: true },
        {},
        Buffer.from('x'),
      )
      await sleep(200)
    }),
  'a consumer tag twice': async ({ ch, q }) => {
    await ch.assertQueue(q)
    return tried(async (o) => {
      for (let i = 0; i < 2; i++) await o.consume(q, () => 0, { consumerTag: 'own' })
    })
  },
  'frame sizes': {
    seconds: 30,
    run: async () => {
      const r = []
      for (const size of [8191, 8192])
        r.push(
          await connect(`?frameMax=${size}`).then(
            (conn) => conn.close().then(() => 'ok'),
            () => 'closed',
          ),
        )
      return r
    },
  },
})
