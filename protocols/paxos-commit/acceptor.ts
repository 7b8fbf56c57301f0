import type { Env, NodeId, Process } from 'seedbed'
import type { Outcome } from 'seedbed/protocols/atomic-commit'
import { WriteAheadLog } from '../atomic-commit/write-ahead-log.js'
import { type Ballot, compareBallots } from 'seedbed/protocols/paxos'
import { LOWEST } from '../paxos/messages.js'
import {
  type Acceptance,
  acceptorsOf,
  type Choice,
  type Choices,
  type ConsensusMessage,
  type PaxosCommitSettings,
  type Phase1a,
  type Phase2a,
} from './messages.js'

/** A ballot of a leader. @internal */
export interface Attempt {
  readonly ballot: Ballot
  readonly promises: Map<NodeId, Readonly<Record<NodeId, Acceptance>>>
  readonly acceptances: Set<NodeId>
  /** The proposed votes. */
  choices: Choices | null
}

/**
 * The instances of Paxos for one transaction, one for each participant, as one acceptor sees them. They share their
 * ballots.
 * @internal
 */
export interface Instances {
  readonly transaction: string
  readonly participants: readonly NodeId[]
  promised: Ballot
  readonly accepted: Map<NodeId, Acceptance>
  /** The votes received in ballot 0. They are accepted when they are complete. */
  readonly collected: Map<NodeId, Choice>
  /** As leader: the votes that each acceptor has accepted in ballot 0. */
  readonly reported: Map<NodeId, Choices>
  attempt: Attempt | null
  attempts: number
  /** Whether a timer runs, after which this acceptor begins a ballot. */
  waiting: boolean
  /** The highest round in refusals. */
  heardRound: number
  outcome: Outcome | null
}

/** A record in an acceptor's log. @internal */
export type AcceptorRecord =
  | {
      readonly type: 'promised'
      readonly transaction: string
      readonly participants: readonly NodeId[]
      readonly ballot: Ballot
    }
  | {
      readonly type: 'accepted'
      readonly transaction: string
      readonly participants: readonly NodeId[]
      readonly ballot: Ballot
      readonly choices: Choices
    }
  | { readonly type: 'decided'; readonly transaction: string; readonly outcome: Outcome }

/** Returns the initial state of a transaction. */
function newInstances(transaction: string, participants: readonly NodeId[]): Instances {
  return {
    transaction,
    participants,
    promised: LOWEST,
    accepted: new Map(),
    collected: new Map(),
    reported: new Map(),
    attempt: null,
    attempts: 0,
    waiting: false,
    heardRound: 0,
    outcome: null,
  }
}

/** The choice for a participant without a known vote: no. @internal */
export const ABORTED: Choice = Object.freeze({ vote: 'no', result: null })

/** Returns the outcome that follows from the votes. @internal */
export function outcomeOf(participants: readonly NodeId[], choices: Choices): Outcome {
  return participants.every((id) => (choices[id] ?? ABORTED).vote !== 'no') ? 'commit' : 'abort'
}

/**
 * An acceptor of Paxos Commit (J. Gray & L. Lamport, "Consensus on Transaction Commit", 2006, §4): an acceptor of Paxos
 * for all instances of a transaction at once. In ballot 0, it waits for the votes of all participants, or for a no, so
 * that it writes once and answers once.
 * @internal
 */
export abstract class CommitAcceptor implements Process<ConsensusMessage> {
  /** The instances by transaction. */
  readonly instances = new Map<string, Instances>()
  /** All acceptors. The first one leads ballot 0. */
  readonly acceptors: readonly NodeId[]
  /** The number of acceptors in a majority. */
  protected readonly quorum: number
  protected readonly log: WriteAheadLog<AcceptorRecord>

  constructor(
    protected readonly env: Env<ConsensusMessage>,
    protected readonly settings: PaxosCommitSettings,
  ) {
    this.acceptors = acceptorsOf(env.nodes('server'), settings)
    this.quorum = settings.f + 1
    this.log = new WriteAheadLog(env.disk, 'acceptor')
  }

  start(): void {
    this.log.open((record) => this.redo(record))
    for (const instances of this.instances.values())
      if (instances.outcome === null) this.awaitDecision(instances)
  }

  /** Handles the first message about a transaction. */
  hearOf(instances: Instances): void {
    if (!instances.waiting) this.awaitDecision(instances)
  }

  /** Waits for a decision, and takes over after a timeout. */
  protected abstract awaitDecision(instances: Instances): void

  protected handlePhase1a({ transaction, participants, ballot }: Phase1a, from: NodeId): void {
    const instances = this.instancesOf(transaction, participants)
    if (instances.outcome !== null) return this.tellDecision(instances, from)
    if (!this.mayPromise(instances, ballot)) return this.refuse(instances, from)
    this.promise(instances, ballot)
    const accepted = this.reportAccepted(instances)
    this.env.send(from, { type: 'phase1b', transaction, participants, ballot, accepted })
  }

  protected mayPromise({ promised }: Instances, ballot: Ballot): boolean {
    return compareBallots(ballot, promised) > 0
  }

  private promise(instances: Instances, ballot: Ballot): void {
    const { transaction, participants } = instances
    instances.promised = ballot
    this.persist({ type: 'promised', transaction, participants, ballot })
  }

  protected reportAccepted({ accepted }: Instances): Readonly<Record<NodeId, Acceptance>> {
    return Object.fromEntries(accepted)
  }

  protected handlePhase2a(message: Phase2a, from: NodeId): void {
    const { transaction, participants, ballot, choices } = message
    const instances = this.instancesOf(transaction, participants)
    if (instances.outcome !== null) return this.answerBelated(instances, choices, from)
    if (!this.mayAccept(instances, ballot)) return this.refuse(instances, from)
    if (ballot.round > 0) return this.accept(instances, ballot, choices)
    for (const [participant, choice] of Object.entries(choices)) instances.collected.set(participant, choice)
    this.hearOf(instances)
    if (this.isWhole(instances)) this.accept(instances, LOWEST, Object.fromEntries(instances.collected))
  }

  /** Answers a late message with the decision. A participant that has only read does not ask. */
  private answerBelated(instances: Instances, choices: Choices, from: NodeId): void {
    if ((choices[from] as Choice | undefined)?.vote !== 'read-only') this.tellDecision(instances, from)
  }

  protected mayAccept({ promised }: Instances, ballot: Ballot): boolean {
    return compareBallots(ballot, promised) >= 0
  }

  /** Returns whether the votes of ballot 0 are complete. */
  private isWhole({ participants, collected }: Instances): boolean {
    return collected.size === participants.length || [...collected.values()].some(({ vote }) => vote === 'no')
  }

  private accept(instances: Instances, ballot: Ballot, choices: Choices): void {
    const { transaction, participants, accepted } = instances
    const fresh = Object.entries(choices).filter(([id]) => !isOf(accepted.get(id)?.ballot, ballot))
    instances.promised = ballot
    for (const [participant, choice] of fresh) accepted.set(participant, { ballot, choice })
    if (fresh.length > 0) this.persist({ type: 'accepted', transaction, participants, ballot, choices })
    const leader = ballot.round === 0 ? this.acceptors[0] : ballot.node
    this.env.send(leader, { type: 'phase2b', transaction, participants, ballot, choices })
  }

  /** Writes a record to disk before any answer. */
  protected persist(record: AcceptorRecord): void {
    this.log.force(record)
  }

  private refuse({ transaction, participants, promised }: Instances, from: NodeId): void {
    if (this.acceptors.includes(from))
      this.env.send(from, { type: 'refused', transaction, participants, promised })
  }

  protected tellDecision({ transaction, outcome }: Instances, to: NodeId): void {
    this.env.send(to, { type: 'decision', transaction, outcome: outcome! })
  }

  /** Returns the instances of a transaction, and creates them if necessary. */
  about(transaction: string, participants: readonly NodeId[]): Instances {
    return this.instancesOf(transaction, participants)
  }

  protected instancesOf(transaction: string, participants: readonly NodeId[]): Instances {
    let instances = this.instances.get(transaction)
    if (instances === undefined)
      this.instances.set(transaction, (instances = newInstances(transaction, participants)))
    return instances
  }

  private redo(record: AcceptorRecord): void {
    if (record.type === 'decided') {
      this.instances.get(record.transaction)!.outcome = record.outcome
      return
    }
    const instances = this.instancesOf(record.transaction, record.participants)
    instances.promised = record.ballot
    if (record.type === 'accepted')
      for (const [participant, choice] of Object.entries(record.choices))
        instances.accepted.set(participant, { ballot: record.ballot, choice })
  }
}

const isOf = (one: Ballot | undefined, other: Ballot): boolean =>
  one !== undefined && compareBallots(one, other) === 0
