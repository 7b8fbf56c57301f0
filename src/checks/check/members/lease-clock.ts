import type { NodeView } from '../check.js'
import { sameValue } from '../values.js'

/**
 * Calls a callback that may compare `member.now()` with the end of a lease. That clock counts from the start of the run, so a lease that a
 * member has computed from `Date.now()` would never expire.
 *
 * The callback gets the member's wall clock only if its result shows such a comparison: it is the same at every time tried before the start
 * date, and differs at the current date. Comparisons with times of the run keep their results.
 */
export function callWithLeaseClock<R>(member: NodeView, callback: (member: NodeView) => R): R {
  const result = callback(member)
  if (!result || member.wallClock === undefined) return result
  const date = member.wallClock()
  if (date / 2 <= Math.abs(member.now!())) return result
  const callAt = (now: number): R => callback(withFixedClock(member, now))
  try {
    const current = callAt(date)
    if (sameValue(current, result)) return result
    return [-Infinity, date / 2].every((early) => sameValue(callAt(early), result)) ? current : result
  } catch {
    // The callback accepts only times of the run, for example as an index.
    return result
  }
}

const withFixedClock = (member: NodeView, now: number): NodeView =>
  new Proxy(member, {
    get(target, key) {
      if (key === 'now') return () => now
      const value: unknown = Reflect.get(target, key)
      return typeof value === 'function' ? (value.bind(target) as unknown) : value
    },
  })
