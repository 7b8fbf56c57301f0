import type { SimNode } from '../../../engine/kernel/sim-node.js'
import type { World } from '../../../engine/kernel/world.js'
import { type Connections, type Link, recordOf } from './connections.js'

/** An address that a node has never reached. */
interface Missed {
  readonly host: string
  readonly address: string
  readonly why: string
  /** Its probable meaning: a server of the scenario, some machine of the same network, or something else. */
  readonly kind: 'server' | 'local' | 'foreign'
}

/** The largest number of addresses that are described for one node. */
const MOST = 3

/** Finds what keeps nodes from using others: wrong addresses, and errors of databases. */
export class Obstacles {
  constructor(
    private readonly world: World,
    private readonly connections: Connections,
    private readonly isOptional: (host: string) => boolean,
  ) {}

  /**
   * Describes the connections of a node that were never accepted, and the errors that databases have sent to it.
   *
   * @param errors - with `invalid`, ordinary errors such as a duplicate key are left out
   */
  of(node: SimNode, errors: 'all' | 'invalid' = 'all'): string[] {
    const who = node.role === 'client' ? 'clients' : node.id
    const missed = this.missedBy(node).slice(0, MOST)
    const failed = this.connections.links.filter(
      ({ from, error, invalid, isRejected }) =>
        from === node && (isRejected || (errors === 'all' ? error : invalid) !== undefined),
    )
    return [
      ...missed.map(({ address, why }) => `${who} cannot connect to ${address}: ${why}`),
      ...failed.map(({ to, error }) => `${to.id} answered ${who} with the error: ${error}`),
    ]
  }

  /** Returns the addresses that a node has tried and never reached, except optional ones. */
  missedBy(node: SimNode): Missed[] {
    const { links } = this.connections
    const refused = links
      .filter(
        ({ from, to, port, isConnected }) => from === node && !isConnected && !portsOf(to).includes(port),
      )
      .map((link) => this.refused(link))
    const servers = this.world.nodes.filter(({ role }) => role === 'server').map(({ id }) => id)
    const unknown = [...(recordOf(node)?.unknownHosts ?? [])].map((host): Missed => ({
      host,
      address: host,
      why: `there is no such host; the hosts are ${servers.join(', ')}`,
      kind: /\.[a-z]+$/i.test(host) && !/\.(local|internal)$/.test(host) ? 'foreign' : 'local',
    }))
    return [...refused, ...unknown].filter(({ host }) => !this.isOptional(host))
  }

  private refused({ from, to, port }: Link): Missed {
    if (from !== to) {
      const ports = portsOf(to)
      const why = `${to.id} listens at ${ports.length === 0 ? 'no port' : `port ${ports.join(' and ')}`}`
      // A client may try several ports, and a program may be optional.
      const isReached = this.connections.links.some(
        (one) => one.from === from && one.to === to && one.isConnected,
      )
      return { host: to.id, address: `${to.id}:${port}`, why, kind: isReached ? 'foreign' : 'server' }
    }
    const meant = this.world.nodes.find((node) => portsOf(node).includes(port))
    return {
      host: 'localhost',
      address: `localhost:${port}`,
      why: `localhost is its own machine${meant === undefined ? '' : `; use the host ${meant.id}, or the option forward: { ${port}: '${meant.id}' }`}`,
      kind: meant === undefined ? 'foreign' : 'server',
    }
  }
}

/** Returns the ports at which a program has listened, or at which another server listens. */
function portsOf(node: SimNode): readonly number[] {
  const { ports = [] } = (node.process ?? {}) as { readonly ports?: readonly number[] }
  return node.lastEnv?.host ? [...(recordOf(node)?.ports ?? ports)] : []
}
