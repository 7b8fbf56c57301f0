import { defineServer, option, type Server } from 'seedbed/server'
import type { Appendfsync } from './append-only-file.js'
import { VERSION } from './client.js'
import { checkNames, clusterOf, clusterOption } from './cluster/plan.js'
import { optionsOfContainer } from './container.js'
import { redisData } from './data.js'
import { redisMessages } from './describe.js'
import { RedisNode } from './redis-node.js'
import { SAVE_POINTS, savePointsOf } from './snapshot-file.js'

/** Options of `redis`. Except for `replicaOf` and `cluster`, names, meanings and defaults are those of `redis.conf`. @public */
export interface RedisOptions {
  /** The port on which the server listens. Default: 6379. */
  readonly port?: number
  /**
   * When snapshots are written: after 3600 seconds if there was at least 1 change, and so on. A crash loses all changes since the last snapshot. `''` means never.
   * Default: `3600 1 300 100 60 10000`.
   */
  readonly save?: string
  /**
   * Whether each change is also written to an append-only file, which is read when the server starts. Default: false, or true if `appendfsync` is given.
   */
  readonly appendonly?: boolean
  /**
   * When the append-only file is flushed: `always` before a command is answered, `everysec` within a second, `no` when the operating system writes it,
   * after 30 seconds. A crash of the machine loses unflushed changes. Default: `everysec`.
   */
  readonly appendfsync?: Appendfsync
  /** A master rejects writes if fewer replicas than this are connected and have answered within `minReplicasMaxLag`. Default: 0, never. */
  readonly minReplicasToWrite?: number
  /** The time within which a replica must have answered, s. Default: 10. */
  readonly minReplicasMaxLag?: number
  /** The node that this server replicates, with an optional port: `main:7000`. Default: none; the default port is the one at which that server listens. */
  readonly replicaOf?: string
  /**
   * The masters of a Redis Cluster with their replicas, by the names of their nodes: `{ 'redis-1': ['redis-4'], 'redis-2': ['redis-5'], 'redis-3': ['redis-6'] }`. Give all
   * these nodes the same options. The masters share the hash slots evenly. Default: none, a server without cluster.
   */
  readonly cluster?: Readonly<Record<string, readonly string[]>>
  /** The time without an answer after which a node of the cluster is regarded as down, ms. Default: 15000. */
  readonly clusterNodeTimeout?: number
}

/**
 * Returns a node that runs a simulated Redis server. Programs connect to its name in the scenario with their usual client: ioredis, node-redis, bullmq,
 * redlock. The server behaves like Redis 7.0, in virtual time.
 *
 * A plan may promote a replica, `at(2000).operate('redis-2', 'promote')`, and make a server follow another one,
 * `at(3000).operate('redis-1', 'follow', 'redis-2')`. In a cluster, `promote` makes a replica the master of its slots, and
 * `at(3000).operate('redis-2', 'import', '0-99')` moves slots to a master.
 *
 * @throws InputError when an option is unknown or its value is invalid
 *
 * @example
 * ```ts
 * import { programs } from 'seedbed/node'
 * import { redis } from 'seedbed/redis'
 * const servers = programs({ redis: redis({ appendfsync: 'always' }), 'redis-2': redis({ replicaOf: 'redis' }) })
 * servers.count // => 2
 * ```
 * @public
 */
export const redis: Server<RedisOptions> = defineServer({
  name: 'redis',
  product: `Redis ${VERSION}`,
  options: {
    port: option.port(6379),
    save: option.other(
      SAVE_POINTS,
      `a list of seconds and changes, such as "${SAVE_POINTS}"`,
      (text) => typeof text === 'string' && savePointsOf(text) !== undefined,
    ),
    appendonly: option.flag(undefined),
    appendfsync: option.other<Appendfsync | undefined>(
      undefined,
      '"always", "everysec" or "no"',
      (word) => word === 'always' || word === 'everysec' || word === 'no',
    ),
    minReplicasToWrite: option.integer(0),
    minReplicasMaxLag: option.integer(10),
    replicaOf: option.other<string | undefined>(
      undefined,
      'the name of a node or "name:port"',
      (text) => typeof text === 'string' && /^[^\s:]+([:\s]\d+)?$/.test(text),
    ),
    cluster: clusterOption,
    clusterNodeTimeout: option.integer(15_000, { min: 1 }),
  },
  prepare(options) {
    const { port, minReplicasToWrite, minReplicasMaxLag, replicaOf, appendfsync = 'everysec' } = options
    // Earlier versions wrote an append-only file by default. Scenarios that set `appendfsync` still get one.
    const { appendonly = options.appendfsync !== undefined } = options
    const ports: Readonly<Record<string, number>> = {}
    const persistence = { savePoints: savePointsOf(options.save)!, appendonly, appendfsync }
    return {
      port,
      minReplicasToWrite,
      minReplicasMaxLag,
      ...persistence,
      replicaOf,
      cluster: clusterOf(options),
      ports,
    }
  },
  join(settings, node, ports) {
    if (settings.cluster !== undefined) checkNames(settings.cluster.plan, node, Object.keys(ports))
    return { ...settings, ports }
  },
  create: (env, settings) => new RedisNode(env, settings),
  messages: redisMessages,
  data: redisData,
  received: (node: RedisNode) => node.database.published.tables,
  env: (host, { port }) => ({ REDIS_URL: `redis://${host}:${port}`, REDIS_HOST: host }),
  init: {
    images: ['redis', 'redis-stack', 'redis-stack-server', 'valkey', 'keydb', 'dragonfly'],
    packages: [
      'redis',
      'ioredis',
      'iovalkey',
      'bull',
      'bullmq',
      'bee-queue',
      '@redis/client',
      '@keyv/redis',
      '@fastify/redis',
      'cache-manager-redis*',
      'cache-manager-ioredis*',
    ],
    schemes: ['redis', 'rediss'],
    variables: ['REDIS', 'VALKEY', 'IOREDIS', 'REDISCLOUD', 'REDISTOGO'],
    // The server has no password. ioredis accepts that, but node-redis throws.
    requiredLogin: (packages) => (packages.includes('redis') ? { user: '', password: '' } : {}),
    url: (address, { database }) => `redis://${address}${database === undefined ? '' : `/${database}`}`,
    options: (project) => ({ ...optionsOfContainer(project) }),
  },
})
