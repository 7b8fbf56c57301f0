/** Looks up the fault kinds that fault generators can use, by their `strike.role`. */
import type { NodeId, RandomStream } from '../../kernel/index.js'
import { drawFault } from '../draw-fault.js'
import { type Fault, faultFamilies, type FaultKind, faultKinds, recordOf } from '../fault.js'
import type { LinkStrike, NodeStrike } from '../kinds/kind.js'
import type { Effect } from './run-context.js'

/** A fault kind that generators apply to links. */
export interface LinkKind {
  readonly kind: FaultKind
  readonly make: LinkStrike<Fault>['make']
}

/** A fault kind that generators apply to a node. */
export interface NodeKind {
  readonly kind: FaultKind
  readonly make: (node: NodeId, random: RandomStream) => readonly Effect[]
}

/** All fault kinds, disk faults first. Existing seeds depend on this order. */
const kinds = [...new Set([...faultFamilies.disks, ...faultKinds])]

export function linkKindsThat(role: LinkStrike<Fault>['role']): LinkKind[] {
  return kinds.flatMap((kind) => {
    const { strike } = recordOf(kind)
    return strike?.role === role ? { kind, make: strike.make } : []
  })
}

export function nodeKindsThat(role: NodeStrike<Fault>['role']): NodeKind[] {
  return kinds.flatMap((kind): NodeKind | [] => {
    const { strike } = recordOf(kind)
    if (strike?.role !== role) return []
    const { make } = strike
    return { kind, make: (node, random) => (make ? [make(node, random)] : drawAsNemesis(kind, node, random)) }
  })
}

function drawAsNemesis(kind: FaultKind, node: NodeId, random: RandomStream): readonly Effect[] {
  return drawFault(random, kind, { servers: [node], clients: [] }, { at: 0, until: 1 }, { shapes: [] })
}
