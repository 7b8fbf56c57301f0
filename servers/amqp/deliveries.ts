import { AmqpError } from './errors.js'
import { type Arguments } from './protocol/methods.js'
import { queueNamed } from './declarations.js'
import type { Consumer, Queue } from './queue.js'
import { checkedPriority } from './queue-arguments.js'
import type { Entry } from './ready.js'
import type { Handlers, Session } from './session.js'

/** A message that was delivered, but not acknowledged. */
interface Delivery {
  readonly queue: Queue
  readonly entry: Entry
  /** Undefined after `basic.get`. */
  readonly consumer: ChannelConsumer | undefined
  /** The time of the delivery, ms. */
  readonly at: number
}

/** An answer of a client to deliveries. */
export interface Settlement {
  readonly deliveryTag: number
  readonly multiple: boolean
  /** `abandon` returns the messages of a channel that has ended. */
  readonly outcome: 'ack' | 'reject' | 'requeue' | 'abandon'
}

/** The functions of the broker that deliveries use. */
export interface DeliveryHost {
  now(): number
  after(ms: number, act: () => void): { close(): unknown }
  unique(): string
  /** The time in which clients must acknowledge a delivery, ms. */
  readonly consumerTimeout: number
}

/** A consumer of a quorum queue has at most this number of unacknowledged messages if it sets no limit. */
const QUORUM_PREFETCH = 2000
/** The interval at which a channel checks the argument `x-consumer-timeout` of queues, ms: `channel_tick_interval`. */
const TICK = 60_000

/** The consumers of a channel, and the messages that it has not acknowledged. */
export class Deliveries {
  private readonly unacked = new Map<number, Delivery>()
  private readonly consumers = new Map<string, ChannelConsumer>()
  private lastTag = 0
  /** The prefetch limits for each later consumer, and for the channel. 0 means no limit. */
  private prefetch = 0
  private channelPrefetch = 0
  /** The number of unacknowledged messages of consumers. Those of `basic.get` do not count for a prefetch limit. */
  private pushed = 0
  private timeout: { readonly at: number; readonly timer: { close(): unknown } } | undefined
  private readonly opened: number

  constructor(
    private readonly session: Session,
    private readonly host: DeliveryHost,
  ) {
    this.opened = host.now()
  }

  get isFull(): boolean {
    return this.channelPrefetch > 0 && this.pushed >= this.channelPrefetch
  }

  readonly methods: Handlers = {
    'basic.qos': ({ prefetchSize, prefetchCount, global }) => {
      if (prefetchSize !== 0) throw new AmqpError('NOT_IMPLEMENTED', `prefetch_size!=0 (${prefetchSize})`)
      if (global) this.channelPrefetch = prefetchCount
      else this.prefetch = prefetchCount
      this.session.send('basic.qos-ok')
      this.resume()
    },
    'basic.consume': (given) => this.consume(given),
    'basic.cancel': ({ consumerTag, nowait }) => {
      const consumer = this.consumers.get(consumerTag)
      this.consumers.delete(consumerTag)
      if (!nowait) this.session.send('basic.cancel-ok', { consumerTag })
      consumer?.queue.removeConsumer(consumer)
    },
    'basic.get': ({ queue: name, noAck }) => {
      const queue = queueNamed(this.session, name)
      if (queue.settings.type === 'quorum' && queue.settings.singleActiveConsumer)
        throw new AmqpError(
          'RESOURCE_LOCKED',
          `cannot obtain access to locked ${this.session.vhost.describe('queue', queue.name)}. basic.get operations are not supported by quorum queues with single active consumer`,
        )
      const entry = queue.get(this)
      if (entry === undefined) return this.session.send('basic.get-empty')
      const { exchange, routingKey } = entry.message.stored
      const { redelivered } = entry
      const deliveryTag = this.track(queue, entry, noAck)
      const { messageCount } = queue
      const about = { deliveryTag, redelivered, exchange, routingKey, messageCount }
      this.session.sendContent('basic.get-ok', about, queue.asDelivered(entry))
      if (noAck) queue.acknowledge(entry)
    },
    'basic.recover': ({ requeue }) => {
      this.recover(requeue)
      this.session.send('basic.recover-ok')
    },
    'basic.recover-async': ({ requeue }) => this.recover(requeue),
  }

  /** Applies the answer of a client. @throws AmqpError for an unknown delivery tag */
  settle({ deliveryTag, multiple, outcome }: Settlement): void {
    const tags = this.tagsOf(deliveryTag, multiple)
    const returned = new Map<Queue, Entry[]>()
    const queues = new Set<Queue>()
    for (const tag of tags) {
      const { queue, entry, consumer } = this.unacked.get(tag)!
      this.unacked.delete(tag)
      if (consumer !== undefined) this.count(consumer, -1)
      queues.add(queue)
      if (outcome === 'requeue' || outcome === 'abandon')
        returned.set(queue, [...(returned.get(queue) ?? []), entry])
      else {
        this.note(outcome === 'ack' ? 'acknowledged' : 'rejected', queue, entry)
        if (outcome === 'ack') queue.acknowledge(entry)
        else queue.reject(entry)
      }
    }
    for (const [queue, entries] of returned) queue.putBack(entries, outcome === 'requeue')
    if (this.channelPrefetch > 0) this.resume()
    for (const queue of queues) queue.deliver()
    this.watch()
  }

  /**
   * Checks an answer that a transaction keeps.
   *
   * @param earlier - the answers before it in this transaction
   * @throws AmqpError for an unknown delivery tag
   */
  check({ deliveryTag, multiple }: Settlement, earlier: readonly Settlement[]): void {
    this.tagsOf(deliveryTag, multiple)
    if (deliveryTag === 0) return
    if (
      earlier.some((one) => (one.multiple ? one.deliveryTag >= deliveryTag : one.deliveryTag === deliveryTag))
    )
      throw unknownTag(deliveryTag)
  }

  /** Returns the tag for the next delivery of this channel. */
  nextTag(): number {
    return ++this.lastTag
  }

  deliver(consumer: ChannelConsumer, queue: Queue, entry: Entry): void {
    const { exchange, routingKey } = entry.message.stored
    const { redelivered } = entry
    const deliveryTag = this.track(queue, entry, consumer.noAck, consumer)
    const about = { consumerTag: consumer.tag, deliveryTag, redelivered, exchange, routingKey }
    this.session.sendContent('basic.deliver', about, queue.asDelivered(entry))
    if (consumer.noAck) queue.acknowledge(entry)
  }

  /** The queue of a consumer was deleted. */
  cancelled({ tag }: ChannelConsumer): void {
    this.consumers.delete(tag)
    if (this.session.supportsCancelNotify)
      this.session.send('basic.cancel', { consumerTag: tag, nowait: true })
  }

  /** Ends the consumers, and returns all messages to their queues. */
  close(): void {
    this.timeout?.timer.close()
    const consumers = [...this.consumers.values()]
    this.consumers.clear()
    // The messages return first. Otherwise the next single active consumer would get later ones before them.
    for (const consumer of consumers) consumer.isClosed = true
    this.settle({ deliveryTag: 0, multiple: true, outcome: 'abandon' })
    for (const consumer of consumers) consumer.queue.removeConsumer(consumer)
  }

  private consume({
    queue: name,
    consumerTag,
    noAck,
    exclusive,
    nowait,
    arguments: options,
  }: Arguments<'basic.consume'>): void {
    const { session, host, consumers } = this
    const queue = queueNamed(session, name)
    const tag = consumerTag === '' ? `amq.ctag-${host.unique()}` : consumerTag
    if (consumers.has(tag)) throw new AmqpError('NOT_ALLOWED', `attempt to reuse consumer tag '${tag}'`)
    const what = session.vhost.describe('queue', queue.name)
    const { type, singleActiveConsumer } = queue.settings
    const priority = checkedPriority(what, type, options)
    // Quorum queues ignore this flag.
    const isExclusive = exclusive && type === 'classic'
    if (queue.hasExclusiveConsumer || (isExclusive && (queue.consumerCount > 0 || singleActiveConsumer)))
      throw new AmqpError('ACCESS_REFUSED', `${what} in exclusive use`)
    if (type === 'quorum' && this.channelPrefetch > 0)
      throw new AmqpError('NOT_IMPLEMENTED', `${what} does not support global qos`)
    const prefetch = this.prefetch || (type === 'quorum' ? QUORUM_PREFETCH : 0)
    const consumer = new ChannelConsumer(this, queue, { tag, noAck, isExclusive, prefetch, priority })
    consumers.set(tag, consumer)
    if (type === 'quorum') this.inherit(consumer)
    if (!nowait) session.send('basic.consume-ok', { consumerTag: tag })
    queue.addConsumer(consumer)
  }

  /** A quorum queue counts the messages of a cancelled consumer for a new one with the same tag. */
  private inherit(consumer: ChannelConsumer): void {
    for (const [tag, delivery] of this.unacked) {
      if (delivery.queue !== consumer.queue || delivery.consumer?.tag !== consumer.tag) continue
      this.unacked.set(tag, { ...delivery, consumer })
      consumer.unacked++
    }
  }

  private track(queue: Queue, entry: Entry, noAck: boolean, consumer?: ChannelConsumer): number {
    const tag = this.nextTag()
    this.note('delivered', queue, entry, noAck && { noAck })
    if (noAck) return tag
    if (consumer !== undefined) this.count(consumer, 1)
    this.unacked.set(tag, { queue, entry, consumer, at: this.host.now() })
    this.watch()
    return tag
  }

  private count(consumer: ChannelConsumer, change: number): void {
    consumer.unacked += change
    this.pushed += change
  }

  private note(kind: string, queue: Queue, { message }: Entry, more: object | false = false): void {
    this.session.note(kind, { message: message.stored.id, queue: queue.name, ...more })
  }

  private tagsOf(deliveryTag: number, multiple: boolean): readonly number[] {
    const { unacked } = this
    if (multiple && deliveryTag === 0) return [...unacked.keys()]
    if (!unacked.has(deliveryTag)) throw unknownTag(deliveryTag)
    return multiple ? [...unacked.keys()].filter((tag) => tag <= deliveryTag) : [deliveryTag]
  }

  private recover(requeue: boolean): void {
    if (!requeue) throw new AmqpError('NOT_IMPLEMENTED', 'requeue=false')
    if (this.unacked.size > 0) this.settle({ deliveryTag: 0, multiple: true, outcome: 'requeue' })
  }

  /** Delivers to all consumers of the channel, because its prefetch limit allows it. */
  private resume(): void {
    for (const { queue } of this.consumers.values()) queue.deliver()
  }

  /** Sets a timer for the deadline of the oldest delivery. Like RabbitMQ, it looks at no other. */
  private watch(): void {
    const { host } = this
    const [oldest] = this.unacked.values()
    if (oldest === undefined) return
    const at = this.deadlineOf(oldest)
    if (this.timeout !== undefined && this.timeout.at <= at) return
    this.timeout?.timer.close()
    const timer = host.after(Math.max(0, at - host.now()), () => {
      this.timeout = undefined
      const [first] = this.unacked.values()
      if (first === undefined || this.deadlineOf(first) > at) return this.watch()
      this.session.fail(
        new AmqpError(
          'PRECONDITION_FAILED',
          `delivery acknowledgement on channel ${this.session.number} timed out. Timeout value used: ${first.queue.settings.consumerTimeout ?? host.consumerTimeout} ms. This timeout value can be configured, see consumers doc guide to learn more`,
        ),
      )
    })
    this.timeout = { at, timer }
  }

  private deadlineOf({ queue, at }: Delivery): number {
    const own = queue.settings.consumerTimeout
    if (own === undefined) return at + this.host.consumerTimeout
    return this.opened + (Math.floor((at + own - this.opened) / TICK) + 1) * TICK
  }
}

const unknownTag = (tag: number): AmqpError =>
  new AmqpError('PRECONDITION_FAILED', `unknown delivery tag ${tag}`)

interface ConsumerOptions {
  readonly tag: string
  readonly noAck: boolean
  readonly isExclusive: boolean
  readonly prefetch: number
  readonly priority: number
}

class ChannelConsumer implements Consumer {
  readonly tag: string
  readonly noAck: boolean
  readonly isExclusive: boolean
  readonly priority: number
  private readonly prefetch: number
  unacked = 0
  isClosed = false

  constructor(
    private readonly deliveries: Deliveries,
    readonly queue: Queue,
    { tag, noAck, isExclusive, prefetch, priority }: ConsumerOptions,
  ) {
    this.tag = tag
    this.noAck = noAck
    this.isExclusive = isExclusive
    this.prefetch = prefetch
    this.priority = priority
  }

  get canTake(): boolean {
    if (this.isClosed) return false
    // Quorum queues ignore the limit of the channel.
    const isHeld = this.deliveries.isFull && this.queue.settings.type === 'classic'
    return this.noAck || ((this.prefetch === 0 || this.unacked < this.prefetch) && !isHeld)
  }

  take(queue: Queue, entry: Entry): void {
    this.deliveries.deliver(this, queue, entry)
  }

  cancelled(): void {
    this.deliveries.cancelled(this)
  }
}
