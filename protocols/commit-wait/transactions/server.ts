import type { Env, NodeId, Makes, ProcessFactory } from 'seedbed'
import { ask } from '../../service/remote.js'
import { allServers, readyFactory } from '../../common/ready-factory.js'
import {
  type CommittedRecord,
  type CommitWaitTransactionsOptions,
  TimestampParticipant,
  type TransactionRecord,
  transactionsSettings,
  TRANSACTIONS_RULES,
} from './participant.js'
import type { CommitTimestamp, CoordinateRequest, TransactionBranch, TransactionRequest } from './messages.js'

/**
 * A server for transactions over several keys and servers. Each participant of a transaction can coordinate it (J. C. Corbett et
 * al., 2012, §4.2.1). It uses two-phase commit, which also determines a timestamp. Transactions without a known commit count as
 * aborted.
 * @public
 */
export class TimestampCoordinator extends TimestampParticipant {
  /** The outcomes by transaction, as far as this incarnation knows them. */
  private readonly outcomes = new Map<string, Promise<CommitTimestamp>>()

  protected change(request: TransactionRequest, from: NodeId): unknown {
    switch (request.type) {
      case 'lock':
        return this.lock(request)
      case 'prepare':
        return this.prepare(request, from)
      case 'coordinate':
        return this.coordinate(request)
      case 'outcome':
        return this.outcomeOf(request.transaction)
    }
  }

  protected override redo(record: TransactionRecord): void {
    super.redo(record)
    if (record.type === 'committed') this.outcomes.set(record.transaction, Promise.resolve(record.timestamp))
  }

  /** Coordinates a transaction. Repeated requests get the same answer. */
  protected coordinate(request: CoordinateRequest): Promise<CommitTimestamp> {
    const known = this.outcomes.get(request.transaction)
    if (known !== undefined) {
      this.env.note('asked-again', { transaction: request.transaction })
      return known
    }
    const outcome = this.decide(request)
    this.outcomes.set(request.transaction, outcome)
    return outcome
  }

  private async decide({ transaction, branches }: CoordinateRequest): Promise<CommitTimestamp> {
    const { [this.env.id]: own, ...others } = branches
    const prepared = this.keepLocks(transaction, own) ? await this.prepareAll(transaction, others) : null
    if (prepared === null) {
      this.end(transaction, null)
      this.tell(Object.keys(others), transaction, null)
      return null
    }
    const timestamp = this.commitTimestamp(prepared)
    const record: CommittedRecord = { type: 'committed', transaction, timestamp, writes: own.writes }
    this.hide(record)
    this.log.force(record)
    await this.conclude(record, Object.keys(others))
    return timestamp
  }

  /** Returns the prepare timestamps of the participants; null when one of them refuses or does not answer in time. */
  private async prepareAll(
    transaction: string,
    branches: Readonly<Record<NodeId, TransactionBranch>>,
  ): Promise<readonly number[] | null> {
    const answers = await Promise.all(
      Object.entries(branches).map(([participant, branch]) => {
        const request = { type: 'prepare', transaction, ...branch }
        return ask<CommitTimestamp>(this.env, participant, request, this.settings.patience)
      }),
    )
    return answers.every((answer) => typeof answer === 'number') ? answers : null
  }

  /**
   * Answers a participant in doubt when the outcome is decided and may be visible. An unknown transaction was not committed
   * before a crash, and never will be.
   */
  protected async outcomeOf(transaction: string): Promise<CommitTimestamp> {
    return (await this.outcomes.get(transaction)) ?? null
  }

  /**
   * Returns a timestamp at or above all prepare timestamps, because each participant has answered snapshot reads up to its own.
   */
  protected commitTimestamp(prepared: readonly number[]): number {
    this.promised = Math.max(this.newTimestamp(), ...prepared)
    return this.promised
  }

  /**
   * Waits until the timestamp has passed. Only then the transaction becomes visible and releases its locks, here and at the
   * participants.
   */
  protected async conclude(committed: CommittedRecord, participants: readonly NodeId[]): Promise<void> {
    const { transaction, timestamp } = committed
    await this.commitWait(timestamp)
    this.end(transaction, committed)
    this.tell(participants, transaction, timestamp)
  }

  /** Sends the outcome once. A participant that does not get it asks for it. */
  protected tell(participants: readonly NodeId[], transaction: string, timestamp: CommitTimestamp): void {
    for (const participant of participants)
      this.env.send(participant, { type: 'decision', transaction, timestamp })
  }
}

/**
 * Makes servers for transactions over several keys and servers.
 *
 * @throws InputError for invalid options
 *
 * @example
 * ```ts
 * import { commitWaitTransactions } from 'seedbed/protocols/commit-wait'
 * const server = commitWaitTransactions({ bound: 7 })
 * ```
 * @public
 */
export const commitWaitTransactions = readyFactory(
  'commitWaitTransactions',
  (
    options: CommitWaitTransactionsOptions = {},
    server: typeof TimestampCoordinator = TimestampCoordinator,
  ): ProcessFactory & Makes<TimestampCoordinator> => {
    const settings = transactionsSettings(options)
    return (env: Env) => new server(env, settings)
  },
  { options: TRANSACTIONS_RULES, quorum: allServers },
)
