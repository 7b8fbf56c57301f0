import type { Operation } from '../../history/operation.js'
import type { Decision } from './result.js'

/** A bound on the time at which an operation takes effect, and the operation that imposes the bound. */
export interface TimeBound {
  readonly at: number
  readonly by?: Operation
}

export const NO_LOWER_BOUND: TimeBound = { at: -Infinity }
export const NO_UPPER_BOUND: TimeBound = { at: Infinity }

export function pickLater(a: TimeBound, b: TimeBound): TimeBound {
  return b.at > a.at ? b : a
}

export function pickEarlier(a: TimeBound, b: TimeBound): TimeBound {
  return b.at < a.at ? b : a
}

/** Returns the limit "not before the invocation of `operation`". */
export function getLowerBound(operation: Operation): TimeBound {
  return { at: operation.invoked, by: operation }
}

/** Returns the limit "not after the return of `operation`". */
export function getUpperBound(operation: Operation): TimeBound {
  return operation.outcome === 'ok' ? { at: operation.completed!, by: operation } : NO_UPPER_BOUND
}

/** Returns a copy of the operation with an unknown outcome, for counterexamples that need only its effect. */
function toUnknownOutcome({ id, process, input, invoked }: Operation<unknown>): Operation {
  return { id, process, input, invoked, outcome: 'info' }
}

/**
 * Returns a violation whose conflict consists of `operations` and the additions of the elements that they read.
 *
 * @param sources operations of which only the effect is needed
 */
export function createContradiction(
  operations: readonly Operation[],
  sources: readonly Operation[],
  reason: string,
): Decision {
  const named = new Set(operations)
  const others = new Set(sources.filter((operation) => !named.has(operation)))
  const conflict = [...named, ...[...others].map(toUnknownOutcome)].sort((a, b) => a.id - b.id)
  return { verdict: 'violation', steps: 0, order: () => [], conflict, reason }
}
