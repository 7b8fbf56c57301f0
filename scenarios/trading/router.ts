import type { ClientEnv, Env, NodeId, ProcessFactory } from 'seedbed'
import { countStart, Journal } from 'seedbed/protocols/journal'
import type { ClientAnswer, NumberedRequest } from 'seedbed/protocols/replicated-log'
import { LogCalls } from '../../protocols/replicated-log/client.js'
import { Service, type ServiceMessage } from 'seedbed/protocols/service'
import * as rule from '../../protocols/common/option-rules.js'
import { readyFactory } from '../../protocols/common/ready-factory.js'
import { exchanges, type Order, type Side } from './exchange.js'

/** The order of an investor. It is larger than one order to the exchange, which would move the price. @internal */
export interface Investment {
  readonly name: string
  readonly side: Side
  readonly price: number
  readonly shares: number
  /** Whether it may trade only with private investors. */
  readonly retail: boolean
}

/** The maximum number of shares of an order to the exchange. */
export const SLICE = 10

/** The maximum number of orders for one investment. */
export const ORDERS = 8

/** The pause after an order that did not trade completely, ms. */
const PAUSE = 20

/** An entry of a router's journal: an accepted investment, the result of one of its orders, or its end. @internal */
export type RouterEntry =
  | { readonly f: 'taken'; readonly investment: Investment }
  | { readonly f: 'traded'; readonly name: string; readonly shares: number }
  | { readonly f: 'ended'; readonly name: string }

/** The progress of an investment. @internal */
export interface Progress {
  readonly investment: Investment
  orders: number
  traded: number
  ended: boolean
}

/**
 * A server of the broker. It divides investments into small orders and sends them one after the other. It stops when the
 * investment is complete, or when its position has reached the cap.
 * @public
 */
export class OrderRouter extends Service {
  protected readonly investments = new Map<string, Progress>()
  private readonly journal = new Journal<RouterEntry>(this.env.disk, 'investments', (entry) =>
    this.apply(entry),
  )
  private readonly exchange = new LogCalls(this.env as ClientEnv<NumberedRequest>, exchanges, {
    retry: [100, 150],
    timeout: 600,
  })
  /** Investments are processed in the order of their arrival. */
  private readonly working = new Map<string, Promise<void>>()
  private last = Promise.resolve()

  constructor(
    env: Env,
    /** The number of shares by which its position may change, in both directions. */
    protected readonly cap: number,
  ) {
    super(env)
  }

  async start(): Promise<void> {
    this.exchange.begin(countStart(this.env.disk))
    this.journal.open()
    await this.resume()
  }

  /** Continues the investments that had not ended before a crash, because their investors may not ask again. */
  protected async resume(): Promise<void> {
    const begun = [...this.investments.values()].filter(({ ended }) => !ended)
    if (begun.length > 0) this.env.note('resumed')
    await Promise.all(begun.map((progress) => this.work(progress)))
  }

  /** Trades for an investor, and returns the number of traded shares at the end. A repeated request returns the same result. */
  async invest(investment: Investment): Promise<number> {
    const { name } = investment
    if (!this.investments.has(name)) this.journal.commit({ f: 'taken', investment })
    const progress = this.investments.get(name)!
    if (!progress.ended) await this.work(progress)
    return progress.traded
  }

  private work(progress: Progress): Promise<void> {
    const { name } = progress.investment
    const before = this.last
    const begun = this.working.get(name) ?? (this.last = before.then(() => this.trade(progress)))
    this.working.set(name, begun)
    return begun
  }

  private async trade(progress: Progress): Promise<void> {
    const { name, side, price } = progress.investment
    while (progress.orders < ORDERS) {
      const shares = Math.min(SLICE, this.wanted(progress), this.allowed(side))
      if (shares <= 0) break
      const order = this.orderOf(progress)
      const traded = await this.send({
        f: 'order',
        order,
        trader: this.env.id,
        side,
        price,
        shares,
        immediate: true,
      })
      this.journal.commit({ f: 'traded', name, shares: traded })
      if (traded < shares) await this.env.sleep(PAUSE)
    }
    this.journal.commit({ f: 'ended', name })
  }

  /** Returns the number of shares that are still to be traded. */
  protected wanted({ investment, traded }: Progress): number {
    return investment.shares - traded
  }

  /** Returns the number of shares that it may still trade on this side. */
  private allowed(side: Side): number {
    const shares = this.cap - (side === 'buy' ? this.position() : -this.position())
    if (shares <= 0) this.env.note('capped')
    return shares
  }

  /** Returns the change of its position since the start, in shares. */
  protected position(): number {
    let position = 0
    for (const { investment, traded } of this.investments.values())
      position += investment.side === 'buy' ? traded : -traded
    return position
  }

  /** Returns the ID of the next order. It is the same after a crash, so that the exchange recognizes a repeated order. */
  protected orderOf({ investment, orders }: Progress): string {
    return `${investment.name}/${orders + 1}`
  }

  private async send(order: Order): Promise<number> {
    let traded
    do traded = await this.exchange.ask({ ...order })
    while (traded === undefined)
    return traded as number
  }

  private apply(entry: RouterEntry): void {
    if (entry.f === 'taken') {
      const { investment } = entry
      this.investments.set(investment.name, { investment, orders: 0, traded: 0, ended: false })
      return
    }
    const progress = this.investments.get(entry.name)!
    if (entry.f === 'ended') progress.ended = true
    else {
      progress.orders++
      progress.traded += entry.shares
    }
  }

  override async receive(message: ServiceMessage | ClientAnswer, from: NodeId): Promise<void> {
    if ('serial' in message) this.exchange.receive(message, from)
    else await super.receive(message, from)
  }

  async timeout(name: string): Promise<void> {
    this.exchange.timeout(name)
  }
}

/** Creates the servers of the broker. @public */
export const orderRouter = readyFactory(
  'orderRouter',
  (
    { cap = Infinity }: { readonly cap?: number } = {},
    router: typeof OrderRouter = OrderRouter,
  ): ProcessFactory =>
    (env: Env) =>
      new router(env, cap),
  { options: { cap: rule.nonNegative } },
)

/**
 * The router of Knight Capital on the server that was not updated. In the new program a flag means "for private investors". In
 * the old one it starts an abandoned test, which buys high and sells low. The part that counted its trades had been moved, so the
 * test does not stop.
 */
export class OldRouter extends OrderRouter {
  protected override wanted(progress: Progress): number {
    return progress.investment.retail ? progress.investment.shares : super.wanted(progress)
  }
}
