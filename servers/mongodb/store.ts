import { fail } from './errors.js'
import { entriesOf, type Index } from './indexes.js'
import { asDriverReads, type Document, keyOf } from './values.js'

/** One change of the data. Changes are stored in the oplog, and members replicate them. */
export interface Change {
  readonly op:
    | 'insert'
    | 'update'
    | 'replace'
    | 'delete'
    | 'create'
    | 'configure'
    | 'drop'
    | 'drop database'
    | 'rename'
    | 'create index'
    | 'drop index'
  /** The database and the collection: `shop.orders`. */
  readonly ns: string
  readonly id?: unknown
  /** The new document. */
  readonly doc?: Document
  /** The fields that an update has changed. */
  readonly paths?: readonly string[] | undefined
  /** The new name of a collection. */
  readonly to?: string
  readonly index?: Index
  readonly options?: Document
}

/** A document as it was before a change; undefined if there was none. */
export interface Before {
  readonly ns: string
  readonly key: string
  readonly doc: Document | undefined
}

/** Documents that a reader sees instead of the current ones, by collection and key. */
export class View {
  private readonly collections = new Map<string, Map<string, Document | undefined>>()

  of(ns: string): Map<string, Document | undefined> {
    let documents = this.collections.get(ns)
    if (documents === undefined)
      this.collections.set(ns, (documents = new Map<string, Document | undefined>()))
    return documents
  }

  /** Keeps the earlier state of a document that has changed. */
  keep({ ns, key, doc }: Before): void {
    const documents = this.of(ns)
    if (!documents.has(key)) documents.set(key, doc)
  }
}

export const ID_INDEX: Index = { v: 2, key: { _id: 1 }, name: '_id_' }

const records = new WeakMap<Document, number>()

/** Returns the place of a stored document in the order of insertion. All its versions have the same one. */
export const recordOf = (document: Document): number => records.get(document)!

export class Collection {
  readonly documents = new Map<string, Document>()
  readonly indexes: Index[] = [ID_INDEX]
  /** The keys of documents by the values in each unique index. */
  readonly entries = new Map<string, Map<string, string>>()

  constructor(public options: Document) {}
}

/** The collections of a member. */
export class Store {
  readonly collections = new Map<string, Collection>()

  private lastRecord = 0

  private collection(ns: string): Collection {
    let found = this.collections.get(ns)
    if (found === undefined) this.collections.set(ns, (found = new Collection({})))
    return found
  }

  /** Returns the documents of a collection as the driver reads them, for checks. */
  documents(ns: string): readonly Document[] {
    return Array.from(this.stored(ns), asDriverReads)
  }

  /** Returns the documents of a collection in the order of their insertion, as a view shows them. */
  stored(ns: string, view?: View): Iterable<Document> {
    const documents = this.collections.get(ns)?.documents ?? new Map<string, Document>()
    const others = view?.of(ns)
    if (others === undefined || others.size === 0) return documents.values()
    return [...new Map([...documents, ...others]).values()]
      .filter((document) => document !== undefined)
      .sort((a, b) => recordOf(a) - recordOf(b))
  }

  /** @throws ServerError if a new collection would create a database whose name differs from another one only in case */
  checkName(ns: string): void {
    if (this.collections.has(ns)) return
    const db = ns.slice(0, ns.indexOf('.') + 1)
    for (const other of this.collections.keys())
      if (!other.startsWith(db) && other.toLowerCase().startsWith(db.toLowerCase()))
        fail(13_297, `db already exists with different case: ${other} and ${ns}`)
  }

  /** Gives a new version of a document its place. */
  place(document: Document, before: Document | undefined): void {
    records.set(document, before === undefined ? ++this.lastRecord : recordOf(before))
  }

  document(ns: string, key: string, view?: View): Document | undefined {
    const others = view?.of(ns)
    return others?.has(key) === true ? others.get(key) : this.collections.get(ns)?.documents.get(key)
  }

  /** Carries out a change. Returns the changed documents as they were before. */
  apply({ op, ns, id, doc, to, index, options }: Change): readonly Before[] {
    if (op === 'drop database') return []
    if (op === 'rename') {
      this.collections.set(to!, this.collection(ns))
      this.collections.delete(ns)
      return []
    }
    if (op === 'drop') {
      const { documents } = this.collection(ns)
      this.collections.delete(ns)
      return [...documents].map(([key, document]) => ({ ns, key, doc: document }))
    }
    if (op === 'create') {
      this.collections.set(ns, new Collection(options ?? {}))
      return []
    }
    if (op === 'configure') {
      this.collection(ns).options = options!
      return []
    }
    const { documents, indexes, entries } = this.collection(ns)
    if (op === 'create index') {
      indexes.push(index!)
      if (index!.unique === true)
        entries.set(
          index!.name,
          new Map(
            [...documents].flatMap(([key, one]) =>
              [...entriesOf(index!, one).keys()].map((entry) => [entry, key] as const),
            ),
          ),
        )
      return []
    }
    if (op === 'drop index') {
      entries.delete(index!.name)
      indexes.splice(
        indexes.findIndex(({ name }) => name === index!.name),
        1,
      )
      return []
    }
    const key = keyOf(id)
    const before = documents.get(key)
    for (const one of indexes) {
      const present = entries.get(one.name)
      if (present === undefined) continue
      // An earlier change of the same entry of the oplog may have given the value to another document.
      for (const entry of before === undefined ? [] : entriesOf(one, before).keys())
        if (present.get(entry) === key) present.delete(entry)
      if (doc !== undefined) for (const entry of entriesOf(one, doc).keys()) present.set(entry, key)
    }
    if (doc === undefined) documents.delete(key)
    else {
      this.place(doc, before)
      documents.set(key, doc)
    }
    return [{ ns, key, doc: before }]
  }
}
