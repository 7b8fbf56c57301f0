/** Stores the commands that a node's server has refused as not simulated. Each refusal is a clause such as `cache has refused GEOADD`. */
import type { SimNode } from '../../engine/kernel/sim-node.js'

const REFUSALS_KEY = 'seedbed/refusals'

class NodeRefusals extends Set<string> {
  release(): void {}
}

export const getRefusals = (belongings: SimNode['belongings']): string[] => [
  ...((belongings.get(REFUSALS_KEY) as NodeRefusals | undefined) ?? []),
]

export function addRefusal(belongings: SimNode['belongings'], refusal: string): void {
  const known = (belongings.get(REFUSALS_KEY) as NodeRefusals | undefined) ?? new NodeRefusals()
  belongings.set(REFUSALS_KEY, known.add(refusal))
}
