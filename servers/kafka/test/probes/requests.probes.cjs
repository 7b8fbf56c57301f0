// Static members, sessions, configurations and offsets.
const { connect } = require('node:net')
const { once } = require('node:events')
const { createTopic, Member } = require('./requests.cjs')
const { admin, brokerProbes, err, kafka, producer, put, read, sleep, topic } = require('./steps.cjs')

/** Lets members join in this order, and begin a generation. */
async function stable(...members) {
  await Promise.all(members.map((member, i) => sleep(100 * i).then(() => member.join())))
  await Promise.all(members.map((member) => member.sync()))
  return members
}

const slow = (run) => ({ seconds: 60, run })

brokerProbes({
  'a static member restarts without a rebalance': slow(async (g) => {
    await topic(g)
    const [a, b] = await stable(new Member(g, 'a'), new Member(g, 'b'))
    const again = new Member(g, 'a')
    await again.join()
    await again.sync()
    return {
      generation: again.generation - a.generation,
      leads: again.leads,
      assignment: again.assignment,
      other: await b.heartbeat(),
      old: [await a.heartbeat(), await a.commit(g), await a.join()],
      commit: await again.commit(g),
    }
  }),
  'a static member stays when it misses a rebalance': slow(async (g) => {
    const members = [new Member(g, 'a'), new Member(g, 'b')]
    for (const member of members) member.rebalanceTimeout = 2000
    const [a] = await stable(...members)
    await a.join()
    return a.members.map(([, instance]) => instance)
  }),
  'a static member goes when its session ends': slow(async (g) => {
    const [a, b] = await stable(new Member(g, 'a'), new Member(g, 'b'))
    const answers = []
    for (let i = 0; i < 2; i++) {
      await sleep(6000)
      answers.push(await a.heartbeat())
    }
    return [answers, await b.heartbeat()]
  }),
  'an administrator removes a static member': slow(async (g) => {
    const [a] = await stable(new Member(g, 'a'), new Member(g, 'b'))
    return [await new Member(g, 'c').leave(), await new Member(g, 'b').leave(), await a.heartbeat()]
  }),
  'a member that waits for a dead leader stays': slow(async (g) => {
    const [leader, other] = [new Member(g), new Member(g)]
    await Promise.all([leader.join(), sleep(100).then(() => other.join())])
    const synced = await other.sync()
    await sleep(5000)
    return [synced, await other.join(), other.members.length]
  }),
  'a leader that never assigns is removed': slow(async (g) => {
    const leader = new Member(g)
    leader.rebalanceTimeout = 8000
    await leader.join()
    const answers = []
    for (let i = 0; i < 2; i++) {
      await sleep(5000)
      answers.push(await leader.heartbeat())
    }
    return answers
  }),
  'members vote for the assignor': slow(async (g) => {
    const [leader] = await stable(...['ab', 'ba', 'ba'].map((names) => new Member(g, null, [...names])))
    return leader.protocol
  }),
  'common configurations': (t) =>
    createTopic(t, {
      'cleanup.policy': 'compact,delete',
      'retention.ms': '-1',
      'segment.ms': '86400000',
      'min.cleanable.dirty.ratio': '0.1',
      'compression.type': 'gzip',
    }),
  'invalid configurations': async (t) => [
    await createTopic(t, { 'cleanup.policy': 'keep' }),
    await createTopic(t, { 'segment.bytes': '9999999999' }),
  ],
  'compaction within seconds': (t) => createTopic(t, { 'cleanup.policy': 'compact', 'segment.ms': '100' }),
  'compression by the broker': (t) => createTopic(t, { 'compression.type': 'lz4' }),
  'names that collide': async (t) => [await createTopic(`${t}.a`, {}), await createTopic(`${t}_a`, {})],
  'validateOnly with too many replicas': (t) =>
    err(
      admin.createTopics({
        validateOnly: true,
        waitForLeaders: false,
        topics: [{ topic: t, replicationFactor: 3 }],
      }),
    ),
  'a message from the future': async (t) => {
    await topic(t, {}, { 'message.timestamp.after.max.ms': '1000' })
    return err(
      (await producer()).send({
        topic: t,
        messages: [{ value: 'a', timestamp: String(Date.now() + 60_000) }],
      }),
    )
  },
  'consumers see the time of the broker': slow(async (t) => {
    await topic(t, {}, { 'message.timestamp.type': 'LogAppendTime' })
    const [{ logAppendTime }] = await (
      await producer()
    ).send({ topic: t, messages: [{ value: 'a', timestamp: '5' }] })
    const consumer = kafka.consumer({ groupId: t })
    await consumer.subscribe({ topic: t, fromBeginning: true })
    const seen = await new Promise(
      (resolve) => void consumer.run({ eachMessage: async ({ message }) => resolve(message.timestamp) }),
    )
    await consumer.disconnect()
    return seen === logAppendTime
  }),
  'a batch after the end of its transaction': slow(async (t) => {
    await topic(t)
    const sender = await producer({ transactionalId: t, idempotent: true, retry: { retries: 1 } })
    const transaction = await sender.transaction()
    await put(transaction, t, 'a')
    const Broker = require('kafkajs/src/broker')
    const { produce } = Broker.prototype
    Broker.prototype.produce = async function (...given) {
      Broker.prototype.produce = produce
      await sleep(1000)
      return produce.apply(this, given)
    }
    const late = err(put(transaction, t, 'b'))
    await sleep(200)
    await transaction.abort()
    return late
  }),
  'a group continues after deleted messages': slow(async (t) => {
    await topic(t)
    const sender = await producer()
    await put(sender, t, 'a')
    await read(t, { groupId: t })
    await put(sender, t, 'b', 'c', 'd')
    await admin.fetchTopicOffsets(t)
    await admin.deleteTopicRecords({ topic: t, partitions: [{ partition: 0, offset: '3' }] })
    return [await admin.fetchTopicOffsets(t), await read(t, { groupId: t }, 15_000)]
  }),
  retention: {
    seconds: 400,
    run: async (t) => {
      const names = [t, `${t}-kept`]
      await topic(names[0], {}, { 'retention.ms': '1000' })
      await topic(names[1])
      const sender = await producer()
      for (const name of names) await put(sender, name, 'a')
      await sleep(305_000)
      for (const name of names) await put(sender, name, 'b')
      return [await read(names[0]), await read(names[1])]
    },
  },
  'an idle connection': {
    seconds: 700,
    run: async () => {
      const [host, port] = process.env.URL.split(':')
      const begun = Date.now()
      await once(connect(Number(port), host).resume(), 'close')
      return Math.round((Date.now() - begun) / 60_000)
    },
  },
})
