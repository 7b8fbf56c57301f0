import { toMillis } from '../../src/engine/kernel/internal.js'
import type { Env, Latency, RandomStream } from 'seedbed'
import { samplerOf } from 'seedbed/network'
import { timeOrInfinity } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readOptions } from '../common/read-options.js'

/** Returns a random time until the next request, ms. @internal */
export type Arrivals = (random: RandomStream) => number

/**
 * Requests of many independent users: a Poisson process, with exponential times between requests.
 *
 * @param rate - the average number of requests per second
 *
 * @example
 * ```ts
 * import { RandomStreams } from 'seedbed/kernel'
 * import { poisson } from 'seedbed/protocols/service'
 * poisson(100)(new RandomStreams(1).middle('arrivals')) // => 6.931
 * ```
 * @public
 */
export function poisson(rate: number): Arrivals {
  if (!(rate > 0 && rate < Infinity))
    throw new RangeError(`poisson(${rate}): not a number of requests a second`)
  return every({ model: 'exponential', mean: 1000 / rate, least: 0 })
}

/** Requests whose times between each other come from a distribution, ms. @internal */
export function every(gap: Latency): Arrivals {
  const sample = samplerOf(gap)
  return (random) => toMillis(sample(random.next()))
}

/**
 * Returns the times of all requests in a run, ms, for the workload of a scenario. Each client needs its own random stream.
 *
 * @example
 * ```ts
 * import { constant } from 'seedbed'
 * import { RandomStreams } from 'seedbed/kernel'
 * import { arrivalTimes, every } from './arrivals.js'
 * arrivalTimes(every(constant(20)), new RandomStreams(1).get('arrivals'), 70) // => [20, 40, 60]
 * ```
 * @internal
 */
export function arrivalTimes(arrivals: Arrivals, random: RandomStream, duration: number): number[] {
  const times: number[] = []
  for (let at = arrivals(random); at < duration; at += arrivals(random)) times.push(at)
  return times
}

/** Options of `openLoop`. @internal */
export interface OpenLoopOptions {
  readonly arrivals: Arrivals
  /** The end of the load, ms of this process's uptime. Default: never. */
  readonly until?: number
}

const OPEN_LOOP_RULES: rule.OptionRules<OpenLoopOptions> = {
  arrivals: rule.required(rule.func),
  until: timeOrInfinity,
}

/**
 * Sends requests at random times, whether or not earlier ones have been answered, like the many users of a public service. A slow
 * server gets no relief. Resolves at the end of the load; rejects when `ask` throws.
 * @public
 */
export function openLoop(
  env: Env,
  options: OpenLoopOptions,
  ask: (n: number) => Promise<unknown>,
): Promise<void> {
  const { arrivals, until = Infinity } = readOptions('openLoop', options, OPEN_LOOP_RULES)
  return new Promise((resolve, reject) => {
    const arrive = async (): Promise<void> => {
      const random = env.random('arrivals')
      for (let n = 0; ; n++) {
        await env.sleep(arrivals(random))
        if (env.uptime() >= until) return
        // The loop does not wait for the request, but must report its errors.
        ask(n).catch(reject)
      }
    }
    arrive().then(resolve, reject)
  })
}

/** Options of `closedLoop`. @internal */
export interface ClosedLoopOptions {
  /** The number of users. Each has one request at a time. */
  readonly users: number
  /** The time between an answer and the next request, ms. */
  readonly thinkTime: Latency
  /** The end of the load, ms of this process's uptime. Default: never. */
  readonly until?: number
}

const CLOSED_LOOP_RULES: rule.OptionRules<ClosedLoopOptions> = {
  users: rule.required(rule.integer(0)),
  thinkTime: rule.required(rule.latency),
  until: timeOrInfinity,
}

/**
 * Simulates a fixed number of users who wait for an answer before they send the next request. A slow server slows them down.
 * @public
 */
export async function closedLoop(
  env: Env,
  options: ClosedLoopOptions,
  ask: (user: number, n: number) => Promise<unknown>,
): Promise<void> {
  const { users, thinkTime, until = Infinity } = readOptions('closedLoop', options, CLOSED_LOOP_RULES)
  const think = every(thinkTime)
  const use = async (user: number): Promise<void> => {
    const random = env.random(`user ${user}`)
    for (let n = 0; ; n++) {
      await env.sleep(think(random))
      if (env.uptime() >= until) return
      await ask(user, n)
    }
  }
  await Promise.all(Array.from({ length: users }, (_, user) => use(user)))
}
