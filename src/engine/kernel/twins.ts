import type { NodeId } from './env.js'
import type { SimNode } from './sim-node.js'

const TWIN_SUFFIX = '-twin'

/** Returns the id of the duplicate instance that the `twins` fault adds: `n1-twin` for `n1`. Peers address both as `n1`. @internal */
export const twinOf = (id: NodeId): string => `${id}${TWIN_SUFFIX}`

/** Maps the id of a duplicate instance back to its node: `n1-twin` becomes `n1`. Other ids are unchanged. @internal */
export const withoutTwin = (id: string): NodeId =>
  id.endsWith(TWIN_SUFFIX) ? id.slice(0, -TWIN_SUFFIX.length) : id

/** An active `twins` fault: a node runs as two instances with the same name. */
interface ActiveTwinsFault {
  readonly node: SimNode
  /** The peers that reach only the duplicated node's first instance, and those that reach only its second. */
  readonly groups: readonly [ReadonlySet<NodeId>, ReadonlySet<NodeId>]
  /** Called for each message from or to the duplicated node's second instance. */
  readonly onMessage: () => void
}

/** Decides which instances get a message while the `twins` fault runs a node twice. */
export class TwinRouter {
  private readonly periods = new Set<ActiveTwinsFault>()

  get exist(): boolean {
    return this.periods.size > 0
  }

  /** Activates a `twins` fault. The returned function ends it, and reports whether another such fault still duplicates the node. */
  begin(period: ActiveTwinsFault): () => boolean {
    this.periods.add(period)
    return () => {
      this.periods.delete(period)
      return this.of(period.node).length > 0
    }
  }

  /** Returns which instances of `to` (the original, its duplicate, both or neither) receive a message sent by `from`. */
  receivers(from: SimNode, to: SimNode): readonly SimNode[] {
    if (from.name === to.name) return [from]
    const instances = this.of(to).length > 0 ? [to, to.twin!] : [to]
    const receivers = instances.filter((one) => this.connects(from, one) && this.connects(one, from))
    for (const { node, onMessage: felt } of this.periods)
      if (from === node.twin || receivers.includes(node.twin!)) felt()
    return receivers
  }

  private of(node: SimNode): readonly ActiveTwinsFault[] {
    return [...this.periods].filter((period) => period.node.name === node.name)
  }

  /** Returns whether one instance of a duplicated node can reach a peer. A peer in both of the fault's `groups`, or neither, reaches both. */
  private connects(instance: SimNode, { name }: SimNode): boolean {
    return this.of(instance).every(({ node, groups: [first, second] }) => {
      const [own, others] = instance === node ? [first, second] : [second, first]
      return own.has(name) || !others.has(name)
    })
  }
}
