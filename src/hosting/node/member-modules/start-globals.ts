import { type GlobalName, globalDefined, GlobalNames } from '../global-names.js'
import { exchange, isSame, type Slot } from '../own-built-ins.js'
import { isReplaced } from '../stand-ins/route.js'
import { getTestRealm } from '../stand-ins/test-realm.js'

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
  private readonly values: [GlobalName, unknown][] = []

  private constructor(private readonly holder: object) {
    for (const key of Reflect.ownKeys(holder)) {
      wrapSetter(holder, key)
      const descriptor = getOwnPropertyDescriptor(holder, key)
      this.descriptors.set(key, descriptor)
      if (descriptor?.writable) this.values.push([key, descriptor.value])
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

  areCurrent(): boolean {
    const holder = this.holder as Readonly<Record<GlobalName, unknown>>
    return this.names.areComplete() && this.values.every(([key, value]) => Object.is(holder[key], value))
  }
}

/** The globals that a member has added or replaced before its function returned. They are in place only while its code runs. */
export class StartGlobals {
  private readonly slots: Slot[] = []
  /** The properties before the current event, while the member is starting. */
  private before: readonly GlobalProperties[] = []
  private isInstalled = false

  install(isStarting: boolean): void {
    if (this.isInstalled) return
    this.exchange()
    isMemberStarting = isStarting
    if (!isStarting) return
    const realm = getTestRealm()
    const holders = new Set([realm, globalThis, realm.Date, realm.Math])
    this.before = [...holders].map((holder) => GlobalProperties.of(holder))
  }

  /** Copies the changes of jest's global object, which the test file uses, to the real one, which loaded modules use. */
  exposeToModules(): void {
    if (this.before.length === 0 || getTestRealm() === globalThis) return
    for (const { holder, key } of this.before[0].listChanges()) {
      const descriptor = getOwnPropertyDescriptor(holder, key)
      if (descriptor !== undefined) Object.defineProperty(globalThis, key, descriptor)
    }
  }

  uninstall(): void {
    if (!this.isInstalled) return
    isMemberStarting = false
    if (this.before.length > 0) this.addChanges()
    this.exchange()
  }

  private addChanges(): void {
    this.exposeToModules()
    for (const slot of this.before.flatMap((properties) => properties.listChanges()))
      if (!this.slots.some(({ holder, key }) => holder === slot.holder && key === slot.key))
        this.slots.push(slot)
    this.before = []
  }

  private exchange(): void {
    this.isInstalled = !this.isInstalled
    if (this.slots.length === 0) return
    exchange(this.slots)
    globalDefined()
  }
}
