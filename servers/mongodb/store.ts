import { ServerError } from './errors.js'
import { ignoresCase } from './order.js'
import { query } from './queries.js'
import { type Document, keyOf, shown, valueAt } from './values.js'

export interface Index {
  readonly v: number
  readonly key: Readonly<Record<string, unknown>>
  readonly name: string
  readonly unique?: boolean
  readonly sparse?: boolean
  readonly partialFilterExpression?: Document
  readonly expireAfterSeconds?: number
  readonly collation?: Document
}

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
    | 'create index'
    | 'drop index'
  /** The database and the collection: `shop.orders`. */
  readonly ns: string
  readonly id?: unknown
  /** The new document. */
  readonly doc?: Document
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

const ID_INDEX: Index = { v: 2, key: { _id: 1 }, name: '_id_' }

export class Collection {
  readonly documents = new Map<string, Document>()
  readonly indexes: Index[] = [ID_INDEX]
  /** The keys of documents by the values in each unique index. */
  readonly entries = new Map<string, Map<string, string>>()

  constructor(public options: Document) {}
}

/** Returns the entries of a document in an index. */
export function entriesOf(
  { key, sparse, partialFilterExpression, collation }: Index,
  document: Document,
): readonly string[] {
  if (partialFilterExpression !== undefined && !query(partialFilterExpression)(document)) return []
  const values = Object.keys(key).map((path) => {
    const value = valueAt(document, path)
    return typeof value === 'string' && ignoresCase(collation) ? value.toLowerCase() : value
  })
  if (sparse === true && values.every((value) => value === undefined)) return []
  return values
    .map((value) =>
      Array.isArray(value) && value.length > 0 ? [...new Set(value.map(keyOf))] : [keyOf(value)],
    )
    .reduce((all, parts) => all.flatMap((one) => parts.map((part) => `${one}\0${part}`)), [''])
}

export function duplicateKey(ns: string, index: Index, document: Document): ServerError {
  const { key: keyPattern, name } = index
  const keyValue = Object.fromEntries(
    Object.keys(keyPattern).map((path) => [path, valueAt(document, path) ?? null]),
  )
  const message = `E11000 duplicate key error collection: ${ns} index: ${name} dup key: ${shown(keyValue)}`
  return new ServerError(11_000, 'DuplicateKey', message, { keyPattern, keyValue })
}

/** The collections of a member. */
export class Store {
  readonly collections = new Map<string, Collection>()

  collection(ns: string): Collection {
    let found = this.collections.get(ns)
    if (found === undefined) this.collections.set(ns, (found = new Collection({})))
    return found
  }

  /** Returns all documents of a collection, as a view shows them. */
  *documents(ns: string, view?: View): Iterable<Document> {
    const documents = this.collections.get(ns)?.documents ?? new Map<string, Document>()
    const others = view?.of(ns)
    if (others === undefined || others.size === 0) return yield* documents.values()
    for (const [key, document] of documents) if (!others.has(key)) yield document
    for (const document of others.values()) if (document !== undefined) yield document
  }

  document(ns: string, key: string, view?: View): Document | undefined {
    const others = view?.of(ns)
    return others?.has(key) === true ? others.get(key) : this.collections.get(ns)?.documents.get(key)
  }

  /** Carries out a change. Returns the changed documents as they were before. */
  apply({ op, ns, id, doc, index, options }: Change): readonly Before[] {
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
            [...documents].flatMap(([key, one]) => entriesOf(index!, one).map((entry) => [entry, key])),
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
      for (const entry of before === undefined ? [] : entriesOf(one, before))
        if (present.get(entry) === key) present.delete(entry)
      if (doc !== undefined) for (const entry of entriesOf(one, doc)) present.set(entry, key)
    }
    if (doc === undefined) documents.delete(key)
    else documents.set(key, doc)
    return [{ ns, key, doc: before }]
  }
}
