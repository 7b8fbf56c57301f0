/** Prints campaign warnings for passing trials. A property is not told when fast-check finishes, so each warning is printed at a fixed trial count. */
import { appendWarningCode } from '../../engine/input/index.js'
import { warnOnce } from '../../engine/input/warn-once.js'
import type { RunResult } from '../../runs/run/index.js'
import type { Scenario } from '../../runs/scenario/index.js'
import {
  addRun,
  type CampaignResult,
  createEmptyResult,
  PORTFOLIO_CYCLE_SEEDS,
} from '../../runs/search/campaign-result.js'
import { collectTrialWarnings } from '../../runs/search/campaign-warnings.js'
import { listUnusedClusterOptions } from '../../runs/search/cluster-warnings.js'
import { summarize } from '../../runs/search/index.js'
import { examineChecks } from '../../runs/search/probes/index.js'
import { describeResult } from '../../runs/search/review-record.js'
import { ReviewedRuns } from './reviewed-runs.js'

interface TrialStatistics {
  readonly result: CampaignResult
  /** A run that has failed while the checks were examined. */
  extraFailure?: RunResult | undefined
}

/** The trial statistics per scenario. Null after a failure, because the trials from shrinking would distort the coverage. */
const statisticsByScenario = new WeakMap<Scenario, TrialStatistics | null>()

/**
 * Counts a trial and prints new warnings: about the checks after trial 1, the statistics after trial 20, and unreached states after trial 100.
 *
 * The examination of the checks runs other seeds. If one fails, this returns it after trial 20. Until then, the property may find the bug in
 * a trial of its own, which fast-check can shrink. A failure that does not recur is returned at once.
 *
 * @param drawsAllPlans - whether the property uses the scenario's own faults and workload. Otherwise, such a seed only gets a warning
 */
export async function reviewTrial(
  scenario: Scenario,
  run: RunResult,
  drawsAllPlans: boolean,
): Promise<RunResult | undefined> {
  if (run.verdict !== 'pass') return void statisticsByScenario.set(scenario, null)
  if (!statisticsByScenario.has(scenario)) {
    const states = (scenario.options(run.parameters).sometimes ?? []).map(({ name }) => name)
    statisticsByScenario.set(scenario, { result: createEmptyResult(scenario.name, 0, states) })
  }
  const statistics = statisticsByScenario.get(scenario)
  if (!statistics) return undefined
  const { result } = statistics
  addRun(result, summarize(run))
  if (result.runs > 1) {
    printWarnings(scenario, result, run)
    return drawsAllPlans && result.runs === PORTFOLIO_CYCLE_SEEDS ? statistics.extraFailure : undefined
  }
  const runs = new ReviewedRuns(scenario)
  const examined = await examineChecks(runs.scenario, { parameters: run.parameters })
  printWarnings(scenario, result, run, examined)
  const failed = await runs.findFailure()
  if (!failed?.trace) return failed
  const text = `an extra run with seed ${failed.seed} ${describeResult(failed)}. To see it, run the scenario with that seed`
  warnOnce(`"${scenario.name}": ${appendWarningCode('extra-run-fails', text)}`)
  statistics.extraFailure = { ...failed, trace: null }
  return undefined
}

function printWarnings(
  scenario: Scenario,
  result: CampaignResult,
  run: RunResult,
  examined?: Parameters<typeof collectTrialWarnings>[2],
): void {
  const { runs } = result
  const unused =
    runs === PORTFOLIO_CYCLE_SEEDS ? listUnusedClusterOptions(scenario.options(run.parameters), result) : []
  // A property may create a scenario for each trial. Its warnings then differ only in numbers, or in the details after their first clause.
  for (const warning of [...collectTrialWarnings(result, run, examined), ...unused]) {
    const subject = warning.replace(/(?<=.{30})[:.] .*(?= \[)/s, '').replace(/(?<!\w:)\b\d+\b/g, '')
    warnOnce(`"${scenario.name}": ${warning}`, `${scenario.name} ${subject}`)
  }
}

/** Warns that `trial.plan` was read before the run, once per scenario. */
export function warnOfEarlyRead(scenario: Scenario): void {
  warnOnce(
    appendWarningCode(
      'plan-read-early',
      `"${scenario.name}": trial.plan was read before the run, so it has only faults that are generated in advance, which find fewer bugs. Read it after the run`,
    ),
  )
}
