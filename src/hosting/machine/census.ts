/** Counts what a program holds: connections, UDP sockets, transactions, timers and listeners. */
import { type Census, type Holding, QUIET, TRANSACTIONS } from '../runs/leaks.js'
import type { Segment } from './tcp/segment.js'
import type { Tcp } from './tcp/tcp.js'
import type { Timers } from './timers.js'
import type { Udp } from './udp/udp.js'

/** Matches the state with which PostgreSQL ends each answer: idle, or in a transaction. */
// oxlint-disable-next-line no-control-regex -- the bytes of a message
const OF_POSTGRES = /Z\0\0\0\x05(?:I|([TE]))$/
/** Matches a query with which a client of MySQL begins or ends a transaction. */
// oxlint-disable-next-line no-control-regex -- the bytes of a packet
const TO_MYSQL = /\0\0\x03(?:\0\x01)?\s*(?:(begin|start transaction)|commit|rollback(?! +to))\b/i

/** The listeners of one object for one event. */
interface Listeners {
  readonly count: () => number
  readonly line: string | undefined
  /** The number above which Node warns; 0 for none. */
  readonly limit: number
  /** The highest number so far. */
  readonly most: number
  /** The operations during which that number has risen, since the last count. */
  readonly risen: Set<number>
}

const mostFrequent = (lines: readonly (string | undefined)[]): string | undefined => {
  const known = lines.filter((line) => line !== undefined)
  const countOf = (line: string): number => known.filter((one) => one === line).length
  return [...new Set(known)].sort((a, b) => countOf(b) - countOf(a))[0]
}

export class CensusOfProgram implements Census {
  private isCounting = false
  private operation = 0
  /** The lines that have last used connections, by their ids, and those that have set timers. */
  private readonly connectionLines = new Map<string, string>()
  private readonly timerLines = new WeakMap<object, string | undefined>()
  private readonly socketLines = new WeakMap<object, string | undefined>()
  private readonly inTransaction = new Set<string>()
  private readonly called = new Set<string>()
  private readonly listeners = new Map<object, Map<unknown, Listeners>>()

  constructor(
    private readonly tcp: Tcp,
    private readonly udp: Udp,
    private readonly timers: Timers,
  ) {}

  /** Is called when the program sets a timer. */
  sets(timer: object): void {
    this.timerLines.set(timer, this.tcp.tap?.line?.())
  }

  /** Is called when the program binds a UDP socket. */
  binds(socket: object): void {
    this.socketLines.set(socket, this.tcp.tap?.line?.())
  }

  /** Is called when the program opens a connection, or writes to it. */
  uses(connection: string): void {
    const line = this.tcp.tap?.line?.()
    if (line !== undefined) this.connectionLines.set(connection, line)
  }

  /** Is called when the program adds a listener. */
  listens(target: object, event: unknown, count: () => number, limit: () => number): void {
    if (!this.isCounting) return
    const events = this.listeners.get(target) ?? new Map<unknown, Listeners>()
    const { most = 0, risen = new Set<number>() } = events.get(event) ?? {}
    if (count() > most) risen.add(this.operation)
    const now = { count, line: this.tcp.tap?.line?.(), limit: limit(), most: Math.max(most, count()), risen }
    this.listeners.set(target, events.set(event, now))
  }

  asked(): void {
    this.operation++
  }

  silentPeers(): readonly string[] {
    return this.tcp.opened.filter((one) => one.isOpen && this.tcp.mishaps.isDead(one)).map(({ peer }) => peer)
  }

  count(): ReadonlyMap<string, Holding> {
    this.isCounting = true
    this.tcp.onSegment = (segment, peer) => this.sees(segment, peer)
    this.called.clear()
    const lines = new Map<string, (string | undefined)[]>()
    const add = (name: string, line: string | undefined): void =>
      void lines.set(name, [...(lines.get(name) ?? []), line])
    for (const { id, peer } of this.tcp.opened) {
      if (this.inTransaction.has(id)) add(TRANSACTIONS, this.connectionLines.get(id))
      add(`connections to ${peer}`, this.connectionLines.get(id))
    }
    for (const socket of this.udp.sockets) add('UDP sockets', this.socketLines.get(socket))
    // A timer that is shorter than the pause has been set again and again. A longer one may still end.
    for (const timer of this.timers.all)
      if (this.timerLines.has(timer) && (timer._repeat !== null || timer._idleTimeout < QUIET))
        add('timers', this.timerLines.get(timer))
    const all = new Map<string, Holding>(
      [...lines].map(([name, own]) => [name, { count: own.length, line: mostFrequent(own) }]),
    )
    for (const events of this.listeners.values())
      for (const [event, { count, line, limit, most, risen }] of events) {
        const name = `listeners for "${String(event)}"`
        const leftBy = limit > 0 && count() > limit ? risen.size - (most - count()) : 0
        if (count() > (all.get(name)?.count ?? 0)) all.set(name, { count: count(), line, leftBy })
        risen.clear()
      }
    return all
  }

  lineOf(connection: string): string | undefined {
    return this.connectionLines.get(connection)
  }

  hasCalled(server: string): boolean {
    return this.called.has(server)
  }

  private sees(segment: Segment, peer: string): void {
    const { id, up, type } = segment
    if (up && (type === 'tcp syn' || type === 'tcp data')) this.called.add(peer)
    const found = type === 'tcp data' ? (up ? TO_MYSQL : OF_POSTGRES).exec(segment.data!) : null
    if (found === null) return
    if (found[1] === undefined) this.inTransaction.delete(id)
    else this.inTransaction.add(id)
  }
}
