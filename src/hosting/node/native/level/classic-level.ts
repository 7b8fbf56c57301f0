import type { Incarnation } from '../../incarnation.js'
import { clearing, commonCalls, majorOf } from './common-calls.js'
import { after, Cursor, type Options, type Range } from './cursor.js'
import type { Answer, Callback, Database } from './database.js'
import { Status } from './store.js'
import { type Bytes, bytesOf, decoded, type Snapshot, valueIn } from './table.js'

/** The flags of `get` in version 3. */
const [VALUE_AS_BUFFER, SHARED_KEY] = [4, 8]
/** The number of this encoding in version 2. */
const UTF8 = 1

interface Iterator {
  readonly db: Database
  readonly cursor: Cursor
  /** One byte that tells the package whether the iterator is finished. */
  readonly state: Uint8Array | undefined
  isAborted?: boolean
}

function rangeOf(options: Options): Range {
  const bound = (name: string): Bytes | undefined => (name in options ? bytesOf(options[name]) : undefined)
  return { from: bound('gte') ?? after(bound('gt')), to: after(bound('lte')) ?? bound('lt') }
}

const find = (db: Database, key: unknown, snapshot?: Snapshot): Bytes | undefined =>
  snapshot === undefined ? db.store.table.get(bytesOf(key)) : valueIn(snapshot, bytesOf(key))

const findMany = (db: Database, keys: unknown[], options: Options, snapshot?: Snapshot): unknown[] =>
  keys.map((key) => decoded(find(db, key, snapshot), options.valueEncoding !== 'utf8'))

/** Delivers the result of a read that sees the database at the time of its call. */
const deliver = (db: Database, result: unknown, done?: Callback): Answer => db.run(done, () => [result])

function iterate(
  db: Database,
  state: Uint8Array | undefined,
  options: Options,
  snapshot?: Snapshot,
): Iterator {
  return { db, state, cursor: new Cursor(snapshot ?? db.store.table.snapshot(), rangeOf(options), options) }
}

function read({ cursor, state, isAborted }: Iterator, count: number): unknown[] {
  if (isAborted === true)
    throw Object.assign(new Status('Operation has been aborted', 'LEVEL_ABORTED'), { name: 'AbortError' })
  const { keyEncoding, valueEncoding, highWaterMarkBytes } = cursor.options
  const entries = cursor
    .read(count, highWaterMarkBytes)
    .map(([key, value]) => [decoded(key, keyEncoding !== 'utf8'), decoded(value, valueEncoding !== 'utf8')])
  state?.fill(Number(cursor.isFinished))
  return [entries, cursor.isFinished]
}

/** The buffers in which `getSync` passes its keys. */
const keyBuffers = new WeakMap<Database, Buffer>()

const version3 = {
  db_get: (db: Database, flags: number, key: unknown, snapshot?: Snapshot) =>
    deliver(db, decoded(find(db, key, snapshot), (flags & VALUE_AS_BUFFER) !== 0)),
  db_get_sync(db: Database, flags: number, given: unknown, snapshot?: Snapshot) {
    const key = (flags & SHARED_KEY) === 0 ? given : keyBuffers.get(db)!.subarray(0, given as number)
    return decoded(find(db, key, snapshot), (flags & VALUE_AS_BUFFER) !== 0)
  },
  db_set_shared_buffer: (db: Database, buffer: Buffer) => void keyBuffers.set(db, buffer),
  db_get_many: (db: Database, keys: unknown[], options: Options, snapshot?: Snapshot) =>
    deliver(db, findMany(db, keys, options, snapshot)),
  db_has: (db: Database, key: unknown, _cache: unknown, snapshot?: Snapshot) =>
    deliver(db, find(db, key, snapshot) !== undefined),
  db_has_many(
    db: Database,
    keys: unknown[],
    _cache: unknown,
    snapshot: Snapshot | undefined,
    out: ArrayBuffer,
  ) {
    const bits = new Uint32Array(out)
    for (const [i, key] of keys.entries())
      if (find(db, key, snapshot) !== undefined) bits[i >>> 5] |= 1 << (i & 31)
    return deliver(db, undefined)
  },
  db_clear: (db: Database, options: Options, snapshot?: Snapshot) =>
    db.change(undefined, clearing(db, rangeOf(options), options, snapshot)),
  iterator_init: iterate,
  iterator_nextv: (iterator: Iterator, count: number, done?: Callback) =>
    iterator.db.run(done, () => read(iterator, count)),
  iterator_abort: (iterator: Iterator) => void (iterator.isAborted = true),
  iterator_close() {},
  snapshot_init: (db: Database) => db.store.table.snapshot(),
  snapshot_close() {},
}

const version2 = {
  ...version3,
  db_get: (db: Database, key: unknown, encoding: number) =>
    deliver(db, decoded(find(db, key), encoding !== UTF8)),
  iterator_close: ({ db }: Iterator, done?: Callback) => db.run(done, () => {}),
}

const version1 = {
  ...version2,
  db_get: (db: Database, key: unknown, options: Options, done: Callback) =>
    db.get(bytesOf(key), options.valueEncoding !== 'utf8', done),
  db_get_many: (db: Database, keys: unknown[], options: Options, done: Callback) =>
    deliver(db, findMany(db, keys, options), done),
  db_clear: (db: Database, options: Options, done: Callback) =>
    db.change(done, clearing(db, rangeOf(options), options)),
  iterator_init: (db: Database, options: Options) => iterate(db, undefined, options),
}

/** Returns the native part of the package classic-level that contains this file. */
export function classicLevelBinding(thread: Incarnation, file: string): object {
  const versions = [version1, version2, version3]
  return { ...commonCalls(thread, 'classic-level'), ...versions[majorOf(thread, file, versions.length) - 1] }
}
