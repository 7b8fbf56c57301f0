import type { Operation } from '../../history/operation.js'
import type { GrowthView } from '../model.js'
import { sameValue, mentionFailedWrite } from '../values.js'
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

/** Returns the earliest time at which `operation` can take effect: its invocation. */
export function getLowerBound(operation: Operation): TimeBound {
  return { at: operation.invoked, by: operation }
}

/** Returns the latest time at which `operation` can take effect: its completion, or Infinity unless it succeeded. */
export function getUpperBound(operation: Operation): TimeBound {
  return operation.outcome === 'ok' ? { at: operation.completed!, by: operation } : NO_UPPER_BOUND
}

/** Returns a copy of the operation with an unknown outcome, for counterexamples that need only its effect. */
function toUnknownOutcome({ id, process, input, invoked }: Operation<unknown>): Operation {
  return { id, process, input, invoked, outcome: 'info' }
}

/**
 * Returns the verdict "not linearizable" for a grow-only set or log, with `operations` and `sources` as the evidence.
 *
 * @param sources the additions of the elements that `operations` read. They are included with an unknown outcome
 */
export function createViolationWithSources(
  operations: readonly Operation[],
  sources: readonly Operation[],
  reason: string,
): Decision {
  const named = new Set(operations)
  const others = new Set(sources.filter((operation) => !named.has(operation)))
  const conflict = [...named, ...[...others].map(toUnknownOutcome)].sort((a, b) => a.id - b.id)
  return { verdict: 'violation', steps: 0, order: () => [], conflict, reason }
}

/** Returns the sentence about a failed addition of an element that no other operation has added, or an empty string. */
export const mentionFailedAddition = (
  operations: readonly Operation[],
  view: GrowthView,
  element: unknown,
): string =>
  mentionFailedWrite(
    operations.find(({ input }) => view.kind(input) === 'add' && sameValue(view.element(input), element)),
  )
