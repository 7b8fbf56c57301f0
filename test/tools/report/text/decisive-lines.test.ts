import { describe, expect, it } from 'vitest'
import { at, run, scenario, services, type ClientEnv, type Env } from 'seedbed'
import { atMostOnce } from 'seedbed/check'
import { constant } from 'seedbed/network'
import { decisiveLines } from 'seedbed/report'
import { raftKv } from 'seedbed/scenarios'

class Shop {
  constructor(private readonly env: Env) {}

  async serve(order: string): Promise<unknown> {
    try {
      return await this.env.call('payment', order, { timeout: 50 })
    } catch (error) {
      this.env.log(`again, for ${(error as Error).message}`)
      return this.env.call('payment', order, { timeout: 50 })
    }
  }
}

class Payment {
  constructor(private readonly env: Env) {}

  serve(order: string): string {
    this.env.note('charged', order)
    return 'paid'
  }
}

class Buyer {
  constructor(private readonly env: ClientEnv) {}

  async invoke(order: string): Promise<void> {
    this.env.ok(await this.env.call('shop', order, { timeout: 500 }))
  }
}

const shop = scenario({
  name: 'shop',
  servers: services({ shop: Shop, payment: Payment }),
  clients: {
    count: 2,
    process: Buyer,
    workload: {
      draw: ({ client }) => [1, 2, 3].map((n) => ({ at: 100 * n, input: `${client}-${n}` })),
      probe: ({ client }) => `${client}-last`,
    },
  },
  network: { latency: constant(5) },
  duration: 1_000,
  faults: [at(202).oneWay(['payment'], ['shop']).lasting(20)],
  checks: [atMostOnce('charged', (order) => order)],
})

describe('decisiveLines(), which summarises the steps that led to a failure', () => {
  it('lists the effects of a short run, with each request and its response on one line', async () => {
    const operations = [{ id: 1, client: 'c1', at: 200, input: 'c1-2' }]
    const plan = { faults: [...(await run(shop, { seed: 1 })).plan.faults], operations }
    const result = await run(shop, { seed: 1, plan, trace: true })
    expect(decisiveLines(result)).toMatchInlineSnapshot(`
      [
        "   ms  node     trigger                                   change",
        "  200  c1       asks: "c1-2"                              sends request to shop",
        "  202           fault: partition payment -/> shop until 222 ms",
        "  205  shop     ← c1 request c1-2                         sends request to payment",
        "  210  payment  ← shop request c1-2                       notes charged c1-2 · answers paid (lost: cut off)",
        "  255  shop     after 50 ms without a reply from payment  logs again, for no reply from payment within 50 ms · sends request to payment",
        "✗ 260  payment  ← shop request c1-2                       notes charged c1-2 · answers paid",
        "6 of 10 steps; pass { most: Infinity } to see all",
      ]
    `)
    expect(decisiveLines(result, { most: 3 })).toHaveLength(1 + 3)
  })

  it('returns no lines for a passing run, and throws for a run without a trace', async () => {
    expect(decisiveLines(await run(raftKv, { seed: 1, trace: true }))).toEqual([])
    const untraced = await run(raftKv, { seed: 1 })
    expect(() => decisiveLines(untraced)).toThrow('need its trace')
  })
})
