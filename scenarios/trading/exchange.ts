import type { Json, StateMachine } from 'seedbed/protocols/state-machines'
import type { Env, ProcessFactory } from 'seedbed'
import { createProcess } from 'seedbed/kernel'
import { raft } from 'seedbed/protocols/raft'
import { amongMembers } from '../../protocols/replicated-log/client.js'
import { readyFactory } from '../../protocols/common/ready-factory.js'

/** The side of an order. @internal */
export type Side = 'buy' | 'sell'

/** An order with a price limit. @internal */
export interface Order {
  readonly f: 'order'
  /** The ID of the order. Copies with the same ID count once. */
  readonly order: string
  readonly trader: string
  readonly side: Side
  /** The highest price of a buyer or the lowest price of a seller, cents per share. */
  readonly price: number
  readonly shares: number
  /** Whether the part that does not trade at once is cancelled. Otherwise it waits in the book. */
  readonly immediate: boolean
}

/** Removes the rest of a waiting order from the book. @internal */
export interface Cancel {
  readonly f: 'cancel'
  readonly order: string
}

/** A command to the exchange. @public */
export type ExchangeCommand = Order | Cancel

/** An entry of the public record. A trade has the price of the waiting order. @internal */
export type TapeEntry =
  | Order
  | Cancel
  | {
      readonly f: 'trade'
      readonly waiting: string
      readonly incoming: string
      readonly price: number
      readonly shares: number
    }

/** An order that waits in the book, with the number of shares that have not traded. @internal */
export interface OpenOrder extends Order {
  readonly left: number
}

/** The shares and the money that a trader has gained since the start. Losses are negative. @internal */
export interface Holding {
  readonly shares: number
  readonly cash: number
}

/**
 * An order book as the state machine of a replicated log. The answer to each command is the number of traded shares of its order.
 * @public
 */
export class Exchange implements StateMachine<ExchangeCommand, number> {
  tape: TapeEntry[] = []
  holdings = new Map<string, Holding>()
  /** The oldest order comes first. */
  protected open = new Map<string, OpenOrder>()
  /** The number of traded shares of each order. */
  protected traded = new Map<string, number>()

  apply(command: ExchangeCommand): number {
    if (command.f === 'cancel') this.cancel(command)
    else if (!this.isKnown(command)) this.take(command)
    return this.traded.get(command.order) ?? 0
  }

  protected isKnown({ order }: Order): boolean {
    return this.traded.has(order)
  }

  private take(order: Order): void {
    this.tape.push(order)
    this.traded.set(order.order, 0)
    let { shares: left } = order
    for (let best = this.bestFor(order); left > 0 && best !== undefined; best = this.bestFor(order)) {
      const shares = Math.min(left, best.left)
      this.trade(best, order, shares)
      left -= shares
    }
    if (left === 0) return
    if (order.immediate) this.tape.push({ f: 'cancel', order: order.order })
    else this.open.set(order.order, { ...order, left })
  }

  /** Returns the waiting order with the best price, and of equal prices the oldest. */
  private bestFor(order: Order): OpenOrder | undefined {
    let best: OpenOrder | undefined
    for (const waiting of this.open.values())
      if (this.match(order, waiting) && (best === undefined || this.comesBefore(waiting, best)))
        best = waiting
    return best
  }

  protected match(order: Order, waiting: Order): boolean {
    return order.side !== waiting.side && advantage(order, waiting.price) >= 0
  }

  /** Returns whether an order comes before an older one. */
  protected comesBefore(younger: Order, older: Order): boolean {
    return advantage(younger, older.price) > 0
  }

  private trade(waiting: OpenOrder, incoming: Order, shares: number): void {
    const { price } = waiting
    this.tape.push({ f: 'trade', waiting: waiting.order, incoming: incoming.order, price, shares })
    const left = waiting.left - shares
    if (left > 0) this.open.set(waiting.order, { ...waiting, left })
    else this.open.delete(waiting.order)
    for (const order of [waiting, incoming]) {
      this.traded.set(order.order, this.traded.get(order.order)! + shares)
      this.settle(order, price, shares)
    }
  }

  protected settle({ trader, side }: Order, price: number, shares: number): void {
    const holding = this.holdings.get(trader) ?? { shares: 0, cash: 0 }
    const bought = side === 'buy' ? shares : -shares
    this.holdings.set(trader, { shares: holding.shares + bought, cash: holding.cash - bought * price })
  }

  protected cancel({ order }: Cancel): void {
    if (this.open.delete(order)) this.tape.push({ f: 'cancel', order })
  }

  snapshot(): Json {
    const { tape, holdings, open, traded } = this
    return JSON.parse(JSON.stringify([tape, [...holdings], [...open], [...traded]])) as Json
  }

  restore(snapshot: Json): void {
    const [tape, holdings, open, traded] = snapshot as unknown as Snapshot
    this.tape = [...tape]
    this.holdings = new Map(holdings)
    this.open = new Map(open)
    this.traded = new Map(traded)
  }
}

type Snapshot = readonly [
  readonly TapeEntry[],
  readonly [string, Holding][],
  readonly [string, OpenOrder][],
  readonly [string, number][],
]

/** Returns by how much a price is better than the limit of an order, cents. */
export function advantage({ side, price: limit }: Pick<Order, 'side' | 'price'>, price: number): number {
  return side === 'buy' ? limit - price : price - limit
}

/** The servers of the exchange. They replicate one log. @internal */
export const exchanges: readonly string[] = ['exchange-1', 'exchange-2', 'exchange-3']

/** Creates the servers of the exchange. @public */
export const exchangeServer = readyFactory(
  'exchangeServer',
  (_options?: object, exchange: typeof Exchange = Exchange): ProcessFactory => {
    // A snapshot fits in one chunk, so a server that was down for some time receives the whole exchange at once.
    const server = raft({
      stateMachine: () => new exchange(),
      snapshotThreshold: 30,
      snapshotChunk: 1_000_000,
    })
    return (env: Env) => createProcess(server, amongMembers(env, exchanges))
  },
  { options: {} },
)

/** The servers of the broker. @internal */
export const routers: readonly string[] = ['router-1', 'router-2', 'router-3']

/** Returns the same process for each of these nodes. */
export const onAll = (nodes: readonly string[], process: ProcessFactory): Record<string, ProcessFactory> =>
  Object.fromEntries(nodes.map((node) => [node, process]))
