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
/** `rmem_default`, `rmem_max` and the same for sending in Linux, bytes. */
const BUFFER = 212_992
const LEAST_BUFFER = { receive: 2304, send: 4608 }
/** The approximate memory that Linux needs for a datagram besides its data, bytes. */
const OVERHEAD = 832

/** A bound UDP socket. It takes canonical addresses, and its methods throw a `Failure` with the error of Linux. */
export class UdpSocket {
  peer: Endpoint | undefined
  mayBroadcast = false
  readonly multicast = { loops: true, ttl: 1, isOnLoopback: false }
  readonly buffers = { receive: BUFFER, send: BUFFER }
  /** The address at which it receives. */
  readonly scope: string
  readonly isShared: boolean
  private readonly asked: Endpoint
  private port: number
  /** The own address while it is connected. */
  private source: string | undefined
  /** The accepted sources by group and interface. `*` stands for all. */
  private readonly groups = new Map<string, Set<string>>()
  private readonly unread: Datagram[] = []
  private filled = 0
  private isRefused = false

  /** @param notify - is called for each datagram or error that can be read. Its argument says whether no other socket gets that datagram */
  constructor(
    private readonly host: UdpHost,
    { ip, port }: Endpoint,
    { isShared = false, isV6Only = false },
    private readonly notify: (isAlone: boolean) => void,
  ) {
    if (isUnicast(ip) && !host.addresses.isOwn(ip)) throw new Failure('EADDRNOTAVAIL')
    this.scope = ip === LOOPBACK && host.localhost.isReachable ? '0.0.0.0' : scopeOf(ip, isV6Only)
    this.isShared = isShared
    this.asked = { ip, port }
    this.port = host.claim(port, this.scope, isShared)
    host.sockets.add(this)
  }

  get local(): Endpoint {
    return { ip: this.source ?? this.asked.ip, port: this.port }
  }

  get isReadable(): boolean {
    return this.isRefused || this.unread.length > 0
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
    this.filled -= next.data.length + OVERHEAD
    return next
  }

  /** Linux doubles the size. */
  resize(buffer: 'receive' | 'send', size: number): void {
    this.buffers[buffer] = Math.max(LEAST_BUFFER[buffer], 2 * Math.min(size, BUFFER))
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

  /** Keeps a datagram for the program, unless the buffer is full. */
  take(datagram: Datagram, isAlone: boolean): void {
    if (this.filled >= this.buffers.receive) return
    this.filled += datagram.data.length + OVERHEAD
    this.unread.push(datagram)
    this.notify(isAlone)
  }

  refused(): void {
    this.isRefused = true
    this.notify(true)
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
