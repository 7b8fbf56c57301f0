import { invalidValue, rejectUnknownFields } from '../input/index.js'
import { drawTwins } from './kinds/twins.js'
import type { Nemesis } from './nemesis.js'

/** Options of `twins`. @public */
export interface TwinsOptions {
  /** The shortest and the longest time for which the other servers communicate with the same instances, ms. */
  readonly every: readonly [least: number, most: number]
  /** The number of servers with a twin. Default: 1. */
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
  // `mixes` is not set: copying these faults to the plan of another seed could give too many servers a twin.
  return ({ random, servers, duration }) =>
    random
      .shuffle(servers)
      .slice(0, most)
      .flatMap((node) => drawTwins(random, { node, servers, at: 0, until: Math.floor(duration), every }))
      .sort((a, b) => a.at - b.at)
}
