import { invalidValue, rejectUnknownFields } from '../input/index.js'
import { drawTwins } from './kinds/twins.js'
import type { Nemesis } from './nemesis.js'

/** Options of `twins`, which simulates Byzantine servers by running them twice. @public */
export interface TwinsOptions {
  /** The shortest and the longest time until the other servers are divided anew between a duplicated server's two instances, ms. */
  readonly every: readonly [least: number, most: number]
  /** The number of servers that get a second instance. Default: 1. */
  readonly most?: number
}

const TWINS_OPTION_KEYS: Record<keyof TwinsOptions, true> = { every: true, most: true }

/**
 * Creates a nemesis that gives some servers a twin for the whole run: a second instance with the same name. The other servers communicate
 * with one instance or with both, and this changes again and again. The fault model must name `twins`.
 *
 * @throws InputError for an unknown option or an invalid value
 *
 * @example
 * ```ts
 * import { nemesis, twins } from 'seedbed'
 * const faults = [nemesis({ only: ['loss', 'latency'] }), twins({ every: [50, 500] })]
 * ```
 * @public
 */
export function twins(options: TwinsOptions): Nemesis {
  rejectUnknownFields('twins', options, TWINS_OPTION_KEYS)
  const { every, most = 1 } = options
  const [least, longest] = Array.isArray(every) ? (every as readonly number[]) : []
  if (!(Number.isInteger(least) && least > 0 && Number.isInteger(longest) && longest >= least))
    throw invalidValue('twins.every', '[min, max] in whole milliseconds, such as [50, 500]', every)
  if (!(Number.isInteger(most) && most >= 0)) throw invalidValue('twins.most', 'a non-negative integer', most)
  // Do not set `Nemesis.mixes`, which allows copying faults between seeds' plans: that could duplicate more than `most` servers.
  return ({ random, servers, duration }) =>
    random
      .shuffle(servers)
      .slice(0, most)
      .flatMap((node) => drawTwins(random, { node, servers, at: 0, until: Math.floor(duration), every }))
      .sort((a, b) => a.at - b.at)
}
