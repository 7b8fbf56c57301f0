/** Slows down clients whose requests keep failing in the recovery phase, so that a failing run stays small. */
import type { Micros } from '../../engine/kernel/index.js'
import { toMicros } from '../../engine/kernel/time.js'

/** Returns the minimum time between the starts of two requests, after `failures` failed requests in a row. */
export type Backoff = (failures: number, now: Micros) => Micros

const IMMEDIATE_RETRIES = 64
const GROWTH_PER_FAILURE: Micros = 4000
/** The number of requests that fit into a time limit at the slowest rate. A circuit breaker may need traffic to close. */
const MIN_REQUESTS_PER_LIMIT = 250
/** The interval shrinks towards a deadline, so that a system which recovers just before it still gets requests. */
const MIN_REQUESTS_BEFORE_DEADLINE = 8

/** Creates the backoff for a recovery phase from its start and the deadlines of its checks, ms. */
export function createBackoff(begun: number, deadlines: readonly number[]): Backoff {
  const sorted = deadlines.map(toMicros).sort((a, b) => a - b)
  return (failures, now) => {
    if (failures <= IMMEDIATE_RETRIES) return 0
    const next = sorted.find((deadline) => deadline > now)
    return Math.floor(
      Math.min(
        (failures - IMMEDIATE_RETRIES) * GROWTH_PER_FAILURE,
        ((next ?? now) - toMicros(begun)) / MIN_REQUESTS_PER_LIMIT,
        ((next ?? Infinity) - now) / MIN_REQUESTS_BEFORE_DEADLINE,
      ),
    )
  }
}
