import type { Env, NodeId } from 'seedbed'
import { ResourceManager, type Branch, type Prepare, type Vote } from 'seedbed/protocols/atomic-commit'
import { LOWEST } from '../paxos/messages.js'
import {
  acceptorsOf,
  type ConsensusMessage,
  type PaxosCommitMessage,
  type PaxosCommitSettings,
} from './messages.js'

/**
 * A participant of Paxos Commit. It proposes its own vote in ballot 0 of its own instance, to F+1 acceptors first, and
 * to all if no decision arrives.
 * @public
 */
export class PaxosCommitParticipant extends ResourceManager<ConsensusMessage> {
  protected readonly acceptors: readonly NodeId[]
  private readonly f: number

  constructor(env: Env<PaxosCommitMessage>, settings: PaxosCommitSettings) {
    super(env, settings.resource(env.id), settings)
    this.acceptors = acceptorsOf(env.nodes('server'), settings)
    this.f = settings.f
  }

  protected handle(message: ConsensusMessage, _from: NodeId): void {
    if (message.type === 'decision') this.decide(message.transaction, message.outcome)
  }

  /**
   * Does nothing for an unknown branch. This participant may have voted read-only before a restart, which is not in its
   * log, and ballot 0 allows only one proposal. The leader of another ballot will choose abort, unless an acceptor
   * knows the vote.
   */
  protected override prepareUnknown(_prepare: Prepare, _from: NodeId): void {}

  protected castVote(prepare: Prepare, vote: Vote): void {
    this.propose(prepare, vote, this.acceptors.slice(0, this.f + 1))
  }

  protected propose({ transaction, participants }: Prepare, vote: Vote, to: readonly NodeId[]): void {
    const result = this.branches.get(transaction)?.result ?? null
    const choices = { [this.env.id]: { vote, result } }
    for (const acceptor of to)
      this.env.send(acceptor, { type: 'phase2a', transaction, participants, ballot: LOWEST, choices })
  }

  /**
   * Repeats the vote to all acceptors. Those that know the decision answer, and the others learn of the transaction.
   */
  protected inDoubt(branch: Branch): void {
    this.env.note('in-doubt', { transaction: branch.transaction })
    // The participant may have crashed after it had logged its vote, but before it had sent it.
    this.env.note('voted', { transaction: branch.transaction, vote: 'yes' })
    this.propose(branch.prepare!, 'yes', this.acceptors)
    this.awaitDecision(branch)
  }
}
