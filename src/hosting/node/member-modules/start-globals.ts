import type { HostEnv } from '../../../engine/kernel/index.js'
import { actingTurn } from '../../../engine/kernel/active-turn.js'
import { findGlobalsUse, type GlobalsUse } from '../../../engine/kernel/member-state.js'
import { type GlobalName, globalDefined, GlobalNames, requiredNames } from '../global-names.js'
import { exchange, isSame, type Slot } from '../own-built-ins.js'
import { isReplaced } from '../stand-ins/route.js'
import { getTestRealm } from '../sandbox.js'
import { CheckedGlobals } from './checked-globals.js'
import { interceptRequire } from './required-modules.js'

// The original functions: programs get replacements.
const { defineProperty, getOwnPropertyDescriptor } = Reflect

/** Whether the current event belongs to a member that is starting. */
let isMemberStarting = false

const wrappedSetters = new WeakSet<object>()

/** Makes a starting member's assignment to an accessor, such as `localStorage`, define a property. The setter would hide the value. */
function wrapSetter(holder: object, key: GlobalName): void {
  const { set: original, configurable } = getOwnPropertyDescriptor(holder, key) ?? {}
  if (!original || !configurable || wrappedSetters.has(original) || isReplaced(holder, String(key))) return
  function set(this: unknown, value: unknown): void {
    if (!isMemberStarting) return original!.call(this, value)
    defineProperty(holder, key, { value, writable: true, configurable })
    globalDefined()
  }
  wrappedSetters.add(set)
  defineProperty(holder, key, { ...getOwnPropertyDescriptor(holder, key), set })
}

/** The properties of a global object at one moment. Reading all descriptors is slow, so `of` first compares names and values. */
class GlobalProperties {
  private static readonly latest = new WeakMap<object, GlobalProperties>()
  private readonly names: GlobalNames
  private readonly descriptors = new Map<GlobalName, PropertyDescriptor | undefined>()
  private readonly values: { readonly key: GlobalName; readonly value: unknown }[] = []

  private constructor(private readonly holder: object) {
    for (const key of Reflect.ownKeys(holder)) {
      wrapSetter(holder, key)
      const descriptor = getOwnPropertyDescriptor(holder, key)
      this.descriptors.set(key, descriptor)
      if (descriptor?.writable) this.values.push({ key, value: descriptor.value })
    }
    this.names = new GlobalNames(holder)
  }

  static of(holder: object): GlobalProperties {
    if (!this.latest.get(holder)?.areCurrent()) this.latest.set(holder, new GlobalProperties(holder))
    return this.latest.get(holder)!
  }

  /** Returns the properties that have changed since, with their former descriptors. */
  listChanges(): Slot[] {
    const { holder, descriptors: before } = this
    const now = GlobalProperties.of(holder).descriptors
    if (now === before) return []
    return [...new Set([...before.keys(), ...now.keys()])]
      .filter((key) => !isSame(before.get(key), now.get(key)) && now.get(key)?.configurable !== false)
      .map((key) => ({ holder, key, descriptor: before.get(key) }))
  }

  /** Stops counting a change, unless the property had changed before. Returns whether it has done so. */
  accept({ holder, key: name, descriptor }: Slot): boolean {
    const key = name as GlobalName
    const known = this.descriptors.get(key)
    if (holder !== this.holder || (known !== descriptor && !isSame(known, descriptor))) return false
    const now = getOwnPropertyDescriptor(holder, key)
    if (now === undefined) this.descriptors.delete(key)
    else this.descriptors.set(key, now)
    return true
  }

  areCurrent(): boolean {
    const holder = this.holder as Readonly<Record<GlobalName, unknown>>
    return this.names.areComplete() && this.values.every(({ key, value }) => Object.is(holder[key], value))
  }
}

/** Returns the properties of the objects that start functions change. The global object of the test comes first. */
function listGlobalProperties(): GlobalProperties[] {
  const realm = getTestRealm()
  return [...new Set([realm, globalThis, realm.Date, realm.Math])].map((holder) =>
    GlobalProperties.of(holder),
  )
}

/** Adds the properties that have changed since `before`, unless they have a slot. */
function addChangedSlots(slots: Slot[], before: readonly GlobalProperties[]): void {
  for (const slot of before.flatMap((properties) => properties.listChanges()))
    if (!slots.some(({ holder, key }) => holder === slot.holder && key === slot.key)) slots.push(slot)
}

/** The properties with which the current event of a starting member is compared. Empty outside such events, and while a module is required. */
let beforeStart: readonly GlobalProperties[] = []

const requiredInRun = new WeakMap<object, Set<string>>()
const requiredChanges = new WeakMap<object, Map<string, Slot[]>>()

/** Returns the changes of the modules that members have required in the current test file, with the former descriptors, by file. */
function getRequiredChanges(): Map<string, Slot[]> {
  const realm = getTestRealm()
  if (!requiredChanges.has(realm)) requiredChanges.set(realm, new Map())
  return requiredChanges.get(realm)!
}

/** Keeps the globals of a module that a starting member requires shared. The module stays in the test's cache, so it runs for no other member. */
function runRequiredModule(file: string, run: () => unknown): unknown {
  const compared = beforeStart
  if (compared.length === 0) return run()
  const changes = getRequiredChanges()
  const earlier = changes.get(file) ?? []
  const files = requiredInRun.get(actingTurn()!) ?? new Set()
  // If it runs twice in a run, the function empties the cache. Its globals then belong to the member.
  const before = files.has(file) ? [] : listGlobalProperties()
  requiredInRun.set(actingTurn()!, files.add(file))
  exchangeGlobals(earlier.map((slot) => ({ ...slot })))
  for (const { key } of earlier) requiredNames.delete(key)
  beforeStart = []
  try {
    return run()
  } finally {
    beforeStart = compared
    const shared = before
      .flatMap((properties) => properties.listChanges())
      .filter((slot) => compared.some((properties) => properties.accept(slot)))
    for (const { holder, key } of shared) if (holder === globalThis) requiredNames.add(key)
    if (earlier.length === 0) changes.set(file, shared)
  }
}

function exchangeGlobals(slots: readonly Slot[]): void {
  if (slots.length === 0) return
  exchange(slots)
  globalDefined()
}

const SHARED_CHANGES_KEY = 'start globals'

/**
 * The changes of all members in a run without isolation. It compares the globals once per batch of events. A longer period would
 * include the changes of other tests, of fake timers and of the determinism guard.
 */
class SharedChanges {
  private readonly slots: Slot[] = []
  before: readonly GlobalProperties[] = []

  constructor(private readonly use: GlobalsUse) {}

  static of(env: HostEnv, use: GlobalsUse): SharedChanges {
    const belongings = env.belongingsOf(env.nodes('server')[0])
    if (!belongings.has(SHARED_CHANGES_KEY)) belongings.set(SHARED_CHANGES_KEY, new SharedChanges(use))
    return belongings.get(SHARED_CHANGES_KEY) as SharedChanges
  }

  /** Puts the changes in place until the end of the batch. */
  install(isStarting: boolean): void {
    if (!isStarting && this.slots.length === 0) return
    if (this.use.afterBatch === undefined) exchangeGlobals(this.slots)
    this.use.afterBatch ??= this.uninstall.bind(this)
    if (isStarting && this.before.length === 0) this.before = listGlobalProperties()
  }

  private uninstall(): void {
    addChangedSlots(this.slots, this.before)
    exchangeGlobals(this.slots)
    this.before = []
    this.use.afterBatch = undefined
    this.use.starts.hasChanges ||= this.slots.length > 0
  }

  release(): void {}
}

/** The globals that a member has added or replaced before its function returned. They are in place only while its code runs. */
export class StartGlobals {
  private readonly slots: Slot[] = []
  /** The properties before the current event, while the member is starting. */
  private before: readonly GlobalProperties[] = []
  isInstalled = false
  private readonly use: GlobalsUse | undefined
  private readonly shared: SharedChanges | undefined

  constructor(private readonly env: HostEnv) {
    interceptRequire(runRequiredModule)
    this.use = findGlobalsUse(env.belongingsOf(env.id))
    this.shared = this.use?.starts.skipsIsolation ? SharedChanges.of(env, this.use) : undefined
  }

  install(isStarting: boolean): void {
    if (this.isInstalled) return
    this.exchange()
    isMemberStarting = isStarting
    if (this.shared !== undefined) this.shared.install(isStarting)
    else if (isStarting) this.before = listGlobalProperties()
    if (isStarting) beforeStart = this.shared?.before ?? this.before
  }

  /** Copies the changes of a sandbox's global object, which the test file uses, to the real one, which loaded modules use. */
  exposeToModules(): void {
    if (this.before.length === 0 || getTestRealm() === globalThis) return
    for (const { holder, key } of [
      ...this.before[0].listChanges(),
      ...[...getRequiredChanges().values()].flat(),
    ]) {
      const descriptor = getOwnPropertyDescriptor(holder, key)
      if (descriptor !== undefined && holder === getTestRealm())
        Object.defineProperty(globalThis, key, descriptor)
    }
  }

  uninstall(): void {
    if (!this.isInstalled) return
    isMemberStarting = false
    beforeStart = []
    const isCompared = this.before.length > 0
    if (isCompared) this.addChanges()
    this.exchange()
    if (isCompared && this.slots.length > 0) CheckedGlobals.of(this.env).add(this, this.slots)
  }

  private addChanges(): void {
    this.exposeToModules()
    addChangedSlots(this.slots, this.before)
    if (this.use !== undefined) this.use.starts.hasChanges ||= this.slots.length > 0
    this.before = []
  }

  private exchange(): void {
    this.isInstalled = !this.isInstalled
    exchangeGlobals(this.slots)
  }
}
