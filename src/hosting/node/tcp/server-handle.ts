import { AsyncResource } from 'node:async_hooks'
import net from 'node:net'
import type { Incarnation } from '../incarnation.js'
import { errnoOf } from '../../machine/errors.js'
import { type Socket, SocketHandle } from './handle.js'
import { oldWriterOf } from '../../machine/failovers.js'
import { addressInfo, canonical, LOOPBACK, scopeOf } from '../../machine/ip.js'
import type { Accept } from '../../machine/tcp/tcp.js'
import { unsupportedCall } from '../../machine/refusal.js'

interface Options {
  readonly isHttp: boolean
  readonly isV6Only: boolean
}

/** The handle of a Node server. It listens at a port of a simulated node. */
class ServerHandle {
  /** Node's callback for new connections. */
  declare onconnection: (status: number, client: SocketHandle) => void

  keepsRunning = true
  declare owner: net.Server
  private readonly scope = new AsyncResource('seedbed')

  constructor(
    private readonly incarnation: Incarnation,
    private readonly address: string,
    public port: number,
    private readonly options: Options,
  ) {}

  /** The address at which it receives. */
  private get ip(): string {
    return scopeOf(canonical(this.address), this.options.isV6Only)
  }

  listen(): number {
    const { incarnation, address } = this
    if (!incarnation.addresses.isOwn(address)) return errnoOf('EADDRNOTAVAIL')
    const isV6 = net.isIPv6(address)
    const accept: Accept = (connection, from, remotePort, route) => {
      const [here, there] =
        from === incarnation.node
          ? [route?.target ?? LOOPBACK, route?.source ?? LOOPBACK]
          : [incarnation.node, from].map((id) => incarnation.addresses.of(id))
      const asked = oldWriterOf(incarnation.effects.env, connection.id)?.address ?? here
      const local = addressInfo({ ip: asked, port: this.port }, isV6)
      const remote = addressInfo({ ip: there, port: remotePort }, isV6)
      const client = SocketHandle.of(incarnation, connection, local, remote)
      this.scope.runInAsyncScope(() => this.onconnection(0, client))
    }
    const port = incarnation.tcp.listen(this.port, this.ip, accept, incarnation.loop)
    if (port === undefined) return errnoOf('EADDRINUSE')
    this.port = port
    incarnation.tcp.servers.add(this)
    incarnation.record.ports.add(port)
    if (this.options.isHttp) incarnation.record.httpPorts.add(port)
    return 0
  }

  close(): void {
    this.incarnation.tcp.servers.delete(this)
    this.incarnation.tcp.unlisten(this.port, this.ip)
  }

  getsockname(found: object): number {
    const { address, port } = this
    Object.assign(found, addressInfo({ ip: canonical(address), port }, net.isIPv6(address)))
    return 0
  }

  ref(): void {
    this.keepsRunning = true
  }

  unref(): void {
    this.keepsRunning = false
  }
}

/** Prepares a socket to connect over the simulated network. Returns the options with which Node must connect it. */
export function prepare(
  incarnation: Incarnation,
  socket: Socket,
  options: net.NetConnectOpts,
): net.NetConnectOpts {
  if (socket.destroyed || socket._handle === null) {
    socket._undestroy()
    new SocketHandle(incarnation, new Error('opened')).belongTo(socket)
  }
  // `autoSelectFamily` would try further addresses with a real socket.
  return { ...options, autoSelectFamily: false }
}

/** Returns the handle for a server that listens at a port. */
export function listenAt(
  incarnation: Incarnation,
  address: string | null,
  port: number,
  fd: number | undefined,
  options: Options,
): ServerHandle {
  if (typeof fd === 'number')
    throw unsupportedCall(incarnation, 'listen', `${fd} is an open file, and a simulation has ports only`)
  if (port < 0)
    throw unsupportedCall(
      incarnation,
      'listen',
      `${address} is a local socket, and a simulation has ports only`,
    )
  return new ServerHandle(incarnation, address ?? '::', port, options)
}
