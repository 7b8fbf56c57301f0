import { uniform, type Env, type NodeId, type ProcessFactory } from 'seedbed'
import { Journal, Outbox } from 'seedbed/protocols/journal'
import { Context, remote, Service } from 'seedbed/protocols/service'
import { finiteTime } from '../../protocols/common/number-limits.js'
import * as rule from '../../protocols/common/option-rules.js'
import { readyFactory } from '../../protocols/common/ready-factory.js'
import { type PaymentNotice, type PaymentProvider } from './payment-provider.js'

/** A request for one piece. If there is no answer, the customer repeats it with the same cart. @internal */

export interface SaleCart {
  readonly cart: string
  readonly customer: NodeId
}

/** A cart with the ID that a front end gives to its order. @internal */

export interface SaleOrder extends SaleCart {
  readonly order: string
}

/**
 * The state of an order.
 *
 * - `reserved`: a piece is reserved until the payment arrives or the reservation expires
 * - `sold`, `sold-late`: paid in time, or later while another piece was left
 * - `released`: not paid in time, or declined; the piece is for sale again
 * - `refunding`: paid later, when no piece was left; the money is refunded
 * - `sold-out`, `limit-reached`: nothing was reserved
 * @internal
 */

export type OrderState =
  | 'reserved'
  | 'sold'
  | 'sold-late'
  | 'released'
  | 'refunding'
  | 'sold-out'
  | 'limit-reached'

/** The number of pieces that a customer may have. @internal */

export const LIMIT = 2

/** Returns whether an order has a piece, sold or reserved. */
export const isHeldOrSold = ({ f }: { readonly f: OrderState }): boolean =>
  f === 'reserved' || f === 'sold' || f === 'sold-late'

/**
 * An entry in the journal of the stock: a new order with its first state, or a later state of an order. Refunds have a file of
 * their own.
 * @internal
 */
export type StockEntry = { readonly f: OrderState } & (SaleOrder | { readonly order: string })

/** An order in the memory of the stock. @internal */
export interface StockedOrder extends SaleOrder {
  f: OrderState
  /** The monotonic time of its arrival, ms. After a restart, reservations begin again with their full time. */
  readonly since: number
}

/** The number of pieces in each state. */
type Shelf = Record<'available' | 'reserved' | 'sold', number>

/** The move of a piece when an order enters a state. */
const moves: Partial<Record<OrderState, readonly [keyof Shelf, keyof Shelf]>> = {
  reserved: ['available', 'reserved'],
  sold: ['reserved', 'sold'],
  released: ['reserved', 'available'],
  'sold-late': ['available', 'sold'],
}

/** The interval at which it looks for expired reservations, ms. */
const PAUSE = 20

/** Options of the stock. @public */
export interface StockOptions {
  /** The number of pieces for sale. */
  readonly pieces: number
  /** The time for which a piece is reserved for a customer who has not paid, ms. */
  readonly hold: number
}

/** Keeps count of all pieces. Only this service decides who gets one. @public */
export class SaleStock extends Service {
  readonly shelf: Shelf
  readonly orders = new Map<string, StockedOrder>()
  private readonly journal = new Journal<StockEntry>(this.env.disk, 'stock', (entry) => this.apply(entry))
  private readonly provider = remote<PaymentProvider>(this.env, 'payments', { timeout: 60 })
  private readonly refunds = new Outbox<string>(this.env, 'refunds', async (order) => this.refund(order))

  constructor(
    env: Env,
    protected readonly options: StockOptions,
  ) {
    super(env, { concurrency: 4, queue: 10, serviceTime: uniform(2, 8) })
    this.shelf = { available: options.pieces, reserved: 0, sold: 0 }
  }

  async start(): Promise<void> {
    this.journal.open()
    for (const order of this.env.disk.recover<string>('refunds')) this.orders.get(order)!.f = 'refunding'
    await Promise.all([this.refunds.start(), this.expire()])
  }

  /** Reserves a piece if there is one. A repeated request returns the current state of the order. */
  async reserve(order: SaleOrder): Promise<OrderState> {
    if (!this.orders.has(order.order)) await this.decide(order)
    return this.orders.get(order.order)!.f
  }

  /** Checks and reserves in one step, so that no other request can take the piece in between. */
  protected decide(order: SaleOrder): void | Promise<void> {
    this.enter({ ...order, f: this.refusal(order) ?? 'reserved' })
  }

  protected refusal({ customer }: SaleOrder): 'limit-reached' | 'sold-out' | undefined {
    if (this.piecesOf(customer) >= LIMIT) return 'limit-reached'
    return this.shelf.available > 0 ? undefined : 'sold-out'
  }

  /** Returns the number of pieces that a customer has bought or reserved. */
  protected piecesOf(customer: string): number {
    const held = (order: StockedOrder) => order.customer === customer && isHeldOrSold(order)
    return [...this.orders.values()].filter(held).length
  }

  /** Handles the result of a payment. It may arrive late and more than once. */
  settle({ f, order }: PaymentNotice): void {
    const known = this.orders.get(order)!
    if (known.f === 'reserved') this.enter({ f: f === 'paid' ? 'sold' : 'released', order })
    else if (f === 'paid' && this.isLate(known)) this.settleLate(known)
  }

  protected isLate({ f }: StockedOrder): boolean {
    return f === 'released'
  }

  /** Sells another piece or refunds the money, because the reserved piece may be sold to another customer by now. */
  protected settleLate(order: StockedOrder): void {
    if (this.refusal(order) === undefined) return this.enter({ f: 'sold-late', order: order.order })
    this.refunds.put(order.order)
    order.f = 'refunding'
  }

  private async expire(): Promise<void> {
    for (;;) {
      const expired = [...this.orders.values()].filter((order) => this.isOpen(order) && this.isOver(order))
      for (const { order } of expired) this.enter({ f: 'released', order })
      await this.env.sleep(PAUSE)
    }
  }

  /** Returns whether the order has a reservation that can expire. */
  protected isOpen({ f }: StockedOrder): boolean {
    return f === 'reserved'
  }

  /** Returns whether the reservation has expired. */
  protected isOver({ since }: StockedOrder): boolean {
    return this.env.uptime() - since > this.options.hold
  }

  protected enter(entry: StockEntry): void {
    this.journal.commit(entry)
  }

  private apply(entry: StockEntry): void {
    const { f, order } = entry
    if ('cart' in entry) this.orders.set(order, { ...entry, since: this.env.uptime() })
    else this.orders.get(order)!.f = f
    const move = moves[f]
    if (move === undefined) return
    this.shelf[move[0]]--
    this.shelf[move[1]]++
  }

  private async refund(order: string): Promise<boolean> {
    return (await this.provider.refund(order, Context.background(this.env))).ok
  }
}

/** Creates the stock. @public */
export const stockServer = readyFactory(
  'stockServer',
  (options: StockOptions, stock: typeof SaleStock = SaleStock): ProcessFactory =>
    (env: Env) =>
      new stock(env, options),
  { options: { pieces: rule.required(rule.integer(0)), hold: rule.required(finiteTime) } },
)
