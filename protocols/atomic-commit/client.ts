import { type ClientEnv, type Makes, type ClientFactory, type ClientProcess } from 'seedbed'
import type { BranchWork, Ended, WorkMessage } from './messages.js'
import { finiteInteger, positiveTime } from '../common/number-limits.js'
import { readyFactory } from '../common/ready-factory.js'
import { isSimulated, unsupportedOperation } from '../common/operations.js'

/** Options of `transactionClient`. Times in ms. @public */
export interface TransactionClientOptions {
  /** How long the client waits for a response before it repeats a request. Default: 100. */
  readonly retry?: number
  /** How long the client waits before it gives up without knowing the outcome. Default: 1,500. */
  readonly timeout?: number
  /**
   * The number of servers, from the first on, that answer clients. If one does not answer, the client asks the next.
   * Default: 1.
   */
  readonly coordinators?: number
}

/** A client that requests one transaction at a time. When it repeats a request, it uses the same id. @public */
export class TransactionClient implements ClientProcess<WorkMessage, readonly BranchWork[]> {
  private branches: readonly BranchWork[] = []
  private request = 0
  /** The id of the current transaction; null until the coordinator has assigned one. */
  protected transaction: string | null = null
  /** The index of the coordinator that it asks. */
  private asked = 0

  constructor(
    protected readonly env: ClientEnv<WorkMessage>,
    protected readonly options: TransactionClientOptions & {
      readonly retry: number
      readonly timeout: number
    },
  ) {}

  invoke(branches: readonly BranchWork[], id: number): void {
    // A real client may know only the coordinator.
    if (isSimulated(this.env)) checkBranches(branches, this.env.nodes('server'))
    this.branches = branches
    this.request = id
    this.transaction = null
    this.env.setTimer('give-up', this.options.timeout)
    this.ask()
  }

  timeout(name: string): void {
    if (name === 'retry') return this.askNext()
    this.env.cancelTimer('retry')
    // Without an id, the commit was never requested, so the transaction has certainly failed.
    if (this.transaction === null) this.env.fail('the coordinator does not answer')
    else this.env.info('no answer')
    // Ignore later responses.
    this.transaction = null
    this.request = 0
  }

  receive(message: WorkMessage): void {
    if (message.type === 'opened' && message.request === this.request && this.transaction === null) {
      this.transaction = message.transaction
      this.ask()
    }
    if (message.type === 'ended' && message.transaction === this.transaction) this.ended(message)
  }

  private askNext(): void {
    this.asked = (this.asked + 1) % (this.options.coordinators ?? 1)
    this.ask()
  }

  private ask(): void {
    const { env, request, transaction, branches } = this
    const coordinator = this.coordinator()
    env.setTimer('retry', this.options.retry)
    if (transaction === null) env.send(coordinator, { type: 'open', request })
    else env.send(coordinator, { type: 'requestCommit', transaction, branches })
  }

  protected coordinator(): string {
    return this.env.nodes('server')[this.asked]
  }

  private ended({ transaction, outcome, results }: Ended): void {
    const { env } = this
    env.cancelTimer('retry')
    env.cancelTimer('give-up')
    this.transaction = null
    this.request = 0
    if (outcome === 'unknown') return env.info('it has been forgotten')
    env.note('answered', { transaction, outcome })
    if (outcome === 'commit') env.ok(results)
    else env.fail('aborted')
  }
}

/** @throws InputError unless each branch names a different server */
function checkBranches(branches: readonly BranchWork[], servers: readonly string[]): void {
  const unused = new Set(servers)
  if (Array.isArray(branches) && branches.every((branch: BranchWork) => unused.delete(branch?.participant)))
    return
  const supported = `an array of { participant, work }, with different participants among ${servers.join(', ')}`
  throw unsupportedOperation('transactionClient', branches, supported)
}

/**
 * Creates clients of transactions. An operation is a list of branches, at most one for each participant. It returns the
 * results of their reads. After the faults, `recovers` requires a commit for each client.
 *
 * @throws InputError for options that cannot work
 *
 * @example
 * ```ts
 * import { transactionClient } from 'seedbed/protocols/atomic-commit'
 * const client = transactionClient({ retry: 80, timeout: 1_000 })
 * ```
 * @public
 */
export const transactionClient = readyFactory(
  'transactionClient',
  (
    options: TransactionClientOptions = {},
    client: typeof TransactionClient = TransactionClient,
  ): ClientFactory<WorkMessage> & Makes<TransactionClient> => {
    const filled = { retry: 100, timeout: 1_500, coordinators: 1, ...options }
    return (env: ClientEnv<WorkMessage>): TransactionClient => new client(env, filled)
  },
  { options: { retry: positiveTime, timeout: positiveTime, coordinators: finiteInteger(1) } },
)
