import { STORAGE_MODEL } from '../../../engine/kernel/host-env.js'
import { MACHINE_MODEL } from '../../../engine/kernel/machine-model.js'
import { addProbeModel, type Plan } from '../../run/plan.js'
import type { ScenarioOptions } from '../../scenario/index.js'
import { chooseFileModel } from '../../run/add-nodes.js'

export const hasNodeRuntime = (plan: Plan): boolean => plan.nodeDefaults?.highWaterMark !== undefined

/** Upgrades a stored plan to the current models of machines, storage and recovery requests, because a fix must also hold under these. */
export function withCurrentModels(plan: Plan, parts: ScenarioOptions): Plan {
  const storage = hasNodeRuntime(plan) && { storageModel: STORAGE_MODEL, fileModel: chooseFileModel(parts) }
  const defaults = { ...plan.nodeDefaults, ...storage, machineModel: MACHINE_MODEL }
  return { ...plan, nodeDefaults: addProbeModel(defaults, parts)! }
}
