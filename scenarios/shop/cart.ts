import type { Env, Process } from 'seedbed'
import { Journal } from 'seedbed/protocols/journal'
import { SagaOrchestrator, type OrchestratedMessage, type SagaCourse } from 'seedbed/protocols/saga'
import { sagaSettings } from '../../protocols/saga/options.js'
import type { SagaStep } from '../../protocols/saga/messages.js'
import { TccCoordinator, type TccMessage, type TccTransaction } from 'seedbed/protocols/tcc'
import { tccSettings } from '../../protocols/tcc/options.js'
import type { Goods } from './goods.js'
import { partsOf, type CartRequest, type Checkout, type OrderPart } from './order.js'

/** The carts of all customers. A checkout turns a cart into an order and makes sure that all services agree on it. @internal */
export abstract class Cart implements Process<CartRequest> {
  readonly carts = new Map<string, Record<string, number>>()
  /** The contents of each order. */
  readonly checkouts = new Map<string, { readonly customer: string; readonly items: Goods }>()
  private readonly journal: Journal<CartRequest>
  private readonly added = new Set<string>()

  constructor(env: Env<any>) {
    this.journal = new Journal(env.disk, 'carts', (entry) => this.apply(entry))
  }

  async start(): Promise<void> {
    this.journal.open()
    await this.resume()
  }

  serve(request: CartRequest): true | Promise<Checkout> {
    return request.type === 'add' ? this.add(request) : this.checkOut(request)
  }

  private async checkOut(request: CartRequest & { readonly type: 'checkout' }): Promise<Checkout> {
    const { order, customer } = request
    if (!this.checkouts.has(order)) this.journal.commit(request)
    const { items } = this.checkouts.get(order)!
    if (Object.keys(items).length === 0) return 'empty'
    return (await this.place(order, partsOf(order, customer, items))) ? 'ordered' : 'refused'
  }

  /** Continues the orders that a crash has interrupted. */
  protected abstract resume(): Promise<void>

  /** Places an order. Returns true if all services have accepted it, and false if none has. */
  protected abstract place(order: string, parts: readonly OrderPart[]): Promise<boolean>

  private add(request: CartRequest & { readonly type: 'add' }): true {
    if (!this.added.has(request.request)) this.journal.commit(request)
    return true
  }

  /** Adds an article to a cart, or turns the cart into an order. */
  protected apply(entry: CartRequest): void {
    const { customer } = entry
    const cart = this.carts.get(customer) ?? {}
    if (entry.type === 'add') {
      this.added.add(entry.request)
      cart[entry.item] = (cart[entry.item] ?? 0) + 1
      this.carts.set(customer, cart)
    } else {
      this.checkouts.set(entry.order, { customer, items: cart })
      this.carts.delete(customer)
    }
  }
}

/** A cart whose orders are sagas. Goods and money can be returned until the order is entered in the book. @public */
export class SagaCart extends Cart {
  private readonly orchestrator: SagaOrchestrator

  constructor(env: Env<OrchestratedMessage>, orchestrator: typeof SagaOrchestrator = SagaOrchestrator) {
    super(env)
    this.orchestrator = new orchestrator(env, sagaSettings())
  }

  get sagas(): ReadonlyMap<string, SagaCourse> {
    return this.orchestrator.sagas
  }

  protected override resume(): Promise<void> {
    return this.orchestrator.start()
  }

  protected override async place(saga: string, parts: readonly OrderPart[]): Promise<boolean> {
    const steps = parts.map(({ participant, wants }, step): SagaStep => {
      return { participant, kind: step < parts.length - 1 ? 'compensatable' : 'pivot', action: wants }
    })
    return (await this.orchestrator.serve({ type: 'start', saga, steps })) === 'completed'
  }
}

/**
 * A cart whose orders are TCC transactions: goods, money and the entry in the book are reserved, then all are confirmed or all
 * cancelled.
 * @public
 */
export class TccCart extends Cart {
  private readonly coordinator: TccCoordinator

  constructor(env: Env<TccMessage>) {
    super(env)
    this.coordinator = new TccCoordinator(env, tccSettings())
  }

  get transactions(): ReadonlyMap<string, TccTransaction> {
    return this.coordinator.transactions
  }

  protected override resume(): Promise<void> {
    return this.coordinator.start()
  }

  protected override async place(transaction: string, branches: readonly OrderPart[]): Promise<boolean> {
    return (await this.coordinator.serve({ type: 'begin', transaction, branches })) === 'confirmed'
  }
}
