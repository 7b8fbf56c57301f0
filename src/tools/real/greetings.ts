/**
 * Lets a node exchange messages only with nodes whose greeting it accepts. A node greets before its first message, and again whenever it
 * has learned of a disk. So a node knows of a disk before it gets any message that depends on that disk.
 *
 * Servers also greet each other every second, because two followers exchange no messages and must still know how far the other has got.
 *
 * A transport may lose and reorder, so each message names the greeting that it follows:
 *
 *     m 5f0c21d9e3aa 2 417 \n…    its kind, the sender's start, the version of its greeting, its flushes, and the start of a receiving guest
 */
import { decode, encode } from '../../engine/kernel/encoding.js'
import { InputError } from '../../engine/input/input-error.js'
import type { Events } from './events.js'
import { type Greeting, isWellFormed } from './greeting.js'
import type { Identity } from './identity.js'

const NEWLINE = 10
const HEADER = /^([mg]) (~?[\da-f]{12}) (\d+) (\d+) ([\da-f]*)$/
/** The most messages that wait for the greeting of their sender, and the most nodes whose greeting is kept. Others are asked again. */
const [MAX_HELD, MAX_PEERS] = [1000, 4096]
/** The pause between two questions for a greeting, and between two greetings of servers, ms. */
const [ASK_EVERY, GREET_EVERY] = [100, 1000]

const CLONE = 'another process with its name answers at its address'

/** A guest is a client whose name is its own for one start, such as `web~5f0c21d9e3aa`. Returns `web`. */
export const withoutStart = (name: string): string =>
  name.includes('~') ? name.slice(0, name.indexOf('~')) : name

/** A message or a greeting that has arrived. */
export interface Arrival {
  readonly from: string
  readonly isGreeting: boolean
  readonly start: string
  readonly version: number
  readonly flushes: number
  /** The start of the guest for which it is meant. */
  readonly to: string
  readonly content: unknown
}

type Greeted = Arrival & { readonly content: Greeting }

/** @throws Error if the bytes are neither a message nor a greeting */
export function arrivalOf(sender: string, bytes: Uint8Array): Arrival {
  const all = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const end = all.indexOf(NEWLINE)
  const [, kind, start, version, flushes, to] = HEADER.exec(all.toString('latin1', 0, end))!
  const isGreeting = kind === 'g'
  const content = decode(all.toString('utf8', end + 1))
  if (isGreeting && !isWellFormed(content as Greeting)) throw new TypeError('not a greeting')
  const from = withoutStart(sender) + (start.startsWith('~') ? start : '')
  return {
    from,
    isGreeting,
    start: start.slice(-12),
    version: Number(version),
    flushes: Number(flushes),
    to,
    content,
  }
}

class Peer {
  /** Its latest greeting that counts. */
  greeted: Greeted | undefined
  /** The start that has greeted last. */
  start: string | undefined
  /** The start for which it has last mistaken this node. */
  twin: string | undefined
  objection: string | undefined
  held: Arrival[] = []
  /** The version of the last greeting that it was sent. */
  toldVersion = -1
  askedAt = -Infinity
}

/** The parts of a node that the greetings use. */
interface Surroundings {
  readonly events: Events
  readonly servers: readonly string[]
  transmit(to: string, bytes: Uint8Array, isGreeting: boolean): void
  /** Answers the process that has connected, instead of the one at its address. Only TCP can. */
  readonly reply: ((to: string, bytes: Uint8Array) => void) | undefined
  deliver(message: unknown, from: string): unknown
  warn(text: string): void
}

export class Greetings {
  private readonly peers = new Map<string, Peer>()
  private readonly sender: string
  /** The messages that the process has sent before the node could greet. */
  private unsent: [to: string, text: string][] | undefined = []
  private heart: NodeJS.Timeout | undefined

  constructor(
    private readonly name: string,
    private readonly identity: Identity,
    private readonly node: Surroundings,
  ) {
    this.sender = (name.includes('~') ? '~' : '') + identity.progress.start
  }

  /** Greets all servers, once the identity is stored. */
  open(): void {
    const unsent = this.unsent!
    this.unsent = undefined
    for (const server of this.node.servers)
      if (server !== this.name && !this.peers.has(server)) this.greet(server)
    for (const [to, text] of unsent) this.send(to, text)
    this.heart = setInterval(() => this.node.events.add(() => this.beat()), GREET_EVERY).unref()
  }

  close(): void {
    clearInterval(this.heart)
  }

  /** Stores how far the other disks have got, and tells the servers of this one. */
  beat(): void {
    const { servers } = this.node
    this.identity.progress.store()
    if (servers.includes(this.name))
      for (const server of servers) if (server !== this.name) this.greet(server)
  }

  get isOpen(): boolean {
    return this.unsent === undefined
  }

  knows(name: string): boolean {
    return name.includes('~') || this.peers.has(name) || this.identity.knows(name)
  }

  greet(to: string, asks = false): void {
    this.peer(to).toldVersion = this.identity.version
    this.node.transmit(to, this.greetingFor(to, { asks }), true)
  }

  private greetingFor(to: string, fields: Pick<Greeting, 'asks' | 'isClone'>): Uint8Array {
    const { greeted, start, twin, objection } = this.peer(to)
    const isClient = !(greeted?.content.isServer ?? this.node.servers.includes(to))
    const greeting: Greeting = {
      ...this.identity.greetingFor(to, isClient),
      ...fields,
      about: start,
      twin,
      objection: greeted?.start === start ? objection : undefined,
    }
    return this.bytesOf('g', to, encode(greeting))
  }

  send(to: string, text: string): void {
    if (this.unsent !== undefined) return void this.unsent.push([to, text])
    const peer = this.peer(to)
    if (peer.objection !== undefined) return this.ask(to, peer)
    if (peer.toldVersion !== this.identity.version) this.greet(to)
    this.node.transmit(to, this.bytesOf('m', to, text), false)
  }

  /** Handles an arrival in its event. @throws InputError if it shows that this node has the wrong folder */
  handle(arrival: Arrival): unknown {
    const { from, start, version, to, content } = arrival
    if (to !== (this.name.includes('~') ? this.identity.progress.start : '')) return undefined
    const peer = this.peer(from)
    if (arrival.isGreeting) return this.greeted(peer, arrival as Greeted)
    if (peer.greeted?.start !== start || peer.greeted.version < version) {
      if (peer.held.push(arrival) > MAX_HELD) peer.held.shift()
      return this.ask(from, peer)
    }
    if (peer.objection !== undefined) return this.ask(from, peer)
    this.heard(peer.greeted.content, arrival)
    return this.node.deliver(content, from)
  }

  private heard({ disk, starts }: Greeting, { start, flushes }: Arrival): void {
    this.identity.progress.heard(disk, [start, flushes, starts !== undefined])
  }

  private greeted(peer: Peer, arrival: Greeted): void {
    const { identity, node } = this
    const { from, start, version, content } = arrival
    const isNew = peer.greeted?.start !== start
    const isForThis = content.about === identity.progress.start
    if (content.isClone) return isForThis ? this.endAsClone(from) : undefined
    peer.start = start
    if (!isForThis) peer.twin = content.about
    if (isNew && !isForThis && this.mayBeClone(content)) return this.challenge(peer, arrival)
    if (isNew || peer.greeted!.version <= version) peer.greeted = arrival
    identity.examineSelf(from, start, content, node.events.uptime)
    this.judge(from, peer)
    if (peer.objection !== undefined) node.warn(`refuses ${from}: ${peer.objection}`)
    else this.accept(arrival, isForThis)
    if (isNew || content.asks) this.greet(from)
    for (const held of peer.held.splice(0)) if (held.start === start) node.events.add(() => this.handle(held))
  }

  private accept(arrival: Greeted, isForThis: boolean): void {
    const { identity, node } = this
    const { from, content } = arrival
    // A peer without `starts` does not say which start it refuses.
    if (content.objection !== undefined && (isForThis || (!content.starts && !identity.isAdmitted)))
      node.warn(`is refused by ${from}: ${String(content.objection)}`)
    this.heard(content, arrival)
    // A new disk may replace that of an accepted node.
    if (identity.learn(from, content)) this.judgeAll()
  }

  private mayBeClone({ isServer, starts }: Greeting): boolean {
    const { reply, servers } = this.node
    return reply !== undefined && isServer && starts !== undefined && servers.includes(this.name)
  }

  /**
   * Asks a new start of a server to name this node's start, which only the process at that server's address learns. A clone of a running
   * server cannot answer, and so does not displace it. The running server reports the clone as its twin.
   */
  private challenge(peer: Peer, { from, start, content }: Greeted): void {
    const isClone = peer.objection === undefined && peer.greeted?.content.twin === start
    const objection = isClone ? CLONE : this.identity.objectionTo(from, start, content)
    if (objection !== undefined) this.node.warn(`refuses ${from}: ${objection}`)
    if (isClone) this.node.reply!(from, this.greetingFor(from, { asks: false, isClone }))
    else this.greet(from, true)
  }

  private endAsClone(by: string): never {
    throw new InputError(
      'startNode.id',
      `${by} refuses this ${this.name}: ${CLONE}. Run each server only once`,
    )
  }

  judgeAll(): void {
    for (const [name, peer] of this.peers) this.judge(name, peer)
  }

  private judge(name: string, peer: Peer): void {
    const { greeted } = peer
    peer.objection = greeted && this.identity.objectionTo(name, greeted.start, greeted.content)
  }

  private ask(to: string, peer: Peer): void {
    const { uptime } = this.node.events
    if (uptime - peer.askedAt < ASK_EVERY) return
    peer.askedAt = uptime
    this.greet(to, true)
  }

  private bytesOf(kind: 'g' | 'm', to: string, text: string): Uint8Array {
    const { version, progress } = this.identity
    const guest = to.slice(withoutStart(to).length + 1)
    return Buffer.from(`${kind} ${this.sender} ${version} ${progress.flushes} ${guest}\n${text}`)
  }

  private peer(name: string): Peer {
    let peer = this.peers.get(name)
    if (peer !== undefined) return peer
    if (this.peers.size >= MAX_PEERS)
      this.peers.delete([...this.peers.keys()].find((one) => one.includes('~'))!)
    this.peers.set(name, (peer = new Peer()))
    return peer
  }
}
