import { Timestamp } from 'bson'
import type { Disk } from 'seedbed'
import { type Before, type Change, Store, View } from './store.js'
import { decodeExactly, type Document, encode } from './values.js'

/** The result of a write. If the driver repeats the write, it gets this result again. */
export interface Retry {
  readonly session: string
  /** The driver's number of the write within its session. */
  readonly number: number
  /** The place of the statement within the command, or `commit`. */
  readonly statement: number | 'commit'
  readonly result: Document
}

/** Changes that take effect together. */
export interface Entry {
  /** The term of the primary that has written it. */
  readonly term: number
  /** The wall clock of that primary, ms since 1970. */
  readonly at: number
  readonly changes: readonly Change[]
  readonly retry?: Retry
  /** Whether it brings back saved data. Change streams do not show it. */
  readonly isRestore?: boolean
}

/** An entry as it is stored and sent. */
export interface StoredEntry {
  readonly term: number
  /** A short text of the changes for event lists: `insert shop.orders`. */
  readonly writes: string
  readonly bson: string
}

interface Applied extends Entry, StoredEntry {
  /** The earlier versions of the documents that each change replaced. */
  readonly before: readonly (readonly Before[])[]
  /** The second of its timestamp. It never goes back, even if a clock does. */
  readonly second: number
}

const FILE = 'oplog'

/** The writes of a member in their order, on its disk, and the data that they result in. */
export class Oplog {
  private readonly entries: Applied[] = []
  store = new Store()
  /** The results of the last write or transaction of each session. */
  private readonly results = new Map<
    string,
    { readonly number: number; readonly of: Map<Retry['statement'], Document> }
  >()
  /** The number of entries that a crash cannot lose. */
  safe = 0

  constructor(
    private readonly disk: Disk,
    /** Called for each document that a change replaces. */
    private readonly replaced: (before: Before) => void,
  ) {}

  get length(): number {
    return this.entries.length
  }

  /** Returns the term of the entry at this position, from 1. Position 0 is the begin of the log. */
  termAt(position: number): number {
    return position === 0 ? 0 : this.entries[position - 1].term
  }

  at(position: number): Applied {
    return this.entries[position - 1]
  }

  /** Returns the time of the cluster at a position. Its increment is the position. */
  timeAt(position: number): Timestamp {
    return new Timestamp({ t: this.entries[position - 1]?.second ?? 1, i: position })
  }

  /** Reads the disk. */
  recover(): void {
    for (const stored of this.disk.recover<StoredEntry>(FILE)) this.apply(stored)
    this.safe = this.length
  }

  write(entry: Entry): void {
    const writes = [...new Set(entry.changes.map(({ op, ns }) => `${op} ${ns}`))].join(', ')
    this.add({ term: entry.term, writes, bson: encode(entry as unknown as Document) })
  }

  /** Adds an entry of another member, or an own one. */
  add(stored: StoredEntry): void {
    this.disk.append(FILE, stored)
    this.apply(stored)
  }

  flush(): void {
    if (this.safe === this.length) return
    this.disk.flush()
    this.safe = this.length
  }

  /** Removes all entries after this position. Returns their changes. */
  truncate(position: number): readonly Change[] {
    const removed = this.entries.splice(position)
    this.disk.truncate(FILE, position)
    this.disk.flush()
    this.safe = position
    this.store = new Store()
    this.results.clear()
    for (const stored of this.entries.splice(0)) this.apply(stored)
    return removed.flatMap(({ changes }) => changes)
  }

  /** Returns entries after a position, to send them to another member. */
  after(position: number): readonly StoredEntry[] {
    return this.entries.slice(position).map(({ term, writes, bson }) => ({ term, writes, bson }))
  }

  /** Returns the last position of each term, the newest first. */
  ends(): readonly (readonly [term: number, position: number])[] {
    const ends: [number, number][] = []
    for (let position = this.length; position > 0; position--)
      if (this.termAt(position) !== ends.at(-1)?.[0]) ends.push([this.termAt(position), position])
    return ends
  }

  /** Returns the data as they were at this position. */
  asOf(position: number): View {
    const view = new View()
    for (const { before } of this.entries.slice(position)) for (const one of before.flat()) view.keep(one)
    return view
  }

  /** Returns the number of the last write or transaction of a session that is in the log. */
  lastNumberOf(session: string): number {
    return this.results.get(session)?.number ?? -1
  }

  /** Returns the results of a write that the driver repeats, by statement; undefined if it is new. */
  resultsOf(session: string, number: number): ReadonlyMap<Retry['statement'], Document> | undefined {
    const found = this.results.get(session)
    return found?.number === number ? found.of : undefined
  }

  private apply(stored: StoredEntry): void {
    // All members read the stored form, so that all have the same values.
    const entry = decodeExactly(stored.bson) as unknown as Entry
    const before = entry.changes.map((change) => this.store.apply(change))
    const second = Math.max(Math.floor(entry.at / 1000), this.entries.at(-1)?.second ?? 0)
    this.entries.push({ ...entry, ...stored, before, second })
    for (const one of before.flat()) this.replaced(one)
    const { retry } = entry
    if (retry === undefined) return
    const { session, number, statement, result } = retry
    if (this.results.get(session)?.number !== number) this.results.set(session, { number, of: new Map() })
    this.results.get(session)!.of.set(statement, result)
  }
}
