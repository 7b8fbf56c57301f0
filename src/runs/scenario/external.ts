import { invalidValue } from '../../engine/input/index.js'
import { isObjectOrFunction } from '../../engine/input/is-object.js'
import { shareAcrossCopies } from '../../engine/input/copies.js'

const externals = shareAcrossCopies('external', new WeakSet<object>())

/** Returns whether `external` has declared an object. */
export const isExternal = (object: object): boolean => externals.has(object)

/** The objects that `external` returns during `withExternals`. */
const building = shareAcrossCopies<{ services?: unknown[]; index: number }>('external-of-build', { index: 0 })

/** Calls `build`, whose calls of `external` return the objects in `services`, in order. Further calls add theirs. */
export function withExternals<T>(services: unknown[], build: () => T): T {
  Object.assign(building, { services, index: 0 })
  try {
    return build()
  } finally {
    delete building.services
  }
}

/**
 * Declares that an object stands for a service outside the simulated nodes, such as a payment provider. All servers may share it, and it
 * survives their crashes, without violating `shared-state`. Call it in `build`, so that each run has a new one.
 *
 * @returns the object
 * @throws InputError if the argument is neither an object nor a function
 *
 * @example
 * ```ts
 * import { external } from 'seedbed'
 * const charges = external(new Map<string, number>())
 * charges.size // => 0
 * ```
 * @public
 */
export function external<T extends object>(service: T): T {
  if (!isObjectOrFunction(service)) throw invalidValue('external', 'an object or a function', service)
  externals.add(service)
  return building.services ? ((building.services[building.index++] ??= service) as T) : service
}
