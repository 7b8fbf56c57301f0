import type { Addresses } from '../addresses.js'
import { Failure } from '../errors.js'
import {
  type Endpoint,
  isBroadcast,
  isLoopback,
  isMulticast,
  isUnicast,
  isV6,
  isWildcard,
  LOOPBACK,
  type Route,
  scopeOf,
} from '../ip.js'
import type { Localhost } from '../tcp/localhost.js'
import type { Datagram } from './datagram.js'

/** The parts of a machine that its sockets use. */
export interface UdpHost {
  readonly addresses: Addresses
  readonly localhost: Localhost
  readonly sockets: Set<UdpSocket>
  /** Returns the port if it is free, or any free one for 0. */
  claim(port: number, scope: string, isShared: boolean): number
  /** @param reach - the machines that get a broadcast or multicast */
  send(datagram: Datagram, reach: { readonly own: boolean; readonly others: boolean }): void
}

/** The most bytes in a datagram. */
const LARGEST = { v4: 65_507, v6: 65_527 }
/** `rmem_default` and `wmem_default` of Linux, bytes. */
const BUFFER = 212_992
/** `rmem_max` and `wmem_max` of recent kernels, bytes. A lower limit would drop datagrams that a configured machine keeps. */
const LARGEST_BUFFER = 4_194_304
const LEAST_BUFFER = { receive: 2304, send: 4608 }
/** The blocks in which Linux allocates a packet, bytes. These sizes and the next ones were measured on the loopback interface of x86-64. */
const BLOCKS = [576, 1024, 2048, 4096, 8192, 16_384]
/** The part of a block that headers take, bytes. */
const HEADERS = { v4: 379, v6: 392 }
/** The size of `sk_buff`, bytes. */
const DESCRIPTOR = 256

/** Returns the part of a receive buffer that a datagram takes, bytes. Data that fits no block lies in pages beside the smallest one. */
function memoryOf({ data, target }: Datagram): number {
  const needed = data.length + HEADERS[isV6(target) ? 'v6' : 'v4']
  return DESCRIPTOR + (BLOCKS.find((block) => block >= needed) ?? BLOCKS[0] + data.length)
}

/** A UDP socket. It takes canonical addresses, and its methods throw a `Failure` with the error of Linux. */
export class UdpSocket {
  peer: Endpoint | undefined
  mayBroadcast = false
  readonly multicast = { loops: true, ttl: 1, isOnLoopback: false }
  readonly buffers = { receive: BUFFER, send: BUFFER }
  /** The address at which it receives. */
  scope = '0.0.0.0'
  isShared = false
  private asked: Endpoint = { ip: '0.0.0.0', port: 0 }
  private port = 0
  /** The own address while it is connected. */
  private source: string | undefined
  /** The accepted sources by group and interface. `*` stands for all. */
  private readonly groups = new Map<string, Set<string>>()
  private readonly unread: Datagram[] = []
  private filled = 0
  private isRefused = false

  /** @param notify - is called for each datagram or error that can be read. Its argument says whether the program may read it in this event */
  constructor(
    private readonly host: UdpHost,
    private readonly notify: (atOnce: boolean) => void,
  ) {}

  get isBound(): boolean {
    return this.host.sockets.has(this)
  }

  get local(): Endpoint {
    return { ip: this.source ?? this.asked.ip, port: this.port }
  }

  get isReadable(): boolean {
    return this.isRefused || this.unread.length > 0
  }

  bind({ ip, port }: Endpoint, { isShared = false, isV6Only = false }): void {
    const { host } = this
    if (this.isBound) throw new Failure('EINVAL')
    if (isUnicast(ip) && !host.addresses.isOwn(ip)) throw new Failure('EADDRNOTAVAIL')
    const scope = ip === LOOPBACK && host.localhost.isReachable ? '0.0.0.0' : scopeOf(ip, isV6Only)
    this.port = host.claim(port, scope, isShared)
    this.scope = scope
    this.isShared = isShared
    this.asked = { ip, port }
    host.sockets.add(this)
  }

  /** Sets the only peer, or removes it. Then Linux takes back a port that it has chosen. */
  connect(to: Endpoint | undefined): void {
    const route = to && this.routeTo(to.ip)
    this.port = to === undefined ? this.asked.port : this.usablePort()
    this.source = route?.source
    this.peer = to && { ip: route!.target, port: to.port }
  }

  send(bytes: Buffer, to = this.peer): void {
    if (to === undefined) throw new Failure('EDESTADDRREQ')
    if (to.port === 0) throw new Failure('EINVAL')
    const { source, target } = this.routeTo(to.ip)
    if (bytes.length > LARGEST[isV6(target) ? 'v6' : 'v4']) throw new Failure('EMSGSIZE')
    this.reportRefusal()
    const header = { source, fromPort: this.usablePort(), target, toPort: to.port }
    const { loops = true, ttl = 1 } = isMulticast(target) ? this.multicast : {}
    this.host.send(
      { type: 'udp', ...header, data: bytes.toString('latin1'), ...(this.peer && { connected: true }) },
      { own: loops || isLoopback(source), others: ttl > 0 && !isLoopback(source) && !isLoopback(target) },
    )
  }

  read(): Datagram {
    this.reportRefusal()
    const next = this.unread.shift()
    if (next === undefined) throw new Failure('EAGAIN')
    this.filled -= memoryOf(next)
    return next
  }

  /** Linux doubles the size. */
  resize(buffer: 'receive' | 'send', size: number): void {
    this.buffers[buffer] = Math.max(LEAST_BUFFER[buffer], 2 * Math.min(size, LARGEST_BUFFER))
  }

  /** Selects the interface with this address for multicasts. */
  multicastFrom(ip: string): void {
    if (!this.host.addresses.isOwn(ip)) throw new Failure('EADDRNOTAVAIL')
    this.multicast.isOnLoopback = isLoopback(ip)
  }

  /** Joins or leaves a group on the interface with the address `at`. */
  setMembership(joins: boolean, group: string, at = '0.0.0.0', source = '*'): void {
    if (!isMulticast(group)) throw new Failure('EINVAL')
    if (isV6(group) || !this.host.addresses.isOwn(at)) throw new Failure('ENODEV')
    const sources = this.groups.get(keyOf(group, at)) ?? new Set()
    if (sources.has(source) === joins) throw new Failure(joins ? 'EADDRINUSE' : 'EADDRNOTAVAIL')
    sources[joins ? 'add' : 'delete'](source)
    this.groups.set(keyOf(group, at), sources)
  }

  /** Returns whether its membership admits a multicast; undefined if it has not joined the group. */
  wants({ source, target }: Route): boolean | undefined {
    const sources = this.groups.get(keyOf(target, source))
    return sources?.size ? sources.has('*') || sources.has(source) : undefined
  }

  /** Keeps a datagram for the program, if it fits into the buffer. An empty buffer takes one of any size. */
  take(datagram: Datagram, atOnce: boolean): void {
    const filled = this.filled + memoryOf(datagram)
    if (this.filled > 0 && filled > this.buffers.receive) return
    this.filled = filled
    this.unread.push(datagram)
    this.notify(atOnce)
  }

  refused(atOnce: boolean): void {
    this.isRefused = true
    this.notify(atOnce)
  }

  close(): void {
    this.host.sockets.delete(this)
  }

  private usablePort(): number {
    return (this.port ||= this.host.claim(0, this.scope, false))
  }

  private reportRefusal(): void {
    if (!this.isRefused) return
    this.isRefused = false
    throw new Failure('ECONNREFUSED')
  }

  private routeTo(ip: string): Route {
    if (isBroadcast(ip) && !this.mayBroadcast) throw new Failure('EACCES')
    const from = isUnicast(this.scope) && !isWildcard(this.scope) ? this.scope : undefined
    return this.host.addresses.route(ip, isMulticast(ip) && this.multicast.isOnLoopback ? LOOPBACK : from)
  }
}

const keyOf = (group: string, at: string): string => `${group} ${isLoopback(at) ? 'lo' : 'eth0'}`
