import { shareAcrossRealms } from './host.js'

/** Maps each proxy around a clock or random function to its target, because a breakpoint must be set on the original function. */
const proxyTargets = shareAcrossRealms('wrapped-functions', (realm) => new realm.WeakMap<object, unknown>())

/** Records that a proxy passes its calls on to a function, and returns the proxy. */
export function registerWrapper<W>(original: unknown, wrapper: W): W {
  proxyTargets.set(wrapper as object, original)
  return wrapper
}

/** Returns the function behind all recorded proxies. */
export const unwrapFunction = (value: unknown): unknown =>
  proxyTargets.has(value as object) ? unwrapFunction(proxyTargets.get(value as object)) : value

/** Returns whether a function is in a set, or is a recorded proxy around one that is. */
export const isOrWrapsAnyOf = (value: unknown, functions: WeakSet<object>): boolean =>
  functions.has(value as object) ||
  (proxyTargets.has(value as object) && isOrWrapsAnyOf(proxyTargets.get(value as object), functions))
