/** Reads and extends the binary format of WebAssembly. */

interface Span {
  readonly start: number
  readonly end: number
}

/** A module and its sections, by number or, for custom sections, by name. `head` is the position of the section's number. */
export interface Binary {
  readonly bytes: Buffer
  readonly sections: ReadonlyMap<number | string, Span & { readonly head: number }>
}

const CUSTOM = 0
const IMPORTS = 2
const MEMORY = 5
const GLOBALS = 6
const EXPORTS = 7
const CODE = 10
const KINDS = { function: 0, global: 3 }
/** The part of the section `name` that names functions. */
const FUNCTION_NAMES = 1
const HAS_LIMIT = 1
/** The unit of memory, bytes. */
const PAGE = 65_536

/** Reads values one after another. It throws a RangeError at the end of the bytes. */
export class Reader {
  constructor(
    private readonly bytes: Buffer,
    public at: number,
  ) {}

  /** Reads an unsigned number in the encoding LEB128. */
  number(): number {
    for (let sum = 0, factor = 1; ; factor *= 128) {
      const byte = this.bytes.readUInt8(this.at++)
      sum += (byte & 127) * factor
      if (byte < 128) return sum
    }
  }

  /** Skips bytes that follow their number, and returns where they are. */
  span(): Span {
    const length = this.number()
    return { start: this.at, end: (this.at += length) }
  }

  name(): string {
    const { start, end } = this.span()
    return this.bytes.toString('utf8', start, end)
  }
}

const encoded = (n: number): number[] => (n < 128 ? [n] : [(n & 127) | 128, ...encoded(n >>> 7)])

/** Finds the sections of a valid module. */
export function binaryOf(bytes: Buffer): Binary {
  const sections = new Map<number | string, Span & { readonly head: number }>()
  for (const reader = new Reader(bytes, 8); reader.at < bytes.length;) {
    const head = reader.at
    const id = reader.number()
    const { start, end } = reader.span()
    const content = new Reader(bytes, start)
    sections.set(id === CUSTOM ? content.name() : id, { head, start: content.at, end })
  }
  return { bytes, sections }
}

const readerOf = ({ bytes, sections }: Binary, section: number | string): Reader =>
  new Reader(bytes, sections.get(section)!.start)

/** Returns the index of an export. */
export function exportOf(binary: Binary, name: string): number | undefined {
  const reader = readerOf(binary, EXPORTS)
  for (let left = reader.number(); left > 0; left--) {
    const [found, , index] = [reader.name(), reader.number(), reader.number()]
    if (found === name) return index
  }
  return undefined
}

/** Returns the index of a function in a module that has the section `name`. */
export function functionNamed(binary: Binary, name: string): number | undefined {
  const reader = readerOf(binary, 'name')
  while (reader.number() !== FUNCTION_NAMES) reader.span()
  reader.number()
  for (let left = reader.number(); left > 0; left--) {
    const index = reader.number()
    if (reader.name() === name) return index
  }
  return undefined
}

/** Returns the position of a function among those with code, in a module that imports only functions. */
export const positionOf = (binary: Binary, index: number): number =>
  index - readerOf(binary, IMPORTS).number()

/** Returns the code of a function in a module that imports only functions. */
export function bodyOf(binary: Binary, index: number): Span {
  const reader = readerOf(binary, CODE)
  reader.number()
  for (let left = positionOf(binary, index); left > 0; left--) reader.span()
  return reader.span()
}

interface Export {
  readonly name: string
  readonly kind: keyof typeof KINDS
  readonly index: number
}

/** Returns the bytes of a module with further exports. */
export function withExports(binary: Binary, added: readonly Export[]): Buffer {
  const { bytes, sections } = binary
  const { head, end } = sections.get(EXPORTS)!
  const reader = readerOf(binary, EXPORTS)
  const content = [
    ...encoded(reader.number() + added.length),
    ...bytes.subarray(reader.at, end),
    ...added.flatMap(({ name, kind, index }) => [
      name.length,
      ...Buffer.from(name),
      KINDS[kind],
      ...encoded(index),
    ]),
  ]
  const section = Buffer.from([EXPORTS, ...encoded(content.length), ...content])
  return Buffer.concat([bytes.subarray(0, head), section, bytes.subarray(end)])
}

/** Returns the bytes of a module whose one memory cannot grow beyond this number of bytes. */
export function withMemoryLimit(binary: Binary, limit: number): Buffer {
  const { bytes, sections } = binary
  const { head, end } = sections.get(MEMORY)!
  const reader = readerOf(binary, MEMORY)
  const [count, , initial] = [reader.number(), reader.number(), reader.number()]
  const content = [count, HAS_LIMIT, ...encoded(initial), ...encoded(Math.max(initial, limit / PAGE))]
  return Buffer.concat([
    bytes.subarray(0, head),
    Buffer.from([MEMORY, content.length, ...content]),
    bytes.subarray(end),
  ])
}

/** Returns the encoding of a number for the instruction `i32.const`. */
export const signed = (n: number): number[] =>
  n >= -64 && n < 64 ? [n & 127] : [(n & 127) | 128, ...signed(n >> 7)]

/**
 * Returns the bytes of a module that counts down a new global variable at one point in each function. At 0 or below it calls an import with -1 minus the position of
 * the function in the module and with its first local variable, and counts down from the result.
 *
 * @param pointIn - returns the point, given the position of a function's first instruction; undefined if the function does not count
 * @param costOf - returns the instructions that compute the amount, given the position of the function in the module
 */
export function withCountdown(
  binary: Binary,
  called: number,
  pointIn: (code: number) => number | undefined,
  costOf: (position: number) => readonly number[],
): Buffer {
  const { bytes, sections } = binary
  const globals = sections.get(GLOBALS)!
  const code = sections.get(CODE)!
  const section = (id: number, content: Uint8Array): Uint8Array[] => [
    Buffer.from([id, ...encoded(content.length)]),
    content,
  ]
  const variables = readerOf(binary, GLOBALS)
  const index = variables.number()
  const get = [0x23, ...encoded(index)]
  const set = [0x24, ...encoded(index)]
  // get, i32.const 0, i32.le_s, if, i32.const POSITION; then local.get 0, call, set, end, get; then COST, i32.sub, set.
  const before = [...get, 0x41, 0, 0x4c, 0x04, 0x40, 0x41]
  const after = [0x20, 0, 0x10, ...encoded(called), ...set, 0x0b, ...get]
  const reader = readerOf(binary, CODE)
  const count = reader.number()
  const bodies: Uint8Array[] = [Buffer.from(encoded(count))]
  for (let position = 0; position < count; position++) {
    const { start, end } = reader.span()
    const locals = new Reader(bytes, start)
    for (let left = 2 * locals.number(); left > 0; left--) locals.number()
    const point = pointIn(locals.at)
    const added = Buffer.from(
      point === undefined ? [] : before.concat(signed(-1 - position), after, costOf(position), 0x6b, set),
    )
    const size = Buffer.from(encoded(end - start + added.length))
    bodies.push(size, bytes.subarray(start, point ?? end), added, bytes.subarray(point ?? end, end))
  }
  // The new variable is a mutable i32 that begins at 0.
  const all = [...encoded(index + 1), ...bytes.subarray(variables.at, globals.end), 0x7f, 1, 0x41, 0, 0x0b]
  return Buffer.concat([
    bytes.subarray(0, globals.head),
    ...section(GLOBALS, Buffer.from(all)),
    bytes.subarray(globals.end, code.head),
    ...section(CODE, Buffer.concat(bodies)),
    bytes.subarray(code.end),
  ])
}

/** A compiled module. */
export type Compiled = object

/** The parts of `WebAssembly` that are used here. Node's types do not declare them. */
interface Engine {
  readonly Module: {
    new (bytes: Uint8Array): Compiled
    imports(module: Compiled): { readonly module: string; readonly name: string }[]
  }
  readonly Instance: new (module: Compiled, imports: object) => { readonly exports: unknown }
  readonly RuntimeError: ErrorConstructor
}

export const { Module, Instance, RuntimeError } = (globalThis as unknown as { WebAssembly: Engine })
  .WebAssembly
