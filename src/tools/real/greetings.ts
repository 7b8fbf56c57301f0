/**
 * Lets a node exchange messages only with nodes whose greeting it accepts. A node greets before its first message, and again whenever it
 * has learned of a disk. So a node knows of a disk before it gets any message that depends on that disk.
 *
 * A transport may lose and reorder, so each message names the greeting that it follows:
 *
 *     m 5f0c21d9e3aa 2 417 \n…    its kind, the sender's start, the version of its greeting, its flushes, and the start of a receiving guest
 */
import { decode, encode } from '../../engine/kernel/encoding.js'
import type { Events } from './events.js'
import type { Greeting, Identity } from './identity.js'

const NEWLINE = 10
const HEADER = /^([mg]) (~?[\da-f]{12}) (\d+) (\d+) ([\da-f]*)$/
/** The most messages that wait for the greeting of their sender, and the most nodes whose greeting is kept. Others are asked again. */
const [MOST_HELD, MOST_PEERS] = [1000, 4096]
/** The pause between two questions for a greeting, and between two writes of what was heard, ms. */
const [ASK_EVERY, STORE_EVERY] = [100, 1000]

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

interface SentGreeting extends Greeting {
  /** Whether the receiver should greet in return. */
  readonly asks: boolean
  /** Why the sender refuses the receiver. */
  readonly objection: string | undefined
}

/** @throws Error if the bytes are neither a message nor a greeting */
export function arrivalOf(sender: string, bytes: Uint8Array): Arrival {
  const all = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const end = all.indexOf(NEWLINE)
  const [, kind, start, version, flushes, to] = HEADER.exec(all.toString('latin1', 0, end))!
  const [isGreeting, content] = [kind === 'g', decode(all.toString('utf8', end + 1))]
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

const areTexts = (values: unknown[]): boolean =>
  values.every((one) => one === undefined || typeof one === 'string')

const isWellFormed = ({ disk, list, servers, clients, seen = ['', 0] }: Greeting): boolean =>
  [list.names, seen].every((one) => Array.isArray(one)) &&
  Object.values(servers).every((one) => typeof one === 'string') &&
  areTexts([disk, ...list.names, ...Object.values(clients)])

class Peer {
  /** Its latest greeting. */
  greeted: (Arrival & { readonly content: SentGreeting }) | undefined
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
  flushes(): number
  transmit(to: string, bytes: Uint8Array, isGreeting: boolean): void
  deliver(message: unknown, from: string): unknown
  warn(text: string): void
}

export class Greetings {
  private readonly peers = new Map<string, Peer>()
  private readonly sender: string
  /** The messages that the process has sent before the node could greet. */
  private unsent: [to: string, text: string][] | undefined = []
  private storedAt = 0

  constructor(
    private readonly name: string,
    private readonly identity: Identity,
    private readonly node: Surroundings,
  ) {
    this.sender = (name.includes('~') ? '~' : '') + identity.start
  }

  /** Greets all servers, once the identity is stored. */
  open(): void {
    const unsent = this.unsent!
    this.unsent = undefined
    for (const server of this.node.servers)
      if (server !== this.name && !this.peers.has(server)) this.greet(server)
    for (const [to, text] of unsent) this.send(to, text)
  }

  get isOpen(): boolean {
    return this.unsent === undefined
  }

  knows(name: string): boolean {
    return name.includes('~') || this.peers.has(name) || this.identity.knows(name)
  }

  greet(to: string, asks = false): void {
    const peer = this.peer(to)
    peer.toldVersion = this.identity.version
    const greeting = this.identity.greetingFor(
      to,
      !(peer.greeted?.content.isServer ?? this.node.servers.includes(to)),
    )
    this.transmit('g', to, encode({ ...greeting, asks, objection: peer.objection }))
  }

  send(to: string, text: string): void {
    if (this.unsent !== undefined) return void this.unsent.push([to, text])
    const peer = this.peer(to)
    if (peer.objection !== undefined) return this.ask(to, peer)
    if (peer.toldVersion !== this.identity.version) this.greet(to)
    this.transmit('m', to, text)
  }

  /** Handles an arrival in its event. @throws InputError if it shows that this node has the wrong folder */
  handle(arrival: Arrival): unknown {
    const { from, start, version, flushes, to, content } = arrival
    if (to !== (this.name.includes('~') ? this.identity.start : '')) return undefined
    const peer = this.peer(from)
    if (arrival.isGreeting) return this.greeted(peer, arrival as NonNullable<Peer['greeted']>)
    if (peer.greeted?.start !== start || peer.greeted.version < version) {
      if (peer.held.push(arrival) > MOST_HELD) peer.held.shift()
      return this.ask(from, peer)
    }
    if (peer.objection !== undefined) return this.ask(from, peer)
    this.identity.heard(peer.greeted.content.disk, start, flushes)
    if (this.node.events.uptime - this.storedAt >= STORE_EVERY) {
      this.storedAt = this.node.events.uptime
      this.identity.storeSeen()
    }
    return this.node.deliver(content, from)
  }

  private greeted(peer: Peer, arrival: NonNullable<Peer['greeted']>): void {
    const [{ identity, node }, { from, start, version, flushes, content }] = [this, arrival]
    const isNew = peer.greeted?.start !== start
    if (isNew || peer.greeted!.version <= version) peer.greeted = arrival
    identity.examineSelf(from, content, node.events.uptime)
    this.judge(from, peer)
    if (peer.objection !== undefined) node.warn(`refuses ${from}: ${peer.objection}`)
    else {
      if (content.objection !== undefined) node.warn(`is refused by ${from}: ${String(content.objection)}`)
      identity.heard(content.disk, start, flushes)
      // A new disk may replace that of an accepted node.
      if (identity.learn(from, content)) this.judgeAll()
    }
    if (isNew || content.asks) this.greet(from)
    for (const held of peer.held.splice(0)) if (held.start === start) node.events.add(() => this.handle(held))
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

  private transmit(kind: 'g' | 'm', to: string, text: string): void {
    const header = `${kind} ${this.sender} ${this.identity.version} ${this.node.flushes()} ${to.slice(withoutStart(to).length + 1)}`
    this.node.transmit(to, Buffer.from(`${header}\n${text}`), kind === 'g')
  }

  private peer(name: string): Peer {
    let peer = this.peers.get(name)
    if (peer !== undefined) return peer
    if (this.peers.size >= MOST_PEERS)
      this.peers.delete([...this.peers.keys()].find((one) => one.includes('~'))!)
    this.peers.set(name, (peer = new Peer()))
    return peer
  }
}
