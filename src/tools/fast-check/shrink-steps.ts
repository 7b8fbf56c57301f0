import { defaultFaultModel, outsideModel } from '../../engine/faults/index.js'
import type { Plan, RunResult } from '../../runs/run/index.js'
import { getFixedSettings, filterPresentSettings } from '../../runs/scenario/fixed-settings.js'
import { type ScenarioOptions, serverIds } from '../../runs/scenario/index.js'
import { listRounderTimes } from '../../runs/search/shrink/minimise.js'
import { listAllowedKinds } from '../../runs/search/shrink/allowed-kinds.js'
import { listSimplerFaults } from '../../runs/search/shrink/passes/simplify.js'

/** A plan with its shrinking progress. */
export interface PlanShrinkStage {
  readonly plan: Plan
  /** The violation from the run that generated the plan. */
  readonly violation?: RunResult['violations'][number] | undefined
  /** This plan's index among the shrink candidates of the previous plan. The next shrink step resumes at that index. */
  readonly position?: number
  /** Whether all smaller plans have been tried. */
  readonly isMinimal?: boolean
}

/**
 * Yields the plans that are one shrink step smaller, have only tolerated faults, and keep the configuration values that the scenario
 * fixes. Candidates at positions that the previous step tried in vain come last.
 */
export function* generateSmallerStages(
  { plan, position: first = 0 }: PlanShrinkStage,
  parts: ScenarioOptions,
  keepsOperations: boolean,
): Iterable<PlanShrinkStage> {
  const { faultModel = defaultFaultModel } = parts
  const servers = serverIds(parts)
  const fixed = filterPresentSettings(plan.faults, getFixedSettings(parts))
  for (const [from, to] of [
    [first, Infinity],
    [0, first],
  ]) {
    let position = -1
    for (const smaller of generateSmallerPlans(plan, parts, keepsOperations)) {
      if (++position >= to) break
      if (filterPresentSettings(smaller.faults, fixed).length < fixed.length) continue
      // If a fault moves or lasts longer, too many servers may be down at the same time.
      if (position >= from && outsideModel(smaller.faults, faultModel, servers).length === 0)
        yield { plan: smaller, position }
    }
  }
}

/** Yields plans that are one step smaller, the largest steps first. Each is valid if the given plan is. */
function* generateSmallerPlans(plan: Plan, parts: ScenarioOptions, keepsOperations: boolean): Iterable<Plan> {
  const { customFaults, duration } = parts
  const kinds = listAllowedKinds(parts, plan.faults)
  if (plan.schedule !== undefined) {
    const { schedule: _, ...rest } = plan
    yield rest
  }
  for (const faults of removeChunks(plan.faults)) yield { ...plan, faults }
  if (!keepsOperations) for (const operations of removeChunks(plan.operations)) yield { ...plan, operations }
  for (const [i, fault] of plan.faults.entries()) {
    for (const simpler of listSimplerFaults(fault, customFaults)) {
      if (kinds.includes(simpler.fault)) yield { ...plan, faults: plan.faults.with(i, simpler) }
    }
    for (const at of listRounderTimes(fault.at)) {
      if (at < Math.min(fault.until ?? Infinity, plan.duration ?? duration))
        yield { ...plan, faults: plan.faults.with(i, { ...fault, at }) }
    }
  }
  for (const [i, operation] of plan.operations.entries()) {
    for (const at of listRounderTimes(operation.at))
      if (!keepsOperations || isInOrder(plan.operations, i, at))
        yield { ...plan, operations: plan.operations.with(i, { ...operation, at }) }
  }
}

function isInOrder(operations: Plan['operations'], i: number, at: number): boolean {
  return at >= (operations[i - 1]?.at ?? 0) && at <= (operations[i + 1]?.at ?? Infinity)
}

/** Yields copies of an array with a chunk removed: everything, then halves, quarters, and so on down to single items. */
function* removeChunks<T>(items: readonly T[]): Iterable<readonly T[]> {
  for (let size = items.length; size >= 1; size = Math.floor(size / 2)) {
    for (let from = 0; from < items.length; from += size) {
      yield [...items.slice(0, from), ...items.slice(from + size)]
    }
  }
}
