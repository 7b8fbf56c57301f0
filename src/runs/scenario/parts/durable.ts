import { formatValue } from '../../../engine/input/index.js'
import { RECORDS_TO_HASH_KEY } from '../../../engine/kernel/disk.js'
import type { Disk, Env } from '../../../engine/kernel/index.js'
import { seal } from '../../../engine/kernel/seal.js'
import { ON_DISK_LABEL, DISPLAY_VALUE, PREVIOUS_VALUE_KEY } from '../../../engine/kernel/shown-as.js'
import { executeOnce, type SessionTable } from './session-table.js'
import {
  archiveIfFull,
  type StoredResults,
  createEmptyResults,
  readStoredResults,
  serializeRecentSessions,
  addSession,
} from './stored-results.js'

/** The number of writes to each file of a disk. */
const writesByDisk = new WeakMap<Disk, Map<string, { count: number }>>()
/** For each `Durable`, its file's write count, and the count that this instance last saw. They differ if another instance has written. */
const writesByInstance = new WeakMap<object, { readonly all: { count: number }; known: number }>()

/**
 * A value that survives crashes. It is read when it is created, and each change is flushed before the call returns. The value is frozen plain
 * data. Each change writes all of it, so a log of thousands of entries belongs into a `Journal` of `seedbed/protocols/journal`.
 *
 * @example
 * ```ts
 * import { Durable, run, scenario, services } from 'seedbed'
 * const voter = (env) => {
 *   const state = new Durable(env, 'state', { term: 0, vote: null })
 *   return { start: () => state.update({ term: state.value.term + 1 }) }
 * }
 * const voting = scenario({ name: 'voting', servers: services({ voter }), duration: 10, checks: [] })
 * const { verdict } = await run(voting, { seed: 1 })
 * verdict // => 'pass'
 * ```
 * @public
 */
export class Durable<T> {
  private readonly disk: Disk
  private stored: T
  private answers: StoredResults | undefined
  private isChanging = false

  /**
   * @param file - a disk file for this value alone. Its first record is the value. `once` also uses a second file with the suffix `.answers`
   * @param initial - the value until the first change
   */
  constructor(
    env: Pick<Env, 'disk'>,
    private readonly file: string,
    initial: T,
  ) {
    if (env?.disk === undefined)
      throw new TypeError(
        `Durable: found ${formatValue(env)}; expected env. The initial value of a field cannot read this.env yet, so create the Durable in the constructor`,
      )
    if (typeof file !== 'string')
      throw new TypeError(`Durable: found ${formatValue(file)} after env; expected the name of a file`)
    seal(initial)
    this.disk = env.disk
    const records = this.disk.recover<unknown>(file)
    this.stored = records.length === 0 ? initial : (records[0] as T)
    this.answers = readStoredResults(this.disk, file, records[1])
    const files = writesByDisk.get(this.disk) ?? new Map<string, { count: number }>()
    const all = files.get(file) ?? { count: 0 }
    writesByDisk.set(this.disk, files.set(file, all))
    writesByInstance.set(this, { all, known: all.count })
  }

  get value(): Readonly<T> {
    return this.stored
  }

  /** Replaces the value. @throws DiskFullError; the value is then unchanged. @throws TypeError if another `Durable` has written the file */
  set(value: T): void {
    seal(value)
    this.atomically(() => (this.stored = value))
  }

  /** Replaces some fields of an object, with one write. @param options - `delete` names fields to remove, such as a row of a table */
  update(
    fields: T extends readonly unknown[] ? never : Partial<T & object>,
    // A number is accepted because `rows.forEach(table.update, table)` passes an index.
    options: { readonly delete?: readonly (keyof T | number)[] } | number = {},
  ): void {
    for (const part of [this.stored, fields])
      if (typeof part !== 'object' || part === null || Array.isArray(part))
        throw new TypeError(
          `update of "${this.file}": found ${formatValue(part)}; expected an object. Use set for other values`,
        )
    const value = { ...this.stored, ...fields }
    for (const key of getDeletedKeys(options, this.file)) delete value[key as keyof typeof value]
    this.set(value)
  }

  /**
   * Calls `execute` at most once per request id, like `Sessions.once`, but keeps the result on the disk. The changes that `execute` makes
   * to this value are written together with the result, when it has returned. If it throws, they are undone.
   */
  once<R>(id: string, execute: () => R): R {
    assertSoleWriter(this, this.file)
    if (!this.isChanging) this.answers &&= archiveIfFull(this.answers, this.disk, this.file)
    const tables = (): SessionTable[] =>
      this.answers === undefined ? [] : [this.answers.recent, this.answers.older]
    return this.atomically(() =>
      executeOnce(tables, id, execute, (name, session) => {
        this.answers = addSession(this.answers ?? createEmptyResults(), name, session)
      }),
    )
  }

  /** @internal */
  [DISPLAY_VALUE](): object {
    return { [ON_DISK_LABEL]: this.stored }
  }

  private atomically<R>(change: () => R): R {
    if (this.isChanging) return change()
    const { stored, answers } = this
    this.isChanging = true
    try {
      const result = change()
      if (Object.is(stored, this.stored) && answers === this.answers) return result
      assertSoleWriter(this, this.file)
      const records = buildRecords(this.stored, this.answers)
      this.disk.replace(this.file, Object.defineProperty(records, PREVIOUS_VALUE_KEY, { value: stored }))
      const writes = writesByInstance.get(this)
      if (writes !== undefined) writes.known = ++writes.all.count
      this.disk.flush()
      return result
    } catch (error) {
      Object.assign(this, { stored, answers })
      throw error
    } finally {
      this.isChanging = false
    }
  }
}

function buildRecords(value: unknown, answers: StoredResults | undefined): unknown[] {
  if (answers === undefined) return [value]
  const { whole, plain } = serializeRecentSessions(answers)
  return Object.defineProperty([value, whole], RECORDS_TO_HASH_KEY, { value: [value, plain] })
}

function assertSoleWriter(durable: object, file: string): void {
  const writes = writesByInstance.get(durable)
  if (writes !== undefined && writes.known !== writes.all.count)
    throw new TypeError(
      `two Durables use the file "${file}", so one would overwrite the changes of the other. Give each its own file, or share one Durable`,
    )
}

function getDeletedKeys(options: object | number | null, file: string): readonly unknown[] {
  const { delete: keys = [], ...others } = (options ?? {}) as { readonly delete?: unknown }
  if (Array.isArray(keys) && Object.keys(others).length === 0) return keys
  throw new TypeError(
    `update of "${file}": found the options ${formatValue(options)}; expected { delete: ['key'] }`,
  )
}
