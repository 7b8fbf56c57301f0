/** Changes the times of a plan. Its faults and operations keep their order. */
import type { RandomStream } from '../../../engine/kernel/index.js'
import type { Plan } from '../../run/index.js'

/** A plan with a duration. */
export type TimedPlan = Plan & { readonly duration: number }

export const roundTime = (ms: number): number => Math.max(0, Math.round(ms * 1000) / 1000)

/** Returns the times at which a plan acts, in order, with its beginning and its end. */
export function listPlanTimes({ faults, operations, duration, storyEnd = 0 }: TimedPlan): number[] {
  const planned = [...faults, ...operations].map(({ at }) => at)
  return [
    ...new Set([0, storyEnd, ...planned, ...faults.flatMap(({ until }) => until ?? []), duration]),
  ].sort((a, b) => a - b)
}

export function mapFaultTimes<F extends { readonly at: number; readonly until?: number }>(
  fault: F,
  timeOf: (ms: number) => number,
): F {
  return {
    ...fault,
    at: roundTime(timeOf(fault.at)),
    ...(fault.until !== undefined && { until: roundTime(timeOf(fault.until)) }),
  }
}

export function mapPlanTimes(plan: TimedPlan, timeOf: (ms: number) => number): TimedPlan {
  return {
    ...plan,
    faults: plan.faults.map((fault) => mapFaultTimes(fault, timeOf)),
    operations: plan.operations.map((operation) => mapFaultTimes(operation, timeOf)),
    duration: Math.ceil(timeOf(plan.duration)),
    ...(plan.storyEnd !== undefined && { storyEnd: Math.floor(timeOf(plan.storyEnd)) }),
  }
}

/** Limits for randomly scaling the gaps between a plan's events. One is picked per plan: 3 allows any factor from 1/3 to 3. */
const TIME_SCALE_LIMITS = [1, 1.1, 1.5, 3]

/** Changes the times between planned events: all by one factor, or each by its own. */
export function jitterTimes(plan: TimedPlan, random: RandomStream): TimedPlan {
  const spread = random.pick(TIME_SCALE_LIMITS)
  // Larger factors are more frequent, because new code is more often slower than faster.
  const drawFactor = (): number => random.between(1 / spread, spread)
  const common = random.chance(0.5) ? drawFactor() : undefined
  const moved = new Map<number, number>()
  let before = 0
  let now = 0
  for (const time of listPlanTimes(plan)) {
    now += (time - before) * (common ?? drawFactor())
    // Sometimes delay the first event and all after it, because the changed code may need more time to start.
    if (before === 0 && time > 0 && random.chance(0.25)) now += random.between(0, Math.max(time, 1_000))
    moved.set(time, now)
    before = time
  }
  const other = mapPlanTimes(plan, (ms) => moved.get(ms)!)
  return random.chance(0.5) ? other : { ...other, duration: Math.ceil(other.duration * random.between(1, 3)) }
}
