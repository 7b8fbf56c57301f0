import type { ClientEnv, ClientProcess, NodeId, ProcessFactory } from 'seedbed'
import { LogClient, type NumberedRequest } from 'seedbed/protocols/replicated-log'
import { envWith } from '../replicated-log/client.js'
import type { Json } from 'seedbed/protocols/state-machines'
import { isSimulated, unsupportedOperation } from '../common/operations.js'
import { positiveTime, retryRange } from '../common/number-limits.js'
import type * as rule from '../common/option-rules.js'
import { readyFactory, withInputErrors } from '../common/ready-factory.js'
import {
  LAYOUT_RULES,
  CONTROLLER,
  firstConfiguration,
  type GroupId,
  replicaGroups,
  type ShardConfiguration,
  shardLayout,
  type ShardLayout,
  shardOf,
} from './configuration.js'
import type { ConfigurationQuery, ShardMessage } from './messages.js'
import type { Served } from './shard-store.js'

/** Options of `shardClient`. Times in ms. The layout must be the same as that of the servers. @public */
export interface ShardClientOptions extends Partial<ShardLayout> {
  /**
   * The range of the time after which the client repeats a request, at another server of the group or at the next group. Default:
   * 60 to 120.
   */
  readonly retry?: readonly [min: number, max: number]
  /** The time without an answer after which it looks up the group again. Default: 250. */
  readonly patience?: number
  /** The time after which it gives up, with an unknown outcome. Default: 1500. */
  readonly timeout?: number
}

export const SHARD_CLIENT_RULES: rule.OptionRules<ShardClientOptions> = {
  ...LAYOUT_RULES,
  retry: retryRange,
  patience: positiveTime,
  timeout: positiveTime,
}

/** The largest number of requests for one operation. */
const PER_OPERATION = 10_000

/**
 * A client of a sharded store. It sends each request to the group that has the key in its configuration. If this group does not
 * serve the shard, the client looks up the newest configuration and repeats the operation.
 * @internal
 */
export class ShardClient implements ClientProcess<ShardMessage, Json> {
  /** The current operation. */
  operation: { readonly id: number; readonly command: Json } | null = null
  /**
   * The groups that have got the current operation. Each request needs its own serial number, because a group remembers its
   * refusal.
   */
  asked: GroupId[] = []
  configuration: ShardConfiguration
  private readonly groups: Readonly<Record<GroupId, readonly NodeId[]>>
  private readonly clients = new Map<GroupId, LogClient>()
  private readonly options: Required<Omit<ShardClientOptions, keyof ShardLayout>>

  constructor(
    protected readonly env: ClientEnv<ConfigurationQuery | NumberedRequest>,
    { retry = [60, 120], patience = 250, timeout = 1_500, ...layout }: ShardClientOptions = {},
  ) {
    const filled = shardLayout(layout)
    this.options = { retry, patience, timeout }
    this.configuration = firstConfiguration(filled)
    this.groups = withInputErrors('shardClient', () => replicaGroups(env.nodes('server'), filled.replicas))
  }

  invoke(command: Json, id: number): void {
    const key = (command as { readonly key?: unknown } | null)?.key
    if (typeof key !== 'string') {
      if (!isSimulated(this.env))
        return this.env.fail(`key is ${JSON.stringify(key)}; it must be a text, by which the shard is found`)
      throw unsupportedOperation(
        'shardClient',
        command,
        'the commands of the state machine, each with a string in the field key',
      )
    }
    this.operation = { id, command }
    this.asked = []
    this.env.setTimer('give up', this.options.timeout)
    this.ask()
  }

  receive(message: ShardMessage, from: NodeId): void {
    if (message.type === 'configuration') this.learn(message.configuration)
    else if (this.operation !== null) this.current.receive(message as never, from)
  }

  timeout(name: string): void {
    if (name === 'give up') this.giveUp()
    else if (name === 'ask again') this.ask()
    else this.current.timeout(name)
  }

  protected ask(): void {
    const { id: operation, command } = this.operation!
    const { owners } = this.configuration
    const shard = shardOf((command as { readonly key: string }).key, owners.length)
    const serial = operation * PER_OPERATION + this.asked.push(owners[shard])
    this.current.invoke({ f: 'serve', shard, client: this.env.id, operation, command }, serial)
  }

  protected answered(served: Served): void {
    if ('wrongGroup' in served) return this.lookUp()
    this.finish()
    this.env.ok(served.result)
  }

  /**
   * Asks any server of the controller for the newest configuration. The answer may be out of date, so the client continues after
   * a fixed time.
   */
  protected lookUp(): void {
    const { retry } = this.options
    this.env.send(this.env.random('controller').pick(this.groups[CONTROLLER]), { type: 'configurationQuery' })
    this.env.setTimer('ask again', this.env.random('ask again').between(...retry))
  }

  protected learn(configuration: ShardConfiguration): void {
    if (configuration.number > this.configuration.number) this.configuration = configuration
  }

  protected giveUp(): void {
    this.finish()
    this.env.info('timeout')
  }

  private finish(): void {
    this.operation = null
    for (const timer of ['give up', 'ask again', 'retry', 'timeout']) this.env.cancelTimer(timer)
  }

  /** Returns the client for the log of the group that got the last request. */
  private get current(): LogClient {
    const group = this.asked.at(-1)!
    if (!this.clients.has(group)) this.clients.set(group, this.clientOf(group))
    return this.clients.get(group)!
  }

  private clientOf(group: GroupId): LogClient {
    const env = envWith(this.env, {
      nodes: () => this.groups[group],
      ok: (served) => this.answered(served as Served),
      info: () => this.lookUp(),
      fail: (reason) => {
        this.finish()
        this.env.fail(reason)
      },
    })
    return new LogClient(env, { retry: this.options.retry, timeout: this.options.patience })
  }
}

/**
 * Makes clients of a sharded store.
 *
 * @example
 * ```ts
 * import { shardClient } from 'seedbed/protocols/shards'
 * typeof shardClient({ shards: 10 }) // => 'function'
 * ```
 * @public
 */
export const shardClient = readyFactory(
  'shardClient',
  (
    options: ShardClientOptions = {},
    client: typeof ShardClient = ShardClient,
  ): ProcessFactory<ShardMessage> => {
    return (env: ClientEnv<ConfigurationQuery | NumberedRequest>) => new client(env, options)
  },
  { options: SHARD_CLIENT_RULES },
)
