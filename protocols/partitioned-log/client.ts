import type { ClientEnv, ClientFactory, ClientProcess, Env, NodeId } from 'seedbed'
import { ask } from '../service/remote.js'
import type { Json } from 'seedbed/protocols/state-machines'
import { checkOperation } from '../common/operations.js'
import { checkServerKnows } from '../common/unknown-command.js'
import { positiveTime, positiveTimeOrInfinity } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'
import type { Acks, LogAnswer, LogRequest, OutOfRange, Polled } from './messages.js'
import { offsetAfter, type Reset } from './options.js'
import { OFFSETS, OUTPUT } from './controller.js'

/** Timeouts of clients, ms. @internal */
export interface ConnectionOptions {
  /** The timeout for one answer, after which another broker is asked. Default: 80. */
  readonly retry?: number
  /** The timeout for all attempts. Default: 1000. */
  readonly timeout?: number
}

/** Finds the leader of each partition. It asks any broker and follows its hint. @internal */
export class BrokerConnection {
  private readonly leaders = new Map<string, NodeId>()

  constructor(
    protected readonly env: Env<LogRequest>,
    protected readonly brokers: readonly NodeId[],
    protected readonly options: Required<ConnectionOptions>,
  ) {}

  /**
   * Sends a request to the leader. Resolves to undefined after the timeout; then the request may have been carried out, or may
   * still be carried out later.
   */
  async ask(request: LogRequest): Promise<Json | undefined> {
    const { retry, timeout } = this.options
    const giveUp = this.env.uptime() + timeout
    while (this.env.uptime() < giveUp) {
      const answer = await this.askOnce(request)
      if (answer !== undefined && 'result' in answer) return answer.result
      if (answer?.leader) this.leaders.set(request.key, answer.leader)
      else {
        this.leaders.delete(request.key)
        await this.env.sleep(this.env.random('retry').between(retry / 8, retry / 4))
      }
    }
    return undefined
  }

  protected askOnce(request: LogRequest): Promise<LogAnswer | undefined> {
    const broker = this.leaders.get(request.key) ?? this.env.random('broker').pick(this.brokers)
    return ask<LogAnswer>(this.env, broker, request, this.options.retry)
  }
}

/** Options of `partitionClient`. Times in ms. @public */
export interface PartitionClientOptions extends ConnectionOptions {
  /** The replicas that must have a message before it is acknowledged. Default: `all`. */
  readonly acks?: Acks
  /** The number of brokers after the first server. Default: all servers. */
  readonly brokers?: number
  /** The position at which a client continues if its offset has expired. Default: `earliest`. */
  readonly reset?: Reset
}

/** An operation of a client: send a message to a partition, or read its next messages. @public */
export type PartitionOperation =
  | { readonly f: 'send'; readonly key: string; readonly value: Json }
  | { readonly f: 'poll'; readonly key: string }

/** The reason for a failed poll: the messages between these offsets have expired or are skipped. @internal */
export interface Skipped {
  readonly skipped: { readonly from: number; readonly to: number }
}

/** Sends messages and reads partitions from the beginning, without a consumer group. @internal */
export class PartitionClient implements ClientProcess<never, PartitionOperation> {
  protected readonly connection: BrokerConnection
  /** The next offset to be read of each partition. */
  protected readonly positions = new Map<string, number>()

  constructor(
    protected readonly env: ClientEnv<LogRequest>,
    protected readonly options: Required<PartitionClientOptions>,
  ) {
    this.connection = new BrokerConnection(env, env.nodes('server').slice(1, 1 + options.brokers), options)
  }

  async invoke(operation: PartitionOperation, id: number): Promise<void> {
    let answer: Json | undefined
    try {
      answer = await this.connection.ask(this.requestFor(operation, id))
    } catch (error) {
      checkServerKnows('partitionClient', operation, error)
      throw error
    }
    if (answer === undefined) return this.env.info('timeout')
    if (operation.f === 'poll' && !Array.isArray(answer))
      return this.skip(operation.key, answer as unknown as OutOfRange)
    if (operation.f === 'poll') this.moveOn(operation.key, answer as Polled)
    this.env.ok(answer)
  }

  /**
   * Returns the request for an operation. All attempts have the same sequence number, so that the leader writes the message once.
   */
  protected requestFor(operation: PartitionOperation, id: number): LogRequest {
    const key = operation?.key
    // The leader of a partition rejects an unknown operation, but other keys have no leader.
    if (!/^p\d+$/.test(key) && key !== OFFSETS && key !== OUTPUT)
      checkOperation('partitionClient', operation, ['send', 'poll'])
    if (operation.f === 'poll') return { f: 'poll', key, offset: this.positions.get(key) ?? 0 }
    return { ...operation, sequence: id, acks: this.options.acks }
  }

  protected moveOn(partition: string, polled: Polled): void {
    const last = polled.at(-1)
    if (last !== undefined) this.positions.set(partition, last[0] + 1)
  }

  /** Continues after an expired offset. The poll fails and reports the skipped offsets. */
  protected skip(partition: string, outOfRange: OutOfRange): void {
    const from = this.positions.get(partition) ?? 0
    const to = offsetAfter(outOfRange, this.options.reset)
    this.positions.set(partition, to)
    this.env.note('skipped', { partition, from, to })
    this.env.fail({ skipped: { from, to } } satisfies Skipped)
  }
}

/**
 * Creates clients of a partitioned log that send and poll messages.
 *
 * @example
 * ```ts
 * import { partitionClient } from 'seedbed/protocols/partitioned-log'
 * const careless = partitionClient({ acks: 'leader' })
 * ```
 * @public
 */
export const partitionClient = readyFactory(
  'partitionClient',
  (options: PartitionClientOptions = {}, client: typeof PartitionClient = PartitionClient): ClientFactory => {
    const filled = {
      retry: 80,
      timeout: 1_000,
      acks: 'all',
      brokers: Infinity,
      reset: 'earliest',
      ...options,
    } as const
    return (env: ClientEnv<LogRequest>) => new client(env, filled)
  },
  {
    options: {
      retry: positiveTime,
      timeout: positiveTimeOrInfinity,
      acks: rule.oneOf('all', 'leader'),
      brokers: rule.integer(1),
      reset: rule.oneOf('earliest', 'latest'),
    },
  },
)
