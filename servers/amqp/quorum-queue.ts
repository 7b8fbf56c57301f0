import type { Message } from './message.js'
import { longField } from './protocol/table.js'
import { type Consumer, type Death, Queue } from './queue.js'
import { type Entry, QuorumReady } from './ready.js'
import type { StoredEntry } from './storage.js'

/** The time after which a dead letter that was not accepted is published again, ms: `dead_letter_worker_publisher_confirm_timeout`. */
const RETRY = 180_000
/** A full queue accepts messages again when it has shrunk to this part of its limits. */
const LOW_LIMIT = 0.8

/** A dead letter that its queue keeps, with the IDs of the queues that have accepted it. */
interface Letter {
  readonly reason: Death
  readonly accepted: Set<string>
}

/** A quorum queue with one member. */
export class QuorumQueue extends Queue {
  protected override readonly ready = new QuorumReady()
  /** The dead letters of the strategy `at-least-once` that not all target queues have accepted. */
  private readonly letters = new Map<Entry, Letter>()
  /** The channels that have published to it. */
  private readonly publishers = new WeakSet<object>()
  /** Undefined unless the queue has been too long and has not shrunk enough. It rejects all publishers except these later ones. */
  private unblocked: WeakSet<object> | undefined
  /** The single active consumer. */
  private active: Consumer | undefined
  /** The consumer or channel that has received each message last. */
  private readonly receivers = new WeakMap<Entry, object>()

  /** Cancelled consumers and callers of `basic.get` count until they have settled their messages. Those that wait to become active do not. */
  override get consumerCount(): number {
    const consumers = this.settings.singleActiveConsumer
      ? [this.activeConsumer() ?? []].flat()
      : this.consumers
    return new Set([...consumers, ...[...this.unacked].map((entry) => this.receivers.get(entry))]).size
  }

  override get entries(): readonly Entry[] {
    return [...super.entries, ...this.letters.keys()]
  }

  /** Adds a header with the number of earlier deliveries. A dead letter brings its number along. */
  override asDelivered({ message, returns, failures }: Entry): Message {
    const count = returns || failures
    if (count === 0) return message
    const headers = new Map(message.parsed.headers).set('x-delivery-count', longField(count))
    return message.with({ ...message.parsed, headers })
  }

  override restore(message: Message, { position, expires, deliveries = 0, death }: StoredEntry): void {
    const entry = this.entryOf(message, position, expires)
    entry.returns = Math.max(0, deliveries - 1)
    if (death !== undefined) this.letters.set(entry, { reason: death, accepted: new Set() })
    else if (deliveries > 0) this.unacked.add(entry)
    else this.ready.add(entry)
  }

  override restored(): void {
    for (const entry of [...this.letters.keys()]) this.forward(entry)
    this.putBack([...this.unacked], false)
    super.restored()
  }

  override purge(): number {
    const count = super.purge() + this.letters.size
    for (const entry of this.letters.keys()) this.host.removed(this, entry)
    this.letters.clear()
    return count
  }

  /** The queue rejects messages only after one has exceeded its limit. */
  protected override accepts(_entry: Entry, publisher: object): boolean {
    if (this.settings.overflow === 'drop-head') return true
    if (!this.exceeds(LOW_LIMIT)) this.unblocked = undefined
    if (!this.publishers.has(publisher)) this.unblocked?.add(publisher)
    this.publishers.add(publisher)
    return this.unblocked === undefined || (this.unblocked.has(publisher) && !this.exceeds(1))
  }

  protected override limitLength(): void {
    if (this.settings.overflow === 'drop-head') super.limitLength()
    else if (this.exceeds(1)) this.unblocked = new WeakSet()
  }

  protected override priorityOf({ parsed }: Message): number {
    return parsed.priority ?? 0
  }

  protected override handOver(entry: Entry, receiver: object): void {
    super.handOver(entry, receiver)
    entry.redelivered ||= entry.failures > 0
    this.receivers.set(entry, receiver)
    this.host.changed(this, entry, { deliveries: entry.returns + 1 })
  }

  /** Without a delivery limit, a message that a consumer returns goes to the end of the queue. */
  protected override takeBack(entry: Entry, isAsked: boolean): void {
    const { deliveryLimit } = this.settings
    if (!isAsked) entry.failures++
    if (entry.returns > deliveryLimit) return this.discard(entry, 'delivery_limit')
    if (!isAsked || deliveryLimit < Infinity) return this.ready.putBack(entry)
    const last = { ...entry, position: ++this.lastPosition, priority: 0 }
    this.host.stored(this, last)
    this.host.changed(this, last, { deliveries: last.returns })
    this.host.removed(this, entry)
    this.ready.add(last)
  }

  /** A consumer with a higher priority takes over when the active one has settled all its messages. */
  protected override activeConsumer(): Consumer | undefined {
    const { consumers, active } = this
    const best = consumers.reduce((a, b) => (b.priority > a.priority ? b : a), consumers[0])
    if (active !== undefined && consumers.includes(active)) {
      if (active.priority >= best.priority) return active
      if (active.unacked > 0) return undefined
      this.consumers = [...consumers.filter((one) => one !== active), active]
    }
    return (this.active = best)
  }

  protected override discard(entry: Entry, reason: Death): void {
    if (reason === 'rejected') entry.failures++
    if (!this.settings.keepsDeadLetters) return super.discard(entry, reason)
    this.unacked.delete(entry)
    this.letters.set(entry, { reason, accepted: new Set() })
    this.host.changed(this, entry, { death: reason })
    this.forward(entry)
  }

  private forward(entry: Entry): void {
    const letter = this.letters.get(entry)
    if (letter === undefined) return
    if (this.host.died(this, entry, letter.reason, letter.accepted)) {
      this.letters.delete(entry)
      this.host.removed(this, entry)
    } else this.host.after(RETRY, () => this.forward(entry))
  }

  /** Returns whether the waiting messages and dead letters exceed this part of a limit. */
  private exceeds(part: number): boolean {
    const { ready, letters, settings } = this
    let { bytes } = ready
    for (const { message } of letters.keys()) bytes += message.stored.body.length
    return ready.length + letters.size > settings.maxLength * part || bytes > settings.maxLengthBytes * part
  }
}
