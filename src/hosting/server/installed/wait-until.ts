import { outsideHandlers } from '../../../engine/kernel/guard/index.js'
import { troubles } from './give-up.js'

const cell = new Int32Array(new SharedArrayBuffer(4))

/** The shortest and the longest sleep between two attempts, ms. */
const SHORTEST_MS = 0.02
const LONGEST_MS = 5

/**
 * Blocks this thread until a condition about a real server holds. No virtual time passes.
 *
 * @param what - the event that is expected, for the error: `the replica to replay its log`
 * @param limit - the longest real time, ms
 * @throws Error when the condition does not hold within the limit. The run is then undecided
 *
 * @example
 * ```ts
 * import { waitUntil } from 'seedbed/server'
 * let attempts = 0
 * waitUntil('the third attempt', () => ++attempts === 3)
 * attempts // => 3
 * ```
 * @public
 */
export function waitUntil(what: string, holds: () => boolean, limit = 60_000): void {
  if (holdsWithin(limit, holds)) return
  const message = `waited ${limit / 1000} s of real time for ${what}, and gave up`
  troubles.push(message)
  throw new Error(message)
}

/** Returns whether a condition came to hold within a limit, ms. Only the sleeps count, so a suspended or starved process does not give up early. */
export function holdsWithin(limit: number, holds: () => boolean): boolean {
  for (let slept = 0; !holds();) {
    if (slept >= limit) return false
    // Most answers come within a millisecond. Later ones are noticed at most a quarter late.
    const ms = Math.min(LONGEST_MS, Math.max(SHORTEST_MS, slept / 4))
    outsideHandlers(() => Atomics.wait(cell, 0, 0, ms))
    slept += ms
  }
  return true
}
