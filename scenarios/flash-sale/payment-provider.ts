import type { Env, ProcessFactory } from 'seedbed'
import { Journal, Outbox } from 'seedbed/protocols/journal'
import { Context, failure, type Failure, remote, Service } from 'seedbed/protocols/service'
import { readyFactory } from '../../protocols/common/ready-factory.js'

/** The result of a payment. @internal */
export interface PaymentNotice {
  readonly f: 'paid' | 'declined'
  readonly order: string
}

/** Receives the results of payments. The provider knows nothing else about the shop. */
interface PaymentListener extends Service {
  settle(notice: PaymentNotice): void
}

/**
 * An external payment service. A payment may take longer than the timeout of the request, so the provider also sends its result
 * as a notice, and repeats this until it is confirmed.
 * @public
 */
export class PaymentProvider extends Service {
  private readonly stock = remote<PaymentListener>(this.env, 'stock', { timeout: 60 })
  private readonly notices = new Outbox<PaymentNotice>(this.env, 'payments', async (it) => this.send(it))
  /** By order, so that a repeated request does not pay again. */
  private readonly payments = new Map<string, Promise<PaymentNotice>>()
  private readonly refunded = new Set<string>()
  private readonly refunds = new Journal<{ readonly f: 'refunded'; readonly order: string }>(
    this.env.disk,
    'refunded',
    ({ order }) => this.refunded.add(order),
  )

  start(): Promise<void> {
    for (const notice of this.env.disk.recover<PaymentNotice>('payments'))
      this.payments.set(notice.order, Promise.resolve(notice))
    this.refunds.open()
    return this.notices.start()
  }

  async pay(order: string): Promise<'paid' | Failure> {
    const payment = this.paymentOf(order) ?? this.work(order)
    this.payments.set(order, payment)
    return (await payment).f === 'paid' ? 'paid' : failure('failed', 'declined')
  }

  /** Returns the payment for an order that has been asked for before. */
  protected paymentOf(order: string): Promise<PaymentNotice> | undefined {
    return this.payments.get(order)
  }

  refund(order: string): void {
    if (!this.refunded.has(order)) this.refunds.commit({ f: 'refunded', order })
  }

  private async work(order: string): Promise<PaymentNotice> {
    const random = this.env.random('work')
    // One payment in five may take much longer.
    await this.env.sleep(random.between(10, random.chance(0.2) ? 800 : 60))
    const notice: PaymentNotice = { f: random.chance(0.1) ? 'declined' : 'paid', order }
    this.notices.put(notice)
    return notice
  }

  private async send(notice: PaymentNotice): Promise<boolean> {
    return (await this.stock.settle(notice, Context.background(this.env))).ok
  }
}

/** Creates the payment provider. @public */
export const paymentServer = readyFactory(
  'paymentServer',
  (_options?: object, provider: typeof PaymentProvider = PaymentProvider): ProcessFactory =>
    (env: Env) =>
      new provider(env),
  { options: {} },
)
