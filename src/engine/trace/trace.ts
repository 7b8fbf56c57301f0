import { EventKind, eventKindNames, NONE } from '../kernel/observer.js'
import { toMillis } from '../kernel/time.js'
import type { MessageFormat } from './message-format.js'
import { ProcessLog } from './process-log.js'
import { isSameData } from './same-data.js'

/** The base-2 logarithm of the rows per chunk. Most traces are short, and allocating larger chunks would cost more than the run. */
const CHUNK_SHIFT = 10
const CHUNK_SIZE = 1 << CHUNK_SHIFT
const CHUNK_MASK = CHUNK_SIZE - 1
const MAX_TRAIL_EVENTS = 10_000_000

/** Stores rows of seven numbers and a reference. It grows by chunks, so it never copies data. `bench/ping-pong.ts` measures its speed. */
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
    // Kind, node and peer are small, so they share one word. They are shifted so that NONE (-1) is preserved.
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

  /** Returns the number of a message on its link; NONE for other events and unknown rows. */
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
 * Eight bits of the rolling digest after each event. Two runs differ where their trails differ, so the first difference can be found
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

  /** Returns the number of events up to the first difference from another trail. */
  commonWith(other: DigestTrail): number {
    const end = Math.min(this.length, other.length)
    let at = 0
    while (at < end && this.bytes[at] === other.bytes[at]) at++
    return at
  }

  /** Returns two hexadecimal digits for each of the first ten million events, so that a failure file stays within its limit. */
  toString(): string {
    let text = ''
    for (let i = 0; i < Math.min(this.length, MAX_TRAIL_EVENTS); i++)
      text += this.bytes[i].toString(16).padStart(2, '0')
    return text
  }
}

/** Returns the index of the first event at which two hexadecimal digest trails differ; undefined if they are equal. @public */
export function partingOf(one: string, other: string): number | undefined {
  if (one === other) return undefined
  let at = 0
  while (at < one.length && one.slice(at, at + 2) === other.slice(at, at + 2)) at += 2
  return at / 2
}

/** A part of a run whose events are omitted from an excerpt. Times are in ms. @public */
export interface Gap {
  readonly from: number
  readonly to: number
  /** The number of messages sent during the gap. */
  readonly messages: number
  /** The number of notes and log lines written during the gap. */
  readonly lines: number
}

/** Returns whether an event is the arrival or the loss of a message. Its cause is then the event of the sending. */
export function isArrival(kind: number): boolean {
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
  /** The other node of a message. */
  readonly peer?: string
  /**
   * For a message between two nodes: its number on its link, from 0. The `losses` and `delays` of a plan name it by this number. Its `send`
   * has the same number as its `deliver` and `drop`.
   */
  readonly n?: number
  /** The event that caused this one. */
  readonly cause?: number
  /** The message, timer name, note…, frozen. */
  readonly payload: unknown
}

/** A request that had to wait at a service. @public */
export interface Wait {
  /** The event in which the request was processed or rejected; absent if neither happened before the end of the run or the node. */
  readonly turn?: number
  /** Whether the request was rejected. */
  readonly refused?: boolean
}

/** Everything recorded of one run, stored in columns. @public */
export class Trace {
  /** Eight bits of the rolling digest after each event. Two runs differ where their trails differ. */
  readonly trail = new DigestTrail()
  /** Requests that had to wait at a `Service`, by the event of their arrival. An excerpt has none. */
  readonly waits = new Map<number, Wait>()
  /** @internal */
  processes = new ProcessLog()
  /** The formats of the messages of servers, by node. @internal */
  formats: ReadonlyMap<string, MessageFormat> = new Map()
  /** The `TraceReader` with which reports read the messages of hosted programs. @internal */
  reader: object | undefined
  private readonly columns = new TraceColumns()

  /** @param ids - returns the names of the nodes, by their index */
  constructor(private readonly $ids: () => readonly string[]) {}

  /** Returns the names of the nodes, by their index. */
  readonly nodeIds = (): readonly string[] => [...this.$ids()]

  get length(): number {
    return this.columns.length
  }

  /** The gaps of omitted events. Only an excerpt has any. */
  get gaps(): readonly Gap[] {
    return []
  }

  /** @param ordinal - for a sent message: its number on its link */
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
    columns.push(time, kind, node, peer, cause, payload, isArrival(kind) ? columns.ordinal(cause) : ordinal)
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
   * Returns whether an event equals one of another whole trace, if all earlier events are equal. Their positions and causes are not
   * compared. @internal
   */
  equals(id: number, other: Trace, otherId: number): boolean {
    const a = this.columns
    const b = other.columns
    const ids = this.$ids()
    const otherIds = other.$ids()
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
    const ids = this.$ids()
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
