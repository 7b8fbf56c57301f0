import type { Fault } from '../../../../engine/faults/index.js'
import type { Operation } from '../../../../checks/history/index.js'
import type { Plan } from '../../../run/index.js'
import { beginsOf } from '../begins.js'
import { isCommand, withCompanions } from '../companions.js'
import type { Tape } from './tape.js'

/** A plan whose random numbers come from a tape. */
export interface Draft extends Plan {
  readonly duration: number
  readonly tape: Tape
  /** Whether the violation is seen before the faults end. The draft then ends with the violation. */
  readonly isTimed: boolean
}

/** Returns a draft with only these of its faults, and without operator commands whose companions are missing. */
export function keeping(draft: Draft, kept: readonly Fault[]): Draft {
  const { faults, isTimed, duration } = draft
  if (!faults.some(isCommand)) return { ...draft, faults: kept }
  return { ...draft, faults: withCompanions(faults, kept, isTimed ? duration : undefined) }
}

/** Returns a draft that ends at a time, ms. */
export function endingAt(draft: Draft, duration: number): Draft {
  const isBefore = ({ at }: { readonly at: number }): boolean => at < duration
  const operations = draft.operations.filter(isBefore)
  return keeping({ ...draft, duration, operations }, draft.faults.filter(isBefore))
}

/** Returns a draft with other times. A fault whose length has become 0 is removed. */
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

/** Returns a draft whose faults and operations are in the order of time. */
export function inOrder(draft: Draft): Draft {
  const byTime = (a: { readonly at: number }, b: { readonly at: number }): number => a.at - b.at
  return { ...draft, faults: draft.faults.toSorted(byTime), operations: draft.operations.toSorted(byTime) }
}

/**
 * Returns a draft with the operations that began in its run, at the times at which they began. An operation may have waited for an earlier
 * operation. It then keeps its time when the earlier operation is removed.
 */
export function asInvoked(draft: Draft, history: readonly Operation[]): Draft {
  const begins = beginsOf(draft, history)
  const operations = draft.operations.flatMap((operation, i) =>
    begins[i] < draft.duration ? [{ ...operation, at: begins[i] }] : [],
  )
  return inOrder({ ...draft, operations })
}
