/** Applies the rule that every run counts to the extra runs of a trial. */
import { warnOnce } from '../../runs/secrets/warn.js'
import { type RecordedRun, RunRecord, withRecord } from '../../runs/run/run-record.js'
import { preventsCampaignPass, type RunResult } from '../../runs/run/run-result.js'
import type { Scenario } from '../../runs/scenario/index.js'
import { runAlone } from '../../runs/search/index.js'
import { reviewRecord, type RunInput, toRerunOptions } from '../../runs/search/review-record.js'

/** The runs that do not count. A cached preliminary run enters the record of each trial, but needs only one review. */
const dismissedRuns = new WeakSet<RecordedRun>()

/** Holds the record of some runs of a property. */
export class ReviewedRuns {
  readonly #record = new RunRecord()
  readonly #original: Scenario
  /** The scenario whose runs are recorded. */
  readonly scenario: Scenario

  constructor(scenario: Scenario) {
    this.#original = scenario
    this.scenario = withRecord(scenario, this.#record)
  }

  /** Returns the first recorded run that counts, with its own seed and plan. It prints the warnings about exempt runs. */
  async findFailure(): Promise<RunResult | undefined> {
    const scenario = this.#original
    const runs = this.#record.take().filter((run) => !dismissedRuns.has(run))
    if (runs.length === 0) return undefined
    for (const run of runs) this.#record.add(run)
    const rerun = async (input: RunInput): Promise<RunResult> =>
      (await runAlone(scenario, toRerunOptions(input, undefined))).result
    const { failed, warnings } = await reviewRecord(this.#record, scenario, { rerun })
    for (const warning of warnings) warnOnce(`"${scenario.name}": ${warning}`)
    if (failed === undefined) for (const run of runs) dismissedRuns.add(run)
    return failed
  }
}

/** Runs a trial. If it passes, but an extra run that it has needed counts, returns that run instead. */
export async function runReviewed(
  scenario: Scenario,
  runTrial: (recorded: Scenario) => Promise<RunResult>,
): Promise<RunResult> {
  const runs = new ReviewedRuns(scenario)
  const result = await runTrial(runs.scenario)
  return preventsCampaignPass(result) ? result : ((await runs.findFailure()) ?? result)
}
