import { checkWholeNumber } from '../replicated-log/replicated-log.js'
import { type ZabOptions, type ZabSettings } from 'seedbed/protocols/zab'
import type * as rule from '../common/option-rules.js'
import { finiteInteger } from '../common/number-limits.js'
import { ZAB_RULES } from '../common/consensus-rules.js'
import { DataTree } from './data-tree.js'

/**
 * Options of `zookeeper`: those of ZAB, and the limits for session timeouts. By default `initLimit` is 10 and `syncLimit` is 5,
 * as in ZooKeeper's sample file, and a tick lasts 50 ms.
 * @public
 */
export interface ZooKeeperOptions extends Omit<ZabOptions, 'stateMachine'> {
  /** The shortest timeout of a session, in ticks. Default: 2. */
  readonly minSessionTicks?: number
  /** The longest timeout of a session, in ticks. Default: 20. */
  readonly maxSessionTicks?: number
  /** The number of members of the ensemble, if there are other servers too. Default: all servers. */
  readonly ensemble?: number
}

export const ZOOKEEPER_RULES: rule.OptionRules<ZooKeeperOptions> = {
  ...ZAB_RULES,
  minSessionTicks: finiteInteger(1),
  maxSessionTicks: finiteInteger(1),
  ensemble: finiteInteger(1),
}

/** Options with every default filled in. @internal */
export interface ZooKeeperSettings extends ZabSettings {
  readonly minSessionTicks: number
  readonly maxSessionTicks: number
  readonly ensemble?: number
}

/** Fills in the defaults of what ZAB does not know. @throws RangeError if options contradict each other. */
export function sessionSettings(
  options: ZooKeeperOptions,
): ZabOptions & Pick<ZooKeeperSettings, SessionOption> {
  const filled = {
    tickTime: 50,
    initLimit: 10,
    syncLimit: 5,
    minSessionTicks: 2,
    maxSessionTicks: 20,
    ...options,
  }
  checkWholeNumber('maxSessionTicks', filled.maxSessionTicks, filled.minSessionTicks)
  return { ...filled, stateMachine: () => new DataTree() }
}

type SessionOption = 'minSessionTicks' | 'maxSessionTicks' | 'ensemble'
