import type { HostEnv, NodeId, ProcessFactory } from '../../engine/kernel/index.js'
import { Failure } from './errors.js'
import { oldWritersOf } from './failovers.js'
import { canonical, isLoopback, isUnicast, isV6, isWildcard, LOOPBACK, type Route } from './ip.js'

const HERE = /^(localhost|127(\.\d+){3}|::1?|0\.0\.0\.0|)$/i

export const isLocalhost = (host: string): boolean => /^localhost\.?$/i.test(host)

/** The host names and IP addresses of nodes. The host name is the name of the node. */
export class Addresses {
  readonly nodes: readonly NodeId[]
  private readonly own: NodeId

  constructor(private readonly env: HostEnv) {
    this.own = env.id
    this.nodes = [...new Set([...env.nodes('server'), ...env.nodes('client')])]
  }

  /** Returns the node with this host name or address, or undefined. Subdomains belong to the node too, as in `photos.s3`. */
  nodeAt(given: string): NodeId | undefined {
    const host = canonical(given).replace(/(?<=[a-z].*)\.$/i, '')
    if (HERE.test(host)) return this.own
    const node = this.nodes.find((id) => id === host || this.of(id) === host)
    if (node !== undefined || /\.\d+$/.test(host))
      return node ?? this.nodes.find((id) => this.isOld(id, host))
    // Host names ignore case, and a URL converts them to small letters.
    return this.nodes.find((id) => `.${host}`.toLowerCase().endsWith(`.${id}`.toLowerCase()))
  }

  /** Returns whether a socket of this machine can be bound to an address. */
  isOwn(ip: string): boolean {
    return this.nodeAt(ip) === this.own
  }

  /**
   * Returns the addresses of packets to `ip` from a socket that is bound to `from`. Both are canonical.
   *
   * @throws Failure if Linux has no such route
   */
  route(ip: string, from = '::'): Route {
    const loopback = isV6(ip) ? '::1' : LOOPBACK
    const target = isWildcard(ip) ? loopback : ip
    const usual = isLoopback(target) ? loopback : this.of(this.own)
    const source = isWildcard(from) ? usual : from
    if (isV6(source) !== isV6(target) || (isV6(target) && target !== '::1')) throw new Failure('ENETUNREACH')
    if (isLoopback(source) && isUnicast(target) && !this.isOwn(target)) throw new Failure('EINVAL')
    return { source, target: isWildcard(ip) ? source : target }
  }

  /** Does the same for a connection of TCP. */
  routeOfConnection(ip: string, from?: string): Route {
    if (!isUnicast(ip)) throw new Failure('ENETUNREACH')
    return this.route(ip, from)
  }

  /** Returns whether a failover has left an old writer of this node at an address. */
  isOld(node: NodeId, address: string): boolean {
    return oldWritersOf(this.env, node).some((writer) => writer.address === address)
  }

  of(node: NodeId): string {
    const index = this.nodes.indexOf(node) + 1
    return `10.${this.env.movesOf(node)}.${index >> 8}.${index & 255}`
  }

  /** Returns the number of a node, from 0. */
  indexOf(node: NodeId): number {
    return this.nodes.indexOf(node)
  }
}

/** A server whose configuration contains the ports of other servers, by node name. */
interface Neighbour {
  /** Equal for all servers that can be members of one cluster. */
  readonly kind: object
  readonly port: number
  /** Creates the server, given the ports of all servers of its kind and its own name. */
  readonly among: (ports: Readonly<Record<string, number>>, name: string) => ProcessFactory
}

/** A property of the factory instead of a WeakMap, because a process may load this module twice. */
const mark = Symbol.for('seedbed.neighbour')

const neighbourOf = (factory: ProcessFactory): Neighbour | undefined =>
  (factory as { readonly [mark]?: Neighbour })[mark]

/** Marks a factory, so that `programs` passes it the ports of other servers. Returns the factory. */
export function amongNeighbours(factory: ProcessFactory, neighbour: Neighbour): ProcessFactory {
  return Object.assign(factory, { [mark]: neighbour })
}

/** Returns the servers of a scenario, configured with each other's ports. */
export function withNeighbours(
  processes: Readonly<Record<string, ProcessFactory>>,
): Readonly<Record<string, ProcessFactory>> {
  const all = Object.entries(processes)
  const portsOf = (kind: object): Readonly<Record<string, number>> =>
    Object.fromEntries(
      all.flatMap(([name, factory]) => {
        const neighbour = neighbourOf(factory)
        return neighbour?.kind === kind ? [[name, neighbour.port]] : []
      }),
    )
  return Object.fromEntries(
    all.map(([name, factory]) => {
      const neighbour = neighbourOf(factory)
      return [name, neighbour?.among(portsOf(neighbour.kind), name) ?? factory]
    }),
  )
}
