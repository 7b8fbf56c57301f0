export { cacheClient, type CacheClientOptions } from './client.js'
export { cacheServer, CacheServer, type CacheClass } from './cache-server.js'
export { Coalescing, type CoalescingOptions } from './coalescing.js'
export { cacheInvariants } from './invariants.js'
export type { CacheMessage } from './messages.js'
export type { CacheServerOptions, OriginStoreOptions, ReadThroughCacheOptions } from './options.js'
export { originStore, OriginStore, type OriginReplica } from './origin-store.js'
export {
  ReadThroughCache,
  type CachedValue,
  type CacheLoad,
  type KeyInvalidation,
  type LoadedValue,
  type Versioned,
} from './read-through-cache.js'
