/** Reads and writes all parts of an object's state. It never calls the object's methods, because a subclass may override them. */
import { isMap, isSet } from '../../../engine/input/any-realm.js'
import { createPrivateFieldReader } from '../../../engine/kernel/guard/private-fields.js'

export type Collection = Map<unknown, unknown> | Set<unknown>
export type Fields = Record<PropertyKey, unknown>

export const isCollection = (value: object): value is Collection => isMap(value) || isSet(value)

export const isTypedArray = (value: object): value is Uint8Array =>
  ArrayBuffer.isView(value) && 'BYTES_PER_ELEMENT' in value

export const getBytes = ({ buffer, byteOffset, byteLength }: ArrayBufferView): Uint8Array =>
  new Uint8Array(buffer, byteOffset, byteLength)

/** Returns the entries of a Map, or the items of a Set as keys without values. */
export function listEntries(collection: Collection): (readonly [key: unknown, item?: unknown])[] {
  return isMap(collection)
    ? [...Map.prototype.entries.call(collection)]
    : Array.from(Set.prototype.values.call(collection), (item) => [item] as const)
}

export function addEntry(collection: Collection, key: unknown, item: unknown): void {
  if (isMap(collection)) Map.prototype.set.call(collection, key, item)
  else Set.prototype.add.call(collection, key)
}

export function clearEntries(collection: Collection): void {
  if (isMap(collection)) Map.prototype.clear.call(collection)
  else Set.prototype.clear.call(collection)
}

/** Makes the methods that change a Map or Set throw. `Object.freeze` does not affect them. */
export function protectEntries(collection: Collection): void {
  for (const name of ['set', 'add', 'delete', 'clear'])
    if (!Object.hasOwn(collection, name)) Object.defineProperty(collection, name, { value: throwReadOnly })
}

function throwReadOnly(): never {
  throw new TypeError('this snapshot of a process is read-only. Copy the Map or Set before you change it.')
}

/**
 * The objects with a field that `Object.keys` omits, or that an assignment cannot copy because it has an inherited name. Reading all
 * property descriptors is slow, so that is done only for the objects of a process, and the result is passed on to their copies.
 */
const irregular = new WeakSet<object>()

/** Examines an object that a process has made. Call it before `listFields`. Returns the key of an own getter or setter, if there is one. */
export function examineFields(value: object): PropertyKey | undefined {
  const prototype = Object.getPrototypeOf(value) as object | null
  for (const key of listAllFields(value)) {
    const property = Object.getOwnPropertyDescriptor(value, key)!
    if (!('value' in property)) return key
    if (typeof key === 'symbol' || !property.enumerable || (prototype !== null && key in prototype))
      irregular.add(value)
  }
  return undefined
}

/** Returns the keys of all own fields, including symbols, non-enumerable fields and the indexes of an array, but not those of a typed array. */
export const listFields = (value: object): (string | symbol)[] =>
  irregular.has(value) || isTypedArray(value) ? listAllFields(value) : Object.keys(value)

function listAllFields(value: object): (string | symbol)[] {
  const keys = [...Object.getOwnPropertyNames(value), ...Object.getOwnPropertySymbols(value)]
  if (Array.isArray(value)) keys.splice(keys.lastIndexOf('length'), 1)
  else if (isCollection(value))
    return keys.filter((key) => (value as unknown as Fields)[key] !== throwReadOnly)
  else if (isTypedArray(value)) return keys.slice(value.byteLength / value.BYTES_PER_ELEMENT)
  return keys
}

export const hasOnlyPlainFields = (value: object): boolean => !irregular.has(value)

export const isEnumerable = (value: object, key: PropertyKey): boolean =>
  Object.prototype.propertyIsEnumerable.call(value, key)

/** Adds a field without calling an inherited setter. */
export function addField(target: object, key: PropertyKey, value: unknown, enumerable: boolean): void {
  if (typeof key === 'symbol' || !enumerable) irregular.add(target)
  Object.defineProperty(target, key, { value, enumerable, writable: true, configurable: true })
}

/** Copies these fields in this order, and passes each value through `map`. */
export function copyFields(
  from: object,
  to: object,
  keys: readonly PropertyKey[],
  map: (value: unknown, key: PropertyKey) => unknown,
): void {
  if (irregular.has(from)) {
    irregular.add(to)
    for (const key of keys) addField(to, key, map((from as Fields)[key], key), isEnumerable(from, key))
  } else for (const key of keys) (to as Fields)[key] = map((from as Fields)[key], key)
}

/** Returns an object of the same class, without fields and entries. An array keeps its length, and a typed array its numbers. */
export function createEmptyLike(value: object): object {
  const prototype = Object.getPrototypeOf(value) as object | null
  const empty = createBuiltIn(value)
  if (empty === undefined) return Object.create(prototype) as object
  return Object.getPrototypeOf(empty) === prototype
    ? empty
    : (Object.setPrototypeOf(empty, prototype) as object)
}

function createBuiltIn(value: object): object | undefined {
  if (Array.isArray(value)) return new Array<unknown>(value.length)
  if (isCollection(value)) return isMap(value) ? new Map() : new Set()
  if (!isTypedArray(value)) return undefined
  // The getter of the built-in class, which returns a name such as `Uint8Array` for each subclass.
  const name = Reflect.get(Uint8Array.prototype, Symbol.toStringTag, value)
  const TypedArray = (globalThis as unknown as Record<string, Uint8ArrayConstructor>)[name]
  return new TypedArray(getBytes(value).slice().buffer)
}

const COPYABLE_BUILT_INS = /^(Object|Map|Set|\w*Array)$/
const hiddenStateByPrototype = new WeakMap<object, string | null>()

/** Describes state that is in no field or entry, such as "is a WeakMap" or "has the private field #term". Returns null if there is none. */
export function describeHiddenState(value: object): string | null {
  const prototype = Object.getPrototypeOf(value) as object | null
  if (prototype === null) return null
  let found = hiddenStateByPrototype.get(prototype)
  if (found === undefined) {
    const builtIn = findOpaqueBuiltIn(prototype)
    const [name] = createPrivateFieldReader()(value).at(0) ?? []
    if (builtIn !== undefined) found = `is ${/^[AEIO]/.test(builtIn) ? 'an' : 'a'} ${builtIn}`
    else found = name === undefined ? null : `has the private field ${name}, which cannot be copied`
    hiddenStateByPrototype.set(prototype, found)
  }
  return found
}

/** Returns the name of an inherited built-in class whose state only the engine can read, such as `Date` or `Generator`. */
function findOpaqueBuiltIn(prototype: object | null): string | undefined {
  if (prototype === null) return undefined
  const own = (key: PropertyKey): unknown => Object.getOwnPropertyDescriptor(prototype, key)?.value
  if (isNative(own('next'))) return String(own(Symbol.toStringTag))
  const constructor = own('constructor')
  if (isNative(constructor)) return COPYABLE_BUILT_INS.test(constructor.name) ? undefined : constructor.name
  return findOpaqueBuiltIn(Object.getPrototypeOf(prototype) as object | null)
}

const isNative = (value: unknown): value is () => unknown =>
  typeof value === 'function' && /\{\s*\[native code\]\s*\}$/.test(Function.prototype.toString.call(value))
