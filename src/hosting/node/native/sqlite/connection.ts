import type { Incarnation } from '../../incarnation.js'
import { Vfs } from './vfs.js'
import { Sqlite } from './wasm.js'

/** A value of SQLite. An integer is a bigint. */
export type Value = null | number | bigint | string | Uint8Array

/** Returns the error of a package for a failed call. */
export type ErrorOf = (message: string, name: string, code: number) => Error

const OK = 0
const ROW = 100
const DONE = 101
const INTEGER = 1
const FLOAT = 2
const TEXT = 3
const BLOB = 4
/** Tells SQLite to copy a value. */
const TRANSIENT = -1
/** SQLite frees the bytes of a deserialized database, and may enlarge them. */
const OWNED = 3

/** The SQLite of each program, by its volume. The threads of a program share it, so they see each other's locks. */
const instances = new WeakMap<object, Sqlite>()

/** An open database, as the bindings of packages use it. */
export class Connection {
  readonly sqlite: Sqlite
  readonly handle: number
  readonly statements = new Set<Prepared>()
  /** The error of a user-defined function, which the running statement throws instead of its own. */
  thrown: { readonly error: unknown } | undefined
  /** Room for the results of C functions. */
  private readonly out: number

  constructor(
    { volume }: Incarnation,
    file: string,
    flags: number,
    private readonly errorOf: ErrorOf,
  ) {
    const sqlite = (this.sqlite = instances.get(volume) ?? new Sqlite())
    if (!instances.has(volume)) new Vfs(sqlite)
    instances.set(volume, sqlite)
    this.out = sqlite.allocate(8)
    const code = sqlite.using(file, (name) => sqlite.c.open_v2(name, this.out, flags, 0))
    this.handle = sqlite.read(this.out)
    try {
      this.check(code)
    } catch (error) {
      this.close()
      throw error
    }
    // The WebAssembly build has larger pages than native ones.
    this.attempt('PRAGMA page_size = 4096')
  }

  get inTransaction(): boolean {
    return this.sqlite.c.get_autocommit(this.handle) === 0
  }

  get changes(): number {
    return this.sqlite.c.changes(this.handle)
  }

  get lastRowId(): bigint {
    return BigInt(this.sqlite.c.last_insert_rowid(this.handle))
  }

  /** @throws the package's error, unless the code means success */
  check(code: number): void {
    const { sqlite, thrown } = this
    this.thrown = undefined
    if (thrown !== undefined) throw thrown.error
    if (code !== OK) throw this.errorOf(sqlite.text(sqlite.c.errmsg(this.handle))!, sqlite.nameOf(code), code)
  }

  /** Runs a statement that sets a default. The program's own first statement reports a file that is damaged or locked. */
  attempt(sql: string): Value | undefined {
    try {
      return this.each(sql)
    } catch {
      return undefined
    }
  }

  /** Runs all statements of a text. Returns the first value of the last row. */
  each(sql: string, before?: (statement: Prepared) => void): Value | undefined {
    const { sqlite } = this
    let last: Value | undefined
    sqlite.using(sql, (start) => {
      for (let at = start; sqlite.heap[at] !== 0;) {
        const statement = this.prepareAt(at)
        at = sqlite.read(this.out + 4)
        try {
          if (statement !== undefined) before?.(statement)
          while (statement?.step() === true) [last] = statement.row()
        } finally {
          statement?.finalize()
        }
      }
    })
    return last
  }

  /** Returns the first statement of a text, if it has one, and the rest of the text. */
  prepare(sql: string): [statement: Prepared | undefined, rest: string] {
    const { sqlite } = this
    return sqlite.using(sql, (at) => [this.prepareAt(at), sqlite.text(sqlite.read(this.out + 4))!])
  }

  /** Switches one of the `SQLITE_DBCONFIG` options. */
  configure(option: number, isOn: boolean): void {
    this.sqlite.c._wasm_db_config_ip(this.handle, option, Number(isOn), 0)
  }

  /** Returns the bytes of an attached database. */
  serialize(schema: string): Buffer {
    const { sqlite, out } = this
    const at = sqlite.using(schema, (name) => sqlite.c.serialize(this.handle, name, out, 0))
    const bytes = Buffer.from(sqlite.heap.subarray(at, at === 0 ? 0 : at + sqlite.read(out)))
    sqlite.c.free(at)
    return bytes
  }

  deserialize(bytes: Uint8Array, isReadOnly: boolean): void {
    const { sqlite } = this
    const size = BigInt(bytes.length)
    const flags = OWNED | (isReadOnly ? 4 : 0)
    this.check(sqlite.c.deserialize(this.handle, 0, sqlite.copy(bytes), size, size, flags))
  }

  /** Returns the arguments of a user-defined function. */
  argumentsAt(list: number, count: number): Value[] {
    return Array.from({ length: count }, (_, i) => get(this.sqlite, 'value', this.sqlite.read(list + 4 * i)))
  }

  /** Sets the result of a user-defined function. */
  answer(context: number, value: Value): void {
    put(this.sqlite, 'result', value, context)
  }

  close(): void {
    for (const statement of this.statements) statement.finalize()
    this.sqlite.c.close_v2(this.handle)
    this.sqlite.c.free(this.out)
  }

  private prepareAt(sql: number): Prepared | undefined {
    const { sqlite, out } = this
    this.check(sqlite.c.prepare_v2(this.handle, sql, -1, out, out + 4))
    return sqlite.read(out) === 0 ? undefined : new Prepared(this, sqlite.read(out))
  }
}

/** A prepared statement. */
export class Prepared {
  private readonly sqlite: Sqlite
  /** The names of its parameters with their prefixes, or null for a `?`. */
  readonly parameters: readonly (string | null)[]

  constructor(
    private readonly connection: Connection,
    private handle: number,
  ) {
    const sqlite = (this.sqlite = connection.sqlite)
    const length = sqlite.c.bind_parameter_count(handle)
    this.parameters = Array.from({ length }, (_, i) =>
      sqlite.text(sqlite.c.bind_parameter_name(handle, i + 1)),
    )
    connection.statements.add(this)
  }

  get isReadOnly(): boolean {
    return this.sqlite.c.stmt_readonly(this.handle) !== 0
  }

  /** Its text with the values of the parameters. */
  get expanded(): string {
    const at = this.sqlite.c.expanded_sql(this.handle)
    const text = this.sqlite.text(at)
    this.sqlite.c.free(at)
    return text ?? ''
  }

  /** Sets a parameter. The first has the number 1. */
  bind(number: number, value: Value): void {
    this.connection.check(put(this.sqlite, 'bind', value, this.handle, number))
  }

  unbind(): void {
    if (this.handle !== 0) this.sqlite.c.clear_bindings(this.handle)
  }

  /** Returns whether there is another row. */
  step(): boolean {
    const code = this.sqlite.c.step(this.handle)
    if (code !== ROW && code !== DONE) this.reset()
    return code === ROW
  }

  /** Ends the execution, which may commit. */
  reset(): void {
    this.connection.check(this.sqlite.c.reset(this.handle))
  }

  row(): Value[] {
    const { sqlite, handle } = this
    return Array.from({ length: sqlite.c.column_count(handle) }, (_, i) => get(sqlite, 'column', handle, i))
  }

  /** Returns one property of each column. */
  columns(property: 'name' | 'origin_name' | 'table_name' | 'database_name' | 'decltype'): (string | null)[] {
    const { sqlite, handle } = this
    const read = sqlite.c[`column_${property}`]
    return Array.from({ length: sqlite.c.column_count(handle) }, (_, i) => sqlite.text(read(handle, i)))
  }

  finalize(): void {
    this.sqlite.c.finalize(this.handle)
    this.handle = 0
    this.connection.statements.delete(this)
  }
}

/** Reads a column or an argument. */
function get(sqlite: Sqlite, kind: 'column' | 'value', ...place: number[]): Value {
  const read = (what: string): number => sqlite.c[`${kind}_${what}`](...place)
  const type = read('type')
  if (type === INTEGER || type === FLOAT) return read(type === INTEGER ? 'int64' : 'double')
  if (type !== TEXT && type !== BLOB) return null
  const at = read(type === TEXT ? 'text' : 'blob')
  const end = at + read('bytes')
  return type === TEXT ? sqlite.heap.toString('utf8', at, end) : Buffer.from(sqlite.heap.subarray(at, end))
}

/** Sets a parameter or a result. Returns SQLite's result code. */
function put(sqlite: Sqlite, kind: 'bind' | 'result', value: Value, ...place: number[]): number {
  const write = (what: string, ...given: (number | bigint)[]): number =>
    sqlite.c[`${kind}_${what}`](...place, ...given)
  if (value === null) return write('null')
  if (typeof value === 'number') return write('double', value)
  if (typeof value === 'bigint') return write('int64', value)
  return sqlite.using(value, (at) =>
    write(typeof value === 'string' ? 'text' : 'blob', at, Buffer.byteLength(value), TRANSIENT),
  )
}
