import { builtinModule } from '../../../engine/kernel/guard/index.js'
import { isSaved } from '../../../engine/kernel/guard/saved-calls.js'
import { configure, type Parameters, type Scenario, type ScenarioOptions } from '../../scenario/index.js'
import { allOf, Allowance, type Contents, contentsOf } from './contents.js'

/** The part of Node's `inspector` that reports which variables a function can reach. */
interface Inspector {
  readonly Session: new () => {
    connect(): void
    disconnect(): void
    post(method: string, parameters: object, answered: (error: unknown, answer: unknown) => void): void
    on(event: string, listener: (message: { readonly params: Script }) => void): void
  }
}

interface Vm {
  runInThisContext(code: 'globalThis'): Record<symbol, unknown>
}

interface Script {
  readonly scriptId: string
  readonly url: string
}

interface Property {
  readonly name: string
  readonly value?: { readonly objectId?: string; readonly value?: unknown }
}

/** Variables by their names. */
type Variables = Readonly<Record<string, unknown>>

/** Passes values between this code and the inspector, which identifies objects by its own numbers. */
const exchange: { asked?: unknown; scopes?: ArrayLike<{ description?: string; object: Variables }> } = {}
const EXCHANGE = 'seedbed/exchange'

/** The files of scripts, by the host's numbers. Scripts that were loaded after the last request are missing. */
const files = new Map<string, string>()
let own: string | undefined

function scriptOf(found: ReadonlyMap<string, Property['value']>): string | undefined {
  return (found.get('[[FunctionLocation]]')?.value as { scriptId: string } | undefined)?.scriptId
}

/**
 * Finds the variables that functions can reach: those of their modules, and those of the functions that returned them. This needs a host
 * with Node's inspector.
 */
class Scopes {
  private readonly session: InstanceType<Inspector['Session']>

  private constructor({ Session }: Inspector) {
    this.session = new Session()
  }

  /** Calls `work` with the scopes. Returns undefined if the host has no inspector. */
  static use<T>(work: (scopes: Scopes) => T): T | undefined {
    const inspector = builtinModule<Inspector>('node:inspector')
    if (inspector === undefined) return undefined
    const scopes = new Scopes(inspector)
    // The inspector works in the main context. jest runs tests in another one.
    const shared = builtinModule<Vm>('node:vm')!.runInThisContext('globalThis')
    shared[Symbol.for(EXCHANGE)] = exchange
    try {
      scopes.session.connect()
      if (files.size === 0) scopes.listFiles()
      return work(scopes)
    } catch {
      // This is another engine, or the inspector is switched off.
      return undefined
    } finally {
      scopes.session.disconnect()
      delete shared[Symbol.for(EXCHANGE)]
      delete exchange.asked
      delete exchange.scopes
    }
  }

  /**
   * Returns the variables that a function can reach, by scope, the innermost first. Global variables are omitted. For a function of a
   * library, the variables of its module are omitted as well.
   */
  around(asked: object): Variables[] {
    const found = this.internal(asked)
    const scopes = found.get('[[Scopes]]')?.objectId
    if (scopes === undefined) return []
    const functionDeclaration = `function () { globalThis[Symbol.for('${EXCHANGE}')].scopes = this }`
    this.post('Runtime.callFunctionOn', { objectId: scopes, functionDeclaration })
    const variables = Array.from(exchange.scopes!)
      .filter(({ description }) => description !== 'Global')
      .map(({ object }) => object)
    return this.isOfLibrary(files.get(scriptOf(found) ?? '')) ? variables.slice(0, -1) : variables
  }

  /** Returns the file that contains a function, as a path or a URL. */
  fileOf(asked: object): string | undefined {
    const script = scriptOf(this.internal(asked))
    if (script === undefined) return undefined
    if (!files.has(script)) this.listFiles()
    return files.get(script)
  }

  /**
   * Returns whether a file belongs to this library, to Node or to another package. Their variables, such as tables and buffers, do not
   * affect results.
   */
  isOfLibrary(file: string | undefined): boolean {
    if (file === undefined) return false
    if (file.includes('/node_modules/') || file.startsWith('node:')) return true
    own ??= /^.*\/(?=(src|dist)\/)/.exec(this.fileOf(Scopes) ?? '')?.[0] ?? ''
    return (
      own !== '' &&
      file.startsWith(own) &&
      /^(src|dist|protocols|scenarios|servers(?!\/[^/]+\/test\/))\//.test(file.slice(own.length))
    )
  }

  /** Requests the files of all scripts. The host sends all of them at once, which takes some time. */
  private listFiles(): void {
    this.session.on('Debugger.scriptParsed', ({ params }) => files.set(params.scriptId, params.url))
    this.post('Debugger.enable', {})
    this.post('Debugger.disable', {})
  }

  private internal(asked: object): ReadonlyMap<string, Property['value']> {
    exchange.asked = asked
    const expression = `globalThis[Symbol.for('${EXCHANGE}')].asked`
    const { result } = this.post<{ result: { objectId: string } }>('Runtime.evaluate', { expression })
    const { objectId } = result
    const found = this.post<{ internalProperties?: Property[] }>('Runtime.getProperties', {
      objectId,
      ownProperties: true,
    })
    return new Map(found.internalProperties?.map(({ name, value }) => [name, value]))
  }

  /** Sends a request to the inspector. In the same thread, it answers before `post` returns. */
  private post<T>(method: string, parameters: object): T {
    let answer: unknown
    this.session.post(method, parameters, (error, found) => {
      if (error) throw new Error(`${method}: ${JSON.stringify(error)}`)
      answer = found
    })
    return answer as T
  }
}

/** The largest number of functions and objects to check, beginning with those nearest to the scenario. */
const MOST_FUNCTIONS = 150
const MOST_OBJECTS = 5_000

/** An object outside of all runs, and its original contents. */
interface Holder {
  readonly name: string
  /** A function that can reach the object. */
  readonly by: object | undefined
  readonly contents: Contents
}

/** Something outside of all runs that a run has changed. @public */
export interface Outliving {
  /** The name of the variable, possibly with a field: `charged`, `stats.seen`. */
  readonly name: string
  /** The file of the variable, if the host knows it. */
  readonly file?: string
}

const states = new WeakMap<Scenario, OuterState>()

/**
 * The state outside of all runs that a scenario's functions can reach: variables of modules, variables of functions that created checks,
 * and static fields. A run that changes such state affects later runs.
 */
export class OuterState {
  private readonly holders = new Map<object, Holder>()
  private readonly variables = new Map<object, Variables>()

  /** The methods of functions that the scenario calls, such as `_.random`. */
  private readonly methods: unknown[] = []
  /** Whether a variable or field seems to hold a function such as `Math.random`. Its calls escape the guard. */
  reachesSaved = false

  private constructor() {}

  /**
   * Returns the state that the scenario's functions could reach at the first call of this method; undefined if the host cannot determine
   * it.
   *
   * @throws InputError for an invalid parameter
   */
  static of(scenario: Scenario, parameters: Parameters = {}): OuterState | undefined {
    const known = states.get(scenario)
    if (known !== undefined) return known
    const state = OuterState.around(scenario.options(configure(scenario, parameters)))
    if (state !== undefined) states.set(scenario, state)
    return state
  }

  /** A story belongs to its test, and reaches the state of the test runner. */
  private static around({ story: _, ...parts }: ScenarioOptions): OuterState | undefined {
    return Scopes.use((scopes) => {
      const state = new OuterState()
      state.walk(parts, scopes)
      // The variables of packages are not restored, so they get a state of their own.
      const ofMethods = new OuterState()
      ofMethods.walk(state.methods, scopes)
      state.reachesSaved ||= ofMethods.reachesSaved
      return state
    })
  }

  /** Returns the variables that have changed, without duplicates. */
  changed(): Outliving[] {
    const changed = new Map<string, object | undefined>()
    for (const { name, by, contents } of this.holders.values()) if (!contents.isSame()) changed.set(name, by)
    for (const [name, by] of this.reassigned()) changed.set(name, by)
    if (changed.size === 0) return []
    const found = Scopes.use((scopes) =>
      [...changed].flatMap(([name, by]): Outliving[] => {
        const file = by && scopes.fileOf(by)
        if (scopes.isOfLibrary(file)) return []
        return [{ name, ...(file && { file: file.replace(/^file:\/\//, '') }) }]
      }),
    )
    return found ?? [...changed.keys()].map((name) => ({ name }))
  }

  /** Returns the original numbers, texts and booleans, each with the name of its variable or field. */
  values(): (readonly [name: string, value: unknown])[] {
    // The stack of an error depends on who has loaded a module.
    const holders = [...this.holders].filter(([object]) => !(object instanceof Error))
    const fields = holders.flatMap(([, { name, contents }]) =>
      contents.entries.flatMap(([key, value]) =>
        typeof key === 'string' ? [[`${name}.${key}`, value] as const] : [],
      ),
    )
    const variables = [...this.variables.values()].flatMap((some) => Object.entries(some))
    return [...variables, ...fields].filter(([, value]) => !isObject(value) && typeof value !== 'symbol')
  }

  /** Returns the source texts of the functions. */
  sources(): string[] {
    return [...this.variables.keys()].map((one) => Function.prototype.toString.call(one))
  }

  /** Restores the original contents of all objects, does some work, and then restores their current contents. */
  asAtFirst<T>(work: () => Promise<T>): Promise<T> {
    return this.withoutChanges(() => {
      this.restore()
      return work()
    })
  }

  /** Does some work, and then gives all objects the contents that they have now. */
  async withoutChanges<T>(work: () => Promise<T>): Promise<T> {
    const now = [...this.holders].flatMap(([object, { contents }]) =>
      contents.isWhole && !contents.isSame() ? [allOf(object)] : [],
    )
    try {
      return await work()
    } finally {
      this.restore()
      for (const contents of now) contents.restore()
    }
  }

  private restore(): void {
    for (const { contents } of this.holders.values()) if (!contents.isSame()) contents.restore()
  }

  /** Whether `asAtFirst` can restore everything. It cannot reassign variables or restore large objects. */
  get returns(): boolean {
    const lost = [...this.holders.values()].some(({ contents }) => !contents.isWhole && !contents.isSame())
    return !lost && this.reassigned().length === 0
  }

  private reassigned(): [string, object][] {
    const found = Scopes.use((scopes) =>
      [...this.variables].flatMap(([by, before]) => {
        const now = Object.assign({}, ...scopes.around(by).reverse()) as Variables
        const names = Object.keys(before).filter((name) => name in now && !Object.is(before[name], now[name]))
        return names.map((name): [string, object] => [name, by])
      }),
    )
    return found ?? []
  }

  private walk(parts: object, scopes: Scopes): void {
    const allowance = new Allowance()
    const waiting: [value: unknown, name: string, by: object | undefined][] = [[parts, '', undefined]]
    // The loop adds items to the list that it reads.
    for (const [value, name, by] of waiting) {
      if (this.holders.size >= MOST_OBJECTS) break
      // Node and the guard change global variables. Restoring them would break later runs.
      if (!isObject(value) || value === globalThis || this.holders.has(value)) continue
      if (typeof value !== 'function') {
        const contents = contentsOf(value, allowance)
        this.holders.set(value, { name, by, contents })
        for (const [key, inner] of contents.entries)
          if (isObject(inner)) waiting.push([inner, inside(name, key, inner), by])
        this.reachesSaved ||= contents.entries.some(([, inner]) => isSaved(inner, value))
        continue
      }
      const source = Function.prototype.toString.call(value)
      if (this.variables.size >= MOST_FUNCTIONS || source.includes('[native code]')) continue
      this.holders.set(value, { name, by: value, contents: contentsOf(value, allowance) })
      const mentioned = mentionedIn(source, scopes.around(value))
      this.variables.set(value, mentioned)
      for (const [variable, found] of Object.entries(mentioned)) waiting.push([found, variable, value])
      this.lookForSaved(Object.values(mentioned), source)
    }
  }

  private lookForSaved(mentioned: readonly unknown[], source: string): void {
    for (const value of mentioned) {
      if (typeof value !== 'function') continue
      this.reachesSaved ||= isSaved(value)
      for (const key of Object.keys(value))
        if (source.includes(`.${key}(`)) this.methods.push(Object.getOwnPropertyDescriptor(value, key)?.value)
    }
  }
}

type Anything = object | ((...given: never) => unknown)

function isObject(value: unknown): value is Anything {
  return (typeof value === 'object' && value !== null) || typeof value === 'function'
}

/** Returns the variables whose names occur in a function, including imports from other modules. */
function mentionedIn(source: string, scopes: readonly Variables[]): Variables {
  const words = new Set(source.match(/[\w$]+/g))
  const mentioned: Record<string, unknown> = {}
  for (const variables of [...scopes].reverse()) {
    // The engine lists variables in an order that differs between processes.
    for (const name of Object.keys(variables).sort()) {
      if (!words.has(name)) continue
      const value = variables[name]
      if (!isModule(value)) mentioned[name] = value
      else for (const member of Object.keys(value)) if (words.has(member)) mentioned[member] = value[member]
    }
  }
  return mentioned
}

function isModule(value: unknown): value is Variables {
  if (typeof value !== 'object' || value === null) return false
  return Reflect.get(value, Symbol.toStringTag) === 'Module' || Reflect.get(value, '__esModule') === true
}

function inside(name: string, key: unknown, inner: object): string {
  if (name !== '') return typeof key === 'string' ? `${name}.${key}` : name
  return (inner as { name?: string }).name ?? String(key)
}
