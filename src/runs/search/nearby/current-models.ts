import type { Plan } from '../../run/plan.js'

export const hasNodeRuntime = (plan: Plan): boolean => plan.nodeDefaults?.highWaterMark !== undefined

/** Gives a stored plan the current behaviour, because a fix must also hold under that. Its programs and their buffers stay. */
export function withCurrentModels({ legacy = [], nodeDefaults = {}, ...plan }: Plan): Plan {
  const kept = legacy.filter((name) => name === 'last-software' || name === 'fixed-stream-buffers')
  const { protectsRenames: _, ...defaults } = nodeDefaults
  return {
    ...plan,
    ...(Object.keys(defaults).length > 0 && { nodeDefaults: defaults }),
    ...(kept.length > 0 && { legacy: kept }),
  }
}
