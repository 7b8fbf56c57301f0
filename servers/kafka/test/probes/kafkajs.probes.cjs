// Topics, groups and transactions, as kafkajs uses them.
const { connect } = require('node:net')
const { Kafka } = require('kafkajs')
const { admin, brokerProbes, err, kafka, producer, put, read, sleep, topic, type } = require('./steps.cjs')

brokerProbes({
  'produce and consume in order': async (t) => {
    await topic(t)
    await put(await producer(), t, 'a', 'b')
    return read(t)
  },
  'message too large': async (t) => {
    await topic(t)
    return err(put(await producer(), t, 'x'.repeat(1100000)))
  },
  'acks 0 with an error closes the connection': async (t) => {
    await topic(t)
    let ends = 0
    const socketFactory = ({ host, port, onConnect }) =>
      connect(port, host, onConnect).on('end', () => ends++)
    const sender = new Kafka({ brokers: [process.env.URL], logLevel: 0, socketFactory }).producer()
    await sender.connect()
    await put(sender, t, 'a')
    const before = ends
    await sender.send({ topic: t, acks: 0, messages: [{ value: 'x'.repeat(1100000) }] })
    await sleep(500)
    return ends > before
  },
  'compacted topic, message without key': async (t) => {
    await topic(t, {}, { 'cleanup.policy': 'compact' })
    return err((await producer()).send({ topic: t, messages: [{ value: 'a' }] }))
  },
  'invalid retention.ms': async (t) => err(topic(t, {}, { 'retention.ms': '7d' })),
  'unknown topic config': async (t) => err(topic(t, {}, { 'retention.hours': '7' })),
  'replication factor 3 on one broker': async (t) => err(topic(t, { replicationFactor: 3 })),
  'create twice': async (t) => [await topic(t), await topic(t)],
  'offset by timestamp inside a batch': async (t) => {
    await topic(t)
    const now = Date.now()
    await (
      await producer()
    ).send({ topic: t, messages: [0, 1, 2].map((i) => ({ value: 'v', timestamp: String(now + i * 1000) })) })
    return admin.fetchTopicOffsetsByTimestamp(t, now + 2000)
  },
  LogAppendTime: async (t) => {
    await topic(t, {}, { 'message.timestamp.type': 'LogAppendTime' })
    return (await put(await producer(), t, 'a'))[0].logAppendTime !== '-1'
  },
  'subscribe to a topic that does not exist yet': async (t) =>
    err(kafka.consumer({ groupId: t }).subscribe({ topic: t })),
  'session timeout 3000': async (t) => {
    await topic(t)
    const c = kafka.consumer({
      groupId: t,
      sessionTimeout: 3000,
      heartbeatInterval: 500,
      retry: { retries: 0 },
    })
    await c.subscribe({ topic: t })
    return new Promise((r) => {
      c.on(c.events.CRASH, (e) => r(type(e.payload.error)))
      void c.run({ eachMessage: async () => {} })
    }).finally(() => c.disconnect())
  },
  'first join waits 3 s': async (t) => {
    await topic(t)
    const c = kafka.consumer({ groupId: t })
    await c.subscribe({ topic: t })
    const s = Date.now()
    await c.run({ eachMessage: async () => {} })
    const r = Math.round((Date.now() - s) / 1000)
    await c.disconnect()
    return r
  },
  'slow handler loses its partition, message again': {
    seconds: 90,
    run: async (t) => {
      await topic(t)
      await put(await producer(), t, 'a')
      const c = kafka.consumer({ groupId: t, sessionTimeout: 6000 })
      const r = []
      await c.subscribe({ topic: t, fromBeginning: true })
      await c.run({
        eachMessage: async ({ message }) => {
          r.push(String(message.value))
          if (r.length === 1) await sleep(9000)
        },
      })
      await sleep(25000)
      await c.disconnect()
      return r
    },
  },
  'commit metadata of 5000 bytes': {
    seconds: 30,
    run: async (t) => {
      await topic(t)
      const c = kafka.consumer({ groupId: t })
      await c.subscribe({ topic: t })
      await c.run({ eachMessage: async () => {} })
      const r = await err(
        c.commitOffsets([{ topic: t, partition: 0, offset: '0', metadata: 'x'.repeat(5000) }]),
      )
      await c.disconnect()
      return r
    },
  },
  'commit for a partition that does not exist': {
    seconds: 30,
    run: async (t) => {
      await topic(t)
      const c = kafka.consumer({ groupId: t, retry: { retries: 0 } })
      await c.subscribe({ topic: t })
      await c.run({ eachMessage: async () => {} })
      const r = await err(c.commitOffsets([{ topic: t, partition: 9, offset: '0' }]))
      await c.disconnect()
      return r
    },
  },
  'offsets after the topic is deleted and made again': {
    seconds: 40,
    run: async (t) => {
      await topic(t)
      const p = await producer()
      await put(p, t, 'a', 'b')
      await read(t, { groupId: t })
      await admin.deleteTopics({ topics: [t] })
      await topic(t)
      await put(p, t, 'c', 'd', 'e')
      return read(t, { groupId: t })
    },
  },
  'delete group with members': {
    seconds: 30,
    run: async (t) => {
      await topic(t)
      const c = kafka.consumer({ groupId: t })
      await c.subscribe({ topic: t })
      await c.run({ eachMessage: async () => {} })
      const r = await admin.deleteGroups([t]).then(
        () => 'ok',
        (e) => (e.groups ?? e.cause?.groups)?.[0].errorCode,
      )
      await c.disconnect()
      return r
    },
  },
  deleteTopicRecords: async (t) => {
    await topic(t)
    await put(await producer(), t, 'a')
    // kafkajs looks for the leader only in metadata that it has loaded before.
    await admin.fetchTopicOffsets(t)
    return err(admin.deleteTopicRecords({ topic: t, partitions: [{ partition: 0, offset: '1' }] }))
  },
  'aborted transaction is hidden': {
    seconds: 30,
    run: async (t) => {
      await topic(t)
      const p = await producer({ transactionalId: t, idempotent: true })
      let x = await p.transaction()
      await put(x, t, 'a')
      await x.abort()
      x = await p.transaction()
      await put(x, t, 'b')
      await x.commit()
      return [await read(t), await read(t, { readUncommitted: true })]
    },
  },
  'markers take an offset': async (t) => {
    await topic(t)
    const p = await producer({ transactionalId: t, idempotent: true })
    const x = await p.transaction()
    await put(x, t, 'a')
    await x.commit()
    await sleep(500)
    return (await admin.fetchTopicOffsets(t))[0].high
  },
  'zombie producer is fenced': {
    seconds: 30,
    run: async (t) => {
      await topic(t)
      const o = { transactionalId: t, idempotent: true, retry: { retries: 5 } }
      const x = await (await producer(o)).transaction()
      await put(x, t, 'a')
      await (await producer(o)).transaction()
      return [await err(put(x, t, 'b')), await err(x.commit())]
    },
  },
  'transaction timeout': {
    seconds: 60,
    run: async (t) => {
      await topic(t)
      const x = await (
        await producer({
          transactionalId: t,
          idempotent: true,
          transactionTimeout: 2000,
          retry: { retries: 2 },
        })
      ).transaction()
      await put(x, t, 'a')
      await sleep(15000)
      return err(x.commit())
    },
  },
  'transaction 1 s over its timeout': {
    seconds: 60,
    sometimes: true,
    allowed: ['ok', 'INVALID_PRODUCER_EPOCH'],
    run: async (t) => {
      await topic(t)
      const x = await (
        await producer({
          transactionalId: t,
          idempotent: true,
          transactionTimeout: 2000,
          retry: { retries: 2 },
        })
      ).transaction()
      await put(x, t, 'a')
      await sleep(3000)
      return err(x.commit())
    },
  },
  'transaction timeout above 15 min': async (t) =>
    err(
      (
        await producer({
          transactionalId: t,
          idempotent: true,
          transactionTimeout: 1e6,
          retry: { retries: 1 },
        })
      ).transaction(),
    ),
  'transaction with an empty partition gets a marker': async (t) => {
    await topic(t)
    const x = await (
      await producer({ transactionalId: t, idempotent: true, retry: { retries: 1 } })
    ).transaction()
    await err(put(x, t, 'x'.repeat(1100000)))
    await x.abort()
    await sleep(1000)
    return (await admin.fetchTopicOffsets(t))[0].high
  },
})
