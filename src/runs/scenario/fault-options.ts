import { combine, type FaultModel, type Nemesis } from '../../engine/faults/index.js'
import { defaultFaultModel } from '../../engine/faults/index.js'
import type { ScenarioOptions } from './options.js'
import { shareAcrossCopies } from '../../engine/input/index.js'

/**
 * Returns normalised options: a single fault becomes an array, an array that contains nemeses becomes one nemesis, and the nemesis's limit
 * on servers that are down at once (`mostDown`) is copied to the fault model. There it also limits plans that strategies, shrinking or
 * users change later.
 */
export function normalizeFaultOptions(options: ScenarioOptions): ScenarioOptions {
  const { faults: given, faultModel = defaultFaultModel } = options
  const isSingle = typeof given === 'object' && given !== null && 'fault' in given
  const faults = isSingle ? [given] : given
  const nemesis = toNemesis(faults)
  if (nemesis === undefined) return isSingle ? { ...options, faults } : options
  const { mostDown } = nemesis
  if (mostDown === undefined) return nemesis === faults ? options : { ...options, faults: nemesis }
  const least = Math.min(mostDown, faultModel.mostDown ?? Infinity)
  const limited: FaultModel = { ...faultModel, mostDown: least }
  originalFaultModels.set(limited, originalFaultModels.get(faultModel) ?? faultModel)
  return { ...options, faults: nemesis, faultModel: limited }
}

/** Maps each fault model that was limited by a nemesis's `mostDown` to the scenario's original model. */
const originalFaultModels = shareAcrossCopies('stated-fault-models', new WeakMap<FaultModel, FaultModel>())

/** Replaces a scenario's faults. The old limit on servers that are down at once (`mostDown`) stays, unless the new nemesis sets its own. */
export function replaceFaults(
  options: ScenarioOptions,
  faults: NonNullable<ScenarioOptions['faults']>,
): ScenarioOptions {
  const faultModel = options.faultModel && originalFaultModels.get(options.faultModel)
  const hasLimit = faultModel !== undefined && toNemesis(faults)?.mostDown !== undefined
  return { ...options, faults, ...(hasLimit && { faultModel }) }
}

function toNemesis(faults: ScenarioOptions['faults']): Nemesis | undefined {
  if (typeof faults === 'function') return faults
  return Array.isArray(faults) && faults.some((source) => typeof source === 'function')
    ? combine(faults)
    : undefined
}
