import type { Outcome, Transaction } from 'seedbed/protocols/atomic-commit'
import { participantsOf } from '../atomic-commit/transaction-manager.js'
import type { Env, NodeId } from 'seedbed'
import type {
  CommitMessage,
  CoordinatorRecord,
  TwoPhaseMessage,
  TwoPhaseOptions,
  TwoPhaseSettings,
} from './messages.js'
import { toBeTold, TwoPhaseCoordinator } from './coordinator.js'

/**
 * Returns whether participants must force the outcome to disk and acknowledge it. This is not necessary for the
 * presumed outcome, or if the coordinator never forgets.
 * @public
 */
export function acknowledges(presumes: TwoPhaseOptions['presumes'], outcome: Outcome): boolean {
  return presumes !== undefined && presumes !== null && presumes !== outcome
}

/**
 * A coordinator that forgets transactions (C. Mohan, B. Lindsay & R. Obermarck, "Transaction Management in the R*
 * Distributed Database Management System", 1986, §3). It repeats an outcome until all participants have acknowledged
 * it, and then deletes the transaction. A presumed outcome needs no acknowledgement, so the transaction is deleted at
 * once.
 * @internal
 */
export abstract class ForgetfulCoordinator extends TwoPhaseCoordinator {
  /** The participants that have not acknowledged yet, by transaction. */
  readonly awaited = new Map<string, Set<NodeId>>()

  constructor(
    env: Env<TwoPhaseMessage>,
    protected readonly how: TwoPhaseSettings,
  ) {
    super(env, how)
  }

  override start(): void {
    super.start()
    for (const transaction of [...this.transactions.values()]) {
      this.announce(transaction)
      if (!this.awaited.has(transaction.id)) this.forget(transaction)
    }
  }

  protected override handle(message: CommitMessage, from: NodeId): void {
    if (message.type === 'acknowledgement') this.handleAcknowledgement(message.transaction, from)
    else super.handle(message, from)
  }

  protected override announce(transaction: Transaction): void {
    super.announce(transaction)
    const recipients = toBeTold(transaction)
    if (recipients.length === 0 || !this.remembers(transaction)) return
    this.awaited.set(transaction.id, new Set(recipients))
    this.wait(transaction, this.how.inquiry)
  }

  /** Answers the client before the transaction is forgotten. */
  protected override answer(transaction: Transaction): void {
    super.answer(transaction)
    if (!this.awaited.has(transaction.id)) this.forget(transaction)
  }

  /** Returns whether the outcome must be kept until all participants know it. */
  protected remembers({ outcome }: Transaction): boolean {
    return acknowledges(this.how.presumes, outcome!)
  }

  protected override waited(transaction: Transaction): void {
    const awaited = this.awaited.get(transaction.id)
    if (awaited === undefined) return super.waited(transaction)
    for (const participant of awaited) this.sendDecision(transaction, participant)
    this.wait(transaction, this.how.inquiry)
  }

  protected handleAcknowledgement(id: string, from: NodeId): void {
    const awaited = this.awaited.get(id)
    const transaction = this.transactions.get(id)
    if (awaited === undefined || transaction === undefined) return
    awaited.delete(from)
    if (awaited.size > 0) return
    this.log.write({ type: 'end', transaction: id })
    this.waitNoMore(transaction)
    this.forget(transaction)
  }

  protected forget({ id }: Transaction): void {
    this.env.note('forgotten', { transaction: id })
    this.awaited.delete(id)
    this.transactions.delete(id)
  }

  protected override answerUnknown(transaction: string, from: NodeId): void {
    this.env.note('asked-of-unknown', { transaction })
    this.env.send(from, { type: 'decision', transaction, outcome: this.presumed })
  }

  /** The response for unknown transactions. */
  protected readonly presumed: Outcome = 'abort'

  /** Handles a client's inquiry about a transaction that may have been forgotten. */
  protected override answerForgotten(transaction: string, client: NodeId): void {
    this.tell(client, transaction, 'unknown', {})
  }

  protected override redo(record: CoordinatorRecord): void {
    if (record.type === 'committed') super.redo(record)
    else if (record.type === 'end') this.transactions.delete(record.transaction)
    else if (record.type === 'collecting' || record.type === 'aborted')
      this.redone(record.transaction, record.participants, 'abort')
  }
}

/**
 * Presumed abort (R*, §3.1): an abort is neither written nor acknowledged nor kept. A transaction that has only read
 * needs no records.
 * @public
 */
export class PresumedAbort extends ForgetfulCoordinator {
  protected override forceDecision(transaction: Transaction): void {
    if (toBeTold(transaction).length > 0) super.forceDecision(transaction)
  }
}

/**
 * Presumed commit (R*, §3.2): a commit is not acknowledged, and the response for unknown transactions is commit.
 * Therefore, an abort must be remembered as long as a participant can ask. Before the coordinator asks for votes, it
 * writes the names of the participants to disk.
 * @public
 */
export class PresumedCommit extends ForgetfulCoordinator {
  protected override readonly presumed: Outcome = 'commit'

  protected override beginCommit(transaction: Transaction): void {
    this.forceCollecting({
      type: 'collecting',
      transaction: transaction.id,
      participants: participantsOf(transaction),
    })
    super.beginCommit(transaction)
  }

  protected forceCollecting(record: CoordinatorRecord): void {
    this.log.force(record)
  }

  /** Returns false if the coordinator has not asked for votes: then no participant is prepared, and none will ask. */
  protected override remembers(transaction: Transaction): boolean {
    return super.remembers(transaction) && this.asked.has(transaction.id)
  }

  /** The transactions for which votes were requested. */
  private readonly asked = new Set<string>()

  protected override sendPrepare(transaction: Transaction, participant: string): void {
    this.asked.add(transaction.id)
    super.sendPrepare(transaction, participant)
  }

  protected override redo(record: CoordinatorRecord): void {
    if (record.type === 'committed') {
      // The transaction was committed, and commit is the presumed outcome.
      this.transactions.delete(record.transaction)
      return
    }
    super.redo(record)
    if (record.type === 'collecting') this.asked.add(record.transaction)
  }
}

/**
 * Presumed nothing, the basic protocol of R* (§2): commits and aborts are both forced to disk, sent, acknowledged, and
 * only then forgotten.
 * @public
 */
export class PresumedNothing extends ForgetfulCoordinator {
  protected override abort(transaction: Transaction): void {
    const participants = toBeTold(transaction)
    if (transaction.status === 'preparing' && participants.length > 0)
      this.log.force({ type: 'aborted', transaction: transaction.id, participants })
    super.abort(transaction)
  }
}
