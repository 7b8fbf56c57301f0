import { createRequire } from 'node:module'
import type * as BullMQ from 'bullmq'
import type { Redis } from 'ioredis'
import { InputError } from '../../../engine/input/index.js'
import { printNote } from '../output/print.js'
import { batchSize, type Work } from './jobs.js'
import type { Order } from './order.js'

/** The status that a worker publishes in Redis. */
export interface Presence {
  readonly name: string
  readonly threads: number
  /** The reason why the worker rejects a campaign, by campaign id. */
  readonly refuses: Readonly<Record<string, string>>
}

const PREFIX = 'seedbed'
const CAMPAIGNS = `${PREFIX}:campaigns`
const WORKERS = `${PREFIX}:workers`
/** A worker that has been silent for this time is no longer listed, in ms. */
const SILENCE = 10_000
const LONGEST_RETRY = 2_000

/** The shared state in Redis: the list of campaigns, a BullMQ queue for each, and the list of workers. */
export class QueueStore {
  private readonly queues = new Map<string, BullMQ.Queue<Work, string>>()

  private constructor(
    readonly bullmq: typeof BullMQ,
    private readonly redis: Redis,
  ) {}

  /**
   * Connects to Redis. After that, all calls wait while it is down.
   *
   * @throws InputError when BullMQ is not installed, or Redis cannot be reached
   */
  static async connect(url: string): Promise<QueueStore> {
    const [bullmq, { Redis }] = await Promise.all([import('bullmq'), import('ioredis')]).catch(notInstalled)
    requireVersion('bullmq', 6)
    requireVersion('ioredis', 5)
    const redis = new Redis(url, {
      lazyConnect: true,
      maxRetriesPerRequest: null,
      retryStrategy: (attempt) => Math.min(attempt * 100, LONGEST_RETRY),
    })
    // The address is shown without its password.
    const server = `Redis at ${new URL(url).host}`
    let cause: Error | undefined
    redis.on('error', (error: Error) => (cause ??= error))
    await redis.connect().catch((error: Error) => (cause ??= error))
    if (cause !== undefined) {
      redis.disconnect()
      const { message, code } = cause as NodeJS.ErrnoException
      throw new InputError('--queue', `${server} cannot be used: ${message || code}`)
    }
    let isDown = false
    redis.on('reconnecting', () => {
      if (!isDown) printNote(`${server} does not respond; waiting for it`)
      isDown = true
    })
    redis.on('ready', () => {
      if (isDown) printNote(`${server} answers again`)
      isDown = false
    })
    return new QueueStore(bullmq, redis)
  }

  /** The options of queues and workers of BullMQ. */
  get options(): { readonly connection: Redis; readonly prefix: string } {
    return { connection: this.redis, prefix: PREFIX }
  }

  queueOf({ id }: Order): BullMQ.Queue<Work, string> {
    let queue = this.queues.get(id)
    if (queue === undefined) {
      // BullMQ's events would hold a second copy of each result.
      queue = new this.bullmq.Queue<Work, string>(id, { ...this.options, streams: { events: { maxLen: 1 } } })
      // Errors of the connection are reported above.
      queue.on('error', () => undefined)
      this.queues.set(id, queue)
    }
    return queue
  }

  /** Registers a campaign. If it is already registered, changes nothing and returns false. */
  async announce(order: Order): Promise<boolean> {
    return (await this.redis.hsetnx(CAMPAIGNS, order.id, JSON.stringify(order))) === 1
  }

  /** Replaces the samples of a listed campaign by those of `order`. */
  async revise({ id, samples }: Order): Promise<void> {
    const listed = await this.redis.hget(CAMPAIGNS, id)
    if (listed !== null)
      await this.redis.hset(CAMPAIGNS, id, JSON.stringify({ ...(JSON.parse(listed) as Order), samples }))
  }

  async campaigns(): Promise<Order[]> {
    return (await this.redis.hvals(CAMPAIGNS)).sort().map((text) => JSON.parse(text) as Order)
  }

  /** Returns about how many seeds of a campaign have run, and how many of its jobs are waiting or running. */
  async progressOf(order: Order): Promise<{ readonly done: number; readonly open: number }> {
    const counts = await this.queueOf(order).getJobCounts('completed', 'waiting', 'active')
    const done = Math.min(order.seeds, counts.completed * batchSize(order))
    return { done, open: counts.waiting + counts.active }
  }

  /** Removes a campaign with its jobs and results. */
  async remove(order: Order): Promise<void> {
    await this.redis.hdel(CAMPAIGNS, order.id)
    await this.queueOf(order).obliterate({ force: true })
  }

  /** Publishes a worker's status, which expires unless it is renewed. */
  async appear(worker: Presence): Promise<void> {
    await this.redis.set(`${WORKERS}:${worker.name}`, JSON.stringify(worker), 'PX', SILENCE)
    await this.redis.sadd(WORKERS, worker.name)
  }

  async disappear(name: string): Promise<void> {
    await this.redis.srem(WORKERS, name)
  }

  async workers(): Promise<Presence[]> {
    const present: Presence[] = []
    const names = (await this.redis.smembers(WORKERS)).sort()
    const texts = await Promise.all(names.map((name) => this.redis.get(`${WORKERS}:${name}`)))
    for (const [i, text] of texts.entries()) {
      if (text === null) await this.disappear(names[i])
      else present.push(JSON.parse(text) as Presence)
    }
    return present
  }

  async close(): Promise<void> {
    await Promise.all([...this.queues.values()].map((queue) => queue.close()))
    this.redis.disconnect()
  }
}

function notInstalled(error: NodeJS.ErrnoException): never {
  if (error.code !== 'ERR_MODULE_NOT_FOUND') throw error
  throw new InputError(
    '--queue',
    'requires packages that are not installed: npm install --save-dev bullmq ioredis',
  )
}

/** Checks the major version at run time. package.json allows any version, so that projects without a queue get no dependency conflict. */
function requireVersion(name: string, least: number): void {
  const { version } = createRequire(import.meta.url)(`${name}/package.json`) as { version: string }
  if (Number.parseInt(version) < least)
    throw new InputError('--queue', `requires ${name} ${least} or later, but ${version} is installed`)
}
