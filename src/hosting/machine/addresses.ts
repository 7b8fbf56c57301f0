import type { HostEnv, NodeId, ProcessFactory } from '../../engine/kernel/index.js'
import { oldWritersOf } from './failovers.js'

const HERE = /^(localhost|127(\.\d+){3}|::1?|0\.0\.0\.0|)$/

/** The host names and IP addresses of nodes. The host name is the name of the node. */
export class Addresses {
  private readonly nodes: readonly NodeId[]
  private readonly own: NodeId

  constructor(private readonly env: HostEnv) {
    this.own = env.id
    this.nodes = [...new Set([...env.nodes('server'), ...env.nodes('client')])]
  }

  /** Returns the node with this host name or address, or undefined. Subdomains belong to the node too, as in `photos.s3`. */
  nodeAt(host: string): NodeId | undefined {
    if (HERE.test(host)) return this.own
    const node = this.nodes.find((id) => id === host || this.of(id) === host)
    if (node !== undefined || /\.\d+$/.test(host))
      return node ?? this.nodes.find((id) => this.isOld(id, host))
    // Host names ignore case, and a URL converts them to small letters.
    return this.nodes.find((id) => `.${host}`.toLowerCase().endsWith(`.${id}`.toLowerCase()))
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
