import type { Plan } from '../../../run/index.js'
import { countOfEarly, inOrderOfTime } from '../client-order.js'
import type { Reduction } from '../reduction.js'
import { rounderTimes } from '../minimise.js'
import { lazily } from '../upcoming.js'

/** Returns all times at which faults or operations of a plan begin or end, ms, in ascending order. */
function timesOf({ faults, operations }: Plan): number[] {
  const ends = faults.flatMap(({ until }) => (until === undefined ? [] : [until]))
  const times = new Set([...faults.map(({ at }) => at), ...ends, ...operations.map(({ at }) => at)])
  return [...times].sort((a, b) => a - b)
}

/** The gaps to try between two consecutive events, ms. */
const GAPS = [0, 10, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000, 40_000, 60_000, 120_000]

/** Shortens periods without planned events, by moving all later events earlier. */
export async function moveCloser(reduction: Reduction): Promise<void> {
  for (let index = 0; !reduction.isOver; index++) {
    const times = timesOf(reduction.plan)
    if (index >= times.length) return
    const time = times[index]
    const before = Math.max(times[index - 1] ?? 0, reduction.plan.storyEnd ?? 0)
    const gaps = GAPS.filter((gap) => gap < time - before && before + gap > 0)
    await reduction.takeFirst(lazily(gaps, (gap) => earlier(reduction, time, time - before - gap)))
  }
}

function earlier({ plan, duration }: Reduction, from: number, by: number): Plan {
  const moved = (time: number): number => (time >= from ? tidy(time - by) : time)
  const faults = plan.faults.map((fault) => ({
    ...fault,
    at: moved(fault.at),
    ...(fault.until !== undefined && { until: moved(fault.until) }),
  }))
  const operations = plan.operations.map((operation) => ({ ...operation, at: moved(operation.at) }))
  return {
    ...plan,
    faults: faults.sort((a, b) => a.at - b.at),
    operations: inOrderOfTime(operations),
    duration: tidy(duration - by),
  }
}

/** Removes the rounding errors of a subtraction. */
function tidy(time: number): number {
  return Math.round(time * 1000) / 1000
}

/** Rounds times. Events at the same time stay at the same time, and no request passes another one of its client. */
export async function roundTimes(reduction: Reduction): Promise<void> {
  for (const time of timesOf(reduction.plan)) await reduction.takeFirst(rounderPlans(reduction, time))
}

function* rounderPlans({ plan, duration }: Reduction, time: number): Iterable<Plan> {
  for (const rounder of rounderTimes(time)) {
    const rounded = moved(plan, time, rounder)
    const keepsOrder = countOfEarly(rounded.operations) <= countOfEarly(plan.operations)
    if (keepsOrder && isInOrder(rounded, duration)) yield rounded
  }
}

function moved(plan: Plan, from: number, to: number): Plan {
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

function isInOrder({ faults }: Plan, duration: number): boolean {
  return faults.every(({ at, until = duration }) => at < until)
}
