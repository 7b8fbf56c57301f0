import { Binary, ObjectId } from 'bson'
import { InputError } from 'seedbed'
import type { DataRow, DataTables, ServerData } from 'seedbed/server'
import type { DataEdit } from '../../src/hosting/server/server-data.js'
import type { Index } from './indexes.js'
import type { Instance } from './instance.js'
import type { MongodbNode } from './mongodb-node.js'
import { readStatement } from './statements.js'
import type { Change, Store } from './store.js'
import { asDriverReads, type Document, isDocument, keyOf } from './values.js'

/** A collection at one moment. */
interface Content {
  readonly documents: readonly Document[]
  readonly rows: readonly DataRow[]
  readonly indexes: readonly Index[]
  readonly options: Document
}

/** The content of each collection, by database and name. */
type Saved = ReadonlyMap<string, Content>

/** The number of changes in one entry of the oplog, whose size is limited. */
const BATCH = 50

/** Returns a value of a document as JSON. */
export function plain(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(plain)
  if (isDocument(value))
    return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, plain(one)]))
  if (value instanceof ObjectId) return value.toHexString()
  if (value instanceof Date) return value.toJSON()
  if (value instanceof Binary)
    return value.sub_type === Binary.SUBTYPE_UUID && value.length() === 16
      ? value.toUUID().toHexString()
      : value.toString('hex')
  if (typeof value === 'number') return Number.isFinite(value) ? value : String(value)
  if (typeof value !== 'object' || value === null) return value ?? null
  const other = value as { toString(): string }
  return other.toString === Object.prototype.toString ? plain({ ...value }) : other.toString()
}

/** Returns a document after an edit; undefined if the edit is not about it. New documents are not inserted, because no schema says what they need. */
export function edited(document: Document, { values, where }: DataEdit): Document | undefined {
  if (where === undefined || Object.entries(where).some(([name, value]) => plain(document[name]) !== value))
    return undefined
  const stored = (value: unknown, old: unknown): unknown => {
    if (Array.isArray(value)) return value.map((one) => stored(one, [old].flat()[0]))
    if (typeof value !== 'string') return value
    if (old instanceof ObjectId && ObjectId.isValid(value)) return new ObjectId(value)
    return /^\d{4}-\d\d-\d\dT.*Z$/.test(value) ? new Date(value) : value
  }
  const changed = Object.entries(values).map(
    ([name, value]) => [name, stored(value, document[name])] as const,
  )
  return { ...document, ...Object.fromEntries(changed) }
}

/** The collections of a primary. The oplog tells which have changed. */
class Collections {
  private readonly rows = new WeakMap<Document, DataRow>()
  private saved: Saved = new Map()
  private shown: DataTables | undefined
  /** The store and the length of the oplog at the last reading. A rollback replaces the store. */
  private store: Store | undefined
  private position = 0
  /** The database of the first collection. The collections of the others are named `database.collection`. */
  private main: string | undefined

  constructor(private readonly server: Instance) {}

  tables(): DataTables {
    const all = [...this.save()]
    return (this.shown ??= Object.fromEntries(all.map(([ns, { rows }]) => [this.nameOf(ns), rows])))
  }

  /** @param wanted - contents to use if they equal the current ones */
  save(wanted?: Saved): Saved {
    const { oplog, store } = this.server
    const changed = new Set<string>(
      store === this.store ? [] : [...this.saved.keys(), ...store.collections.keys()],
    )
    for (let at = this.position + 1; store === this.store && at <= oplog.length; at++)
      for (const { ns, to = ns } of oplog.at(at).changes) changed.add(ns).add(to)
    this.store = store
    this.position = oplog.length
    if (changed.size === 0) return this.saved
    const saved = new Map(this.saved)
    for (const ns of changed) {
      const collection = store.collections.get(ns)
      if (collection === undefined) {
        saved.delete(ns)
        continue
      }
      const documents = [...collection.documents.values()]
      const found = documents.map((one) => this.rowOf(one))
      const same = [wanted?.get(ns), saved.get(ns)].find(
        (one) => one?.rows.length === found.length && one.rows.every((row, i) => row === found[i]),
      )
      const rows = same?.rows ?? found
      saved.set(ns, { documents, rows, indexes: collection.indexes.slice(1), options: collection.options })
    }
    this.shown = undefined
    return (this.saved = saved)
  }

  restore(wanted: Saved): void {
    const { server } = this
    // A transaction that stayed open would bring its changes into the restored data.
    server.transactions.endAll()
    const current = this.save()
    const differing = [...new Set([...wanted.keys(), ...current.keys()])].filter(
      (ns) => current.get(ns)?.rows !== wanted.get(ns)?.rows,
    )
    const changes = differing.flatMap((ns) => changesFor(ns, current.get(ns), wanted.get(ns)))
    while (changes.length > 0) server.member.restore(changes.splice(0, BATCH))
    server.member.flush()
    // The oplog has decoded the documents anew.
    for (const ns of differing)
      [...server.store.stored(ns)].forEach((one, i) => this.rows.set(one, wanted.get(ns)!.rows[i]))
    this.save(wanted)
  }

  edit(edit: DataEdit): boolean {
    const saved = new Map(this.save())
    const [ns, content] = [...saved].find(([name]) => this.nameOf(name) === edit.table) ?? []
    const documents = content?.documents.map((one) => edited(one, edit) ?? one) ?? []
    if (documents.every((one, i) => one === content!.documents[i])) return false
    this.restore(saved.set(ns!, { ...content!, documents, rows: documents.map((one) => this.rowOf(one)) }))
    return true
  }

  private rowOf(document: Document): DataRow {
    if (!this.rows.has(document)) this.rows.set(document, plain(asDriverReads(document)) as DataRow)
    return this.rows.get(document)!
  }

  private nameOf(ns: string): string {
    const database = ns.slice(0, ns.indexOf('.') + 1)
    this.main ??= database
    return database === this.main ? ns.slice(database.length) : ns
  }
}

/** Returns the changes that give a collection the wanted documents in their order: a query without `sort` shows it. */
function changesFor(ns: string, current: Content | undefined, wanted: Content | undefined): Change[] {
  const has = current?.documents ?? []
  const wants = wanted?.documents ?? []
  const changes: Change[] = []
  if (current === undefined && wanted !== undefined)
    changes.push(
      { op: 'create', ns, options: wanted.options },
      ...wanted.indexes.map((index): Change => ({ op: 'create index', ns, index })),
    )
  let kept = 0
  has.forEach((document, i) => {
    const doc = wants.at(kept)
    const isSame = doc !== undefined && current!.rows[i] === wanted!.rows[kept]
    if (isSame) kept++
    else if (doc === undefined || keyOf(doc._id) !== keyOf(document._id))
      changes.push({ op: 'delete', ns, id: document._id })
    else {
      changes.push({ op: 'replace', ns, id: doc._id, doc })
      kept++
    }
  })
  for (const doc of wants.slice(kept)) changes.push({ op: 'insert', ns, id: doc._id, doc })
  return changes
}

const known = new WeakMap<Instance, Collections>()

/** Returns undefined for a secondary: it gets its data from the primary. */
function collectionsOf({ database: server }: MongodbNode): Collections | undefined {
  if (server.member.role !== 'primary') return undefined
  if (!known.has(server)) known.set(server, new Collections(server))
  return known.get(server)
}

const NONE: DataTables = {}

/** The commands and collections of MongoDB, for `seedbed races`. */
export const mongodbData: ServerData<MongodbNode, Saved | undefined> = {
  statements: () => readStatement,
  tables: (node) => collectionsOf(node)?.tables() ?? NONE,
  save: (node) => collectionsOf(node)?.save(),
  edit: (node, edit) => collectionsOf(node)?.edit(edit) ?? false,
  restore(node, saved) {
    const collections = collectionsOf(node)
    if ((collections === undefined) !== (saved === undefined))
      throw new InputError(
        'mongodb.members',
        'the primary has changed since the data was saved: use a single server',
      )
    collections?.restore(saved!)
  },
}
