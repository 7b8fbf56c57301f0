import exponentialQuantile from '@stdlib/stats-base-dists-exponential-quantile'
import lognormalQuantile from '@stdlib/stats-base-dists-lognormal-quantile'
import normalQuantile from '@stdlib/stats-base-dists-normal-quantile'
import paretoQuantile from '@stdlib/stats-base-dists-pareto-type1-quantile'
import { invalidArgument } from '../input/index.js'
import type { Micros } from '../kernel/index.js'
import { toMicros } from '../kernel/time.js'

/**
 * Converts a random number from [0, 1) to a latency. Every distribution uses exactly one number per message, so a fault that changes the
 * distribution does not shift the random numbers of later messages. The quantile functions use only basic arithmetic, so that all JavaScript
 * engines compute the same bits.
 * @public
 */
export type Sampler = (drawn: number) => Micros

/** The quantile that is used as the longest latency: one message in a thousand takes longer. */
const MAX_LATENCY_QUANTILE = 0.999

/** Returns the 99.9th percentile of a latency distribution, as its practical maximum. */
export function estimateMaxLatency(sampler: Sampler): Micros {
  return sampler(MAX_LATENCY_QUANTILE)
}

const samplerCache = new WeakMap<Latency, Sampler>()

/** Returns a cached sampler for a latency fault's distribution, so that it is not created for each message. */
export function getCachedSampler(latency: Latency): Sampler {
  let sampler = samplerCache.get(latency)
  if (sampler === undefined) samplerCache.set(latency, (sampler = samplerOf(latency)))
  return sampler
}

/** Creates the function that converts a random number to a latency from this distribution. @public */
export function samplerOf(latency: Latency): Sampler {
  if (latency.model === 'uniform' && latency.low >= 0 && latency.high >= latency.low) {
    const { low, high } = latency
    const span = (high - low) * 1000
    return (drawn) => Math.floor(low * 1000 + span * drawn + 0.5)
  }
  const quantile = createQuantileFunction(latency)
  return (drawn) => {
    const ms = quantile(drawn)
    return ms > 0 ? toMicros(ms) : 0
  }
}

function createQuantileFunction(latency: Latency): (drawn: number) => number {
  switch (latency.model) {
    case 'constant':
      return () => latency.ms
    case 'uniform':
      return (drawn) => latency.low + (latency.high - latency.low) * drawn
    case 'normal':
      return normalQuantile.factory(latency.mean, latency.deviation)
    case 'exponential': {
      const beyond = exponentialQuantile.factory(1 / latency.mean)
      return (drawn) => latency.least + beyond(drawn)
    }
    case 'lognormal':
      return lognormalQuantile.factory(computeNaturalLog(latency.median), latency.sigma)
    case 'pareto':
      return paretoQuantile.factory(latency.shape, latency.least)
    case 'empirical': {
      const { samples } = latency
      return (drawn) => samples[Math.floor(drawn * samples.length)]
    }
  }
}

/** Computes ln x without `Math.log`, whose result may differ between engines. It equals the unit exponential's quantile at 1 − 1/x. */
function computeNaturalLog(x: number): number {
  return x >= 1 ? exponentialQuantile(1 - 1 / x, 1) : -exponentialQuantile(1 - x, 1)
}

/**
 * The distribution of latencies on a link, as plain data with times in ms. The functions below create it and reject impossible values.
 * @public
 */
export type Latency =
  | { readonly model: 'constant'; readonly ms: number }
  | { readonly model: 'uniform'; readonly low: number; readonly high: number }
  | { readonly model: 'normal'; readonly mean: number; readonly deviation: number }
  | { readonly model: 'exponential'; readonly mean: number; readonly least: number }
  | { readonly model: 'lognormal'; readonly median: number; readonly sigma: number }
  | { readonly model: 'pareto'; readonly least: number; readonly shape: number }
  | { readonly model: 'empirical'; readonly samples: readonly number[] }

/** Always the same latency. @public */
export function constant(ms: number): Latency {
  assertAtLeast('constant', 'ms', ms, 0)
  return { model: 'constant', ms }
}

/** A uniform distribution from low to high ms. @public */
export function uniform(low: number, high: number): Latency {
  assertAtLeast('uniform', 'low', low, 0)
  assertAtLeast('uniform', 'high', high, low)
  return { model: 'uniform', low, high }
}

/** A normal distribution, cut off at 0. @public */
export function normal(mean: number, deviation: number): Latency {
  if (!(Math.abs(mean) < Infinity)) throw createRangeError('normal', 'mean', 'a finite number', mean)
  assertPositive('normal', 'deviation', deviation)
  return { model: 'normal', mean, deviation }
}

/** An exponential distribution with the given mean, plus `least`. @public */
export function exponential(mean: number, least = 0): Latency {
  assertPositive('exponential', 'mean', mean)
  assertAtLeast('exponential', 'least', least, 0)
  return { model: 'exponential', mean, least }
}

/**
 * A lognormal distribution. Half of the messages are faster than the median; `sigma` is the standard deviation of the logarithm. @public
 */
export function lognormal(median: number, sigma: number): Latency {
  assertPositive('lognormal', 'median', median)
  assertPositive('lognormal', 'sigma', sigma)
  return { model: 'lognormal', median, sigma }
}

/** A Pareto distribution with the minimum `least`. The smaller the shape, the heavier its tail. @public */
export function pareto(least: number, shape: number): Latency {
  assertPositive('pareto', 'least', least)
  assertPositive('pareto', 'shape', shape)
  return { model: 'pareto', least, shape }
}

/** A latency distribution that picks one of the measured `samples` (ms), each with the same probability. @public */
export function empirical(samples: readonly number[]): Latency {
  if (!(samples.length > 0)) throw createRangeError('empirical', 'samples', 'a non-empty array', samples)
  for (const ms of samples) assertAtLeast('empirical', 'each sample', ms, 0)
  return { model: 'empirical', samples: [...samples].sort((a, b) => a - b) }
}

function assertAtLeast(model: string, argument: string, ms: number, min: number): void {
  if (!(ms >= min && ms < Infinity))
    throw createRangeError(model, argument, `a finite number of milliseconds, ${min} or more`, ms)
}

function assertPositive(model: string, argument: string, value: number): void {
  if (!(value > 0 && value < Infinity))
    throw createRangeError(model, argument, 'a finite positive number', value)
}

function createRangeError(...details: Parameters<typeof invalidArgument>): RangeError {
  return new RangeError(invalidArgument(...details).message)
}
