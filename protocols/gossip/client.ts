import type { ClientEnv, ClientFactory, ClientProcess } from 'seedbed'
import { unanswered } from '../common/unanswered.js'
import { positiveTime } from '../common/number-limits.js'
import { readyFactory } from '../common/ready-factory.js'
import { checkServerKnows } from '../common/unknown-command.js'

/** Options of `gossipClient`. @public */
export interface GossipClientOptions {
  /** The time without an answer after which a client uses the next server, ms. Default: 100. */
  readonly timeout?: number
}

/**
 * Uses one server as long as it answers. A request without an answer is not repeated, because it may have been carried out.
 * @internal
 */
export class GossipClient implements ClientProcess {
  protected turn: number

  constructor(
    protected readonly env: ClientEnv,
    protected readonly timeoutAfter: number,
  ) {
    this.turn = env.nodes('client').indexOf(env.id)
  }

  async invoke(request: unknown): Promise<void> {
    const { env, timeoutAfter: timeout } = this
    const servers = env.nodes('server')
    try {
      env.ok(await env.call(servers[this.turn % servers.length], request, { timeout }))
    } catch (error) {
      checkServerKnows('gossipClient', request, error)
      if (!unanswered(error)) throw error
      this.turn++
      env.info('no answer')
    }
  }
}

/**
 * Makes clients of `causalBroadcast` and of `replicas`.
 *
 * @example
 * ```ts
 * import { gossipClient } from 'seedbed/protocols/gossip'
 * const client = gossipClient({ timeout: 50 })
 * ```
 * @public
 */
export const gossipClient = readyFactory(
  'gossipClient',
  ({ timeout = 100 }: GossipClientOptions = {}, client: typeof GossipClient = GossipClient): ClientFactory =>
    (env: ClientEnv) =>
      new client(env, timeout),
  { options: { timeout: positiveTime } },
)
