import type { NodeId } from 'seedbed'
import { positiveTime } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import type { SagaResource } from './resource.js'

/** The reaction of a saga to missing answers. Times in ms. @internal */
export interface SagaRecovery {
  /**
   * The fate of a saga if a step does not answer or the orchestrator has crashed. With `forward` the step is repeated until it
   * answers; with `backward` the saga is aborted if this is still possible. Default: `backward`.
   */
  readonly recovery?: 'forward' | 'backward'
  /** The time after which the outcome of a step counts as unknown. Default: 30. */
  readonly stepTimeout?: number
  /** The pause before a request is repeated. Default: 30. */
  readonly retry?: number
}

/** Options of `orchestratedSaga` and `choreographedSaga`. @public */
export interface SagaOptions extends SagaRecovery {
  /** Returns the resource of each participant. */
  readonly resource: (node: NodeId) => SagaResource
}

export const SAGA_RULES: rule.OptionRules<SagaOptions> = {
  resource: rule.required(rule.creatorOf('resource')),
  recovery: rule.oneOf('forward', 'backward'),
  stepTimeout: positiveTime,
  retry: positiveTime,
}

/** Options of an orchestrator with all defaults filled in. @internal */
export type SagaSettings = Required<SagaRecovery>

/**
 * Returns the options with their defaults.
 *
 * @throws RangeError when an option is invalid
 *
 * @example
 * ```ts
 * import { sagaSettings } from './options.js'
 * sagaSettings({ retry: 10 }) // => { recovery: 'backward', stepTimeout: 30, retry: 10 }
 * ```
 * @internal
 */
export function sagaSettings(options: SagaRecovery = {}): SagaSettings {
  const { recovery = 'backward', stepTimeout = 30, retry = 30 } = options
  for (const [name, ms] of Object.entries({ stepTimeout, retry }))
    if (!(ms > 0 && ms < Infinity))
      throw new RangeError(`${name} is ${ms}; it must be a number of ms above 0`)
  if (!['forward', 'backward'].includes(recovery))
    throw new RangeError(`recovery is ${recovery}; it must be forward or backward`)
  return { recovery, stepTimeout, retry }
}
