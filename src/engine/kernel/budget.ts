import { QueuedKind, Scheduler } from './scheduler.js'
import type { SimNode, NodeTimer } from './sim-node.js'
import { type Micros, toMillis } from './time.js'
import { defaultLimits, LimitError, type Limits } from './limits.js'
import type { NodeRegistry } from './node-registry.js'

/** Counts events by kind. If a run does not end, the counts show which events keep it running. */
class EventHistogram {
  private readonly counts = new Map<string, number>()

  constructor(private readonly nodes: readonly SimNode[]) {}

  /** Counts all waiting events, including those that wait at nodes. */
  static fromWaitingEvents(scheduler: Scheduler, nodes: readonly SimNode[]): EventHistogram {
    const busiest = new EventHistogram(nodes)
    scheduler.forEach((kind, node, peer, payload) => busiest.add(kind, node, peer, payload))
    for (const { index, parked } of nodes)
      for (const { kind, peer, payload } of parked) busiest.add(kind, index, peer, payload)
    return busiest
  }

  add(kind: number, node: number, peer: number, payload: unknown): void {
    const what = describeEvent(kind, this.nodes[node]?.id, this.nodes[peer]?.id, payload)
    if (what !== undefined) this.counts.set(what, (this.counts.get(what) ?? 0) + 1)
  }

  /** Returns the three most frequent kinds of events, such as `message "ping" from n1 to n2 (500)`. */
  toString(): string {
    return [...this.counts]
      .sort(([, a], [, b]) => b - a)
      .slice(0, 3)
      .map(([what, count]) => `${what} (${count})`)
      .join(', ')
  }
}

function describeEvent(
  kind: number,
  node: string | undefined,
  peer: string | undefined,
  payload: unknown,
): string | undefined {
  switch (kind) {
    case QueuedKind.delivery:
      return `${describeMessage(payload)} from ${peer} to ${node}`
    case QueuedKind.departure:
      return `${describeMessage((payload as { message: unknown }).message)} from ${node} to ${peer}`
    case QueuedKind.timer:
      return `timer "${(payload as NodeTimer).name}" of ${node}`
    case QueuedKind.wake:
      return `sleep or call of ${node}`
    case QueuedKind.invocation:
      return `operation of ${node}`
    default:
      return undefined
  }
}

/** Returns the type of a message; for a call, the type of its request. */
function describeMessage(message: unknown): string {
  const { type, body } = (message ?? {}) as { type?: unknown; body?: { type?: unknown } | null }
  if (type === 'seedbed/reply') return 'reply'
  const [what, named] = type === 'seedbed/request' ? ['request', body?.type] : ['message', type]
  return typeof named === 'string' ? `${what} "${named}"` : what
}

/** The number of events between two measurements of a run's event rate. */
const RATE_SAMPLE_INTERVAL = 10_000

/**
 * The number of events that a run may handle at any rate: several times what the built-in scenarios need. It grows with the number of nodes
 * and client operations, because these make bursts larger.
 */
const EVENT_ALLOWANCE = { run: 50_000, node: 6_000, operation: 100 }

/**
 * The maximum number of events per node and virtual second: `growing` while the rate increases, `steady` otherwise. A higher rate counts as
 * an event storm.
 */
const MAX_EVENT_RATE = { growing: 3_000, steady: 100_000 }

/** Finds runs whose messages or timers multiply, so that these end within seconds and not after `limits.events`. */
class EventStormDetector {
  /** The number of client operations planned so far. */
  operations = 0
  /** The virtual time after every `RATE_SAMPLE_INTERVAL` events. */
  private readonly times: Micros[] = []

  constructor(private readonly nodes: readonly SimNode[]) {}

  /**
   * Returns whether events multiply: half of them fell into the last third of the time, or virtual time hardly passes. Call it after each `RATE_SAMPLE_INTERVAL` events.
   *
   * @param now - the time of the last event
   */
  rages(now: Micros): boolean {
    const { times, operations, nodes } = this
    times.push(now)
    const events = times.length * RATE_SAMPLE_INTERVAL
    if (
      events <
      EVENT_ALLOWANCE.run + EVENT_ALLOWANCE.node * nodes.length + EVENT_ALLOWANCE.operation * operations
    )
      return false
    const duration = now - this.halfTime
    const perNodeAndSecond = events / 2 / nodes.length / (duration / 1e6)
    return perNodeAndSecond > (3 * duration <= now ? MAX_EVENT_RATE.growing : MAX_EVENT_RATE.steady)
  }

  /** Returns the time at which half of the events had been handled. */
  get halfTime(): Micros {
    return this.times[(this.times.length >> 1) - 1]
  }
}

/** The number of events before the limit that are counted by kind: enough to distinguish a loop from unrelated events. */
const HISTOGRAM_EVENT_COUNT = 1000

/** Counts a run's events and virtual time, and ends the run when it reaches a limit. */
export class RunBudget {
  events = 0
  /** The event storm detector. Absent if the scenario sets `limits.events`. */
  private readonly storm: EventStormDetector | undefined
  /** Set when a limit was reached, because a handler may have caught the error. */
  exhausted: LimitError | null = null
  readonly scheduler: Scheduler
  private limits: Limits
  /** The number of the next event at which the limits are checked. */
  private nextCheck: number
  /** The time at which events began to multiply, ms; undefined if they did not. */
  private raging: number | undefined
  private readonly roster: NodeRegistry
  /** The events just before the limit, and the time from which they were counted. */
  private last: { readonly since: Micros; readonly busiest: EventHistogram } | null = null

  constructor(limits: Partial<Limits> | undefined, roster: NodeRegistry) {
    this.limits = { ...defaultLimits, ...limits }
    this.nextCheck = Math.min(RATE_SAMPLE_INTERVAL, this.limits.events - HISTOGRAM_EVENT_COUNT + 1)
    this.roster = roster
    if (limits?.events === undefined) this.storm = new EventStormDetector(roster.nodes)
    this.scheduler = new Scheduler(this.limits.pending, () => this.exceeded('pending'))
  }

  /** @throws LimitError if `ms` exceeds the limit for virtual time */
  allow(ms: number): void {
    const { virtualMs } = this.limits
    if (ms > virtualMs) throw new LimitError('virtualMs', virtualMs, toMillis(this.scheduler.now))
  }

  /** Counts an event. The last events before the limit are also counted by kind, to name what keeps the run from ending. */
  count(payload: unknown): void {
    if (++this.events >= this.nextCheck) this.look(payload)
  }

  private look(payload: unknown): void {
    const { storm, scheduler, events } = this
    if (events > this.limits.events - HISTOGRAM_EVENT_COUNT) return this.nearLimit(payload)
    if (storm?.rages(scheduler.now)) {
      // The last events of the run show which messages or timers multiply.
      this.raging = toMillis(storm.halfTime)
      this.limits = { ...this.limits, events: events + HISTOGRAM_EVENT_COUNT }
    }
    this.nextCheck = Math.min(events + RATE_SAMPLE_INTERVAL, this.limits.events - HISTOGRAM_EVENT_COUNT + 1)
  }

  /** Raises the event storm threshold for one more client operation. */
  asked(): void {
    if (this.storm !== undefined) this.storm.operations++
  }

  /** Checks the number of waiting events, including those at this node, against its limit. */
  parked(node: SimNode): void {
    if (node.parked.length > this.limits.pending) this.exceeded('pending')
  }

  private nearLimit(payload: unknown): void {
    const { kind, node, peer, now } = this.scheduler
    this.last ??= { since: now, busiest: new EventHistogram(this.roster.nodes) }
    if (this.events > this.limits.events) this.exceeded('events')
    this.last.busiest.add(kind, node, peer, payload)
  }

  private exceeded(limit: 'events' | 'pending'): never {
    const { last, scheduler, roster } = this
    const { now } = scheduler
    const standsStill = limit === 'events' && last?.since === now && this.events > HISTOGRAM_EVENT_COUNT
    const busiest =
      limit === 'events' ? last!.busiest : EventHistogram.fromWaitingEvents(scheduler, roster.nodes)
    const since = limit === 'events' ? this.raging : undefined
    const busy = { with: busiest.toString(), standsStill, ...(since !== undefined && { since }) }
    throw (this.exhausted = new LimitError(limit, this.limits[limit], toMillis(now), busy))
  }
}
