/** Prints campaign warnings for passing trials. A property is not told when fast-check finishes, so each warning is printed at a fixed trial count. */
import { warn, appendWarningCode } from '../../engine/input/index.js'
import type { RunResult } from '../../runs/run/index.js'
import type { Scenario } from '../../runs/scenario/index.js'
import { addRun, type CampaignResult, createEmptyResult } from '../../runs/search/campaign-result.js'
import { collectTrialWarnings } from '../../runs/search/campaign-warnings.js'
import { examineChecks, summarize } from '../../runs/search/index.js'

interface TrialStatistics {
  readonly result: CampaignResult
  readonly said: Set<string>
}

/** The trial statistics per scenario. Null after a failure, because the trials from shrinking would distort the coverage. */
const statisticsByScenario = new WeakMap<Scenario, TrialStatistics | null>()

/** Counts a trial and prints new warnings: about the checks after trial 1, the statistics after trial 20, and unreached states after trial 100. */
export async function warnAfterTrial(scenario: Scenario, run: RunResult): Promise<void> {
  if (run.verdict !== 'pass') return void statisticsByScenario.set(scenario, null)
  if (!statisticsByScenario.has(scenario)) {
    const states = (scenario.options(run.parameters).sometimes ?? []).map(({ name }) => name)
    statisticsByScenario.set(scenario, {
      result: createEmptyResult(scenario.name, 0, states),
      said: new Set(),
    })
  }
  const trials = statisticsByScenario.get(scenario)
  if (!trials) return
  const { result, said } = trials
  addRun(result, summarize(run))
  const { runs } = result
  const examined = runs === 1 ? await examineChecks(scenario, { parameters: run.parameters }) : undefined
  for (const warning of collectTrialWarnings(result, run, examined)) {
    if (!said.has(warning)) warn(`"${scenario.name}": ${warning}`)
    said.add(warning)
  }
}

const warnedOfEarlyRead = new WeakSet<Scenario>()

/** Warns that `trial.plan` was read before the run, once per scenario. */
export function warnOfEarlyRead(scenario: Scenario): void {
  if (warnedOfEarlyRead.has(scenario)) return
  warnedOfEarlyRead.add(scenario)
  warn(
    appendWarningCode(
      'plan-read-early',
      `"${scenario.name}": trial.plan was read before the run, so it has only faults that are generated in advance, which find fewer bugs. Read it after the run`,
    ),
  )
}
