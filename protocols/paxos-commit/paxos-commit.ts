import type { Env, Process } from 'seedbed'
import { Records, type Resource } from 'seedbed/protocols/atomic-commit'
import { allServers, readyFactory } from '../common/ready-factory.js'
import { CommitLeader, PaxosCommitCoordinator } from './coordinator.js'
import {
  acceptorsOf,
  type PaxosCommitMessage,
  type PaxosCommitOptions,
  paxosCommitSettings,
  PAXOS_COMMIT_RULES,
} from './messages.js'
import { PaxosCommitParticipant } from './participant.js'
import type { CommitServers } from '../common/role-servers.js'

/** The classes of Paxos Commit. Subclasses can change a rule. @internal */
export interface PaxosCommitClasses {
  readonly leader?: typeof CommitLeader
  readonly coordinator?: typeof PaxosCommitCoordinator
  readonly participant?: typeof PaxosCommitParticipant
}

/**
 * Makes the servers of Paxos Commit. The first 2F+1 nodes are acceptors, and the first of them (or `coordinators` of
 * them) also answers clients. All others are participants.
 *
 * @throws InputError for invalid options
 *
 * @example
 * ```ts
 * import { Records } from 'seedbed/protocols/atomic-commit'
 * import { paxosCommit } from 'seedbed/protocols/paxos-commit'
 * const server = paxosCommit({ resource: () => new Records({ a: 100 }), f: 1 })
 * ```
 * @public
 */
export const paxosCommit = readyFactory(
  'paxosCommit',
  <R extends Resource = Resource, Classes = unknown>(
    options: PaxosCommitOptions<R>,
    classes?: Classes & PaxosCommitClasses,
  ): CommitServers<CommitLeader | PaxosCommitCoordinator | PaxosCommitParticipant, Classes, R> => {
    const settings = paxosCommitSettings(options)
    const {
      leader = CommitLeader,
      coordinator = PaxosCommitCoordinator,
      participant = PaxosCommitParticipant,
    }: PaxosCommitClasses = classes ?? {}
    return (env: Env<PaxosCommitMessage>): Process => {
      const acceptors = acceptorsOf(env.nodes('server'), settings)
      if (!acceptors.includes(env.id)) return new participant(env, settings)
      const leads = new leader(env, settings)
      const answers = acceptors.indexOf(env.id) < settings.coordinators
      return answers ? new coordinator(env, settings, leads) : leads
    }
  },
  {
    options: PAXOS_COMMIT_RULES,
    quorum: allServers,
    usual: { resource: () => new Records() },
    classes: ['leader', 'coordinator', 'participant'],
  },
)
