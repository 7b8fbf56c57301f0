import { roundToThousandths } from '../../../../engine/faults/kinds/kind.js'
import type { Plan } from '../../../run/index.js'
import { countOutOfOrder, sortOperationsByTime } from '../client-order.js'
import type { ShrinkState } from '../shrink-state.js'
import { listRounderTimes } from '../minimise.js'
import { mapLazily } from '../lookahead.js'

/** Returns all times at which faults or operations of a plan begin or end, ms, in ascending order. */
function listEventTimes({ faults, operations }: Plan): number[] {
  const ends = faults.flatMap(({ until }) => (until === undefined ? [] : [until]))
  const times = new Set([...faults.map(({ at }) => at), ...ends, ...operations.map(({ at }) => at)])
  return [...times].sort((a, b) => a - b)
}

/** The lengths to which shrinking tries to shorten the idle time between two consecutive planned events, ms. */
const CANDIDATE_GAPS_MS = [
  0, 10, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000, 40_000, 60_000, 120_000,
]

/** Shortens periods without planned events, by moving all later events earlier. */
export async function shortenGaps(reduction: ShrinkState): Promise<void> {
  for (let index = 0; !reduction.isOver; index++) {
    const times = listEventTimes(reduction.plan)
    if (index >= times.length) return
    const time = times[index]
    const before = Math.max(times[index - 1] ?? 0, reduction.plan.storyEnd ?? 0)
    const gaps = CANDIDATE_GAPS_MS.filter((gap) => gap < time - before && before + gap > 0)
    await reduction.takeFirst(mapLazily(gaps, (gap) => shiftEarlier(reduction, time, time - before - gap)))
  }
}

function shiftEarlier({ plan, duration }: ShrinkState, from: number, by: number): Plan {
  const moved = (time: number): number => (time >= from ? roundToThousandths(time - by) : time)
  const faults = plan.faults.map((fault) => ({
    ...fault,
    at: moved(fault.at),
    ...(fault.until !== undefined && { until: moved(fault.until) }),
  }))
  const operations = plan.operations.map((operation) => ({ ...operation, at: moved(operation.at) }))
  return {
    ...plan,
    faults: faults.sort((a, b) => a.at - b.at),
    operations: sortOperationsByTime(operations),
    duration: roundToThousandths(duration - by),
  }
}

/**
 * Tries to replace each time in the plan by a round number. Simultaneous events stay simultaneous, and each client's requests keep their
 * order.
 */
export async function roundTimes(reduction: ShrinkState): Promise<void> {
  for (const time of listEventTimes(reduction.plan))
    await reduction.takeFirst(listRounderPlans(reduction, time))
}

function* listRounderPlans({ plan, duration }: ShrinkState, time: number): Iterable<Plan> {
  for (const rounder of listRounderTimes(time)) {
    const rounded = replaceTime(plan, time, rounder)
    const keepsOrder = countOutOfOrder(rounded.operations) <= countOutOfOrder(plan.operations)
    if (keepsOrder && hasValidFaultTimes(rounded, duration)) yield rounded
  }
}

function replaceTime(plan: Plan, from: number, to: number): Plan {
  const time = (at: number): number => (at === from ? to : at)
  return {
    ...plan,
    faults: plan.faults.map((fault) => ({
      ...fault,
      at: time(fault.at),
      ...(fault.until !== undefined && { until: time(fault.until) }),
    })),
    operations: plan.operations.map((operation) => ({ ...operation, at: time(operation.at) })),
  }
}

function hasValidFaultTimes({ faults }: Plan, duration: number): boolean {
  return faults.every(({ at, until = duration }) => at < until)
}
