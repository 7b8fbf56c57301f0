import type { ClientEnv, ClientProcess, NodeId, RandomStream, Workload } from 'seedbed'
import type { ClientAnswer, NumberedRequest } from 'seedbed/protocols/replicated-log'
import { LogCalls } from '../../protocols/replicated-log/client.js'
import { Context, isUnknown, remote, type Result } from 'seedbed/protocols/service'
import { type Cancel, exchanges, type Order, routers } from './exchange.js'
import type { Investment, OrderRouter } from './router.js'

/** An operation of a client. Traders send orders and cancellations to the exchange, investors use a router. @internal */
export type TraderInput =
  | Omit<Order, 'trader'>
  | Cancel
  | { readonly f: 'invest'; readonly router: NodeId; readonly investment: Investment }

/** The number of requests of an investor, and the timeout of each, ms. */
const ATTEMPTS = 4
const PATIENCE = 700

/** A client that trades at the exchange, or invests through a router. @internal */
export class Trader implements ClientProcess<ClientAnswer, TraderInput> {
  private readonly exchange: LogCalls

  constructor(private readonly env: ClientEnv<NumberedRequest>) {
    this.exchange = new LogCalls(env, exchanges, { retry: [100, 150], timeout: 1_000 })
  }

  async invoke(input: TraderInput, id: number): Promise<void> {
    if (input.f === 'invest') return this.invest(input.router, input.investment)
    this.exchange.begin(id)
    const traded = await this.exchange.ask(
      input.f === 'order' ? { ...input, trader: this.env.id } : { ...input },
    )
    if (traded === undefined) this.env.info('the exchange did not answer')
    else this.env.ok(traded)
  }

  private async invest(node: NodeId, investment: Investment): Promise<void> {
    const router = remote<OrderRouter>(this.env, node, { timeout: PATIENCE })
    let result: Result<number>
    let attempts = 0
    do result = await router.invest(investment, Context.background(this.env))
    while (isUnknown(result) && ++attempts < ATTEMPTS)
    if (result.ok) this.env.ok(result.value)
    else this.env.info(result.code)
  }

  async receive(message: ClientAnswer, from: NodeId): Promise<void> {
    this.exchange.receive(message, from)
  }

  async timeout(name: string): Promise<void> {
    this.exchange.timeout(name)
  }
}

/** The average price of a share, cents. */
const AVERAGE_PRICE = 100

/**
 * Returns a workload of orders around the average price, some of which are cancelled. Investors pay more, and want more shares
 * than one order has.
 * @internal
 */
export function trading({ operations }: { readonly operations: number }): Workload {
  const draw = (name: string, offers: string[], random: RandomStream): TraderInput => {
    const chance = random.next()
    if (chance < 0.2 && offers.length > 0) return { f: 'cancel', order: random.pick(offers) }
    const side = random.chance(0.5) ? 'buy' : 'sell'
    const more = side === 'buy' ? 1 : -1
    if (chance < 0.45) {
      const shares = random.int(5, 40)
      const retail = random.chance(0.5)
      const investment = { name, side, price: AVERAGE_PRICE + 5 * more, shares, retail } as const
      return { f: 'invest', router: random.pick(routers), investment }
    }
    offers.push(name)
    const price = AVERAGE_PRICE + random.int(-4, 2) * more
    const shares = random.int(1, 15)
    return { f: 'order', order: name, side, price, shares, immediate: false }
  }
  return {
    draw({ client, random, duration }) {
      const offers: string[] = []
      return Array.from({ length: operations }, () => Math.round(duration * random.next()))
        .sort((a, b) => a - b)
        .map((at, n) => ({ at, input: draw(`${client}.${n}`, offers, random) }))
    },
    probe({ client, asked = 0 }): TraderInput {
      const name = `${client}.probe-${asked}`
      return {
        f: 'invest',
        router: routers[asked % routers.length],
        investment: { name, side: 'buy', price: AVERAGE_PRICE, shares: 1, retail: false },
      }
    },
  }
}
