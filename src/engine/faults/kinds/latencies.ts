/** Validates, draws, describes and shrinks the latency distributions in faults. */
import * as v from 'valibot'
import type { RandomStream } from '../../kernel/index.js'
import { exponential, lognormal, pareto, uniform, type Latency } from '../../network/index.js'
import { inMs, logUniform, ms, positive, rounderNumbers, short, time } from './kind.js'

export const latency = v.variant(
  'model',
  [
    v.strictObject({ model: v.literal('constant'), ms: time }),
    v.strictObject({ model: v.literal('uniform'), low: time, high: time }),
    v.strictObject({ model: v.literal('normal'), mean: ms, deviation: positive }),
    v.strictObject({ model: v.literal('exponential'), mean: positive, least: time }),
    v.strictObject({ model: v.literal('lognormal'), median: positive, sigma: positive }),
    v.strictObject({ model: v.literal('pareto'), least: positive, shape: positive }),
    v.strictObject({
      model: v.literal('empirical'),
      samples: v.pipe(v.array(time, 'an array of numbers'), v.nonEmpty('a non-empty array of numbers')),
    }),
  ],
  'a latency: constant, uniform, normal, exponential, lognormal, pareto or empirical',
)

export function drawLatency(random: RandomStream): Latency {
  const typical = Math.round(logUniform(random, 2, 400))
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
      return inMs(latency.ms)
    case 'uniform':
      return `${short(latency.low)} to ${inMs(latency.high)}`
    case 'empirical':
      return 'measured'
    case 'normal':
    case 'exponential':
      return `${latency.model}, ${inMs(latency.mean)}`
    case 'lognormal':
      return `${latency.model}, ${inMs(latency.median)}`
    case 'pareto':
      return `${latency.model}, at least ${inMs(latency.least)}`
  }
}

/** Returns shrink candidates: a constant latency instead of a random one, or rounder constants. */
export function simplerLatencies(latency: Latency): Latency[] {
  const times = latency.model === 'constant' ? [...rounderNumbers(latency.ms)] : [usual(latency)]
  return times.map((ms) => ({ model: 'constant', ms }))
}

/** Returns a typical latency of this model, ms. */
function usual(latency: Latency): number {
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
