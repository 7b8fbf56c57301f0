import type { Condition, Trouble } from './condition.js'
import type { Carrier, Micros, RandomStreams } from '../kernel/index.js'
import { DROPPED, KEPT, type Transport } from '../kernel/transport.js'
import { encodedSize, fitsIn } from '../kernel/encoding.js'
import { toMicros } from '../kernel/time.js'
import { PlannedDeliveries, type MessageDecisions, type NetworkDecisions } from './decisions.js'
import { MessageOutcome } from './message-outcome.js'
import { estimateMaxLatency, type Latency, type Sampler, samplerOf, uniform } from './sampler.js'
import { NetworkLink } from './link.js'
import { type LinkSelection, isLinkSelected, UnusedLinks } from './unused-links.js'

/** The properties of the network without faults. @public */
export interface NetworkOptions {
  /** The latency of messages. Default: uniform, 1 to 10 ms. */
  readonly latency?: Latency
  /** Overrides `latency` for individual directed links, with keys such as `n1>n2`. */
  readonly links?: Readonly<Record<string, Latency>>
  /** Whether the messages of a link arrive in the order in which they were sent. Default: false. */
  readonly fifo?: boolean
  /** Whether damaged messages are recognised and discarded. Default: true. */
  readonly checksums?: boolean
  /** The maximum size of a process's message as JSON, bytes. A larger message is lost, as it is with `seedbed/real` above 16 MiB. Default: no limit. */
  readonly maxMessageBytes?: number
  /** Whether a program's TCP write sometimes arrives in two parts. A write of more than 16 kB may always be split. Default: true. */
  readonly splitWrites?: boolean
  /**
   * Decodes raw network data to a string or plain data, for display in reports. It gets a Buffer with one datagram, or with all that a program
   * wrote to a connection in one event. If it is absent or returns undefined, JSON and MessagePack are decoded.
   */
  readonly decode?: (bytes: any) => unknown
}

/** The link impairments that never lose a message. */
const LOSSLESS_KINDS: ReadonlySet<Trouble['kind']> = new Set(['latency', 'duplicate', 'reorder', 'replay'])

/** The maximum number of nodes for which the link table is preallocated. With more nodes, it is a sparse array of the links in use. */
const MAX_DENSE_TABLE_NODES = 256

/**
 * The simulated network. Its semantics:
 *
 * - All random decisions about a message (loss, latency, duplication…) are made when it is sent. They depend only on its link and its number
 *   on that link.
 * - A cut is checked twice. A message sent during a cut is lost, even if the cut heals before the time of arrival. A message in transit at
 *   the beginning of a cut is lost if the cut still exists at the time of arrival.
 * - A clogged link keeps messages and delivers them after its release, each after its own latency. They keep waiting while another impairment
 *   clogs the link.
 * - Each copy of a duplicated message has its own latency. The copies arrive only if the message arrives: a cut or a clogged link stops all
 *   of them.
 * - On FIFO links, a delay ends with the impairment that causes it, because it would hold up all later messages: messages in transit then arrive
 *   within the longest latency of the link. On other links they arrive at the planned time.
 * - On FIFO links a message arrives after all earlier messages, including copies and released messages. The exceptions are messages that
 *   `reorder` delays and messages that a rule holds: later messages may overtake them.
 * - A message to a node that is down when it arrives is lost; one that arrives at a paused node waits there.
 * - A node's messages to itself arrive immediately. Faults do not affect them.
 * @public
 */
export class Network implements Transport {
  reason = ''
  private carrier!: Carrier
  /** The links in row-major order: the index is `from * size + to`. */
  private links: (NetworkLink | undefined)[] = []
  /** The indexes in `links` of the links that exist. A link is created on first use. */
  private readonly used: number[] = []
  private readonly unused = new UnusedLinks()
  private nodeNames: readonly string[] = []
  private size = 0
  private readonly fifo: boolean
  private readonly maxBytes: number | undefined
  /** The sampler for all links without their own latency. */
  private readonly sampler: Sampler
  /** The number of active link faults in the whole network. While it is 0, deliveries skip the test for a cut link. */
  private conditions = 0
  private readonly indexes = new Map<string, number>()
  private readonly decided: PlannedDeliveries
  /** The message types registered with the method `await()` that no node has sent yet. */
  private readonly awaited = new Set<unknown>()

  constructor(
    private readonly streams: RandomStreams,
    private readonly options: NetworkOptions = {},
    decisions: NetworkDecisions = {},
  ) {
    this.fifo = options.fifo ?? false
    this.maxBytes = options.maxMessageBytes
    this.sampler = samplerOf(options.latency ?? uniform(1, 10))
    this.decided = new PlannedDeliveries(streams, decisions)
  }

  attach(carrier: Carrier): void {
    this.carrier = carrier
    const ids = (this.nodeNames = carrier.nodeIds)
    this.size = ids.length
    const places = this.size > MAX_DENSE_TABLE_NODES ? 0 : this.size * this.size
    this.links = new Array<NetworkLink | undefined>(places).fill(undefined)
    ids.forEach((id, index) => this.indexes.set(id, index))
    this.decided.attach(ids)
  }

  route(from: number, to: number, message: unknown, now: Micros, sent: number): Micros {
    if (from === to) return now
    if (this.awaited.size > 0) this.awaited.delete((message as { type?: unknown } | null)?.type)
    const link = this.link(from, to)
    const latency = link.nextLatency()
    if (this.maxBytes !== undefined && !fitsIn(message, this.maxBytes)) {
      this.reason = `it has ${encodedSize(message)} bytes, and maxMessageBytes is ${this.maxBytes}`
      return DROPPED
    }
    if (link.troubled) return this.routeThrough(link, from, to, message, now, sent, latency)
    return this.fifo ? enforceFifoArrival(link, now + latency) : now + latency
  }

  /** Returns whether a message is small enough for this network. @internal */
  canCarry(message: unknown): boolean {
    return this.maxBytes === undefined || fitsIn(message, this.maxBytes)
  }

  /** @internal */
  routeToItself(node: number, now: Micros): Micros {
    const link = this.link(node, node)
    return this.arrival(link, now + link.nextLatency())
  }

  skip(from: number, to: number): void {
    this.link(from, to).nextLatency()
  }

  admits(from: number, to: number): boolean {
    return this.conditions === 0 || from === to || this.isOpen(from, to)
  }

  impedes(from: number, to: number): boolean {
    const link = this.links[from * this.size + to]
    return link !== undefined && link.conditions.some(({ trouble }) => !LOSSLESS_KINDS.has(trouble.kind))
  }

  private isOpen(from: number, to: number): boolean {
    const cut = this.link(from, to).has('cut')
    if (cut === undefined) return true
    cut.touched++
    this.reason = 'cut off while under way'
    return false
  }

  /** Returns the sequence number (from 0) that the next message on a link will get. The nodes are given by index. */
  nextOn(from: number, to: number): number {
    return this.links[from * this.size + to]?.messages ?? 0
  }

  /** Returns the longest usual latency of a link without faults. @internal */
  getMaxLatency(from: number, to: number): Micros {
    return estimateMaxLatency(this.links[from * this.size + to]?.sampler ?? this.sampler)
  }

  /** Activates an impairment, such as message loss, on one directed link. */
  impose(from: string, to: string, condition: Condition): void {
    const place = this.placeOf(from, to)
    const link = this.links[place]
    this.conditions++
    if (link === undefined) this.unused.add(place, condition)
    else link.addCondition(condition)
  }

  /**
   * Activates an impairment on all links from the nodes in `from` to those in `to`. Its cost grows with the number of nodes and of used links,
   * not with the number of pairs. Each array must name a node only once.
   *
   * @param spares - returns whether the link between two of these nodes is exempt. Default: none is
   * @returns a function that removes the impairment, and releases the messages that it held
   */
  imposeBetween(
    from: readonly string[],
    to: readonly string[],
    condition: Condition,
    spares?: (from: string, to: string) => boolean,
  ): () => void {
    const area: LinkSelection = {
      from: this.positionsOf(from),
      to: this.positionsOf(to),
      condition,
      spares: spares && ((a, b) => spares(this.nodeNames[a], this.nodeNames[b])),
    }
    this.unused.addArea(area)
    this.conditions++
    for (const link of this.usedIn(area)) link.addCondition(condition)
    return () => {
      if (!this.unused.removeArea(area)) return
      this.conditions--
      for (const link of this.usedIn(area)) if (link.removeCondition(condition)) this.resume(link, condition)
    }
  }

  private positionsOf(ids: readonly string[]): Map<number, number> {
    const positions = new Map<number, number>()
    for (let i = 0; i < ids.length; i++) positions.set(this.indexOf(ids[i]), i)
    return positions
  }

  /** Returns the links from `area.from` to `area.to` that have carried messages, ordered by sender and then receiver as listed there. */
  private usedIn(area: LinkSelection): NetworkLink[] {
    if (area.from.size * area.to.size <= this.used.length) return this.usedInSmall(area)
    const found: [rank: number, link: NetworkLink][] = []
    for (const place of this.used) {
      const from = Math.floor(place / this.size)
      const to = place % this.size
      if (isLinkSelected(area, from, to))
        found.push([area.from.get(from)! * this.size + area.to.get(to)!, this.links[place]!])
    }
    return found.sort(([one], [other]) => one - other).map(([, link]) => link)
  }

  /** Finds the used links between two sets of nodes by trying each pair. For few pairs, this is faster than scanning all used links. */
  private usedInSmall(area: LinkSelection): NetworkLink[] {
    const found: NetworkLink[] = []
    for (const from of area.from.keys()) {
      for (const to of area.to.keys()) {
        const link = this.links[from * this.size + to]
        if (link !== undefined && isLinkSelected(area, from, to)) found.push(link)
      }
    }
    return found
  }

  /** Removes an impairment from a link, and releases the messages that it held back. */
  lift(from: string, to: string, condition: Condition): void {
    const place = this.placeOf(from, to)
    const link = this.links[place]
    if (!(link?.removeCondition(condition) ?? this.unused.remove(place, condition))) return
    this.conditions--
    if (link !== undefined) this.resume(link, condition)
  }

  /** Called when a link fault has ended. Releases the messages that it held back and, on a FIFO link, shortens the delays that it caused. */
  private resume(link: NetworkLink, condition: Condition): void {
    this.release(link, condition)
    if (this.fifo && canDelay(condition)) this.reopen(link)
  }

  /**
   * Called when fault injection has ended. Messages in flight that would arrive after `end` are brought forward, to arrive within their link's
   * maximum latency from now.
   *
   * @param end - ms
   */
  settle(end: number): void {
    const { carrier } = this
    const { now } = carrier
    const late = toMicros(end)
    if (carrier.reschedule === undefined) return
    carrier.reschedule((from, to, arrival) => {
      if (from === to || arrival <= late) return arrival
      return Math.min(arrival, now + this.link(from, to).longest(now))
    })
    for (const place of this.used) capLastArrival(this.links[place]!, now)
  }

  /**
   * Brings delayed messages on a FIFO link forward after a fault has ended. Otherwise they would keep blocking all later messages.
   */
  private reopen(link: NetworkLink): void {
    const { carrier } = this
    const { now } = carrier
    const latest = now + link.longest(now)
    if (link.lastArrival <= latest || carrier.reschedule === undefined) return
    const sender = this.indexOf(link.from)
    const receiver = this.indexOf(link.to)
    carrier.reschedule((from, to, arrival) =>
      from === sender && to === receiver ? Math.min(arrival, latest) : arrival,
    )
    capLastArrival(link, now)
  }

  /** Schedules the delivery of the messages that an ended fault held back, unless another `clog` fault still blocks the link. */
  private release(link: NetworkLink, condition: Condition): void {
    const released = link.held.filter((held) => held.condition === condition)
    if (released.length === 0) return
    const clog = link.has('clog')
    if (clog !== undefined && this.fifo) {
      // The messages keep their places, ahead of later ones that the other clog holds.
      for (const held of released) held.condition = clog
      return
    }
    const kept = link.held.filter((held) => held.condition !== condition)
    link.held.splice(0, link.held.length, ...kept)
    if (clog !== undefined)
      return void link.held.push(...released.map((held) => ({ ...held, condition: clog })))
    const { carrier } = this
    for (const { message, delay, sent } of released) {
      const arrival = this.arrival(link, carrier.now + delay)
      carrier.deliver(this.indexOf(link.from), this.indexOf(link.to), message, arrival, sent)
    }
  }

  /** Returns the messages that link faults are holding back. `sent` is the id of each one's send event. @internal */
  heldMessages(): { from: string; to: string; message: unknown; sent: number }[] {
    return this.used.flatMap((place) => {
      const { from, to, held } = this.links[place]!
      return held.map(({ message, sent }) => ({ from, to, message, sent }))
    })
  }

  /** Sets the time at which the delays and losses of the plan begin to apply. @internal */
  beginDecisionsAt(time: Micros): void {
    this.decided.period.from = time
  }

  /** Starts tracking these message types, so that the getter `unsent` can list those that no node has sent. Call it before the first message. */
  await(types: readonly string[]): void {
    for (const type of types) this.awaited.add(type)
  }

  /** The message types registered with the method `await()` that no node has sent. */
  get unsent(): readonly string[] {
    return [...this.awaited] as string[]
  }

  /** The planned delays and losses that have had no effect: their messages were not sent before the faults ended. */
  get unusedDecisions(): PlannedDeliveries['unused'] {
    return this.decided.unused
  }

  /** Returns the random latencies and delays of all messages sent so far. */
  decisions(): MessageDecisions {
    return this.decided.messageDecisions(
      this.used.toSorted((a, b) => a - b).map((place) => this.links[place]!),
    )
  }

  private routeThrough(
    link: NetworkLink,
    from: number,
    to: number,
    message: unknown,
    now: Micros,
    sent: number,
    latency: Micros,
  ): Micros {
    const journey = new MessageOutcome(
      link,
      message,
      now,
      latency + link.delay(now),
      this.options.checksums ?? true,
    )
    if (journey.lost !== null) {
      this.reason = journey.lost
      return DROPPED
    }
    const { delay, heldBy: condition, copies } = journey
    for (const copy of copies) this.carrier.copied?.(from, copy.message)
    if (condition !== null) {
      for (const copy of [journey, ...copies])
        link.held.push({ condition, message: copy.message, delay: copy.delay, sent })
      return KEPT
    }
    const arrival = journey.overtaken ? now + delay : this.arrival(link, now + delay)
    for (const copy of copies)
      this.carrier.deliver(from, to, copy.message, this.arrival(link, now + copy.delay), sent)
    if (journey.message === message) return arrival
    this.carrier.deliver(from, to, journey.message, arrival, sent)
    return KEPT
  }

  private arrival(link: NetworkLink, arrival: Micros): Micros {
    return this.options.fifo ? enforceFifoArrival(link, arrival) : arrival
  }

  private link(from: number, to: number): NetworkLink {
    return (this.links[from * this.size + to] ??= this.newLink(from, to))
  }

  private newLink(from: number, to: number): NetworkLink {
    const ids = this.nodeNames
    const name = `${ids[from]}>${ids[to]}`
    const own = this.options.links?.[name]
    const sampler = own === undefined ? this.sampler : samplerOf(own)
    const { decided } = this
    const link = new NetworkLink(
      ids[from],
      ids[to],
      this.streams,
      sampler,
      decided.latenciesOf(name),
      from === to ? null : decided.delaysOf(name),
    )
    const place = from * this.size + to
    for (const condition of this.unused.take(place, from, to)) link.addCondition(condition)
    this.used.push(place)
    return link
  }

  private placeOf(from: string, to: string): number {
    return this.indexOf(from) * this.size + this.indexOf(to)
  }

  private indexOf(id: string): number {
    const index = this.indexes.get(id)
    if (index === undefined) throw new RangeError(`there is no node "${id}"`)
    return index
  }
}

/** Returns whether a link fault can delay a message so that it blocks later ones on a FIFO link. */
function canDelay({ trouble: { kind } }: Condition): boolean {
  return kind === 'latency' || kind === 'bandwidth' || kind === 'clog' || kind === 'rule'
}

/** Lowers a FIFO link's bound for the next arrival time, after its messages in flight were brought forward. */
function capLastArrival(link: NetworkLink, now: Micros): void {
  link.lastArrival = Math.min(link.lastArrival, now + link.longest(now))
}

function enforceFifoArrival(link: NetworkLink, arrival: Micros): Micros {
  if (arrival > link.lastArrival) link.lastArrival = arrival
  return link.lastArrival
}
