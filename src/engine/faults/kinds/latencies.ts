/** Validates, draws, describes and shrinks the latency distributions in faults. */
import * as v from 'valibot'
import type { RandomStream } from '../../kernel/index.js'
import { exponential, lognormal, pareto, uniform, type Latency } from '../../network/index.js'
import {
  formatMs,
  drawLogUniform,
  signedMsSchema,
  positiveSchema,
  shrinkDigits,
  roundForDisplay,
  timeSchema,
} from './kind.js'

export const latencySchema = v.variant(
  'model',
  [
    v.strictObject({ model: v.literal('constant'), ms: timeSchema }),
    v.strictObject({ model: v.literal('uniform'), low: timeSchema, high: timeSchema }),
    v.strictObject({ model: v.literal('normal'), mean: signedMsSchema, deviation: positiveSchema }),
    v.strictObject({ model: v.literal('exponential'), mean: positiveSchema, least: timeSchema }),
    v.strictObject({ model: v.literal('lognormal'), median: positiveSchema, sigma: positiveSchema }),
    v.strictObject({ model: v.literal('pareto'), least: positiveSchema, shape: positiveSchema }),
    v.strictObject({
      model: v.literal('empirical'),
      samples: v.pipe(v.array(timeSchema, 'an array of numbers'), v.nonEmpty('a non-empty array of numbers')),
    }),
  ],
  'a latency: constant, uniform, normal, exponential, lognormal, pareto or empirical',
)

export function drawLatency(random: RandomStream): Latency {
  const typical = Math.round(drawLogUniform(random, 2, 400))
  const shape = random.int(0, 3)
  return [
    uniform(0, 2 * typical),
    exponential(typical),
    lognormal(typical, 1),
    pareto(Math.max(1, typical / 2), 1.5),
  ][shape]
}

export function describeLatency(latency: Latency): string {
  switch (latency.model) {
    case 'constant':
      return formatMs(latency.ms)
    case 'uniform':
      return `${roundForDisplay(latency.low)} to ${formatMs(latency.high)}`
    case 'empirical':
      return 'measured'
    case 'normal':
    case 'exponential':
      return `${latency.model}, ${formatMs(latency.mean)}`
    case 'lognormal':
      return `${latency.model}, ${formatMs(latency.median)}`
    case 'pareto':
      return `${latency.model}, at least ${formatMs(latency.least)}`
  }
}

/** Returns shrink candidates: a constant latency instead of a random one, or rounder constants. */
export function shrinkLatency(latency: Latency): Latency[] {
  const times = latency.model === 'constant' ? [...shrinkDigits(latency.ms)] : [getTypicalLatency(latency)]
  return times.map((ms) => ({ model: 'constant', ms }))
}

/** Returns a representative value of a latency distribution, such as its mean or median, ms. */
function getTypicalLatency(latency: Latency): number {
  switch (latency.model) {
    case 'constant':
      return latency.ms
    case 'uniform':
      return Math.ceil((latency.low + latency.high) / 2)
    case 'normal':
    case 'exponential':
      return Math.ceil(latency.mean)
    case 'lognormal':
      return Math.ceil(latency.median)
    case 'pareto':
      return Math.ceil(latency.least)
    case 'empirical':
      return [...latency.samples].sort((a, b) => a - b)[latency.samples.length >> 1]
  }
}
