import type { ClientEnv, ClientFactory } from 'seedbed'
import { ask } from '../service/remote.js'
import { finiteTime, positiveTime } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'
import { FOLLOWER_RULES, Follower, type FollowerOptions } from './controller.js'
import type { PodAnswer } from './kubelet.js'
import type { Address } from './objects.js'

/** Options of a client with its proxy. Times are in ms. @internal */
export interface ProxyClientOptions extends FollowerOptions {
  /** The deployment that it calls. */
  readonly app: string
  /** How long the proxy collects changes before it writes its rules. Default: 1 s, as in kube-proxy. */
  readonly proxyDelay?: number
  /** How long it waits for an answer. Default: 1 s. */
  readonly timeout?: number
}

/** Calls a deployment through a proxy, which knows its endpoints with a delay. @internal */
export class ProxyClient extends Follower {
  /** The pods to which the proxy sends requests. */
  private rules: readonly Address[] = []

  constructor(
    protected override readonly env: ClientEnv,
    private readonly options: ProxyClientOptions,
  ) {
    super(env, ['Endpoints'], options)
  }

  protected async sync(): Promise<void> {
    const latest = () => this.objects.get('Endpoints', this.options.app)?.addresses ?? []
    if (latest() === this.rules) return
    await this.env.sleep(this.options.proxyDelay ?? 1_000)
    this.rules = latest()
  }

  async invoke(): Promise<void> {
    if (this.rules.length === 0) return this.env.fail('the proxy knows no endpoint')
    const { node, uid } = this.env.random('endpoint').pick(this.rules)
    const answer = await ask<PodAnswer>(this.env, node, { uid }, this.options.timeout ?? 1_000)
    if (answer === undefined) this.env.info('no answer')
    else if ('refused' in answer) this.env.fail('connection refused')
    else if ('failed' in answer) this.env.fail('internal error')
    else this.env.ok(answer)
  }
}

/**
 * Makes clients that call a deployment through their own proxies.
 *
 * @example
 * ```ts
 * import { proxyClient } from './client.js'
 * const client = proxyClient({ app: 'web', proxyDelay: 3_000 })
 * ```
 * @internal
 */
export const proxyClient = readyFactory(
  'proxyClient',
  (options: ProxyClientOptions, client: typeof ProxyClient = ProxyClient): ClientFactory =>
    (env: ClientEnv) =>
      new client(env, options),
  {
    options: {
      ...FOLLOWER_RULES,
      app: rule.required(rule.string),
      proxyDelay: finiteTime,
      timeout: positiveTime,
    },
  },
)
