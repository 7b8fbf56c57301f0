import type { ClientEnv, ClientFactory, ClientProcess } from 'seedbed'
import { ask } from '../service/remote.js'
import type { KvCommand } from 'seedbed/protocols/state-machines'
import { unsupportedOperation } from '../common/operations.js'
import { positiveTime } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'
import type { JobDone, PublisherConfirm, QueuedJob } from './messages.js'

/** Options of `jobPublisher`. Times in ms. @public */
export interface JobPublisherOptions {
  /** The node of the broker. Default: `broker`. */
  readonly broker?: string
  /** The node of the result store, which the client reads directly. Default: `store`. */
  readonly store?: string
  /** The timeout for a confirm and for a read. Default: 250. */
  readonly timeout?: number
  /** The number of attempts to publish a job without a confirm. Each attempt may add it to the queue. Default: 3. */
  readonly attempts?: number
  /** The time for which the client waits for the result of a job. Default: 800. */
  readonly patience?: number
}

/** Publishes changes to the store as jobs, and waits for the result from a worker. @internal */
export class JobPublisher implements ClientProcess<JobDone, KvCommand> {
  protected waitsFor: string | undefined

  constructor(
    protected readonly env: ClientEnv,
    protected readonly settings: Required<JobPublisherOptions>,
  ) {}

  async invoke(command: KvCommand, id: number): Promise<void> {
    if (command === null || command === undefined)
      throw unsupportedOperation('jobPublisher', command, 'those of kvWorkload()')
    if (command.f === 'get') return this.read(command)
    const job = `${this.env.id}.${id}`
    this.waitsFor = job
    this.env.setTimer('patience', this.settings.patience)
    for (let attempt = 0; attempt < this.settings.attempts && this.waitsFor === job; attempt++)
      if (await this.publish({ job, client: this.env.id, command })) return
  }

  /** Publishes a job. Without a confirm the outcome is unknown, and another attempt may add the job to the queue twice. */
  protected async publish(job: QueuedJob): Promise<boolean> {
    const { broker, timeout } = this.settings
    const confirm = await ask<PublisherConfirm>(this.env, broker, job, timeout)
    if (confirm !== undefined) this.env.note('confirmed', { message: confirm.message })
    return confirm !== undefined
  }

  protected async read(command: KvCommand): Promise<void> {
    const { store, timeout } = this.settings
    const value = await ask(this.env, store, { command }, timeout)
    if (value === undefined) this.env.fail('the store did not answer')
    else this.env.ok(value)
  }

  receive({ job, result }: JobDone): void {
    if (job !== this.waitsFor) return
    this.waitsFor = undefined
    this.env.cancelTimer('patience')
    this.env.ok(result)
  }

  timeout(): void {
    this.waitsFor = undefined
    this.env.info('no result in time')
  }
}

/**
 * Creates clients of a work queue.
 *
 * @example
 * ```ts
 * import { jobPublisher } from 'seedbed/protocols/work-queue'
 * const client = jobPublisher({ attempts: 1 }) // does not repeat a job
 * ```
 * @public
 */
export const jobPublisher = readyFactory(
  'jobPublisher',
  (
    options: JobPublisherOptions = {},
    publisher: typeof JobPublisher = JobPublisher,
  ): ClientFactory<JobDone> => {
    const filled = {
      broker: 'broker',
      store: 'store',
      timeout: 250,
      attempts: 3,
      patience: 800,
      ...options,
    }
    return (env: ClientEnv) => new publisher(env, filled)
  },
  {
    options: {
      broker: rule.string,
      store: rule.string,
      timeout: positiveTime,
      attempts: rule.integer(1),
      patience: positiveTime,
    },
  },
)
