/** Applies the rules of a campaign to passing trials. A property cannot see the end of fast-check's test, so each rule applies at a fixed trial. */
import { appendWarningCode } from '../../engine/input/index.js'
import { type Gap, mergeGaps } from '../../engine/input/gap.js'
import { warnOnce } from '../../engine/input/warn-once.js'
import type { RunResult } from '../../runs/run/index.js'
import { run as runSeed } from '../../runs/run/run.js'
import type { Parameters, Scenario } from '../../runs/scenario/index.js'
import {
  addRun,
  type CampaignResult,
  createEmptyResult,
  ENOUGH_RUNS,
  PORTFOLIO_CYCLE_SEEDS,
} from '../../runs/search/campaign-result.js'
import { collectRunWarnings } from '../../runs/search/campaign-warnings.js'
import { type RunSummary, summarize } from '../../runs/search/index.js'
import { findLastingGaps } from '../../runs/search/more-seeds.js'
import { examineChecks } from '../../runs/search/probes/index.js'
import { describeResult } from '../../runs/search/review-record.js'
import { rejectIneffectiveOptions } from '../../runs/scenario/ignored-options.js'
import { ReviewedRuns } from './reviewed-runs.js'
import { applyGaps } from '../../runs/search/verdict.js'
import { rejectUnusedClusterOptions } from '../../runs/search/unused-cluster-options.js'
import { findSkippedGuarantees } from '../../runs/search/coverage-gaps.js'

/** The trial statistics per scenario. Null after a failure, because the trials from shrinking would distort the coverage. */
const reviews = new WeakMap<Scenario, TrialReview | null>()

/**
 * Counts a trial, and returns the run that makes it fail or undecided, if there is one.
 *
 * @param drawsAllPlans - whether the property uses the scenario's own faults and workload
 * @throws InputError if the test is malformed
 */
export async function reviewTrial(
  scenario: Scenario,
  run: RunResult,
  drawsAllPlans: boolean,
): Promise<RunResult | undefined> {
  if (run.verdict !== 'pass') return void reviews.set(scenario, null)
  if (!reviews.has(scenario)) reviews.set(scenario, new TrialReview(scenario, run.parameters))
  return reviews.get(scenario)?.add(run, drawsAllPlans)
}

class TrialReview {
  private readonly result: CampaignResult
  /** The gaps so far. Every later trial has them too, so that fast-check can repeat its failure. */
  private gaps: readonly Gap[] = []
  private error: unknown
  /** A run with another seed that has failed. */
  private extraFailure: RunResult | undefined
  private hasOtherParameters = false

  constructor(
    private readonly scenario: Scenario,
    private readonly parameters: Parameters,
  ) {
    const { sometimes = [], untested } = scenario.options(parameters)
    const states = sometimes.map(({ name }) => name)
    this.result = { ...createEmptyResult(scenario.name, 0, states), ...(untested && { untested }) }
  }

  /**
   * The first trial examines the checks. The second runs further seeds while there are gaps, because a scenario with a single trial is like
   * a single seed. With other plans or parameters, only the trials may close a gap, so they get 100 chances first.
   *
   * If a run with another seed fails, trial 20 returns it. Until then, the property may find the bug in a trial of its own, which
   * fast-check can shrink. A failure that does not recur is returned at once.
   */
  async add(run: RunResult, drawsAllPlans: boolean): Promise<RunResult | undefined> {
    const { result } = this
    if (this.error !== undefined) throw this.error as Error
    addRun(result, summarize(run))
    this.printWarnings(collectRunWarnings(run))
    this.hasOtherParameters ||= JSON.stringify(run.parameters) !== JSON.stringify(this.parameters)
    const isDue = result.runs === (drawsAllPlans && !this.hasOtherParameters ? 2 : ENOUGH_RUNS)
    if ((result.runs === 1 || isDue) && this.gaps.length === 0 && this.extraFailure === undefined) {
      const failed = await (isDue ? this.runMoreSeeds() : this.examine()).catch((error: unknown) => {
        throw (this.error = error)
      })
      if (failed !== undefined && !failed.trace) return failed
      if (failed !== undefined) this.deferFailure(failed)
    }
    if (drawsAllPlans && result.runs === PORTFOLIO_CYCLE_SEEDS && this.extraFailure) return this.extraFailure
    const judged = applyGaps(
      { ...run, gaps: mergeGaps([run.gaps, findSkippedGuarantees(result), this.gaps]) },
      result.untested,
    )
    return judged.verdict === 'pass' ? undefined : judged
  }

  private async examine(): Promise<RunResult | undefined> {
    const { scenario, parameters } = this
    const parts = scenario.options(parameters)
    rejectIneffectiveOptions(parts)
    rejectUnusedClusterOptions(parts)
    const runs = new ReviewedRuns(scenario)
    const { gaps, warnings } = await examineChecks(runs.scenario, { parameters })
    this.printWarnings(warnings)
    this.gaps = mergeGaps([gaps], this.result.untested)
    return runs.findFailure()
  }

  private async runMoreSeeds(): Promise<RunResult | undefined> {
    const { scenario, parameters } = this
    const runs = new ReviewedRuns(scenario)
    let failed: RunResult | undefined
    const runBatch = async (first: number, count: number): Promise<RunSummary[] | undefined> => {
      const summaries: RunSummary[] = []
      for (let seed = first; seed < first + count; seed++)
        summaries.push(summarize(await runSeed(runs.scenario, { seed, parameters, quiet: true })))
      failed = await runs.findFailure()
      return failed === undefined ? summaries : undefined
    }
    const { gaps } = await findLastingGaps(this.result, { parts: scenario.options(parameters), runBatch })
    if (failed === undefined) this.gaps = gaps
    return failed
  }

  private deferFailure(failed: RunResult): void {
    const text = `an extra run with seed ${failed.seed} ${describeResult(failed)}. To see it, run the scenario with that seed`
    warnOnce(`"${this.scenario.name}": ${appendWarningCode('extra-run-fails', text)}`)
    this.extraFailure = { ...failed, trace: null }
  }

  private printWarnings(warnings: readonly string[]): void {
    const { name } = this.scenario
    // A property may create a scenario for each trial. Its warnings then differ only in numbers, or in the details after their first clause.
    for (const warning of warnings) {
      const subject = warning.replace(/(?<=.{30})[:.] .*(?= \[)/s, '').replace(/(?<!\w:)\b\d+\b/g, '')
      warnOnce(`"${name}": ${warning}`, `${name} ${subject}`)
    }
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
