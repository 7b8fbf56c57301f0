import type { Prepared, Value } from './connection.js'

/** The state that the statements of one better-sqlite3 database share. */
export interface State {
  isOpen: boolean
  /** Whether a statement is running, so that the caller is a user-defined function. */
  isBusy: boolean
  isUnsafe: boolean
  safeIntegers: boolean
  iterators: number
  /** Called before a statement runs. */
  readonly log: (statement: Prepared) => void
  /** Runs a statement that returns no rows. */
  readonly run: (statement: Prepared) => { readonly changes: number; readonly rowId: bigint }
  /** Called after SQL has run. */
  readonly ran: (sql: string) => void
}

export const BUSY = 'This database connection is busy executing a query'

/** @throws TypeError when the database cannot run a statement now */
export function checkReady(state: State, writes = false): void {
  if (!state.isOpen) throw new TypeError('The database connection is not open')
  if (state.isBusy || (writes && state.iterators > 0 && !state.isUnsafe)) throw new TypeError(BUSY)
}

export function whileBusy<T>(state: State, act: () => T): T {
  state.isBusy = true
  try {
    return act()
  } finally {
    state.isBusy = false
  }
}

/** Returns the argument of a method such as `pluck`, which is true by default. */
export function switchOf(given: readonly unknown[]): boolean {
  if (given.length > 0 && typeof given[0] !== 'boolean')
    throw new TypeError('Expected first argument to be a boolean')
  return given[0] !== false
}

export const fromSqlite = (value: Value, safeIntegers: boolean): Value =>
  typeof value === 'bigint' && !safeIntegers ? Number(value) : value

/** Returns undefined for a value that SQLite cannot store. */
export function toSqlite(value: unknown): Value | undefined {
  if (value === undefined || value === null) return null
  if (ArrayBuffer.isView(value)) return new Uint8Array(value.buffer, value.byteOffset, value.byteLength)
  if (typeof value === 'bigint') return BigInt.asIntN(64, value) === value ? value : undefined
  return typeof value === 'number' || typeof value === 'string' ? value : undefined
}

function isPlain(value: object): boolean {
  const prototype = Object.getPrototypeOf(value) as object | null
  // The object may come from another context of `node:vm`.
  return (
    prototype === null ||
    (Object.getPrototypeOf(prototype) === null && Object.hasOwn(prototype, 'hasOwnProperty'))
  )
}

/** Sets all parameters from values, arrays of values, and at most one object with named values. */
function bindAll(prepared: Prepared, given: readonly unknown[]): void {
  const numbered = prepared.parameters.map((name, i) => ({ name: name?.slice(1), number: i + 1 }))
  const named = numbered.filter(({ name }) => name !== undefined)
  const free = numbered.filter(({ name }) => name === undefined)
  let hasObject = false
  const set = (number: number | undefined, raw: unknown): void => {
    const value = toSqlite(raw)
    if (value === undefined && typeof raw === 'bigint')
      throw new RangeError('The bound string, buffer, or bigint is too big')
    if (value === undefined)
      throw new TypeError('SQLite3 can only bind numbers, strings, bigints, buffers, and null')
    if (number === undefined) throw new RangeError('Too many parameter values were provided')
    prepared.bind(number, value)
  }
  for (const one of given) {
    const isObject = typeof one === 'object' && one !== null && !ArrayBuffer.isView(one)
    if (Array.isArray(one)) for (const value of one) set(free.shift()?.number, value)
    else if (isObject && isPlain(one)) {
      if (hasObject) throw new TypeError('You cannot specify named parameters in two different objects')
      hasObject = true
      for (const { name, number } of named) {
        if (!Object.hasOwn(one, name!)) throw new RangeError(`Missing named parameter "${name}"`)
        set(number, (one as Record<string, unknown>)[name!])
      }
    } else if (isObject && named.length > 0)
      throw new TypeError('Named parameters can only be passed within plain objects')
    else set(free.shift()?.number, one)
  }
  if (named.length > 0 && !hasObject) throw new TypeError('Missing named parameters')
  if (free.length > 0) throw new RangeError('Too few parameter values were provided')
}

type Mode = 'flat' | 'pluck' | 'expand' | 'raw'

/** The result of `prepare` in better-sqlite3. */
export class Statement {
  readonly #state: State
  readonly #prepared: Prepared
  #mode: Mode = 'flat'
  #safeIntegers: boolean
  #isBound: boolean
  #isLocked = false
  readonly reader: boolean
  readonly readonly: boolean

  constructor(
    state: State,
    prepared: Prepared,
    readonly source: string,
    readonly database: object,
    kind?: 'pragma' | 'explain',
  ) {
    this.#state = state
    this.#prepared = prepared
    this.#safeIntegers = state.safeIntegers
    this.#isBound = kind === 'explain'
    this.reader = kind === 'pragma' || prepared.columns('name').length > 0
    this.readonly = prepared.isReadOnly
  }

  get busy(): boolean {
    return this.#state.isOpen && this.#isLocked
  }

  run(...given: unknown[]): object {
    const { changes, rowId } = this.#execute(given, true, () => this.#state.run(this.#prepared))
    return { changes, lastInsertRowid: fromSqlite(rowId, this.#safeIntegers) }
  }

  get(...given: unknown[]): unknown {
    return this.#execute(given, false, () => (this.#prepared.step() ? this.#reader()() : undefined))
  }

  all(...given: unknown[]): unknown[] {
    return this.#execute(given, false, () => {
      const rows: unknown[] = []
      let read: (() => unknown) | undefined
      while (this.#prepared.step()) rows.push((read ??= this.#reader())())
      return rows
    })
  }

  iterate(...given: unknown[]): IterableIterator<unknown> {
    const state = this.#state
    this.#begin(given, false)
    this.#isLocked = true
    state.iterators++
    let isOver = false
    const end = (): IteratorResult<unknown> => {
      if (state.isBusy) throw new TypeError(BUSY)
      if (!isOver) {
        isOver = true
        this.#isLocked = false
        state.iterators--
        this.#end()
      }
      return { value: undefined, done: true }
    }
    const next = (): IteratorResult<unknown> => {
      if (state.isBusy) throw new TypeError(BUSY)
      let hasRow = false
      try {
        hasRow = !isOver && whileBusy(state, () => this.#prepared.step())
      } finally {
        if (!hasRow) end()
      }
      return hasRow ? { value: this.#reader()(), done: false } : end()
    }
    const iterator = {
      statement: this,
      next,
      return: end,
      [Symbol.iterator]: (): IterableIterator<unknown> => iterator,
    }
    return iterator
  }

  bind(...given: unknown[]): this {
    if (this.#isBound) throw new TypeError('The bind() method can only be invoked once per statement object')
    checkReady(this.#state)
    this.#checkIdle()
    bindAll(this.#prepared, given)
    this.#isBound = true
    return this
  }

  pluck(...given: unknown[]): this {
    return this.#switch('pluck', given)
  }

  expand(...given: unknown[]): this {
    return this.#switch('expand', given)
  }

  raw(...given: unknown[]): this {
    return this.#switch('raw', given)
  }

  safeIntegers(...given: unknown[]): this {
    this.#checkIdle()
    this.#safeIntegers = switchOf(given)
    return this
  }

  columns(): object[] {
    this.#checkReader('columns')
    checkReady(this.#state)
    const properties = ['name', 'origin_name', 'table_name', 'database_name', 'decltype'] as const
    const [names, origins, tables, databases, types] = properties.map((one) => this.#prepared.columns(one))
    return names.map((name, i) => ({
      name,
      column: origins[i],
      table: tables[i],
      database: databases[i],
      type: types[i],
    }))
  }

  toString(): string {
    return this.#isBound && this.#state.isOpen ? this.#prepared.expanded : this.source
  }

  #switch(mode: Mode, given: readonly unknown[]): this {
    this.#checkReader(mode)
    this.#checkIdle()
    if (switchOf(given)) this.#mode = mode
    else if (this.#mode === mode) this.#mode = 'flat'
    return this
  }

  #checkReader(method: string): void {
    if (!this.reader) throw new TypeError(`The ${method}() method is only for statements that return data`)
  }

  #checkIdle(): void {
    if (this.#state.isBusy) throw new TypeError(BUSY)
    if (this.#isLocked) throw new TypeError('This statement is busy executing a query')
  }

  #begin(given: readonly unknown[], writes: boolean): void {
    if (!writes && !this.reader) throw new TypeError('This statement does not return data. Use run() instead')
    checkReady(this.#state)
    this.#checkIdle()
    checkReady(this.#state, writes)
    if (!this.#isBound) bindAll(this.#prepared, given)
    else if (given.length > 0) throw new TypeError('This statement already has bound parameters')
    whileBusy(this.#state, () => this.#state.log(this.#prepared))
  }

  #end(): void {
    this.#prepared.reset()
    this.#state.ran(this.source)
  }

  #execute<T>(given: readonly unknown[], writes: boolean, act: () => T): T {
    this.#begin(given, writes)
    const result = whileBusy(this.#state, act)
    this.#end()
    return result
  }

  /** Returns a function that reads the current row in the chosen form. */
  #reader(): () => unknown {
    const prepared = this.#prepared
    const values = (): Value[] => prepared.row().map((value) => fromSqlite(value, this.#safeIntegers))
    if (this.#mode === 'raw') return values
    if (this.#mode === 'pluck') return () => values()[0]
    const names = prepared.columns('name') as string[]
    if (this.#mode === 'flat') return () => Object.fromEntries(values().map((value, i) => [names[i], value]))
    const tables = prepared.columns('table_name').map((table) => table ?? '$')
    return () => {
      const row = Object.fromEntries<Record<string, Value>>(tables.map((table) => [table, {}]))
      for (const [i, value] of values().entries()) row[tables[i]][names[i]] = value
      return row
    }
  }
}
