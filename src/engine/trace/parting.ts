import type { TraceEvent } from './trace.js'
import { type TracedRun, requireFullTrace } from './whole-trace.js'

/** The point at which two runs begin to differ. @public */
export interface Parting {
  /** The number of events before the divergence. They are equal in both runs. */
  readonly equal: number
  /** The first event of the first run that differs. Absent if there is none, or if the run had ended. */
  readonly one?: TraceEvent
  /** The first event of the second run that differs. */
  readonly other?: TraceEvent
}

/**
 * The number of events that are also compared before the first difference of two digest trails. A trail has only eight bits per event, so it
 * may show a difference a few events late.
 */
const UNCERTAIN_EVENTS = 16

/**
 * Compares the events of two runs, for example before and after a change of the plan. The events that record the beginning and end of faults
 * are ignored, so the result is the first event on which a changed fault had an effect.
 *
 * @throws RangeError if the trace of a run is missing or incomplete
 *
 * @example
 * ```ts
 * import { run } from 'seedbed'
 * import { raftKv } from 'seedbed/scenarios'
 * import { partingOfRuns } from 'seedbed/trace'
 * const first = await run(raftKv, { seed: 7, trace: true })
 * const plan = { ...first.plan, losses: [{ link: 'n1>n2', n: 3 }] }
 * const changed = await run(raftKv, { seed: 7, plan, trace: true })
 * partingOfRuns(first, changed).other?.kind // => 'drop'
 * ```
 * @public
 */
export function partingOfRuns(one: TracedRun, other: TracedRun): Parting {
  const first = requireFullTrace(one)
  const second = requireFullTrace(other)
  const certain = Math.max(0, first.trail.commonWith(second.trail) - UNCERTAIN_EVENTS)
  let equal = 0
  for (let i = 0; i < certain; i++) if (!first.isFault(i)) equal++
  for (let i = certain, j = certain; ; i++, j++) {
    while (first.isFault(i)) i++
    while (second.isFault(j)) j++
    const isOver = i >= first.length
    const isOtherOver = j >= second.length
    if (!isOver && !isOtherOver && first.equals(i, second, j)) equal++
    else
      return { equal, ...(!isOver && { one: first.get(i) }), ...(!isOtherOver && { other: second.get(j) }) }
  }
}
