/** Lets checks read a global that members have set, if all have the same value. A check that reads differing values is a mistake in the test. */
import { inspect } from 'node:util'
import { InputError } from '../../../engine/input/index.js'
import { isObjectOrFunction } from '../../../engine/input/is-object.js'
import { isSameData } from '../../../engine/input/same-data.js'
import { findCallingPackage } from '../../../engine/kernel/guard/index.js'
import type { HostEnv } from '../../../engine/kernel/index.js'
import { actingTurn } from '../../../engine/kernel/active-turn.js'
import type { Slot } from '../own-built-ins.js'
import { getTestRealm } from '../sandbox.js'

// The original functions: programs get replacements.
const { defineProperty, deleteProperty, getOwnPropertyDescriptor } = Reflect

/** One start of a member. */
export interface GlobalsOwner {
  /** Whether its globals are in place. Its slots then hold those of the test. */
  readonly isInstalled: boolean
}

interface Copy {
  readonly owner: GlobalsOwner
  /** A description of the value when the member's function returned. */
  readonly initial: string
}

const KEY = 'checked globals'

/** Describes a value without calling its getters or traps. */
const describe = (value: unknown): string => inspect(value, { customInspect: false, showProxy: true })

const readSlot = ({ holder, descriptor }: Slot): unknown => descriptor?.get?.call(holder) ?? descriptor?.value

function isEqual(one: unknown, other: unknown): boolean {
  try {
    return isSameData(one, other)
  } catch {
    // The values have cycles.
    return false
  }
}

export class CheckedGlobals {
  setupError: InputError | undefined
  private readonly realm = getTestRealm()
  private readonly copies = new Map<PropertyKey, Map<Slot, Copy>>()
  /** The functions that undo `show`, with one array per nested inspection. */
  private readonly undo: (() => void)[][] = []

  static of(env: HostEnv): CheckedGlobals {
    const belongings = env.belongingsOf(env.nodes('server')[0])
    if (!belongings.has(KEY)) belongings.set(KEY, new CheckedGlobals())
    return belongings.get(KEY) as CheckedGlobals
  }

  /** Call it after each event of a starting member, once its globals are removed. */
  add(owner: GlobalsOwner, slots: readonly Slot[]): void {
    for (const slot of slots) {
      if (slot.holder !== this.realm) continue
      const copies = this.copies.get(slot.key) ?? new Map<Slot, Copy>()
      this.copies.set(slot.key, copies.set(slot, { owner, initial: describe(slot.descriptor?.value) }))
      actingTurn()!.onLooking ??= this.onLooking.bind(this)
    }
  }

  private onLooking(isLooking: boolean): void {
    if (isLooking) this.undo.push([...this.copies.keys()].flatMap((key) => this.show(key) ?? []))
    else for (const undo of this.undo.pop() ?? []) undo()
  }

  private show(key: PropertyKey): (() => void) | undefined {
    const { realm } = this
    // During the event of a member, checks see the globals of that member.
    for (const { owner } of this.copies.get(key)!.values()) if (owner.isInstalled) return undefined
    const ofTest = getOwnPropertyDescriptor(realm, key)
    // Checks keep the test's own objects and functions, such as `fetch`.
    if (ofTest !== undefined && (!('value' in ofTest) || isObjectOrFunction(ofTest.value))) return undefined
    const get = (): unknown => this.read(key, ofTest?.value)
    const set = (value: unknown): void =>
      void defineProperty(realm, key, { value, writable: true, enumerable: true, configurable: true })
    defineProperty(realm, key, { get, set, configurable: true })
    return () => {
      if (getOwnPropertyDescriptor(realm, key)?.get !== get) return
      if (ofTest === undefined) deleteProperty(realm, key)
      else defineProperty(realm, key, ofTest)
    }
  }

  private read(key: PropertyKey, ofTest: unknown): unknown {
    const copies = [...this.copies.get(key)!]
    const value = readSlot(copies[0][0])
    const isConstant = ([slot, { initial }]: [Slot, Copy]): boolean =>
      describe(slot.descriptor?.value) === initial && isEqual(readSlot(slot), value)
    const isOneObject = isObjectOrFunction(value) && copies.every(([slot]) => readSlot(slot) === value)
    if (ofTest === undefined && (copies.length === 1 || isOneObject || copies.every(isConstant))) return value
    // Packages test for globals such as `window`.
    if (findCallingPackage() !== undefined) return ofTest
    const message = `a check reads the global ${String(key)}, but each member has its own value of it. Return it from the view, or collect the values in a variable of the test`
    throw (this.setupError ??= new InputError('cluster', message))
  }

  release(): void {}
}
