import fs from 'node:fs'
import type { Incarnation } from '../../incarnation.js'
import { unsupportedCall } from '../../../machine/refusal.js'
import {
  BUSY,
  checkReady,
  fromSqlite,
  type State,
  Statement,
  switchOf,
  toSqlite,
  whileBusy,
} from './better-statement.js'
import { Connection, type Prepared } from './connection.js'

type UserFunction = (...given: unknown[]) => unknown
type ErrorClass = new (message: string, code: string) => Error

/** The arguments that the package passes to its native class. The last one is a file descriptor, since version 13. */
type Opening = [
  file: string,
  name: string,
  memory: boolean,
  readonly: boolean,
  mustExist: boolean,
  timeout: number,
  verbose: UserFunction | null,
  content: Buffer | null,
  fd?: number | null,
]

/** The last arguments of `function` and `aggregate`. `safeIntegers` is 2 if the default of the database counts. */
type Definition = [
  name: string,
  count: number,
  safeIntegers: number,
  deterministic: boolean,
  directOnly: boolean,
]

const OPEN = { readOnly: 1, readWrite: 2, create: 4 }
const FUNCTION = { utf8: 1, deterministic: 0x800, directOnly: 0x8_0000 }
const DEFENSIVE = 1010
/** The parts of a text that are no statement. */
const FILLER = /[\s;]+|--.*|\/\*[^]*?(\*\/|$)/g

/** Returns the native part of better-sqlite3, versions 8 to 13. */
export function betterSqliteBinding(incarnation: Incarnation): object {
  let SqliteError: ErrorClass
  const initialize = (given: ErrorClass): void => void (SqliteError = given)
  return {
    initialize,
    setErrorConstructor: initialize,
    Database: function (...given: Opening) {
      return new Database(incarnation, SqliteError, given)
    },
  }
}

class Database {
  readonly name: string
  readonly memory: boolean
  readonly readonly: boolean
  readonly #incarnation: Incarnation
  readonly #connection: Connection
  readonly #state: State
  /** Whether the program has set `synchronous`. */
  #choseSynchronous = false

  constructor(incarnation: Incarnation, SqliteError: ErrorClass, opening: Opening) {
    const [file, name, memory, readonly, mustExist, timeout, verbose, content, fd] = opening
    this.#incarnation = incarnation
    this.name = name
    this.memory = memory
    this.readonly = readonly
    if (typeof fd === 'number') this.#refuse('Database with a file descriptor', 'pass the name of the file')
    const flags = readonly ? OPEN.readOnly : OPEN.readWrite | (mustExist ? 0 : OPEN.create)
    const connection = new Connection(incarnation, file, flags, (text, code) => new SqliteError(text, code))
    this.#connection = connection
    const { c } = connection.sqlite
    c.extended_result_codes(connection.handle, 1)
    c.busy_timeout(connection.handle, timeout)
    connection.configure(DEFENSIVE, true)
    if (content !== null) connection.deserialize(content, readonly)
    connection.attempt('PRAGMA foreign_keys = ON; PRAGMA cache_size = -16000')
    this.#followJournalMode()
    const flagsOfState = { isOpen: true, isBusy: false, isUnsafe: false, safeIntegers: false, iterators: 0 }
    this.#state = {
      ...flagsOfState,
      log: (statement) => void verbose?.(statement.expanded),
      run: (statement) => this.#run(statement),
      ran: (sql) => this.#ran(sql),
    }
  }

  get open(): boolean {
    return this.#state.isOpen
  }

  get inTransaction(): boolean {
    return this.open && this.#connection.inTransaction
  }

  prepare(source: unknown, database: object, isPragma: boolean, explains?: boolean): Statement {
    if (typeof source !== 'string') throw new TypeError('Expected first argument to be a string')
    checkReady(this.#state, isPragma)
    const [prepared, rest] = this.#connection.prepare(source)
    if (prepared === undefined) throw new RangeError('The supplied SQL string contains no statements')
    if (rest.replace(FILLER, '') !== '') {
      prepared.finalize()
      throw new RangeError('The supplied SQL string contains more than one statement')
    }
    return new Statement(
      this.#state,
      prepared,
      source,
      database,
      isPragma ? 'pragma' : explains === true ? 'explain' : undefined,
    )
  }

  exec(source: unknown): void {
    if (typeof source !== 'string') throw new TypeError('Expected first argument to be a string')
    checkReady(this.#state, true)
    whileBusy(this.#state, () => this.#connection.each(source, this.#state.log))
    this.#ran(source)
  }

  close(): void {
    const state = this.#state
    if (!state.isOpen) return
    if (state.isBusy || state.iterators > 0) throw new TypeError(BUSY)
    state.isOpen = false
    this.#connection.close()
  }

  defaultSafeIntegers(...given: unknown[]): void {
    this.#state.safeIntegers = switchOf(given)
  }

  unsafeMode(...given: unknown[]): void {
    this.#state.isUnsafe = switchOf(given)
    if (this.open) this.#connection.configure(DEFENSIVE, !this.#state.isUnsafe)
  }

  serialize(schema: string): Buffer {
    checkReady(this.#state, true)
    return this.#connection.serialize(schema)
  }

  /** Returns a backup that copies all pages in one step. */
  backup(_database: object, schema: string, file: string): object {
    checkReady(this.#state)
    const transfer = (pages: number): object => {
      checkReady(this.#state)
      const totalPages = Number(this.#connection.each(`PRAGMA "${schema.replaceAll('"', '""')}".page_count`))
      if (pages === 0 && totalPages > 0) return { totalPages, remainingPages: totalPages }
      fs.writeFileSync(file, this.#connection.serialize(schema), { flush: true })
      return { totalPages, remainingPages: 0 }
    }
    return { transfer, close() {} }
  }

  function(act: UserFunction, ...definition: Definition): void {
    const call = this.#callback(definition, 'iii>', (_context, given) => ({ result: act(...given) }))
    this.#define('create_function_v2', definition, [call, 0, 0, 0])
  }

  aggregate(
    start: unknown,
    step: UserFunction,
    inverse: UserFunction | null,
    result: UserFunction | null,
    ...definition: Definition
  ): void {
    const { c } = this.#connection.sqlite
    // The value of each group, by the address that SQLite gives it.
    const totals = new Map<number, unknown>()
    const groupOf = (context: number): number => {
      const group = c.aggregate_context(context, 1)
      if (!totals.has(group))
        totals.set(group, typeof start === 'function' ? (start as UserFunction)() : start)
      return group
    }
    const adding = (act: UserFunction): number =>
      this.#callback(definition, 'iii>', (context, given) => {
        const group = groupOf(context)
        const next = act(totals.get(group), ...given)
        if (next !== undefined) totals.set(group, next)
        return undefined
      })
    const reading = (isFinal: boolean): number =>
      this.#callback(definition, 'i>', (context) => {
        const group = groupOf(context)
        const total = totals.get(group)
        if (isFinal) totals.delete(group)
        return { result: result === null ? total : result(total) }
      })
    const window = inverse === null ? [0, 0] : [reading(false), adding(inverse)]
    this.#define('create_window_function', definition, [adding(step), reading(true), ...window, 0])
  }

  table(): never {
    return this.#refuse(
      'table',
      'virtual tables in JavaScript are not simulated, fill a temporary table instead',
    )
  }

  loadExtension(): never {
    return this.#refuse(
      'loadExtension',
      'an extension is native code, define its functions with db.function instead',
    )
  }

  #refuse(call: string, because: string): never {
    throw unsupportedCall(this.#incarnation, `${call} of better-sqlite3`, because)
  }

  #run(statement: Prepared): ReturnType<State['run']> {
    const connection = this.#connection
    const total = (): number => connection.sqlite.c.total_changes(connection.handle)
    const before = total()
    statement.step()
    statement.reset()
    return { changes: total() === before ? 0 : connection.changes, rowId: connection.lastRowId }
  }

  #ran(sql: string): void {
    if (!/\bpragma\b/i.test(sql)) return
    if (/\bsynchronous\s*[=(]/i.test(sql)) this.#choseSynchronous = true
    if (/\bjournal_mode\s*[=(]/i.test(sql)) this.#followJournalMode()
  }

  /** better-sqlite3 is compiled with `synchronous = NORMAL` as the default for WAL, with which a crash of the machine loses commits. */
  #followJournalMode(): void {
    if (this.#choseSynchronous) return
    const isWal = this.#connection.attempt('PRAGMA journal_mode') === 'wal'
    this.#connection.attempt(`PRAGMA synchronous = ${isWal ? 'NORMAL' : 'FULL'}`)
  }

  /** Returns a function pointer for a part of a user-defined function. */
  #callback(
    [name, , safe]: Definition,
    signature: string,
    act: (context: number, given: unknown[]) => { readonly result: unknown } | undefined,
  ): number {
    const connection = this.#connection
    const { sqlite } = connection
    const safeIntegers = safe === 2 ? this.#state.safeIntegers : safe === 1
    return sqlite.pointerTo(signature, (context: number, count: number = 0, list: number = 0) => {
      try {
        const outcome = act(
          context,
          connection.argumentsAt(list, count).map((one) => fromSqlite(one, safeIntegers)),
        )
        if (outcome === undefined) return
        const value = toSqlite(outcome.result)
        if (value !== undefined) return connection.answer(context, value)
        const returned = `User-defined ${signature === 'i>' ? 'aggregate' : 'function'} ${name}() returned`
        throw typeof outcome.result === 'bigint'
          ? new RangeError(`${returned} a bigint that was too big`)
          : new TypeError(`${returned} an invalid value`)
      } catch (error) {
        connection.thrown ??= { error }
        sqlite.c.result_error_code(context, 1)
      }
    })
  }

  #define(
    how: string,
    [name, count, , deterministic, directOnly]: Definition,
    pointers: readonly number[],
  ): void {
    checkReady(this.#state, true)
    const { sqlite, handle } = this.#connection
    const flags =
      FUNCTION.utf8 | (deterministic ? FUNCTION.deterministic : 0) | (directOnly ? FUNCTION.directOnly : 0)
    this.#connection.check(
      sqlite.using(name, (at) => sqlite.c[how](handle, at, count, flags, 0, ...pointers)),
    )
  }
}
