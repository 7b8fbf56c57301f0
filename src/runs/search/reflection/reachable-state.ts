/** Finds the objects, variables and private fields that some functions can reach, also in packages. It calls none of their code. */
import { isMap, isSet } from '../../../engine/input/any-realm.js'
import { isObjectOrFunction } from '../../../engine/input/is-object.js'
import { loadBuiltinModule } from '../../../engine/kernel/guard/host.js'
import { readAssignedGlobals } from '../../../engine/kernel/guard/test-globals.js'
import { isHosting, type ProcessFactory } from '../../../engine/kernel/process.js'
import { isExternal } from '../../scenario/external.js'
import type { Binding } from './bindings.js'
import { findScope, getSource, isCoverageCounter, isNative, listAssigned, listWords } from './closures.js'
import { isSpy } from './exported-state.js'
import { isBinary, SnapshotBudget, takeSnapshot } from './object-snapshot.js'
import type { Outliving } from './outer-state.js'
import { isModule, readExport, type ScopeInspector, type ScopeVariables } from './scopes.js'
import {
  createDateSlot,
  createFieldSlot,
  createObjectSlot,
  createWeakSlot,
  type Slot,
  type WeakCollection,
} from './slots.js'

/** The limits of one search. The user's code comes before that of packages, and near objects before distant ones. */
export const MAX_FUNCTIONS = 1_000
export const MAX_OBJECTS = 20_000

/** An object with more functions than this is a library, such as lodash. Only those are followed whose names some visited code has. */
const MAX_FOLLOWED_METHODS = 40
/** Scopes with this many variables exist once, like that of a module. Smaller ones may be instances of one factory. */
const MIN_VARIABLES_OF_MODULE = 20

/** Matches the files of test runners, whose state, such as the calls of a spy, is not that of a server. */
const TEST_RUNNER_PATH = /node_modules\/(@?vitest|vite|jiti|tsx|@?jest|expect|tinyspy|chai)\b/

const isProxy =
  loadBuiltinModule<{ types: { isProxy: (value: unknown) => boolean } }>('node:util')?.types.isProxy ??
  (() => false)
const nodeEvents = loadBuiltinModule<object>('node:events')

const isOfPackage = (file = ''): boolean => file.includes('/node_modules/')

interface Spy {
  getMockImplementation?(): unknown
}

export type Root = readonly [value: unknown, label: Outliving]

export class ReachableState {
  readonly slots: Slot[] = []
  /** The variables and private fields that were found, also constant ones. */
  readonly bindings: Binding[] = []
  /** The objects that `external` has declared. They are not searched. */
  readonly externals: Root[] = []
  /** The objects of which only the first entries were read. */
  readonly truncated: Outliving[] = []
  /** Whether a limit has ended the search. */
  isPartial = false
  hasUserCode = false

  private readonly ofUser: Root[] = []
  private readonly ofPackages: Root[] = []
  private readonly objects = new Set<object>()
  private readonly weak: [WeakCollection, Outliving][] = []
  /** The names that the functions of each file may assign. */
  private readonly assigned = new Map<string | undefined, Set<string>>()
  private readonly words = new Set<string>()
  /** The functions of libraries that no visited code has named, by their names. */
  private readonly unnamed = new Map<string, Root[]>()
  /** The bindings in modules, by file, scope and name. */
  private readonly ofModules = new Map<string, Binding>()
  private readonly opaque = new Map<object, boolean>()
  private readonly globals = readAssignedGlobals()
  private readonly allowance = new SnapshotBudget()
  private functions = 0

  /** @param excluded - a search whose objects and functions this one leaves out */
  constructor(
    private readonly roots: readonly Root[],
    private readonly scopes: ScopeInspector,
    private readonly excluded?: ReachableState,
  ) {
    this.ofUser.push(...roots)
    const queues = [this.ofUser, this.ofPackages]
    const read = [0, 0]
    for (let i = 0; i !== -1; i = queues.findIndex((queue, n) => read[n] < queue.length))
      if (read[i] < queues[i].length) this.visit(...queues[i][read[i]++])
    const keys = [...this.objects]
    for (const [collection, label] of this.weak) this.slots.push(createWeakSlot(label, collection, keys))
  }

  /** Returns the bindings that a function can assign. */
  listAssignable(): Binding[] {
    const ofExcluded = this.excluded?.listAssignable() ?? []
    return this.bindings.filter(
      ({ key, file, initial }) =>
        // Packages have many local variables with the names of their functions, and each costs a breakpoint.
        !(typeof initial === 'function' && isOfPackage(file)) &&
        this.assigned.get(file)?.has(key) &&
        !ofExcluded.some((one) => one.key === key && one.file === file),
    )
  }

  private add(value: unknown, label: Outliving): void {
    if (!isObjectOrFunction(value)) return
    const queue = isOfPackage(label.file) ? this.ofPackages : this.ofUser
    queue.push([value, label])
  }

  private visit(value: unknown, label: Outliving): void {
    if (!isObjectOrFunction(value) || this.objects.has(value) || this.excluded?.objects.has(value)) return
    if (isExternal(value) && !this.roots.some(([root]) => root === value))
      return void this.externals.push([value, label])
    if (this.objects.size >= MAX_OBJECTS) return void (this.isPartial = true)
    this.objects.add(value)
    try {
      if (isProxy(value)) this.addHidden(value, label)
      else if (typeof value === 'function') this.visitFunction(value, label)
      else if (!this.isOpaque(value)) this.visitObject(value, label)
    } catch {
      // A getter or the inspector may throw. The other objects are still searched.
    }
  }

  /** Returns whether an object belongs to Node, a test runner or the simulator. Its fields may depend on state that cannot be restored. */
  private isOpaque(object: object): boolean {
    if (ArrayBuffer.isView(object)) return false
    const isOfRealm = ['globalThis', 'process', 'console', 'performance'].some(
      (key) => Reflect.get(globalThis, key) === object,
    )
    return (
      isOfRealm || isCoverageCounter(object) || listClasses(object).some((one) => this.isOpaqueClass(one))
    )
  }

  private isOpaqueClass(type: object): boolean {
    if (!this.opaque.has(type)) {
      const file = this.scopes.fileOf(type)
      const isOfTool = ['node', 'seedbed'].includes(this.scopes.authorOf(file))
      this.opaque.set(type, type !== nodeEvents && (isOfTool || TEST_RUNNER_PATH.test(file ?? '')))
    }
    return this.opaque.get(type)!
  }

  private visitObject(object: object, label: Outliving): void {
    if (isModule(object) && Symbol.toStringTag in object)
      return Object.keys(object).forEach((key) => this.add(readExport(object, key), label))
    if (/^\[object Weak(Map|Set)\]$/.test(Object.prototype.toString.call(object))) {
      this.weak.push([object as WeakCollection, label])
      return this.scopes.weakValuesOf(object).forEach((value) => this.add(value, label))
    }
    this.addEntries(this.addSlot(object, label), label)
    if (Object.prototype.toString.call(object) === '[object Date]')
      this.slots.push(createDateSlot(label, object as Date))
    const classes = listClasses(object).filter((one) => !isNative(one))
    for (const type of classes) this.add(type, label)
    const prototype = Reflect.getPrototypeOf(object)
    // The object of `Object.create(methods)` has no class.
    if (prototype !== null && !Object.hasOwn(prototype, 'constructor')) this.add(prototype, label)
    this.addPrivateFields(object, classes, label)
  }

  private addEntries(entries: readonly (readonly [unknown, unknown])[], label: Outliving): void {
    const isLibrary = entries.filter(([, value]) => typeof value === 'function').length > MAX_FOLLOWED_METHODS
    for (const [key, value] of entries) {
      this.add(key, label)
      if (!isLibrary || typeof value !== 'function' || typeof key !== 'string' || this.words.has(key))
        this.add(value, label)
      else this.unnamed.set(key, [...(this.unnamed.get(key) ?? []), [value, label]])
    }
  }

  private addWords(words: Iterable<string>): void {
    for (const word of words) {
      this.words.add(word)
      for (const root of this.unnamed.get(word) ?? []) this.add(...root)
      this.unnamed.delete(word)
    }
  }

  /** Records the contents of an object, and returns its entries. */
  private addSlot(object: object, label: Outliving): readonly (readonly [unknown, unknown])[] {
    const isCollection = isMap(object) || isSet(object)
    const contents = takeSnapshot(object, this.allowance)
    if (!contents.isWhole && !isBinary(object)) this.truncated.push(label)
    if (isCollection || !Object.isFrozen(object)) this.slots.push(createObjectSlot(label, object, contents))
    // A snapshot has neither symbols nor the fields of a collection.
    const keys = isCollection ? Reflect.ownKeys(object) : Object.getOwnPropertySymbols(object)
    const fields = keys.map((key) => {
      const { value, writable } = Object.getOwnPropertyDescriptor(object, key) as {
        value?: unknown
        writable?: boolean
      }
      if (writable) this.slots.push(createFieldSlot(label, object, key))
      return [key, value] as const
    })
    return [...contents.entries, ...fields]
  }

  /** Follows the target of a proxy or of a bound function. */
  private addHidden(value: object, label: Outliving): void {
    for (const [, hidden] of this.scopes.hiddenFieldsOf(value)) this.add(hidden, label)
  }

  private addPrivateFields(holder: object, classes: readonly object[], label: Outliving): void {
    const declaring = classes.filter((type) => getSource(type).includes('.#'))
    if (declaring.length === 0) return
    const file = this.scopes.fileOf(declaring[0]) ?? ''
    const functions = [...listFunctionsOf(holder), ...declaring.flatMap(listMethods)]
    for (const [key, initial] of this.scopes.hiddenFieldsOf(holder)) {
      this.add(initial, label)
      this.bindings.push({ label, file, key, holder, functions, initial })
    }
  }

  private visitFunction(code: object, reachedBy: Outliving): void {
    if (isHosting(code as ProcessFactory)) return
    if (isSpy(code)) return this.add((code as Spy).getMockImplementation?.(), reachedBy)
    if (isNative(code)) return Object.hasOwn(code, 'prototype') ? undefined : this.addHidden(code, reachedBy)
    if (this.functions++ >= MAX_FUNCTIONS) return void (this.isPartial = true)
    const { file = '', scopes } = this.scopes.closureOf(code)
    const author = this.scopes.authorOf(file)
    if (author === 'node' || TEST_RUNNER_PATH.test(file)) return
    this.hasUserCode ||= author !== 'seedbed'
    const source = getSource(code)
    const label = { name: readName(code) || reachedBy.name, file }
    this.addWords(listWords(source))
    const fields = this.addSlot(code, label)
    this.addEntries(
      fields.filter(([, value]) => typeof value !== 'function'),
      label,
    )
    this.add(Reflect.getPrototypeOf(code), label)
    this.addPrivateFields(code, [code], label)
    // The text and the scopes of a class cover the methods in its body.
    const inside = listMethods(code).filter((method) => source.includes(getSource(method)))
    const prototype: unknown = Object.getOwnPropertyDescriptor(code, 'prototype')?.value
    const ofPrototype = isObjectOrFunction(prototype) ? listNamedFunctions(prototype) : []
    for (const entries of [listNamedFunctions(code), ofPrototype])
      this.addEntries(
        entries.filter(([, one]) => !inside.includes(one)),
        label,
      )
    const assigned = this.assigned.get(file) ?? new Set()
    for (const name of listAssigned(source)) assigned.add(name)
    this.assigned.set(file, assigned)
    // The modules of the simulator serve all nodes.
    this.addVariables(code, inside, author === 'seedbed' ? scopes.slice(0, -1) : scopes, file)
  }

  /** Follows the variables whose names occur in a function. It cannot refer to others. */
  private addVariables(holder: object, methods: object[], scopes: ScopeVariables[], file: string): void {
    const words = listWords(getSource(holder))
    const functions = [holder, ...methods]
    for (const key of words) {
      const label = { name: key, file }
      const scope = findScope(scopes, key)
      if (scope === undefined) this.add(this.globals.get(key), { name: `globalThis.${key}` })
      if (scope === undefined || key === 'module' || key === 'require') continue
      const initial = scope[key]
      const variables = isImport(initial)
        ? this.readImports(initial, words, label)
        : [[key, initial] as const]
      for (const [name, value] of variables) {
        const isOfModule = scope === scopes.at(-1) || Object.keys(scope).length >= MIN_VARIABLES_OF_MODULE
        this.addBinding(
          { label: { name, file }, file, key: name, holder, functions: [...functions], initial: value },
          isOfModule ? scopes.length - scopes.indexOf(scope) : undefined,
        )
        // The file of an import is unknown.
        this.add(value, value === initial || isOfPackage(file) ? { name, file } : { name })
      }
    }
  }

  /** @param depth - that of a scope which exists once, so that all its functions see one variable */
  private addBinding(binding: Binding, depth: number | undefined): void {
    const id = [binding.file, depth, binding.key].join('\0')
    const known = depth === undefined ? undefined : this.ofModules.get(id)
    if (known && Object.is(known.initial, binding.initial))
      return void known.functions.push(...binding.functions)
    this.bindings.push({ ...binding, isOfModule: depth !== undefined })
    if (depth !== undefined) this.ofModules.set(id, binding)
  }

  /** Returns the exports that a function names. Compilers turn its imports into fields of a variable. */
  private readImports(
    module: ScopeVariables,
    words: ReadonlySet<string>,
    label: Outliving,
  ): [string, unknown][] {
    // A compiled `export let` is a field of its `exports`.
    if (label.name === 'exports' && !this.objects.has(module)) {
      this.objects.add(module)
      this.addSlot(module, label)
    }
    return Object.keys(module).flatMap((name) => (words.has(name) ? [[name, readExport(module, name)]] : []))
  }
}

/** Returns whether a value is a module. The proxy of a mocked one may throw. */
function isImport(value: unknown): value is ScopeVariables {
  try {
    return isModule(value)
  } catch {
    return false
  }
}

function readName(code: object): string {
  const name: unknown = Object.getOwnPropertyDescriptor(code, 'name')?.value
  return typeof name === 'string' ? name : ''
}

function listClasses(object: object): object[] {
  const prototype = Reflect.getPrototypeOf(object)
  if (prototype === null) return []
  const type: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value
  return [...(typeof type === 'function' ? [type] : []), ...listClasses(prototype)]
}

/** Returns the functions in the own fields of an object, with getters and setters. */
const listNamedFunctions = (holder: object): (readonly [key: PropertyKey, code: object])[] =>
  Reflect.ownKeys(holder).flatMap((key) =>
    Object.values(Object.getOwnPropertyDescriptor(holder, key)!)
      .filter((value): value is object => typeof value === 'function')
      .map((code) => [key, code] as const),
  )

const listFunctionsOf = (holder: object): object[] =>
  listNamedFunctions(holder).flatMap(([, code]) => (isNative(code) ? [] : code))

/** Returns the methods of a class, also the static ones. */
function listMethods(type: object): object[] {
  const prototype: unknown = Object.getOwnPropertyDescriptor(type, 'prototype')?.value
  const holders = isObjectOrFunction(prototype) ? [type, prototype] : [type]
  return holders.flatMap(listFunctionsOf).filter((method) => method !== type)
}
