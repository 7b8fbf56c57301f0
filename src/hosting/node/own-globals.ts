import { EventEmitter } from 'node:events'
import crypto from 'node:crypto'
import { createRequire, isBuiltin } from 'node:module'
import { outsideHandlers } from '../../engine/kernel/guard/index.js'
import type { HostEnv } from '../../engine/kernel/index.js'
import { countDefinitions, type GlobalName, GlobalNames, requiredNames } from './global-names.js'
import { ALL_SETTINGS, OwnSettings } from './own-settings.js'
import { isReviewed, propertiesOf, refusing } from './stand-ins/unreviewed.js'
import { propertiesOfLinux } from './stand-ins/platform.js'

/** The settings and the global variables of a program that loads its own modules. */
export class OwnGlobals extends OwnSettings {
  private own: Properties = []
  private shared: Properties = []
  // A full listing, so that nothing that happened before this program counts as its own.
  private outside = Outside.list()
  /** The global names at the end of the program's last event. */
  private names: GlobalNames | undefined
  private ownKeys: readonly GlobalName[] = []

  constructor(env: HostEnv, own = ALL_SETTINGS) {
    super(env, own)
  }

  get hasVariables(): boolean {
    // A global of undici that cannot be deleted is present without a value.
    return this.own.some(([key, { value }]) => value !== undefined || !isShared(key))
  }

  override install(): void {
    const outside = Outside.now()
    if (outside !== this.outside) this.names = undefined
    this.outside = outside
    this.shared = take(this.outside.shared)
    put(this.own)
    super.install()
  }

  override uninstall(): void {
    if (this.names?.areComplete() !== true) {
      this.names = new GlobalNames()
      this.ownKeys = this.names.all.filter((key) => !this.outside.known.has(key) && !requiredNames.has(key))
    }
    this.own = take(this.ownKeys)
    put(this.shared)
    super.uninstall()
  }
}

type Properties = readonly (readonly [GlobalName, PropertyDescriptor])[]

// The original function. Its replacement for programs is slower, and each event needs it several times.
const { defineProperty } = Object

function put(properties: Properties): void {
  for (const [key, property] of properties) defineProperty(globalThis, key, property)
}

/** Removes properties from the global object. A property that cannot be deleted becomes undefined; a read-only one stays. */
function take(keys: Iterable<GlobalName>): Properties {
  const taken: [GlobalName, PropertyDescriptor][] = []
  for (const key of keys) {
    const property = Object.getOwnPropertyDescriptor(globalThis, key)
    if (property?.configurable !== true && property?.writable !== true) continue
    taken.push([key, property])
    if (property.configurable === true) delete (globalThis as Record<GlobalName, unknown>)[key]
    else (globalThis as Record<GlobalName, unknown>)[key] = undefined
  }
  return taken
}

/** Globals that all copies of undici in a process share, such as the agent whose connections `fetch` uses. */
const isShared = (key: GlobalName): boolean =>
  typeof key === 'symbol' && /^Symbol\(undici\./.test(String(key))

/** The globals of undici for a program that shares all other globals with the test. Without them, it would use the connections of other nodes. */
export class OwnConnections {
  /** All such globals so far. undici defines them with descriptors, so only a definition requires a new listing. Programs may assign the first. */
  private static readonly keys = new Set<GlobalName>([Symbol.for('undici.globalDispatcher.1')])
  private listedAt = -1
  private others: Properties = []

  /** Exchanges those that are in place for the others. Call it before and after the code of each event. */
  exchange(): void {
    const { keys } = OwnConnections
    if (this.listedAt !== countDefinitions())
      for (const key of Object.getOwnPropertySymbols(globalThis)) if (isShared(key)) keys.add(key)
    this.listedAt = countDefinitions()
    const taken = take(keys)
    put(this.others)
    this.others = taken
  }
}

/** The properties of the global object while no program runs. */
class Outside {
  private static last: Outside | undefined

  /** Returns the last listing, unless there are new names. */
  static now(): Outside {
    return this.last?.names.areComplete() === true ? this.last : this.list()
  }

  static list(): Outside {
    return (this.last = new Outside())
  }

  private readonly names = new GlobalNames()
  /** Properties that all copies of undici share. */
  readonly shared = this.names.all.filter(isShared)
  readonly known: ReadonlySet<GlobalName> = new Set(this.names.all.filter((key) => !isShared(key)))
}

const require = createRequire(import.meta.url)

/**
 * Returns a function that loads Node's modules for one incarnation. Each module is a copy, so changes that a program makes to `fs` or `http` do not affect
 * other programs or later incarnations.
 *
 * @param own - modules that were created for this incarnation. Each is read on first use
 */
export function modulesOfNode(own: Readonly<Record<string, unknown>>): (name: string) => unknown {
  const known = new Map<string, unknown>()
  /** The copies by original module, because a module may have two names, such as `path` and `path/posix`. */
  const copies = new Map<unknown, unknown>()
  const load = (name: string): unknown => {
    if (known.has(name)) return known.get(name)
    const bare = name.slice('node:'.length)
    if (Object.hasOwn(own, bare)) return own[bare]
    // Some of Node's modules start timers or other work when they are first loaded.
    const module = outsideHandlers(() => require(name === 'node:path' ? 'node:path/posix' : name) as unknown)
    if (!copies.has(module)) copies.set(module, copyOf(name, module, load))
    known.set(name, copies.get(module))
    return known.get(name)
  }
  return load
}

const randomValues = (into: ArrayBufferView): unknown => globalThis.crypto.getRandomValues(into as Uint8Array)

/** Copies a module. A module that is a function, such as `events`, is not copied. */
function copyOf(name: string, module: unknown, load: (name: string) => unknown): unknown {
  if (typeof module !== 'object' || module === null) return isReviewed(name) ? module : refusing(name, module)
  const properties = Object.assign(propertiesOf(name, module), propertiesOfLinux(name))
  for (const key of Object.keys(properties)) {
    // A module may be a property of another one, such as `fs/promises`.
    if (isBuiltin(`${name}/${key}`))
      properties[key] = { get: () => load(`${name}/${key}`), enumerable: true, configurable: true }
  }
  // `cluster` would keep the listeners of all programs.
  if (module instanceof EventEmitter)
    properties._events = { value: Object.create(null) as object, writable: true }
  // This property of `crypto` is read-only in Node. The copy can have another value.
  if (module === crypto) properties.getRandomValues = { value: randomValues, enumerable: true }
  return Object.create(Object.getPrototypeOf(module) as object | null, properties)
}
