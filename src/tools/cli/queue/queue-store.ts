import { createRequire } from 'node:module'
import type * as BullMQ from 'bullmq'
import type { Redis } from 'ioredis'
import { InputError } from '../../../engine/input/index.js'
import { printNote } from '../output/print.js'
import { getBatchSize, type QueueJob } from './jobs.js'
import type { QueuedCampaign } from './order.js'

/** The status that a worker publishes in Redis. */
export interface WorkerStatus {
  readonly name: string
  readonly threads: number
  /** The reason why the worker rejects a campaign, by campaign id. */
  readonly refuses: Readonly<Record<string, string>>
}

const KEY_PREFIX = 'seedbed'
const CAMPAIGNS_KEY = `${KEY_PREFIX}:campaigns`
const WORKERS_KEY = `${KEY_PREFIX}:workers`
/** A worker that has been silent for this time is no longer listed, in ms. */
const WORKER_TTL_MS = 10_000
const MAX_RETRY_DELAY_MS = 2_000

/** The shared state in Redis: the list of campaigns, a BullMQ queue for each, and the list of workers. */
export class QueueStore {
  private readonly queues = new Map<string, BullMQ.Queue<QueueJob, string>>()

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
    const [bullmq, { Redis }] = await Promise.all([import('bullmq'), import('ioredis')]).catch(
      throwNotInstalled,
    )
    requireVersion('bullmq', 6)
    requireVersion('ioredis', 5)
    const redis = new Redis(url, {
      lazyConnect: true,
      maxRetriesPerRequest: null,
      retryStrategy: (attempt) => Math.min(attempt * 100, MAX_RETRY_DELAY_MS),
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
    return { connection: this.redis, prefix: KEY_PREFIX }
  }

  queueOf({ id }: QueuedCampaign): BullMQ.Queue<QueueJob, string> {
    let queue = this.queues.get(id)
    if (queue === undefined) {
      // BullMQ's events would hold a second copy of each result.
      queue = new this.bullmq.Queue<QueueJob, string>(id, {
        ...this.options,
        streams: { events: { maxLen: 1 } },
      })
      // Errors of the connection are reported above.
      queue.on('error', () => undefined)
      this.queues.set(id, queue)
    }
    return queue
  }

  /** Registers a campaign. If it is already registered, changes nothing and returns false. */
  async announce(order: QueuedCampaign): Promise<boolean> {
    return (await this.redis.hsetnx(CAMPAIGNS_KEY, order.id, JSON.stringify(order))) === 1
  }

  /** Replaces the samples of a listed campaign by those of `order`. */
  async revise({ id, samples }: QueuedCampaign): Promise<void> {
    const listed = await this.redis.hget(CAMPAIGNS_KEY, id)
    if (listed !== null)
      await this.redis.hset(
        CAMPAIGNS_KEY,
        id,
        JSON.stringify({ ...(JSON.parse(listed) as QueuedCampaign), samples }),
      )
  }

  async campaigns(): Promise<QueuedCampaign[]> {
    return (await this.redis.hvals(CAMPAIGNS_KEY)).sort().map((text) => JSON.parse(text) as QueuedCampaign)
  }

  /** Returns about how many seeds of a campaign have run, and how many of its jobs are waiting or running. */
  async progressOf(order: QueuedCampaign): Promise<{ readonly done: number; readonly open: number }> {
    const counts = await this.queueOf(order).getJobCounts('completed', 'waiting', 'active')
    const done = Math.min(order.seeds, counts.completed * getBatchSize(order))
    return { done, open: counts.waiting + counts.active }
  }

  /** Removes a campaign with its jobs and results. */
  async remove(order: QueuedCampaign): Promise<void> {
    await this.redis.hdel(CAMPAIGNS_KEY, order.id)
    await this.queueOf(order).obliterate({ force: true })
  }

  /** Publishes a worker's status, which expires unless it is renewed. */
  async appear(worker: WorkerStatus): Promise<void> {
    await this.redis.set(`${WORKERS_KEY}:${worker.name}`, JSON.stringify(worker), 'PX', WORKER_TTL_MS)
    await this.redis.sadd(WORKERS_KEY, worker.name)
  }

  async disappear(name: string): Promise<void> {
    await this.redis.srem(WORKERS_KEY, name)
  }

  async workers(): Promise<WorkerStatus[]> {
    const present: WorkerStatus[] = []
    const names = (await this.redis.smembers(WORKERS_KEY)).sort()
    const texts = await Promise.all(names.map((name) => this.redis.get(`${WORKERS_KEY}:${name}`)))
    for (const [i, text] of texts.entries()) {
      if (text === null) await this.disappear(names[i])
      else present.push(JSON.parse(text) as WorkerStatus)
    }
    return present
  }

  async close(): Promise<void> {
    await Promise.all([...this.queues.values()].map((queue) => queue.close()))
    this.redis.disconnect()
  }
}

function throwNotInstalled(error: NodeJS.ErrnoException): never {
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
