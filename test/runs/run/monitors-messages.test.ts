import { describe, expect, it } from 'vitest'
import { at, run, scenario, services, sometimes, type Check, type Env, type MessageView } from 'seedbed'
import { PASS } from 'seedbed/check'
import { constant } from 'seedbed/network'

/** Asks the shop once, and sends it a greeting. */
class Buyer {
  constructor(private readonly env: Env) {}

  async start() {
    this.env.send('shop', { hello: true })
    await this.env.call('shop', { order: 1 }, { timeout: 50 }).catch(() => undefined)
  }
}

class Shop {
  receive() {}

  serve({ order }: { order: number }) {
    if (order === 0) throw new Error('sold out')
    return `order ${order}`
  }
}

const watching = (check: Check, more = {}) =>
  scenario({
    name: 'watching',
    servers: services({ buyer: Buyer, shop: Shop }),
    network: { latency: constant(5) },
    duration: 100,
    checks: [check],
    ...more,
  })

/** A check that keeps all messages. */
function collecting() {
  const seen: [when: string, message: MessageView][] = []
  const check: Check = {
    name: 'collecting',
    monitor: () => ({
      sent: (message) => void seen.push(['sent', message]),
      received: (message) => void seen.push(['received', message]),
    }),
  }
  return { seen, check }
}

describe('a check with sent() and received() hooks', () => {
  it('sees each message, request and reply when it is sent and when it arrives', async () => {
    const { seen, check } = collecting()
    await run(watching(check), { seed: 1 })
    const [there, back] = [
      { from: 'buyer', to: 'shop' },
      { from: 'shop', to: 'buyer' },
    ]
    const hello = { ...there, kind: 'message', body: { hello: true } }
    const request = { ...there, kind: 'request', body: { order: 1 }, call: expect.any(Number) }
    const reply = { ...back, kind: 'reply', body: 'order 1', call: seen[1][1].call }
    expect(seen).toEqual([
      ['sent', hello],
      ['sent', request],
      ['received', hello],
      ['received', request],
      ['sent', reply],
      ['received', reply],
    ])
  })

  it('sees a lost message only in its sent() hook', async () => {
    const { seen, check } = collecting()
    const faults = [at(0).partition(['buyer'], ['shop']).lasting(100)]
    await run(watching(check, { faults }), { seed: 1 })
    expect(seen.map(([when]) => when)).toEqual(['sent', 'sent'])
  })

  it('does not change the digest, and attributes violations to the sender or the receiver', async () => {
    const none = await run(watching({ name: 'none', monitor: () => ({ end: () => PASS }) }), { seed: 1 })
    expect((await run(watching(collecting().check), { seed: 1 })).digest).toBe(none.digest)
    const refuses = (hook: 'sent' | 'received'): Check => ({
      name: 'no-orders',
      monitor: () => ({ [hook]: ({ kind }: MessageView) => kind !== 'request' || 'an order' }),
    })
    const blamed = async (hook: 'sent' | 'received') =>
      (await run(watching(refuses(hook)), { seed: 1 })).violations
    expect(await blamed('sent')).toEqual([{ check: 'no-orders', message: 'an order', at: 0, node: 'buyer' }])
    expect(await blamed('received')).toEqual([
      { check: 'no-orders', message: 'an order', at: 5, node: 'shop' },
    ])
  })

  it('can serve as a sometimes() coverage goal', async () => {
    const states = [
      sometimes('answered', () => ({ received: ({ kind }) => kind === 'reply' })),
      sometimes('refused', () => ({ sent: ({ error }) => error !== undefined })),
    ]
    const { reached } = await run(watching(collecting().check, { sometimes: states }), { seed: 1 })
    expect(reached).toEqual(['answered'])
  })
})
