import { InputError } from '../../engine/input/index.js'
import {
  DiskError,
  type Disk,
  type ExitOptions,
  type HostEnv,
  type HostHooks,
  type NodeId,
  type Process,
} from '../../engine/kernel/index.js'
import { CRASH_SIGNAL } from '../../engine/kernel/host-env.js'
import { Addresses } from '../machine/addresses.js'
import { Effects } from '../machine/effects.js'
import { oldWriterOf } from '../machine/failovers.js'
import { joinClassesDuringRun } from '../node/stand-ins/joined-classes.js'
import { beginServer } from '../node/incarnation.js'
import { isSegment } from '../machine/tcp/segment.js'
import { refusalOf, Tcp } from '../machine/tcp/tcp.js'
import { Timers } from '../machine/timers.js'
import { isUdp, refusalOfDatagram } from '../machine/udp/datagram.js'

/** A supervisor restarts the server one second after it exits. */
const EXIT: ExitOptions = {
  restartAfter: 1000,
  whileDown: (message) => (isSegment(message) ? refusalOf(message) : refusalOfDatagram(message)),
}

/** The members through which the simulation drives a server. */
const RESERVED = [
  'start',
  'receive',
  'timeout',
  'ports',
  'connectionFaults',
  'listRetransmissions',
  'whilePaused',
  'killed',
  'resetConnections',
  'atRest',
  'atEnd',
  'uncaught',
  'insteadOf',
]

function rejectReservedNames(server: ServerProcess): void {
  for (let own: object = server; own !== ServerProcess.prototype; own = Reflect.getPrototypeOf(own)!) {
    const taken = RESERVED.find((name) => Object.hasOwn(own, name))
    if (taken !== undefined)
      throw new InputError(
        `${server.constructor.name}.${taken}`,
        `the simulation uses this member of ServerProcess; rename yours. These names are reserved: ${RESERVED.join(', ')}`,
      )
  }
}

/** The calls that work in a server. Libraries that it uses make them, such as an engine for queries. */
const SIMULATED = [
  'Date.now()',
  'new Date()',
  'Date()',
  'Math.random()',
  'new Intl.DateTimeFormat().format()',
  'new Intl.DateTimeFormat().formatToParts()',
]

/** The result of all event handlers. They finish synchronously. */
const RESOLVED = Promise.resolve()

/** The connection of a client to a simulated server. Data are strings with one character per byte. @public */
export interface Peer {
  /** The address and port of the client, such as `10.0.0.3:40001`. */
  readonly address: string
  /** The node of the client. */
  readonly node: NodeId
  /** Sends data. It leaves at the end of the event. */
  readonly write: (data: string) => void
  /** The number of written bytes that have not left yet. It grows while the client does not read. */
  readonly unsent: number
  /** Closes the connection after the data written so far. */
  readonly close: () => void
  /** Whether the client is connected to the old writer that a failover has left behind. @internal */
  readonly isToOldWriter?: boolean
}

/** Handles the data of one connection. @public */
export interface PeerHandler {
  /** Receives the next bytes. They may contain a part of a message, or several messages. */
  received(data: string): void
  /** The connection has ended, for any reason. */
  closed(): void
}

/** A connection that a server has opened to another one. @public */
export interface Uplink {
  /** Sends data. Call it after `connected`. */
  write(data: string): void
  close(): void
}

/** Handles the events of an `Uplink`. `closed` is also called if the connection cannot be opened, but not after `close`. @public */
export interface UplinkHandler extends PeerHandler {
  connected(): void
}

/**
 * One incarnation of a server that is written for simulations, such as Redis, as the process of a node. Programs reach it by TCP. Subclasses add the protocol.
 *
 * Checks and reports see the fields of a process as its state, except those that begin with `#`.
 *
 * @public
 */
export abstract class ServerProcess implements Process, HostHooks {
  readonly #effects: Effects
  readonly #timers: Timers
  readonly #addresses: Addresses
  readonly #tcp: Tcp
  readonly #random

  /** @param name - the name of the random stream */
  constructor(env: HostEnv, name: string) {
    rejectReservedNames(this)
    this.#effects = new Effects(env)
    this.#timers = new Timers(this.#effects)
    this.#addresses = new Addresses(env)
    this.#tcp = new Tcp(this.#effects, this.#timers)
    this.#random = env.random(name)
    beginServer(this, this.#effects)
    joinClassesDuringRun(env)
    env.hosts(this)
  }

  /** Reads the disk and starts to listen. */
  protected abstract begin(): void

  /** Runs at the end of each event, before the answers are sent. A server that flushes its disk before it answers does so here. */
  protected settle(): void {}

  /** Receives what another node has sent with `effects.send`. Members of a cluster can use it instead of TCP. */
  protected receiveFromNode(_message: unknown, _from: NodeId): void | Promise<void> {}

  /** Receives a timer that a protocol within the server has set with `env.setTimer`. @internal */
  protected timeoutOfProtocol(_name: string): void | Promise<void> {}

  /** @internal */
  insteadOf(call: string): string | undefined {
    return SIMULATED.includes(call) ? undefined : 'use now(), random() or after() of the server'
  }

  /** The ports at which it listens. */
  get ports(): readonly number[] {
    return this.#tcp.ports
  }

  /** The effects of this incarnation, which do nothing after a crash. */
  protected get effects(): Effects {
    return this.#effects
  }

  /** The disk of the node. A crash loses what was not flushed. */
  protected get disk(): Disk {
    return this.#effects.env.disk
  }

  /** @internal */
  start(): Promise<void> {
    // The fields of a subclass do not exist yet in the constructor.
    rejectReservedNames(this)
    this.begin()
    return RESOLVED
  }

  /** @internal */
  receive(message: unknown, from: NodeId): Promise<void> {
    if (isUdp(message)) {
      const refusal = refusalOfDatagram(message)
      if (refusal !== undefined) this.#effects.send(from, refusal)
      return RESOLVED
    }
    if (!isSegment(message)) return this.receiveFromNode(message, from) ?? RESOLVED
    this.#tcp.receive(message, from)
    return RESOLVED
  }

  /** @internal */
  timeout(name: string): Promise<void> {
    if (this.#timers.named(name) === undefined) return this.timeoutOfProtocol(name) ?? RESOLVED
    this.#timers.fire(name)
    return RESOLVED
  }

  /** @internal */
  whilePaused(...given: Parameters<Tcp['whilePaused']>): (() => void) | undefined {
    return this.#tcp.whilePaused(...given)
  }

  /** @internal */
  killed(): ExitOptions['whileDown'] {
    this.#tcp.reset()
    return EXIT.whileDown
  }

  /** @internal */
  get connectionFaults(): HostHooks['connectionFaults'] {
    return this.#tcp.mishaps
  }

  /** @internal */
  listRetransmissions(): ReturnType<Tcp['listRetransmissions']> {
    return this.#tcp.listRetransmissions()
  }

  /** @internal */
  resetConnections(): number {
    return this.#tcp.cut()
  }

  /** @internal */
  atRest(): void {
    this.settle()
    this.#tcp.flush()
  }

  /** @internal */
  atEnd(): void {
    this.#effects.over = true
    this.#tcp.release()
  }

  /** @internal */
  uncaught(error: unknown): void {
    const { env, over } = this.#effects
    if (error === CRASH_SIGNAL || over) return
    const reason = error instanceof Error ? error.message : String(error)
    try {
      if (!this.#tcp.endsWithProcess) this.#tcp.reset(true)
      this.#effects.over = true
      env.exit(reason, { ...EXIT, ...(!(error instanceof DiskError) && { error }) })
    } catch (crash) {
      if (crash !== CRASH_SIGNAL) throw crash
    }
  }

  /** Returns the wall clock, ms since 1970. */
  now(): number {
    return this.#effects.now()
  }

  /** Returns a number from 0 up to 1, determined by the seed. */
  random(): number {
    return this.#effects.attempt(() => this.#random.next(), 0.5)
  }

  /** Calls `act` after `ms` of virtual time, unless the result is closed or the server crashes. */
  after(ms: number, act: () => void): { close(): unknown } {
    return this.#timers.after(ms, act)
  }

  /** Adds a line to the log of the node. */
  log(text: string): void {
    this.#effects.attempt(() => this.#effects.env.log(text), undefined)
  }

  /** Records something that has happened, for checks and event lists. */
  note(kind: string, data?: unknown): void {
    this.#effects.attempt(() => this.#effects.env.note(kind, data), undefined)
  }

  /** Ends the process. A supervisor starts it again after a second. */
  exit(reason: string): never {
    this.#tcp.reset()
    this.#effects.over = true
    return this.#effects.env.exit(reason, EXIT)
  }

  /** Accepts connections at a port. After `close` of the result, new connections are refused; open ones stay. */
  protected listen(port: number, accept: (peer: Peer) => PeerHandler): { close(): void } {
    const { env } = this.#effects
    this.#tcp.listen(port, '::', (connection, node, remotePort) => {
      let handler: PeerHandler | undefined
      const close = (): void => {
        connection.close()
        const last = handler
        handler = undefined
        last?.closed()
      }
      handler = accept({
        address: `${this.#addresses.of(node)}:${remotePort}`,
        node,
        write: (data) => void connection.write(data),
        get unsent() {
          return connection.waiting
        },
        close,
        get isToOldWriter() {
          return oldWriterOf(env, connection.id) !== undefined
        },
      })
      connection.user = {
        connected() {},
        received: (data) => handler?.received(data),
        ended: close,
        failed: close,
        drained() {},
      }
      connection.read(true)
    })
    return { close: () => this.#tcp.unlisten(port, '::') }
  }

  /** Returns the node with this host name or address, or undefined. */
  protected nodeAt(host: string): NodeId | undefined {
    return this.#addresses.nodeAt(host)
  }

  /** Opens a connection to another node. Returns undefined when the node does not exist. */
  protected connectTo(host: string, port: number, handler: UplinkHandler): Uplink | undefined {
    const node = this.nodeAt(host)
    if (node === undefined) return undefined
    const route = { source: this.#addresses.of(this.#effects.env.id), target: host }
    const { connection } = this.#tcp.connect(node, port, undefined, undefined, route)
    const closed = (): void => {
      connection.close()
      handler.closed()
    }
    connection.user = {
      connected() {
        connection.read(true)
        handler.connected()
      },
      received: (data) => handler.received(data),
      ended: closed,
      failed: closed,
      drained() {},
    }
    connection.open()
    return { write: (data) => void connection.write(data), close: () => connection.close() }
  }
}
