/** Looks up the fault kinds that fault generators can use, by their `strike.role`. */
import type { NodeId, RandomStream } from '../../kernel/index.js'
import { drawFault } from '../draw-fault.js'
import { type Fault, faultFamilies, type FaultKind, faultKinds, getFaultSpec } from '../fault.js'
import type { LinkFaultRole, NodeFaultRole } from '../kinds/kind.js'
import type { UntimedFault } from './run-context.js'

/** A fault kind that generators apply to links. */
export interface LinkFaultFactory {
  readonly kind: FaultKind
  readonly make: LinkFaultRole<Fault>['make']
}

/** A fault kind that generators apply to a node. */
export interface NodeFaultFactory {
  readonly kind: FaultKind
  readonly make: (node: NodeId, random: RandomStream) => readonly UntimedFault[]
}

/** All fault kinds, disk faults first. Existing seeds depend on this order. */
const ORDERED_FAULT_KINDS = [...new Set([...faultFamilies.disks, ...faultKinds])]

export function findLinkKinds(role: LinkFaultRole<Fault>['role']): LinkFaultFactory[] {
  return ORDERED_FAULT_KINDS.flatMap((kind) => {
    const { strike } = getFaultSpec(kind)
    return strike?.role === role ? { kind, make: strike.make } : []
  })
}

export function findNodeKinds(role: NodeFaultRole<Fault>['role']): NodeFaultFactory[] {
  return ORDERED_FAULT_KINDS.flatMap((kind): NodeFaultFactory | [] => {
    const { strike } = getFaultSpec(kind)
    if (strike?.role !== role) return []
    const { make } = strike
    return { kind, make: (node, random) => (make ? [make(node, random)] : drawAsNemesis(kind, node, random)) }
  })
}

function drawAsNemesis(kind: FaultKind, node: NodeId, random: RandomStream): readonly UntimedFault[] {
  return drawFault(random, kind, { servers: [node], clients: [] }, { at: 0, until: 1 }, { shapes: [] })
}
