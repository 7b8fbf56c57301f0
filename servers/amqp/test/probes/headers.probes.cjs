// Headers, and consumers that take over from others.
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

const flagged = (m) => text(m) + (m.fields.redelivered ? 'r' : '')

brokerProbes({
  ...both('types of headers', async ({ ch, q }, type) => {
    await ch.assertQueue(q, type())
    await send(ch, q, 'm', {
      persistent: true,
      headers: {
        z: null,
        f: 1.5,
        b: Buffer.from('a'),
        l: [1, 'a', { y: 1, x: 2 }],
        big: 2 ** 40,
        'x-a': { b: 1 },
        u: 'ü',
        t: { '!': 'timestamp', value: 5 },
      },
    })
    return JSON.stringify((await ch.get(q)).properties.headers)
  }),
  ...both('order of headers in a dead letter', async ({ ch, q }, type) => {
    await ch.assertQueue(`${q}d`)
    await ch.assertQueue(q, type(dlx(q)))
    await send(ch, q, 'm', { headers: { z: 1, a: 2 }, priority: 3, timestamp: 5, persistent: false })
    ch.reject(await ch.get(q), false)
    await sleep(200)
    const { headers, ...rest } = (await ch.get(`${q}d`)).properties
    return [Object.keys(headers), rest]
  }),
  ...both('a single active consumer closes its channel', async ({ conn, ch, q }, type) => {
    await ch.assertQueue(q, type({ 'x-single-active-consumer': true }))
    const a = await open(conn)
    await a.prefetch(2)
    await take(a, q, {}, 100)
    const b = await take(ch, q, {}, 100)
    await fill(ch, q, 5)
    await sleep(200)
    await a.close()
    await sleep(400)
    return b.map(flagged)
  }),
  async 'quorum: a global prefetch after consume'({ conn, ch, q }) {
    await ch.assertQueue(q, quorum())
    const got = await take(ch, q)
    const r = await err(ch.prefetch(1, true))
    await fill(ch, q, 3)
    await sleep(300)
    return [r, got.length, conn.errors]
  },
  async 'headers above the frame size'({ ch, q }) {
    await ch.assertQueue(q)
    const c = await connect('?frameMax=8192')
    const w = await open(c)
    const r = await Promise.race([send(w, q, 'm', { headers: { stack: 'x'.repeat(20000) } }), sleep(5000)])
    await sleep(300)
    return [r, c.errors, (await ch.checkQueue(q)).messageCount]
  },
  async 'numbers and texts in a headers exchange'({ ch, q }) {
    await ch.assertExchange(q, 'headers')
    await ch.assertQueue(q)
    await ch.bindQueue(q, q, '', { v: 1 })
    for (const [i, v] of [1, '1', { '!': 'long', value: 1 }, { '!': 'double', value: 1 }, true].entries())
      await publish(ch, q, '', i, { headers: { v } })
    return drain(ch, q)
  },
  ...both('a retry counter that is NaN', async ({ conn, ch, q }, type) => {
    await ch.assertQueue(q, type())
    const r = await send(ch, q, 'm', { headers: { retries: NaN } })
    await sleep(300)
    return [r, conn.errors]
  }),
  ...both('a single active consumer loses its connection', async ({ ch, q }, type) => {
    await ch.assertQueue(q, type({ 'x-single-active-consumer': true }))
    const c = await connect()
    const w = await open(c)
    await w.prefetch(1)
    await take(w, q, {}, 100)
    await ch.prefetch(1)
    const b = await take(ch, q, {}, 100)
    await fill(ch, q, 3)
    c.connection.stream.destroy(new Error('lost'))
    await sleep(500)
    return b.map(flagged)
  }),
})
