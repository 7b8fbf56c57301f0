import { type Fields, keyOf } from './bson.js'
import { errorIn, isOk, type Mongod } from './mongod.js'
import { commandName, ENDS, WRITES } from './refusals.js'

/** A transaction that is open in the real server. */
export interface Transaction {
  readonly lsid: unknown
  readonly txnNumber: bigint
  /** The namespaces on which it holds locks. */
  readonly used: Set<string>
  /** The namespaces to which it has sent writes. */
  readonly written: Set<string>
  /** Its changes, for the note at its commit. */
  readonly changes: Set<string>
}

const WRITE_CONFLICT = 112

export const isInTransaction = (command: Fields): boolean => command.autocommit === false

/** Returns a further command of the transaction that a command may have started. */
export const continued = (command: Fields): Fields =>
  isInTransaction(command) ? { ...command, startTransaction: undefined, readConcern: undefined } : command

/** Follows the open transactions of the real server, to foresee which commands would wait for them. */
export class Transactions {
  /** The number of transactions that have ended. */
  ended = 0
  /** By session. */
  private readonly open = new Map<string, Transaction>()
  private trials = 0n

  /** @param own - the session for trials */
  constructor(
    private readonly mongod: Mongod,
    private readonly own: Fields,
  ) {}

  /** Returns the open transaction of a command. */
  of(command: Fields): Transaction | undefined {
    const found = isInTransaction(command) ? this.open.get(keyOf(command.lsid)) : undefined
    return found?.txnNumber === command.txnNumber ? found : undefined
  }

  /** Aborts an older transaction in the session of a command, as the server would. */
  supersede({ lsid, txnNumber }: Fields): void {
    const earlier = typeof txnNumber === 'bigint' ? this.open.get(keyOf(lsid)) : undefined
    if (earlier !== undefined && earlier.txnNumber < (txnNumber as bigint)) this.abort(earlier)
  }

  /** Takes note of a command that the server has answered. Returns the transaction that it has begun. */
  follow(command: Fields, reply: Fields, spaces: readonly string[]): Transaction | undefined {
    const { lsid, txnNumber, killSessions } = command
    if (Array.isArray(killSessions))
      for (const one of [...this.open.values()]) if (!this.isOpen(one)) this.forget(one)
    if (typeof txnNumber !== 'bigint') return undefined
    const begins = command.startTransaction === true && !this.open.has(keyOf(lsid))
    if (begins)
      this.open.set(keyOf(lsid), { lsid, txnNumber, used: new Set(), written: new Set(), changes: new Set() })
    const transaction = this.of(command)
    if (transaction === undefined) return undefined
    const name = commandName(command)
    for (const ns of spaces) transaction.used.add(ns)
    if (WRITES.has(name)) for (const ns of spaces) transaction.written.add(ns)
    const error = errorIn(reply) ?? (reply.nErrors ? reply : undefined)
    // Most errors abort the transaction, but not all.
    const hasEnded =
      error === undefined ? ENDS.has(name) : error.code === WRITE_CONFLICT || !this.isOpen(transaction)
    if (hasEnded) this.forget(transaction)
    return begins && !hasEnded ? transaction : undefined
  }

  /** Returns whether a transaction holds a lock on a collection. A namespace that ends with its dot means all collections of a database. */
  lock(ns: string): boolean {
    const fits = (used: string): boolean => used === ns || (ns.endsWith('.') && used.startsWith(ns))
    return [...this.open.values()].some(({ used }) => [...used].some(fits))
  }

  haveWritten(spaces: readonly string[]): boolean {
    return [...this.open.values()].some(({ written }) => spaces.some((ns) => written.has(ns)))
  }

  /** Tries a write in a transaction that is thrown away. There, a conflict is an error instead of a wait. */
  conflictWith(write: Fields): boolean {
    const own = { lsid: this.own, txnNumber: ++this.trials, autocommit: false }
    const outside = { writeConcern: undefined, readConcern: undefined, stmtIds: undefined }
    const reply = this.mongod.ask({ ...write, ...outside, ...own, startTransaction: true })
    if (errorIn(reply)?.code === WRITE_CONFLICT) return true
    this.mongod.ask({ abortTransaction: 1, ...own, $db: 'admin' })
    return false
  }

  /** Does nothing if the transaction has ended. */
  abort(transaction: Transaction): void {
    const { lsid, txnNumber } = transaction
    if (this.open.get(keyOf(lsid)) !== transaction) return
    this.mongod.ask({ abortTransaction: 1, lsid, txnNumber, autocommit: false, $db: 'admin' })
    this.forget(transaction)
  }

  abortAll(): void {
    for (const transaction of [...this.open.values()]) this.abort(transaction)
  }

  private isOpen({ lsid, txnNumber }: Transaction): boolean {
    return isOk(this.mongod.ask({ find: 'none', lsid, txnNumber, autocommit: false, $db: '_seedbed' }))
  }

  private forget({ lsid }: Transaction): void {
    this.open.delete(keyOf(lsid))
    this.ended++
  }
}
