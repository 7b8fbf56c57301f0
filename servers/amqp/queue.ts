import type { Message } from './message.js'
import type { QueueOptions, QueueSettings } from './queue-options.js'
import { ClassicReady, type Entry, type Ready } from './ready.js'
import type { Progress, StoredEntry } from './storage.js'

/** Why a message left its queue without being processed. */
export type Death = NonNullable<Progress['death']>

/** A consumer of a queue. */
export interface Consumer {
  readonly priority: number
  /** Whether no other consumer may use the queue. */
  readonly isExclusive: boolean
  /** Whether its prefetch limit allows another message. */
  readonly canTake: boolean
  /** The number of its messages that it has not settled. */
  readonly unacked: number
  take(queue: Queue, entry: Entry): void
  /** The queue was deleted. */
  cancelled(): void
}

/** The functions of the virtual host that a queue uses. */
export interface QueueHost {
  now(): number
  after(ms: number, act: () => void): { close(): unknown }
  /** Stores a message on the disk. */
  stored(queue: Queue, entry: Entry): void
  /** Stores the state of a message in a quorum queue. */
  changed(queue: Queue, entry: Entry, progress: Progress): void
  /** Removes a message from the disk. */
  removed(queue: Queue, entry: Entry): void
  /**
   * Publishes a message again if its queue has a dead letter exchange. Returns whether it has target queues, and all have accepted it.
   *
   * @param accepted - the IDs of the queues that have it already, if its queue keeps it until all do
   */
  died(queue: Queue, entry: Entry, reason: Death, accepted?: Set<string>): boolean
  /** Deletes the queue, because it is unused. */
  unused(queue: Queue): void
}

/** A classic queue. */
export class Queue {
  protected readonly ready: Ready = new ClassicReady()
  /** Messages that were delivered, but not acknowledged. */
  protected readonly unacked = new Set<Entry>()
  /** In the order of their turns. */
  protected consumers: Consumer[] = []
  protected lastPosition = 0
  /** The timer for the expiry of the first message, and its time. */
  private expiry: { readonly at: number; readonly timer: { close(): unknown } } | undefined
  private idle: { close(): unknown } | undefined
  private hadConsumers = false

  constructor(
    readonly name: string,
    /** Distinguishes it on the disk from earlier queues with the same name. */
    readonly id: string,
    readonly options: QueueOptions,
    /** The connection that declared an exclusive queue. */
    readonly owner: object | undefined,
    protected readonly host: QueueHost,
    readonly settings: QueueSettings,
  ) {
    this.used()
  }

  get messageCount(): number {
    this.dropExpired()
    return this.ready.length
  }

  get consumerCount(): number {
    return this.consumers.length
  }

  get hasExclusiveConsumer(): boolean {
    return this.consumers.some(({ isExclusive }) => isExclusive)
  }

  /** All messages, also those that were delivered but not acknowledged. */
  get entries(): readonly Entry[] {
    return [...this.unacked, ...this.ready.all()]
  }

  /** Adds a message of a channel or of another queue. Returns false if the queue rejects it. */
  publish(message: Message, publisher: object): boolean {
    const entry = this.entryOf(message, this.lastPosition + 1, this.expiryOf(message))
    if (!this.accepts(entry, publisher)) {
      if (this.settings.overflow === 'reject-publish-dlx') this.host.died(this, entry, 'maxlen')
      return false
    }
    this.host.stored(this, entry)
    // Even a message with a time to live of 0 reaches a consumer that is ready.
    const consumer = this.messageCount === 0 ? this.nextConsumer() : undefined
    if (consumer !== undefined) {
      this.handOver(entry, consumer)
      consumer.take(this, entry)
      return true
    }
    this.ready.add(entry)
    this.deliver()
    return true
  }

  /** Adds a message that was found on the disk. */
  restore(message: Message, { position, expires }: StoredEntry): void {
    // A classic queue does not store whether it has delivered a message.
    this.ready.add({ ...this.entryOf(message, position, expires), redelivered: true })
  }

  /** Continues after a restart, when all queues and bindings exist again. */
  restored(): void {
    this.deliver()
  }

  /** Delivers messages as long as a consumer can take one, and then applies the length limit. Consumers of the same priority take turns. */
  deliver(): void {
    for (;;) {
      this.dropExpired()
      if (this.ready.length === 0) return
      const consumer = this.nextConsumer()
      if (consumer === undefined) break
      const entry = this.ready.take()!
      this.handOver(entry, consumer)
      consumer.take(this, entry)
    }
    this.limitLength()
    this.scheduleExpiry()
  }

  /** Removes the next message for `basic.get`. */
  get(channel: object): Entry | undefined {
    this.dropExpired()
    this.used()
    const entry = this.ready.take()
    if (entry !== undefined) this.handOver(entry, channel)
    this.scheduleExpiry()
    return entry
  }

  /** Returns a message as a consumer receives it. */
  asDelivered({ message }: Entry): Message {
    return message
  }

  /** Removes an acknowledged message. */
  acknowledge(entry: Entry): void {
    if (this.unacked.delete(entry)) this.host.removed(this, entry)
  }

  reject(entry: Entry): void {
    if (this.unacked.has(entry)) this.discard(entry, 'rejected')
  }

  /**
   * Takes back messages in the order of their delivery. Call `deliver` afterwards.
   *
   * @param isAsked - whether the consumer has asked for it. Otherwise its channel has ended
   */
  putBack(entries: readonly Entry[], isAsked: boolean): void {
    for (const entry of entries) {
      if (!this.unacked.delete(entry)) continue
      entry.redelivered = true
      entry.returns++
      this.takeBack(entry, isAsked)
    }
  }

  /** Removes all messages that were not delivered. Returns their number. */
  purge(): number {
    const count = this.messageCount
    for (let entry = this.ready.take(); entry !== undefined; entry = this.ready.take())
      this.host.removed(this, entry)
    return count
  }

  addConsumer(consumer: Consumer): void {
    this.hadConsumers = true
    this.consumers.push(consumer)
    this.used()
    this.deliver()
  }

  removeConsumer(consumer: Consumer): void {
    this.consumers = this.consumers.filter((one) => one !== consumer)
    if (this.consumers.length > 0) return this.deliver()
    if (this.options.autoDelete && this.hadConsumers) this.host.unused(this)
    else this.used()
  }

  /** Ends its timers and removes its messages. */
  deleted(): void {
    this.idle?.close()
    this.expiry?.timer.close()
    this.purge()
    for (const entry of this.unacked) this.host.removed(this, entry)
    this.unacked.clear()
  }

  /** Informs the consumers of a deleted queue. */
  cancelConsumers(): void {
    const { consumers } = this
    this.consumers = []
    for (const consumer of consumers) consumer.cancelled()
  }

  /** Restarts the time after which an unused queue is deleted. */
  used(): void {
    const { expires } = this.settings
    if (expires === undefined) return
    this.idle?.close()
    this.idle = this.consumers.length > 0 ? undefined : this.host.after(expires, () => this.host.unused(this))
  }

  protected entryOf(message: Message, position: number, expires: number | undefined): Entry {
    this.lastPosition = Math.max(this.lastPosition, position)
    const { failures = 0 } = message.stored
    return {
      message,
      position,
      priority: this.priorityOf(message),
      expires,
      redelivered: false,
      returns: 0,
      failures,
    }
  }

  protected priorityOf({ parsed }: Message): number {
    return Math.min(parsed.priority ?? 0, this.settings.maxPriority)
  }

  protected accepts(entry: Entry, _publisher: object): boolean {
    const { overflow, maxLength, maxLengthBytes } = this.settings
    const { length, bytes } = this.ready
    const fits = length < maxLength && bytes + entry.message.stored.body.length <= maxLengthBytes
    return fits || overflow === 'drop-head'
  }

  protected limitLength(): void {
    const { ready } = this
    const { overflow, maxLength, maxLengthBytes } = this.settings
    if (overflow !== 'drop-head') return
    while (ready.length > maxLength || ready.bytes > maxLengthBytes) this.discard(ready.take()!, 'maxlen')
  }

  /** Keeps a message until the client that receives it has settled it. */
  protected handOver(entry: Entry, _receiver: object): void {
    this.unacked.add(entry)
  }

  protected takeBack(entry: Entry, _isAsked: boolean): void {
    this.ready.putBack(entry)
  }

  /** Returns the only consumer that may receive messages, with `x-single-active-consumer`. */
  protected activeConsumer(): Consumer | undefined {
    return this.consumers[0]
  }

  private nextConsumer(): Consumer | undefined {
    if (this.settings.singleActiveConsumer) {
      const active = this.activeConsumer()
      return active?.canTake ? active : undefined
    }
    const { consumers } = this
    let next: Consumer | undefined
    for (const one of consumers)
      if (one.canTake && (next === undefined || one.priority > next.priority)) next = one
    if (next !== undefined) this.consumers = [...consumers.filter((one) => one !== next), next]
    return next
  }

  private expiryOf({ parsed }: Message): number | undefined {
    const { messageTtl } = this.settings
    const own = parsed.expiration === undefined ? undefined : Number(parsed.expiration)
    if (own === undefined && messageTtl === undefined) return undefined
    return this.host.now() + Math.min(own ?? Infinity, messageTtl ?? Infinity)
  }

  /** Messages expire when they are at the head of the queue. */
  private dropExpired(): void {
    for (let { head } = this.ready; head?.expires !== undefined; { head } = this.ready) {
      if (head.expires > this.host.now()) return
      this.discard(this.ready.take()!, 'expired')
    }
  }

  private scheduleExpiry(): void {
    const at = this.ready.head?.expires
    if (at === undefined || (this.expiry !== undefined && this.expiry.at <= at)) return
    this.expiry?.timer.close()
    const timer = this.host.after(Math.max(0, at - this.host.now()), () => {
      this.expiry = undefined
      this.deliver()
    })
    this.expiry = { at, timer }
  }

  protected discard(entry: Entry, reason: Death): void {
    this.unacked.delete(entry)
    this.host.removed(this, entry)
    this.host.died(this, entry, reason)
  }
}
