import type { Env, Process, ProcessFactory } from 'seedbed'
import { Journal } from 'seedbed/protocols/journal'
import { ask } from '../service/remote.js'
import { readyFactory } from '../common/ready-factory.js'
import type { MetadataRequest } from './ledger-metadata.js'

/** An entry of a ledger. @internal */
export interface LedgerEntry {
  readonly ledger: number
  readonly entry: number
  readonly value: string
  /** The last entry that was confirmed when this one was sent (`lastAddConfirmed`). */
  readonly confirmed: number
}

/** Requests to a bookie. @internal */
export type BookieRequest =
  | { readonly type: 'add'; readonly added: LedgerEntry; readonly isRecovery: boolean }
  | { readonly type: 'fence'; readonly ledger: number }
  | { readonly type: 'read'; readonly ledger: number; readonly entry: number; readonly fence: boolean }

/** The answer to an `add`. @internal */
export type AddAnswer = 'stored' | 'fenced'

/** The answer to a `read`: the entry, or null if the bookie never stored it. @internal */
export interface ReadAnswer {
  readonly found: LedgerEntry | null
}

/** A record on the disk of a bookie: an entry, or a fenced ledger. @internal */
export type BookieRecord = LedgerEntry | { readonly fenced: number }

/** The file with the ID of the disk. */
const COOKIE = 'cookie'

/** A storage server of BookKeeper. It accepts no entries for a fenced ledger, except from a recovery. @public */
export class Bookie implements Process<BookieRequest> {
  protected readonly entries = new Map<string, LedgerEntry>()
  protected readonly fenced = new Set<number>()
  protected readonly log: Journal<BookieRecord>
  /** The number of ledgers that an earlier disk may have contained. Unknown until the metadata store has answered. */
  private olderLedgers: number | undefined

  constructor(protected readonly env: Env) {
    this.log = new Journal(env.disk, 'entries', (record) => {
      if ('fenced' in record) this.fenced.add(record.fenced)
      else this.entries.set(`${record.ledger}/${record.entry}`, record)
    })
  }

  async start(): Promise<void> {
    this.log.open()
    const register: MetadataRequest = { type: 'register', bookie: this.env.id, disk: this.cookie() }
    while (this.olderLedgers === undefined)
      this.olderLedgers = await ask<number>(this.env, 'metadata', register, 100)
  }

  /** Returns the ID of the disk. A new disk gets one. */
  private cookie(): string {
    const { disk } = this.env
    const [known] = disk.recover<string>(COOKIE)
    if (known !== undefined) return known
    const cookie = `${this.env.random('cookies').int(0, 1e9)}`
    disk.replace(COOKIE, [cookie])
    disk.flush()
    return cookie
  }

  /** Answers a request, or returns null if the bookie cannot know the answer. */
  serve(request: BookieRequest): AddAnswer | ReadAnswer | number | null {
    if (this.olderLedgers === undefined) return null
    switch (request.type) {
      case 'add':
        return this.add(request.added, request.isRecovery)
      case 'fence':
        return this.fence(request.ledger)
      case 'read':
        if (request.fence) this.fence(request.ledger)
        return this.read(request.ledger, request.entry)
    }
  }

  protected add(added: LedgerEntry, isRecovery: boolean): AddAnswer {
    const { ledger } = added
    if (!isRecovery && (this.fenced.has(ledger) || this.mayHaveLost(ledger))) return 'fenced'
    this.log.commit(added)
    return 'stored'
  }

  /** Fences a ledger. Returns the last entry that is known to be confirmed. */
  protected fence(ledger: number): number {
    if (!this.fenced.has(ledger)) this.log.commit({ fenced: ledger })
    let last = -1
    for (const entry of this.entries.values())
      if (entry.ledger === ledger) last = Math.max(last, entry.confirmed)
    return last
  }

  protected read(ledger: number, entry: number): ReadAnswer | null {
    const found = this.entries.get(`${ledger}/${entry}`) ?? null
    return found === null && this.mayHaveLost(ledger) ? null : { found }
  }

  /** Returns whether an earlier disk of this bookie may have contained entries of a ledger, or that it was fenced. */
  protected mayHaveLost(ledger: number): boolean {
    return ledger < this.olderLedgers!
  }
}

/** Creates a bookie. @public */
export const bookie = readyFactory(
  'bookie',
  (_options: object = {}, server: typeof Bookie = Bookie): ProcessFactory =>
    (env: Env) =>
      new server(env),
  { options: {} },
)
