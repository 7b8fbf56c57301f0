import path from 'node:path'
import { unsupportedCall } from '../../../machine/refusal.js'
import { projectOf, textOf } from '../../graph/packages.js'
import type { Incarnation } from '../../incarnation.js'
import { refusalInPackage } from '../unusable.js'
import { Cursor, type Options, type Range } from './cursor.js'
import { type Callback, Database } from './database.js'
import { bytesOf, type Change, rank, type Snapshot } from './table.js'

/**
 * Returns the major version of the package that contains a file.
 *
 * @throws Error for a version whose native functions are unknown
 */
export function majorOf(thread: Incarnation, file: string, newest: number): number {
  const { name, version } = JSON.parse(textOf(path.join(projectOf(file), 'package.json'))) as Record<
    string,
    string
  >
  const major = parseInt(version, 10)
  if (major >= 1 && major <= newest) return major
  throw refusalInPackage(
    thread,
    name,
    `require of ${name} ${version}`,
    `only versions 1 to ${newest} of ${name} are simulated`,
  )
}

/** Returns the work that deletes a range. As in the packages, it is not atomic and ignores `sync`. */
export function clearing(
  db: Database,
  range: Range,
  { reverse, limit }: Options,
  snapshot?: Snapshot,
): () => void {
  const cursor = new Cursor(snapshot ?? db.store.table.snapshot(), range, { reverse, limit, values: false })
  return () => {
    while (!cursor.isFinished) {
      const changes = cursor.read(Infinity).map(([key]): Change => [key])
      db.store.append(changes, false)
      db.store.table.apply(changes)
    }
  }
}

interface Batch {
  readonly db: Database
  changes: Change[]
}

function changesOf(operation: Options | null): Change[] {
  if (operation?.type === 'put') return [[bytesOf(operation.key), bytesOf(operation.value)]]
  return operation?.type === 'del' ? [[bytesOf(operation.key)]] : []
}

/** Returns the native functions that classic-level has kept from leveldown. Without a callback, they return promises. */
export function commonCalls(thread: Incarnation, name: 'classic-level' | 'leveldown') {
  const create = (): Database => new Database(thread, name === 'classic-level')
  const refuse = (call: string) => (): never => {
    throw unsupportedCall(thread, `${call} of ${name}`, "LevelDB's table files are not simulated")
  }
  return {
    db_init: create,
    db_open: (db: Database, location: string, options: Options, done?: Callback) =>
      db.open(location, options, done),
    db_close: (db: Database, done?: Callback) => db.close(done),
    db_put: (db: Database, key: unknown, value: unknown, options: Options, done?: Callback) =>
      db.write([[bytesOf(key), bytesOf(value)]], options, done),
    db_del: (db: Database, key: unknown, options: Options, done?: Callback) =>
      db.write([[bytesOf(key)]], options, done),
    db_approximate_size: (db: Database, start: unknown, end: unknown, done?: Callback) =>
      db.run(done, () => {
        const { compacted } = db.store
        const entries = compacted.slice(rank(compacted, bytesOf(start)), rank(compacted, bytesOf(end)))
        return [entries.reduce((sum, [key, value]) => sum + key.length + value.length, 0)]
      }),
    db_compact_range: (db: Database, _start: unknown, _end: unknown, done?: Callback) =>
      db.change(done, () => db.store.compact()),
    db_get_property: refuse('getProperty'),
    destroy_db: (location: string, done?: Callback) => create().destroy(location, done),
    repair_db: refuse('repair'),
    batch_do: (db: Database, operations: Options[], options: Options, done?: Callback) =>
      db.write(operations.flatMap(changesOf), options, done),
    batch_init: (db: Database): Batch => ({ db, changes: [] }),
    batch_put: (batch: Batch, key: unknown, value: unknown) =>
      void batch.changes.push([bytesOf(key), bytesOf(value)]),
    batch_del: (batch: Batch, key: unknown) => void batch.changes.push([bytesOf(key)]),
    batch_clear: (batch: Batch) => void (batch.changes = []),
    batch_write: ({ db, changes }: Batch, options: Options, done?: Callback) =>
      db.write(changes, options, done),
    iterator_seek: ({ cursor }: { readonly cursor: Cursor }, key: unknown) => cursor.seek(bytesOf(key)),
  }
}
