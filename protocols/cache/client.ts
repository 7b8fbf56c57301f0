import type { ClientEnv, ClientFactory, NodeId } from 'seedbed'
import { remote, ServiceClient, success, type Context, type Result } from 'seedbed/protocols/service'
import type { KvCommand } from 'seedbed/protocols/state-machines'
import { isSimulated, unsupportedOperation } from '../common/operations.js'
import { checkServerKnows } from '../common/unknown-command.js'
import { positiveTime } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'
import type { CacheServer } from './cache-server.js'
import type { OriginStore } from './origin-store.js'

/** Options of `cacheClient`. Times in ms. @public */
export interface CacheClientOptions {
  /** The caches. Each client reads from one of them, or from the store if the list is empty. Default: `cache`. */
  readonly caches?: readonly NodeId[]
  /** The node of the store. Default: `store`. */
  readonly store?: NodeId
  /** How long a request may take. Default: 250. */
  readonly timeout?: number
}

/** Reads from a cache, and writes to the store. @internal */
export class CacheClient extends ServiceClient<KvCommand> {
  constructor(
    env: ClientEnv,
    protected readonly settings: Required<CacheClientOptions>,
  ) {
    super(env)
  }

  protected async perform(command: KvCommand, context: Context): Promise<Result<unknown>> {
    const { store, timeout } = this.settings
    if (command?.f === undefined) throw unsupportedOperation('cacheClient', command, 'those of kvWorkload()')
    if (command.f !== 'get') {
      const written = await remote<OriginStore>(this.env, store, { timeout }).write(command, context)
      if (!written.ok && isSimulated(this.env)) checkServerKnows('cacheClient', command, written.reason)
      return written
    }
    const source = remote<CacheServer>(this.env, this.source(), { timeout })
    const read = await source.read({ key: command.key }, context)
    return read.ok ? success(read.value.value) : read
  }

  /** Returns the cache of this client, which is always the same. */
  protected source(): NodeId {
    const { caches, store } = this.settings
    return caches[this.env.nodes('client').indexOf(this.env.id) % caches.length] ?? store
  }
}

/**
 * Makes clients of a cached store.
 *
 * @example
 * ```ts
 * import { cacheClient } from 'seedbed/protocols/cache'
 * const client = cacheClient({ caches: ['cache-1', 'cache-2'] })
 * ```
 * @public
 */
export const cacheClient = readyFactory(
  'cacheClient',
  (options: CacheClientOptions = {}, client: typeof CacheClient = CacheClient): ClientFactory =>
    (env: ClientEnv) =>
      new client(env, { caches: ['cache'], store: 'store', timeout: 250, ...options }),
  { options: { caches: rule.array, store: rule.string, timeout: positiveTime } },
)
