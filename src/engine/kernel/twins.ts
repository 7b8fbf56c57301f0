import type { NodeId } from './env.js'
import type { SimNode } from './sim-node.js'

const TWIN_SUFFIX = '-twin'

/** Returns the name under which a run records the second instance of a node. Other nodes know both instances by the name of the node. @internal */
export const twinOf = (id: NodeId): string => `${id}${TWIN_SUFFIX}`

/** Returns the name under which other nodes know an instance. @internal */
export const withoutTwin = (id: string): NodeId =>
  id.endsWith(TWIN_SUFFIX) ? id.slice(0, -TWIN_SUFFIX.length) : id

/** A period in which a node has a second instance. */
interface TwinPeriod {
  readonly node: SimNode
  /** The nodes that communicate only with the first instance, and those that communicate only with the second one. */
  readonly groups: readonly [ReadonlySet<NodeId>, ReadonlySet<NodeId>]
  /** Called for each message from or to the second instance. */
  readonly onMessage: () => void
}

/** Chooses the instances that a message reaches while a node has a twin. */
export class TwinRouter {
  private readonly periods = new Set<TwinPeriod>()

  get exist(): boolean {
    return this.periods.size > 0
  }

  /** Begins a period. Returns a function that ends it, and returns whether the node still has a twin. */
  begin(period: TwinPeriod): () => boolean {
    this.periods.add(period)
    return () => {
      this.periods.delete(period)
      return this.of(period.node).length > 0
    }
  }

  /** Returns the instances of `to` that receive a message of the instance `from`. */
  receivers(from: SimNode, to: SimNode): readonly SimNode[] {
    if (from.name === to.name) return [from]
    const instances = this.of(to).length > 0 ? [to, to.twin!] : [to]
    const receivers = instances.filter((one) => this.connects(from, one) && this.connects(one, from))
    for (const { node, onMessage: felt } of this.periods)
      if (from === node.twin || receivers.includes(node.twin!)) felt()
    return receivers
  }

  private of(node: SimNode): readonly TwinPeriod[] {
    return [...this.periods].filter((period) => period.node.name === node.name)
  }

  /** Returns whether an instance communicates with another node. A node in both groups, or in none, communicates with both instances. */
  private connects(instance: SimNode, { name }: SimNode): boolean {
    return this.of(instance).every(({ node, groups: [first, second] }) => {
      const [own, others] = instance === node ? [first, second] : [second, first]
      return own.has(name) || !others.has(name)
    })
  }
}
