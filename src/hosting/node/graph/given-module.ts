import { isObjectOrFunction } from '../../../engine/input/is-object.js'
import { namespaceOf } from './module-class.js'

/** The results of `require` and `import` for a module that is given as an object. */
export interface GivenModule {
  readonly exports: unknown
  readonly namespace: object
}

const modules = new WeakMap<object, GivenModule>()

/** @param given - the result of `import * as`, of a default import or of `require`, in any test runner */
export function toGivenModule(given: object): GivenModule {
  if (!modules.has(given)) modules.set(given, convert(given as Readonly<Record<string, unknown>>))
  return modules.get(given)!
}

function convert(given: Readonly<Record<string, unknown>>): GivenModule {
  const namespace = namespaceOf(given)
  if (typeof given === 'function' || !('default' in given)) return { exports: given, namespace }
  const main = given.default
  Object.defineProperty(namespace, 'default', { value: main })
  // The namespace of a CommonJS module only repeats some properties of its default export.
  const isCommonJs =
    isObjectOrFunction(main) &&
    Object.keys(given).every(
      (name) => ['default', 'module.exports'].includes(name) || given[name] === Reflect.get(main, name),
    )
  return isCommonJs ? { exports: main, namespace: namespaceOf(main) } : { exports: namespace, namespace }
}
