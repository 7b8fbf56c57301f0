import type { ClientEnv, NodeId, ProcessFactory } from 'seedbed'
import {
  LogClient,
  type ClientAnswer,
  type LogClientOptions,
  type NumberedRequest,
} from 'seedbed/protocols/replicated-log'
import { kv, type Json, type KvCommand } from 'seedbed/protocols/state-machines'
import * as rule from '../common/option-rules.js'
import { LOG_CLIENT_RULES } from '../common/consensus-rules.js'
import { readyFactory } from '../common/ready-factory.js'

/** Options of `chainClient`. @public */
export interface ChainClientOptions extends LogClientOptions {
  /** The server for reads: the tail, as far as the client knows, or another server each time. Default: `tail`. */
  readonly reads?: 'tail' | 'anywhere'
}

/**
 * A client of a key-value store on a chain: writes go to the head, and reads to the tail or to any server. A
 * `LogClient` works as well, but it sends requests to the server that answered last, and is redirected.
 * @internal
 */
export class ChainClient extends LogClient {
  private readonly reads: 'tail' | 'anywhere'
  private reading = false
  /** The known servers for writes (false) and reads (true). */
  private readonly known = new Map<boolean, NodeId>()

  constructor(env: ClientEnv<NumberedRequest>, { reads = 'tail', ...options }: ChainClientOptions = {}) {
    super(env, options)
    this.reads = reads
  }

  override invoke(input: Json, id: number): void {
    this.reading = kv().isRead!(input as KvCommand)
    const anywhere = this.reading && this.reads === 'anywhere'
    this.target = anywhere ? this.anyServer() : (this.known.get(this.reading) ?? this.target)
    super.invoke(input, id)
  }

  protected anyServer(): NodeId {
    const [, ...chain] = this.servers
    return this.env.random('reader').pick(chain)
  }

  /** Keeps the head for the next write, although the tail sends the answers. */
  protected override answered(result: Json): void {
    super.answered(result, this.target)
  }

  protected override finish(): void {
    this.known.set(this.reading, this.target)
    super.finish()
  }
}

/**
 * Makes clients of a key-value store on a chain.
 *
 * @example
 * ```ts
 * import { chainClient } from 'seedbed/protocols/chain-replication'
 * const client = chainClient({ reads: 'anywhere', retry: [60, 120], timeout: 1_000 })
 * ```
 * @public
 */
export const chainClient = readyFactory(
  'chainClient',
  (
    options: ChainClientOptions = {},
    client: typeof LogClient = ChainClient,
  ): ProcessFactory<ClientAnswer> => {
    return (env: ClientEnv<NumberedRequest>) => new client(env, options)
  },
  { options: { ...LOG_CLIENT_RULES, reads: rule.oneOf('tail', 'anywhere') } },
)
