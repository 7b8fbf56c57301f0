import type { TraceEvent } from './trace.js'
import { type TracedRun, requireFullTrace } from './whole-trace.js'

/** The point at which two runs begin to differ. @public */
export interface Parting {
  /** The number of events before the divergence. They are equal in both runs. */
  readonly equal: number
  /** The first run's event at the point of divergence. Absent if the runs are equal, or if the first run had ended by then. */
  readonly one?: TraceEvent
  /** The second run's event at the point of divergence. */
  readonly other?: TraceEvent
}

/**
 * How many events to step back from the first mismatch of two runs' per-event hashes, before comparing the events in full. These hashes have
 * only eight bits, so collisions may hide a divergence for a few events.
 */
const DIVERGENCE_LOOKBACK_EVENTS = 16

/**
 * Compares the events of two runs, for example before and after a change of the plan. The events that record the beginning and end of faults
 * are ignored, so the result is the first event on which a changed fault had an effect.
 *
 * @throws RangeError if the trace of a run is missing or incomplete
 *
 * @example
 * ```ts
 * import { run } from 'seedbed'
 * import { paxosRegisters } from 'seedbed/scenarios'
 * import { partingOfRuns } from 'seedbed/trace'
 * const first = await run(paxosRegisters, { seed: 7, trace: true })
 * const plan = { ...first.plan, losses: [{ link: 'n1>n2', n: 3 }] }
 * const changed = await run(paxosRegisters, { seed: 7, plan, trace: true })
 * partingOfRuns(first, changed).other?.kind // => 'drop'
 * ```
 * @public
 */
export function partingOfRuns(one: TracedRun, other: TracedRun): Parting {
  const first = requireFullTrace(one)
  const second = requireFullTrace(other)
  const certain = Math.max(0, first.trail.commonWith(second.trail) - DIVERGENCE_LOOKBACK_EVENTS)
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
