import { describe, expect, it } from 'vitest'
import {
  at,
  constant,
  invariant,
  recovers,
  run,
  scenario,
  services,
  type ClientEnv,
  type Env,
  type Fault,
} from 'seedbed'
import { runReport } from 'seedbed/report'
import { stepsOf, storyOf } from './story-of.js'

type Message = { type: 'order' | 'charge' | 'charged' | 'ordered'; order: number }

/** Charges again when no answer comes. */
class Shop {
  constructor(private readonly env: Env<Message>) {}

  receive({ type, order }: Message) {
    if (type === 'order') this.charge(order)
    if (type !== 'charged') return
    this.env.cancelTimer(String(order))
    this.env.send('c1', { type: 'ordered', order })
  }

  timeout(order: string) {
    this.charge(Number(order))
  }

  private charge(order: number) {
    this.env.send('payments', { type: 'charge', order })
    this.env.setTimer(String(order), 100)
  }
}

/** Does not know that a charge which comes again is the same charge. */
class Payments {
  readonly charges: number[] = []
  constructor(private readonly env: Env<Message>) {}

  receive({ order }: Message, from: string) {
    this.charges.push(order)
    this.env.send(from, { type: 'charged', order })
  }
}

class Customer {
  constructor(private readonly env: ClientEnv<Message>) {}

  invoke({ order }: { order: number }) {
    this.env.send('shop', { type: 'order', order })
  }

  receive() {
    this.env.ok(undefined)
  }
}

const shop = (name: string, fault: Fault) =>
  scenario({
    name,
    servers: services({ shop: Shop, payments: Payments }),
    clients: {
      count: 1,
      process: Customer,
      workload: {
        draw: () => [{ at: 10, input: { order: 7 } }],
        probe: () => ({ order: 8 }),
      },
    },
    network: { latency: constant(5) },
    faults: [fault],
    duration: 1_000,
    checks: [
      invariant<Payments>('charged-once', () => ({ id, process }) => {
        const charges = id === 'payments' ? (process?.charges ?? []) : []
        const twice = charges.find((order, i) => charges.indexOf(order) !== i)
        return twice === undefined ? undefined : `order ${twice} was charged twice`
      }),
      recovers({ within: 2_000 }),
    ],
  })

describe('"How it happened"', () => {
  it('reports both charges of a double charge, and the answer that was lost between them', async () => {
    const loses = shop(
      'loses-an-answer',
      at(0)
        .loss(1, { from: ['payments'], to: ['shop'] })
        .until(60),
    )
    const result = await run(loses, { seed: 1, trace: true })
    const steps = stepsOf(runReport(result))
    const charge = 'shop → payments: charge(order: 7)'
    const found = [charge, /payments → shop: charged\(order: 7\) is lost/, `${charge}, once more`].map(
      (step) => steps.findIndex((text) => (typeof step === 'string' ? text === step : step.test(text))),
    )
    expect(found).not.toContain(-1)
    expect(found).toEqual([...found].sort((a, b) => a - b))
    expect(steps.at(-1)).toBe('charged-once: order 7 was charged twice')
    expect(steps).toContain('c1: {order: 7}, never answered')
  })

  it('names the lost message after which a client waits for ever, and opens there', async () => {
    const loses = shop(
      'loses-an-order',
      at(0)
        .loss(1, { from: ['c1'], to: ['shop'] })
        .until(60),
    )
    const result = await run(loses, { seed: 1, trace: true })
    expect(result.violations[0].check).toBe('recovers')
    const html = runReport(result)
    expect(stepsOf(html)).toContainEqual(
      expect.stringMatching(/^c1 → shop: order\(order: 7\) is lost.*nothing is done for c1$/),
    )
    expect(stepsOf(html)[0]).toMatch(/^lose 100 % of messages from c1/)
    const { moment, focus, end } = storyOf(html)
    expect(moment).toBeLessThan(20)
    expect(focus[0]).toBeLessThanOrEqual(moment)
    expect(end).toBeGreaterThan(1_000)
  })

  it('opens a run that stalls at the crash after which nothing was answered', async () => {
    const forgets = shop('forgets-an-order', at(22).crash('shop').until(60))
    const html = runReport(await run(forgets, { seed: 1, trace: true }))
    expect(storyOf(html)).toMatchObject({
      moment: 22,
      stall: { waiting: ['c1'], after: { text: 'shop crashed' } },
    })
    expect(html).toContain('The moment that matters is 22 ms: shop crashed.')
  })
})
