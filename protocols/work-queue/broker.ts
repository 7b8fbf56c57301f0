import type { Env, NodeId, Process, Makes, ProcessFactory } from 'seedbed'
import { countStart } from 'seedbed/protocols/journal'
import { readyFactory } from '../common/ready-factory.js'
import { DurableQueue, type QueuedMessage } from './durable-queue.js'
import type {
  Acknowledge,
  PublisherConfirm,
  QueuedJob,
  Settlement,
  SettlementOutcome,
  Subscription,
  WorkQueueMessage,
} from './messages.js'
import {
  QUEUE_BROKER_RULES,
  queueBrokerSettings,
  type QueueBrokerOptions,
  type QueueBrokerSettings,
} from './options.js'

/** The broker's state of a worker. @internal */
export interface QueueConsumer {
  readonly life: number
  readonly prefetch: number
  readonly acknowledge: Acknowledge
  /** The number of further messages that it may receive. */
  credit: number
  /** The time of its last heartbeat, by the broker's clock. */
  heard: number
  /** Its deliveries without a settlement, by delivery tag. */
  readonly unacknowledged: Map<string, Unacknowledged>
}

/** A delivery without a settlement. @internal */
export interface Unacknowledged {
  readonly queued: QueuedMessage
  /** The time when it was sent, by the broker's clock. */
  readonly since: number
}

/** The interval at which the broker checks for dead workers, ms. */
const LOOK = 50

/**
 * A broker with one queue. It keeps each message on disk until a worker has acknowledged it or it has failed too often.
 * @public
 */
export class QueueBroker implements Process {
  readonly queue: DurableQueue
  /** The workers in the order in which they are served. A worker that has received a message moves to the end. */
  readonly consumers = new Map<NodeId, QueueConsumer>()
  protected life = 0
  private names = 0

  constructor(
    protected readonly env: Env<WorkQueueMessage>,
    readonly settings: QueueBrokerSettings,
  ) {
    this.queue = new DurableQueue(env.disk)
  }

  start(): void {
    this.life = countStart(this.env.disk)
    this.queue.recover()
    for (const queued of this.queue.messages.values()) this.requeue(queued)
    this.env.setTimer('look', LOOK)
  }

  // Publishers.

  /** Stores a message. The answer is the confirm: from then on the broker is responsible for the message. */
  serve(job: QueuedJob): PublisherConfirm {
    const message = this.newName()
    this.queue.publish(message, job)
    this.makeSafe()
    this.deliver()
    return { message }
  }

  protected makeSafe(): void {
    this.env.disk.flush()
  }

  // Workers.

  receive(message: WorkQueueMessage, from: NodeId): void {
    if (message.type === 'subscribe') this.handleSubscription(message, from)
    else if (message.type === 'settle') this.handleSettlement(message, from)
    this.deliver()
  }

  protected handleSubscription({ life, prefetch, acknowledge }: Subscription, from: NodeId): void {
    const heard = this.env.uptime()
    const known = this.consumers.get(from)
    if (known !== undefined && known.life >= life) {
      if (known.life === life) known.heard = heard
      return
    }
    if (known !== undefined) this.cancel(from, known)
    const unacknowledged = new Map<string, Unacknowledged>()
    this.consumers.set(from, { life, prefetch, acknowledge, credit: prefetch, heard, unacknowledged })
  }

  /** Settles a delivery. A late settlement is ignored, because the message may belong to another worker by now. */
  protected handleSettlement({ tag, outcome }: Settlement, from: NodeId): void {
    const consumer = this.consumers.get(from)
    const delivery = consumer?.unacknowledged.get(tag)
    if (delivery === undefined) return this.env.note('late-settlement', { tag })
    consumer!.unacknowledged.delete(tag)
    this.settle(delivery.queued, outcome, consumer!)
  }

  protected settle(queued: QueuedMessage, outcome: SettlementOutcome, consumer: QueueConsumer): void {
    consumer.credit++
    if (outcome === 'acknowledge') this.queue.remove(queued)
    else if (outcome === 'reject') this.queue.deadLetter(queued)
    else this.requeue(queued)
  }

  protected requeue(queued: QueuedMessage): void {
    if (this.isPoison(queued)) this.queue.deadLetter(queued)
    else this.queue.giveBack(queued)
  }

  protected isPoison({ deliveries }: QueuedMessage): boolean {
    return deliveries > this.settings.deliveryLimit
  }

  timeout(): void {
    this.env.setTimer('look', LOOK)
    for (const [id, consumer] of [...this.consumers]) if (this.isGone(consumer)) this.cancel(id, consumer)
    this.deliver()
  }

  /** Returns whether a worker counts as dead. It may only be slow, and still finish its work. */
  protected isGone({ heard, unacknowledged }: QueueConsumer): boolean {
    const { silence, ackTimeout } = this.settings
    const now = this.env.uptime()
    return now - heard > silence || [...unacknowledged.values()].some(({ since }) => now - since > ackTimeout)
  }

  /** Removes a worker and returns its messages to the queue. If it is alive, its next heartbeat subscribes it again. */
  protected cancel(id: NodeId, { unacknowledged }: QueueConsumer): void {
    this.env.note('cancelled', { consumer: id, unacknowledged: unacknowledged.size })
    this.consumers.delete(id)
    for (const { queued } of unacknowledged.values()) this.requeue(queued)
  }

  // Deliveries.

  protected deliver(): void {
    while (this.queue.ready.length > 0) {
      const next = [...this.consumers].find(([, { credit }]) => credit > 0)
      if (next === undefined) return
      this.deliverTo(...next, this.queue.ready.shift()!)
    }
  }

  protected deliverTo(to: NodeId, consumer: QueueConsumer, queued: QueuedMessage): void {
    const { message, job, client, command } = queued
    const tag = this.newTag()
    const redelivered = this.wasDelivered(queued)
    this.queue.countDelivery(queued)
    if (consumer.acknowledge === 'automatic') this.queue.remove(queued)
    else {
      consumer.credit--
      consumer.unacknowledged.set(tag, { queued, since: this.env.uptime() })
    }
    this.consumers.delete(to)
    this.consumers.set(to, consumer)
    // The delivery must be on disk before it is sent. Otherwise the broker could forget it and would not flag the next one.
    this.env.disk.flush()
    this.env.note('delivered', { message, redelivered, to })
    this.env.send(to, { type: 'delivery', message, tag, redelivered, job, client, command })
  }

  protected wasDelivered({ deliveries }: QueuedMessage): boolean {
    return deliveries > 0
  }

  protected newTag(): string {
    return this.newName()
  }

  /** Returns a unique name. It contains the number of the broker's start, because the counter begins again after a restart. */
  private newName(): string {
    return `${this.life}.${++this.names}`
  }
}

/**
 * Creates the broker of a work queue.
 *
 * @throws InputError when an option is invalid
 *
 * @example
 * ```ts
 * import { queueBroker } from 'seedbed/protocols/work-queue'
 * const broker = queueBroker({ deliveryLimit: 3 })
 * ```
 * @public
 */
export const queueBroker = readyFactory(
  'queueBroker',
  (
    options: QueueBrokerOptions = {},
    broker: typeof QueueBroker = QueueBroker,
  ): ProcessFactory & Makes<QueueBroker> => {
    const settings = queueBrokerSettings(options)
    return (env: Env<WorkQueueMessage>) => new broker(env, settings)
  },
  { options: QUEUE_BROKER_RULES },
)
