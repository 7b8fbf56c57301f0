import type { Json, StateMachine } from 'seedbed/protocols/state-machines'
import type { ClientEnv, ClientProcess, NodeId, ProcessFactory } from 'seedbed'
import type { NumberedRequest } from 'seedbed/protocols/replicated-log'
import { envWith } from '../replicated-log/client.js'
import { unsupportedOperation } from '../common/operations.js'
import { positiveTime } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readOptions } from '../common/read-options.js'
import { readyFactory } from '../common/ready-factory.js'
import { SHARD_CLIENT_RULES, ShardClient, type ShardClientOptions } from './client.js'
import type { ConfigurationQuery, ShardMessage } from './messages.js'

/** A transaction that holds an account, and the place of its decision. @internal */
export interface AccountHold {
  readonly transaction: string
  /** The account whose shard stores the outcome. */
  readonly home: string
  /** The change of the balance if the transaction commits. */
  readonly change: number
}

/**
 * The commands of accounts. `key` is the account, or for `decide` the home of the transaction.
 *
 * | command | result |
 * |---|---|
 * | `prepare` | `{ balance }` if the account is now held; `{ heldBy }` if another transaction holds it; `{ refused }` if it would be overdrawn |
 * | `decide` | whether the transaction commits; the first decision counts |
 * | `finish` | null; the change is applied or dropped, and the account is free |
 * @internal
 */
export type AccountCommand =
  | (AccountHold & { readonly f: 'prepare'; readonly key: string })
  | {
      readonly f: 'decide' | 'finish'
      readonly key: string
      readonly transaction: string
      readonly commit: boolean
    }

/** The answer to `prepare`. @internal */
export type AccountPrepared =
  | { readonly balance: number }
  | { readonly heldBy: AccountHold }
  | { readonly refused: true }

/**
 * Accounts in a shard, as participants of two-phase commit. They are the state machine of a replicated log, so that neither votes
 * nor outcomes are lost when a server fails. Holds and outcomes are part of the shard, and move with it.
 * @public
 */
export class Accounts implements StateMachine<AccountCommand> {
  private readonly balances = new Map<string, number>()
  private readonly holds = new Map<string, AccountHold>()
  protected readonly outcomes = new Map<string, boolean>()

  constructor(private readonly opening: number) {}

  apply(command: AccountCommand): Json {
    switch (command.f) {
      case 'prepare':
        return this.prepare(command.key, command) as Json
      case 'decide':
        return this.decide(command.transaction, command.commit)
      case 'finish':
        return this.finish(command.key, command.transaction, command.commit)
    }
  }

  protected prepare(account: string, { transaction, home, change }: AccountHold): AccountPrepared {
    const heldBy = this.holds.get(account)
    if (heldBy !== undefined && heldBy.transaction !== transaction) return { heldBy }
    const balance = this.balanceOf(account)
    if (balance + change < 0) return { refused: true }
    this.holds.set(account, { transaction, home, change })
    return { balance }
  }

  /**
   * Decides a transaction; there is no other place for this. Its client commits it, and a client that waits too long for it
   * aborts it.
   */
  protected decide(transaction: string, commit: boolean): boolean {
    const outcome = this.outcomes.get(transaction) ?? commit
    this.outcomes.set(transaction, outcome)
    return outcome
  }

  /** Finishes a transaction at an account. Several clients may try this, and the first one succeeds. */
  protected finish(account: string, transaction: string, commit: boolean): null {
    const hold = this.holds.get(account)
    if (hold?.transaction !== transaction) return null
    if (commit) this.balances.set(account, this.balanceOf(account) + hold.change)
    this.holds.delete(account)
    return null
  }

  private balanceOf(account: string): number {
    return this.balances.get(account) ?? this.opening
  }

  snapshot(): Json {
    return [this.balances, this.holds, this.outcomes].map((map) => [...map]) as unknown as Json
  }

  restore(snapshot: Json): void {
    const maps: readonly Map<string, unknown>[] = [this.balances, this.holds, this.outcomes]
    for (const [i, entries] of (snapshot as unknown as [string, unknown][][]).entries()) {
      maps[i].clear()
      for (const [key, value] of entries) maps[i].set(key, value)
    }
  }
}

/**
 * Makes accounts with an opening balance.
 *
 * @example
 * ```ts
 * import { accounts, shards } from 'seedbed/protocols/shards'
 * const server = shards({ stateMachine: accounts({ opening: 10 }) })
 * ```
 * @public
 */
export const accounts = (options: { readonly opening: number }): (() => StateMachine<AccountCommand>) => {
  const { opening } = readOptions('accounts', options, { opening: rule.required(rule.number) })
  return () => new Accounts(opening)
}

/**
 * An operation on several accounts: a transfer, which returns whether the balance was sufficient, or a read of all balances.
 * @internal
 */
export type AccountOperation =
  | { readonly f: 'transfer'; readonly from: string; readonly to: string; readonly amount: number }
  | { readonly f: 'read'; readonly accounts: readonly string[] }

/** Options of `transferClient`, times in ms. @public */
export interface TransferClientOptions extends ShardClientOptions {
  /**
   * The time after which a held account counts as abandoned by its client. Another client then aborts the transaction. Default:
   * 400.
   */
  readonly holdsLast?: number
}

/** The largest number of commands for one operation. */
const PER_OPERATION = 1_000

/** It is unknown whether a command was carried out. */
class Unanswered extends Error {}

/**
 * Coordinates two-phase commit across shards. It prepares the accounts in a fixed order, so that no two transactions wait for
 * each other. Then it records the outcome at the home of the transaction, and informs the accounts. If it crashes, the next
 * client that needs one of the accounts asks the home for the outcome and finishes the transaction.
 * @public
 */
export class TransferClient implements ClientProcess<ShardMessage, AccountOperation> {
  private readonly shards: ShardClient
  private readonly holdsLast: number
  private step = 0
  private answered: (result: Json | undefined) => void = () => {}

  constructor(
    protected readonly env: ClientEnv<ConfigurationQuery | NumberedRequest>,
    { holdsLast = 400, ...options }: TransferClientOptions = {},
  ) {
    this.holdsLast = holdsLast
    const own = {
      ok: (result: unknown) => this.answered(result as Json),
      info: () => this.answered(undefined),
    }
    this.shards = new ShardClient(envWith(env, own), options)
  }

  async invoke(operation: AccountOperation, id: number): Promise<void> {
    this.step = id * PER_OPERATION
    try {
      this.env.ok(await this.carryOut(operation))
    } catch (error) {
      if (!(error instanceof Unanswered)) throw error
      this.env.info('timeout')
    }
  }

  // These methods are async, because they let `invoke` continue.
  async receive(message: ShardMessage, from: NodeId): Promise<void> {
    this.shards.receive(message, from)
  }

  async timeout(name: string): Promise<void> {
    this.shards.timeout(name)
  }

  /** Carries out an operation. It starts again if another client has aborted the transaction. */
  protected async carryOut(operation: AccountOperation): Promise<Json> {
    const changes = changesOf(operation)
    const accounts = Object.keys(changes).sort()
    for (;;) {
      const transaction = `${this.env.id} ${this.step}`
      const balances = await this.prepare(transaction, accounts, changes)
      const committed = await this.decide(transaction, accounts[0], balances !== undefined)
      for (const key of accounts) await this.ask({ f: 'finish', key, transaction, commit: committed })
      if (balances === undefined) return false
      if (committed) return operation.f === 'read' ? balances : true
    }
  }

  /** Returns the balances of all accounts, which are then held at the same time; undefined if one account refuses. */
  protected async prepare(
    transaction: string,
    accounts: readonly string[],
    changes: Readonly<Record<string, number>>,
  ): Promise<Readonly<Record<string, number>> | undefined> {
    const balances: Record<string, number> = {}
    for (const key of accounts) {
      const answer = await this.hold(key, { transaction, home: accounts[0], change: changes[key] })
      if ('refused' in answer) return undefined
      balances[key] = answer.balance
    }
    return balances
  }

  private async hold(key: string, hold: AccountHold): Promise<Exclude<AccountPrepared, { heldBy: unknown }>> {
    const since = this.env.uptime()
    for (;;) {
      const answer = (await this.ask({ f: 'prepare', key, ...hold })) as AccountPrepared
      if (!('heldBy' in answer)) return answer
      if (this.env.uptime() - since > this.holdsLast) await this.finishFor(key, answer.heldBy)
      else await this.env.sleep(this.env.random('holds').between(10, 40))
    }
  }

  /** Finishes the transaction of another client that seems to have crashed. It is aborted unless it was already decided. */
  protected async finishFor(key: string, { transaction, home }: AccountHold): Promise<void> {
    const commit = await this.decide(transaction, home, false)
    this.env.note('finished-for-another', { transaction, commit })
    await this.ask({ f: 'finish', key, transaction, commit })
  }

  protected async decide(transaction: string, home: string, commit: boolean): Promise<boolean> {
    return (await this.ask({ f: 'decide', key: home, transaction, commit })) as boolean
  }

  /**
   * Sends a command.
   *
   * @throws (rejects) Unanswered when the outcome is unknown
   */
  protected async ask(command: AccountCommand): Promise<Json> {
    const result = await new Promise<Json | undefined>((resolve) => {
      this.answered = resolve
      this.shards.invoke(command as unknown as Json, this.step++)
    })
    if (result === undefined) throw new Unanswered()
    return result
  }
}

function changesOf(operation: AccountOperation): Readonly<Record<string, number>> {
  const isValid =
    operation?.f === 'read'
      ? Array.isArray(operation.accounts)
      : operation?.from !== undefined && operation.to !== undefined && typeof operation.amount === 'number'
  if (!isValid)
    throw unsupportedOperation(
      'transferClient',
      operation,
      "{ f: 'transfer', from, to, amount }, { f: 'read', accounts }",
    )
  if (operation.f === 'read') return Object.fromEntries(operation.accounts.map((account) => [account, 0]))
  const { from, to, amount } = operation
  return from === to ? { [from]: 0 } : { [from]: -amount, [to]: amount }
}

/**
 * Makes clients that transfer money between accounts in different shards.
 *
 * @example
 * ```ts
 * import { transferClient } from 'seedbed/protocols/shards'
 * typeof transferClient({ shards: 10, holdsLast: 500 }) // => 'function'
 * ```
 * @public
 */
export const transferClient = readyFactory(
  'transferClient',
  (
    options: TransferClientOptions = {},
    client: typeof TransferClient = TransferClient,
  ): ProcessFactory<ShardMessage> => {
    return (env: ClientEnv<ConfigurationQuery | NumberedRequest>) => new client(env, options)
  },
  { options: { ...SHARD_CLIENT_RULES, holdsLast: positiveTime } },
)
