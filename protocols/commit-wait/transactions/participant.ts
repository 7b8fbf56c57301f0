import type { Env, NodeId } from 'seedbed'
import type {
  CommitTimestamp,
  Locked,
  LockRequest,
  PrepareRequest,
  ReleaseLocks,
  TransactionBranch,
  TransactionDecision,
  TransactionRequest,
  Writes,
} from './messages.js'
import { WriteAheadLog } from '../../atomic-commit/write-ahead-log.js'
import { ask } from '../../service/remote.js'
import type { Json } from 'seedbed/protocols/state-machines'
import {
  type CommitWaitOptions,
  commitWaitSettings,
  TimestampServer,
  COMMIT_WAIT_RULES,
} from '../timestamp-server.js'
import type * as rule from '../../common/option-rules.js'
import { positiveTime } from '../../common/number-limits.js'
import { WoundWaitLocks } from './wound-wait-locks.js'

/** Options of `commitWaitTransactions`. Times in ms. @public */
export interface CommitWaitTransactionsOptions extends CommitWaitOptions {
  /** How long a transaction may hold or await locks without a request to commit. Then it is aborted. Default: 300. */
  readonly abandonAfter?: number
  /** How long a coordinator waits for participants to prepare before it aborts. Default: 120. */
  readonly patience?: number
  /** How long a prepared participant waits for the outcome before each question to the coordinator. Default: 150. */
  readonly inquiry?: number
}

export const TRANSACTIONS_RULES: rule.OptionRules<CommitWaitTransactionsOptions> = {
  ...COMMIT_WAIT_RULES,
  abandonAfter: positiveTime,
  patience: positiveTime,
  inquiry: positiveTime,
}

/** Options with every default filled in. @internal */
export type CommitWaitTransactionsSettings = Required<CommitWaitTransactionsOptions>

/** Fills in the defaults. */
export function transactionsSettings(options: CommitWaitTransactionsOptions): CommitWaitTransactionsSettings {
  return { abandonAfter: 300, patience: 120, inquiry: 150, ...commitWaitSettings(options) }
}

/** The promise of a participant to follow the decision of its coordinator. @internal */
export interface PreparedRecord {
  readonly type: 'prepared'
  readonly transaction: string
  readonly coordinator: NodeId
  /** The lower limit for the timestamp of the commit. */
  readonly timestamp: number
  readonly keys: readonly string[]
  readonly writes: Writes
}

/** The committed writes of a transaction on this server. At the coordinator, this record is the decision to commit. @internal */
export interface CommittedRecord {
  readonly type: 'committed'
  readonly transaction: string
  readonly timestamp: number
  readonly writes: Writes
}

/** The records on the disk of a server, in the file `transactions`. @internal */
export type TransactionRecord =
  | PreparedRecord
  | CommittedRecord
  | { readonly type: 'aborted'; readonly transaction: string }

/** The name of the file with the log. */
export const TRANSACTIONS = 'transactions'

/** The writes of a prepared transaction, which are not visible yet. */
interface Hidden {
  readonly writes: Writes
  readonly ended: () => void
}

/**
 * A server as a participant of transactions over several keys (J. C. Corbett et al., 2012, §4.2.1). It keeps the locks of its
 * keys, prepares with a timestamp, and is blocked until it knows the outcome.
 * @internal
 */
export abstract class TimestampParticipant extends TimestampServer<TransactionRequest> {
  protected readonly log: WriteAheadLog<TransactionRecord>
  protected readonly locks = new WoundWaitLocks()
  /** The transactions that are prepared here without a known outcome. */
  protected readonly inDoubt = new Map<string, PreparedRecord>()
  private readonly hidden = new Map<string, Hidden>()

  constructor(
    env: Env,
    protected override readonly settings: CommitWaitTransactionsSettings,
  ) {
    super(env, settings)
    this.log = new WriteAheadLog(env.disk, TRANSACTIONS)
  }

  protected override recover(): void {
    this.log.open((record) => this.redo(record))
    for (const { transaction, keys } of this.inDoubt.values()) {
      this.restoreLocks(transaction, keys)
      this.env.setTimer(transaction, 0)
    }
  }

  protected redo(record: TransactionRecord): void {
    if (record.type === 'prepared') this.becomePrepared(record)
    else this.end(record.transaction, record.type === 'committed' ? record : null)
  }

  /** Restores the locks of a prepared transaction, which keeps them until its end, even after a crash. */
  protected restoreLocks(transaction: string, keys: readonly string[]): void {
    this.locks.restore(transaction, keys)
  }

  // Before the transaction commits.

  protected async lock({ transaction, age, keys }: LockRequest): Promise<Locked | null> {
    this.env.setTimer(transaction, this.settings.abandonAfter)
    if (!(await this.locks.acquire({ transaction, age }, keys))) return null
    const values = keys.map((key): [string, Json] => [key, this.versions.at(key, Infinity)?.value ?? null])
    return { life: this.log.life, values: Object.fromEntries(values) }
  }

  /**
   * Returns whether the transaction still has the locks under which it has read. If so, no other transaction can take them from
   * now on.
   */
  protected keepLocks(transaction: string, { life }: TransactionBranch): boolean {
    const kept = life === this.log.life && this.locks.prepare(transaction)
    if (kept) this.env.cancelTimer(transaction)
    else this.env.note('locks-lost', { transaction })
    return kept
  }

  protected prepare(request: PrepareRequest, coordinator: NodeId): CommitTimestamp {
    const { transaction, writes } = request
    const known = this.inDoubt.get(transaction)
    if (known !== undefined) return known.timestamp
    if (!this.keepLocks(transaction, request)) return null
    const keys = this.locks.keysOf(transaction)
    const timestamp = this.newTimestamp()
    const record: PreparedRecord = { type: 'prepared', transaction, coordinator, timestamp, keys, writes }
    this.forcePrepared(record)
    this.becomePrepared(record)
    this.env.setTimer(transaction, this.settings.inquiry)
    return timestamp
  }

  /** Writes the prepare record to disk, because the promise must survive a crash. */
  protected forcePrepared(record: PreparedRecord): void {
    this.log.force(record)
  }

  private becomePrepared(record: PreparedRecord): void {
    this.inDoubt.set(record.transaction, record)
    this.hide(record)
  }

  /** Makes snapshot reads at this timestamp or a greater one wait from now on. */
  protected hide({ transaction, timestamp, writes }: Omit<CommittedRecord, 'type'>): void {
    let ended = () => {}
    const visible = new Promise<void>((resolve) => (ended = resolve))
    for (const key of Object.keys(writes)) this.prepared.set(key, { timestamp, visible })
    this.hidden.set(transaction, { writes, ended })
  }

  // When it has ended.

  /** Handles a message. It is async, because it lets snapshot reads and other transactions continue. */
  async receive(message: TransactionDecision | ReleaseLocks): Promise<void> {
    if (message.type === 'decision') this.learn(message)
    else this.locks.abandon(message.transaction)
  }

  /**
   * Handles the timeout of a transaction. Without a prepare record it has been abandoned by its client. Otherwise the participant
   * asks for the outcome repeatedly.
   */
  async timeout(transaction: string): Promise<void> {
    const prepared = this.inDoubt.get(transaction)
    if (prepared === undefined) return void this.locks.abandon(transaction)
    this.env.note('in-doubt', { transaction })
    this.env.setTimer(transaction, this.settings.inquiry)
    const query = { type: 'outcome', transaction }
    const timestamp = await ask<CommitTimestamp>(this.env, prepared.coordinator, query, this.settings.inquiry)
    if (timestamp !== undefined) this.learn({ type: 'decision', transaction, timestamp })
  }

  protected learn({ transaction, timestamp }: TransactionDecision): void {
    const prepared = this.inDoubt.get(transaction)
    if (prepared === undefined) return void this.locks.abandon(transaction)
    this.env.cancelTimer(transaction)
    if (timestamp === null) {
      this.log.write({ type: 'aborted', transaction })
      return this.end(transaction, null)
    }
    const { writes } = prepared
    const committed: CommittedRecord = { type: 'committed', transaction, timestamp, writes }
    this.log.force(committed)
    this.end(transaction, committed)
  }

  /** Makes the writes visible and releases the locks. */
  protected end(transaction: string, committed: CommittedRecord | null): void {
    if (committed !== null) this.show(committed)
    const hidden = this.hidden.get(transaction)
    if (hidden !== undefined) {
      for (const key of Object.keys(hidden.writes)) this.prepared.delete(key)
      hidden.ended()
    }
    this.hidden.delete(transaction)
    this.inDoubt.delete(transaction)
    this.locks.release(transaction)
  }

  private show({ transaction, timestamp, writes }: CommittedRecord): void {
    // The clock of the coordinator may be ahead of this one. The next transaction on these keys still needs a greater timestamp.
    this.promised = Math.max(this.promised, timestamp)
    for (const [key, value] of Object.entries(writes))
      this.versions.show(this.versions.next({ f: 'put', key, value }, transaction, timestamp))
  }
}
