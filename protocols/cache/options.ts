import type { Latency, NodeId } from 'seedbed'
import { checkWholeNumber } from '../replicated-log/replicated-log.js'
import { CACHE_RULES } from '../common/cache-rules.js'
import * as rule from '../common/option-rules.js'
import type { Eviction } from './entries.js'

/**
 * How a cache detects that a key was invalidated during a load.
 *
 * - `leases`: the load began before the invalidation. Invalidations need no versions.
 * - `versions`: the loaded version is older than that of the invalidation.
 * - `none`: it does not detect this, and keeps the old value until it expires.
 * @internal
 */
export type LateFills = 'leases' | 'versions' | 'none'

/** Options of a `ReadThroughCache`. Times in ms. @public */
export interface ReadThroughCacheOptions {
  /** The maximum age of an answer, counted from the beginning of its load. Default: 1000. */
  readonly ttl?: number
  /** The share of `ttl` by which entries may expire earlier, so that they do not all expire together. Default: 0.2. */
  readonly jitter?: number
  /** The maximum number of entries. Default: 1000. */
  readonly capacity?: number
  /** Which entry is removed when the cache is full. Default: `lru`. */
  readonly eviction?: Eviction
  /** Default: `leases`. */
  readonly lateFills?: LateFills
  /** How long a load may take. Default: 100. */
  readonly timeout?: number
  /** How long an expired entry may still be used as a stale answer after a failed load. Default: 0. */
  readonly staleFor?: number
  /** The pause after a failed load before the key is loaded again. Default: 50. */
  readonly retryAfter?: number
}

/** Options with every default filled in. @internal */
export type ReadThroughCacheSettings = Required<ReadThroughCacheOptions>

/** Options of `cacheServer`. @public */
export interface CacheServerOptions extends ReadThroughCacheOptions {
  /** The node of the store. Default: `store`. */
  readonly store?: NodeId
  /** A copy of the store that may be out of date. The cache uses it for keys without a recent invalidation. Default: none. */
  readonly replica?: NodeId
}

export const CACHE_SERVER_RULES: rule.OptionRules<CacheServerOptions> = {
  ...CACHE_RULES,
  store: rule.string,
  replica: rule.string,
}

/** Options of `originStore`. @public */
export interface OriginStoreOptions {
  /** The caches that get an invalidation after each write. Default: none. */
  readonly caches?: readonly NodeId[]
  /** The nodes with a copy of the store. Default: none. */
  readonly replicas?: readonly NodeId[]
  /** The duration of a write. Default: from 1 to 5 ms. */
  readonly commitTime?: Latency
}

export const ORIGIN_STORE_RULES: rule.OptionRules<OriginStoreOptions> = {
  caches: rule.array,
  replicas: rule.array,
  commitTime: rule.latency,
}

/** Fills in the defaults. @throws RangeError when an option makes no sense. */
export function cacheSettings(options: ReadThroughCacheOptions): ReadThroughCacheSettings {
  const filled: ReadThroughCacheSettings = {
    ttl: 1_000,
    jitter: 0.2,
    capacity: 1_000,
    eviction: 'lru',
    lateFills: 'leases',
    timeout: 100,
    staleFor: 0,
    retryAfter: 50,
    ...options,
  }
  const { ttl, jitter, capacity, timeout, staleFor, retryAfter } = filled
  for (const [name, ms] of Object.entries({ ttl, timeout }))
    if (!(ms > 0 && ms < Infinity)) throw new RangeError(`${name} is ${ms}; it must be above 0`)
  for (const [name, ms] of Object.entries({ staleFor, retryAfter }))
    if (!(ms >= 0 && ms < Infinity)) throw new RangeError(`${name} is ${ms}; it must be 0 or more`)
  if (!(jitter >= 0 && jitter < 1))
    throw new RangeError(`jitter is ${jitter}; it must be 0 or more, and less than 1`)
  checkWholeNumber('capacity', capacity, 1)
  checkWord('eviction', filled.eviction, ['lru', 'fifo'])
  checkWord('lateFills', filled.lateFills, ['leases', 'versions', 'none'])
  return filled
}

/** @throws RangeError if an option is none of the allowed words. */
function checkWord(option: string, word: string, allowed: readonly string[]): void {
  if (!allowed.includes(word))
    throw new RangeError(`${option} is ${JSON.stringify(word)}; it must be one of ${allowed.join(', ')}`)
}
