import type { Env, Process, ProcessFactory } from 'seedbed'
import { Journal, Outbox } from 'seedbed/protocols/journal'
import { ask } from '../service/remote.js'
import { positiveTime, timeOrInfinity } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'
import type { OrderPlaced } from './inbox.js'

/** The outcome of a local transaction, as far as the producer knows it. @internal */
export type LocalTransactionState = 'commit' | 'rollback' | 'unknown'

/** A message that consumers receive only after its transaction has committed. @internal */
export interface HalfMessage {
  readonly type: 'half'
  readonly transaction: string
  readonly order: string
  /** The age at which the broker may ask back, ms. Default: that of the broker. */
  readonly immunity?: number
}

/** Reports the outcome of a transaction to the broker. @internal */
export interface EndTransaction {
  readonly type: 'end'
  readonly transaction: string
  readonly state: LocalTransactionState
}

/** Asks the producer for the outcome of a transaction. @internal */
export interface CheckBack {
  readonly type: 'check'
  readonly transaction: string
}

/** An entry of the broker's log. @internal */
export type BrokerEntry =
  | HalfMessage
  | { readonly type: 'checked'; readonly transaction: string }
  | {
      readonly type: 'ended'
      readonly transaction: string
      readonly state: 'commit' | 'rollback' | 'discarded'
    }

/** A half message whose transaction has no known outcome. @internal */
export interface OpenHalf {
  readonly half: HalfMessage
  /** The time when it was stored, or when the broker last started, by the broker's uptime. */
  readonly since: number
  checks: number
}

/** Options of `transactionBroker`. The defaults are those of RocketMQ (`BrokerConfig.java`). Times in ms. @public */
export interface TransactionBrokerOptions {
  /** The age at which the broker may ask for the outcome (`transactionTimeOut`). Default: 6000. */
  readonly transactionTimeout?: number
  /** The interval of check-backs (`transactionCheckInterval`). Default: 30000. */
  readonly checkInterval?: number
  /** The number of check-backs after which a half message is discarded (`transactionCheckMax`). Default: 15. */
  readonly checkMax?: number
}

/** The pause before a committed message is delivered again, ms. */
const PAUSE = 500

/**
 * A broker that stores half messages, and delivers them to `shipping` after their transactions have committed. If it does not learn an
 * outcome, it asks `orders`.
 * @public
 */
export class TransactionBroker implements Process {
  protected readonly halves = new Map<string, OpenHalf>()
  protected readonly log: Journal<BrokerEntry>
  protected readonly committed: Outbox<OrderPlaced>

  constructor(
    protected readonly env: Env,
    protected readonly options: Required<TransactionBrokerOptions>,
  ) {
    this.log = new Journal(env.disk, 'halves', (entry) => this.apply(entry))
    const deliver = async (message: OrderPlaced): Promise<boolean> =>
      (await ask(env, 'shipping', message, PAUSE)) === 'taken'
    this.committed = new Outbox(env, 'committed', deliver, PAUSE)
  }

  start(): Promise<void> {
    this.log.open()
    this.env.setTimer('check', this.options.checkInterval)
    return this.committed.start()
  }

  /** Stores a half message. After the answer, the producer may begin its local transaction. */
  serve(half: HalfMessage): 'stored' {
    this.log.commit(half)
    return 'stored'
  }

  receive({ transaction, state }: EndTransaction): void {
    const open = this.halves.get(transaction)
    // A repeated report changes nothing.
    if (open !== undefined && state !== 'unknown') this.endTransaction(open.half, state)
  }

  protected endTransaction({ transaction, order }: HalfMessage, state: 'commit' | 'rollback'): void {
    // A crash between these two steps leads to another check-back, and to a second delivery.
    if (state === 'commit') this.committed.put({ message: transaction, order })
    this.log.commit({ type: 'ended', transaction, state })
  }

  timeout(): void {
    this.env.setTimer('check', this.options.checkInterval)
    for (const open of [...this.halves.values()]) this.check(open)
  }

  protected check(open: OpenHalf): void {
    if (this.isImmune(open) || this.discardsOrCounts(open)) return
    const check: CheckBack = { type: 'check', transaction: open.half.transaction }
    this.env.send('orders', check)
  }

  /** Returns whether a half message is so young that its transaction may still be running. */
  protected isImmune({ half, since }: OpenHalf): boolean {
    return this.env.uptime() - since < (half.immunity ?? this.options.transactionTimeout)
  }

  /** Counts a check-back, or discards the half message if there were enough. Returns whether it was discarded. */
  protected discardsOrCounts({ half: { transaction }, checks }: OpenHalf): boolean {
    const isOver = checks >= this.options.checkMax
    this.log.commit(
      isOver ? { type: 'ended', transaction, state: 'discarded' } : { type: 'checked', transaction },
    )
    return isOver
  }

  private apply(entry: BrokerEntry): void {
    const { transaction } = entry
    if (entry.type === 'half')
      this.halves.set(transaction, { half: entry, since: this.env.uptime(), checks: 0 })
    else if (entry.type === 'ended') this.halves.delete(transaction)
    else this.halves.get(transaction)!.checks++
  }
}

/**
 * Creates a broker for half messages.
 *
 * @example
 * ```ts
 * import { transactionBroker } from 'seedbed/protocols/outbox'
 * const broker = transactionBroker({ checkInterval: 10_000 })
 * ```
 * @public
 */
export const transactionBroker = readyFactory(
  'transactionBroker',
  (
    options: TransactionBrokerOptions = {},
    broker: typeof TransactionBroker = TransactionBroker,
  ): ProcessFactory => {
    const filled = { transactionTimeout: 6_000, checkInterval: 30_000, checkMax: 15, ...options }
    return (env: Env) => new broker(env, filled)
  },
  {
    options: {
      transactionTimeout: timeOrInfinity,
      checkInterval: positiveTime,
      checkMax: rule.integer(0),
    },
  },
)
