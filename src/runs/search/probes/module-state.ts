/** Finds the module variables and objects that given functions can reach and have changed, including those in packages. */
import { getSource, isCoverageCounter, isNative, listMentioned, listWords } from '../reflection/closures.js'
import { isObjectOrFunction } from '../../../engine/input/is-object.js'
import { isClockOrRandomReference } from '../../../engine/kernel/guard/saved-calls.js'
import { listGlobalObjects } from '../../../engine/kernel/guard/test-globals.js'
import { unwrapFunction } from '../../../engine/kernel/guard/wrappers.js'
import type { ClusterMetadata } from '../../../engine/kernel/member-state.js'
import {
  SnapshotBudget,
  takeFullSnapshot,
  type ObjectSnapshot,
  takeSnapshot,
} from '../reflection/object-snapshot.js'
import { isModule, readExport, ScopeInspector, type ScopeVariables } from '../reflection/scopes.js'

/** The maximum numbers of functions and objects that the breadth-first search for module state visits. */
const TRAVERSAL_LIMITS = { functions: 1_000, objects: 10_000 }

/** Matches the files of test runners. Their state, such as the recorded calls of a mock, is not reported as shared between nodes. */
const TEST_RUNNER_PATH = /node_modules\/(@?vitest|vite|jiti|tsx|@?jest|expect|tinyspy|chai)\b/

/** Globals to ignore when looking for shared state. With fake timers they are swapped for each run, but not by the code under test. */
const CLOCK_GLOBALS = new Set(['performance', 'Intl', 'Temporal'])

/** The name of a variable, and its file. */
export interface VariableLabel {
  readonly name: string
  readonly file: string | undefined
}

export type SavedValue = Pick<ObjectSnapshot, 'isSame' | 'restore'>

/** A variable or object whose contents can be saved and restored. An object has the name of the variable through which it was found. */
export interface RestorableVariable extends VariableLabel {
  /** The value at the time of the initial snapshot, before the campaign's runs. */
  readonly first: SavedValue
  save(): SavedValue
}

/** A lexical scope that one or more of the inspected functions close over. */
interface ClosureScope {
  readonly file: string | undefined
  /** The nesting depth, counted from the outermost scope. */
  readonly depth: number
  /** The functions that close over this scope. The scope's variables are read through the first function. */
  readonly functions: object[]
  readonly atFirst: ScopeVariables
  /** The initial values of this scope's variables. Only those whose names occur in the source of `functions` are included. */
  readonly first: Record<string, unknown>
}

export interface ClosureVariable extends VariableLabel {
  readonly scope: ClosureScope
}

type VariableAccessors = readonly [get: () => unknown, set: (value: unknown) => void]

type Reached = readonly [value: unknown, origin: VariableLabel]

let nextCaptureId = 0

export class ModuleState {
  /** Whether a module has saved a reference to a real clock or random function, as in `const now = Date.now`. */
  hasSavedClock = false
  /** The objects that have changed, and are too large to restore. */
  readonly tooLarge: VariableLabel[] = []
  /** The variables of the user's files that functions read, and that hold data. */
  readonly data: ClosureVariable[] = []
  private readonly unchanged = new Map<object, VariableLabel & { readonly first: ObjectSnapshot }>()
  private readonly scopes = new Map<string, ClosureScope>()
  private readonly waiting: Reached[] = []
  private readonly seen = new Set<unknown>([
    globalThis,
    Reflect.get(globalThis, 'process'),
    Reflect.get(globalThis, 'console'),
  ])
  private readonly allowance = new SnapshotBudget()
  private readonly globals = readGlobalVariables()
  private readonly changedGlobals = new Set<string>()
  private functions = 0

  /** Snapshots the module state that the functions in `roots`, and the exports of `modules`, can reach. Returns undefined if the runtime has no inspector. */
  static of(
    roots: readonly object[],
    modules: ClusterMetadata['sharedModules'] = [],
  ): ModuleState | undefined {
    return ScopeInspector.use((scopes) => {
      const state = new ModuleState()
      state.walk(
        roots.map((root) => [root, { name: '', file: undefined }]),
        scopes,
      )
      for (const [file, exports] of modules) {
        const named = Object.keys(exports).map((name): Reached => [
          readExport(exports as ScopeVariables, name),
          { name, file },
        ])
        state.walk([[exports, { name: 'the exports', file }], ...named], scopes)
      }
      // The modules that members load for themselves can reach these too.
      state.walk(
        listGlobalObjects().map(([key, value]) => [value, labelOfGlobal(key)]),
        scopes,
      )
      return state
    })
  }

  /** Returns the objects and global variables that have changed, each only once. */
  takeChangedObjects(): RestorableVariable[] {
    const slots: RestorableVariable[] = []
    for (const [object, known] of this.unchanged) {
      if (known.first.isSame()) continue
      this.unchanged.delete(object)
      if (known.first.isWhole) slots.push({ ...known, save: () => takeFullSnapshot(object) })
      else this.tooLarge.push(known)
    }
    for (const [key, value] of readGlobalVariables())
      if (!this.changedGlobals.has(key) && !Object.is(value, this.globals.get(key))) {
        this.changedGlobals.add(key)
        const save = (): SavedValue => saveGlobal(key, Reflect.get(globalThis, key))
        slots.push({
          ...labelOfGlobal(key),
          first: saveGlobal(key, this.globals.get(key)),
          save,
        })
      }
    return slots
  }

  /** Returns the reassigned variables with their current values. */
  reassigned(): [ClosureVariable, unknown][] {
    const read = (scopes: ScopeInspector): [ClosureVariable, unknown][] =>
      [...this.scopes.values()].flatMap((scope) => {
        const names = Object.keys(scope.first)
        const now = names.length === 0 ? {} : readScopeVariables(scope, scopes)
        return names
          .filter((name) => !Object.is(now[name], scope.first[name]))
          .map((name): [ClosureVariable, unknown] => [{ name, file: scope.file, scope }, now[name]])
      })
    return ScopeInspector.use(read) ?? []
  }

  /**
   * Returns getters and setters for closure variables. Only code inside a scope can assign its variables, so breakpoints create the
   * accessors while `work` runs. A variable is omitted if `work` calls no function of its scope.
   */
  async slotsFor(
    variables: readonly ClosureVariable[],
    work: () => Promise<unknown>,
  ): Promise<Map<ClosureVariable, RestorableVariable & { assign: VariableAccessors[1] }>> {
    const key = `seedbed$variables${nextCaptureId++}`
    const found = variables.map(() => new Map<number, VariableAccessors>())
    const conditions = new Map<object, string>()
    for (const [i, { name, scope }] of variables.entries())
      for (const [n, one] of scope.functions.entries()) {
        const capture = `${key}[${i}].set(${n}, [() => ${name}, (seedbed$value) => { ${name} = seedbed$value }]);`
        conditions.set(one, `${conditions.get(one) ?? ''}try { ${capture} } catch {}`)
      }
    Reflect.set(globalThis, key, found)
    await ScopeInspector.evaluating(conditions, work).finally(() => Reflect.deleteProperty(globalThis, key))
    const slots = new Map<ClosureVariable, RestorableVariable & { assign: VariableAccessors[1] }>()
    for (const [i, variable] of variables.entries()) {
      const access = [...found[i].values()].find((one) => canAccessVariable(one, variable))
      if (access === undefined) continue
      const first = saveValue(access, variable.scope.first[variable.name])
      slots.set(variable, {
        ...variable,
        first,
        save: () => saveValue(access, access[0]()),
        assign: access[1],
      })
    }
    return slots
  }

  /** Returns the variables that a function mentions which `work` calls. */
  async listUsed(
    variables: readonly ClosureVariable[],
    work: () => Promise<unknown>,
  ): Promise<ClosureVariable[]> {
    const key = `seedbed$variables${nextCaptureId++}`
    const used = new Set<number>()
    const conditions = new Map<object, string>()
    for (const [i, { name, scope }] of variables.entries())
      for (const one of scope.functions.filter((code) => listWords(getSource(code)).has(name)))
        conditions.set(one, `${conditions.get(one) ?? ''}${key}.add(${i});`)
    Reflect.set(globalThis, key, used)
    await ScopeInspector.evaluating(conditions, work).finally(() => Reflect.deleteProperty(globalThis, key))
    return variables.filter((_, i) => used.has(i))
  }

  /** Each call has its own limits, so that one large package cannot hide another. */
  private walk(roots: readonly Reached[], scopes: ScopeInspector): void {
    const { seen } = this
    const maxObjects = this.unchanged.size + TRAVERSAL_LIMITS.objects
    this.functions = 0
    this.waiting.push(...roots)
    // The loop adds items to the list that it reads.
    for (const [value, origin] of this.waiting) {
      if (this.unchanged.size >= maxObjects) break
      if (!isObjectOrFunction(value) || seen.has(value)) continue
      seen.add(value)
      try {
        this.read(value, origin, scopes)
      } catch {
        // A proxy may throw when it is read. Continue with the other objects.
        continue
      }
    }
    this.waiting.length = 0
  }

  private read(value: object, origin: VariableLabel, scopes: ScopeInspector): void {
    if (typeof value === 'function') return this.readFunction(value, origin, scopes)
    // Skip ES module namespaces, whose variables are found through function scopes. A CommonJS `exports` object may hold state itself.
    const isNamespace = isModule(value) && Symbol.toStringTag in value
    if (!isNamespace && !isCoverageCounter(value) && !isWindow(value)) this.readObject(value, origin, scopes)
  }

  private readObject(object: object, origin: VariableLabel, scopes: ScopeInspector): void {
    const maker: unknown = (Object.getPrototypeOf(object) as { constructor?: unknown } | null)?.constructor
    const isInstance = typeof maker === 'function' && typeof object !== 'function' && !isNative(maker)
    if (isInstance && TEST_RUNNER_PATH.test(scopes.fileOf(maker) ?? '')) return
    const first = takeSnapshot(object, this.allowance)
    this.unchanged.set(object, { ...origin, first })
    for (const [key, value] of first.entries) {
      this.lookForSaved(value, object)
      // Do not follow every function that a module exports. `readScope` follows those that other code mentions by name.
      if (typeof value !== 'function' || !isModule(object)) this.waiting.push([value, origin], [key, origin])
    }
    if (!isInstance) return
    this.waiting.push([maker, origin])
    if (/#\w/.test(getSource(maker)))
      for (const [, value] of scopes.hiddenFieldsOf(object)) this.waiting.push([value, origin])
  }

  private readFunction(code: object, origin: VariableLabel, scopes: ScopeInspector): void {
    if (this.functions++ >= TRAVERSAL_LIMITS.functions) return
    if (isNative(code)) {
      if (String(Reflect.get(code, 'name')).startsWith('bound '))
        for (const [, value] of scopes.hiddenFieldsOf(code)) this.waiting.push([value, origin])
      return
    }
    const { file, scopes: around } = scopes.closureOf(code)
    if (!['user', 'package'].includes(scopes.authorOf(file)) || TEST_RUNNER_PATH.test(file!)) return
    const source = getSource(code)
    const methods = listMethods(code)
    // Methods written inside the class body need no separate visit, because the class's source text and scopes cover them.
    const inside = methods.filter((method) => source.includes(getSource(method)))
    const own = { name: String(Reflect.get(code, 'name')) || origin.name, file }
    this.readObject(code, own, scopes)
    for (const other of [Object.getPrototypeOf(code) as object, ...methods])
      if (!inside.includes(other)) this.waiting.push([other, own])
    const words = listWords(source)
    for (const [key, value] of this.globals)
      if (words.has(key)) this.waiting.push([value, labelOfGlobal(key)])
    for (const [i, variables] of around.entries()) {
      const depth = around.length - i
      const key = `${file} ${depth} ${Object.keys(variables).sort().join()}`
      if (!this.scopes.has(key))
        this.scopes.set(key, { file, depth, functions: [], atFirst: variables, first: {} })
      this.scopes.get(key)!.functions.push(code, ...inside)
      this.readScope(this.scopes.get(key)!, variables, words)
    }
  }

  /** Reads the variables whose names a function contains. */
  private readScope(scope: ClosureScope, variables: ScopeVariables, words: ReadonlySet<string>): void {
    const { file } = scope
    for (const name of listMentioned(variables, words)) {
      if (name === 'module' || name === 'require') continue
      const value = variables[name]
      const mayChange = typeof value !== 'function' && !isModule(value)
      // Closures from two calls of one function look like the same scope here. Only the first one found is watched for reassignments.
      if (mayChange) scope.first[name] = scope.atFirst[name]
      if (mayChange) this.addData(name, scope)
      this.lookForSaved(value)
      this.waiting.push([value, { name, file }])
      if (!isModule(value)) continue
      for (const member of Object.keys(value))
        if (words.has(member)) {
          const exported = readExport(value, member)
          if (typeof exported !== 'function') this.addData(member, scope)
          this.waiting.push([exported, { name: member, file: undefined }])
        }
    }
  }

  private addData(name: string, scope: ClosureScope): void {
    if (!scope.file!.includes('node_modules')) this.data.push({ name, file: scope.file, scope })
  }

  private lookForSaved(value: unknown, holder?: object): void {
    this.hasSavedClock ||= unwrapFunction(value) === value && isClockOrRandomReference(value, holder)
  }
}

/** Recognises the object in which jsdom keeps the global variables. `readGlobalVariables` reads those. */
const isWindow = (value: object): boolean =>
  Object.hasOwn(value, 'window') && Reflect.get(value, 'window') === globalThis

/** Returns the methods and accessors of a class, and its static ones. */
function listMethods(code: object): object[] {
  return [code, Reflect.get(code, 'prototype') as unknown]
    .flatMap((holder) =>
      isObjectOrFunction(holder) ? Object.values(Object.getOwnPropertyDescriptors(holder)) : [],
    )
    .flatMap((property): unknown[] => Object.values(property))
    .filter((value): value is object => typeof value === 'function' && value !== code)
}

const readScopeVariables = ({ functions, depth }: ClosureScope, scopes: ScopeInspector): ScopeVariables =>
  scopes.closureOf(functions[0]).scopes.at(-depth) ?? {}

/** Returns whether a getter and setter access the closure variable, rather than a parameter that shadows it. */
function canAccessVariable([get, set]: VariableAccessors, { name, scope }: ClosureVariable): boolean {
  const mark = {}
  try {
    const before = get()
    set(mark)
    const found = ScopeInspector.use((scopes) => readScopeVariables(scope, scopes)[name])
    set(before)
    return found === mark
  } catch {
    return false
  }
}

const saveValue = ([get, set]: VariableAccessors, value: unknown): SavedValue => ({
  isSame: () => Object.is(get(), value),
  restore: () => set(value),
})

/** Returns the global variables that hold plain values. Skipping getters and functions leaves out Node's built-in globals. */
function readGlobalVariables(): Map<string, unknown> {
  return new Map(
    Object.keys(globalThis).flatMap((key): [string, unknown][] => {
      const value: unknown = Object.getOwnPropertyDescriptor(globalThis, key)?.value
      return value === undefined || typeof value === 'function' || CLOCK_GLOBALS.has(key)
        ? []
        : [[key, value]]
    }),
  )
}

const labelOfGlobal = (key: string | symbol): VariableLabel => ({
  name: typeof key === 'string' ? `globalThis.${key}` : `globalThis[${String(key)}]`,
  file: undefined,
})

function saveGlobal(key: string, value: unknown): SavedValue {
  const set = (next: unknown): unknown =>
    next === undefined ? Reflect.deleteProperty(globalThis, key) : Reflect.set(globalThis, key, next)
  return saveValue([(): unknown => Reflect.get(globalThis, key), set], value)
}
