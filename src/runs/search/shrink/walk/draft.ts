import type { Fault } from '../../../../engine/faults/index.js'
import type { Operation } from '../../../../checks/history/index.js'
import type { Plan } from '../../../run/index.js'
import { getStartTimes } from '../start-times.js'
import { isCommand, dropIncompleteTasks } from '../operator-tasks.js'
import type { RandomTape } from './tape.js'

/** A plan whose random numbers come from a recording (`tape`) instead of a seed. */
export interface DraftPlan extends Plan {
  readonly duration: number
  readonly tape: RandomTape
  /** Whether the violation occurs before the faults end. The plan then ends at the violation. */
  readonly isTimed: boolean
}

/** Returns the plan with only these faults, and without the operator commands of incomplete tasks. */
export function keepFaults(draft: DraftPlan, kept: readonly Fault[]): DraftPlan {
  const { faults, isTimed, duration } = draft
  if (!faults.some(isCommand)) return { ...draft, faults: kept }
  return { ...draft, faults: dropIncompleteTasks(faults, kept, isTimed ? duration : undefined) }
}

/** Truncates a plan at a time, ms. */
export function truncateDraft(draft: DraftPlan, duration: number): DraftPlan {
  const isBefore = ({ at }: { readonly at: number }): boolean => at < duration
  const operations = draft.operations.filter(isBefore)
  return keepFaults({ ...draft, duration, operations }, draft.faults.filter(isBefore))
}

/** Maps all times of a plan and its recording. A fault whose duration becomes 0 is removed. */
export function mapDraftTimes(draft: DraftPlan, moved: (time: number) => number): DraftPlan {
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
export function sortByTime(draft: DraftPlan): DraftPlan {
  const byTime = (a: { readonly at: number }, b: { readonly at: number }): number => a.at - b.at
  return { ...draft, faults: draft.faults.toSorted(byTime), operations: draft.operations.toSorted(byTime) }
}

/**
 * Replaces each operation's planned time by the time at which it really started, and drops those that never started. An operation that
 * was queued behind another one then keeps its timing when shrinking removes the other one.
 */
export function withActualStartTimes(draft: DraftPlan, history: readonly Operation[]): DraftPlan {
  const begins = getStartTimes(draft, history)
  const operations = draft.operations.flatMap((operation, i) =>
    begins[i] < draft.duration ? [{ ...operation, at: begins[i] }] : [],
  )
  return sortByTime({ ...draft, operations })
}
