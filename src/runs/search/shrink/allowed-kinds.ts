import { defaultFaultModel, type Fault, type FaultKind } from '../../../engine/faults/index.js'
import { getAllowedKinds } from '../../../engine/faults/nemesis.js'
import type { ScenarioOptions } from '../../scenario/index.js'

/**
 * Returns the kinds of faults that a smaller plan may have: those of the original plan, and those that neither the fault model nor the
 * options `only` and `except` exclude.
 */
export function listAllowedKinds(
  { faults, faultModel = defaultFaultModel }: ScenarioOptions,
  original: readonly Fault[],
): readonly FaultKind[] {
  const selections = (typeof faults === 'function' ? (faults.builtIn ?? []) : []).map(getAllowedKinds)
  const isSelected = (kind: FaultKind): boolean =>
    selections.length === 0 || selections.some((kinds) => kinds?.has(kind) !== false)
  return [...new Set([...faultModel.survives.filter(isSelected), ...original.map(({ fault }) => fault)])]
}
