/** Inspects and copies the arguments and results of a persisted store's methods. */
import { types } from 'node:util'
import { isObjectOrArray } from '../../../engine/input/is-object.js'
import { isObjectPrototype } from '../../../engine/input/any-realm.js'
import type { MemberContext } from '../member-context.js'

export type StoreMethod = (...given: unknown[]) => unknown
export type StoreMethods = Record<PropertyKey, StoreMethod>

export interface RecordedStoreCall {
  readonly method: string
  readonly given: readonly unknown[]
  /** The positions of the arguments that were functions. */
  readonly callbacks?: readonly number[]
}

export const isFunction = (value: unknown): value is StoreMethod => typeof value === 'function'

export const isThenable = (value: unknown): value is PromiseLike<unknown> =>
  isFunction((value as Partial<PromiseLike<unknown>> | null | undefined)?.then)

export const isAsyncIterator = (value: unknown): value is object =>
  isObjectOrArray(value) && Symbol.asyncIterator in value && 'next' in value

const isRootPrototype = (prototype: object | null): boolean =>
  prototype === null || isObjectPrototype(prototype)

/** Returns whether a value is an array, or a plain object without methods. */
export const isPlainData = (value: unknown): value is Record<string, unknown> =>
  Array.isArray(value) ||
  (isObjectOrArray(value) &&
    isRootPrototype(Reflect.getPrototypeOf(value)) &&
    !Object.values(value).some(isFunction))

/**
 * Copies the arguments of a store call for the write log.
 * @param previous - an earlier recorded call. Unchanged parts of its arguments are reused instead of copied
 */
export function recordCall(
  site: MemberContext,
  method: string,
  given: readonly unknown[],
  previous?: RecordedStoreCall,
): RecordedStoreCall {
  const values = given.map((one, i) => (isFunction(one) ? null : site.packed(one, previous?.given[i])))
  if (!given.some(isFunction)) return { method, given: values }
  return { method, given: values, callbacks: given.flatMap((one, i) => (isFunction(one) ? i : [])) }
}

/** Deep-copies plain data. Class instances are not copied, because they may be handles or have private fields. */
export function copyData<T>(value: T, copies?: Map<unknown, unknown>): T {
  if (!isObjectOrArray(value)) return value
  const seen = copies ?? new Map<unknown, unknown>()
  if (seen.has(value)) return seen.get(value) as T
  if ((types.isMap(value) || types.isSet(value)) && ['Map', 'Set'].includes(value.constructor.name))
    return Reflect.construct(value.constructor, [copyData([...value], seen.set(value, value))]) as T
  if (!isPlainData(value)) return value
  const copy = (
    Array.isArray(value) ? value.slice() : Object.setPrototypeOf({ ...value }, Reflect.getPrototypeOf(value))
  ) as Record<PropertyKey, unknown>
  seen.set(value, copy)
  for (const key of Array.isArray(copy) ? copy.keys() : Object.keys(copy))
    copy[key] = copyData(copy[key], seen)
  return copy as T
}

/** Returns the own and inherited properties of an object, without its constructor. It calls no getter. */
export function listProperties(object: object): Map<PropertyKey, PropertyDescriptor> {
  const properties = new Map<PropertyKey, PropertyDescriptor>()
  for (
    let holder: object | null = object;
    holder === object || !isRootPrototype(holder);
    holder = Reflect.getPrototypeOf(holder!)
  )
    for (const name of Reflect.ownKeys(holder!))
      if (name !== 'constructor' && !properties.has(name))
        properties.set(name, Object.getOwnPropertyDescriptor(holder, name)!)
  return properties
}

export const listMethods = (object: object): PropertyKey[] =>
  [...listProperties(object)].flatMap(([name, { value }]) => (isFunction(value) ? name : []))

/** Returns whether a value is an object with async methods of its own, such as the batch from `db.batch()`. */
export const hasAsyncMethods = (value: unknown): boolean =>
  isObjectOrArray(value) &&
  !isPlainData(value) &&
  !ArrayBuffer.isView(value) &&
  listMethods(value).some((name) => isDeclaredAsync(Reflect.get(value, name)))

/** Returns the name of the first property of an object that is not an async method. */
export const findSynchronousProperty = (object: object): PropertyKey | undefined =>
  [...listProperties(object)].find(([, { value }]) => !isDeclaredAsync(value))?.[0]

/** Returns whether a value is an async function, or a proxy for one. */
export const isDeclaredAsync = (value: unknown): boolean =>
  isFunction(value) && Reflect.get(value, Symbol.toStringTag) === 'AsyncFunction'

/** Calls `act`, and returns or throws what it does. `onSettled` is called at once, or when the returned promise settles. */
export function observeOutcome(
  act: () => unknown,
  onSettled: (hasFailed: boolean, value: unknown) => void,
): unknown {
  let result: unknown
  try {
    result = act()
  } catch (error) {
    onSettled(true, error)
    throw error
  }
  if (types.isPromise(result))
    result.then(
      (value) => onSettled(false, value),
      (error) => onSettled(true, error),
    )
  else onSettled(false, result)
  return result
}
