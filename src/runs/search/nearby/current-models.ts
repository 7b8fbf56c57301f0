import type { Plan } from '../../run/plan.js'

export const hasNodeRuntime = (plan: Plan): boolean => plan.nodeDefaults?.highWaterMark !== undefined

/** Gives a stored plan the current behaviour, because a fix must also hold under that. Its programs, their buffers and its kind of digest stay. */
export function withCurrentModels({ legacy = [], nodeDefaults = {}, ...plan }: Plan): Plan {
  const kept = legacy.filter((name) =>
    ['last-software', 'fixed-stream-buffers', 'coarse-digest'].includes(name),
  )
  const { protectsRenames: _, ...defaults } = nodeDefaults
  return {
    ...plan,
    ...(Object.keys(defaults).length > 0 && { nodeDefaults: defaults }),
    ...(kept.length > 0 && { legacy: kept }),
  }
}
