import { getClusterMetadata } from '../../engine/kernel/member-state.js'
import type { ScenarioOptions } from '../../runs/scenario/index.js'
import { getTestBudget, type SeedBudget } from '../../runs/search/work.js'
import type { TestPosition } from './regression-owner.js'

interface SizeOptions {
  readonly seeds?: unknown
  readonly budget?: unknown
  readonly position?: TestPosition
}

/**
 * Returns the budget of work of a `simTest` that states no size. A scripted test has none, because its seeds differ little. Nor has
 * `assertPasses`, because the timeout of its runner may be short.
 */
export function findSeedBudget(parts: ScenarioOptions, options: SizeOptions): SeedBudget | undefined {
  const { seeds, budget, position } = options
  const isStated = (seeds ?? budget) !== undefined || Boolean(process.env.SEEDBED_SEEDS)
  if (isStated || position?.task === undefined || parts.story !== undefined) return undefined
  return getTestBudget(getClusterMetadata(parts.servers.process) !== undefined)
}
