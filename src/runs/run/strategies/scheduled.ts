import type { ScenarioOptions } from '../../scenario/index.js'
import { defaultFaultModel } from '../../../engine/faults/index.js'
import { type RandomStream, RandomStreams } from '../../../engine/kernel/index.js'
import type { Schedule } from '../../../engine/network/index.js'
import { drawLogUniform } from '../../../engine/faults/kinds/kind.js'
import { getMedianLatency } from '../live-faults.js'
import { getPlanFields, createPlan } from '../plan.js'
import type { Strategy } from './strategy.js'

/** Draws from all fault families in every run, with equal weights. A custom nemesis is unaffected. @public */
export const random: Strategy = {
  name: 'random',
  plan: (seed, site) => site.draw(seed, true),
}

/**
 * Draws a profile first, and then the faults. A profile disables some families and gives others a high weight, so that runs have different
 * kinds of faults (Groce et al., Swarm Testing, ISSTA 2012).
 * @public
 */
export const swarm: Strategy = {
  name: 'swarm',
  plan: (seed, site) => site.draw(seed),
}

/** Wraps a strategy so that its runs also reorder messages, by PCT or partial-order sampling, if the scenario allows extra delays. @public */
export function scheduled(base: Strategy, kind: Schedule['kind']): Strategy {
  return {
    ...base,
    name: kind,
    plan(seed, site) {
      const plan = base.plan(seed, site)
      if (!canDelayMessages(site.parts)) return plan
      const random = new RandomStreams(seed).get('plan/schedule')
      return createPlan({ ...getPlanFields(plan), schedule: drawSchedule(random, site.parts, kind) })
    },
  }
}

/** Draws faults like `swarm`, and gives links priorities that change at random times (PCT). @public */
export const pct = scheduled(swarm, 'pct')

/** Draws faults like `swarm`, and gives each message a priority (partial-order sampling). @public */
export const pos = scheduled(swarm, 'pos')

/** The maximum delay that a schedule adds to a message, as a multiple of the median latency. */
const MAX_DELAY_TO_LATENCY_RATIO = 8

const MAX_PCT_DEPTH = 6

/**
 * The largest system, in nodes, in which PCT (probabilistic concurrency testing) changes link priorities during a run. With more nodes, a
 * randomly chosen link would rarely carry a message, and choosing it takes longer than the run.
 */
const MAX_NODES_FOR_PRIORITY_CHANGES = 64

/** Returns whether strategies may delay messages beyond their latency. The default is no for scenarios with only hand-written faults. */
export function canDelayMessages(parts: ScenarioOptions): boolean {
  const { faults, faultModel = defaultFaultModel, schedules } = parts
  return schedules ?? (typeof faults === 'function' && faultModel.survives.includes('latency'))
}

/** Returns whether strategies may send the requests of a workload at other times. */
export const canRescheduleRequests = (parts: ScenarioOptions): boolean =>
  canDelayMessages(parts) && parts.clients?.workload.keepsTimes !== true

/**
 * Draws the parameters for reordering messages. The maximum added delay (`window`) is 1 to 8 median latencies, enough for messages to
 * overtake each other.
 */
export function drawSchedule(random: RandomStream, parts: ScenarioOptions, kind: Schedule['kind']): Schedule {
  const window =
    Math.round(
      Math.max(1, getMedianLatency(parts)) * drawLogUniform(random, 1, MAX_DELAY_TO_LATENCY_RATIO) * 10,
    ) / 10
  if (kind === 'pos') return { kind, window }
  const isLarge = parts.servers.count + (parts.clients?.count ?? 0) > MAX_NODES_FOR_PRIORITY_CHANGES
  return { kind, window, depth: random.int(1, isLarge ? 1 : MAX_PCT_DEPTH) }
}
