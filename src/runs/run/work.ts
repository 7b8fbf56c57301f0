import type { RunResult } from './run-result.js'

/**
 * The work that a search may do by default, such as shrinking one failure. Work is an estimate of CPU time that is the same on every machine
 * and under every load. This amount takes some seconds with processes that use `Env`, and about half a minute with programs.
 */
export const MAX_WORK = 1_100_000

/** The fixed cost of setting up and checking a run, in events. */
export const RUN_OVERHEAD_WORK = 500

/** The number of runs that `MAX_WORK` always allows, however long they are. */
const MIN_RUNS_PER_BUDGET = 40

/** The number of runs with an endless handler that `MAX_WORK` allows. Each takes some seconds. */
const MAX_ENDLESS_RUNS = 6

/**
 * Estimates the work (CPU cost) of a run. Long histories count more, because checking them takes longer. A program's start-up may do work that no
 * counter shows, so each run with programs has a high fixed cost.
 *
 * @param isCostly - whether ordinary programs ran on the nodes
 */
export function estimateWork(result: RunResult, isCostly: boolean): number {
  const { events, history, violations, loadedModules = 0 } = result
  if (violations.some(({ check }) => check === 'handlers-return')) return MAX_WORK / MAX_ENDLESS_RUNS
  const runWork = isCostly ? 3_000 + 4 * events + 15 * loadedModules : RUN_OVERHEAD_WORK + events
  return Math.min(runWork + history.length ** 2 / 8, MAX_WORK / MIN_RUNS_PER_BUDGET)
}
