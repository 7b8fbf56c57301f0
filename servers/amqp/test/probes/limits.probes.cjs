// Limits, declarations that RabbitMQ rejects, and orders that it does not promise.
const {
  brokerProbes,
  connect,
  dlx,
  drain,
  err,
  fill,
  open,
  quorum,
  send,
  sleep,
  take,
} = require('./steps.cjs')

brokerProbes({
  'consumer timeout: unknown x- argument is accepted': async ({ ch, q }) =>
    err(ch.assertQueue(q, { arguments: { 'x-foo': 1 } })),
  'quorum: delivery limit default': async ({ ch, q }) => {
    await ch.assertQueue(q, quorum())
    await fill(ch, q, 1)
    let n = 0
    await ch.consume(q, (m) => {
      if (++n < 40) ch.nack(m)
    })
    await sleep(2000)
    return n
  },
  'quorum: x-delivery-count': async ({ ch, q }) => {
    await ch.assertQueue(q, quorum())
    await fill(ch, q, 1)
    const r = []
    for (let i = 0; i < 3; i++) {
      const m = await ch.get(q)
      r.push(m.properties.headers?.['x-delivery-count'] ?? null)
      ch.nack(m)
      await sleep(100)
    }
    return r
  },
  'quorum: limit -1, order after requeue': async ({ ch, q }) => {
    await ch.assertQueue(q, quorum({ 'x-delivery-limit': -1 }))
    await fill(ch, q, 3)
    ch.nack(await ch.get(q))
    await sleep(300)
    return drain(ch, q)
  },
  'quorum: redeclare with other delivery limit': async ({ ch, q }) => {
    await ch.assertQueue(q, quorum({ 'x-delivery-limit': 3 }))
    return err(ch.assertQueue(q, quorum({ 'x-delivery-limit': 5 })))
  },
  'quorum: redeclare with other dead-letter strategy': async ({ ch, q }) => {
    await ch.assertQueue(q, quorum())
    return err(ch.assertQueue(q, quorum({ 'x-dead-letter-strategy': 'at-least-once' })))
  },
  'quorum: redeclare without type': async ({ ch, q }) => {
    await ch.assertQueue(q, quorum())
    return err(ch.assertQueue(q))
  },
  'quorum: at-least-once dead letters, target full': {
    seconds: 30,
    run: async ({ ch, q }) => {
      await ch.assertQueue(q + 'd', { arguments: { 'x-max-length': 1, 'x-overflow': 'reject-publish' } })
      await ch.assertQueue(
        q,
        quorum(dlx(q, { 'x-dead-letter-strategy': 'at-least-once', 'x-overflow': 'reject-publish' })),
      )
      await fill(ch, q, 2)
      for (const m of [await ch.get(q), await ch.get(q)]) ch.reject(m, false)
      await sleep(500)
      const r = []
      for (let i = 0; i < 20 && r.length < 2; i++) {
        r.push(...(await drain(ch, q + 'd')))
        await sleep(1000)
      }
      return r
    },
  },
  'quorum: priorities': async ({ ch, q }) => {
    await ch.assertQueue(q, quorum())
    for (let i = 0; i < 8; i++) await send(ch, q, i, { priority: i < 3 ? 0 : 9 })
    return drain(ch, q)
  },
  'classic: priorities': async ({ ch, q }) => {
    await ch.assertQueue(q, { maxPriority: 5 })
    for (let i = 0; i < 6; i++) await send(ch, q, i, { priority: i * 2 })
    return drain(ch, q)
  },
  'classic: redeclare with x-queue-mode lazy': async ({ ch, q }) => {
    await ch.assertQueue(q)
    return err(ch.assertQueue(q, { arguments: { 'x-queue-mode': 'lazy' } }))
  },
  'classic: redeclare with other TTL': async ({ ch, q }) => {
    await ch.assertQueue(q)
    return err(ch.assertQueue(q, { messageTtl: 5 }))
  },
  'classic: TTL as string': async ({ ch, q }) =>
    err(ch.assertQueue(q, { arguments: { 'x-message-ttl': '500' } })),
  'classic: TTL above ten years': async ({ ch, q }) => err(ch.assertQueue(q, { messageTtl: 4e11 })),
  'expiration as a date in ms': async ({ ch, q }) => {
    await ch.assertQueue(q)
    await send(ch, q, 1, { expiration: 1800000000000 })
    await sleep(200)
    return ch.errors
  },
  'expiration with a fraction': async ({ ch, q }) => {
    await ch.assertQueue(q)
    await send(ch, q, 1, { expiration: 1500.5 })
    await sleep(200)
    return ch.errors
  },
  'x-death count in a retry loop': async ({ ch, q }) => {
    await ch.assertQueue(q + 'd', { messageTtl: 50, deadLetterExchange: '', deadLetterRoutingKey: q })
    await ch.assertQueue(q, { arguments: dlx(q) })
    await fill(ch, q, 1)
    const r = []
    await ch.consume(q, (m) => {
      r.push(m.properties.headers['x-death']?.map((d) => d.reason + d.count).join() ?? null)
      if (r.length < 3) ch.reject(m, false)
      else ch.ack(m)
    })
    await sleep(1000)
    return r
  },
  'x-death when a client publishes it again': async ({ ch, q }) => {
    await ch.assertQueue(q + 'd', { messageTtl: 50, deadLetterExchange: '', deadLetterRoutingKey: q })
    await ch.assertQueue(q)
    await fill(ch, q, 1)
    const r = []
    await ch.consume(q, (m) => {
      r.push(m.properties.headers['x-death']?.map((d) => d.reason + d.count).join() ?? null)
      ch.ack(m)
      if (r.length < 4) ch.sendToQueue(q + 'd', m.content, { headers: m.properties.headers })
    })
    await sleep(1000)
    return r
  },
  'ack multiple with a settled tag': async ({ ch, q }) => {
    await ch.assertQueue(q)
    await fill(ch, q, 3)
    const a = await take(ch, q)
    ch.ack(a[1])
    ch.ack(a[1], true)
    await sleep(300)
    return ch.errors
  },
  'publish to missing exchange': async ({ ch }) => {
    ch.publish('nope', 'k', Buffer.from(''))
    await sleep(300)
    return ch.errors
  },
  'mandatory returns, then confirms': async ({ ch, q }) => {
    const r = []
    ch.on('return', (m) => r.push(m.fields.replyCode))
    r.push(await send(ch, q, 1, { mandatory: true }))
    return r
  },
  'confirms of persistent and transient come in order': {
    sometimes: true,
    allowed: [true, false],
    run: async ({ ch, q }) => {
      await ch.assertQueue(q, quorum())
      await ch.assertQueue(q + 't')
      let ordered = true
      for (let k = 0; k < 10; k++) {
        const r = []
        await Promise.all([
          send(ch, q, 1, { persistent: true }).then(() => r.push(1)),
          send(ch, q + 't', 2).then(() => r.push(2)),
        ])
        if (r[0] !== 1) ordered = false
      }
      return ordered
    },
  },
  'two queues keep publishing order for one consumer channel': {
    sometimes: true,
    allowed: [true, false],
    run: async ({ ch, q }) => {
      await ch.assertQueue(q, quorum())
      await ch.assertQueue(q + 't')
      const r = []
      for (const x of [q, q + 't']) await ch.consume(x, (m) => r.push(+m.content), { noAck: true })
      for (let i = 0; i < 20; i++)
        ch.sendToQueue(i % 2 ? q + 't' : q, Buffer.from(String(i)), { persistent: true })
      await sleep(800)
      return r.every((x, i) => x === i)
    },
  },
  'publish, then close the connection at once': {
    sometimes: true,
    allowed: [0, 1],
    run: async ({ ch, q }) => {
      await ch.assertQueue(q, quorum())
      const c = await connect()
      const o = await c.createChannel()
      o.sendToQueue(q, Buffer.from('x'))
      await c.close()
      await sleep(400)
      return (await ch.checkQueue(q)).messageCount
    },
  },
  'message of 17 MB': {
    seconds: 40,
    run: async ({ ch, q }) => {
      await ch.assertQueue(q)
      await send(ch, q, 'x'.repeat(17e6))
      await sleep(300)
      return ch.errors
    },
  },
  'topic patterns': async ({ ch, q }) => {
    await ch.assertExchange(q, 'topic')
    await ch.assertQueue(q)
    await ch.bindQueue(q, q, 'a.*.#')
    for (const k of ['a', 'a.b', 'a..', 'a.b.c.d', '']) ch.publish(q, k, Buffer.from(k))
    await ch.waitForConfirms()
    return drain(ch, q)
  },
  'headers exchange': async ({ ch, q }) => {
    await ch.assertExchange(q, 'headers')
    await ch.assertQueue(q)
    await ch.bindQueue(q, q, '', { 'x-match': 'any', a: 1, b: 'x' })
    for (const headers of [{ a: 1 }, { a: '1' }, { b: 'x' }, {}])
      ch.publish(q, '', Buffer.from(JSON.stringify(headers)), { headers })
    await ch.waitForConfirms()
    return drain(ch, q)
  },
  'delayed message exchange': async ({ ch, q }) =>
    err(ch.assertExchange(q, 'x-delayed-message', { arguments: { 'x-delayed-type': 'direct' } })),
  'x-modulus-hash / x-local-random exchange': async ({ ch, q }) =>
    err(ch.assertExchange(q, 'x-local-random')),
  'exclusive queue from other connection': async ({ ch, q }) => {
    await ch.assertQueue(q, { exclusive: true })
    const c = await connect()
    const r = await err((await open(c)).consume(q, () => {}))
    await c.close()
    return r
  },
  'auto-delete queue with unacked': async ({ ch, q }) => {
    await ch.assertQueue(q, { autoDelete: true })
    await fill(ch, q, 1)
    const a = await take(ch, q)
    await ch.cancel(a.tag)
    await sleep(200)
    return err(ch.checkQueue(q))
  },
  'direct reply-to': async ({ conn, ch, q }) => {
    await ch.assertQueue(q)
    const o = await open(conn)
    await o.consume(q, (m) => o.sendToQueue(m.properties.replyTo, Buffer.from('pong')), { noAck: true })
    const r = await take(ch, 'amq.rabbitmq.reply-to', { noAck: true }, 50)
    await send(ch, q, 1, { replyTo: 'amq.rabbitmq.reply-to' })
    await sleep(300)
    return r.map((m) => m.content.toString())
  },
  'negotiated limits': async ({ conn }) => [
    conn.connection.heartbeat,
    conn.connection.channelMax,
    conn.connection.frameMax,
  ],
  'frameMax 4096 (amqplib before 0.10.7)': async () =>
    err(connect('?frameMax=4096').then((c) => c.close())).then((r) => r === 'ok'),
  'missing vhost': async () => err(connect('/nope')).then((r) => r === 'ok'),
})
