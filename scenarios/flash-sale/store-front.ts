import type { Env, NodeId, ProcessFactory } from 'seedbed'
import { remote, Service, type Context, type Result } from 'seedbed/protocols/service'
import { readyFactory } from '../../protocols/common/ready-factory.js'
import type { PaymentProvider } from './payment-provider.js'
import type { OrderState, SaleCart, SaleOrder } from './stock.js'
import type { SaleStock } from './stock.js'

/** The IDs of the front ends. @internal */
export const fronts: readonly NodeId[] = ['front-1', 'front-2', 'front-3']

/** Reserves a piece, then requests the payment. It keeps no state, so any other front end can continue an order. @public */
export class StoreFront extends Service {
  protected readonly stock = remote<SaleStock>(this.env, 'stock', { timeout: 100 })
  private readonly provider = remote<PaymentProvider>(this.env, 'payments', { timeout: 200 })

  constructor(env: Env) {
    super(env, { concurrency: 4, queue: 4 })
  }

  async buy(cart: SaleCart, context: Context): Promise<Result<OrderState>> {
    const order = { ...cart, order: this.orderOf(cart) }
    const reserved = await this.stock.reserve(order, context)
    if (!reserved.ok || reserved.value !== 'reserved') return reserved
    const paid = await this.provider.pay(order.order, context)
    return paid.ok ? this.confirm(order, context) : paid
  }

  /** Returns the ID of the order. A repeated cart is the same order. */
  protected orderOf({ cart }: SaleCart): string {
    return cart
  }

  /** Asks the stock for the final state, because the payment may have come too late. */
  protected async confirm(order: SaleOrder, context: Context): Promise<Result<OrderState>> {
    return this.stock.reserve(order, context)
  }
}

/** Creates front ends. @public */
export const frontServer = readyFactory(
  'frontServer',
  (_options?: object, front: typeof StoreFront = StoreFront): ProcessFactory =>
    (env: Env) =>
      new front(env),
  { options: {} },
)
