import { readPrivateFields } from '../../../engine/kernel/guard/private-fields.js'
import escapeStringRegexp from 'escape-string-regexp'
import { getSource, isCoverageCounter, isNative, listMentioned, listWords, removeTexts } from './closures.js'
import { isObjectOrFunction } from '../../../engine/input/is-object.js'
import { isClockOrRandomReference } from '../../../engine/kernel/guard/saved-calls.js'
import { getOriginalScenario } from '../../run/run-record.js'
import { configure, type Parameters, type Scenario } from '../../scenario/index.js'
import { SnapshotBudget, type ObjectSnapshot, takeSnapshot } from './object-snapshot.js'
import { IsolatedObjectView } from './private-view.js'
import { isModule, ScopeInspector, type ScopeVariables } from './scopes.js'
import { unwrapFunction } from '../../../engine/kernel/guard/wrappers.js'

/** The largest number of functions and objects to check, beginning with those nearest to the scenario. */
const MAX_FUNCTIONS = 150
const MAX_OBJECTS = 5_000

/** An object that persists between runs, such as a module-level Map, with a snapshot of its original contents. */
interface TrackedObject {
  readonly name: string
  /** A function that can reach the object. */
  readonly by: object | undefined
  /** The object or function through which this object was found. */
  readonly parent: object | undefined
  readonly contents: ObjectSnapshot
}

/** A variable or object that a run has changed, and that later runs can see. @public */
export interface Outliving {
  /** The name of the variable, possibly with a field: `charged`, `stats.seen`. */
  readonly name: string
  /** The file of the variable, if the JavaScript runtime can tell. */
  readonly file?: string
}

const firstSnapshots = new WeakMap<Scenario, OuterStateSnapshot>()
const latestSnapshots = new WeakMap<Scenario, OuterStateSnapshot>()

/**
 * The state outside of all runs that a scenario's functions can reach: variables of modules, variables of functions that created checks,
 * and static fields. A run that changes such state affects later runs.
 */
export class OuterStateSnapshot {
  private readonly holders = new Map<object, TrackedObject>()
  private readonly variables = new Map<object, ScopeVariables>()
  private readonly foreign = new Map<object, boolean>()

  /** Functions that are properties of another function and that the scenario calls, such as lodash's `_.random`. */
  private readonly methods: unknown[] = []
  /** Whether a variable or field seems to hold a saved reference to a function such as `Math.random`. Calls through it bypass the determinism guard. */
  reachesSaved = false
  /** Whether such a reference is to Node's own function, rather than to its simulated replacement. */
  reachesOriginal = false

  private constructor() {}

  /**
   * Snapshots the scenario's module and closure state, at the start of a campaign or test. Returns undefined if the runtime cannot read
   * it.
   *
   * @throws InputError for an invalid parameter
   */
  static take(scenario: Scenario, parameters: Parameters = {}): OuterStateSnapshot | undefined {
    // Exclude the test script (`story`), because it can reach the test runner's own state.
    const state = OuterStateSnapshot.of({
      ...scenario.options(configure(scenario, parameters)),
      story: undefined,
    })
    if (state === undefined) return undefined
    const key = getOriginalScenario(scenario)
    if (!firstSnapshots.has(key)) firstSnapshots.set(key, state)
    latestSnapshots.set(key, state)
    return state
  }

  /** Returns the scenario's latest snapshot, or takes one. It is for runs outside a campaign. */
  static latest(scenario: Scenario, parameters?: Parameters): OuterStateSnapshot | undefined {
    return latestSnapshots.get(getOriginalScenario(scenario)) ?? OuterStateSnapshot.take(scenario, parameters)
  }

  /** Returns the scenario's first snapshot, or takes one. That snapshot identifies the scenario, because no campaign had changed the state yet. */
  static earliest(scenario: Scenario): OuterStateSnapshot | undefined {
    return firstSnapshots.get(getOriginalScenario(scenario)) ?? OuterStateSnapshot.take(scenario)
  }

  /** Records the state that the functions in an object can reach. */
  static of(parts: object): OuterStateSnapshot | undefined {
    return ScopeInspector.use((scopes) => {
      const state = new OuterStateSnapshot()
      state.walk(parts, scopes)
      // Search methods such as `_.random` only for saved clock or random functions. Use a throwaway snapshot, because package state is never
      // restored.
      const ofMethods = new OuterStateSnapshot()
      ofMethods.walk(state.methods, scopes)
      state.reachesSaved ||= ofMethods.reachesSaved
      state.reachesOriginal ||= ofMethods.reachesOriginal
      return state
    })
  }

  /** Like `of`, but also records static fields and `#private` fields. That is slower. */
  static ofAllFields(parts: object): OuterStateSnapshot | undefined {
    return ScopeInspector.use((scopes) => {
      const state = new OuterStateSnapshot()
      state.walk(parts, scopes)
      // The loop adds items to the map that it reads.
      for (const [object, { name, by }] of state.holders) {
        const isClass = typeof object === 'function'
        const hasPrivate = /#\w/.test(getSource(isClass ? object : object.constructor))
        const read = (): unknown[] =>
          ScopeInspector.use((now) => now.hiddenFieldsOf(object).map(([, value]) => value)) ?? []
        const hidden = hasPrivate ? read() : []
        const isSame = (): boolean => read().every((value, i) => Object.is(value, hidden[i]))
        const contents = { entries: [], isWhole: false, isSame, restore() {} }
        if (hidden.length > 0) state.holders.set(hidden, { name, by, parent: object, contents })
        for (const value of [...hidden, ...(isClass ? (Object.values(object) as unknown[]) : [])])
          if (isObjectOrFunction(value)) state.walk(value, scopes, name, by)
      }
      return state
    })
  }

  /** Returns the part that belongs to the user's functions. It omits all that is reached through a package, such as the test runner. */
  ofUser(): OuterStateSnapshot {
    const own = new OuterStateSnapshot()
    const reached = new Set<object | undefined>([undefined])
    ScopeInspector.use((scopes) => {
      for (const [object, tracked] of this.holders) {
        if (!reached.has(tracked.parent) || this.isForeign(object, scopes)) continue
        reached.add(object)
        if (tracked.by === undefined || scopes.authorOf(scopes.fileOf(tracked.by)) !== 'user') continue
        own.holders.set(object, tracked)
        if (this.variables.has(object)) own.variables.set(object, this.variables.get(object)!)
      }
    })
    return own
  }

  /** Returns the variables that have changed, without duplicates. */
  changed(): Outliving[] {
    const changed = new Map<string, object | undefined>()
    for (const { name, by, contents } of this.holders.values()) if (!contents.isSame()) changed.set(name, by)
    for (const [name, by] of this.reassigned()) changed.set(name, by)
    if (changed.size === 0) return []
    const found = ScopeInspector.use((scopes) =>
      [...changed].flatMap(([name, by]): Outliving[] => {
        const file = by && scopes.fileOf(by)
        if (scopes.isOfLibrary(file)) return []
        return [{ name, ...(file && { file: file.replace(/^file:\/\//, '') }) }]
      }),
    )
    return found ?? [...changed.keys()].map((name) => ({ name }))
  }

  /** Returns all primitive values in the snapshot, each with the name of the variable or field that held it. */
  values(): (readonly [name: string, value: unknown])[] {
    // Skip errors, because their stacks depend on which code loaded the module.
    const holders = [...this.holders].filter(([object]) => !(object instanceof Error))
    const fields = holders.flatMap(([, { name, contents }]) =>
      contents.entries.flatMap(([key, value]) =>
        typeof key === 'string' ? [[`${name}.${key}`, value] as const] : [],
      ),
    )
    const variables = [...this.variables.values()].flatMap((some) => Object.entries(some))
    return [...variables, ...fields].filter(
      ([, value]) => !isObjectOrFunction(value) && typeof value !== 'symbol',
    )
  }

  /** Returns whether any reachable function mentions a variable that holds this object or symbol. */
  reaches(value: unknown): boolean {
    const isUnique = isObjectOrFunction(value) || typeof value === 'symbol'
    return (
      isUnique && [...this.variables.values()].some((variables) => Object.values(variables).includes(value))
    )
  }

  /** Returns whether a visited function refers to a variable or class with this name. */
  mentions(name: string): boolean {
    return [...this.variables].some(
      ([code, variables]) => name in variables || Reflect.get(code, 'name') === name,
    )
  }

  /** Returns the source text of each function that the snapshot has visited. */
  sources(): string[] {
    return [...this.variables.keys()].map(getSource)
  }

  /** Returns whether a function seems to assign a variable outside of itself. */
  mayAssign(): boolean {
    return [...this.variables].some(([code, variables]) =>
      Object.keys(variables).some((variable) => {
        const name = `(?<![\\w$.]|(let|const|var) )${escapeStringRegexp(variable)}(?![\\w$.[])`
        const assigns = new RegExp(`${name}\\s*(\\+\\+|--|[-+*/|&?]*=(?![=>]))|(\\+\\+|--)${name}`)
        return assigns.test(removeTexts(getSource(code)))
      }),
    )
  }

  /** Whether some state is missing from `values`: that of mocks, private fields and weak collections. */
  get hasHiddenState(): boolean {
    const isHiding = (object: object): boolean =>
      /^\[object Weak/.test(Object.prototype.toString.call(object)) || readPrivateFields(object).length > 0
    return this.functions().some((one) => 'mock' in one) || [...this.holders.keys()].some(isHiding)
  }

  /** Returns the functions in all variables and fields. */
  functions(): object[] {
    const fields = [...this.holders.values()].flatMap(({ contents }) =>
      contents.entries.map(([, value]) => value),
    )
    const variables = [...this.variables.values()].flatMap((some) => Object.values(some))
    return [...new Set([...fields, ...variables])].filter((value) => typeof value === 'function')
  }

  /** Calls `work`, whose runs see the objects as they were in the snapshot. Other code sees neither those contents nor the runs' changes. */
  withOriginalState<T>(work: () => Promise<T>): Promise<T> {
    const whole = [...this.holders].flatMap(([object, { contents }]) => (contents.isWhole ? [object] : []))
    const original = this.changedObjects().filter(([object]) => this.canRestore(object))
    return new IsolatedObjectView(whole, (object) => this.canRestore(object), new Map(original)).during(work)
  }

  /**
   * Makes one run on the snapshot's state. Also returns the variables that it changed, and whether that state could be fully restored
   * (`alone`).
   */
  alone<T>(run: () => Promise<T>): Promise<{ result: T; outliving: Outliving[]; alone: boolean }> {
    const alone = this.isRestorable
    return this.withOriginalState(async () => ({ result: await run(), outliving: this.changed(), alone }))
  }

  /**
   * Calls `work` without letting its runs leave further changes in the objects that earlier runs have mutated, such as a test's result
   * array.
   */
  withoutChanges<T>(work: () => Promise<T>): Promise<T> {
    const changed = this.changedObjects().flatMap(([object]) => (this.canRestore(object) ? [object] : []))
    return changed.length === 0 ? work() : new IsolatedObjectView(changed, () => true).during(work)
  }

  /**
   * Whether all changes since the snapshot can be undone. Reassigned variables, very large objects and objects of Node or packages cannot
   * be.
   */
  get isRestorable(): boolean {
    return (
      this.changedObjects().every(([object]) => this.canRestore(object)) && this.reassigned().length === 0
    )
  }

  /** Returns the objects and functions that the snapshot has visited. */
  objects(): object[] {
    return [...this.holders.keys()]
  }

  /** Undoes those changes since the snapshot that can be undone. */
  restore(): void {
    for (const [object, contents] of this.changedObjects()) if (this.canRestore(object)) contents.restore()
  }

  private changedObjects(): [object, ObjectSnapshot][] {
    return [...this.holders].flatMap(([object, { contents }]): [object, ObjectSnapshot][] =>
      contents.isSame() ? [] : [[object, contents]],
    )
  }

  private canRestore(object: object): boolean {
    if (!this.foreign.has(object))
      this.foreign.set(object, ScopeInspector.use((scopes) => this.isForeign(object, scopes)) ?? true)
    return this.holders.get(object)!.contents.isWhole && !this.foreign.get(object)
  }

  /**
   * Returns whether an object belongs to Node or a package, such as a stream. Restoring its fields could contradict its hidden internal
   * state.
   */
  private isForeign(object: object, scopes: ScopeInspector): boolean {
    const isOfOthers = (code: unknown): boolean =>
      typeof code === 'function' && ['node', 'package'].includes(scopes.authorOf(scopes.fileOf(code)))
    if (typeof object === 'function') return isOfOthers(object)
    // A Buffer has no state besides its bytes.
    if (!ArrayBuffer.isView(object))
      for (let above = Reflect.getPrototypeOf(object); above !== null; above = Reflect.getPrototypeOf(above))
        if (isOfOthers(Object.getOwnPropertyDescriptor(above, 'constructor')?.value)) return true
    const { parent } = this.holders.get(object)!
    return parent !== undefined && this.isForeign(parent, scopes)
  }

  private reassigned(): [string, object][] {
    const found = ScopeInspector.use((scopes) =>
      [...this.variables].flatMap(([by, before]) => {
        const now = Object.assign({}, ...scopes.around(by).reverse()) as ScopeVariables
        const names = Object.keys(before).filter(
          (name) =>
            Object.hasOwn(now, name) && !Object.is(unwrapFunction(before[name]), unwrapFunction(now[name])),
        )
        return names.map((name): [string, object] => [name, by])
      }),
    )
    return found ?? []
  }

  private walk(parts: object, scopes: ScopeInspector, rootName = '', holder?: object): void {
    const allowance = new SnapshotBudget()
    const waiting: [value: unknown, name: string, by?: object, parent?: object][] = [
      [parts, rootName, holder],
    ]
    // The loop adds items to the list that it reads.
    for (const [value, name, by, parent] of waiting) {
      if (this.holders.size >= MAX_OBJECTS) break
      if (!isTrackedObject(value) || this.holders.has(value)) continue
      if (typeof value !== 'function') {
        const contents = takeSnapshot(value, allowance)
        this.holders.set(value, { name, by, parent, contents })
        for (const [key, inner] of contents.entries)
          if (isObjectOrFunction(inner)) waiting.push([inner, formatFieldPath(name, key, inner), by, value])
        for (const [, inner] of contents.entries) this.noteIfSaved(inner, value)
        continue
      }
      const source = getSource(value)
      if (this.variables.size >= MAX_FUNCTIONS || isNative(value)) continue
      this.holders.set(value, { name, by: value, parent, contents: takeSnapshot(value, allowance) })
      const mentioned = findMentionedVariables(source, scopes.around(value))
      this.variables.set(value, mentioned)
      for (const [variable, found] of Object.entries(mentioned)) waiting.push([found, variable, value, value])
      this.lookForSaved(Object.values(mentioned), source)
    }
  }

  private noteIfSaved(value: unknown, holder?: object): void {
    if (!isClockOrRandomReference(value, holder)) return
    this.reachesSaved = true
    this.reachesOriginal ||= unwrapFunction(value) === value
  }

  private lookForSaved(mentioned: readonly unknown[], source: string): void {
    for (const value of mentioned) {
      if (typeof value !== 'function') continue
      this.noteIfSaved(value)
      for (const key of Object.keys(value))
        if (source.includes(`.${key}(`)) this.methods.push(Object.getOwnPropertyDescriptor(value, key)?.value)
    }
  }
}

/** Returns whether to track an object. Excludes `globalThis`, which Node and the determinism guard change, and istanbul's coverage counters. */
const isTrackedObject = (value: unknown): value is object =>
  isObjectOrFunction(value) && value !== globalThis && !isCoverageCounter(value)

/** Returns the variables whose names occur in a function, including imports from other modules. */
function findMentionedVariables(source: string, scopes: readonly ScopeVariables[]): ScopeVariables {
  const words = listWords(source)
  // `const { Server } = await loadModule(…)` shadows a static import of that name.
  for (const [, names] of source.matchAll(
    /const\s*\{([\w$,\s]+)\}\s*=\s*(?:await|yield) (?:\w+\.)?loadModule\(/g,
  ))
    for (const name of names.split(',')) words.delete(name.trim())
  const mentioned: Record<string, unknown> = {}
  for (const variables of [...scopes].reverse())
    for (const name of listMentioned(variables, words)) {
      const value = variables[name]
      if (!isModule(value)) mentioned[name] = value
      else for (const member of Object.keys(value)) if (words.has(member)) mentioned[member] = value[member]
    }
  return mentioned
}

function formatFieldPath(name: string, key: unknown, inner: object): string {
  if (name !== '') return typeof key === 'string' ? `${name}.${key}` : name
  return (inner as { name?: string }).name ?? String(key)
}
