/** Hashes all code and data that a scenario can reach. Two threads with equal fingerprints run the same code. */
import { createHash } from 'node:crypto'
import { dirname } from 'node:path'
import { types } from 'node:util'
import { unwrapped } from '../../engine/kernel/guard/wrappers.js'
import { hostingOf } from '../../runs/run/hosting.js'
import { type Author, isModule, isObject, Scopes, type Variables } from '../../runs/search/verify/scopes.js'
import type { Code } from './code.js'
import { type Path, shapeOf } from './function-shape.js'
import { plainPath } from './home.js'
import { hooksOf } from './hooks.js'

/** A hash for each function and object, in the order in which they were found. The names are only for messages. */
export type Fingerprint = readonly (readonly [name: string, hash: string])[]

/**
 * Hashes the values that runs may mutate, so call it before the first run. The returned function also hashes seedbed's own modules, which is
 * slower. That function returns the fingerprint, or a message about the value that cannot be read.
 */
export function fingerprintOf({ scenario, parameters, mutant }: Code): () => Fingerprint | string {
  // Always include these built-ins: code calls their methods without naming the class.
  const builtIn = { Object, Array, String, Number, Map, Set, RegExp, Promise, Math, JSON }
  const parts = scenario.options(parameters)
  const roots = { ...parts, scenario, mutant, ...builtIn }
  const walk = new Walk(hooksOf({ scenario, parameters })?.unwrapped ?? unwrapped)
  let obstacle = walk.from(roots)
  return () => {
    // Skip seedbed's modules for hosted programs, because the hosting code references all of Node.
    if (!hostingOf(parts).isIsolated) obstacle ??= walk.throughModules()
    return obstacle ?? walk.found
  }
}

/** Returns the name of the first entry that differs between two fingerprints. */
export const differingPart = (here: Fingerprint, there: Fingerprint): string | undefined =>
  here.find(([, hash], i) => hash !== there.at(i)?.[1])?.[0] ?? there.at(here.length)?.[0]

const MOST = { parts: 30_000, values: 500_000 }

/** The fields whose values depend on the call stack. */
const OF_STACKS = new Set<unknown>(['stack', 'stackTraceLimit', 'prepareStackTrace', 'caller', 'arguments'])
/** The built-in classes whose instances have no internal state that the fingerprint would miss. */
const READABLE = /^(Object|Map|Set|Date|RegExp|ArrayBuffer|DataView|\w*Array|\w*Error)$/
/** The names of built-in functions that load code dynamically. */
const LOADS_CODE = /^(eval|Function|require|createRequire|getBuiltinModule)$/

interface Part {
  readonly value: object
  readonly name: string
  /** Who owns the function that references this value, such as the user, seedbed or Node. */
  readonly by: Author
}

const sourceOf = (code: unknown): string =>
  typeof code === 'function' ? Function.prototype.toString.call(code) : ''
const fieldOf = (object: object | null, key: string): unknown =>
  object && Object.getOwnPropertyDescriptor(object, key)?.value
const isNative = (code: unknown): boolean => sourceOf(code).endsWith('{ [native code] }')

class Walk {
  readonly found: [name: string, hash: string][] = []
  /** The functions and default objects in seedbed's modules, with their names. They are hashed because a test can patch them. */
  private readonly ofModules = new Map<unknown, string>()
  private scopes!: Scopes
  private readonly parts: Part[] = []
  private readonly numbers = new Map<unknown, number>()
  /** The methods that are already hashed as part of a seedbed class's source. */
  private readonly covered = new Set<unknown>()
  private values = 0
  private obstacle: string | undefined

  constructor(private readonly originalOf: typeof unwrapped) {}

  /** Hashes everything reachable from `roots`. Returns a message if a value cannot be read. */
  from(roots: object): string | undefined {
    this.refer(roots, '', 'seedbed')
    return this.reading(new Map())
  }

  throughModules(): string | undefined {
    return this.reading(this.ofModules)
  }

  private reading(further: ReadonlyMap<unknown, string>): string | undefined {
    const isDone = Scopes.use((scopes) => {
      this.scopes = scopes
      this.readParts()
      // The loop adds entries to the map that it reads.
      for (const [value, name] of further) {
        this.refer(value, name, 'seedbed')
        this.readParts()
      }
      return true
    })
    if (this.obstacle !== undefined) return `${this.obstacle}, which cannot be compared with another thread`
    return isDone ? undefined : 'the variables of its scenario cannot be read'
  }

  private readParts(): void {
    while (this.found.length < this.parts.length && this.obstacle === undefined) {
      const part = this.parts[this.found.length]
      const text = JSON.stringify(
        typeof part.value === 'function' ? this.ofFunction(part) : this.ofObject(part),
      )
      this.found.push([part.name || 'an option', createHash('sha256').update(text).digest('base64')])
      if (this.parts.length > MOST.parts || this.values > MOST.values)
        this.obstacle ??= 'it references a very large amount of code or data'
    }
  }

  /** Returns a string for a primitive. Queues any other value for hashing, and returns its number. */
  private refer(given: unknown, name: string, by: Author): string | number {
    const value = this.originalOf(given)
    this.values++
    if (!isObject(value)) return Object.is(value, -0) ? '-0' : `${typeof value} ${String(value)}`
    // Each test runner installs its own console, which cannot affect a run.
    if (value === console) return 'console'
    if (this.covered.has(value)) return sourceOf(value)
    if (types.isProxy(value)) this.obstacle ??= `${name} is a proxy`
    if (value === globalThis || value === process) this.obstacle ??= `it uses all of ${name}`
    if (!this.numbers.has(value)) this.numbers.set(value, this.parts.push({ value, name, by }))
    return this.numbers.get(value)!
  }

  private ofObject(part: Part): unknown {
    const { value, name, by } = part
    if (ArrayBuffer.isView(value))
      return [
        value.constructor.name,
        createHash('sha256')
          .update(value as Uint8Array)
          .digest('base64'),
      ]
    if (value instanceof URL) return value.href
    const classes: unknown[] = []
    for (let above = Reflect.getPrototypeOf(value); above !== null; above = Reflect.getPrototypeOf(above))
      classes.push(fieldOf(above, 'constructor'))
    const isInstance = classes.length > 1 && !Object.hasOwn(value, 'constructor')
    const kind = types.isGeneratorObject(value)
      ? 'Generator'
      : (classes.find(isNative) as { name: string } | undefined)?.name
    // Instances that seedbed owns may be opaque: its weak collections and promises are only caches.
    if (isInstance && by !== 'seedbed' && !READABLE.test(kind ?? 'Object'))
      this.obstacle ??= `${name} is a ${kind}`
    const hasPrivate = classes.some((one) => sourceOf(one).includes('#'))
    return [contentsOf(value).map((one) => this.refer(one, name, by)), this.fieldsOf(part, hasPrivate)]
  }

  private fieldsOf({ value, name, by }: Part, hasHidden: boolean): unknown {
    const inner = (key: PropertyKey, one: unknown): unknown =>
      this.refer(one, [...name.split('.').slice(-2), String(key)].filter(Boolean).join('.'), by)
    const hasStacks = typeof value === 'function' || types.isNativeError(value)
    const keys = Reflect.ownKeys(value).filter((key) => !(hasStacks && OF_STACKS.has(key)))
    return [
      keys.map((key) => {
        // Ignore these two attributes, because a run freezes the constants that it sends as messages.
        const { writable: _, configurable: __, ...field } = Object.getOwnPropertyDescriptor(value, key)!
        return [String(key), Object.values(field).map((one) => inner(key, one))]
      }),
      hasHidden && this.scopes.hiddenFieldsOf(value).map(([key, one]) => [key, inner(key, one)]),
      inner('__proto__', Reflect.getPrototypeOf(value)),
    ]
  }

  private ofFunction(part: Part): unknown {
    const { value, name } = part
    const source = sourceOf(value)
    // A bound function has hidden fields, and is recognised by the missing name in its source.
    if (isNative(value)) return [source, this.fieldsOf(part, source.startsWith('function ()'))]
    const { file, scopes } = this.scopes.closureOf(value)
    const by = this.scopes.authorOf(file)
    if (by === 'seedbed') this.coverMethods(value, source)
    const code =
      by === 'seedbed' || by === 'node'
        ? [source, this.ofLibrary(value, scopes, by)]
        : shapeOf(source, (path) => this.outside(path, { ...part, by }, scopes, file))
    if (code === undefined) this.obstacle ??= `${name} has unknown syntax`
    return [code, this.fieldsOf({ ...part, by }, /static\s+#/.test(source))]
  }

  /** Marks a class's methods as covered by its source, which saves most inspector requests. */
  private coverMethods(code: object, source: string): void {
    for (const { value } of Object.values(Object.getOwnPropertyDescriptors(fieldOf(code, 'prototype') ?? {})))
      if (typeof value === 'function' && value !== code && source.includes(sourceOf(value)))
        this.covered.add(value)
  }

  /** Describes the closure variables of a seedbed or Node function. Module-level variables hold per-thread state, and are omitted. */
  private ofLibrary(code: object, scopes: readonly Variables[], by: Author): unknown {
    return [...new Set(sourceOf(code).match(/(?<![\w$]|[^.]\.)[\w$]+/g))].flatMap((word) => {
      const scope = scopes.find((one) => Object.hasOwn(one, word))
      if (scope === undefined) return []
      const value = scope[word]
      if (scope !== scopes.at(-1) && !this.ofModules.has(code)) return [word, this.refer(value, word, by)]
      if (by === 'seedbed' && (typeof value === 'function' ? !isNative(value) : isTable(value)))
        this.ofModules.set(value, word)
      return []
    })
  }

  /** Replaces the free variable that begins a path with its value. For a module or global object, only the accessed field is hashed. */
  private outside(
    [first, ...fields]: Path,
    { name, by }: Part,
    scopes: readonly Variables[],
    file = '',
  ): Path {
    const scope = scopes.find((one) => Object.hasOwn(one, first))
    const isImport = first === 'import.meta' || first.startsWith('__vite_ssr_import_')
    let value: unknown = Reflect.get(scope ?? globalThis, first)
    if (first === 'import.meta')
      value = { url: file, filename: plainPath(file), dirname: dirname(plainPath(file)) }
    let last = first
    while (fields.length > 0 && (isNamespace(value) || (isImport && last === first))) {
      last = fields.shift()!
      value = Reflect.get(value as object, last)
    }
    if (isHidden(first, value)) this.obstacle ??= `${name} uses \`${last}\``
    return [value === undefined ? `no ${last}` : String(this.refer(value, last, by)), ...fields]
  }
}

/** Returns whether a value is a plain object, and so may be one of seedbed's defaults. */
const isTable = (value: unknown): boolean =>
  isObject(value) && Reflect.getPrototypeOf(value) === Object.prototype

const isNamespace = (value: unknown): boolean =>
  value === globalThis || value === process || value === process.env || isModule(value)

/** Returns whether a variable leads to code that is loaded later, or to a value that the inspector does not show. */
const isHidden = (variable: string, value: unknown): boolean =>
  ['this', 'arguments', 'new.target', 'import'].includes(variable) ||
  (typeof value === 'function' && LOADS_CODE.test(String(fieldOf(value, 'name'))))

/** Returns the internal contents of a Map, Set, ArrayBuffer, Date or RegExp, which are not properties. */
function contentsOf(value: object): unknown[] {
  if (types.isMap(value) || types.isSet(value)) return [...value.entries()].flat()
  if (types.isAnyArrayBuffer(value)) return [new Uint8Array(value)]
  if (types.isDate(value)) return [value.getTime()]
  return types.isRegExp(value) ? [value.source, value.flags] : []
}
