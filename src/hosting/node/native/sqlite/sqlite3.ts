import type { EventEmitter } from 'node:events'
import { types } from 'node:util'
import { inContext } from '../../../machine/effects.js'
import type { Incarnation } from '../../incarnation.js'
import { unsupportedCall } from '../../../machine/refusal.js'
import { Connection, type Prepared, type Value } from './connection.js'
import { createScheduler, type Scheduler, type Task } from './sqlite3-scheduler.js'

type Callback = (this: unknown, ...given: unknown[]) => void
type Parameter = readonly [key: number | string, value: Value | undefined]

const MODES = {
  OPEN_READONLY: 1,
  OPEN_READWRITE: 2,
  OPEN_CREATE: 4,
  OPEN_URI: 0x40,
  OPEN_FULLMUTEX: 0x1_0000,
  OPEN_SHAREDCACHE: 0x2_0000,
  OPEN_PRIVATECACHE: 0x4_0000,
}
/** SQLite's primary result codes, in the order of their numbers. */
const CODES =
  'OK ERROR INTERNAL PERM ABORT BUSY LOCKED NOMEM READONLY INTERRUPT IOERR CORRUPT NOTFOUND FULL CANTOPEN PROTOCOL EMPTY SCHEMA TOOBIG CONSTRAINT MISMATCH MISUSE NOLFS AUTH FORMAT RANGE NOTADB'.split(
    ' ',
  )
/** The options that accept strings in double quotes, as the package's own build does. */
const DOUBLE_QUOTES = [1013, 1014]
const BUSY_TIMEOUT = 1000

const errorOf = (message: string, code: string): Error =>
  Object.assign(new Error(`${code}: ${message}`), { errno: CODES.indexOf(code.replace('SQLITE_', '')), code })

/** Removes and returns the last argument if it is a function. */
const callbackOf = (given: unknown[]): Callback | undefined =>
  typeof given.at(-1) === 'function' ? (given.pop() as Callback) : undefined

/** Returns undefined for a value that the package does not bind. */
function toSqlite(value: unknown): Value | undefined {
  if (typeof value === 'number') return (value | 0) === value ? BigInt(value) : value
  if (typeof value === 'boolean') return BigInt(value)
  if (value === null || typeof value === 'string') return value
  if (types.isUint8Array(value)) return Buffer.from(value)
  if (types.isDate(value)) return value.getTime()
  if (types.isRegExp(value)) return String(value)
  return typeof value === 'object' ? '[object Object]' : undefined
}

function parametersOf(given: readonly unknown[]): Parameter[] {
  const [first] = given
  if (toSqlite(first) === '[object Object]' && typeof first === 'object' && !Array.isArray(first))
    return Object.entries(first!).map(([key, value]) => [
      /^\d+$/.test(key) ? Number(key) : key,
      toSqlite(value),
    ])
  return Array.from(Array.isArray(first) ? first : given, (value, i) => [i + 1, toSqlite(value)])
}

/**
 * Returns a task that does some work and passes its results to a callback. Without a callback, an error becomes an event.
 *
 * @param self - `this` of the callback. The package adds the methods of `EventEmitter` to its classes
 */
function task(self: object, callback: Callback | undefined, work: () => unknown[] | void): Task {
  const run = inContext((act: () => void) => act())
  return () => {
    let results: unknown[] = []
    run(() => {
      try {
        results = [null, ...(work() ?? [])]
      } catch (error) {
        results = [error]
      }
    })
    return () =>
      run(() => {
        if (callback !== undefined) callback.apply(self, results)
        else if (results[0] !== null) (self as EventEmitter).emit('error', results[0])
      })
  }
}

/** The state and the work of one database. */
class Queue {
  connection: Connection | undefined
  traces = false
  readonly scheduler: Scheduler

  constructor(incarnation: Incarnation) {
    this.scheduler = createScheduler(incarnation)
  }

  /** @throws Error when the database is not open */
  opened(): Connection {
    if (this.connection === undefined) throw errorOf('Database is closed', 'SQLITE_MISUSE')
    return this.connection
  }
}

const queues = new WeakMap<object, Queue>()

/** Returns the native part of the package sqlite3, versions 5 and 6. The package changes the classes, so each program has its own. */
export function sqliteBinding(incarnation: Incarnation): object {
  const codes = Object.fromEntries(CODES.map((name, code) => [name, code]))
  function Backup(): never {
    throw unsupportedCall(incarnation, 'backup of sqlite3', 'it is not simulated, VACUUM INTO does the same')
  }
  return {
    ...MODES,
    ...codes,
    VERSION: '3.51.1',
    VERSION_NUMBER: 3_051_001,
    Backup,
    Database: databaseClass(incarnation),
    Statement: class extends Statement {},
  }
}

function databaseClass(incarnation: Incarnation): object {
  const refuse = (call: string): Error =>
    unsupportedCall(incarnation, `${call} of sqlite3`, 'it is not simulated')
  return class Database {
    readonly mode: number
    readonly #queue = new Queue(incarnation)

    constructor(
      readonly filename: string,
      ...rest: unknown[]
    ) {
      if (typeof filename !== 'string') throw new TypeError('String expected')
      const queue = this.#queue
      queues.set(this, queue)
      const callback = rest.find((one) => typeof one === 'function') as Callback | undefined
      this.mode =
        typeof rest[0] === 'number'
          ? rest[0]
          : MODES.OPEN_READWRITE | MODES.OPEN_CREATE | MODES.OPEN_FULLMUTEX
      const open = task(this, callback, () => {
        const connection = (queue.connection = new Connection(incarnation, filename, this.mode, errorOf))
        connection.sqlite.c.busy_timeout(connection.handle, BUSY_TIMEOUT)
        for (const option of DOUBLE_QUOTES) connection.configure(option, true)
      })
      queue.scheduler.add(() => {
        const deliver = open()
        return () => (deliver(), this.open && this.#emit('open'))
      }, true)
    }

    get open(): boolean {
      return this.#queue.connection !== undefined
    }

    exec(sql: string, callback?: Callback): this {
      const trace = (statement: Prepared): unknown =>
        this.#queue.traces && this.#emit('trace', statement.expanded)
      return this.#add(callback, (connection) => void connection.each(sql, trace))
    }

    wait(callback?: Callback): this {
      return this.#add(callback, () => {})
    }

    close(callback?: Callback): this {
      let isClosed = false
      const close = task(this, callback, () => {
        const connection = this.#queue.opened()
        if (connection.statements.size > 0)
          throw errorOf('unable to close due to unfinalized statements or unfinished backups', 'SQLITE_BUSY')
        connection.close()
        this.#queue.connection = undefined
        isClosed = true
      })
      this.#queue.scheduler.add(() => {
        const deliver = close()
        return () => {
          if (isClosed) process.nextTick(() => this.#emit('close'))
          deliver()
        }
      }, true)
      return this
    }

    serialize(act?: Callback): this {
      return this.#setMode(true, act)
    }

    parallelize(act?: Callback): this {
      return this.#setMode(false, act)
    }

    configure(option: string, first: number, second: number): this {
      if (option === 'trace') this.#queue.traces = Boolean(first)
      else if (option === 'busyTimeout')
        this.#add(undefined, ({ sqlite, handle }) => void sqlite.c.busy_timeout(handle, first))
      else if (option === 'limit')
        this.#add(undefined, ({ sqlite, handle }) => void sqlite.c.limit(handle, first, second))
      else if (first) throw refuse(`configure('${option}')`)
      return this
    }

    /** Has no effect, because no statement is running while the program's code is. */
    interrupt(): this {
      return this
    }

    loadExtension(): never {
      throw refuse('loadExtension')
    }

    /** Sets the mode during `act`, or without it for all later calls. */
    #setMode(isSerial: boolean, act: Callback | undefined): this {
      const { scheduler } = this.#queue
      const before = scheduler.isSerial
      scheduler.isSerial = isSerial
      if (act === undefined) return this
      try {
        act.call(this)
      } finally {
        scheduler.isSerial = before
      }
      return this
    }

    #add(callback: Callback | undefined, work: (connection: Connection) => void): this {
      this.#queue.scheduler.add(
        task(this, callback, () => work(this.#queue.opened())),
        true,
      )
      return this
    }

    #emit(name: string, ...given: unknown[]): boolean {
      return (this as unknown as EventEmitter).emit(name, ...given)
    }
  }
}

class Statement {
  declare lastID: number
  declare changes: number
  readonly #database: EventEmitter
  readonly #queue: Queue
  #prepared: Prepared | undefined
  /** Calls that wait until it is prepared. They never run if that fails. */
  #waiting: Task[] | undefined = []
  #isFinalized = false
  /** Whether `get` has passed the last row. */
  #isDone = false

  constructor(
    database: EventEmitter,
    readonly sql: string,
    callback?: Callback,
  ) {
    if (typeof sql !== 'string') throw new TypeError('SQL query expected')
    this.#database = database
    const queue = (this.#queue = queues.get(database)!)
    const prepare = (): void => {
      ;[this.#prepared] = queue.opened().prepare(sql)
      for (const act of this.#waiting!) queue.scheduler.addTo(this, act)
      this.#waiting = undefined
    }
    queue.scheduler.add(task(this, callback, prepare), false)
  }

  bind(...given: unknown[]): this {
    return this.#call(given, () => {})
  }

  run(...given: unknown[]): this {
    return this.#call(given, (prepared) => {
      this.#restart(prepared).step()
      const { lastRowId, changes } = this.#queue.opened()
      Object.assign(this, { lastID: Number(lastRowId), changes })
    })
  }

  /** Returns the next row, or the first one if there are parameters. */
  get(...given: unknown[]): this {
    return this.#call(given, (prepared) => {
      this.#trace(prepared)
      this.#isDone ||= !prepared.step()
      return this.#isDone ? [] : [rowOf(prepared)]
    })
  }

  all(...given: unknown[]): this {
    return this.#call(given, (prepared) => [this.#rows(prepared)])
  }

  each(...given: unknown[]): this {
    const last = callbackOf(given)
    const before = callbackOf(given)
    const [onRow, complete] = before === undefined ? [last] : [before, last]
    const report: Callback = (error, rows) => {
      if (error !== null) onRow?.call(this, error)
      const all = (rows ?? []) as object[]
      for (const row of all) onRow?.call(this, null, row)
      complete?.call(this, null, all.length)
    }
    return this.#call([...given, report], (prepared) => [this.#rows(prepared)])
  }

  reset(callback?: Callback): this {
    return this.#call(callback ? [callback] : [], (prepared) => {
      prepared.reset()
      this.#isDone = false
    })
  }

  finalize(callback?: Callback): object {
    const finalize = (): void => {
      this.#prepared?.finalize()
      this.#isFinalized = true
      callback?.call(this)
    }
    const deliver = inContext(finalize)
    this.#add(() => deliver)
    return this.#database
  }

  #add(act: Task): void {
    if (this.#waiting === undefined) this.#queue.scheduler.addTo(this, act)
    else this.#waiting.push(act)
  }

  #call(given: unknown[], work: (prepared: Prepared) => unknown[] | void): this {
    const callback = callbackOf(given)
    const parameters = parametersOf(given)
    const act = (): unknown[] | void => {
      const prepared = this.#prepared
      if (this.#isFinalized) throw errorOf('Statement is already finalized', 'SQLITE_MISUSE')
      if (prepared === undefined) throw errorOf('not an error', 'SQLITE_MISUSE')
      if (parameters.length > 0) {
        prepared.reset()
        prepared.unbind()
        this.#isDone = false
      }
      for (const [key, value] of parameters)
        if (value !== undefined)
          prepared.bind(typeof key === 'number' ? key : prepared.parameters.indexOf(key) + 1, value)
      return work(prepared)
    }
    this.#add(task(this, callback, act))
    return this
  }

  #trace(prepared: Prepared): void {
    if (this.#queue.traces) this.#database.emit('trace', prepared.expanded)
  }

  #restart(prepared: Prepared): Prepared {
    prepared.reset()
    this.#trace(prepared)
    return prepared
  }

  #rows(prepared: Prepared): object[] {
    const rows: object[] = []
    for (this.#restart(prepared); prepared.step();) rows.push(rowOf(prepared))
    return rows
  }
}

function rowOf(prepared: Prepared): object {
  const names = prepared.columns('name') as string[]
  return Object.fromEntries(
    prepared.row().map((value, i) => [names[i], typeof value === 'bigint' ? Number(value) : value]),
  )
}
