import { type Env, exponential, type Process, type ProcessFactory } from 'seedbed'
import { toMillis } from '../../src/engine/kernel/internal.js'
import { samplerOf } from 'seedbed/network'
import { countStart, Journal } from 'seedbed/protocols/journal'
import { ask } from '../service/remote.js'
import { positiveTime } from '../common/number-limits.js'
import { readyFactory } from '../common/ready-factory.js'
import type { CheckBack, EndTransaction, HalfMessage, LocalTransactionState } from './broker.js'
import type { Placed, PlaceOrder } from './database.js'

/** A committed local transaction. @internal */
export interface LocalTransaction {
  readonly transaction: string
  readonly order: string
}

/** Options of `transactionProducer`. Times in ms. @public */
export interface TransactionProducerOptions {
  /** The mean duration of a local transaction. The durations have an exponential distribution. Default: 20. */
  readonly transaction?: number
  /** The timeout for the answer to a half message. Default: 100. */
  readonly timeout?: number
}

/**
 * A service that sends half messages, named as in `TransactionMQProducer` of RocketMQ. It runs its local transaction after the broker has
 * stored the half message, and then reports the outcome.
 * @public
 */
export class TransactionProducer implements Process {
  protected readonly orders = new Set<string>()
  protected readonly committed = new Set<string>()
  /** Local transactions without an outcome. A crash aborts them. */
  protected readonly running = new Set<string>()
  protected readonly log: Journal<LocalTransaction>
  private life = 0
  private count = 0
  private readonly duration: (drawn: number) => number

  constructor(
    protected readonly env: Env,
    protected readonly options: Required<TransactionProducerOptions>,
  ) {
    this.log = new Journal(env.disk, 'orders', ({ transaction, order }) => {
      this.orders.add(order)
      this.committed.add(transaction)
    })
    this.duration = samplerOf(exponential(options.transaction))
  }

  start(): void {
    this.life = countStart(this.env.disk)
    this.log.open()
  }

  async serve(request: PlaceOrder): Promise<Placed> {
    const { order, immunity } = request
    const transaction = `${this.life}.${++this.count}`
    this.running.add(transaction)
    const half: HalfMessage = { type: 'half', transaction, order, immunity }
    const stored = await ask(this.env, 'broker', half, this.options.timeout)
    const state = stored === undefined ? 'rollback' : await this.executeLocalTransaction(transaction, request)
    this.running.delete(transaction)
    this.endTransaction(transaction, state)
    if (this.orders.has(order)) return { placed: order }
    if (request.declined) return { refused: order }
    throw new Error('the broker does not answer')
  }

  protected async executeLocalTransaction(
    transaction: string,
    { order, declined, takes }: PlaceOrder,
  ): Promise<LocalTransactionState> {
    const { env } = this
    await env.sleep(takes ?? toMillis(this.duration(env.random('transactions').next())))
    // The request may have arrived twice, in two transactions.
    if (declined || this.orders.has(order)) return 'rollback'
    this.log.commit({ transaction, order })
    return 'commit'
  }

  /** Reports the outcome once. If the report is lost, the broker asks. */
  protected endTransaction(transaction: string, state: LocalTransactionState): void {
    const end: EndTransaction = { type: 'end', transaction, state }
    this.env.send('broker', end)
  }

  receive({ transaction }: CheckBack): void {
    this.endTransaction(transaction, this.checkLocalTransaction(transaction))
  }

  /** Returns the state of a transaction for the broker. One without a record has aborted, unless it is still running. */
  protected checkLocalTransaction(transaction: string): LocalTransactionState {
    if (this.committed.has(transaction)) return 'commit'
    return this.running.has(transaction) ? 'unknown' : 'rollback'
  }
}

/**
 * Creates a service that sends half messages to `broker`.
 *
 * @example
 * ```ts
 * import { transactionProducer } from 'seedbed/protocols/outbox'
 * const orders = transactionProducer({ transaction: 50 })
 * ```
 * @public
 */
export const transactionProducer = readyFactory(
  'transactionProducer',
  (
    options: TransactionProducerOptions = {},
    producer: typeof TransactionProducer = TransactionProducer,
  ): ProcessFactory => {
    const filled = { transaction: 20, timeout: 100, ...options }
    return (env: Env) => new producer(env, filled)
  },
  { options: { transaction: positiveTime, timeout: positiveTime } },
)
