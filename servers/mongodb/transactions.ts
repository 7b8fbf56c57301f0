import { fail, writeConflict } from './errors.js'
import { checkIndexable, duplicateKey, entriesOf } from './indexes.js'
import { Signal } from './steps.js'
import { type Before, type Change, type Collection, ID_INDEX, type Store, View } from './store.js'
import { type Document, keyOf } from './values.js'

/** `transactionLifetimeLimitSeconds`, ms. */
const LIFETIME = 60_000

/** An open transaction. It sees the data as they were when it began, and its own changes. */
export class Transaction {
  readonly view = new View()
  /** Its last change of each document. */
  readonly changes = new Map<string, Change>()
  /** All its changes, in their order. */
  readonly log: Change[] = []
  /** The collections that it has used. Nobody can change their indexes or drop them until it ends. */
  readonly collections = new Set<string>()
  /** Those of them for which such a change waits. */
  readonly awaited = new Set<string>()
  /** The collections that its commit creates. */
  readonly created = new Set<string>()
  readonly over = new Signal()
  /** Ends the timer that aborts it. */
  timer: { close(): unknown } | undefined

  constructor(
    readonly session: string,
    readonly number: number,
    /** The options and indexes of each collection when it began. */
    readonly definitions: ReadonlyMap<string, readonly object[]>,
  ) {}
}

/** A write outside of a transaction has met a document that an open transaction has changed. It waits for the end of that transaction. */
export class Locked extends Error {
  constructor(readonly by: Transaction) {
    super('an open transaction has changed the document')
  }
}

const definitionOf = ({ options, indexes }: Collection): object[] => [options, ...indexes]

const placeOf = (ns: string, key: string): string => `${ns} ${key}`

/** The open transactions of a primary. */
export class Transactions {
  private readonly open = new Map<string, Transaction>()
  /** The transactions that have changed a document. */
  private readonly locks = new Map<string, Transaction>()

  constructor(
    private readonly store: () => Store,
    private readonly after: (ms: number, act: () => void) => { close(): unknown },
  ) {}

  /** Aborts the transaction of a session, if it has one. */
  abort(session: string): void {
    const found = this.open.get(session)
    if (found !== undefined) this.end(found)
  }

  begin(session: string, number: number): void {
    const definitions = Array.from(this.store().collections, ([ns, one]) => [ns, definitionOf(one)] as const)
    const transaction = new Transaction(session, number, new Map(definitions))
    transaction.timer = this.after(LIFETIME, () => this.end(transaction))
    this.open.set(session, transaction)
  }

  /** @throws ServerError when the session has no such transaction */
  get(session: string, number: number): Transaction {
    const found = this.open.get(session)
    if (found?.number !== number)
      fail(251, `Given transaction number ${number} does not match any in-progress transactions.`)
    return found
  }

  end(transaction: Transaction): void {
    transaction.timer?.close()
    if (this.open.get(transaction.session) !== transaction) return
    this.open.delete(transaction.session)
    for (const place of transaction.changes.keys()) this.locks.delete(place)
    transaction.over.fire()
  }

  endAll(): void {
    for (const transaction of this.open.values()) this.end(transaction)
  }

  /** Open transactions continue to see a document as it was before a change. */
  replaced(before: Before): void {
    for (const { view } of this.open.values()) view.keep(before)
  }

  /** @throws Locked if an open transaction has used the collection */
  mustBeUnused(ns: string): void {
    for (const transaction of this.open.values())
      if (transaction.collections.has(ns)) {
        transaction.awaited.add(ns)
        throw new Locked(transaction)
      }
  }

  /** @throws ServerError if the transaction would have to wait behind a change of the collection or its indexes */
  use(transaction: Transaction | undefined, ns: string): void {
    if (transaction === undefined || transaction.collections.has(ns)) return
    if ([...this.open.values()].some(({ awaited }) => awaited.has(ns)))
      fail(24, `Unable to acquire IX lock on '${ns}' within 5ms.`)
    transaction.collections.add(ns)
  }

  /** Adds changes to a transaction. */
  add(transaction: Transaction, changes: readonly Change[]): void {
    for (const change of changes) {
      const key = keyOf(change.id)
      const place = placeOf(change.ns, key)
      const store = this.store()
      if (change.doc !== undefined) store.place(change.doc, store.document(change.ns, key, transaction.view))
      if (!store.collections.has(change.ns) || !transaction.definitions.has(change.ns))
        transaction.created.add(change.ns)
      transaction.log.push(change)
      transaction.view.of(change.ns).set(key, change.doc)
      transaction.changes.set(place, change)
      this.locks.set(place, transaction)
    }
  }

  /** Whether an open transaction has changed the document of a change. */
  isLocked({ ns, id }: Change): boolean {
    return this.locks.has(placeOf(ns, keyOf(id)))
  }

  /** @throws ServerError when a change conflicts with another transaction, or violates a unique index */
  check({ ns, op, id, doc }: Change, own: Transaction | undefined): void {
    const key = keyOf(id)
    const store = this.store()
    if (op === 'insert' && store.document(ns, key, own?.view) !== undefined)
      throw duplicateKey(ns, ID_INDEX, [id])
    const holder = this.locks.get(placeOf(ns, key))
    if (holder !== undefined && holder !== own) throw this.conflict(holder, own)
    // Somebody has changed the document since the transaction began.
    if (own !== undefined && holder !== own && own.view.of(ns).has(key)) throw writeConflict()
    const collection = store.collections.get(ns)
    if (collection === undefined) return
    // Somebody has changed its indexes or options since the transaction began.
    const now = definitionOf(collection)
    const then = own?.definitions.get(ns) ?? now
    if (then.length !== now.length || then.some((part, at) => part !== now[at])) throw writeConflict()
    if (doc === undefined) return
    for (const index of collection.indexes) {
      checkIndexable(index, doc)
      if (index.unique !== true) continue
      for (const [entry, values] of entriesOf(index, doc)) {
        const has = (other: Document | undefined): boolean =>
          other !== undefined && keyOf(other._id) !== key && entriesOf(index, other).has(entry)
        // A value that the writer sees is a duplicate. One that it does not see yet is a conflict.
        const seen = own?.view.of(ns) ?? new Map<string, Document>()
        const other = collection.entries.get(index.name)!.get(entry) ?? key
        if ((other !== key && !seen.has(other)) || [...seen.values()].some(has))
          throw duplicateKey(ns, index, values)
        if (other !== key && own?.changes.has(placeOf(ns, other)) !== true) throw writeConflict()
        for (const transaction of this.open.values())
          for (const change of transaction === own ? [] : transaction.changes.values())
            if (change.ns === ns && has(change.doc)) throw this.conflict(transaction, own)
      }
    }
  }

  private conflict(holder: Transaction, own: Transaction | undefined): Error {
    return own === undefined ? new Locked(holder) : writeConflict()
  }
}
