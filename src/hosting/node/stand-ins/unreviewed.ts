/** Refuses the names of Node's modules that are neither simulated nor reviewed, such as those that a later version adds. */
import { isObjectOrArray } from '../../../engine/input/is-object.js'
import { current } from '../incarnation.js'
import { reviewedOf, WITHOUT_EFFECTS } from './reviewed.js'
import { unsupportedCall } from '../../machine/refusal.js'
import { isReplaced } from './route.js'

const bare = (module: string): string => module.replace(/^node:/, '')

/** Returns whether programs get all names of a module. */
export const isReviewed = (module: string): boolean => WITHOUT_EFFECTS.has(bare(module))

const reviewed = new Map<string, ReadonlySet<string>>()

/** Returns the names of a module that are neither replaced nor reviewed. */
export function unreviewedOf(module: string, exports: object): string[] {
  if (isReviewed(module)) return []
  if (!reviewed.has(module)) reviewed.set(module, reviewedOf(bare(module)))
  const known = reviewed.get(module)!
  return Object.getOwnPropertyNames(exports).filter((name) => !known.has(name) && !isReplaced(exports, name))
}

/** Returns the properties for a program's copy of a module. */
export function propertiesOf(module: string, exports: object): PropertyDescriptorMap {
  const properties: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(exports)
  for (const name of unreviewedOf(module, exports)) {
    const { enumerable = false, value } = properties[name] as { enumerable?: boolean; value?: unknown }
    if ('value' in properties[name] && Object(value) !== value) continue
    properties[name] = {
      // Reading a property may load a module or print a warning.
      get: () => refusing(`${name} of ${module}`, Reflect.get(exports, name)),
      set(this: object, next: unknown) {
        Object.defineProperty(this, name, { value: next, writable: true })
      },
      configurable: true,
      enumerable,
    }
  }
  return properties
}

/** Returns a view of a value in which programs cannot call any function. Numbers and texts are unchanged. */
export function refusing(call: string, value: unknown): unknown {
  if (typeof value !== 'function' && !isObjectOrArray(value)) return value
  const refuse = (): never => {
    throw unsupportedCall(current()!, call, 'it is not simulated, and may use the real machine')
  }
  // A proxy cannot hide the read-only properties of its target, so the target is empty.
  return new Proxy(typeof value === 'function' ? function () {} : {}, {
    apply: refuse,
    construct: refuse,
    get: (target, key) =>
      typeof key === 'symbol' || key in target
        ? (Reflect.get(target, key) as unknown)
        : refusing(`${key} of ${call}`, Reflect.get(value, key)),
    ownKeys: (target) => [...new Set([...Reflect.ownKeys(target), ...Object.keys(value)])],
    getOwnPropertyDescriptor: (target, key) =>
      Reflect.getOwnPropertyDescriptor(target, key) ??
      (Object.hasOwn(value, key) ? { enumerable: true, configurable: true } : undefined),
  })
}
