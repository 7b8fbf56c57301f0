import {
  at,
  type Check,
  everyFaultBut,
  kvWorkload,
  lognormal,
  type Nemesis,
  nemesis,
  onlyFaults,
  recovers,
  seconds,
  services,
  sometimes,
  uniform,
} from 'seedbed'
import {
  cacheClient,
  cacheInvariants,
  cacheServer,
  originStore,
  type ReadThroughCacheOptions,
} from './index.js'
import {
  freshAfterInvalidation,
  lateFill,
  readsAreRecent,
  cacheSometimes,
  staleAnswer,
} from './invariants.js'
import { OriginReplica } from './origin-store.js'
import type { CacheLoadNote } from './messages.js'
import {
  answersComeFromTheStore,
  everyCacheIsTold,
  failedLoadsAreRetried,
  keepsToCapacity,
  staleAnswersAreMarked,
  toldCachesAreFresh,
} from './message-invariants.js'
import { ownScenario } from '../common/own-scenario.js'
import { byOptionsOfServers } from '../common/options-of-servers.js'
import { cacheSettings, type ReadThroughCacheSettings } from './options.js'
import { permanentFaults } from '../common/fault-models.js'

/** The ways in which caches learn of writes, and handle loads that an invalidation has overtaken. */
const invalidationModes = {
  leases: { invalidates: true, lateFills: 'leases', checks: [freshAfterInvalidation], sometimes: [lateFill] },
  versions: {
    invalidates: true,
    lateFills: 'versions',
    checks: [freshAfterInvalidation],
    sometimes: [lateFill],
  },
  invalidations: { invalidates: true, lateFills: 'none', checks: [], sometimes: [] },
  ttl: { invalidates: false, lateFills: 'none', checks: [], sometimes: [] },
} as const

/**
 * Faults outside of the model. A connection delivers no request twice, a node must return to answer its clients, and the store
 * needs its disk.
 */
const excludedFaults = [...permanentFaults, 'duplicate'] as const

/** Makes checks with the options of the running caches, or else with those of the scenario. */
const withCacheOptions = (
  options: ReadThroughCacheOptions,
  make: (options: ReadThroughCacheSettings) => readonly Check[],
): Check[] =>
  byOptionsOfServers(
    cacheSettings(options),
    make,
    (server: { cache?: object; options?: object }) => server.cache && server.options,
  )

/**
 * Two caches in front of a store. `seedbed compare cached-store` compares stale reads and costs: with leases, with versions, with
 * invalidations alone, and with a time to live alone.
 * @public
 */
export const cachedStore = ownScenario({
  name: 'cached-store',
  summary: 'two read-through caches in front of a store: leases, versions, invalidations or a time to live',
  parameters: {
    freshness: 'leases',
    eviction: 'lru',
    capacity: 4,
    ttl: 1_000,
    clients: 6,
    keys: 5,
    operations: 50,
    seconds: 6,
  },
  choices: { freshness: Object.keys(invalidationModes), eviction: ['lru', 'fifo'] },
  shrinks: { clients: 1 },
  build: ({ freshness, eviction, capacity, ttl, clients, keys, operations, seconds: length }) => {
    const { invalidates, lateFills, checks, sometimes } = invalidationModes[freshness]
    const caches = ['cache-1', 'cache-2']
    const options: ReadThroughCacheOptions = { ttl, eviction, capacity, lateFills, staleFor: 500 }
    const usual = kvWorkload({ keys, operations, mix: { get: 7, put: 3, cas: 0, delete: 0 } })
    const cache = cacheServer(options)
    return {
      servers: services({
        store: originStore({ caches: invalidates ? caches : [] }),
        'cache-1': cache,
        'cache-2': cache,
      }),
      clients: {
        count: clients,
        process: cacheClient({ caches }),
        // A read uses both a cache and the store.
        workload: { ...usual, probe: () => ({ f: 'get', key: 'k0' }) },
      },
      network: { latency: lognormal(3, 1) },
      faults: nemesis({ most: 10 }),
      faultModel: everyFaultBut(...excludedFaults),
      duration: seconds(length),
      checks: [
        ...withCacheOptions(options, (given) => [
          ...cacheInvariants(given),
          ...checks,
          answersComeFromTheStore(caches, given),
          staleAnswersAreMarked(caches, given),
          keepsToCapacity(caches, given.capacity),
          failedLoadsAreRetried(caches, given),
        ]),
        ...(invalidates ? [everyCacheIsTold('store', caches)] : []),
        ...(checks.length > 0 ? [toldCachesAreFresh(caches)] : []),
        ...withCacheOptions(options, (given) => [readsAreRecent(given)]),
        recovers({ within: seconds(3) }),
      ],
      sometimes: [...cacheSometimes, staleAnswer, ...sometimes],
    }
  },
})

/** Repeatedly delays messages of the store for a short time, so that later ones overtake them. */
const slowMoments: Nemesis = ({ random, duration }) =>
  Array.from({ length: Math.floor(duration / 100) }, (_, n) => {
    const from = 100 * n + random.int(0, 80)
    return at(from)
      .rule({ from: 'store', to: 'cache', action: 'delay', ms: random.int(30, 80) })
      .lasting(10)
  })

const oldValueIsBack = sometimes('an old value that is back after its invalidation', (run) => {
  const monitor = freshAfterInvalidation.monitor(run)
  return { kinds: monitor.kinds!, noted: (...note) => monitor.noted!(...note) !== undefined }
})

/**
 * Reproduces a report about GreptimeDB (https://github.com/GreptimeTeam/greptimedb/pull/7825) and others. A cache reads a value,
 * the value is overwritten, and the invalidation arrives before the result of the read. Then the cache stores the old value until
 * it expires. With `--set lateFills=leases` or `versions` the cache detects this.
 * @public
 */
export const cachedStoreLateFill = ownScenario({
  name: 'cached-store-late-fill',
  summary:
    'an invalidation overtakes a load, and the old value stays in the cache (expected; --set lateFills=leases prevents it, --set tolerated=false shows the moment)',
  parameters: { lateFills: 'none', clients: 3, operations: 60, seconds: 4, tolerated: true },
  choices: { lateFills: ['none', 'leases', 'versions'] },
  shrinks: { clients: 1 },
  build: ({ lateFills, clients, operations, seconds: length, tolerated }) => {
    const options = { lateFills, ttl: 1_000 }
    return {
      servers: services({ store: originStore({ caches: ['cache'] }), cache: cacheServer(options) }),
      clients: {
        count: clients,
        process: cacheClient(),
        workload: kvWorkload({ keys: 4, operations, mix: { get: 7, put: 3, cas: 0, delete: 0 } }),
      },
      network: { latency: uniform(1, 3) },
      faults: slowMoments,
      faultModel: onlyFaults('rule'),
      schedules: false,
      duration: seconds(length),
      checks: [
        ...withCacheOptions(options, cacheInvariants),
        ...(lateFills !== 'none' || !tolerated ? [freshAfterInvalidation] : []),
        ...withCacheOptions(options, (given) => [readsAreRecent(given)]),
        recovers({ within: seconds(3) }),
      ],
      sometimes: [lateFills === 'none' ? oldValueIsBack : lateFill],
    }
  },
})

/** The replica learns of writes later than the cache. */
const lag: Nemesis = ({ random, duration }) =>
  Array.from({ length: Math.floor(duration / 500) }, (_, n) =>
    at(500 * n)
      .rule({ from: 'store', to: 'replica', action: 'delay', ms: random.int(20, 300) })
      .lasting(400),
  )

/**
 * A cache that loads from an outdated copy of the store. After an invalidation it loads the key from the store itself, like the
 * remote markers of Facebook (Nishtala et al., NSDI 2013).
 * @public
 */
export const cachedStoreReplica = ownScenario({
  name: 'cached-store-replica',
  summary: 'a cache that loads from a replica, and after an invalidation from the store itself',
  parameters: { ttl: 1_000, clients: 3, operations: 60, seconds: 4 },
  shrinks: { clients: 1 },
  build: ({ ttl, clients, operations, seconds: length }) => ({
    servers: services({
      store: originStore({ caches: ['cache'], replicas: ['replica'] }),
      replica: OriginReplica,
      cache: cacheServer({ ttl, replica: 'replica' }),
    }),
    clients: {
      count: clients,
      process: cacheClient(),
      workload: kvWorkload({ keys: 6, operations, mix: { get: 8, put: 2, cas: 0, delete: 0 } }),
    },
    network: { latency: uniform(1, 3) },
    faults: lag,
    faultModel: onlyFaults('rule'),
    schedules: false,
    duration: seconds(length),
    checks: [
      ...withCacheOptions({ ttl }, cacheInvariants),
      freshAfterInvalidation,
      ...withCacheOptions({ ttl }, (given) => [readsAreRecent(given)]),
      recovers({ within: seconds(3) }),
    ],
    sometimes: [
      sometimes('a key that is loaded again after an invalidation', () => {
        const invalidated = new Set<string>()
        return {
          kinds: ['cache-invalidated', 'cache-load'],
          noted(_node, kind, { key }: CacheLoadNote) {
            if (kind === 'cache-invalidated') invalidated.add(key)
            return kind === 'cache-load' && invalidated.has(key)
          },
        }
      }),
    ],
  }),
})

/** All scenarios of caches. */
export const cacheScenarios = [cachedStore, cachedStoreLateFill, cachedStoreReplica] as const
