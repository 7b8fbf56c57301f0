import type { Env, Process, ProcessFactory } from 'seedbed'
import { allServers, readyFactory } from '../common/ready-factory.js'
import { stock } from './resource.js'
import { TccCoordinator } from './coordinator.js'
import type { TccMessage } from './messages.js'
import { TccParticipant } from './participant.js'
import { TCC_RULES, type TccOptions, tccSettings } from './options.js'

/** The classes of TCC. A mutant replaces one with a subclass. @internal */
export interface TccClasses {
  readonly coordinator?: typeof TccCoordinator
  readonly participant?: typeof TccParticipant
}

/**
 * Creates the servers of TCC. The first node is the coordinator, all others are participants.
 *
 * @throws InputError when an option is invalid
 *
 * @example
 * ```ts
 * import { stock, tcc } from 'seedbed/protocols/tcc'
 * const server = tcc({ resource: () => stock(20) })
 * ```
 * @public
 */
export const tcc = readyFactory(
  'tcc',
  (options: TccOptions, classes: TccClasses = {}): ProcessFactory => {
    const settings = tccSettings(options)
    const { coordinator = TccCoordinator, participant = TccParticipant } = classes
    return (env: Env<TccMessage>): Process =>
      env.id === env.nodes('server')[0]
        ? new coordinator(env, settings)
        : new participant(env, options.resource(env.id))
  },
  {
    options: TCC_RULES,
    quorum: allServers,
    usual: { resource: () => stock(40) },
    classes: ['coordinator', 'participant'],
  },
)
