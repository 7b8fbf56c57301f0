import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { outsideHandlers } from '../../../../engine/kernel/guard/index.js'

/** A function that C code calls. Pointers are numbers, and 64-bit integers are bigints. */
export type Callback = (...given: any[]) => unknown

/** The parts of `WebAssembly` that are used here. Node's types do not declare them. */
interface Wasm {
  readonly Module: (new (code: Uint8Array) => object) & {
    imports(module: object): readonly { readonly module: string; readonly name: string }[]
  }
  readonly Instance: new (module: object, imports: object) => { readonly exports: Record<string, unknown> }
  readonly Memory: new (pages: object) => { readonly buffer: ArrayBuffer; grow(pages: number): number }
}

interface Table {
  grow(count: number): number
  set(index: number, value: unknown): void
}

const { Module, Instance, Memory } = (globalThis as unknown as { readonly WebAssembly: Wasm }).WebAssembly

const PAGE = 65_536
/** The limits of the memory with which SQLite was compiled, in pages. */
const MEMORY = { initial: 256, maximum: 32_768 }
const ENOSYS = 52

/** Compiled code has no state, so all programs share it. */
let compiled: object | undefined
const wrappers = new Map<string, object>()

/** Returns a module that exports the function that it imports. Only such a function fits into the table of function pointers. */
function wrapperFor(signature: string): object {
  const [parameters, results] = signature
    .split('>')
    .map((types) => Array.from(types, (type) => (type === 'j' ? 0x7e : 0x7f)))
  const section = (id: number, ...bytes: number[]): number[] => [id, bytes.length + 1, 1, ...bytes]
  const name = [1, 'f'.charCodeAt(0)]
  const type = section(1, 0x60, parameters.length, ...parameters, results.length, ...results)
  const header = Buffer.from('\0asm\x01\0\0\0')
  return new Module(
    Uint8Array.of(...header, ...type, ...section(2, ...name, ...name, 0, 0), ...section(7, ...name, 0, 0)),
  )
}

/** One instance of SQLite's official WebAssembly build, without the JavaScript of its package. */
export class Sqlite {
  /** The functions of the C interface, without `sqlite3_` at the beginning of their names. */
  readonly c: Record<string, (...given: (number | bigint)[]) => number> = {}
  private readonly memory = new Memory(MEMORY)
  private readonly table: Table
  private view = Buffer.from(this.memory.buffer)
  private names: Map<number, string> | undefined

  constructor() {
    const module = (compiled ??= outsideHandlers(
      () =>
        new Module(
          readFileSync(createRequire(import.meta.url).resolve('@sqlite.org/sqlite-wasm/sqlite3.wasm')),
        ),
    ))
    const system = this.system()
    const imports: Record<string, Record<string, unknown>> = {}
    // SQLite reaches files through the VFS of this folder, so it makes no other system calls.
    for (const { module: from, name } of Module.imports(module))
      (imports[from] ??= {})[name] = system[name] ?? (() => (from === 'env' ? -ENOSYS : ENOSYS))
    const { exports } = new Instance(module, imports)
    for (const [name, value] of Object.entries(exports))
      this.c[name.replace(/^sqlite3_/, '')] = value as never
    this.table = exports.__indirect_function_table as Table
    this.c.__wasm_call_ctors()
    this.c.initialize()
  }

  /** The memory. Each call of a C function may replace this buffer. */
  get heap(): Buffer {
    return this.view
  }

  /** Returns a pointer to new memory that is filled with zeros. */
  allocate(size: number): number {
    const at = this.c.malloc(size)
    if (at === 0) throw new RangeError('Out of memory')
    this.view.fill(0, at, at + size)
    return at
  }

  /** Returns a pointer to a copy with a zero byte after it. */
  copy(value: string | Uint8Array): number {
    const bytes = typeof value === 'string' ? Buffer.from(value) : value
    const at = this.allocate(bytes.length + 1)
    this.view.set(bytes, at)
    return at
  }

  /** Calls `act` with a pointer to a temporary copy. */
  using<T>(value: string | Uint8Array, act: (at: number) => T): T {
    const at = this.copy(value)
    try {
      return act(at)
    } finally {
      this.c.free(at)
    }
  }

  /** Returns the text at a pointer, or null for a null pointer. */
  text(at: number): string | null {
    return at === 0 ? null : this.view.toString('utf8', at, this.view.indexOf(0, at))
  }

  read(at: number): number {
    return this.view.readInt32LE(at)
  }

  /** Writes 32-bit integers or pointers, one after the other. */
  write(at: number, ...values: number[]): void {
    for (const [i, value] of values.entries()) this.view.writeInt32LE(value, at + 4 * i)
  }

  /**
   * Returns a function pointer.
   *
   * @param signature - such as `iij>i`: parameters and result, with `i` for 32 bits and `j` for 64
   */
  pointerTo(signature: string, f: Callback): number {
    if (!wrappers.has(signature)) wrappers.set(signature, wrapperFor(signature))
    const index = this.table.grow(1)
    this.table.set(index, new Instance(wrappers.get(signature)!, { f: { f } }).exports.f)
    return index
  }

  /** Returns the name of a result code, such as `SQLITE_CONSTRAINT_UNIQUE`. */
  nameOf(code: number): string {
    if (this.names === undefined) {
      const { resultCodes } = JSON.parse(this.text(this.c._wasm_enum_json())!) as {
        resultCodes: Record<string, number>
      }
      this.names = new Map(Object.entries(resultCodes).map(([name, value]) => [value, name]))
    }
    return this.names.get(code) ?? `UNKNOWN_SQLITE_ERROR_${code}`
  }

  /** Returns what the C library imports. `Date` is that of the running program. */
  private system(): Record<string, unknown> {
    return {
      memory: this.memory,
      emscripten_date_now: () => Date.now(),
      emscripten_get_now: () => Date.now(),
      emscripten_get_heap_max: () => MEMORY.maximum * PAGE,
      emscripten_resize_heap: (size: number) => {
        const pages = Math.ceil((1.25 * (size >>> 0)) / PAGE)
        if (pages > MEMORY.maximum) return 0
        this.memory.grow(pages - this.view.length / PAGE)
        this.view = Buffer.from(this.memory.buffer)
        return 1
      },
      environ_sizes_get: (count: number, size: number) => (this.write(count, 0), this.write(size, 0), 0),
      environ_get: () => 0,
      _tzset_js: () => 0,
      _localtime_js: (seconds: bigint, at: number) => {
        const date = new Date(Number(seconds) * 1000)
        const time = [date.getSeconds(), date.getMinutes(), date.getHours()]
        this.write(at, ...time, date.getDate(), date.getMonth(), date.getFullYear() - 1900, date.getDay())
        return 0
      },
    }
  }
}
