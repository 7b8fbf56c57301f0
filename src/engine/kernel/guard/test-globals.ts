/** Finds the globals that the test and its imports have assigned. A fresh copy of a module finds them too, as with `globalThis.cache ??= new Map()`. */
import { mainRealm } from './host.js'

/** The globals of test runners and of our breakpoints. The test's functions need some in every event, and hiding the others slows each event. */
const OF_TOOLS =
  /^(?:(?:suite|test|describe|it|(?:before|after|around)(?:All|Each)|onTestF(?:ailed|inished)|expect(?:TypeOf)?|assert(?:Type)?|chai|vi|vitest|jest)$|__vitest_|Symbol\(vitest:|seedbed\$)/

/** Returns whether a fresh copy of a module can name a property. It cannot name a symbol that another copy has created. */
export const isNameable = (key: string | symbol): boolean =>
  typeof key === 'string' || Symbol.keyFor(key) !== undefined

/** Returns whether the test may have assigned this global. Some globals of Node look the same. */
export const isAssignedGlobal = (key: string | symbol): boolean =>
  Object.prototype.propertyIsEnumerable.call(mainRealm, key) && isNameable(key) && !OF_TOOLS.test(String(key))

/** Returns the values of the test's global variables, without functions. It calls no getter. */
export function readAssignedGlobals(): Map<string, unknown> {
  return new Map(
    Object.keys(globalThis).flatMap((key) => {
      const value: unknown = Object.getOwnPropertyDescriptor(globalThis, key)?.value
      return value === undefined || typeof value === 'function' || OF_TOOLS.test(key)
        ? []
        : [[key, value] as const]
    }),
  )
}
