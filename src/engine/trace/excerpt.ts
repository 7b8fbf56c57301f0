import { EventKind, NONE } from '../kernel/observer.js'
import { toMillis, type Micros } from '../kernel/time.js'
import { isContinuation, normalizeLogLine, getLogSeverity } from './log-level.js'
import { isArrival, Trace, type Gap, type TraceEvent } from './trace.js'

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
 * The total numbers of events kept before and after the times of interest (`moments`). If such a time is near the start of the run, more
 * events after it are kept.
 */
const MAX_EVENTS_BEFORE = 16_000
const MAX_EVENTS_AFTER = 8_000

/** The size of the ring buffer that keeps each message's link sequence number until it arrives, in events. A power of two. */
const ORDINAL_BUFFER_SIZE = 1 << 17

/** Kinds of events that are always kept. The plan limits their number. */
const ALWAYS_KEPT_KINDS = new Set<number>([
  EventKind.start,
  EventKind.crash,
  EventKind.exit,
  EventKind.pause,
  EventKind.resume,
  EventKind.fault,
  EventKind.operate,
])

/** The number of different errors that are kept for each node, and the number of its other log lines. */
const MAX_KEPT_LOG_LINES = 8

/** The last log lines of one node among the omitted events. */
class LogTail {
  /** The last line of each error, by its pattern. The latest error is the last entry. */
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
 * lines. Its memory does not depend on the length of the run. Positions refer to the excerpt. An event whose cause was omitted has no cause.
 * @public
 */
export class Excerpt extends Trace {
  private readonly moments: number[]
  private readonly before: number
  private readonly after: number
  private kept: ExcerptRow[] = []
  /** The latest events, buffered until the next time of interest. */
  private recent: ExcerptRow[] = []
  /** The number of events that are still to be kept after the last time of interest. */
  private following = 0
  private count = 0
  private readonly left: Gap[] = []
  /** The link sequence numbers of the latest messages, by the position of their send event. */
  private readonly ordinals = new Int32Array(ORDINAL_BUFFER_SIZE)
  /** Whether the next omitted event belongs to the last gap. */
  private within = false
  private readonly lastLines = new Map<number, LogTail>()

  /** Returns the part of a trace that is nearest to these moments. An excerpt is returned unchanged. */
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

  /** The gaps of omitted events, in the order of time. */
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
    const ordinal = isArrival(kind) ? this.ordinalOf(cause) : sent
    this.ordinals[place % ORDINAL_BUFFER_SIZE] = ordinal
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
    return place === NONE || this.count - place > ORDINAL_BUFFER_SIZE
      ? NONE
      : this.ordinals[place % ORDINAL_BUFFER_SIZE]
  }

  private pass(): void {
    this.moments.shift()
    this.leave(this.recent.splice(0, Math.max(0, this.recent.length - this.before)))
    // A time near the start of the run has fewer events before it, so more events after it are kept.
    this.following = this.after + this.before - this.recent.length
    this.keep(this.recent.splice(0))
  }

  /** Flushes the buffered events and log lines, since the run may have ended before the remaining times of interest. */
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

  /** Returns the position in the excerpt of an event of the run; NONE if it was omitted. */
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
