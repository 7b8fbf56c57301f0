import { drawLogUniform } from '../../../engine/faults/kinds/kind.js'
import type { LinkUsage } from '../../../engine/faults/link-usage.js'
import { type RandomStream, RandomStreams } from '../../../engine/kernel/index.js'
import { mapOperationTimes } from '../pending-operations.js'
import { getPlanFields, createPlan } from '../plan.js'
import { createLiveStrategy } from './live.js'
import { canRescheduleRequests } from './scheduled.js'
import type { Strategy } from './strategy.js'

const faultStrategy = createLiveStrategy('rounds')

/** The fraction of runs whose operations come in bursts. */
const BURST_PROBABILITY = 0.75

/**
 * Drops single messages or delays them by about a round trip, so that successive quorums have different members. Bugs in leaderless protocols also
 * need overlapping operations, so most runs move operations close together.
 */
export const roundsStrategy: Strategy = {
  name: 'rounds',
  needsUsage: true,
  plan(seed, site) {
    const { parts, usage } = site
    const plan = faultStrategy.plan(seed, site)
    const random = new RandomStreams(seed).get('plan/bursts')
    if (usage === undefined || !canRescheduleRequests(parts) || !random.chance(BURST_PROBABILITY)) return plan
    const fields = getPlanFields(plan)
    const move = drawBursts(random, usage, parts.duration, fields.operations.length)
    return createPlan({ ...fields, operations: mapOperationTimes(fields.operations, move) })
  },
}

/**
 * Returns a function that maps request times into bursts. It divides the run into intervals, and delays each request towards the end of its
 * interval.
 */
function drawBursts(
  random: RandomStream,
  { roundTrip }: LinkUsage,
  duration: number,
  operations: number,
): (at: number) => number {
  const part = (0.9 * duration) / Math.max(1, Math.round(operations / drawLogUniform(random, 3, 40)))
  const pull = Math.min(1, (operations * roundTrip * drawLogUniform(random, 0.25, 4)) / duration)
  return (at) => {
    const end = (Math.floor(at / part) + 1) * part
    return end > 0.91 * duration ? at : Math.round(1000 * (end - pull * (end - at))) / 1000
  }
}
