import { constant, scenario, type Env, type Fault, type Scenario } from 'seedbed'
import { Context, deploy, remote, Service } from 'seedbed/protocols/service'
import { request } from '../../../protocols/service/remote.js'

/** Works on one request at a time, 20 ms on each. */
class Shop extends Service {
  constructor(env: Env) {
    super(env, { concurrency: 1, queue: 2, serviceTime: constant(20) })
  }

  async sell(item: string, context: Context) {
    return remote<Stock>(this.env, 'n3', { timeout: 100 }).take(item, context)
  }
}

class Stock extends Service {
  async take(item: string) {
    return item
  }
}

/** What becomes of a request at each moment, ms. Every message takes 5 ms. */
export interface Asked {
  readonly at: readonly number[]
  readonly method?: string
  readonly faults?: readonly Fault[]
  readonly duration?: number
}

/** n1 asks n2, a shop, at these moments; the shop asks n3. */
export function queue({ at: moments, method = 'sell', faults = [], duration = 1000 }: Asked): Scenario {
  class Buyers {
    constructor(private readonly env: Env) {}

    async start() {
      const { env } = this
      await Promise.all(
        moments.map(async (moment) => {
          await env.sleep(moment)
          await request(env, 'n2', method, `item ${moment}`, Context.background(env), 500)
        }),
      )
    }
  }
  return scenario({
    name: 'queue',
    servers: deploy({ buyers: Buyers, shop: Shop, stock: Stock }).servers,
    network: { latency: constant(5) },
    faults: [...faults],
    duration,
    checks: [],
  })
}
