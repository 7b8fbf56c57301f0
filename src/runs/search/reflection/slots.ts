/** A slot is a place outside the servers whose contents can be saved and put back: an object, a variable or a private field. */
import type { Outliving } from './outer-state.js'
import { type ObjectSnapshot, takeFullSnapshot } from './object-snapshot.js'

/** The contents of a slot at one moment. */
export interface Contents {
  /** The cost of comparing or restoring them, in fields. */
  readonly size: number
  isSame(): boolean
  restore(): void
}

export interface Slot extends Outliving {
  /** The contents before the first run. */
  readonly initial: Contents
  /** Returns the current contents. Undefined for an object whose initial contents were too large to record. */
  readonly save: (() => Contents) | undefined
}

/** The number of bytes or array elements that cost as much to compare as one field. */
const ELEMENTS_PER_FIELD = 16

function toContents(object: object, snapshot: ObjectSnapshot): Contents {
  const length = ArrayBuffer.isView(object) ? object.byteLength : Array.isArray(object) ? object.length : 0
  return {
    size: 1 + snapshot.entries.length + Math.floor(length / ELEMENTS_PER_FIELD),
    isSame: () => snapshot.isSame(),
    restore: () => snapshot.restore(),
  }
}

export const createObjectSlot = (label: Outliving, object: object, initial: ObjectSnapshot): Slot => ({
  ...label,
  initial: toContents(object, initial),
  save: initial.isWhole ? () => toContents(object, takeFullSnapshot(object)) : undefined,
})

export interface Accessors {
  readonly get: () => unknown
  readonly set: (value: unknown) => void
}

export function createValueSlot(label: Outliving, { get, set }: Accessors, initial: unknown): Slot {
  const of = (value: unknown): Contents => ({
    size: 1,
    isSame: () => Object.is(get(), value),
    restore: () => set(value),
  })
  return { ...label, initial: of(initial), save: () => of(get()) }
}

export function createFieldSlot(label: Outliving, object: object, key: PropertyKey): Slot {
  const get = (): unknown => Reflect.get(object, key)
  return createValueSlot(label, { get, set: (value) => Reflect.set(object, key, value) }, get())
}

export const createDateSlot = (label: Outliving, date: Date): Slot =>
  createValueSlot(
    label,
    { get: () => date.getTime(), set: (time) => date.setTime(time as number) },
    date.getTime(),
  )

/** Returns the slot of a global or an environment variable, which is absent while it is undefined. */
export function createGlobalSlot(name: string, holder: object, key: string, initial: unknown): Slot {
  const get = (): unknown => Reflect.get(holder, key)
  const set = (value: unknown): unknown =>
    value === undefined ? Reflect.deleteProperty(holder, key) : Reflect.set(holder, key, value)
  return createValueSlot({ name }, { get, set }, initial)
}

const ABSENT = Symbol('absent')

export type WeakCollection = WeakMap<object, unknown> | WeakSet<object>

/**
 * Returns the slot of the entries that a weak collection has for some keys. Other keys are created during a run, and compilers use their
 * entries as the private fields of new objects.
 */
export function createWeakSlot(label: Outliving, collection: WeakCollection, keys: readonly object[]): Slot {
  const read = (key: object): unknown =>
    collection.has(key) ? ('get' in collection ? collection.get(key) : true) : ABSENT
  const write = (key: object, value: unknown): unknown => {
    if (value === ABSENT) return collection.delete(key)
    return 'set' in collection ? collection.set(key, value) : collection.add(key)
  }
  const save = (): Contents => {
    const values = keys.map(read)
    return {
      size: 1 + Math.floor(keys.length / ELEMENTS_PER_FIELD),
      isSame: () => keys.every((key, i) => Object.is(read(key), values[i])),
      restore: () => keys.forEach((key, i) => write(key, values[i])),
    }
  }
  return { ...label, initial: save(), save }
}
