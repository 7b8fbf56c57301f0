import type { Env, NodeId } from 'seedbed'
import {
  type BranchWork,
  type Outcome,
  type Transaction,
  TransactionManager,
} from 'seedbed/protocols/atomic-commit'
import { participantsOf } from '../atomic-commit/transaction-manager.js'
import { ABORTED, type Attempt, CommitAcceptor, type Instances, outcomeOf } from './acceptor.js'
import type {
  Acceptance,
  Choice,
  Choices,
  ConsensusMessage,
  PaxosCommitMessage,
  PaxosCommitSettings,
  Phase1a,
  Phase1b,
  Phase2b,
} from './messages.js'
import { compareBallots } from 'seedbed/protocols/paxos'

/**
 * An acceptor that also answers clients: the first one, or more of them with `coordinators`. It need not remember
 * transactions, because the acceptors do.
 * @public
 */
export class PaxosCommitCoordinator
  extends TransactionManager<ConsensusMessage, never>
  implements DecisionListener
{
  constructor(
    env: Env<PaxosCommitMessage>,
    settings: PaxosCommitSettings,
    readonly leader: CommitLeader,
  ) {
    super(env, settings)
    leader.listener = this
  }

  get instances(): ReadonlyMap<string, Instances> {
    return this.leader.instances
  }

  override start(): void {
    super.start()
    this.leader.start()
  }

  override timeout(name: string): void {
    if (name.startsWith('transaction/')) super.timeout(name)
    else this.leader.timeout(name)
  }

  protected handle(message: ConsensusMessage, from: NodeId): void {
    this.leader.receive(message, from)
    if (message.type === 'phase2a') this.begunBy(message.transaction, message.choices, from)
  }

  /** Handles the vote of the participant that works last, which it sends without being asked. */
  private begunBy(id: string, choices: Choices, from: NodeId): void {
    const transaction = this.transactions.get(id)
    const choice = choices[from] as Choices[string] | undefined
    if (transaction?.status !== 'working' || choice === undefined) return
    transaction.votes.set(from, choice.vote)
    this.worked(transaction, from, '', choice.result)
  }

  protected beginCommit(transaction: Transaction): void {
    for (const participant of participantsOf(transaction))
      if (!transaction.votes.has(participant)) this.sendPrepare(transaction, participant)
  }

  /** Aborts a transaction for which no votes were requested, so that no participant can commit. */
  protected abort(transaction: Transaction): void {
    this.ended(transaction, 'abort')
    for (const participant of participantsOf(transaction))
      this.env.send(participant, { type: 'decision', transaction: transaction.id, outcome: 'abort' })
  }

  /** Handles a timeout. After votes were requested, only a ballot can decide. */
  protected override waited(transaction: Transaction): void {
    if (transaction.outcome !== null) return
    if (transaction.status === 'working') this.abort(transaction)
    else this.leader.attempt(this.leader.about(transaction.id, participantsOf(transaction)))
  }

  known(id: string, outcome: Outcome, choices: Choices): void {
    const transaction = this.transactions.get(id)
    if (transaction === undefined || transaction.outcome !== null) return
    for (const [participant, { result }] of Object.entries(choices)) transaction.results[participant] = result
    this.ended(transaction, outcome)
  }

  private ended(transaction: Transaction, outcome: Outcome): void {
    this.decided(transaction, outcome)
    this.answer(transaction)
  }

  /**
   * Handles a request for an unknown transaction, after a restart or instead of another coordinator. The acceptors know
   * the outcome or decide it, unless the other coordinator does so first.
   */
  protected override answerForgotten(id: string, client: NodeId, branches: readonly BranchWork[]): void {
    const transaction = this.newTransaction(id, branches, client)
    transaction.status = 'preparing'
    const instances = this.leader.about(id, participantsOf(transaction))
    if (instances.outcome === null)
      return this.isOwn(id) ? this.leader.attempt(instances) : this.leader.hearOf(instances)
    transaction.outcome = instances.outcome
    this.answer(transaction)
  }

  private isOwn(id: string): boolean {
    return id.startsWith(`${this.env.id}.`)
  }

  protected redo(): void {}
}

/** A listener for the outcomes of transactions. @internal */
export interface DecisionListener {
  known(transaction: string, outcome: Outcome, choices: Choices): void
}

/**
 * An acceptor that can lead: the first one in ballot 0, in which participants propose their own votes; any other one in
 * its own ballot if no decision arrives. For a participant without an accepted vote, it chooses abort.
 * @public
 */
export class CommitLeader extends CommitAcceptor {
  /** Receives every decision, if it is set. */
  listener: DecisionListener | null = null

  receive(message: ConsensusMessage, from: NodeId): void {
    switch (message.type) {
      case 'phase1a':
        return this.handlePhase1a(message, from)
      case 'phase1b':
        return this.handlePhase1b(message, from)
      case 'phase2a':
        return this.handlePhase2a(message, from)
      case 'phase2b':
        return this.handlePhase2b(message, from)
      case 'refused':
        return this.handleRefused(message.transaction, message.promised.round)
      case 'decision':
        return this.learn(message.transaction, message.outcome)
    }
  }

  timeout(name: string): void {
    const [timer, transaction] = name.split('/') as [string, string]
    const instances = this.instances.get(transaction)
    if (instances === undefined) return
    if (timer === 'told') this.tellAcceptors(instances)
    else if (instances.outcome === null) this.attempt(instances)
  }

  /**
   * Begins a ballot, and another one if it fails. This acceptor's own promise is on disk before it asks the others.
   * Otherwise, it could begin the same ballot again after a restart, and old answers would count.
   */
  attempt(instances: Instances): void {
    const { transaction, participants, promised, heardRound } = instances
    const ballot = { round: Math.max(promised.round, heardRound) + 1, node: this.env.id }
    instances.attempt = { ballot, promises: new Map(), acceptances: new Set(), choices: null }
    instances.attempts++
    this.env.note('ballot', { transaction })
    this.awaitDecision(instances)
    const asking: Phase1a = { type: 'phase1a', transaction, participants, ballot }
    this.handlePhase1a(asking, this.env.id)
    for (const acceptor of this.acceptors) if (acceptor !== this.env.id) this.env.send(acceptor, asking)
  }

  protected override awaitDecision(instances: Instances): void {
    const { transaction, attempts } = instances
    instances.waiting = true
    const [min, max] = this.settings.takeover
    const ms = this.env.random('takeover').between(min, max) * Math.min(2 ** attempts, 8)
    this.env.setTimer(`takeover/${transaction}`, ms)
  }

  protected handlePhase1b({ transaction, ballot, accepted }: Phase1b, from: NodeId): void {
    const instances = this.instances.get(transaction)
    const attempt = instances?.attempt
    if (instances?.outcome !== null || !attempt || compareBallots(attempt.ballot, ballot) !== 0) return
    attempt.promises.set(from, accepted)
    if (attempt.choices === null && attempt.promises.size >= this.quorum) this.propose(instances, attempt)
  }

  /** Phase 2a: proposes the votes that may have been chosen, and abort for all others. */
  private propose({ transaction, participants }: Instances, attempt: Attempt): void {
    const { ballot } = attempt
    const choices = Object.fromEntries(participants.map((id) => [id, this.choose(id, attempt)]))
    attempt.choices = choices
    for (const acceptor of this.acceptors)
      this.env.send(acceptor, { type: 'phase2a', transaction, participants, ballot, choices })
  }

  protected choose(participant: NodeId, { promises }: Attempt): Choice {
    let highest: Acceptance | undefined
    for (const accepted of promises.values()) {
      const found = accepted[participant] as Acceptance | undefined
      if (found !== undefined && (highest === undefined || compareBallots(found.ballot, highest.ballot) > 0))
        highest = found
    }
    return highest?.choice ?? this.chooseFree()
  }

  /** Returns the choice for a participant that no acceptor knows to have voted. From now on, it cannot vote. */
  protected chooseFree(): Choice {
    return ABORTED
  }

  protected handlePhase2b({ transaction, participants, ballot, choices }: Phase2b, from: NodeId): void {
    const instances = this.instancesOf(transaction, participants)
    if (instances.outcome !== null) return
    if (ballot.round === 0) return this.countBallotZero(instances, choices, from)
    const { attempt } = instances
    if (!attempt || compareBallots(attempt.ballot, ballot) !== 0) return
    attempt.acceptances.add(from)
    if (attempt.acceptances.size >= this.quorum) this.chosen(instances, choices)
  }

  private countBallotZero(instances: Instances, choices: Choices, from: NodeId): void {
    const { participants, reported } = instances
    reported.set(from, choices)
    const chosen: Record<NodeId, Choice> = {}
    for (const participant of participants) {
      const accepted = [...reported.values()].flatMap((known) => known[participant] ?? [])
      if (accepted.length >= this.quorum) chosen[participant] = accepted[0]
    }
    const whole = Object.keys(chosen).length === participants.length
    if (whole || Object.values(chosen).some(({ vote }) => vote === 'no')) this.chosen(instances, chosen)
  }

  /** Handles a decision: a majority has accepted it. */
  private chosen(instances: Instances, choices: Choices): void {
    const { transaction, participants } = instances
    const outcome = outcomeOf(participants, choices)
    this.env.note('decided', { transaction, outcome })
    this.conclude(instances, outcome, choices)
    for (const participant of participants)
      if ((choices[participant] as Choice | undefined)?.vote !== 'read-only')
        this.tellDecision(instances, participant)
    this.env.setTimer(`told/${transaction}`, TELL_AFTER)
  }

  protected conclude(instances: Instances, outcome: Outcome, choices: Choices): void {
    const { transaction } = instances
    instances.outcome = outcome
    // This record only saves time, because the acceptances determine the outcome.
    if (instances.accepted.size > 0) this.log.write({ type: 'decided', transaction, outcome })
    this.env.cancelTimer(`takeover/${transaction}`)
    this.listener?.known(transaction, outcome, choices)
  }

  /** Sends the decision to the other acceptors, so that they need not find it out. */
  private tellAcceptors(instances: Instances): void {
    for (const acceptor of this.acceptors)
      if (acceptor !== this.env.id) this.tellDecision(instances, acceptor)
  }

  private learn(transaction: string, outcome: Outcome): void {
    const instances = this.instances.get(transaction)
    if (instances?.outcome === null)
      this.conclude(instances, outcome, Object.fromEntries(instances.collected))
  }

  private handleRefused(transaction: string, round: number): void {
    const instances = this.instances.get(transaction)
    if (instances !== undefined) instances.heardRound = Math.max(instances.heardRound, round)
  }
}

/** The delay before the acceptors get the decision, ms. No client waits for it. */
const TELL_AFTER = 50
