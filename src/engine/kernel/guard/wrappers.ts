import { sharedByRealms } from './host.js'

/** Maps each proxy around a clock or random function to its target, because a breakpoint must be set on the original function. */
const targets = sharedByRealms('wrapped-functions', (realm) => new realm.WeakMap<object, unknown>())

/** Records that a proxy passes its calls on to a function, and returns the proxy. */
export function wrapping<W>(original: unknown, wrapper: W): W {
  targets.set(wrapper as object, original)
  return wrapper
}

/** Returns the function behind all recorded proxies. */
export const unwrapped = (value: unknown): unknown =>
  targets.has(value as object) ? unwrapped(targets.get(value as object)) : value

/** Returns whether a function is in a set, or is a recorded proxy around one that is. */
export const isOrWraps = (value: unknown, functions: WeakSet<object>): boolean =>
  functions.has(value as object) ||
  (targets.has(value as object) && isOrWraps(targets.get(value as object), functions))
