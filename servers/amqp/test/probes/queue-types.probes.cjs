// The same steps with a classic queue and with a quorum queue.
const { both, brokerProbes, dlx, drain, err, fill, open, send, sleep, take } = require('./steps.cjs')

brokerProbes({
  ...both('order after requeue', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T())
    await fill(ch, q, 4)
    const a = await ch.get(q),
      b = await ch.get(q)
    ch.nack(b)
    await sleep(100)
    ch.nack(a)
    await sleep(200)
    return drain(ch, q, (m) => m.content + (m.fields.redelivered ? 'r' : ''))
  }),
  ...both('order after channel close', async ({ conn, ch, q }, T) => {
    await ch.assertQueue(q, T())
    await fill(ch, q, 5)
    const o = await open(conn)
    await o.prefetch(3)
    await take(o, q)
    await o.close()
    await sleep(300)
    return drain(ch, q)
  }),
  ...both('nack loop with prefetch 1', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T())
    await fill(ch, q, 3)
    await ch.prefetch(1)
    const r = []
    await ch.consume(q, (m) => {
      r.push(m.content.toString())
      if (r.length < 6) ch[m.content.toString() === '0' ? 'nack' : 'ack'](m)
    })
    await sleep(600)
    return r
  }),
  ...both('reject-publish at max-length 2', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T({ 'x-max-length': 2, 'x-overflow': 'reject-publish' }))
    const r = []
    for (let i = 0; i < 5; i++) {
      r.push(await send(ch, q, i))
      await sleep(50)
    }
    return r
  }),
  ...both('drop-head', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T({ 'x-max-length': 2 }))
    await fill(ch, q, 4)
    return drain(ch, q)
  }),
  ...both('reject-publish-dlx', async ({ ch, q }, T) => {
    await ch.assertQueue(q + 'd')
    await ch.assertQueue(q, T(dlx(q, { 'x-max-length': 1, 'x-overflow': 'reject-publish-dlx' })))
    const r = await fill(ch, q, 3)
    await sleep(300)
    return [r, await drain(ch, q), await drain(ch, q + 'd')]
  }),
  ...both('TTL to dead letters', async ({ ch, q }, T) => {
    await ch.assertQueue(q + 'd')
    await ch.assertQueue(q, T(dlx(q, { 'x-message-ttl': 200 })))
    await fill(ch, q, 2)
    await sleep(900)
    return drain(ch, q + 'd', (m) => [m.content.toString(), m.properties.headers['x-death'][0].reason])
  }),
  ...both('expiry behind a later one', async ({ ch, q }, T) => {
    await ch.assertQueue(q + 'd')
    await ch.assertQueue(q, T(dlx(q)))
    await send(ch, q, 'long', { expiration: 60000 })
    await send(ch, q, 'short', { expiration: 100 })
    await sleep(700)
    return drain(ch, q + 'd')
  }),
  ...both('TTL 0 with ready consumer', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T({ 'x-message-ttl': 0 }))
    const r = await take(ch, q, {}, 200)
    await fill(ch, q, 2)
    await sleep(300)
    return r.length
  }),
  ...both(
    'prefetch 0 with 2500 messages',
    async ({ ch, q }, T) => {
      await ch.assertQueue(q, T())
      for (let i = 0; i < 2500; i++) ch.sendToQueue(q, Buffer.from('x'))
      await ch.waitForConfirms()
      return (await take(ch, q, {}, 3000)).length
    },
    { seconds: 40 },
  ),
  ...both('prefetch after consume', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T())
    const r = await take(ch, q, {}, 100)
    await ch.prefetch(1)
    await fill(ch, q, 3)
    await sleep(300)
    return r.length
  }),
  ...both('global prefetch', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T())
    await fill(ch, q, 3)
    await ch.prefetch(1, true)
    return (await take(ch, q)).length
  }),
  ...both('exclusive consumer', async ({ conn, ch, q }, T) => {
    await ch.assertQueue(q, T())
    await ch.consume(q, () => {}, { exclusive: true })
    return err((await open(conn)).consume(q, () => {}, { exclusive: true }))
  }),
  ...both('single active: cancel with unacked', async ({ conn, ch, q }, T) => {
    await ch.assertQueue(q, T({ 'x-single-active-consumer': true }))
    await ch.prefetch(1)
    const a = await take(ch, q, {}, 100)
    const b = await take(await open(conn), q, {}, 100)
    await fill(ch, q, 3)
    await sleep(200)
    await ch.cancel(a.tag)
    await sleep(500)
    return [a.length, b.map((m) => m.content.toString())]
  }),
  ...both('single active: higher priority joins', async ({ conn, ch, q }, T) => {
    await ch.assertQueue(q, T({ 'x-single-active-consumer': true }))
    const a = await take(ch, q, {}, 100)
    const b = await take(await open(conn), q, { priority: 5 }, 200)
    await fill(ch, q, 2)
    await sleep(300)
    return [a.length, b.length]
  }),
  ...both('single active: basic.get', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T({ 'x-single-active-consumer': true }))
    await fill(ch, q, 1)
    return err(ch.get(q))
  }),
  ...both('cancel keeps unacked', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T())
    await fill(ch, q, 2)
    const a = await take(ch, q)
    await ch.cancel(a.tag)
    await sleep(300)
    return (await ch.checkQueue(q)).messageCount
  }),
  ...both('delete ifEmpty', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T())
    return err(ch.deleteQueue(q, { ifEmpty: true }))
  }),
  ...both('delete tells consumer', async ({ conn, ch, q }, T) => {
    await ch.assertQueue(q, T())
    const a = await take(ch, q, {}, 100)
    await (await open(conn)).deleteQueue(q)
    await sleep(400)
    return [...a]
  }),
  ...both('double ack', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T())
    await fill(ch, q, 1)
    const m = await ch.get(q)
    ch.ack(m)
    ch.ack(m)
    await sleep(300)
    return ch.errors
  }),
  ...both('x-expires', async ({ ch, q }, T) => {
    await ch.assertQueue(q, T({ 'x-expires': 300 }))
    await sleep(6500)
    return err(ch.checkQueue(q))
  }),
  ...both(
    'x-consumer-timeout 1 s',
    async ({ ch, q }, T) => {
      await ch.assertQueue(q, T({ 'x-consumer-timeout': 1000 }))
      await fill(ch, q, 1)
      await take(ch, q)
      for (let i = 0; i < 70 && !ch.errors.length; i++) await sleep(1000)
      return ch.errors
    },
    { seconds: 100 },
  ),
})
