import type { Env, NodeId, Process, Makes, ProcessFactory } from 'seedbed'
import { countStart } from 'seedbed/protocols/journal'
import { ask } from '../service/remote.js'
import type { Json } from 'seedbed/protocols/state-machines'
import { readyFactory } from '../common/ready-factory.js'
import { checkServerKnows } from '../common/unknown-command.js'
import type { QueueDelivery, SettlementOutcome, WorkQueueMessage } from './messages.js'
import {
  QUEUE_WORKER_RULES,
  queueWorkerSettings,
  type QueueWorkerOptions,
  type QueueWorkerSettings,
} from './options.js'

/** Carries out the jobs from the broker, and writes their results to the result store. @public */
export class QueueWorker implements Process<WorkQueueMessage> {
  protected life = 0

  constructor(
    protected readonly env: Env,
    protected readonly settings: QueueWorkerSettings,
  ) {}

  start(): void {
    this.life = countStart(this.env.disk)
    this.timeout()
  }

  timeout(): void {
    const { broker, prefetch, acknowledge, heartbeat } = this.settings
    this.env.send(broker, { type: 'subscribe', life: this.life, prefetch, acknowledge })
    this.env.setTimer('heartbeat', heartbeat)
  }

  async receive(message: WorkQueueMessage, from: NodeId): Promise<void> {
    if (message.type === 'delivery') await this.handleDelivery(message, from)
  }

  /** Handles a delivery. The acknowledgement comes last, so that a job is repeated if the worker crashes. */
  protected async handleDelivery(delivery: QueueDelivery, broker: NodeId): Promise<void> {
    const { message, tag, redelivered } = delivery
    this.env.note('received', { message, tag, redelivered })
    const result = await this.work(delivery)
    if (result !== undefined) this.env.send(delivery.client, { type: 'done', job: delivery.job, result })
    this.settle(delivery, broker, result === undefined ? 'requeue' : 'acknowledge')
  }

  /** Returns the result of a job, or undefined if it failed or its outcome is unknown. */
  protected async work({ job, client, command }: QueueDelivery): Promise<Json | undefined> {
    const { work, store, timeout, failsAt } = this.settings
    await this.env.sleep(this.env.random('work').between(...work))
    if (failsAt(command)) return undefined
    try {
      return await ask<Json>(this.env, store, { job, client, command }, timeout)
    } catch (error) {
      checkServerKnows('jobPublisher', command, error)
      throw error
    }
  }

  protected settle({ message, tag }: QueueDelivery, broker: NodeId, outcome: SettlementOutcome): void {
    if (this.settings.acknowledge === 'automatic') return
    if (outcome === 'acknowledge') this.env.note('acknowledged', { message })
    this.env.send(broker, { type: 'settle', tag, outcome })
  }
}

/**
 * Creates workers.
 *
 * @throws InputError when an option is invalid
 *
 * @example
 * ```ts
 * import { queueWorker } from 'seedbed/protocols/work-queue'
 * const worker = queueWorker({ prefetch: 10, acknowledge: 'automatic' })
 * ```
 * @public
 */
export const queueWorker = readyFactory(
  'queueWorker',
  (
    options: QueueWorkerOptions = {},
    worker: typeof QueueWorker = QueueWorker,
  ): ProcessFactory<WorkQueueMessage> & Makes<QueueWorker> => {
    const settings = queueWorkerSettings(options)
    return (env: Env) => new worker(env, settings)
  },
  { options: QUEUE_WORKER_RULES },
)
