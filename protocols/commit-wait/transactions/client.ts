import type { ClientEnv, ClientFactory, ClientProcess, NodeId } from 'seedbed'
import { ask } from '../../service/remote.js'
import type { Json } from 'seedbed/protocols/state-machines'
import { PATIENCE, serverOf } from '../client.js'
import type { SnapshotRead } from '../messages.js'
import type { CommitTimestamp, Locked, TransactionBranch, TransactionRequest, Writes } from './messages.js'
import type { AccountOperation } from 'seedbed/protocols/shards'
import * as rule from '../../common/option-rules.js'
import { readyFactory } from '../../common/ready-factory.js'
import { unsupportedOperation } from '../../common/operations.js'

/** How long it repeats a transaction that is aborted, ms. */
const RETRY_FOR = 1_500

/** The number of requests for the outcome of a transaction, and for each value of a snapshot. */
const ATTEMPTS = 3

/**
 * The end of a read-write transaction.
 *
 * - `committed`: all its writes are there.
 * - `declined`: the client had seen the values and did not want to write.
 * - `aborted`: nothing was written, because all attempts got no locks or lost them.
 * - `unknown`: no server has answered.
 * @internal
 */
export type TransactionEnd = 'committed' | 'declined' | 'aborted' | 'unknown'

/** Reads and writes several keys on any servers. It does not need a correct clock. @public */
export class TimestampTransactions {
  constructor(protected readonly env: ClientEnv) {}

  /**
   * Runs a read-write transaction (J. C. Corbett et al., 2012, §4.2.1). If it is aborted, it starts again and keeps its age.
   *
   * @param name - a unique name of the transaction
   * @param write - returns the writes for the values of all keys; undefined to write nothing
   */
  async readWrite(
    name: string,
    keys: readonly string[],
    write: (values: Writes) => Writes | undefined,
  ): Promise<TransactionEnd> {
    const age = this.env.now()
    const since = this.env.uptime()
    for (let attempt = 1; this.env.uptime() - since < RETRY_FOR; attempt++) {
      const end = await this.attempt(`${name}.${attempt}`, age, keys, write)
      if (end !== 'aborted') return end
      await this.env.sleep(this.env.random('try again').between(5, 40))
    }
    return 'aborted'
  }

  private async attempt(
    transaction: string,
    age: number,
    keys: readonly string[],
    write: (values: Writes) => Writes | undefined,
  ): Promise<TransactionEnd> {
    this.env.note('began', { transaction })
    const locked = await this.lock(transaction, age, keys)
    const values = [...(locked?.values() ?? [])].flatMap((answer) => Object.entries(answer.values))
    const writes = locked && write(Object.fromEntries(values))
    if (!writes) {
      for (const server of this.byServer(keys).keys()) this.env.send(server, { type: 'release', transaction })
      return locked === undefined ? 'aborted' : 'declined'
    }
    return this.commit(transaction, branchesOf(locked, writes))
  }

  /** Returns the answers of the servers; undefined when one of them gives no locks. */
  private async lock(
    transaction: string,
    age: number,
    keys: readonly string[],
  ): Promise<ReadonlyMap<NodeId, Locked> | undefined> {
    const answers = await Promise.all(
      [...this.byServer(keys)].map(async ([server, own]) => {
        const locked = await this.ask<Locked | null>(server, { type: 'lock', transaction, age, keys: own })
        return [server, locked] as const
      }),
    )
    return answers.every((answer): answer is [NodeId, Locked] => Boolean(answer[1]))
      ? new Map(answers)
      : undefined
  }

  /** Asks one of the servers to coordinate. Repeated requests go to the same one. */
  private async commit(
    transaction: string,
    branches: Readonly<Record<NodeId, TransactionBranch>>,
  ): Promise<TransactionEnd> {
    const coordinator = this.env.random('coordinator').pick(Object.keys(branches))
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const request = { type: 'coordinate', transaction, branches } as const
      const timestamp = await this.ask<CommitTimestamp>(coordinator, request)
      if (timestamp === undefined) continue
      if (timestamp === null) return 'aborted'
      this.env.note('acknowledged', { transaction, timestamp })
      return 'committed'
    }
    return 'unknown'
  }

  /**
   * Returns the values of all keys at one timestamp, which any server can choose; undefined when a server does not answer. It
   * takes no locks (§4.1.3).
   */
  async snapshot(keys: readonly string[]): Promise<Writes | undefined> {
    const any = this.env.random('server').pick(this.env.nodes('server'))
    const at = await this.ask<number>(any, { type: 'time' })
    if (at === undefined) return undefined
    const values = await Promise.all(keys.map(async (key) => [key, await this.readAt(key, at)] as const))
    return values.some(([, value]) => value === undefined)
      ? undefined
      : (Object.fromEntries(values) as Writes)
  }

  private async readAt(key: string, at: number): Promise<Json | undefined> {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const request = { type: 'read', key, at } as const
      const value = await this.ask<Json>(serverOf(key, this.env.nodes('server')), request)
      if (value === undefined) continue
      this.env.note('snapshot-read', { key, at, value })
      return value
    }
    return undefined
  }

  private byServer(keys: readonly string[]): ReadonlyMap<NodeId, readonly string[]> {
    const servers = this.env.nodes('server')
    const owned = new Map<NodeId, string[]>()
    for (const key of keys) {
      const server = serverOf(key, servers)
      owned.set(server, [...(owned.get(server) ?? []), key])
    }
    return owned
  }

  private ask<R>(to: NodeId, request: TransactionRequest | SnapshotRead | { type: 'time' }) {
    return ask<R>(this.env, to, request, PATIENCE)
  }
}

/** Returns the writes for each server. Servers that were only read are included, because they must keep their locks too. */
function branchesOf(
  locked: ReadonlyMap<NodeId, Locked>,
  writes: Writes,
): Readonly<Record<NodeId, TransactionBranch>> {
  return Object.fromEntries(
    [...locked].map(([server, { life, values }]) => {
      const own = Object.entries(writes).filter(([key]) => key in values)
      return [server, { life, writes: Object.fromEntries(own) }]
    }),
  )
}

/** Transfers money by transactions, and reads all accounts by snapshots. @internal */
export class TimestampAccountsClient implements ClientProcess<never, AccountOperation> {
  protected readonly transactions: TimestampTransactions

  constructor(
    protected readonly env: ClientEnv,
    /** The balance of an account without a write. */
    private readonly opening: number,
  ) {
    this.transactions = new TimestampTransactions(env)
  }

  invoke(operation: AccountOperation, id: number): Promise<void> {
    const { accounts, from, to, amount } = Object(operation) as Record<string, unknown>
    const isComplete =
      operation?.f === 'read'
        ? Array.isArray(accounts)
        : typeof from === 'string' && typeof to === 'string' && typeof amount === 'number'
    if (!isComplete)
      throw unsupportedOperation(
        'timestampAccountsClient',
        operation,
        "{ f: 'read', accounts }, { f: 'transfer', from, to, amount }",
      )
    return operation.f === 'read' ? this.audit(operation.accounts) : this.transfer(operation, id)
  }

  private async transfer(
    { from, to, amount }: Extract<AccountOperation, { f: 'transfer' }>,
    id: number,
  ): Promise<void> {
    const end = await this.transactions.readWrite(`${this.env.id}.${id}`, [from, to], (values) => {
      const balances = this.balances(values)
      if (balances[from] < amount) return undefined
      const debited = { ...balances, [from]: balances[from] - amount }
      return { [from]: debited[from], [to]: debited[to] + amount }
    })
    if (end === 'unknown') this.env.info('the transaction was not answered')
    else if (end === 'aborted') this.env.fail('aborted')
    else this.env.ok(end === 'committed')
  }

  private async audit(accounts: readonly string[]): Promise<void> {
    const values = await this.transactions.snapshot(accounts)
    if (values === undefined) this.env.fail('the read was not answered')
    else this.env.ok(this.balances(values))
  }

  private balances(values: Writes): Record<string, number> {
    const entries = Object.entries(values).map(([account, value]) => [account, value ?? this.opening])
    return Object.fromEntries(entries) as Record<string, number>
  }
}

/**
 * Makes clients that transfer money between accounts on several servers.
 *
 * @example
 * ```ts
 * import { timestampAccountsClient } from './client.js'
 * typeof timestampAccountsClient({ opening: 10 }) // => 'function'
 * ```
 * @internal
 */
export const timestampAccountsClient = readyFactory(
  'timestampAccountsClient',
  (
    { opening }: { readonly opening: number },
    client: typeof TimestampAccountsClient = TimestampAccountsClient,
  ): ClientFactory<never> => {
    return (env: ClientEnv) => new client(env, opening)
  },
  { options: { opening: rule.required(rule.number) } },
)
