import type { NodeId } from 'seedbed'
import { positiveTime } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { type TccResource } from './resource.js'

/** The timeouts of a coordinator, ms. @internal */
export interface TccPatience {
  /** The time after which a Try without an answer counts as refused. Default: 60. */
  readonly tryTimeout?: number
  /** The timeout for the answer to a Confirm or Cancel. Default: 60. */
  readonly callTimeout?: number
  /** The pause before a request is repeated. Default: 40. */
  readonly retry?: number
}

/** Options of `tcc`. @public */
export interface TccOptions extends TccPatience {
  /** Returns the resource of each participant. */
  readonly resource: (node: NodeId) => TccResource
}

export const TCC_RULES: rule.OptionRules<TccOptions> = {
  resource: rule.required(rule.creatorOf('resource')),
  tryTimeout: positiveTime,
  callTimeout: positiveTime,
  retry: positiveTime,
}

/** Options of a coordinator with all defaults filled in. @internal */
export type TccSettings = Required<TccPatience>

/**
 * Returns the options with their defaults.
 *
 * @throws RangeError when an option is invalid
 *
 * @example
 * ```ts
 * import { tccSettings } from './options.js'
 * tccSettings({ retry: 10 }) // => { tryTimeout: 60, callTimeout: 60, retry: 10 }
 * ```
 * @internal
 */
export function tccSettings({
  tryTimeout = 60,
  callTimeout = 60,
  retry = 40,
}: TccPatience = {}): TccSettings {
  const filled = { tryTimeout, callTimeout, retry }
  for (const [name, ms] of Object.entries(filled))
    if (!(ms > 0 && ms < Infinity))
      throw new RangeError(`${name} is ${ms}; it must be a number of ms above 0`)
  return filled
}
