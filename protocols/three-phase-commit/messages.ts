import type {
  Resource,
  ResourceManagerSettings,
  TransactionManagerSettings,
} from 'seedbed/protocols/atomic-commit'
import type { BranchStatus } from '../atomic-commit/resource-manager.js'
import type { CommitMessage, TwoPhaseMessage } from 'seedbed/protocols/two-phase-commit'
import type { NodeId } from 'seedbed'
import { positiveTime } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'

/** Phase 2: reports that all participants have voted yes. @internal */
export interface Precommit {
  readonly type: 'precommit'
  readonly transaction: string
}

/** Acknowledges that all participants have voted yes. @internal */
export interface Precommitted {
  readonly type: 'precommitted'
  readonly transaction: string
}

/** Termination protocol: asks for the state of a transaction. @internal */
export interface StateRequest {
  readonly type: 'stateRequest'
  readonly transaction: string
  /** Whether the sender can end the transaction, so that others may wait for it. */
  readonly leads: boolean
}

/** The state of a transaction at a participant; at a coordinator, whether it is still active. @internal */
export type State = Exclude<BranchStatus, 'working'> | 'active' | 'unknown'

/** @internal */
export interface StateReport {
  readonly type: 'state'
  readonly transaction: string
  readonly state: State
  /** Whether the participant was down since its vote. Then it does not know the later decisions of the others. */
  readonly recovered: boolean
}

/** @internal */
export type ThirdPhaseMessage = Precommit | Precommitted | StateRequest | StateReport

/** All messages of three-phase commit. @public */
export type ThreePhaseMessage = ThirdPhaseMessage | CommitMessage | TwoPhaseMessage

/** Options of `threePhaseCommit`. Times in ms. All timeouts depend on the assumed bound for messages. @public */
export interface ThreePhaseOptions<R extends Resource = Resource>
  extends Partial<ResourceManagerSettings>, Partial<TransactionManagerSettings> {
  /** Creates the resource of a participant, at each start. */
  readonly resource: (node: NodeId) => R
  /**
   * The longest time that a message may take. A server that has not answered after two of them, and a little more,
   * counts as down. Default: 10.
   */
  readonly bound?: number
}

export const THREE_PHASE_RULES: rule.OptionRules<ThreePhaseOptions> = {
  resource: rule.required(rule.creatorOf('resource')),
  workTimeout: positiveTime,
  inquiry: positiveTime,
  patience: positiveTime,
  initiator: rule.oneOf('coordinator', 'participant'),
  bound: positiveTime,
}

/** Options with every default filled in. @internal */
export type ThreePhaseSettings = Required<ThreePhaseOptions>

/** Fills in the defaults. */
export function threePhaseSettings(options: ThreePhaseOptions): ThreePhaseSettings {
  const { bound = 10 } = options
  return {
    workTimeout: 12 * bound,
    // Longer than a running coordinator can be silent, while it waits for votes and then for acknowledgements.
    inquiry: 12 * bound,
    patience: 6 * bound,
    initiator: 'coordinator',
    bound,
    ...options,
  }
}

/** Returns how long to wait for an answer. */
export function roundTrip({ bound }: Pick<ThreePhaseSettings, 'bound'>): number {
  return 2.5 * bound
}
