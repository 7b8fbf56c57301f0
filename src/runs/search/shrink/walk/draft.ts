import type { Fault } from '../../../../engine/faults/index.js'
import type { Operation } from '../../../../checks/history/index.js'
import type { Plan } from '../../../run/index.js'
import { beginsOf } from '../begins.js'
import { isCommand, withCompanions } from '../companions.js'
import type { Tape } from './tape.js'

/** A plan whose random numbers come from a recording (`tape`) instead of a seed. */
export interface Draft extends Plan {
  readonly duration: number
  readonly tape: Tape
  /** Whether the violation occurs before the faults end. The plan then ends at the violation. */
  readonly isTimed: boolean
}

/** Returns the plan with only these faults, and without the operator commands of incomplete tasks. */
export function keeping(draft: Draft, kept: readonly Fault[]): Draft {
  const { faults, isTimed, duration } = draft
  if (!faults.some(isCommand)) return { ...draft, faults: kept }
  return { ...draft, faults: withCompanions(faults, kept, isTimed ? duration : undefined) }
}

/** Truncates a plan at a time, ms. */
export function endingAt(draft: Draft, duration: number): Draft {
  const isBefore = ({ at }: { readonly at: number }): boolean => at < duration
  const operations = draft.operations.filter(isBefore)
  return keeping({ ...draft, duration, operations }, draft.faults.filter(isBefore))
}

/** Maps all times of a plan and its recording. A fault whose duration becomes 0 is removed. */
export function retimed(draft: Draft, moved: (time: number) => number): Draft {
  const tidy = (time: number): number => Math.round(moved(time) * 1000) / 1000
  const faults = draft.faults.map((fault) => ({
    ...fault,
    at: tidy(fault.at),
    ...(fault.until !== undefined && { until: tidy(fault.until) }),
  }))
  return {
    ...draft,
    faults: faults.filter(({ at, until = Infinity }) => at < until),
    operations: draft.operations.map((operation) => ({ ...operation, at: tidy(operation.at) })),
    duration: tidy(draft.duration),
    tape: draft.tape.retimed(tidy),
  }
}

/** Sorts a plan's faults and operations by time. */
export function inOrder(draft: Draft): Draft {
  const byTime = (a: { readonly at: number }, b: { readonly at: number }): number => a.at - b.at
  return { ...draft, faults: draft.faults.toSorted(byTime), operations: draft.operations.toSorted(byTime) }
}

/**
 * Keeps only the operations that began in the plan's run, at their actual start times. An operation may have waited for an earlier
 * operation. It then keeps its time when the earlier operation is removed.
 */
export function asInvoked(draft: Draft, history: readonly Operation[]): Draft {
  const begins = beginsOf(draft, history)
  const operations = draft.operations.flatMap((operation, i) =>
    begins[i] < draft.duration ? [{ ...operation, at: begins[i] }] : [],
  )
  return inOrder({ ...draft, operations })
}
