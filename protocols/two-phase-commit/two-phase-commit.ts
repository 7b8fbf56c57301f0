import { type Env, type Process, type ProcessFactory } from 'seedbed'
import { Colocated, Records } from 'seedbed/protocols/atomic-commit'
import {
  TWO_PHASE_RULES,
  type TwoPhaseMessage,
  type TwoPhaseOptions,
  type TwoPhaseSettings,
  twoPhaseSettings,
} from './messages.js'
import { PresumedAbort, PresumedCommit, PresumedNothing } from './presumptions.js'
import { TwoPhaseCoordinator } from './coordinator.js'
import { HeuristicCoordinator } from './xa/heuristic-coordinator.js'
import { XaParticipant } from './xa/xa-participant.js'
import { TwoPhaseParticipant } from './participant.js'
import { allServers, readyFactory } from '../common/ready-factory.js'

/** The classes of two-phase commit. Subclasses can change a rule. @internal */
export interface TwoPhaseClasses {
  readonly coordinator?: new (env: Env<TwoPhaseMessage>, settings: TwoPhaseSettings) => TwoPhaseCoordinator
  readonly participant?: typeof TwoPhaseParticipant
}

/**
 * Makes the servers of two-phase commit: the first node coordinates, all others are participants. Progress needs all of them, so that
 * is the default `quorum` of the scenario.
 *
 * @throws InputError for options that cannot work
 *
 * @example
 * ```ts
 * import { Records } from 'seedbed/protocols/atomic-commit'
 * import { twoPhaseCommit } from 'seedbed/protocols/two-phase-commit'
 * const server = twoPhaseCommit({ resource: () => new Records({ a: 100 }) })
 * ```
 * @public
 */
export const twoPhaseCommit = readyFactory(
  'twoPhaseCommit',
  (options: TwoPhaseOptions, classes: TwoPhaseClasses = {}): ProcessFactory => {
    const settings = twoPhaseSettings(options)
    const { coordinator = coordinatorThat(settings), participant = participantThat(settings) } = classes
    return (env: Env<TwoPhaseMessage>): Process => {
      const takesPart = (): TwoPhaseParticipant => new participant(env, settings.resource(env.id), settings)
      if (env.id !== env.nodes('server')[0]) return takesPart()
      const coordinates = new coordinator(env, settings)
      return settings.colocated ? new Colocated(coordinates, takesPart()) : coordinates
    }
  },
  {
    usual: { resource: () => new Records() },
    classes: ['coordinator', 'participant'],
    options: TWO_PHASE_RULES,
    quorum: allServers,
  },
)

function participantThat({ heuristicAfter }: TwoPhaseSettings): typeof TwoPhaseParticipant {
  return heuristicAfter === null ? TwoPhaseParticipant : XaParticipant
}

function coordinatorThat({
  presumes,
  heuristicAfter,
}: TwoPhaseSettings): NonNullable<TwoPhaseClasses['coordinator']> {
  if (heuristicAfter !== null) return HeuristicCoordinator
  if (presumes === null) return TwoPhaseCoordinator
  return { nothing: PresumedNothing, abort: PresumedAbort, commit: PresumedCommit }[presumes]
}
