import type { NodeId } from '../../../engine/kernel/index.js'
import { Failure } from '../errors.js'
import { covers, isLoopback, isMulticast, isUnicast, isWildcard, overlap } from '../ip.js'
import type { Addresses } from '../addresses.js'
import type { Effects } from '../effects.js'
import type { Localhost } from '../tcp/localhost.js'
import { type Datagram, refusalOfDatagram, type UdpMessage } from './datagram.js'
import type { UdpHost, UdpSocket } from './socket.js'

/** `ip_local_port_range` of Linux. */
const [FIRST_PORT, PORTS] = [32_768, 28_232]

/** Returns the name of the belonging which says that a node has used a port. */
const used = (port: number): string => `udp port ${port}`
const USED = { release() {} }

/** Linux gives a datagram to the socket that fits it best. */
const fit = ({ peer, scope }: UdpSocket): number => (peer ? 2 : 0) + (isWildcard(scope) ? 0 : 1)

/** The UDP ports of one incarnation of a program. */
export class Udp implements UdpHost {
  readonly sockets = new Set<UdpSocket>()

  constructor(
    private readonly effects: Effects,
    readonly addresses: Addresses,
    readonly localhost: Localhost,
    private readonly unknownHosts: Set<string>,
  ) {}

  claim(wanted: number, scope: string, isShared: boolean): number {
    const { effects } = this
    const { env } = effects
    const rivals = [...this.sockets].filter((one) => one.local.port > 0 && overlap(one.scope, scope))
    const mayShare = isShared && wanted !== 0
    const taken = new Set(rivals.filter((one) => !(mayShare && one.isShared)).map((one) => one.local.port))
    if (taken.has(wanted) || taken.size >= PORTS) throw new Failure('EADDRINUSE')
    let port = wanted || FIRST_PORT + Math.floor(effects.attempt(() => env.random('udp').next(), 0) * PORTS)
    while (taken.has(port)) port = FIRST_PORT + ((port - FIRST_PORT + 1) % PORTS)
    effects.attempt(() => void env.belongingsOf(env.id).set(used(port), USED), undefined)
    return port
  }

  send(datagram: Datagram, reach: { readonly own: boolean; readonly others: boolean }): void {
    const { effects, addresses } = this
    const { env } = effects
    const { target, toPort } = datagram
    if (isUnicast(target)) {
      const to = addresses.nodeAt(target)
      return to === undefined ? void this.unknownHosts.add(target) : this.transmit(to, datagram)
    }
    // Nodes that have never used the port would only discard the datagram.
    for (const to of addresses.nodes) {
      const listens = effects.attempt(() => env.belongingsOf(to).has(used(toPort)), false)
      if (listens && (to === env.id ? reach.own : reach.others)) this.transmit(to, datagram)
    }
  }

  /** @param isIdle - whether the program waits for input, and so may read the message in this event */
  receive(message: UdpMessage, from: NodeId, isIdle: boolean): void {
    const { target, fromPort, toPort } = message
    if (message.type === 'udp refused')
      return this.at(fromPort)
        .find(({ peer }) => peer?.ip === target && peer.port === toPort)
        ?.refused(isIdle)
    const receivers = this.receiversOf(message)
    for (const socket of receivers) socket.take(message, isIdle && receivers.length === 1)
    if (receivers.length > 0 || !isUnicast(target)) return
    const hidden = this.at(toPort).find(({ scope }) => isLoopback(scope))
    if (hidden && !isLoopback(target)) this.localhost.refused(from, toPort, hidden.scope)
    const refusal = refusalOfDatagram(message)
    if (refusal !== undefined) this.transmit(from, refusal)
  }

  /** Within one machine, Linux delivers during the call that sends. So a burst fills the buffer, and a refusal fails the next call. */
  private transmit(to: NodeId, message: UdpMessage): void {
    if (to === this.effects.env.id) this.receive(message, to, false)
    else this.effects.send(to, message)
  }

  private receiversOf(datagram: Datagram): UdpSocket[] {
    const { source, target, fromPort, toPort } = datagram
    const all = this.at(toPort).filter(
      ({ scope, peer }) => covers(scope, target) && (!peer || (peer.ip === source && peer.port === fromPort)),
    )
    if (isUnicast(target)) return all.sort((a, b) => fit(a) - fit(b)).slice(-1)
    if (!isMulticast(target)) return all
    // As with `IP_MULTICAST_ALL`, the membership of one socket counts for those that have none.
    const isMember = [...this.sockets].some((one) => one.wants(datagram))
    return all.filter((one) => one.wants(datagram) ?? isMember)
  }

  private at(port: number): UdpSocket[] {
    return [...this.sockets].filter(({ local }) => local.port === port)
  }
}
