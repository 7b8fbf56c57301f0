import type { DiskDevice } from './disk.js'
import type { NodeId } from './env.js'
import type { ProcessFactory } from './process.js'
import { SimNode } from './sim-node.js'
import { twinOf } from './twins.js'

/** The nodes of a simulation, with lookups by index, id and role. */
export class NodeRegistry {
  readonly nodes: SimNode[] = []
  private readonly byId = new Map<NodeId, SimNode>()
  private readonly roles = new Map<string, NodeId[]>()
  /** The ids of all nodes by index, including the second instances that the `twins` fault adds. */
  readonly ids: NodeId[] = []

  add(id: NodeId, role: string, factory: ProcessFactory, disk: DiskDevice): SimNode {
    if (this.byId.has(id)) throw new RangeError(`there is a node "${id}" already`)
    const node = new SimNode(this.nodes.length, id, role, factory, disk)
    this.nodes.push(node)
    this.ids.push(id)
    this.byId.set(id, node)
    if (!this.roles.get(role)?.push(id)) this.roles.set(role, [id])
    return node
  }

  /** Adds a second instance of a node for the `twins` fault. It poses as the original, so lookups by id or role do not return it. */
  addTwin(id: NodeId, disk: DiskDevice): void {
    const { role, factory } = this.named(id)
    const twin = new SimNode(this.nodes.length, twinOf(id), role, factory, disk, id)
    // The original node and its duplicate may receive each other's RPC replies, so give them disjoint ranges of call ids.
    twin.nextCall = 2 ** 30
    this.nodes.push(twin)
    this.ids.push(twin.id)
    this.named(id).twin = twin
  }

  find(id: NodeId): SimNode | undefined {
    return this.byId.get(id)
  }

  /** @throws RangeError if there is no such node */
  named(id: NodeId): SimNode {
    const node = this.byId.get(id)
    if (node === undefined) throw this.unknown(id)
    return node
  }

  unknown(id: NodeId): RangeError {
    return new RangeError(`there is no node "${id}"; there are ${[...this.byId.keys()].join(', ')}`)
  }

  ofRole(role: string): readonly NodeId[] {
    return this.roles.get(role) ?? []
  }
}
