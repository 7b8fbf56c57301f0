/** Looks up fault kinds by their effect, such as `blocks links` or `suspends node`, for the generators that add faults mid-run. */
import type { NodeId, RandomStream } from '../../kernel/index.js'
import { drawFault } from '../draw-fault.js'
import { type Fault, faultFamilies, type FaultKind, faultKinds, getFaultSpec } from '../fault.js'
import type { LinkFaultRole, NodeFaultRole } from '../kinds/kind.js'
import type { UntimedFault } from './run-context.js'

/** A kind of link fault, with a function that creates such a fault for given links. */
export interface LinkFaultFactory {
  readonly kind: FaultKind
  readonly make: LinkFaultRole<Fault>['make']
}

/** A kind of node fault, with a function that creates such a fault for a given node. */
export interface NodeFaultFactory {
  readonly kind: FaultKind
  readonly make: (node: NodeId, random: RandomStream) => readonly UntimedFault[]
}

/** All fault kinds, disk faults first. Reordering them would change which faults a given seed generates. */
const ORDERED_FAULT_KINDS = [...new Set([...faultFamilies.disks, ...faultKinds])]

export function findLinkFaultKinds(role: LinkFaultRole<Fault>['role']): LinkFaultFactory[] {
  return ORDERED_FAULT_KINDS.flatMap((kind) => {
    const { strike } = getFaultSpec(kind)
    return strike?.role === role ? { kind, make: strike.make } : []
  })
}

export function findNodeFaultKinds(role: NodeFaultRole<Fault>['role']): NodeFaultFactory[] {
  return ORDERED_FAULT_KINDS.flatMap((kind): NodeFaultFactory | [] => {
    const { strike } = getFaultSpec(kind)
    if (strike?.role !== role) return []
    const { make } = strike
    return {
      kind,
      make: (node, random) => (make ? [make(node, random)] : drawDefaultNodeFault(kind, node, random)),
    }
  })
}

function drawDefaultNodeFault(kind: FaultKind, node: NodeId, random: RandomStream): readonly UntimedFault[] {
  return drawFault(random, kind, { servers: [node], clients: [] }, { at: 0, until: 1 }, { shapes: [] })
}
