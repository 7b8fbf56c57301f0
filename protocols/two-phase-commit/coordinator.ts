import type { NodeId } from 'seedbed'
import {
  TransactionManager,
  type Outcome,
  type Transaction,
  type Work,
} from 'seedbed/protocols/atomic-commit'
import { participantsOf } from '../atomic-commit/transaction-manager.js'
import type { CommitMessage, CoordinatorRecord, VoteMessage } from './messages.js'
import { isSimulated, unsupportedOperation } from '../common/operations.js'

/**
 * The coordinator of two-phase commit (J. Gray & L. Lamport, "Consensus on Transaction Commit", 2006, §3). It asks all
 * participants to prepare, and commits when all of them have. For each transaction it forces one record to disk, the
 * decision to commit. It never forgets a commit, so participants need not acknowledge decisions.
 * @public
 */
export class TwoPhaseCoordinator extends TransactionManager<CommitMessage, CoordinatorRecord> {
  protected handle(message: CommitMessage, from: NodeId): void {
    if (message.type === 'vote') this.handleVote(message, from)
    else if (message.type === 'inquiry') this.handleInquiry(message.transaction, from)
    else if (from === this.env.id && isSimulated(this.env)) rejectOwnWork(message, from)
  }

  protected beginCommit(transaction: Transaction): void {
    for (const participant of participantsOf(transaction))
      if (!transaction.votes.has(participant)) this.sendPrepare(transaction, participant)
    this.considerCommit(transaction)
  }

  protected handleVote({ transaction: id, branch, vote, result }: VoteMessage, from: NodeId): void {
    const transaction = this.transactions.get(id)
    if (transaction === undefined || transaction.status === 'ended') return
    transaction.votes.set(from, vote)
    if (vote === 'no') this.abort(transaction)
    else if (transaction.status === 'working') this.worked(transaction, from, branch, result)
    else this.considerCommit(transaction)
  }

  private considerCommit(transaction: Transaction): void {
    if (transaction.status === 'preparing' && this.mayCommit(transaction)) this.commit(transaction)
  }

  /** Returns whether all participants have voted. A no vote has already aborted the transaction. */
  protected mayCommit({ branches, votes }: Transaction): boolean {
    return votes.size === branches.length
  }

  protected commit(transaction: Transaction): void {
    this.forceDecision(transaction)
    this.conclude(transaction, 'commit')
  }

  /** Aborts a transaction. It writes no record, because a transaction without a record was not committed. */
  protected abort(transaction: Transaction): void {
    this.conclude(transaction, 'abort')
  }

  /** Writes the decision to disk before any message contains it. */
  protected forceDecision(transaction: Transaction): void {
    this.log.force(this.committed(transaction))
  }

  protected committed(transaction: Transaction): CoordinatorRecord {
    const { id, results } = transaction
    return { type: 'committed', transaction: id, participants: toBeTold(transaction), results }
  }

  private conclude(transaction: Transaction, outcome: Outcome): void {
    this.decided(transaction, outcome)
    this.announce(transaction)
    this.answer(transaction)
  }

  /** Phase 2: sends the decision to the participants. */
  protected announce(transaction: Transaction): void {
    for (const participant of toBeTold(transaction)) this.sendDecision(transaction, participant)
  }

  protected sendDecision({ id, outcome }: Transaction, participant: NodeId): void {
    this.env.send(participant, { type: 'decision', transaction: id, outcome: outcome! })
  }

  protected handleInquiry(id: string, from: NodeId): void {
    const transaction = this.transactions.get(id)
    if (transaction === undefined) this.answerUnknown(id, from)
    else if (transaction.outcome !== null) this.sendDecision(transaction, from)
  }

  /**
   * Responds to an inquiry about an unknown transaction with abort. The coordinator had not committed it before a crash,
   * and never will.
   */
  protected answerUnknown(transaction: string, from: NodeId): void {
    this.env.note('asked-of-unknown', { transaction })
    this.env.send(from, { type: 'decision', transaction, outcome: 'abort' })
  }

  protected redo(record: CoordinatorRecord): void {
    if (record.type !== 'committed') return
    const transaction = this.redone(record.transaction, record.participants, 'commit')
    Object.assign(transaction.results, record.results)
  }

  /** Restores a transaction from its records. */
  protected redone(id: string, participants: readonly NodeId[], outcome: Outcome): Transaction {
    const branches = participants.map((participant) => ({ participant, work: null }))
    const transaction = this.newTransaction(id, branches, null)
    transaction.status = 'ended'
    transaction.outcome = outcome
    return transaction
  }
}

/** @throws InputError if a transaction has work for a coordinator that is not a participant */
function rejectOwnWork(message: CommitMessage | Work, participant: NodeId): void {
  if (message.type !== 'work') return
  const supported = `work for the other servers, because ${participant} only coordinates without colocated: true`
  throw unsupportedOperation('twoPhaseCommit', { participant, work: message.work }, supported)
}

/**
 * Returns the participants that need the decision. A participant that has voted no or has only read does not.
 * @internal
 */
export function toBeTold({ branches, votes }: Transaction): NodeId[] {
  return participantsOf({ branches }).filter((participant) => (votes.get(participant) ?? 'yes') === 'yes')
}
