import { EventKind, eventKindNames, NONE } from '../kernel/observer.js'
import { toMillis } from '../kernel/time.js'
import type { MessageFormat } from './message-format.js'
import { ProcessLog } from './process-log.js'
import { isSameData } from '../input/same-data.js'

/** Trace storage grows in chunks of 2^10 events. Most traces are short, and allocating larger chunks would cost more than the run. */
const CHUNK_SHIFT = 10
const CHUNK_SIZE = 1 << CHUNK_SHIFT
const CHUNK_MASK = CHUNK_SIZE - 1
const MAX_SAVED_EVENT_HASHES = 10_000_000

/** Stores trace events in columns of typed arrays. It grows by adding chunks, so it never copies data. See `bench/ping-pong.ts` for its speed. */
class TraceColumns {
  length = 0
  private readonly times: Float64Array[] = []
  private readonly numbers: Int32Array[] = []
  private readonly ordinals: Int32Array[] = []
  private readonly payloads: unknown[][] = []
  private lastTimes = new Float64Array(0)
  private lastNumbers = new Int32Array(0)
  private lastOrdinals = new Int32Array(0)
  private lastPayloads: unknown[] = []

  push(
    time: number,
    kind: number,
    node: number,
    peer: number,
    cause: number,
    payload: unknown,
    ordinal: number,
  ): void {
    const row = this.length++ & CHUNK_MASK
    if (row === 0) this.addChunk()
    this.lastTimes[row] = time
    const at = row << 1
    // Pack kind (6 bits), node and peer (13 bits each) into one word. Adding 1 to the indexes makes NONE (-1) fit.
    this.lastNumbers[at] = (kind << 26) | (((node + 1) & 0x1fff) << 13) | ((peer + 1) & 0x1fff)
    this.lastNumbers[at + 1] = cause
    this.lastOrdinals[row] = ordinal
    this.lastPayloads[row] = payload
  }

  time(row: number): number {
    return this.times[row >> CHUNK_SHIFT][row & CHUNK_MASK]
  }

  kind(row: number): number {
    return this.word(row) >>> 26
  }

  node(row: number): number {
    return ((this.word(row) >>> 13) & 0x1fff) - 1
  }

  peer(row: number): number {
    return (this.word(row) & 0x1fff) - 1
  }

  cause(row: number): number {
    return this.numbers[row >> CHUNK_SHIFT][((row & CHUNK_MASK) << 1) + 1]
  }

  /** Returns the per-link sequence number of an event's message; NONE if the event has no message, or does not exist. */
  ordinal(row: number): number {
    return this.ordinals[row >> CHUNK_SHIFT]?.[row & CHUNK_MASK] ?? NONE
  }

  payload(row: number): unknown {
    return this.payloads[row >> CHUNK_SHIFT][row & CHUNK_MASK]
  }

  private word(row: number): number {
    return this.numbers[row >> CHUNK_SHIFT][(row & CHUNK_MASK) << 1]
  }

  private addChunk(): void {
    this.times.push((this.lastTimes = new Float64Array(CHUNK_SIZE)))
    this.numbers.push((this.lastNumbers = new Int32Array(CHUNK_SIZE * 2)))
    this.ordinals.push((this.lastOrdinals = new Int32Array(CHUNK_SIZE)))
    this.payloads.push((this.lastPayloads = new Array<unknown>(CHUNK_SIZE)))
  }
}

/**
 * Stores one byte of the run's rolling hash after each event. Comparing two such sequences locates the event at which two runs diverge,
 * without storing the events of either run.
 */
class DigestTrail {
  private bytes = new Uint8Array(4096)
  length = 0

  push(byte: number): void {
    if (this.length === this.bytes.length) {
      const larger = new Uint8Array(this.bytes.length * 2)
      larger.set(this.bytes)
      this.bytes = larger
    }
    this.bytes[this.length++] = byte
  }

  /** Returns the number of leading events whose hash bytes are equal in both runs. */
  commonWith(other: DigestTrail): number {
    const end = Math.min(this.length, other.length)
    let at = 0
    while (at < end && this.bytes[at] === other.bytes[at]) at++
    return at
  }

  /** Returns the per-event hash bytes in hexadecimal. It stops after ten million events, to keep failure files within their size limit. */
  toString(): string {
    let text = ''
    for (let i = 0; i < Math.min(this.length, MAX_SAVED_EVENT_HASHES); i++)
      text += this.bytes[i].toString(16).padStart(2, '0')
    return text
  }
}

/** Returns the index of the event at which two runs diverge, given each one's `trace.trail.toString()`; undefined if they are equal. @public */
export function partingOf(one: string, other: string): number | undefined {
  if (one === other) return undefined
  let at = 0
  while (at < one.length && one.slice(at, at + 2) === other.slice(at, at + 2)) at += 2
  return at / 2
}

/** A time range whose events are omitted from a partial trace (`Excerpt`). Times are in ms. @public */
export interface Gap {
  readonly from: number
  readonly to: number
  /** The number of messages sent during the omitted time range. */
  readonly messages: number
  /** The number of `env.note` entries and log lines in the omitted time range. */
  readonly lines: number
}

/** Returns whether an event is the delivery or the loss of a message. The `cause` of such an event is the message's send event. */
export function isDeliveryOrDrop(kind: number): boolean {
  return kind === EventKind.deliver || kind === EventKind.drop
}

/** One recorded event. @public */
export interface TraceEvent {
  /** The event's position in the trace. */
  readonly id: number
  readonly kind: (typeof eventKindNames)[number]
  /** The time of the event, ms of virtual time. */
  readonly at: number
  readonly node?: string
  /** The receiver for a `send` event, and the sender for a `deliver` or `drop` event. */
  readonly peer?: string
  /**
   * The message's sequence number on its link, from 0, which is the same in its `send`, `deliver` and `drop` events. A plan's `losses` and
   * `delays` identify messages by this number.
   */
  readonly n?: number
  /** The event that caused this one. */
  readonly cause?: number
  /** The event's read-only data, depending on its kind: the message, the timer's name, the log line and so on. */
  readonly payload: unknown
}

/** What became of a request that had to wait in a service's queue. @public */
export interface Wait {
  /** The id of the event in which the queued request was processed or rejected; absent if the run ended or the node went down first. */
  readonly turn?: number
  /** Whether the request was rejected. */
  readonly refused?: boolean
}

/** The events of one run. Iterate over it to read them. `JSON.stringify` writes them as an array. @public */
export class Trace {
  /** One byte of the run's rolling hash after each event, for locating where two runs diverge. */
  readonly trail = new DigestTrail()
  /** The requests that were queued at a `Service`, keyed by the id of their delivery event. Empty in a partial trace. */
  readonly waits = new Map<number, Wait>()
  /** @internal */
  processes = new ProcessLog()
  /** The wire protocol decoder of each server, by node id. @internal */
  formats: ReadonlyMap<string, MessageFormat> = new Map()
  /** The `TraceReader` with which reports decode the network traffic of simulated Node.js programs. @internal */
  reader: object | undefined
  private readonly columns = new TraceColumns()

  /** @param ids - returns the names of the nodes, by their index */
  constructor(private readonly nodeNames: () => readonly string[]) {}

  /** Returns the names of the nodes, by their index. */
  readonly nodeIds = (): readonly string[] => [...this.nodeNames()]

  /** Returns the events as an array. */
  toJSON(): TraceEvent[] {
    return [...this]
  }

  get length(): number {
    return this.columns.length
  }

  /** The time ranges whose events were omitted. Empty unless this is a partial trace (`Excerpt`). */
  get gaps(): readonly Gap[] {
    return []
  }

  /** Appends an event to the trace. @param ordinal - for a send event, the message's sequence number on its link */
  add(
    kind: number,
    time: number,
    node: number,
    peer: number,
    cause: number,
    payload: unknown,
    digest = 0,
    ordinal = NONE,
  ): void {
    this.trail.push(digest)
    const { columns } = this
    columns.push(
      time,
      kind,
      node,
      peer,
      cause,
      payload,
      isDeliveryOrDrop(kind) ? columns.ordinal(cause) : ordinal,
    )
  }

  /** Returns the event at a position. */
  get(id: number): TraceEvent {
    if (!(id >= 0 && id < this.length))
      throw new RangeError(`event ${id} is not in this trace of ${this.length} events`)
    const { columns } = this
    return this.event(
      id,
      columns.kind(id),
      columns.time(id),
      columns.node(id),
      columns.peer(id),
      columns.cause(id),
      columns.payload(id),
      columns.ordinal(id),
    )
  }

  /** Returns whether an event records the beginning or the end of a fault. @internal */
  isFault(id: number): boolean {
    return id < this.length && this.columns.kind(id) === EventKind.fault
  }

  /**
   * Returns whether an event equals an event of another complete trace, assuming that all earlier events are equal. Their ids and causes are
   * not compared. @internal
   */
  equals(id: number, other: Trace, otherId: number): boolean {
    const a = this.columns
    const b = other.columns
    const ids = this.nodeNames()
    const otherIds = other.nodeNames()
    return (
      a.time(id) === b.time(otherId) &&
      a.kind(id) === b.kind(otherId) &&
      ids[a.node(id)] === otherIds[b.node(otherId)] &&
      ids[a.peer(id)] === otherIds[b.peer(otherId)] &&
      a.ordinal(id) === b.ordinal(otherId) &&
      ((this.isAsSent(id) && other.isAsSent(otherId)) || isSameData(a.payload(id), b.payload(otherId)))
    )
  }

  /** Returns whether an event is the arrival of a message that has not changed on its way. */
  private isAsSent(id: number): boolean {
    const { columns } = this
    return (
      columns.kind(id) === EventKind.deliver && columns.payload(id) === columns.payload(columns.cause(id))
    )
  }

  /** Adds all events to another trace. */
  copyTo(other: Trace): void {
    const { columns } = this
    for (let id = 0; id < columns.length; id++)
      other.add(
        columns.kind(id),
        columns.time(id),
        columns.node(id),
        columns.peer(id),
        columns.cause(id),
        columns.payload(id),
        0,
        columns.ordinal(id),
      )
  }

  protected event(
    id: number,
    kind: number,
    time: number,
    node: number,
    peer: number,
    cause: number,
    payload: unknown,
    ordinal = NONE,
  ): TraceEvent {
    const ids = this.nodeNames()
    return {
      id,
      kind: eventKindNames[kind],
      at: toMillis(time),
      ...(node === NONE ? {} : { node: ids[node] }),
      ...(peer === NONE ? {} : { peer: ids[peer] }),
      ...(ordinal === NONE ? {} : { n: ordinal }),
      ...(cause === NONE ? {} : { cause }),
      payload,
    }
  }

  *[Symbol.iterator](): IterableIterator<TraceEvent> {
    for (let id = 0; id < this.length; id++) yield this.get(id)
  }

  /** Returns the chain of causes that led to an event, beginning with that event. */
  causesOf(id: number): TraceEvent[] {
    const chain: TraceEvent[] = []
    for (let at: number | undefined = id; at !== undefined;) {
      const event = this.get(at)
      chain.push(event)
      at = event.cause
    }
    return chain
  }
}
