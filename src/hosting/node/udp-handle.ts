import { AsyncResource } from 'node:async_hooks'
import { isIP } from 'node:net'
import { errnoOf, Failure, statusOf } from '../machine/errors.js'
import { addressInfo, canonical, type Endpoint } from '../machine/ip.js'
import { unsupportedCall } from '../machine/refusal.js'
import type { Datagram } from '../machine/udp/datagram.js'
import { UdpSocket } from '../machine/udp/socket.js'
import type { Incarnation } from './incarnation.js'

/** The flags of `uv_udp_bind`. */
const [IPV6_ONLY, REUSE_ADDRESS, REUSE_PORT] = [1, 4, 256]
/** The most datagrams that libuv reads from a socket in one turn of the loop. */
const BATCH = 32

/** The handle of a socket of `node:dgram`. Node's own code runs on top of it, and expects 0 or a negative error number from most methods. */
export class UdpHandle {
  declare onmessage: (status: number, handle: this, data?: Buffer, from?: object) => void
  private readonly scope = new AsyncResource('seedbed')
  private socket: UdpSocket | undefined
  private isReceiving = false
  private isReferenced = true
  /** Whether the loop has a call of `read`. */
  private isDue = false

  constructor(
    private readonly incarnation: Incarnation,
    private readonly isV6: boolean,
  ) {}

  /** Node does not validate the port, which may be a string. */
  bind(address: string, port: number, flags: number): number {
    return statusOf(() => {
      const { udp, leftovers, census } = this.incarnation
      const options = {
        isShared: (flags & (REUSE_ADDRESS | REUSE_PORT)) > 0,
        isV6Only: (flags & IPV6_ONLY) > 0,
      }
      if (options.isV6Only && !this.isV6) throw new Failure('ENOPROTOOPT')
      const endpoint = this.endpoint(address, port & 0xffff)
      // The socket stays open if its port is taken.
      this.socket ??= new UdpSocket(udp, this.wake)
      this.socket.bind(endpoint, options)
      census.binds(this.socket)
      leftovers.add(this)
    })
  }

  open(fd: number): never {
    throw unsupportedCall(this.incarnation, 'bind', `${fd} is an open file, and a simulation has ports only`)
  }

  connect(address: string, port: number): number {
    return this.call((socket) => socket.connect(this.endpoint(address, port)))
  }

  disconnect(): number {
    return this.call((socket) => socket.connect(undefined))
  }

  /** Returns the size plus 1, which tells Node that the datagram has left at once. A connected socket passes no address. */
  send(_request: object, parts: ArrayBufferView[], _count: number, port: number, address?: string): number {
    const bytes = Buffer.concat(parts.map((one) => Buffer.from(one.buffer, one.byteOffset, one.byteLength)))
    const status = this.call((socket) =>
      socket.send(bytes, address === undefined ? undefined : this.endpoint(address, port)),
    )
    return status || bytes.length + 1
  }

  getsockname(found: object): number {
    return this.call(({ local, isBound }) =>
      Object.assign(found, addressInfo(!isBound && this.isV6 ? { ...local, ip: '::' } : local, this.isV6)),
    )
  }

  getpeername(found: object): number {
    return this.call(({ peer }) => Object.assign(found, addressInfo(peer!, this.isV6)))
  }

  setBroadcast(on: number): number {
    return this.call((socket) => (socket.mayBroadcast = on === 1))
  }

  /** Has no effect, because no router stands between nodes. */
  setTTL(ttl: number): number {
    return ttl >= 1 && ttl < 256 ? this.call(() => {}) : errnoOf('EINVAL')
  }

  setMulticastTTL(ttl: number): number {
    if (ttl < -1 || ttl >= 256) return errnoOf('EINVAL')
    // The value -1 selects the default, which is 1.
    return this.call(({ multicast }) => (multicast.ttl = Math.abs(ttl)))
  }

  setMulticastLoopback(on: number): number {
    return this.call(({ multicast }) => (multicast.loops = on === 1))
  }

  setMulticastInterface(address: string): number {
    if (isIP(address) === 0) return errnoOf('EINVAL')
    return this.call((socket) => socket.multicastFrom(canonical(address)))
  }

  addMembership = (group: string, at?: string): number => this.setMembership(true, group, at)
  dropMembership = (group: string, at?: string): number => this.setMembership(false, group, at)
  addSourceSpecificMembership = (source: string, group: string, at?: string): number =>
    this.setMembership(true, group, at, source)
  dropSourceSpecificMembership = (source: string, group: string, at?: string): number =>
    this.setMembership(false, group, at, source)

  /** Sets the size of a buffer unless `size` is 0, and returns it. Describes an error in `context`. */
  bufferSize(size: number, isForReceiving: boolean, context: object): number | undefined {
    const buffer = isForReceiving ? 'receive' : 'send'
    const syscall = `uv_${isForReceiving ? 'recv' : 'send'}_buffer_size`
    if (this.socket !== undefined && size < 2 ** 31) {
      if (size > 0) this.socket.resize(buffer, size)
      return this.socket.buffers[buffer]
    }
    const [code, message] =
      size < 2 ** 31 ? (['EBADF', 'bad file descriptor'] as const) : (['EINVAL', 'invalid argument'] as const)
    Object.assign(context, { errno: errnoOf(code), code, message, syscall })
    return undefined
  }

  getSendQueueSize = (): number => 0
  getSendQueueCount = (): number => 0
  recvStart = (): void => this.hold(true, this.isReferenced)
  recvStop = (): void => this.hold(false, this.isReferenced)
  ref = (): void => this.hold(this.isReceiving, true)
  unref = (): void => this.hold(this.isReceiving, false)
  hasRef = (): boolean => this.isReferenced

  close(): void {
    this.socket?.close()
    this.incarnation.leftovers.delete(this)
  }

  /** Frees the port when its thread ends. */
  disable(): void {
    this.close()
  }

  private hold(isReceiving: boolean, isReferenced: boolean): void {
    this.isReceiving = isReceiving
    this.isReferenced = isReferenced
    this.incarnation.handles[isReceiving && isReferenced ? 'add' : 'delete'](this)
  }

  private readonly wake = (atOnce: boolean): void => {
    if (this.isDue) return
    this.isDue = true
    const { loop, main } = this.incarnation
    // A worker runs only in events of its own loop.
    if (atOnce && main === this.incarnation) loop.input(this.read)
    else loop.add('poll', this.read)
  }

  private readonly read = (left = BATCH): void => {
    this.isDue = false
    if (!this.isReceiving || !this.socket!.isReadable) return
    let next: Datagram | undefined
    const status = this.call((socket) => (next = socket.read()))
    if (this.socket!.isReadable && status === 0 && left > 1) {
      this.isDue = true
      this.incarnation.loop.continueWith(() => this.read(left - 1))
    } else if (this.socket!.isReadable) this.wake(false)
    const data = next && Buffer.alloc(next.data.length, next.data, 'latin1')
    const from = next && addressInfo({ ip: next.source, port: next.fromPort }, this.isV6)
    this.scope.runInAsyncScope(() => this.onmessage(status, this, data, from))
  }

  private setMembership(joins: boolean, group: string, at?: string, source?: string): number {
    if (!this.socket?.isBound && isIP(group) > 0) this.bind(this.isV6 ? '::' : '0.0.0.0', 0, REUSE_ADDRESS)
    return statusOf(() => {
      const given = [parsed(group), parsed(at ?? '0.0.0.0'), source && parsed(source)] as const
      this.socket!.setMembership(joins, ...given)
    })
  }

  private call(act: (socket: UdpSocket) => unknown): number {
    return this.socket === undefined ? errnoOf('EBADF') : statusOf(() => act(this.socket!))
  }

  private endpoint(address: string, port: number): Endpoint {
    if (isIP(address) !== (this.isV6 ? 6 : 4)) throw new Failure('EINVAL')
    return { ip: canonical(address), port }
  }
}

function parsed(address: string): string {
  if (isIP(address) === 0) throw new Failure('EINVAL')
  return canonical(address)
}
