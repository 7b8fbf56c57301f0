import { types } from 'node:util'
import type { Incarnation } from '../../incarnation.js'
import { clearing, commonCalls, majorOf } from './common-calls.js'
import { after, Cursor, type Options, type Range } from './cursor.js'
import type { Callback, Database } from './database.js'
import { type Bytes, bytesOf, decoded } from './table.js'

/** The most entries of one read. The first read returns only one. */
const READ_AHEAD = 1000

interface Iterator {
  readonly db: Database
  readonly cursor: Cursor
  /** The value of `db.closings` at its creation. */
  readonly closings: number
  /** The read that is in progress, and the work that waits for it. */
  reading?: { next?: () => unknown } | undefined
}

/** leveldown ignores bounds that are empty, or neither text nor bytes. */
const boundOf = (given: unknown): Bytes | undefined =>
  (typeof given === 'string' || types.isUint8Array(given)) && given.length > 0 ? bytesOf(given) : undefined

const sorted = (...keys: (Bytes | undefined)[]): Bytes[] => keys.filter((key) => key !== undefined).sort()

/** Returns the range of an iterator. `start` counts only without another bound on its side, and version 6 rejects it and `end`. */
function rangeOf(options: Options): Range {
  const [gt, gte, lt, lte, start, end] = ['gt', 'gte', 'lt', 'lte', 'start', 'end'].map((name) =>
    boundOf(options[name]),
  )
  return options.reverse === true
    ? { from: sorted(after(gt), gte, end).at(-1), to: sorted(lt, after(lte)).at(0) ?? after(start) }
    : { from: sorted(after(gt), gte).at(-1) ?? start, to: sorted(lt, after(lte), after(end)).at(0) }
}

function read(cursor: Cursor): unknown[] {
  const { keyAsBuffer, valueAsBuffer, highWaterMark } = cursor.options
  const parts = cursor
    .read(cursor.hasRead ? READ_AHEAD : 1, highWaterMark)
    .flatMap(([key, value]) => [decoded(key, keyAsBuffer !== false), decoded(value, valueAsBuffer !== false)])
  return [parts.reverse(), cursor.isFinished]
}

const ownCalls = {
  db_get: (db: Database, key: unknown, options: Options, done: Callback) =>
    db.get(bytesOf(key), options.asBuffer !== false, done),
  db_get_many(db: Database, keys: unknown[], options: Options, done: Callback) {
    const values = keys.map((key) => decoded(db.store.table.get(bytesOf(key)), options.asBuffer !== false))
    return db.run(done, () => [values])
  },
  db_clear: (db: Database, options: Options, done: Callback) =>
    db.change(done, clearing(db, rangeOf(options), options)),
  iterator_init(db: Database, options: Options = {}): Iterator {
    return {
      db,
      closings: db.closings,
      cursor: new Cursor(db.store.table.snapshot(), rangeOf(options), options),
    }
  },
  iterator_next(iterator: Iterator, done: Callback) {
    const { db, cursor, closings } = iterator
    if (closings !== db.closings) return done(new Error('iterator has ended'))
    const reading: Iterator['reading'] = (iterator.reading = {})
    const finish: Callback = (...results) => {
      iterator.reading = undefined
      done(...results)
      reading.next?.()
    }
    return db.run(finish, () => read(cursor))
  },
  iterator_end({ db, closings, reading }: Iterator, done: Callback) {
    // leveldown never answers for an iterator that `close` has ended.
    if (closings !== db.closings) return
    const end = (): unknown => db.run(done, () => {})
    if (reading === undefined) end()
    else reading.next = end
  },
}

/** Returns the functions as the objects with methods that versions 1 to 4 use. */
function asObjects(calls: ReturnType<typeof commonCalls> & typeof ownCalls): object {
  const chained = (batch: ReturnType<typeof calls.batch_init>): object => ({
    put: calls.batch_put.bind(null, batch),
    del: calls.batch_del.bind(null, batch),
    clear: calls.batch_clear.bind(null, batch),
    // These versions drop the options of a chained batch, also `sync`.
    write: (done: Callback) => (batch.changes.length === 0 ? done() : calls.batch_write(batch, {}, done)),
  })
  const iterating = (iterator: Iterator): object => ({
    seek: calls.iterator_seek.bind(null, iterator),
    next: calls.iterator_next.bind(null, iterator),
    end: calls.iterator_end.bind(null, iterator),
  })
  function leveldown(location: string): object {
    const db = calls.db_init()
    return {
      open: calls.db_open.bind(null, db, location),
      close: calls.db_close.bind(null, db),
      put: calls.db_put.bind(null, db),
      get: calls.db_get.bind(null, db),
      del: calls.db_del.bind(null, db),
      batch(operations: Options[] | undefined, options: Options, done: Callback) {
        if (operations === undefined) return chained(calls.batch_init(db))
        return operations.length === 0 ? done() : calls.batch_do(db, operations, options, done)
      },
      approximateSize: calls.db_approximate_size.bind(null, db),
      compactRange: calls.db_compact_range.bind(null, db),
      getProperty: calls.db_get_property,
      iterator: (options?: Options) => iterating(calls.iterator_init(db, options)),
    }
  }
  return { leveldown: Object.assign(leveldown, { destroy: calls.destroy_db, repair: calls.repair_db }) }
}

/** Returns the native part of the package leveldown that contains this file. */
export function leveldownBinding(thread: Incarnation, file: string): object {
  const calls = { ...commonCalls(thread, 'leveldown'), ...ownCalls }
  return majorOf(thread, file, 6) < 5 ? asObjects(calls) : calls
}
