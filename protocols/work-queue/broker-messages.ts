import type { MessageView, NodeId, NodeView, RunView } from 'seedbed'
import type { QueueBroker } from './broker.js'
import type { QueueDelivery, QueuedJob, Settlement, Subscription } from './messages.js'
import { queueBrokerSettings, type QueueBrokerSettings } from './options.js'

/** The state of the broker according to its messages, independent of its own notes. */
export class BrokerMessages {
  /** The last delivery of each message. */
  readonly last = new Map<string, SentDelivery>()
  /** The number of deliveries of each message. */
  readonly times = new Map<string, number>()
  /** The tags of deliveries that workers have returned or rejected. */
  readonly returned = new Set<string>()
  /** The messages that a worker has rejected. They become dead letters at once. */
  readonly rejected = new Set<string>()
  /** The incarnation of the broker in which each job was first published. */
  readonly published = new Map<string, number>()
  /**
   * The deliveries without a settlement, in the order in which they were sent. A faulty broker may use a tag again: a settlement
   * belongs to the first delivery with the tag.
   */
  private readonly unsettled = new Set<SentDelivery>()
  /**
   * The end of the last gap between messages that was longer than the interval of heartbeats. The broker may have been paused.
   */
  private steadySince = 0
  private receivedAt = 0
  /** The last time when a worker had a delivery for too long. The broker then takes back all messages of the worker. */
  private readonly tookLong = new Map<NodeId, number>()
  private readonly heard = new Map<NodeId, Heard>()

  constructor(private readonly run: RunView) {}

  get broker(): NodeView<QueueBroker> | undefined {
    return this.run.nodes.find(({ id }) => id === findBroker(this.run))
  }

  get settings(): QueueBrokerSettings {
    return this.broker?.process?.settings ?? queueBrokerSettings({})
  }

  now(): number {
    return this.broker?.monotonic?.() ?? this.run.now()
  }

  received(message: MessageView<QueuedJob | Subscription | Settlement>): void {
    const { from, to, kind, body } = message
    if (to !== findBroker(this.run)) return
    const now = this.now()
    if (now - this.receivedAt > PAUSE) this.steadySince = now
    this.receivedAt = now
    if (kind === 'request' && 'job' in body) {
      if (!this.published.has(body.job)) this.published.set(body.job, this.broker!.incarnation)
    } else if (kind === 'message' && 'type' in body) {
      if (body.type === 'subscribe') this.hear(from, body)
      else this.settle(from, body)
    }
  }

  private settle(from: NodeId, { tag, outcome }: Settlement): void {
    if (outcome !== 'acknowledge') this.returned.add(tag)
    const delivery = this.unsettledWith(from, tag)
    this.findLong(from)
    if (delivery === undefined) return
    if (outcome === 'reject') this.rejected.add(delivery.message)
    this.unsettled.delete(delivery)
  }

  private unsettledWith(worker: NodeId, tag: string): SentDelivery | undefined {
    for (const delivery of this.unsettled) if (delivery.to === worker && delivery.tag === tag) return delivery
    return undefined
  }

  private findLong(worker: NodeId): void {
    const now = this.now()
    for (const { to, at } of this.unsettled)
      if (to === worker && now - at > this.settings.ackTimeout / 2) this.tookLong.set(worker, now)
  }

  private hear(from: NodeId, { life, prefetch, acknowledge }: Subscription): void {
    const at = this.now()
    const before = this.heard.get(from)
    const isLate = before !== undefined && life < before.life
    if (isLate && this.isSubscribed(from, before)) return
    const isDoubtful =
      before === undefined || isLate || before.isLate || life > before.life || this.isSilent(before, at)
    const isNew = before === undefined || life > before.life
    this.heard.set(from, {
      life: isNew ? life : before.life,
      at,
      prefetch: acknowledge === 'automatic' ? 0 : prefetch,
      since: isNew ? at : before.since,
      doubtful: isDoubtful ? at : before.doubtful,
      isLate,
      incarnation: this.broker!.incarnation,
    })
  }

  /** Returns whether the broker must still know the last start of a worker, and can therefore recognize heartbeats of earlier ones. */
  private isSubscribed(worker: NodeId, heard: Heard): boolean {
    this.findLong(worker)
    return (
      !heard.isLate &&
      heard.incarnation === this.broker!.incarnation &&
      !this.isSilent(heard, this.now()) &&
      (this.tookLong.get(worker) ?? -Infinity) < heard.at
    )
  }

  private isSilent({ at }: Heard, now: number): boolean {
    return now - at > this.settings.silence / 2
  }

  /** Returns whether the broker had a reason to take a delivery back from its worker. */
  mayTakeBack({ to, tag, at, incarnation }: SentDelivery): boolean {
    const now = this.now()
    const heard = this.heard.get(to)
    this.findLong(to)
    return (
      incarnation !== this.broker?.incarnation ||
      this.returned.has(tag) ||
      (this.tookLong.get(to) ?? -Infinity) >= at ||
      heard === undefined ||
      heard.doubtful >= at ||
      heard.isLate ||
      this.isSilent(heard, now)
    )
  }

  /**
   * Returns a delivery that the broker should have given to this idle worker. Its current worker has been silent for more than
   * twice the allowed time, or was restarted that long ago.
   */
  keptForSilent(idle: NodeId): SentDelivery | undefined {
    const now = this.now()
    const heard = this.heard.get(idle)
    const { silence } = this.settings
    if (heard === undefined || now - this.steadySince < silence) return undefined
    if (heard.at <= Math.max(heard.doubtful, this.tookLong.get(idle) ?? 0)) return undefined
    const letters = new Set(
      this.broker?.readDisk<{ readonly message: string }>('dead-letters').map(({ message }) => message),
    )
    let held = 0
    let kept: SentDelivery | undefined
    for (const delivery of this.unsettled) {
      const isLast = this.last.get(delivery.message) === delivery
      if (!isLast || delivery.incarnation !== this.broker?.incarnation || letters.has(delivery.message))
        continue
      if (delivery.to === idle) held++
      else if (heard.at - this.lastWord(delivery) > 2 * silence + PAUSE) kept ??= delivery
    }
    return held < heard.prefetch ? kept : undefined
  }

  /** Returns the time of the last heartbeat from the incarnation of the worker that received this delivery. */
  private lastWord({ to, at }: SentDelivery): number {
    const heard = this.heard.get(to)
    if (heard === undefined) return Infinity
    return at < heard.since ? heard.since : heard.at
  }

  /** Returns the delivery with this tag if the broker cannot have taken it back from its worker. */
  heldBy(worker: NodeId, tag: string): SentDelivery | undefined {
    const delivery = this.unsettledWith(worker, tag)
    return delivery === undefined || this.mayTakeBack(delivery) ? undefined : delivery
  }

  /** Returns a sentence if a worker has more messages than it has requested. Those that the broker may have taken back do not count. */
  excessOf(worker: NodeId): string | undefined {
    const prefetch = this.heard.get(worker)?.prefetch ?? 0
    const held = [...this.unsettled].filter((one) => one.to === worker && !this.mayTakeBack(one)).length
    if (prefetch === 0 || held <= prefetch) return undefined
    return `${worker} has ${held} unacknowledged messages; its prefetch is ${prefetch}`
  }

  sent({ message, tag }: QueueDelivery, to: NodeId): void {
    const incarnation = this.broker!.incarnation
    const delivery = { message, to, tag, at: this.now(), incarnation }
    this.last.set(message, delivery)
    this.unsettled.add(delivery)
    this.times.set(message, (this.times.get(message) ?? 0) + 1)
  }
}

/** A delivery that the broker has sent. */
interface SentDelivery {
  readonly message: string
  readonly to: NodeId
  readonly tag: string
  /** The time when it was sent, by the broker's clock. */
  readonly at: number
  readonly incarnation: number
}

/** The last heartbeat of a worker that the broker has received. */
interface Heard {
  readonly life: number
  readonly at: number
  /** The last time when the broker could have removed the worker: it was new, or silent for half of the allowed time. */
  readonly doubtful: number
  /** The number of unsettled messages that it may have; 0 if messages are acknowledged automatically. */
  readonly prefetch: number
  /** The time of the first heartbeat since the start of the worker. */
  readonly since: number
  /** Whether it is from before the last start of the worker. If the broker has accepted it, the next one counts as a restart. */
  readonly isLate: boolean
  /** The incarnation of the broker that received it. */
  readonly incarnation: number
}

/** The longest interval between two heartbeats at a running broker, ms. */
const PAUSE = 100

/** Returns whether a message is a delivery of the broker. */
export const isDelivery = ({ from, kind, body }: MessageView, run: RunView): boolean =>
  from === findBroker(run) && kind === 'message' && (body as QueueDelivery).type === 'delivery'

const brokers = new WeakMap<RunView, NodeId>()

/** Returns the name of the broker's node: `broker` if there is one, or else the option `broker` of the workers and publishers. */
export function findBroker(run: RunView): NodeId | undefined {
  if (brokers.has(run)) return brokers.get(run)
  const nodes = run.nodes as readonly NodeView<{ readonly settings?: { readonly broker?: NodeId } }>[]
  const name = nodes.some(({ id }) => id === 'broker')
    ? 'broker'
    : nodes.map(({ process }) => process?.settings?.broker).find(Boolean)
  if (name !== undefined) brokers.set(run, name)
  return name
}
