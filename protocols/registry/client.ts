import { type ClientEnv, type ClientFactory } from 'seedbed'
import { failure, ServiceClient, type Context, type Result } from 'seedbed/protocols/service'
import { request } from '../service/remote.js'
import {
  type Discovery,
  DNS_RULES,
  WATCH_RULES,
  DnsDiscovery,
  type DnsDiscoveryOptions,
  WatchDiscovery,
  type WatchDiscoveryOptions,
} from './discovery.js'
import { positiveTime } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { checkOperation } from '../common/operations.js'
import { readyFactory } from '../common/ready-factory.js'

/** Options of `discoveringClient`. @internal */
export interface DiscoveringClientOptions {
  readonly service: string
  /** How the client learns of instances. Default: `watch`. */
  readonly by?: 'watch' | 'dns'
  readonly watch?: WatchDiscoveryOptions
  readonly dns?: DnsDiscoveryOptions
  /** How long a call may take, ms. Default: 50. */
  readonly timeout?: number
}

const RULES: rule.OptionRules<DiscoveringClientOptions> = {
  service: rule.required(rule.string),
  by: rule.oneOf('watch', 'dns'),
  watch: rule.objectOf(WATCH_RULES),
  dns: rule.objectOf(DNS_RULES),
  timeout: positiveTime,
}

/** Replacements for parts of the client, for mutants. */
interface DiscoveringClasses {
  readonly watch?: typeof WatchDiscovery
  readonly dns?: typeof DnsDiscovery
}

/** Finds an instance for each operation, and calls it. @internal */
export class DiscoveringClient extends ServiceClient {
  constructor(
    env: ClientEnv,
    readonly discovery: Discovery,
    private readonly callTimeout: number,
  ) {
    super(env)
  }

  start(): Promise<void> {
    return this.discovery.run()
  }

  protected async perform(input: unknown, context: Context): Promise<Result<unknown>> {
    if ('f' in Object(input)) checkOperation('discoveringClient', input, ['greet'])
    const { instances, service } = this.discovery
    if (instances.length === 0) return failure('unavailable', `no instance of ${service} is known`)
    const { id, address } = this.env.random('instance').pick(instances)
    const result = await request(this.env, address, 'greet', null, context, this.callTimeout)
    this.env.note('called', { id, answered: result.ok })
    return result
  }
}

/**
 * Makes clients that find an instance of a service and call it.
 *
 * @example
 * ```ts
 * import { discoveringClient } from './client.js'
 * const client = discoveringClient({ service: 'web', by: 'dns', dns: { server: 'resolver' } })
 * ```
 * @internal
 */
export const discoveringClient = readyFactory(
  'discoveringClient',
  (
    { service, by = 'watch', watch, dns, timeout = 50 }: DiscoveringClientOptions,
    { watch: Watch = WatchDiscovery, dns: Dns = DnsDiscovery }: DiscoveringClasses = {},
  ): ClientFactory =>
    (env: ClientEnv) => {
      const discovery = by === 'watch' ? new Watch(env, service, watch) : new Dns(env, service, dns)
      return new DiscoveringClient(env, discovery, timeout)
    },
  { options: RULES, classes: ['watch', 'dns'] },
)
