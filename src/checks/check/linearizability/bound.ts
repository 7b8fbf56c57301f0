import type { Operation } from '../../history/operation.js'
import type { Decision } from './result.js'

/** A bound on the time at which an operation takes effect, and the operation that imposes the bound. */
export interface Bound {
  readonly at: number
  readonly by?: Operation
}

export const ALWAYS: Bound = { at: -Infinity }
export const NEVER: Bound = { at: Infinity }

export function later(a: Bound, b: Bound): Bound {
  return b.at > a.at ? b : a
}

export function earlier(a: Bound, b: Bound): Bound {
  return b.at < a.at ? b : a
}

/** Returns the limit "not before the invocation of `operation`". */
export function from(operation: Operation): Bound {
  return { at: operation.invoked, by: operation }
}

/** Returns the limit "not after the return of `operation`". */
export function until(operation: Operation): Bound {
  return operation.outcome === 'ok' ? { at: operation.completed!, by: operation } : NEVER
}

/** Returns a copy of the operation with an unknown outcome, for counterexamples that need only its effect. */
function forgotten({ id, process, input, invoked }: Operation<unknown>): Operation {
  return { id, process, input, invoked, outcome: 'info' }
}

/**
 * Returns a violation whose conflict consists of `operations` and the additions of the elements that they read.
 *
 * @param sources operations of which only the effect is needed
 */
export function contradiction(
  operations: readonly Operation[],
  sources: readonly Operation[],
  reason: string,
): Decision {
  const named = new Set(operations)
  const others = new Set(sources.filter((operation) => !named.has(operation)))
  const conflict = [...named, ...[...others].map(forgotten)].sort((a, b) => a.id - b.id)
  return { verdict: 'violation', steps: 0, order: () => [], conflict, reason }
}
