import { QueuedKind, Scheduler } from './scheduler.js'
import type { SimNode, NodeTimer } from './sim-node.js'
import { type Micros, toMillis } from './time.js'
import { defaultLimits, LimitError, type Limits } from './limits.js'
import type { NodeRegistry } from './node-registry.js'

/** Counts events by kind. If a run does not end, the counts show which events keep it running. */
class EventHistogram {
  private readonly counts = new Map<string, number>()

  constructor(private readonly nodes: readonly SimNode[]) {}

  /** Counts all pending events: those in the scheduler's queue, and those in the backlogs of paused or busy nodes. */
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

/** Returns a short label for a message, such as `message "ping"`, `request "get"` or `reply`. */
function describeMessage(message: unknown): string {
  const { type, body } = (message ?? {}) as { type?: unknown; body?: { type?: unknown } | null }
  if (type === 'seedbed/reply') return 'reply'
  const [what, named] = type === 'seedbed/request' ? ['request', body?.type] : ['message', type]
  return typeof named === 'string' ? `${what} "${named}"` : what
}

/** The number of events between two measurements of a run's event rate. */
const RATE_SAMPLE_INTERVAL = 10_000

/**
 * The number of events (per run, per node and per client operation) below which a run is never stopped for its event rate. It is several times
 * what the built-in scenarios need. More nodes and operations cause larger legitimate bursts.
 */
const MIN_EVENTS_FOR_RATE_CHECK = { run: 50_000, node: 6_000, operation: 100 }

/**
 * The maximum number of events per node and virtual second: `growing` while the rate increases, `steady` otherwise. A higher rate counts as
 * an event storm.
 */
const MAX_EVENT_RATE = { growing: 3_000, steady: 100_000 }

/** Detects runaway growth in the number of messages or timers, so that such a run is aborted long before it reaches `limits.events`. */
class EventStormDetector {
  /** The number of client operations planned so far. */
  operations = 0
  /** The virtual time after every `RATE_SAMPLE_INTERVAL` events. */
  private readonly times: Micros[] = []

  constructor(private readonly nodes: readonly SimNode[]) {}

  /**
   * Returns whether the event rate is out of control; see `MAX_EVENT_RATE`. The rate counts as growing if half of all events happened in the
   * last third of the virtual time. Call it after every `RATE_SAMPLE_INTERVAL` events.
   *
   * @param now - the time of the last event
   */
  rages(now: Micros): boolean {
    const { times, operations, nodes } = this
    times.push(now)
    const events = times.length * RATE_SAMPLE_INTERVAL
    if (
      events <
      MIN_EVENTS_FOR_RATE_CHECK.run +
        MIN_EVENTS_FOR_RATE_CHECK.node * nodes.length +
        MIN_EVENTS_FOR_RATE_CHECK.operation * operations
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

/** How many of the last events before the event limit are tallied for the error message: enough to make a message loop stand out. */
const EVENT_HISTOGRAM_SAMPLE_SIZE = 1000

/** Counts a run's events and virtual time, and ends the run when it reaches a limit. */
export class RunBudget {
  events = 0
  /** Detects runaway growth of the event rate. Undefined if the scenario sets its own `limits.events`. */
  private readonly storm: EventStormDetector | undefined
  /** The error thrown when a run limit was reached. It is kept here in case a handler catches and swallows it. */
  exhausted: LimitError | null = null
  readonly scheduler: Scheduler
  private limits: Limits
  /** The event count at which the event limit and the event rate are next checked. */
  private nextCheck: number
  /** The virtual time at which runaway growth of the event rate began, ms; undefined if none was detected. */
  private raging: number | undefined
  private readonly roster: NodeRegistry
  /** A tally of the last events before the event limit, for the error message, and the time at which the tally began. */
  private last: { readonly since: Micros; readonly busiest: EventHistogram } | null = null

  constructor(limits: Partial<Limits> | undefined, roster: NodeRegistry) {
    this.limits = { ...defaultLimits, ...limits }
    this.nextCheck = Math.min(RATE_SAMPLE_INTERVAL, this.limits.events - EVENT_HISTOGRAM_SAMPLE_SIZE + 1)
    this.roster = roster
    if (limits?.events === undefined) this.storm = new EventStormDetector(roster.nodes)
    this.scheduler = new Scheduler(this.limits.pending, () => this.exceeded('pending'))
  }

  /** @throws LimitError if `ms` exceeds the limit for virtual time */
  allow(ms: number): void {
    const { virtualMs } = this.limits
    if (ms > virtualMs) throw new LimitError('virtualMs', virtualMs, toMillis(this.scheduler.now))
  }

  /** Counts an event towards the run's event limit. Near the limit, it also tallies event types, so that the error can name the most frequent. */
  count(payload: unknown): void {
    if (++this.events >= this.nextCheck) this.look(payload)
  }

  private look(payload: unknown): void {
    const { storm, scheduler, events } = this
    if (events > this.limits.events - EVENT_HISTOGRAM_SAMPLE_SIZE) return this.nearLimit(payload)
    if (storm?.rages(scheduler.now)) {
      // Allow a few more events before aborting, and tally them, so that the error can name the runaway messages or timers.
      this.raging = toMillis(storm.halfTime)
      this.limits = { ...this.limits, events: events + EVENT_HISTOGRAM_SAMPLE_SIZE }
    }
    this.nextCheck = Math.min(
      events + RATE_SAMPLE_INTERVAL,
      this.limits.events - EVENT_HISTOGRAM_SAMPLE_SIZE + 1,
    )
  }

  /** Counts a client operation. Each one lets the run handle more events before its event rate is checked. */
  asked(): void {
    if (this.storm !== undefined) this.storm.operations++
  }

  /** @throws LimitError if the event backlog of a paused or busy node exceeds `limits.pending` */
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
    const standsStill = limit === 'events' && last?.since === now && this.events > EVENT_HISTOGRAM_SAMPLE_SIZE
    const busiest =
      limit === 'events' ? last!.busiest : EventHistogram.fromWaitingEvents(scheduler, roster.nodes)
    const since = limit === 'events' ? this.raging : undefined
    const busy = { with: busiest.toString(), standsStill, ...(since !== undefined && { since }) }
    throw (this.exhausted = new LimitError(limit, this.limits[limit], toMillis(now), busy))
  }
}
