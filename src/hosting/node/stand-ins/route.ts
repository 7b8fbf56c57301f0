import { type Effects, inContext } from '../../machine/effects.js'
import type { Work } from '../../machine/threads.js'
import { current, currentEffects, type Incarnation } from '../incarnation.js'
import { unsupportedCall } from '../../machine/refusal.js'
import { registerWrapper } from '../../../engine/kernel/guard/wrappers.js'
import { counter } from '../../../engine/kernel/active-turn.js'

export type AnyFunction = (this: unknown, ...given: any[]) => unknown

/** The steps that a call of a replaced function costs: one that reads the clock or a random number, and any other. */
const COST = { reading: 30, call: 300 }

/** The language of a realm: the global object, or that of a context of `node:vm`. */
export type Realm = typeof globalThis

/**
 * The replacement of one of Node's functions or classes. `this` is the object on which the program called it. Programs also see the properties of the
 * replacement, such as `util.promisify.custom`.
 */
export type Answer = (this: any, incarnation: Incarnation, ...given: any[]) => unknown

const replaced = new WeakMap<object, Set<string>>()

/** Returns whether programs get a replacement for a property of one of Node's objects. */
export const isReplaced = (holder: object, name: string): boolean => replaced.get(holder)?.has(name) === true

/** Defines the replacement of a property of one of Node's objects. */
export function replace(holder: object, name: string, property: PropertyDescriptor): void {
  replaced.set(holder, (replaced.get(holder) ?? new Set<string>()).add(name))
  Object.defineProperty(holder, name, { configurable: true, ...property })
}

/**
 * Replaces functions of an object. Code of a simulated program calls the replacement with its own incarnation. All other code calls the original function.
 *
 * @param onHostCall - receives the `this` of each call by other code
 * @returns the original functions, by name
 */
export function route<K extends string>(
  holder: object,
  answers: Readonly<Record<K, Answer>>,
  onHostCall?: (self: object) => void,
): Record<K, AnyFunction> {
  const originals: Partial<Record<K, AnyFunction>> = {}
  for (const [name, answer] of Object.entries<Answer>(answers) as [K, Answer][]) {
    const original = (holder as Record<K, AnyFunction>)[name]
    const { enumerable = true, configurable = true } = Object.getOwnPropertyDescriptor(holder, name) ?? {}
    if (original === undefined && OF_UNIX.test(name)) addForPrograms(holder, name, answer)
    // Some versions of Node lack a function, or do not allow to replace it: see `modulesOfNode`.
    if (typeof original !== 'function' || !configurable) continue
    originals[name] = original
    const value = registerWrapper(original, routed(original, answer, onHostCall))
    replace(holder, name, { value, writable: true, enumerable })
  }
  return originals as Record<K, AnyFunction>
}

/** The functions of `process` that Windows lacks. */
const OF_UNIX = /^(?:[gs]ete?[gu]id|(?:get|set|init)groups)$/

function addForPrograms(holder: object, name: string, answer: Answer): void {
  const value = routed(() => undefined, answer)
  replace(holder, name, { get: () => (current() === null ? undefined : value), enumerable: true })
}

/** Replaces a function without arguments, for programs and for simulated servers. All other code calls the original function. */
export function routeAlsoInServers(
  holder: object,
  name: string,
  answer: (effects: Effects) => unknown,
): void {
  const original = (holder as Record<string, AnyFunction>)[name]
  const value = new Proxy(original, {
    apply(target, self, given) {
      const effects = currentEffects()
      return effects === undefined
        ? Reflect.apply(target, self, given)
        : counter.spend(COST.reading, answer(effects))
    },
  })
  replace(holder, name, { value: registerWrapper(original, value), writable: true })
}

/**
 * Returns the target for a proxy. A proxy cannot replace read-only properties of its target, such as `exec[util.promisify.custom]`. Then the target is a
 * function that inherits them.
 */
function targetOf(original: AnyFunction): AnyFunction {
  const fixed = Object.getOwnPropertySymbols(original).some(
    (key) => Object.getOwnPropertyDescriptor(original, key)!.configurable === false,
  )
  if (!fixed) return original
  const target: AnyFunction = function (...given) {
    return original.apply(this, given)
  }
  for (const key of ['name', 'length'] as const)
    Object.defineProperty(target, key, { value: original[key], configurable: true })
  return Object.setPrototypeOf(target, original) as AnyFunction
}

function routed(original: AnyFunction, answer: Answer, onHostCall?: (self: object) => void): AnyFunction {
  return new Proxy(targetOf(original), {
    apply(target, self, given) {
      const incarnation = current()
      if (incarnation !== null)
        return counter.spend(COST.call, answer.call(self, incarnation, ...(given as unknown[])))
      onHostCall?.(self as object)
      return Reflect.apply(target, self, given)
    },
    construct(target, given, asked) {
      const incarnation = current()
      if (incarnation === null) return Reflect.construct(target, given, asked) as object
      const made = answer(incarnation, ...(given as unknown[])) as object
      const isOfSubclass =
        asked.prototype !== original.prototype && Object.getPrototypeOf(made) === original.prototype
      return isOfSubclass ? (Object.setPrototypeOf(made, asked.prototype as object) as object) : made
    },
    get(target, key) {
      if (current() === null) return Reflect.get(target, key) as unknown
      // Functions of `node:os` can be converted to a string without a call, as in `${os.hostname}`.
      if (key === Symbol.toPrimitive && key in target) return () => answer.call(undefined, current()!)
      const isOwn = Object.prototype.propertyIsEnumerable.call(answer, key)
      return Reflect.get(isOwn ? answer : target, key) as unknown
    },
  })
}

/**
 * Replaces properties that Node reads from the machine. Code of a simulated program sees the values of its own incarnation, all other code the original
 * values.
 */
export function routeProperties(
  holder: object,
  answers: Readonly<Record<string, (this: any, incarnation: Incarnation) => unknown>>,
): void {
  for (const [name, answer] of Object.entries(answers)) {
    const before = Object.getOwnPropertyDescriptor(holder, name)
    if (before?.configurable !== true) continue
    let { value } = before as { value?: unknown }
    replace(holder, name, {
      get(this: unknown) {
        const incarnation = current()
        if (incarnation !== null) return answer.call(this, incarnation)
        return before.get === undefined ? value : (before.get.call(this) as unknown)
      },
      set(this: unknown, next: unknown) {
        if (before.set !== undefined) before.set.call(this, next)
        else if (current() === null) value = next
      },
      enumerable: before.enumerable,
    })
  }
}

/** Calls `act` in a separate event. */
export function later({ loop }: Incarnation, act: () => void): void {
  loop.add('poll', inContext(act))
}

/** Work that ends like that of the thread pool, but needs none of its threads. */
export const OUTSIDE_POOL: Work = { isOutsidePool: true }

/** Calls `act` when a piece of work in the thread pool is done. Later work may finish before. */
export function inThread({ threads }: Incarnation, act: () => void, work?: Work): void {
  threads.run(inContext(act), work)
}

/** Calls `make` and passes its result or error to a callback in a separate event, like Node after work in a thread. */
export function answerLater(
  incarnation: Incarnation,
  callback: (error: Error | null, value?: unknown) => void,
  make: () => unknown,
  work?: Work,
): void {
  let value: unknown
  try {
    value = make()
  } catch (error) {
    // Errors about invalid arguments are thrown by the call itself.
    if (error instanceof TypeError || error instanceof RangeError) throw error
    return inThread(incarnation, () => callback(error as Error), work)
  }
  inThread(incarnation, () => callback(null, value), work)
}

/** Does the same as `answerLater`, but returns a promise. */
export function promiseLater<T>(incarnation: Incarnation, make: () => T, work?: Work): Promise<T> {
  return new Promise((resolve, reject) =>
    answerLater(
      incarnation,
      (error, value) => (error === null ? resolve(value as T) : reject(error)),
      make,
      work,
    ),
  )
}

/** Returns a replacement that throws this error. */
export function refuse(call: string, because: string): Answer {
  return (incarnation) => {
    throw unsupportedCall(incarnation, call, because)
  }
}

/** Returns a replacement whose promise is rejected with this error. */
export function refuseLater(call: string, because: string): Answer {
  return (incarnation) => Promise.reject(unsupportedCall(incarnation, call, because))
}
