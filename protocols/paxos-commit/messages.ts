import type { NodeId } from 'seedbed'
import type {
  Outcome,
  Resource,
  ResourceManagerSettings,
  TransactionManagerSettings,
  Vote,
  WorkMessage,
} from 'seedbed/protocols/atomic-commit'
import type { Ballot } from 'seedbed/protocols/paxos'
import type { Json } from 'seedbed/protocols/state-machines'
import * as rule from '../common/option-rules.js'
import { finiteInteger, intervalRange, positiveTime } from '../common/number-limits.js'

/** The value that is chosen for one participant: its vote, and the result of its work. @internal */
export interface Choice {
  readonly vote: Vote
  readonly result: Json
}

/** The choices by participant. @internal */
export type Choices = Readonly<Record<NodeId, Choice>>

/** The vote that an acceptor has accepted for one participant. @internal */
export interface Acceptance {
  readonly ballot: Ballot
  readonly choice: Choice
}

interface About {
  readonly transaction: string
  /** All participants. There is one instance of Paxos for each. */
  readonly participants: readonly NodeId[]
}

/** Phase 1a, for all instances of a transaction at once. @internal */
export interface Phase1a extends About {
  readonly type: 'phase1a'
  readonly ballot: Ballot
}

/** Phase 1b. @internal */
export interface Phase1b extends About {
  readonly type: 'phase1b'
  readonly ballot: Ballot
  readonly accepted: Readonly<Record<NodeId, Acceptance>>
}

/**
 * Phase 2a: in ballot 0, the proposal of a participant for its own instance; in later ballots, the proposal of a leader
 * for all instances.
 * @internal
 */
export interface Phase2a extends About {
  readonly type: 'phase2a'
  readonly ballot: Ballot
  readonly choices: Choices
}

/** Phase 2b, for all instances at once. @internal */
export interface Phase2b extends About {
  readonly type: 'phase2b'
  readonly ballot: Ballot
  readonly choices: Choices
}

/** Reports that the acceptor has promised a higher ballot. @internal */
export interface Refused extends About {
  readonly type: 'refused'
  readonly promised: Ballot
}

/** The outcome of a transaction. @internal */
export interface DecisionMessage {
  readonly type: 'decision'
  readonly transaction: string
  readonly outcome: Outcome
}

/** @internal */
export type ConsensusMessage = Phase1a | Phase1b | Phase2a | Phase2b | Refused | DecisionMessage

/** All messages of Paxos Commit. @internal */
export type PaxosCommitMessage = ConsensusMessage | WorkMessage

/** Options of `paxosCommit`. Times in ms. @public */
export interface PaxosCommitOptions<R extends Resource = Resource>
  extends Partial<ResourceManagerSettings>, Partial<TransactionManagerSettings> {
  /** Creates the resource of a participant, at each start. */
  readonly resource: (node: NodeId) => R
  /** The number of acceptors that may fail. The first 2F+1 nodes are acceptors, and the first one leads. Default: 1. */
  readonly f?: number
  /**
   * The range from which an acceptor draws the time that it waits for a decision before it begins a ballot. Default:
   * 150 to 400.
   */
  readonly takeover?: readonly [min: number, max: number]
  /** The number of acceptors, from the first on, that answer clients and begin transactions. Default: 1. */
  readonly coordinators?: number
}

export const PAXOS_COMMIT_RULES: rule.OptionRules<PaxosCommitOptions> = {
  resource: rule.required(rule.creatorOf('resource')),
  workTimeout: positiveTime,
  inquiry: positiveTime,
  patience: positiveTime,
  initiator: rule.oneOf('coordinator', 'participant'),
  f: finiteInteger(0),
  takeover: intervalRange,
  coordinators: finiteInteger(1),
}

/** Options with every default filled in. @internal */
export type PaxosCommitSettings = Required<PaxosCommitOptions>

/** Fills in the defaults. @throws RangeError when an option makes no sense. */
export function paxosCommitSettings(options: PaxosCommitOptions): PaxosCommitSettings {
  const filled: PaxosCommitSettings = {
    workTimeout: 100,
    inquiry: 80,
    patience: 120,
    initiator: 'coordinator',
    f: 1,
    takeover: [150, 400],
    coordinators: 1,
    ...options,
  }
  const { f, coordinators } = filled
  const acceptors = 2 * f + 1
  if (coordinators > acceptors)
    throw new RangeError(
      `coordinators is ${coordinators}; it must be a whole number from 1 to ${acceptors}, the number of acceptors`,
    )
  return filled
}

/** Returns the acceptors. */
export function acceptorsOf(
  servers: readonly NodeId[],
  { f }: Pick<PaxosCommitSettings, 'f'>,
): readonly NodeId[] {
  return servers.slice(0, 2 * f + 1)
}
