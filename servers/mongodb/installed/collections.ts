import { deserialize, serialize } from 'bson'
import type { DataRow, DataTables } from 'seedbed/server'
import type { DataEdit } from '../../../src/hosting/server/server-data.js'
import { edited, plain } from '../data.js'
import type { Document } from '../values.js'
import { decode, encode, type Fields, timestamp } from './bson.js'
import { type Mongod, partsOf } from './mongod.js'

/** One version of a document. */
interface Version {
  readonly fields: Fields
  /** Its BSON, with one character per byte. */
  readonly bytes: string
  readonly document: Document
  row?: DataRow
}

/** A collection or a view, apart from its documents. */
interface Definition {
  readonly options: Fields
  indexes?: readonly Fields[]
}

/** All data at one moment, by namespace. */
export type Saved = ReadonlyMap<string, Required<Definition> & { readonly versions: readonly Version[] }>

/** The most bytes and documents in one command. */
const BATCH_BYTES = 8 * 2 ** 20
const BATCH = 10_000

const isView = ({ options }: Definition): boolean => 'viewOn' in options

/** The committed data of the real server. It is read when it is needed, and kept until a write changes it. */
export class Collections {
  private definitions: Map<string, Definition> | undefined = new Map()
  private readonly contents = new Map<string, readonly Version[]>()
  private readonly stale = new Set<string>()
  private readonly rows = new WeakMap<readonly Version[], readonly DataRow[]>()
  /** The database of the first collection. The collections of the others are named `database.collection`. */
  private main: string | undefined

  constructor(private readonly mongod: Mongod) {}

  /** The collections and views, by namespace. */
  get collections(): ReadonlyMap<string, Definition> {
    const { mongod } = this
    return (this.definitions ??= new Map(
      mongod
        .databases()
        .flatMap((db) =>
          mongod
            .collectionsIn(db)
            .map(({ name, options }) => [`${db}.${name as string}`, { options: options as Fields }]),
        ),
    ))
  }

  documents(ns: string): readonly Document[] {
    return this.versionsOf(ns).map(({ document }) => document)
  }

  indexesOf(ns: string): readonly Fields[] {
    const definition = this.collections.get(ns)
    if (definition === undefined || isView(definition)) return []
    const [$db, listIndexes] = partsOf(ns)
    return (definition.indexes ??= this.mongod.all({ listIndexes, $db }))
  }

  isView(ns: string): boolean {
    return this.collections.has(ns) && isView(this.collections.get(ns)!)
  }

  /** @param isDefinition - whether more than documents may have changed */
  changed(ns: string, isDefinition: boolean): void {
    if (!ns.endsWith('.')) this.main ??= partsOf(ns)[0]
    if (isDefinition || this.definitions?.has(ns) === false) this.definitions = undefined
    for (const one of isDefinition ? this.contents.keys() : [ns]) this.stale.add(one)
  }

  /** Reads all documents, so that checks can still see them when the server works for another run. */
  readAll(): void {
    for (const ns of this.collections.keys()) this.versionsOf(ns)
  }

  tables(): DataTables {
    const tables = [...this.collections.keys()].map((ns) => {
      const versions = this.versionsOf(ns)
      if (!this.rows.has(versions))
        this.rows.set(
          versions,
          versions.map((one) => (one.row ??= plain(one.document) as DataRow)),
        )
      return [this.nameOf(ns), this.rows.get(versions)!] as const
    })
    return Object.fromEntries(tables)
  }

  save(): Saved {
    const all = [...this.collections].map(
      ([ns, { options }]) =>
        [ns, { options, indexes: this.indexesOf(ns), versions: this.versionsOf(ns) }] as const,
    )
    const isMain = ([ns]: (typeof all)[number]): boolean => partsOf(ns)[0] === this.main
    return new Map([...all.filter(isMain), ...all.filter((one) => !isMain(one))])
  }

  /** Returns the data after an edit; undefined if that changes nothing. */
  edited(edit: DataEdit): Saved | undefined {
    const saved = new Map(this.save())
    const [ns, content] = [...saved].find(([name]) => this.nameOf(name) === edit.table) ?? []
    const versions = (content?.versions ?? []).map((version): Version => {
      const document = edited(version.document, edit)
      if (document === undefined) return version
      const encoded = decode(Buffer.from(serialize(document)))
      const changed = Object.keys(edit.values).map((name) => [name, encoded[name]] as const)
      const fields = { ...version.fields, ...Object.fromEntries(changed) }
      return { fields, bytes: encode(fields).toString('latin1'), document }
    })
    return versions.every((one, i) => one === content!.versions[i])
      ? undefined
      : saved.set(ns!, { ...content!, versions })
  }

  /** Brings back saved documents in their order, which a query without `sort` shows. Collections that are newer stay, without documents. */
  restore(saved: Saved): void {
    const present = this.collections
    for (const ns of new Set([...saved.keys(), ...present.keys()])) {
      const wanted = saved.get(ns)?.versions ?? []
      const current = present.has(ns) ? this.versionsOf(ns) : []
      if (!present.has(ns)) this.create(ns, saved.get(ns)!)
      const differs = current.findIndex((one, i) => one.bytes !== wanted[i]?.bytes)
      const kept = differs < 0 ? current.length : differs
      const [$db, name] = partsOf(ns)
      const common = { writeConcern: { w: 1 }, $db }
      for (const batch of batches(current.slice(kept))) {
        const q = { _id: { $in: batch.map(({ _id }) => _id) } }
        this.mongod.must({ delete: name, deletes: [{ q, limit: 0 }], ...common })
      }
      for (const documents of batches(wanted.slice(kept)))
        this.mongod.must({ insert: name, documents, bypassDocumentValidation: true, ...common })
      if (kept < Math.max(current.length, wanted.length) || saved.has(ns)) this.contents.set(ns, wanted)
      this.stale.delete(ns)
    }
  }

  /** Brings back the documents that collections had at a time of the real oplog. */
  rollBack(spaces: ReadonlySet<string>, time: bigint): void {
    const readConcern = { level: 'snapshot', atClusterTime: timestamp(time) }
    const saved = new Map(this.save())
    for (const [ns, content] of saved)
      if (spaces.has(ns)) saved.set(ns, { ...content, versions: this.read(ns, readConcern) })
    this.restore(saved)
  }

  private nameOf(ns: string): string {
    const [db, name] = partsOf(ns)
    return db === this.main ? name : ns
  }

  private create(ns: string, { options, indexes }: Required<Definition>): void {
    const [$db, name] = partsOf(ns)
    this.mongod.must({ create: name, ...options, $db })
    // An index without a collation would get that of its collection.
    const collation = 'collation' in options ? { locale: 'simple' } : undefined
    const own = indexes.filter(({ name, clustered }) => name !== '_id_' && clustered !== true)
    if (own.length > 0)
      this.mongod.must({ createIndexes: name, indexes: own.map((index) => ({ collation, ...index })), $db })
    this.main ??= $db
    this.definitions = undefined
  }

  private read(ns: string, readConcern?: Fields): Version[] {
    const [$db, find] = partsOf(ns)
    const found = this.isView(ns) ? [] : this.mongod.all({ find, batchSize: BATCH, readConcern, $db })
    const known = new Map(this.contents.get(ns)?.map((one) => [one.bytes, one]))
    return found.map((fields): Version => {
      const bytes = encode(fields)
      const key = bytes.toString('latin1')
      return known.get(key) ?? { fields, bytes: key, document: deserialize(bytes) }
    })
  }

  private versionsOf(ns: string): readonly Version[] {
    const before = this.contents.get(ns)
    if (before !== undefined && !this.stale.has(ns)) return before
    const versions = this.read(ns)
    const isSame = before?.length === versions.length && before.every((one, i) => one === versions[i])
    this.contents.set(ns, isSame ? before : versions)
    this.stale.delete(ns)
    return this.contents.get(ns)!
  }
}

function* batches(versions: readonly Version[]): Generator<Fields[]> {
  let batch: Fields[] = []
  let size = 0
  for (const { fields, bytes } of versions) {
    if (batch.length === BATCH || (size > 0 && size + bytes.length > BATCH_BYTES)) {
      yield batch
      ;[batch, size] = [[], 0]
    }
    batch.push(fields)
    size += bytes.length
  }
  if (batch.length > 0) yield batch
}
