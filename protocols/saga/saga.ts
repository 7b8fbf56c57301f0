import type { Env, Process, Makes, ProcessFactory } from 'seedbed'
import { allServers, readyFactory } from '../common/ready-factory.js'
import { ChoreographedParticipant } from './choreography.js'
import { SagaOrchestrator } from './orchestrator.js'
import { OrchestratedParticipant } from './participant.js'
import { SAGA_RULES, sagaSettings, type SagaOptions } from './options.js'
import { units } from './resource.js'

/** The classes of orchestrated sagas. A mutant replaces one with a subclass. @internal */
export interface OrchestratedClasses {
  readonly orchestrator?: typeof SagaOrchestrator
  readonly participant?: typeof OrchestratedParticipant
}

/**
 * Creates the servers of orchestrated sagas. The first node is the orchestrator, all others are participants.
 *
 * @throws InputError when an option is invalid
 *
 * @example
 * ```ts
 * import { orchestratedSaga, units } from 'seedbed/protocols/saga'
 * const server = orchestratedSaga({ resource: () => units(20), recovery: 'forward' })
 * ```
 * @public
 */
export const orchestratedSaga = readyFactory(
  'orchestratedSaga',
  (options: SagaOptions, classes: OrchestratedClasses = {}): ProcessFactory => {
    const settings = sagaSettings(options)
    const { orchestrator = SagaOrchestrator, participant = OrchestratedParticipant } = classes
    return (env: Env): Process =>
      env.id === env.nodes('server')[0]
        ? new orchestrator(env as Env<never>, settings)
        : new participant(env, options.resource(env.id))
  },
  {
    options: SAGA_RULES,
    quorum: allServers,
    usual: { resource: () => units(60) },
    classes: ['orchestrator', 'participant'],
  },
)

/**
 * Creates the servers of choreographed sagas. All nodes are participants.
 *
 * @throws InputError when an option is invalid
 *
 * @example
 * ```ts
 * import { choreographedSaga, units } from 'seedbed/protocols/saga'
 * const server = choreographedSaga({ resource: () => units(20) })
 * ```
 * @public
 */
export const choreographedSaga = readyFactory(
  'choreographedSaga',
  (
    options: SagaOptions,
    participant: typeof ChoreographedParticipant = ChoreographedParticipant,
  ): ProcessFactory & Makes<ChoreographedParticipant> => {
    const settings = sagaSettings(options)
    return (env: Env): Process => new participant(env, options.resource(env.id), settings)
  },
  { options: SAGA_RULES, quorum: allServers, usual: { resource: () => units(60) } },
)
