import { EventKind, NONE } from '../kernel/observer.js'
import { toMillis, type Micros } from '../kernel/time.js'
import { isContinuation, normalizeLogLine, getLogSeverity } from './log-level.js'
import { isDeliveryOrDrop, Trace, type Gap, type TraceEvent } from './trace.js'

interface ExcerptRow {
  /** The position of the event in the whole run. */
  readonly place: number
  readonly kind: number
  readonly time: Micros
  readonly node: number
  readonly peer: number
  readonly cause: number
  readonly payload: unknown
  readonly ordinal: number
}

/**
 * How many events a partial trace keeps before and after its times of interest, such as the time of a failure, in total. If such a time is
 * near the start of the run, more events after it are kept.
 */
const MAX_EVENTS_BEFORE = 16_000
const MAX_EVENTS_AFTER = 8_000

/** How many events back a delivery can look up the per-link sequence number of its send: the size of a ring buffer. A power of two. */
const MESSAGE_NUMBER_BUFFER_SIZE = 1 << 17

/** The event kinds that a partial trace never omits. They are few, because they mostly result from planned faults. */
const ALWAYS_KEPT_KINDS = new Set<number>([
  EventKind.start,
  EventKind.crash,
  EventKind.exit,
  EventKind.pause,
  EventKind.resume,
  EventKind.fault,
  EventKind.operate,
])

/** From the omitted parts of a trace, each node keeps this many distinct error log lines, and this many other log lines. */
const MAX_KEPT_LOG_LINES = 8

/** Retains a node's last log lines from the parts of a run that a partial trace omits. */
class LogTail {
  /** The latest occurrence of each error or warning line, keyed by its text with numbers and ids masked. The most recent one is last. */
  private readonly errors = new Map<string, ExcerptRow>()
  private readonly others: ExcerptRow[] = []

  get rows(): ExcerptRow[] {
    return [...this.errors.values(), ...this.others]
  }

  add(row: ExcerptRow): void {
    const { errors, others } = this
    const line = typeof row.payload === 'string' ? row.payload : (row.payload as { text: string }).text
    if (isContinuation(line)) return
    if (getLogSeverity(line) === undefined) {
      if (others.push(row) > MAX_KEPT_LOG_LINES) others.shift()
      return
    }
    const pattern = normalizeLogLine(line)
    errors.delete(pattern)
    errors.set(pattern, row)
    if (errors.size > MAX_KEPT_LOG_LINES) errors.delete(errors.keys().next().value!)
  }
}

/**
 * A partial trace. It keeps the events nearest to given times, every fault, start, crash and pause, and each node's last errors and log
 * lines. Its memory does not depend on the length of the run. Event ids are renumbered, and `cause` is absent if that event was omitted.
 * @public
 */
export class Excerpt extends Trace {
  private readonly moments: number[]
  private readonly before: number
  private readonly after: number
  private kept: ExcerptRow[] = []
  /** A sliding window of the latest events. They are kept if the run reaches one of the requested times (`moments`) soon enough. */
  private recent: ExcerptRow[] = []
  /** How many more events to keep, because the run has just passed one of the requested times (`moments`). */
  private following = 0
  private count = 0
  private readonly left: Gap[] = []
  /** A ring buffer of the per-link sequence numbers of recent messages, indexed by the id of their send event. */
  private readonly ordinals = new Int32Array(MESSAGE_NUMBER_BUFFER_SIZE)
  /** Whether events are currently being omitted, so that the next omitted event extends the last `Gap` instead of starting a new one. */
  private within = false
  private readonly lastLines = new Map<number, LogTail>()

  /** Returns a partial trace with the events around the given virtual times, ms. A trace that is already partial is returned unchanged. */
  static of(trace: Trace, moments: readonly number[]): Trace {
    if (trace instanceof Excerpt) return trace
    const excerpt = new Excerpt(trace.nodeIds, moments)
    trace.copyTo(excerpt)
    excerpt.formats = trace.formats
    excerpt.reader = trace.reader
    excerpt.processes = trace.processes
    return excerpt
  }

  /** @param moments - ms of virtual time, at least one; `Infinity` is the end of the run */
  constructor(nodeIds: () => readonly string[], moments: readonly number[]) {
    super(nodeIds)
    this.moments = [...new Set(moments)].sort((a, b) => a - b)
    this.before = Math.ceil(MAX_EVENTS_BEFORE / this.moments.length)
    this.after = Math.ceil(MAX_EVENTS_AFTER / this.moments.length)
  }

  /** The time ranges whose events this partial trace omits, in chronological order. */
  override get gaps(): readonly Gap[] {
    this.settle()
    return this.left
  }

  override get length(): number {
    this.settle()
    return this.kept.length
  }

  override add(
    kind: number,
    time: Micros,
    node: number,
    peer: number,
    cause: number,
    payload: unknown,
    digest = 0,
    sent = NONE,
  ): void {
    this.trail.push(digest)
    const place = this.count++
    const ordinal = isDeliveryOrDrop(kind) ? this.ordinalOf(cause) : sent
    this.ordinals[place % MESSAGE_NUMBER_BUFFER_SIZE] = ordinal
    const row = { place, kind, time, node, peer, cause, payload, ordinal }
    const at = toMillis(time)
    while (this.moments.length > 0 && at > this.moments[0]) this.pass()
    if (this.following > 0) {
      this.following--
      this.keep([row])
    } else if (this.moments.length === 0) this.leave([row])
    else {
      this.recent.push(row)
      if (this.recent.length >= 2 * this.before) this.leave(this.recent.splice(0, this.before))
    }
  }

  override get(id: number): TraceEvent {
    if (!(id >= 0 && id < this.length))
      throw new RangeError(`event ${id} is not in this excerpt of ${this.length} events`)
    const { kind, time, node, peer, cause, payload, ordinal } = this.kept[id]
    return this.event(id, kind, time, node, peer, this.positionOf(cause), payload, ordinal)
  }

  private ordinalOf(place: number): number {
    return place === NONE || this.count - place > MESSAGE_NUMBER_BUFFER_SIZE
      ? NONE
      : this.ordinals[place % MESSAGE_NUMBER_BUFFER_SIZE]
  }

  private pass(): void {
    this.moments.shift()
    this.leave(this.recent.splice(0, Math.max(0, this.recent.length - this.before)))
    // If fewer events precede the requested time than may be kept, as near the start of the run, spend the rest on events after it.
    this.following = this.after + this.before - this.recent.length
    this.keep(this.recent.splice(0))
  }

  /** Moves buffered events and log lines into the trace before it is read. The run may have ended before all requested times were reached. */
  private settle(): void {
    if (this.recent.length > 0) this.pass()
    if (this.lastLines.size > 0) this.keepLastLines()
  }

  private keepLastLines(): void {
    const rows = [...this.lastLines.values()].flatMap((lines) => lines.rows)
    this.lastLines.clear()
    this.kept = [...this.kept, ...rows].sort((a, b) => a.place - b.place)
    for (const { time } of rows) {
      const at = toMillis(time)
      const i = this.left.findIndex(({ to, lines }) => at <= to && lines > 0)
      if (i >= 0) this.left[i] = { ...this.left[i], lines: this.left[i].lines - 1 }
    }
  }

  private keep(rows: readonly ExcerptRow[]): void {
    if (rows.length === 0) return
    for (const row of rows) this.kept.push(row)
    this.within = false
  }

  private leave(rows: readonly ExcerptRow[]): void {
    for (const row of rows) {
      if (ALWAYS_KEPT_KINDS.has(row.kind)) this.kept.push(row)
      else this.miss(row)
    }
  }

  private miss(row: ExcerptRow): void {
    const { kind, time, node } = row
    if (kind === EventKind.log) {
      if (!this.lastLines.has(node)) this.lastLines.set(node, new LogTail())
      this.lastLines.get(node)!.add(row)
    }
    const at = toMillis(time)
    const last = this.within ? this.left.pop()! : { from: at, messages: 0, lines: 0 }
    this.within = true
    this.left.push({
      from: last.from,
      to: at,
      messages: last.messages + (kind === EventKind.send ? 1 : 0),
      lines: last.lines + (kind === EventKind.note || kind === EventKind.log ? 1 : 0),
    })
  }

  /** Converts an event's index in the whole run to its index in this partial trace; NONE if the event was omitted. */
  private positionOf(place: number): number {
    let low = 0
    let high = this.kept.length - 1
    while (low <= high) {
      const middle = (low + high) >> 1
      const found = this.kept[middle].place
      if (found === place) return middle
      if (found < place) low = middle + 1
      else high = middle - 1
    }
    return -1
  }
}
