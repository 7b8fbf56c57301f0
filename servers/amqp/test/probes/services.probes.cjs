// What services commonly do: work queues, retries, events, requests with replies, transactions and shutdowns.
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

const marked = (m) => text(m) + (m.fields.redelivered ? 'r' : '')
const countOf = async (ch, q) => (await ch.checkQueue(q)).messageCount
/** Returns the headers of a message, sorted and without the times of its deaths. */
const headersOf = ({ properties: { headers = {} } }) =>
  sorted({ ...headers, 'x-death': headers['x-death']?.map((death) => sorted({ ...death, time: undefined })) })
const sorted = (object) => Object.fromEntries(Object.entries(object).sort(([a], [b]) => (a < b ? -1 : 1)))

brokerProbes({
  ...both('two workers take turns', async ({ conn, ch, q }, T) => {
    await ch.assertQueue(q, T())
    const a = await take(ch, q, {}, 100)
    const b = await take(await open(conn), q, {}, 100)
    await fill(ch, q, 6)
    await sleep(200)
    return [a.map(text), b.map(text)]
  }),
  ...both('a busy worker is skipped', async ({ conn, ch, q }, T) => {
    await ch.assertQueue(q, T())
    await ch.prefetch(1)
    const a = await take(ch, q, {}, 100)
    const b = await take(await open(conn), q, {}, 100)
    await fill(ch, q, 4)
    await sleep(200)
    return [a.map(text), b.map(text)]
  }),
  ...both('a consumer with priority comes first', async ({ conn, ch, q }, T) => {
    await ch.assertQueue(q, T())
    const a = await take(await open(conn), q, {}, 100)
    await ch.prefetch(2)
    const b = await take(ch, q, { priority: 5 }, 100)
    await fill(ch, q, 4)
    await sleep(200)
    return [a.map(text), b.map(text)]
  }),
  ...both('a worker loses its connection', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T())
    await fill(ch, q, 3)
    const other = await connect()
    const o = await open(other)
    await o.prefetch(2)
    await take(o, q, {}, 200)
    other.connection.stream.destroy(new Error('lost'))
    await sleep(500)
    return drain(ch, q, (m) => [marked(m), headersOf(m)])
  }),
  ...both('a worker stops gracefully', async ({ conn, ch, q }, T) => {
    await ch.assertQueue(q, T())
    await fill(ch, q, 4)
    const o = await open(conn)
    await o.prefetch(2)
    const a = await take(o, q, {}, 200)
    await o.cancel(a.tag)
    o.ack(a[0])
    await o.close()
    await sleep(200)
    return drain(ch, q, marked)
  }),
  ...both('ack of several, nack of the rest', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T())
    await fill(ch, q, 5)
    const a = await take(ch, q, {}, 200)
    await ch.cancel(a.tag)
    ch.ack(a[1], true)
    ch.nackAll()
    await sleep(200)
    return drain(ch, q, marked)
  }),
  ...both('recover', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T())
    await fill(ch, q, 2)
    const a = await take(ch, q, {}, 200)
    await ch.recover()
    await sleep(200)
    return a.map((m) => [marked(m), m.fields.deliveryTag])
  }),
  ...both('counts of a queue', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T())
    await fill(ch, q, 5)
    const first = (await ch.get(q)).fields.messageCount
    await ch.prefetch(2)
    await take(ch, q, {}, 200)
    const { messageCount, consumerCount } = await ch.checkQueue(q)
    return [first, messageCount, consumerCount]
  }),
  ...both('purge and delete with unacked', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T())
    await fill(ch, q, 3)
    const m = await ch.get(q)
    const purged = await ch.purgeQueue(q)
    await fill(ch, q, 2)
    const deleted = await ch.deleteQueue(q)
    ch.ack(m)
    await sleep(200)
    return [purged, deleted, ch.errors]
  }),
  ...both('headers of a rejected message', async ({ ch, q }, T) => {
    await ch.assertQueue(`${q}d`)
    await ch.assertQueue(q, T(dlx(q)))
    await send(ch, q, 1, { expiration: 60000, headers: { own: 1 } })
    ch.nack(await ch.get(q))
    await sleep(100)
    ch.reject(await ch.get(q), false)
    await sleep(200)
    return drain(ch, `${q}d`, (m) => [
      m.fields.routingKey,
      m.fields.redelivered,
      m.properties.expiration,
      headersOf(m),
    ])
  }),
  ...both('dead letters of a full queue', async ({ ch, q }, T) => {
    await ch.assertQueue(`${q}d`)
    await ch.assertQueue(q, T(dlx(q, { 'x-max-length-bytes': 2 })))
    await fill(ch, q, 4)
    await sleep(200)
    return drain(ch, `${q}d`, (m) => text(m) + m.properties.headers['x-first-death-reason'])
  }),
  ...both('a full queue drops by age, not priority', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T({ 'x-max-length': 2 }))
    for (const priority of [0, 9, 1]) await send(ch, q, priority, { priority })
    return drain(ch, q)
  }),
  ...both('a full queue takes messages again', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T({ 'x-max-length': 10, 'x-overflow': 'reject-publish' }))
    const r = []
    const one = async () => {
      await sleep(50)
      r.push(await send(ch, q, 1))
    }
    await fill(ch, q, 10)
    await one()
    await one()
    for (let i = 0; i < 4; i++) {
      await ch.get(q, { noAck: true })
      await one()
    }
    return r
  }),
  ...both('a returned message exceeds the length', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T({ 'x-max-length': 2 }))
    await send(ch, q, 'a')
    const m = await ch.get(q)
    await fill(ch, q, 2)
    ch.nack(m)
    await sleep(200)
    return drain(ch, q)
  }),
  ...both('length 0 with reject-publish and a consumer', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T({ 'x-max-length': 0, 'x-overflow': 'reject-publish' }))
    const a = await take(ch, q, {}, 100)
    const r = await fill(ch, q, 2)
    await sleep(200)
    return [r, a.length]
  }),
  ...both('a message expires while it is processed', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T({ 'x-message-ttl': 300 }))
    await fill(ch, q, 1)
    const m = await ch.get(q)
    await sleep(500)
    ch.nack(m)
    await sleep(200)
    return drain(ch, q)
  }),
  ...both('the next message expires after a get', async ({ ch, q }, T) => {
    await ch.assertQueue(`${q}d`)
    await ch.assertQueue(q, T(dlx(q)))
    await send(ch, q, 'stays')
    await send(ch, q, 'expires', { expiration: 300 })
    await ch.get(q, { noAck: true })
    await sleep(900)
    return drain(ch, `${q}d`)
  }),
  ...both('a passive declaration renews x-expires', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T({ 'x-expires': 3000 }))
    for (let i = 0; i < 11; i++) {
      await sleep(1000)
      if ((await err(ch.checkQueue(q))) !== 'ok') return 'deleted'
    }
    return 'kept'
  }),
  ...both('rollback and commit', async ({ conn, ch, q }, T) => {
    await ch.assertQueue(q, T())
    const o = await open(conn, false)
    const tx = (id) => o.rpc(5898240 + id, {}, 5898241 + id)
    await tx(10)
    o.sendToQueue(q, Buffer.from('a'))
    await sleep(50)
    await tx(30)
    o.sendToQueue(q, Buffer.from('b'))
    await sleep(100)
    const before = await countOf(ch, q)
    await tx(20)
    return [before, await drain(ch, q)]
  }),
  ...both('publish and get without a confirm', async ({ conn, ch, q }, T) => {
    await ch.assertQueue(q, T())
    await fill(ch, q, 1)
    const o = await open(conn, false)
    for (const body of 'ab') o.sendToQueue(q, Buffer.from(body))
    await o.close()
    await sleep(200)
    return drain(ch, q)
  }),
  ...both(
    'a burst keeps its order',
    async ({ ch, q }, T) => {
      await ch.assertQueue(q, T())
      const a = await take(ch, q, {}, 50)
      const confirmed = []
      await Promise.all(
        Array.from({ length: 50 }, (_, i) =>
          send(ch, q, i, { persistent: true }).then(() => confirmed.push(i)),
        ),
      )
      await sleep(300)
      return [
        a.length,
        a.every((m, i) => Number(text(m)) === i && m.fields.deliveryTag === i + 1),
        confirmed.length,
      ]
    },
    { sometimes: true, allowed: [[50, true, 50]] },
  ),
  'quorum: a poison message reaches the dead letters': async ({ ch, q }) => {
    await ch.assertQueue(`${q}d`, quorum())
    await ch.assertQueue(q, quorum(dlx(q, { 'x-delivery-limit': 2 })))
    await fill(ch, q, 1)
    let n = 0
    await ch.consume(q, (m) => {
      n++
      ch.nack(m)
    })
    await sleep(600)
    return [n, await drain(ch, `${q}d`, headersOf)]
  },
  'quorum: at-least-once dead letters wait for their queue': {
    seconds: 220,
    run: async ({ ch, q }) => {
      await ch.assertQueue(
        q,
        quorum(dlx(q, { 'x-dead-letter-strategy': 'at-least-once', 'x-overflow': 'reject-publish' })),
      )
      await fill(ch, q, 1)
      ch.reject(await ch.get(q), false)
      await sleep(500)
      await ch.assertQueue(`${q}d`)
      const seen = []
      for (const ms of [10_000, 175_000]) {
        await sleep(ms)
        seen.push(await drain(ch, `${q}d`))
      }
      return seen
    },
  },
  'quorum: a single active consumer finishes before a higher priority': async ({ conn, ch, q }) => {
    await ch.assertQueue(q, quorum({ 'x-single-active-consumer': true }))
    await fill(ch, q, 1)
    const a = await take(ch, q, {}, 200)
    const b = await take(await open(conn), q, { priority: 5 }, 100)
    await send(ch, q, 'b')
    await sleep(200)
    const before = [a.length, b.length]
    ch.ack(a[0])
    await sleep(200)
    return [before, [a.length, b.length]]
  },
  'all properties arrive': async ({ ch, q }) => {
    await ch.assertQueue(q)
    await send(ch, q, 'ü', {
      persistent: true,
      contentType: 'text/plain',
      contentEncoding: 'utf8',
      correlationId: 'c',
      replyTo: 'r',
      messageId: 'm',
      timestamp: 17,
      type: 't',
      appId: 'a',
      userId: 'guest',
      priority: 3,
      expiration: '9000',
      headers: { a: [1, 'x', null], b: { c: 1.5 }, d: true, e: 2 ** 40, f: -3 },
    })
    return drain(ch, q, (m) => [text(m), m.properties])
  },
  'CC and BCC': async ({ ch, q }) => {
    for (const end of 'abc') await ch.assertQueue(q + end)
    await send(ch, `${q}a`, 1, { CC: `${q}b`, BCC: [`${q}c`] })
    return drain(ch, `${q}c`, (m) => [m.fields.routingKey, headersOf(m)])
  },
  'an event reaches a queue once': async ({ ch, q }) => {
    await ch.assertExchange(q, 'topic')
    await ch.assertQueue(q)
    for (const key of ['order.*', '#', '*.paid']) await ch.bindQueue(q, q, key)
    await publish(ch, q, 'order.paid', 1)
    return drain(ch, q)
  },
  'an empty key and wildcards': async ({ ch, q }) => {
    await ch.assertExchange(q, 'topic')
    const r = []
    for (const key of ['*', '#', '', '*.#']) {
      await ch.assertQueue(q + key)
      await ch.bindQueue(q + key, q, key)
      await publish(ch, q, '', 1)
      r.push(await countOf(ch, q + key))
    }
    return r
  },
  'a queue of its own for each subscriber': async ({ ch, q }) => {
    await ch.assertExchange(q, 'fanout', { autoDelete: true })
    const other = await connect()
    const o = await open(other)
    const { queue } = await o.assertQueue('', { exclusive: true })
    await o.bindQueue(queue, q, '')
    const a = await take(o, queue, { noAck: true }, 50)
    await publish(ch, q, 'x', 1)
    await sleep(100)
    await other.close()
    await sleep(300)
    return [queue.slice(0, 8), a.length, await err(ch.checkExchange(q))]
  },
  'an alternate exchange takes unrouted messages': async ({ ch, q }) => {
    await ch.assertExchange(`${q}a`, 'fanout')
    await ch.assertExchange(q, 'direct', { alternateExchange: `${q}a` })
    await ch.assertQueue(q)
    await ch.bindQueue(q, `${q}a`, '')
    let returned = 0
    ch.on('return', () => returned++)
    await publish(ch, q, 'k', 1, { mandatory: true })
    return [returned, await drain(ch, q, (m) => m.fields.exchange)]
  },
  'unbind, and bindings of a deleted queue': async ({ ch, q }) => {
    await ch.assertExchange(q, 'direct')
    await ch.assertQueue(q)
    for (const key of 'aab') await ch.bindQueue(q, q, key)
    await ch.unbindQueue(q, q, 'a')
    for (const key of 'ab') await publish(ch, q, key, key)
    const before = await drain(ch, q)
    await ch.deleteQueue(q)
    await ch.assertQueue(q)
    await publish(ch, q, 'b', 1)
    return [before, await drain(ch, q)]
  },
  'unbind with arguments in another order': async ({ ch, q }) => {
    await ch.assertExchange(q, 'headers')
    await ch.assertQueue(q)
    await ch.bindQueue(q, q, '', { a: 1, b: 2 })
    await ch.unbindQueue(q, q, '', { b: 2, a: 1 })
    await publish(ch, q, '', 1, { headers: { a: 1, b: 2 } })
    return drain(ch, q)
  },
  'headers with lists': async ({ ch, q }) => {
    await ch.assertExchange(q, 'headers')
    await ch.assertQueue(q)
    await ch.bindQueue(q, q, '', { a: ['x'] })
    for (const one of 'xy') await publish(ch, q, '', one, { headers: { a: [one] } })
    return drain(ch, q)
  },
  'one of two queues is full': async ({ ch, q }) => {
    await ch.assertExchange(q, 'fanout')
    await ch.assertQueue(q)
    await ch.assertQueue(`${q}f`, { maxLength: 0, arguments: { 'x-overflow': 'reject-publish' } })
    for (const name of [q, `${q}f`]) await ch.bindQueue(name, q, '')
    return [await publish(ch, q, '', 1), await drain(ch, q)]
  },
  'a rejected message is not confirmed with later ones': {
    sometimes: true,
    allowed: [['ack', 'nack', 'ack', 'nack', 'ack']],
    run: async ({ ch, q }) => {
      await ch.assertQueue(q, quorum())
      await ch.assertQueue(`${q}f`, { maxLength: 0, arguments: { 'x-overflow': 'reject-publish' } })
      return Promise.all([q, `${q}f`, 'nobody', `${q}f`, q].map((name) => send(ch, name, 1)))
    },
  },
  'a commit to a full queue': async ({ conn, ch, q }) => {
    await ch.assertQueue(q, { maxLength: 0, arguments: { 'x-overflow': 'reject-publish' } })
    const o = await open(conn, false)
    await o.rpc(5898250, {}, 5898251)
    o.sendToQueue(q, Buffer.from('a'))
    await sleep(50)
    return err(o.rpc(5898260, {}, 5898261))
  },
  'a double ack in a transaction': async ({ conn, ch, q }) => {
    await ch.assertQueue(q)
    await fill(ch, q, 1)
    const o = await open(conn, false)
    await o.rpc(5898250, {}, 5898251)
    const m = await o.get(q)
    o.ack(m)
    o.ack(m)
    await sleep(200)
    return o.errors
  },
  'an ack on another channel': async ({ conn, ch, q }) => {
    await ch.assertQueue(q)
    await fill(ch, q, 1)
    const o = await open(conn)
    o.ack(await ch.get(q))
    await sleep(200)
    return [o.errors, ch.errors]
  },
  'an ack with noAck': async ({ ch, q }) => {
    await ch.assertQueue(q)
    await fill(ch, q, 1)
    const a = await take(ch, q, { noAck: true }, 100)
    ch.ack(a[0])
    await sleep(200)
    return ch.errors
  },
  'a reply to a client that has gone': async ({ conn, ch, q }) => {
    await ch.assertQueue(q)
    const o = await open(conn)
    await take(o, 'amq.rabbitmq.reply-to', { noAck: true }, 50)
    await send(o, q, 1, { replyTo: 'amq.rabbitmq.reply-to' })
    const { replyTo } = (await ch.get(q)).properties
    await o.close()
    await sleep(100)
    const r = []
    ch.on('return', (m) => r.push(m.fields.replyCode))
    r.push(await send(ch, replyTo, 1, { mandatory: true }))
    r.push(
      await ch.checkQueue(replyTo).then(
        ({ consumerCount }) => consumerCount,
        ({ code }) => code,
      ),
    )
    return r
  },
  'replies share the delivery tags of their channel': async ({ ch, q }) => {
    await ch.assertQueue(q)
    const replies = await take(ch, 'amq.rabbitmq.reply-to', { noAck: true }, 50)
    await send(ch, q, 1, { replyTo: 'amq.rabbitmq.reply-to' })
    const m = await ch.get(q)
    await send(ch, m.properties.replyTo, 2)
    await sleep(200)
    return [m.fields.deliveryTag, replies[0].fields.deliveryTag]
  },
  'a global prefetch with get': async ({ ch, q }) => {
    await ch.assertQueue(q)
    await fill(ch, q, 4)
    await ch.prefetch(2, true)
    await ch.get(q)
    return (await take(ch, q, {}, 200)).length
  },
  'two consumers share no prefetch': async ({ ch, q }) => {
    await ch.assertQueue(q)
    await fill(ch, q, 6)
    await ch.prefetch(2)
    return [(await take(ch, q, {}, 100)).length, (await take(ch, q, {}, 100)).length]
  },
  'a cycle of expiries ends': async ({ ch, q }) => {
    await ch.assertQueue(q, { messageTtl: 50, arguments: dlx(q) })
    await ch.assertQueue(`${q}d`, { messageTtl: 50, deadLetterExchange: '', deadLetterRoutingKey: q })
    await fill(ch, q, 1)
    await sleep(500)
    return [await countOf(ch, q), await countOf(ch, `${q}d`)]
  },
  'an idle connection with heartbeats': async ({ q }) => {
    const other = await connect('?heartbeat=1')
    await sleep(4000)
    const r = await err((await open(other)).assertQueue(q))
    await other.close()
    return r
  },
  'publish and close 50 times': {
    seconds: 60,
    run: async () => {
      const errors = []
      for (let i = 0; i < 50; i++) {
        const other = await connect()
        other.on('error', (error) => errors.push(error.message))
        ;(await other.createChannel()).sendToQueue('nobody', Buffer.from('x'))
        await other.close()
        await sleep(50)
      }
      return errors
    },
  },
  'an unroutable message is confirmed first': {
    sometimes: true,
    allowed: [true, false],
    run: async ({ ch, q }) => {
      await ch.assertQueue(q, quorum())
      const firsts = []
      for (let i = 0; i < 10; i++) {
        const pair = [q, 'nobody'].map((name) => send(ch, name, 1).then(() => name))
        firsts.push(await Promise.race(pair))
        await Promise.all(pair)
      }
      return firsts.includes('nobody')
    },
  },
})
