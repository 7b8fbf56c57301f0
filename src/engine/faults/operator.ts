import { invalidValue, rejectUnknownFields } from '../input/index.js'
import type { Fault } from './fault.js'
import { resolveFaultNodes } from './named-nodes.js'
import type { Nemesis, NemesisSite } from './nemesis.js'

/** An admin command, such as `repair`, that a simulated operator sends to a node. @public */
export interface Command {
  /** The id of the receiving node, or a group name to send the command to every node of that group. */
  readonly node: string
  readonly command: string
  /** The command's argument, as plain data. */
  readonly given?: unknown
}

/** Options of `operator`. @public */
export interface OperatorOptions {
  /** The shortest and the longest time between two commands, ms. */
  readonly every: readonly [least: number, most: number]
  /** Returns the next admin command. Use `site.random` for random choices. */
  readonly gives: (site: NemesisSite) => Command
}

const OPERATOR_OPTION_KEYS: Record<keyof OperatorOptions, true> = { every: true, gives: true }

/**
 * Creates an operator that gives commands to servers at random times. The plan lists them together with the faults: they can be written by
 * hand, and shrinking removes those that a failure does not need.
 *
 * @throws InputError for an unknown option or an invalid value
 *
 * @example
 * ```ts
 * import { nemesis, operator } from 'seedbed'
 * const faults = [
 *   nemesis(),
 *   operator({ every: [500, 2_000], gives: ({ random, servers }) => ({ node: random.pick(servers), command: 'repair' }) }),
 * ]
 * ```
 * @public
 */
export function operator(options: OperatorOptions): Nemesis {
  rejectUnknownFields('operator', options, OPERATOR_OPTION_KEYS)
  const { every, gives } = options
  const [least, most] = Array.isArray(every) ? (every as readonly number[]) : []
  if (!(least > 0 && most >= least))
    throw invalidValue('operator.every', '[min, max] in milliseconds, such as [500, 2000]', every)
  const draw: Nemesis = (site) => {
    const { random, duration } = site
    const commands: Fault[] = []
    for (let at = random.between(least, most); at < duration; at += random.between(least, most))
      commands.push({ at: Math.round(at), fault: 'operate', ...gives(site) })
    return resolveFaultNodes(commands, site)
  }
  return Object.assign(draw, { mixes: true, choosesNodes: true })
}
