import { STORAGE_MODEL } from '../../../engine/kernel/host-env.js'
import { MACHINE_MODEL } from '../../../engine/kernel/machine-model.js'
import type { Plan } from '../../run/index.js'

export const hasNodeRuntime = (plan: Plan): boolean => plan.nodeDefaults?.highWaterMark !== undefined

/** Upgrades a stored plan to the current models of machines and storage, because a fix must also hold under these. */
export const withCurrentModels = (plan: Plan, fileModel: number): Plan => ({
  ...plan,
  nodeDefaults: {
    ...plan.nodeDefaults,
    ...(hasNodeRuntime(plan) && { storageModel: STORAGE_MODEL, fileModel }),
    machineModel: MACHINE_MODEL,
  },
})
