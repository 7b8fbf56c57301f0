// Workers that retry, scale, pause and fail over, and publishers with several queues.
const {
  both,
  brokerProbes,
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
} = require('./steps.cjs')

const deathsOf = (m) =>
  m.properties.headers['x-death']?.map(
    (death) => `${death.reason} ${death.count} ${death['routing-keys'].length}`,
  )

brokerProbes({
  ...both('retries through a waiting queue', async ({ ch, q }, T) => {
    await ch.assertQueue(
      `${q}d`,
      T({ 'x-message-ttl': 100, 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': q }),
    )
    await ch.assertQueue(q, T(dlx(q)))
    await fill(ch, q, 1)
    const seen = []
    await ch.consume(q, (m) => {
      seen.push([m.fields.redelivered, m.properties.headers['x-delivery-count'], deathsOf(m)])
      if (seen.length < 3) ch.nack(m, false, false)
    })
    await sleep(1200)
    return seen
  }),
  ...both('a retry that copies all headers', async ({ ch, q }, T) => {
    await ch.assertQueue(`${q}d`)
    await ch.assertQueue(q, T(dlx(q)))
    await fill(ch, q, 1)
    const seen = []
    for (let i = 0; i < 2; i++) {
      ch.nack(await ch.get(q))
      await sleep(100)
      const m = await ch.get(q)
      ch.reject(m, false)
      await sleep(150)
      const dead = await ch.get(`${q}d`, { noAck: true })
      const headers = { ...m.properties.headers, ...dead.properties.headers }
      seen.push([headers['x-delivery-count'], deathsOf(dead)])
      await send(ch, q, 1, { headers })
    }
    return [seen, (await ch.get(q)).properties.headers['x-delivery-count']]
  }),
  ...both('dead letters keep their key', async ({ ch, q }, T) => {
    for (const name of [q, `${q}x`]) await ch.assertExchange(name, 'topic')
    await ch.assertQueue(q, T({ 'x-dead-letter-exchange': `${q}x` }))
    await ch.assertQueue(`${q}d`)
    await ch.bindQueue(q, q, 'a.*')
    await ch.bindQueue(`${q}d`, `${q}x`, 'hidden')
    await ch.bindQueue(`${q}d`, `${q}x`, 'a.b')
    await publish(ch, q, 'a.b', 1, { CC: 'c' })
    await publish(ch, q, 'a.c', 2, { BCC: 'hidden' })
    await ch.get(q)
    await ch.get(q)
    ch.nackAll(false)
    await sleep(200)
    return drain(ch, `${q}d`, (m) => [text(m), m.fields.routingKey, deathsOf(m)])
  }),
  ...both('the order of several dead letters', async ({ ch, q }, T) => {
    await ch.assertQueue(`${q}d`)
    await ch.assertQueue(q, T(dlx(q)))
    await fill(ch, q, 4)
    const a = await take(ch, q, {}, 150)
    ch.nack(a[2], true, false)
    await sleep(200)
    return drain(ch, `${q}d`)
  }),
  ...both('a shorter expiration than the queue has', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T({ 'x-message-ttl': 60_000 }))
    await send(ch, q, 'a', { expiration: 100 })
    await send(ch, q, 'b')
    await sleep(400)
    return [(await ch.checkQueue(q)).messageCount, await drain(ch, q)]
  }),
  ...both('TTL 0 without a consumer', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T({ 'x-message-ttl': 0 }))
    const r = await fill(ch, q, 1)
    await sleep(200)
    return [r, await drain(ch, q)]
  }),
  ...both('a standby takes over', async ({ conn, ch, q }, T) => {
    await ch.assertQueue(q, T({ 'x-single-active-consumer': true }))
    const o = await open(conn)
    const a = await take(o, q, {}, 100)
    const b = await take(ch, q, {}, 100)
    await fill(ch, q, 3)
    await sleep(150)
    const { consumerCount } = await ch.checkQueue(q)
    o.ack(a[0])
    await o.close()
    await sleep(300)
    return [consumerCount, b.map((m) => [text(m), m.fields.redelivered])]
  }),
  ...both('a worker pauses and continues', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T())
    await fill(ch, q, 5)
    await ch.prefetch(2)
    const a = await take(ch, q, {}, 150)
    await ch.cancel(a.tag)
    const paused = (await ch.checkQueue(q)).consumerCount
    const b = await take(ch, q, {}, 150)
    ch.nack(a[0])
    ch.ack(b[0])
    await sleep(200)
    return [paused, b.map(text)]
  }),
  ...both('a consumer tag again after cancel', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T())
    await fill(ch, q, 4)
    await ch.prefetch(2)
    await take(ch, q, { consumerTag: 'own' }, 150)
    await ch.cancel('own')
    return (await take(ch, q, { consumerTag: 'own' }, 200)).map(text)
  }),
  ...both('noAck ignores the prefetch', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T())
    await fill(ch, q, 5)
    await ch.prefetch(1)
    return (await take(ch, q, { noAck: true })).length
  }),
  ...both('a new worker gets the backlog', async ({ conn, ch, q }, T) => {
    await ch.assertQueue(q, T())
    await fill(ch, q, 4)
    const a = await take(ch, q, {}, 150)
    const b = await take(await open(conn), q, {}, 150)
    return [a.length, b.length]
  }),
  ...both('an error returns the messages of its channel', async ({ conn, ch, q }, T) => {
    await ch.assertQueue(q, T())
    await fill(ch, q, 2)
    const o = await open(conn)
    await take(o, q, {}, 150)
    await err(o.checkQueue('nobody'))
    await sleep(200)
    return [(await ch.checkQueue(q)).consumerCount, await drain(ch, q, (m) => m.fields.redelivered)]
  }),
  ...both('a queue is deleted and declared again', async ({ conn, ch, q }, T) => {
    await ch.assertQueue(q, T())
    await fill(ch, q, 1)
    const a = await take(ch, q, {}, 150)
    const o = await open(conn)
    await o.deleteQueue(q)
    await o.assertQueue(q, T())
    await fill(o, q, 2)
    ch.nack(a[0])
    await sleep(300)
    return [a.length, ch.errors, await drain(o, q)]
  }),
  ...both('an empty and a large body', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T())
    for (const size of [0, 300_000]) await send(ch, q, 'x'.repeat(size))
    return drain(ch, q, (m) => m.content.length)
  }),
  ...both('a limit of bytes with reject-publish', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T({ 'x-max-length-bytes': 5, 'x-overflow': 'reject-publish' }))
    const r = []
    for (const body of ['abc', 'def', 'g']) {
      r.push(await send(ch, q, body))
      await sleep(50)
    }
    return r
  }),
  ...both('a slow worker within the first minute', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T({ 'x-consumer-timeout': 500 }))
    await fill(ch, q, 1)
    const a = await take(ch, q, {}, 2000)
    ch.ack(a[0])
    await sleep(100)
    return ch.errors
  }),
  'quorum: lost workers count for the delivery limit': async ({ conn, ch, q }) => {
    await ch.assertQueue(q, quorum({ 'x-delivery-limit': 1 }))
    await fill(ch, q, 1)
    const r = []
    for (let i = 0; i < 3; i++) {
      const o = await open(conn)
      r.push((await take(o, q, {}, 150)).length)
      await o.close()
    }
    return r
  },
  'quorum: limit -1, order after a closed channel': async ({ conn, ch, q }) => {
    await ch.assertQueue(q, quorum({ 'x-delivery-limit': -1 }))
    await fill(ch, q, 3)
    const o = await open(conn)
    await o.prefetch(1)
    await take(o, q, {}, 150)
    await o.close()
    await sleep(150)
    ch.nack(await ch.get(q))
    await sleep(150)
    return drain(ch, q, (m) => [text(m), m.properties.headers['x-delivery-count']])
  },
  'quorum: mixed priorities': async ({ ch, q }) => {
    await ch.assertQueue(q, quorum())
    for (const [i, priority] of [0, 5, 4, 9, 9, 0, 5, 5, 5, 0].entries()) await send(ch, q, i, { priority })
    return drain(ch, q)
  },
  'quorum: priorities after normal messages': async ({ ch, q }) => {
    await ch.assertQueue(q, quorum())
    await fill(ch, q, 4)
    await ch.get(q, { noAck: true })
    for (const body of 'abcde') await send(ch, q, body, { priority: 9 })
    return drain(ch, q)
  },
  'classic: a returned message keeps its priority': async ({ ch, q }) => {
    await ch.assertQueue(q, { maxPriority: 9 })
    await send(ch, q, 'low', { priority: 1 })
    const m = await ch.get(q)
    await send(ch, q, 'high', { priority: 8 })
    ch.nack(m)
    await sleep(100)
    return drain(ch, q)
  },
  'classic: a full queue with priorities': async ({ ch, q }) => {
    await ch.assertQueue(q, { maxPriority: 9, maxLength: 2 })
    for (const priority of [1, 9, 5]) await send(ch, q, priority, { priority })
    return drain(ch, q)
  },
  'classic: an expiry behind a higher priority': async ({ ch, q }) => {
    await ch.assertQueue(`${q}d`)
    await ch.assertQueue(q, { maxPriority: 9, arguments: dlx(q) })
    await send(ch, q, 'high', { priority: 9 })
    await send(ch, q, 'low', { priority: 1, expiration: 100 })
    await sleep(500)
    return drain(ch, `${q}d`)
  },
  'an auto-delete queue after get': async ({ conn, ch, q }) => {
    await ch.assertQueue(q, { autoDelete: true })
    const o = await open(conn)
    await o.get(q)
    await o.close()
    await sleep(100)
    return err(ch.checkQueue(q))
  },
  'an exclusive queue outlives its channel': async ({ conn, ch, q }) => {
    const o = await open(conn)
    await o.assertQueue(q, { exclusive: true })
    await o.close()
    return err(ch.checkQueue(q))
  },
  'a generated name is declared again': async ({ conn, ch }) => {
    const other = await connect()
    const { queue } = await (await open(other)).assertQueue('', { exclusive: true })
    await other.close()
    await sleep(200)
    const kept = (await ch.assertQueue('', { exclusive: true })).queue
    return [
      await err((await open(conn)).assertQueue(kept, { exclusive: true })),
      await err(ch.assertQueue(queue, { exclusive: true })),
    ]
  },
  'a returned message has its properties': async ({ ch, q }) => {
    const r = []
    ch.on('return', (m) => r.push([m.fields, m.properties.messageId, m.properties.headers]))
    await publish(ch, 'amq.topic', q, 1, { mandatory: true, messageId: 'm', BCC: 'b' })
    return r
  },
  'an alternate exchange behind a binding without a queue': async ({ ch, q }) => {
    await ch.assertExchange(`${q}a`, 'fanout')
    await ch.assertExchange(`${q}e`, 'direct')
    await ch.assertExchange(q, 'fanout', { alternateExchange: `${q}a` })
    await ch.bindExchange(`${q}e`, q, '')
    await ch.assertQueue(q)
    await ch.bindQueue(q, `${q}a`, '')
    await publish(ch, q, 'k', 1)
    return drain(ch, q)
  },
  'the texts of common errors': async ({ conn, ch, q }) => {
    await ch.assertQueue(q, { messageTtl: 5 })
    const steps = [
      (o) => o.assertQueue(q),
      (o) => o.assertQueue(q, quorum({ 'x-message-ttl': 5 })),
      (o) => o.assertQueue(q, { messageTtl: 6 }),
      (o) => o.assertExchange(q, 'x-delayed-message'),
      (o) => o.assertQueue(`${q}b`, { messageTtl: 4e11 }),
      (o) => o.consume('nobody', () => 0),
      (o) => o.bindQueue(q, 'nobody', ''),
    ]
    const r = []
    for (const step of steps)
      r.push(await step(await open(conn)).catch(({ message }) => message.split(' - ')[1]))
    return r
  },
  'each of three queues keeps its order': {
    allowed: [[true, true, true, 120]],
    run: async ({ ch, q }) => {
      const names = [0, 1, 2].map((i) => `${q}.${i}`)
      await ch.assertExchange(q, 'direct')
      const lists = []
      for (const [i, name] of names.entries()) {
        await ch.assertQueue(name, i === 0 ? quorum() : {})
        for (const key of [name, 'all']) await ch.bindQueue(name, q, key)
        lists.push(await take(ch, name, {}, 20))
      }
      const keys = [...names, 'all', 'nobody', names[1]]
      const sent = []
      for (let i = 0; i < 120; i++) {
        sent.push(publish(ch, q, keys[((i * i + i) % 7) % 6], i))
        if (i % 5 === 0) await sleep(1)
      }
      const acks = (await Promise.all(sent)).filter((one) => one === 'ack')
      await sleep(300)
      return [
        ...lists.map((list) => list.every((m, i) => i === 0 || Number(text(m)) > Number(text(list[i - 1])))),
        acks.length,
      ]
    },
  },
})
