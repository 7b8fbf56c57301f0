/** Hashes all code and data that a scenario can reach. Two threads with equal fingerprints run the same code. */
import { createHash } from 'node:crypto'
import { dirname } from 'node:path'
import { inspect, types } from 'node:util'
import { findScope, getSource, isNative } from '../../runs/search/reflection/closures.js'
import { isObjectOrFunction } from '../../engine/input/is-object.js'
import { unwrapFunction } from '../../engine/kernel/guard/wrappers.js'
import { getClusterMetadata } from '../../engine/kernel/member-state.js'
import { getHosting } from '../../runs/run/hosting.js'
import {
  type CodeAuthor,
  isModule,
  ScopeInspector,
  type ScopeVariables,
} from '../../runs/search/reflection/scopes.js'
import type { CodeUnderTest } from './code-under-test.js'
import { type FreeVariablePath, listFreeVariables, serializeFunction } from './function-shape.js'
import { toFilePath } from './scenario-module.js'
import { getCampaignHooks } from './hooks.js'
import { readTestPatches } from './test-patches.js'

/** A hash for each function and object, in the order in which they were found. The names are only for messages. */
export type Fingerprint = readonly (readonly [name: string, hash: string])[]

/**
 * Hashes the values that runs may mutate, so call it before the first run. The returned function also hashes seedbed's own modules, which is
 * slower. That function returns the fingerprint, or a message about the value that cannot be read.
 */
export function createFingerprint({
  scenario,
  parameters,
  mutant,
}: CodeUnderTest): () => Fingerprint | string {
  // Always include these built-ins: code calls their methods without naming the class.
  const builtIn = { Object, Array, String, Number, Map, Set, RegExp, Promise, Math, JSON }
  const parts = scenario.options(parameters)
  const { isIsolated } = getHosting(parts)
  const hasFunctionMembers = !isIsolated && getClusterMetadata(parts.servers.process) !== undefined
  const roots = {
    ...parts,
    scenario,
    mutant,
    ...builtIn,
    ...(hasFunctionMembers && readTestPatches()),
  }
  const walk = new FingerprintWalker(
    getCampaignHooks({ scenario, parameters })?.unwrapped ?? unwrapFunction,
    hasFunctionMembers,
  )
  let obstacle = walk.from(roots)
  return () => {
    // Also hash seedbed's own modules, unless the scenario has programs or members: the code that simulates Node for them references all of Node.
    if (!isIsolated && !hasFunctionMembers) obstacle ??= walk.throughModules()
    return obstacle ?? walk.found
  }
}

/** Returns the name of the first entry that differs between two fingerprints. */
export const findFingerprintMismatch = (here: Fingerprint, there: Fingerprint): string | undefined =>
  here.find(([, hash], i) => hash !== there.at(i)?.[1])?.[0] ?? there.at(here.length)?.[0]

const MAX_FINGERPRINT_SIZE = { parts: 30_000, values: 500_000 }

/** The fields whose values depend on the call stack. */
const STACK_DEPENDENT_FIELDS = new Set<unknown>([
  'stack',
  'stackTraceLimit',
  'prepareStackTrace',
  'caller',
  'arguments',
])
/** The built-in classes whose instances have no internal state that the fingerprint would miss. */
const READABLE_CLASSES = /^(Object|Map|Set|Date|RegExp|ArrayBuffer|DataView|\w*Array|\w*Error)$/
/** The names of built-in functions that load code dynamically. */
const CODE_LOADER_NAMES = /^(eval|Function|require|createRequire|getBuiltinModule)$/

interface ReachableObject {
  readonly value: object
  readonly name: string
  /** Who owns the function that references this value, such as the user, seedbed or Node. */
  readonly by: CodeAuthor
}

const getOwnValue = (object: object | null, key: string): unknown =>
  object && Object.getOwnPropertyDescriptor(object, key)?.value

class FingerprintWalker {
  readonly found: [name: string, hash: string][] = []
  /**
   * The functions and plain objects (such as default options) in seedbed's own modules, with their names. A test could patch them, so they
   * are hashed too.
   */
  private readonly ofModules = new Map<unknown, string>()
  private scopes!: ScopeInspector
  private readonly parts: ReachableObject[] = []
  private readonly numbers = new Map<unknown, number>()
  /** The methods that are already hashed as part of a seedbed class's source. */
  private readonly covered = new Set<unknown>()
  private values = 0
  private obstacle: string | undefined

  /** @param hasGlobals - whether the roots include the global variables. The code of packages then needs no parsing to find those that it reads */
  constructor(
    private readonly originalOf: typeof unwrapFunction,
    private readonly hasGlobals: boolean,
  ) {}

  /** Hashes everything reachable from `roots`. Returns a message if a value cannot be read. */
  from(roots: object): string | undefined {
    this.refer(roots, '', 'seedbed')
    return this.reading(new Map())
  }

  throughModules(): string | undefined {
    return this.reading(this.ofModules)
  }

  private reading(further: ReadonlyMap<unknown, string>): string | undefined {
    const isDone = ScopeInspector.use((scopes) => {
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
      if (this.parts.length > MAX_FINGERPRINT_SIZE.parts || this.values > MAX_FINGERPRINT_SIZE.values)
        this.obstacle ??= 'it references a very large amount of code or data'
    }
  }

  /** Returns a string for a primitive. Queues any other value for hashing, and returns its number. */
  private refer(given: unknown, name: string, by: CodeAuthor): string | number {
    const value = this.originalOf(given)
    this.values++
    if (!isObjectOrFunction(value)) return Object.is(value, -0) ? '-0' : `${typeof value} ${String(value)}`
    // Each test runner installs its own console, which cannot affect a run.
    if (value === console) return 'console'
    if (this.covered.has(value)) return getSource(value)
    if (types.isProxy(value) && !isEsNamespace(value)) this.obstacle ??= `${name} is a proxy`
    if (value === globalThis || value === process) this.obstacle ??= `it uses all of ${name}`
    if (!this.numbers.has(value)) this.numbers.set(value, this.parts.push({ value, name, by }))
    return this.numbers.get(value)!
  }

  private ofObject(part: ReachableObject): unknown {
    const { value, name, by } = part
    if (ArrayBuffer.isView(value))
      return [
        value.constructor.name,
        createHash('sha256')
          .update(value as Uint8Array)
          .digest('base64'),
      ]
    if (value instanceof URL) return value.href
    // Runners implement namespaces with getters or proxies, so only the exported values are comparable.
    if (isEsNamespace(value))
      return Object.keys(value)
        .sort()
        .map((key) => [key, this.refer(Reflect.get(value, key), key, by)])
    const classes: unknown[] = []
    for (let above = Reflect.getPrototypeOf(value); above !== null; above = Reflect.getPrototypeOf(above))
      classes.push(getOwnValue(above, 'constructor'))
    const isInstance = classes.length > 1 && !Object.hasOwn(value, 'constructor')
    const kind = types.isGeneratorObject(value)
      ? 'Generator'
      : (classes.find(isNative) as { name: string } | undefined)?.name
    // Instances that seedbed owns may be opaque: its weak collections and promises are only caches.
    if (
      isInstance &&
      by !== 'seedbed' &&
      !READABLE_CLASSES.test(kind ?? 'Object') &&
      !isEmptyWeakCollection(value)
    )
      this.obstacle ??= `${name} is a ${kind}`
    const hasPrivate = classes.some((one) => getSource(one).includes('#'))
    return [
      readInternalContents(value).map((one) => this.refer(one, name, by)),
      this.fieldsOf(part, hasPrivate),
    ]
  }

  private fieldsOf({ value, name, by }: ReachableObject, hasHidden: boolean): unknown {
    const inner = (key: PropertyKey, one: unknown): unknown =>
      this.refer(one, [...name.split('.').slice(-2), String(key)].filter(Boolean).join('.'), by)
    const hasStacks = typeof value === 'function' || types.isNativeError(value)
    // Beside a sandbox, `seedbed/node` gives the built-in classes their own `Symbol.hasInstance`.
    const isOmitted = (key: PropertyKey): boolean =>
      (hasStacks && STACK_DEPENDENT_FIELDS.has(key)) || (key === Symbol.hasInstance && isNative(value))
    const keys = Reflect.ownKeys(value).filter((key) => !isOmitted(key))
    return [
      keys.map((key) => {
        // Do not hash `writable` and `configurable`. Sending an object as a message freezes it, so they depend on which runs a thread has made.
        const { writable: _, configurable: __, ...field } = Object.getOwnPropertyDescriptor(value, key)!
        return [String(key), Object.values(field).map((one) => inner(key, one))]
      }),
      hasHidden && this.scopes.hiddenFieldsOf(value).map(([key, one]) => [key, inner(key, one)]),
      inner('__proto__', Reflect.getPrototypeOf(value)),
    ]
  }

  private ofFunction(part: ReachableObject): unknown {
    const { value, name } = part
    const source = getSource(value)
    // A bound function has hidden fields, and is recognised by the missing name in its source.
    if (isNative(value)) return [source, this.fieldsOf(part, source.startsWith('function ()'))]
    const { file, scopes } = this.scopes.closureOf(value)
    const by = this.scopes.authorOf(file)
    if (by === 'seedbed') this.coverMethods(value, source)
    const code =
      by === 'seedbed' || by === 'node' || (by === 'package' && this.hasGlobals)
        ? [source, this.ofLibrary(value, scopes, by)]
        : serializeFunction(source, (path) => this.outside(path, { ...part, by }, scopes, file))
    if (code === undefined) this.obstacle ??= `${name} has unknown syntax`
    return [code, this.fieldsOf({ ...part, by }, /static\s+#/.test(source))]
  }

  /** Marks the methods in a class body as already hashed with the class's source text. Inspecting each one separately would be slow. */
  private coverMethods(code: object, source: string): void {
    for (const { value } of Object.values(
      Object.getOwnPropertyDescriptors(getOwnValue(code, 'prototype') ?? {}),
    ))
      if (typeof value === 'function' && value !== code && source.includes(getSource(value)))
        this.covered.add(value)
  }

  /** Describes the closure variables of a library's function. The module-level variables of seedbed and Node hold per-thread state, and are omitted. */
  private ofLibrary(code: object, scopes: readonly ScopeVariables[], by: CodeAuthor): unknown {
    const source = getSource(code)
    // Words in strings and keys would match most variables of seedbed's large modules.
    const variables = by === 'seedbed' ? listFreeVariables(source) : undefined
    return [...new Set(variables ?? source.match(/(?<![\w$]|[^.]\.)[\w$]+/g))].flatMap((word) => {
      const scope = findScope(scopes, word)
      if (scope === undefined) return []
      const value = scope[word]
      if (by === 'package' || (scope !== scopes.at(-1) && !this.ofModules.has(code)))
        return [word, this.refer(value, word, by)]
      if (by === 'seedbed' && (typeof value === 'function' ? !isNative(value) : hasObjectPrototype(value)))
        this.ofModules.set(value, word)
      return []
    })
  }

  /** Replaces the free variable that begins a path with its value. For a module or global object, only the accessed field is hashed. */
  private outside(
    [first, ...fields]: FreeVariablePath,
    { name, by }: ReachableObject,
    scopes: readonly ScopeVariables[],
    file = '',
  ): FreeVariablePath {
    const scope = findScope(scopes, first)
    const isImport = first === 'import.meta' || first.startsWith('__vite_ssr_import_')
    let value: unknown = Reflect.get(scope ?? globalThis, first)
    if (first === 'import.meta')
      value = { url: file, filename: toFilePath(file), dirname: dirname(toFilePath(file)) }
    let last = first
    while (fields.length > 0 && (isNamespace(value) || (isImport && last === first))) {
      last = fields.shift()!
      value = Reflect.get(value as object, last)
    }
    if (isUninspectable(first, value)) this.obstacle ??= `${name} uses \`${last}\``
    return [value === undefined ? `no ${last}` : String(this.refer(value, last, by)), ...fields]
  }
}

/** Returns whether a value is a plain object, and so may be one of seedbed's defaults. */
const hasObjectPrototype = (value: unknown): boolean =>
  isObjectOrFunction(value) && Reflect.getPrototypeOf(value) === Object.prototype

const isEsNamespace = (value: object): boolean => Reflect.get(value, Symbol.toStringTag) === 'Module'

const isEmptyWeakCollection = (value: object): boolean =>
  (types.isWeakMap(value) || types.isWeakSet(value)) &&
  /^\w+ \{\s*\}$/.test(inspect(value, { showHidden: true, depth: 0 }))

const isNamespace = (value: unknown): boolean =>
  value === globalThis || value === process || value === process.env || isModule(value)

/** Returns whether a variable leads to code that is loaded later, or to a value that the inspector does not show. */
const isUninspectable = (variable: string, value: unknown): boolean =>
  ['this', 'arguments', 'new.target', 'import'].includes(variable) ||
  (typeof value === 'function' && CODE_LOADER_NAMES.test(String(getOwnValue(value, 'name'))))

/** Returns the internal contents of a Map, Set, ArrayBuffer, Date or RegExp, which are not properties. */
function readInternalContents(value: object): unknown[] {
  if (types.isMap(value) || types.isSet(value)) return [...value.entries()].flat()
  if (types.isAnyArrayBuffer(value)) return [new Uint8Array(value)]
  if (types.isDate(value)) return [value.getTime()]
  return types.isRegExp(value) ? [value.source, value.flags] : []
}
