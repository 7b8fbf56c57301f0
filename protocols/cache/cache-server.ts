import type { Env, NodeId, ProcessFactory } from 'seedbed'
import { remote, Service, type Context } from 'seedbed/protocols/service'
import type { Json } from 'seedbed/protocols/state-machines'
import { readyFactory } from '../common/ready-factory.js'
import type { CacheMessage } from './messages.js'
import {
  CACHE_SERVER_RULES,
  cacheSettings,
  type CacheServerOptions,
  type ReadThroughCacheOptions,
} from './options.js'
import type { OriginStore } from './origin-store.js'
import { ReadThroughCache, type CacheLoad } from './read-through-cache.js'

/** `ReadThroughCache`, or a subclass. @internal */
export type CacheClass = new (
  env: Env,
  options: ReadThroughCacheOptions,
  load: CacheLoad<Json>,
) => ReadThroughCache

/** A node with a read-through cache in front of a store. @public */
export class CacheServer extends Service {
  protected readonly cache: ReadThroughCache

  constructor(
    env: Env,
    protected readonly options: CacheServerOptions,
    cache: CacheClass = ReadThroughCache,
  ) {
    super(env)
    const { timeout } = cacheSettings(options)
    const load = (key: string, context: Context) =>
      remote<OriginStore>(env, this.sourceOf(key), { timeout }).read({ key }, context)
    this.cache = new cache(env, options, load)
  }

  read({ key }: { readonly key: string }, context: Context) {
    return this.cache.get(key, context)
  }

  override async receive(message: CacheMessage, from: NodeId): Promise<void> {
    if (message.type === 'cache/invalidate') this.cache.invalidate(message.key, message.version)
    else if (message.type !== 'store/copy') await super.receive(message, from)
  }

  /** Returns the node to load from. After a recent write, the replica may not have the new value yet. */
  protected sourceOf(key: string): NodeId {
    const { store = 'store', replica = store } = this.options
    return this.cache.wasInvalidated(key) ? store : replica
  }
}

/** Replacements for the classes of a cache node, for mutants. @internal */
export interface CacheServerClasses {
  readonly server?: typeof CacheServer
  readonly cache?: CacheClass
}

/**
 * Makes nodes that cache the values of a store.
 *
 * @throws InputError when an option is invalid
 *
 * @example
 * ```ts
 * import { services } from 'seedbed'
 * import { cacheServer, originStore } from 'seedbed/protocols/cache'
 * const servers = services({ store: originStore({ caches: ['cache'] }), cache: cacheServer({ ttl: 500 }) })
 * ```
 * @public
 */
export const cacheServer = readyFactory(
  'cacheServer',
  (
    options: CacheServerOptions = {},
    { server = CacheServer, cache = ReadThroughCache }: CacheServerClasses = {},
  ): ProcessFactory => {
    cacheSettings(options)
    return (env: Env) => new server(env, options, cache)
  },
  { options: CACHE_SERVER_RULES, classes: ['server', 'cache'] },
)
