import type { Env, NodeId, Process, ProcessFactory } from 'seedbed'
import { ask } from '../service/remote.js'
import { positiveTime } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'
import type { AddAnswer, BookieRequest, LedgerEntry, ReadAnswer } from './bookie.js'
import type { MetadataRequest } from './ledger-metadata.js'

/** Requests that a value is appended to the log, which consists of all ledgers. @internal */
export interface Append {
  readonly value: string
  /** Whether the writer must take over the log if another writer has fenced it. */
  readonly takeOver: boolean
}

/** The answer to an `Append`: the position of a confirmed value. After `fenced`, it is unknown whether the value is in the log. @internal */
export type Appended = { readonly ledger: number; readonly entry: number } | 'fenced'

/** Options of `ledgerWriter`. @public */
export interface LedgerWriterOptions {
  /** The names of the bookies. Each entry goes to all of them: their number is the write quorum. */
  readonly bookies: readonly NodeId[]
  /** The number of bookies that must store an entry before it is confirmed. */
  readonly ackQuorum: number
  /** The timeout of a request, ms. Default: 100. */
  readonly timeout?: number
}

/** The ledger of a writer. */
interface OwnLedger {
  readonly id: number
  length: number
  /** The last confirmed entry. */
  confirmed: number
  /** Whether all entries so far are stored. */
  stored: Promise<boolean>
}

/**
 * Writes a log to ledgers, as described in `protocol.md` of BookKeeper. Only one writer may write to a ledger. Another writer that takes over
 * fences and closes the ledger, and creates the next one.
 * @public
 */
export class LedgerWriter implements Process<Append> {
  protected ledger: OwnLedger | null = null
  private isFenced = false
  private opening: Promise<OwnLedger> | null = null

  constructor(
    protected readonly env: Env,
    protected readonly options: Required<LedgerWriterOptions>,
  ) {}

  async serve({ value, takeOver }: Append): Promise<Appended> {
    if (this.ledger === null && this.isFenced && !takeOver) return 'fenced'
    return this.append(this.ledger ?? (await (this.opening ??= this.open())), value)
  }

  protected async append(ledger: OwnLedger, value: string): Promise<Appended> {
    const entry = ledger.length++
    const added = { ledger: ledger.id, entry, value, confirmed: ledger.confirmed }
    // An entry is confirmed after all earlier ones.
    const stored = Promise.all([ledger.stored, this.add(added, false)])
    ledger.stored = stored.then((each) => each.every((one) => one))
    if (await ledger.stored) {
      ledger.confirmed = entry
      return { ledger: ledger.id, entry }
    }
    if (this.ledger === ledger) this.ledger = null
    this.isFenced = true
    return 'fenced'
  }

  /** Closes all open ledgers, and creates another one. */
  protected async open(): Promise<OwnLedger> {
    for (;;) {
      const ledgers = await this.change<readonly (number | null)[]>({ type: 'ledgers' })
      for (const [ledger, last] of ledgers.entries()) if (last === null) await this.recover(ledger)
      const id = ledgers.length
      if (!(await this.change<boolean>({ type: 'create', ledger: id }))) continue
      this.opening = null
      return (this.ledger = { id, length: 0, confirmed: -1, stored: Promise.resolve(true) })
    }
  }

  /** Finds the last entry of a ledger that may have been confirmed, and closes the ledger there. */
  protected async recover(ledger: number): Promise<void> {
    const fence: BookieRequest = { type: 'fence', ledger }
    let last = await this.collect<number, number>(fence, (confirmed) =>
      confirmed.length >= this.enoughToBlock ? Math.max(...confirmed) : undefined,
    )
    for (;;) {
      const found = await this.collect(
        this.recoveryRead(ledger, last + 1),
        (answers: readonly ReadAnswer[]) => {
          const answer = answers.find((one) => one.found !== null)
          return answer?.found ?? (answers.length >= this.enoughToBlock ? null : undefined)
        },
      )
      if (found === null) break
      await this.add(found, true)
      last++
    }
    await this.change({ type: 'close', ledger, last })
  }

  /** The number of bookies without which no ack quorum is left. */
  protected get enoughToBlock(): number {
    return this.options.bookies.length - this.options.ackQuorum + 1
  }

  /** Returns the request for an entry in a recovery. It also fences, because the fencing request may have been lost. */
  protected recoveryRead(ledger: number, entry: number): BookieRequest {
    return { type: 'read', ledger, entry, fence: true }
  }

  /** Stores an entry on an ack quorum. Returns false if the ledger is fenced. */
  protected add(added: LedgerEntry, isRecovery: boolean): Promise<boolean> {
    return this.collect({ type: 'add', added, isRecovery }, (answers: readonly AddAnswer[]) => {
      if (answers.includes('fenced')) return false
      return answers.length >= this.options.ackQuorum ? true : undefined
    })
  }

  /** Sends a request to all bookies, and repeats it until their answers lead to a decision. */
  private collect<A, D>(
    request: BookieRequest,
    decide: (answers: readonly A[]) => D | undefined,
  ): Promise<D> {
    const answers: A[] = []
    return new Promise((resolve, reject) => {
      let isDecided = false
      const askUntilDecided = async (bookie: NodeId): Promise<void> => {
        while (!isDecided) {
          const answer = await ask<A | null>(this.env, bookie, request, this.options.timeout)
          if (answer === undefined) continue
          if (answer === null) {
            await this.env.sleep(this.options.timeout)
            continue
          }
          answers.push(answer)
          const decision = decide(answers)
          if (decision === undefined) return
          isDecided = true
          resolve(decision)
        }
      }
      for (const bookie of this.options.bookies) askUntilDecided(bookie).catch(reject)
    })
  }

  /** Sends a request to the metadata store until it is answered. */
  private async change<R>(request: MetadataRequest): Promise<R> {
    for (;;) {
      const answer = await ask<R>(this.env, 'metadata', request, this.options.timeout)
      if (answer !== undefined) return answer
    }
  }
}

/**
 * Creates a writer of ledgers.
 *
 * @example
 * ```ts
 * import { ledgerWriter } from 'seedbed/protocols/outbox'
 * const writer = ledgerWriter({ bookies: ['bookie-1', 'bookie-2', 'bookie-3'], ackQuorum: 2 })
 * ```
 * @public
 */
export const ledgerWriter = readyFactory(
  'ledgerWriter',
  (options: LedgerWriterOptions, writer: typeof LedgerWriter = LedgerWriter): ProcessFactory => {
    const filled = { timeout: 100, ...options }
    return (env: Env) => new writer(env, filled)
  },
  {
    options: {
      bookies: rule.required(rule.array),
      ackQuorum: rule.required(rule.integer(1)),
      timeout: positiveTime,
    },
    usual: { bookies: ['bookie-1', 'bookie-2', 'bookie-3'], ackQuorum: 2 },
  },
)
