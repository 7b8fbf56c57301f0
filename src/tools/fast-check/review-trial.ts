/** Applies the rules of a campaign to the passing trials of a property. */
import { appendWarningCode } from '../../engine/input/index.js'
import { formatGap, type Gap, mergeGaps } from '../../engine/input/gap.js'
import { warnOnce } from '../../runs/secrets/warn.js'
import type { RunResult } from '../../runs/run/index.js'
import type { Scenario } from '../../runs/scenario/index.js'
import { type CampaignResult, ENOUGH_RUNS, PORTFOLIO_CYCLE_SEEDS } from '../../runs/search/campaign-result.js'
import { collectRunWarnings } from '../../runs/search/campaign-warnings.js'
import { describePlan, type RunSummary, summarize } from '../../runs/search/index.js'
import { examineChecks, Repetition } from '../../runs/search/probes/index.js'
import { describeResult } from '../../runs/search/review-record.js'
import { rejectIneffectiveOptions } from '../../runs/scenario/ignored-options.js'
import { ReviewedRuns } from './reviewed-runs.js'
import { type Configuration, TrialCoverage } from './trial-coverage.js'
import { applyGaps } from '../../runs/search/verdict.js'
import { rejectUnusedClusterOptions } from '../../runs/search/unused-cluster-options.js'
import { findSkippedGuarantees } from '../../runs/search/coverage-gaps.js'

export type TrialVerdict = Pick<RunSummary, 'verdict' | 'violations' | 'undecided'>

/** After the first trial, one in this many is repeated to check determinism. */
const DETERMINISM_CHECK_INTERVAL = 53
/** The number of repeated trials that are also tested for shared state. */
const MAX_SHARING_TESTS = 3

class RepetitionWithoutSharing extends Repetition {
  override sharing(): Promise<undefined> {
    return Promise.resolve(undefined)
  }
}

/** The trials of one scenario object. */
interface ScenarioTrials {
  readonly coverage: TrialCoverage
  readonly first: RunSummary
  /** By the JSON of their parameters. */
  readonly configurations: Map<string, Configuration>
  readonly examinedChecks: Set<string>
  isRepeated: boolean
}

export class PropertyReview {
  trials = 0
  /** Whether a trial has not passed. Later trials come from shrinking, and would distort the coverage. */
  hasFailed = false
  private readonly scenarios = new Map<Scenario, ScenarioTrials>()
  /** The gaps so far. Every later trial has them too, so that fast-check can repeat its failure. */
  private gaps: readonly Gap[] = []
  private error: unknown
  /** A run with another seed that has failed. */
  private extraFailure: RunResult | undefined
  private drawsAllPlans = false
  private repetitions = 0

  /** @param hasEnd - whether `conclude` will be called. Otherwise, a fixed trial takes its place */
  constructor(private readonly hasEnd: boolean) {}

  /**
   * Counts a trial, and returns its verdict.
   *
   * If a run with another seed fails, trial 20 returns it. Until then, the property may find the bug in a trial of its own, which
   * fast-check can shrink. A failure that does not recur is returned at once.
   *
   * @param drawsAllPlans - whether the trial uses the scenario's own faults and workload
   */
  async add(scenario: Scenario, run: RunResult, drawsAllPlans: boolean): Promise<TrialVerdict> {
    this.hasFailed ||= run.verdict !== 'pass'
    if (run.verdict !== 'pass') return run
    if (this.error !== undefined) throw this.error as Error
    const trials = this.count(scenario, run)
    const { result } = trials.coverage
    this.drawsAllPlans ||= drawsAllPlans
    if (!this.hasFailed) {
      printWarnings(scenario, collectRunWarnings(run))
      const failed = await this.probe(trials, run, drawsAllPlans).catch((error: unknown) => {
        throw (this.error = error)
      })
      if (failed !== undefined) return withOrigin(failed)
      const judged = applyGaps(run, result.untested, [...findSkippedGuarantees(result), ...this.gaps])
      if (judged.verdict !== 'pass') return judged
    }
    return (
      (await this.repeat(scenario, trials, run)) ??
      (this.hasFailed ? run : applyGaps(run, result.untested, this.gaps))
    )
  }

  /** Returns why a property whose trials have all passed does not pass. A single trial is exempt, like a single seed. */
  async conclude(): Promise<TrialVerdict | undefined> {
    if (this.hasFailed || this.trials === 1) return undefined
    // Scenarios that were created for one trial are tested together, like the values of a parameter.
    const single = new TrialCoverage()
    const all = new Set<TrialCoverage>()
    for (const { coverage, first, configurations } of this.scenarios.values()) {
      const isSingle = coverage.result.runs === 1
      if (isSingle) single.add([...configurations.values()][0], first)
      all.add(isSingle ? single : coverage)
    }
    for (const coverage of all) {
      const failed = await this.runMoreSeeds(coverage)
      if (failed !== undefined) return withOrigin(failed)
    }
    if (this.drawsAllPlans && this.extraFailure) return withOrigin(this.extraFailure)
    const undecided = this.gaps.map((gap) => formatGap(gap))
    return undecided.length === 0 ? undefined : { verdict: 'undecided', violations: [], undecided }
  }

  private count(scenario: Scenario, run: RunResult): ScenarioTrials {
    const { parameters } = run
    const summary = summarize(run)
    const trials = this.scenarios.get(scenario) ?? {
      coverage: new TrialCoverage(),
      first: summary,
      configurations: new Map<string, Configuration>(),
      examinedChecks: new Set<string>(),
      isRepeated: false,
    }
    const key = JSON.stringify(parameters)
    const known = trials.configurations.get(key) ?? {
      scenario,
      parameters,
      parts: scenario.options(parameters),
    }
    this.scenarios.set(scenario, trials)
    trials.configurations.set(key, known)
    trials.coverage.add(known, summary)
    this.trials++
    return trials
  }

  /**
   * Examines checks when they first occur. Without a known end, the second trial runs further seeds. With other plans or parameters, the
   * trials get 100 chances to close a gap first.
   */
  private async probe(
    trials: ScenarioTrials,
    run: RunResult,
    drawsAllPlans: boolean,
  ): Promise<RunResult | undefined> {
    const { coverage, configurations, examinedChecks } = trials
    const configuration = configurations.get(JSON.stringify(run.parameters))!
    const names = configuration.parts.checks.map(({ name }) => name).join()
    const isDue =
      !this.hasEnd && this.trials === (drawsAllPlans && configurations.size === 1 ? 2 : ENOUGH_RUNS)
    if (this.gaps.length > 0) return undefined
    let failed: RunResult | undefined
    if (!examinedChecks.has(names)) failed = await this.examine(configuration)
    examinedChecks.add(names)
    if (isDue) failed ??= await this.runMoreSeeds(coverage)
    return failed ?? (drawsAllPlans && this.trials === PORTFOLIO_CYCLE_SEEDS ? this.extraFailure : undefined)
  }

  private async examine({ scenario, parameters, parts }: Configuration): Promise<RunResult | undefined> {
    rejectIneffectiveOptions(parts)
    rejectUnusedClusterOptions(parts)
    const runs = new ReviewedRuns(scenario)
    const found = await examineChecks(runs.scenario, { parameters })
    this.addFindings(scenario, found, parts.untested)
    return this.deferFailure(await runs.findFailure())
  }

  private async runMoreSeeds(coverage: TrialCoverage): Promise<RunResult | undefined> {
    if (this.drawsAllPlans && this.extraFailure) return undefined
    const { gaps, failed } = await coverage.runMoreSeeds()
    this.gaps = mergeGaps([this.gaps, gaps])
    return this.deferFailure(failed)
  }

  /** Repeats a sample of the trials, as a campaign does. A scenario that was created for one trial is not worth a repetition of its own. */
  private async repeat(
    scenario: Scenario,
    trials: ScenarioTrials,
    passed: RunResult,
  ): Promise<TrialVerdict | undefined> {
    const { seed, plan, parameters } = passed
    const { runs: count, untested } = trials.coverage.result
    const isFirst = !trials.isRepeated && (this.repetitions === 0 || count > 1)
    if (!isFirst && seed % DETERMINISM_CHECK_INTERVAL !== 0) return undefined
    const runs = new ReviewedRuns(scenario)
    const Kind = isFirst || this.repetitions < MAX_SHARING_TESTS ? Repetition : RepetitionWithoutSharing
    const repetition = new Kind(runs.scenario, seed, { parameters, plan })
    repetition.look(summarize(passed))
    const failure = (await repetition.failure()) ?? (await runs.findFailure())
    if (failure !== undefined) return failure
    this.addFindings(scenario, repetition.sharedState, untested)
    this.repetitions++
    trials.isRepeated = true
    return undefined
  }

  private addFindings(
    scenario: Scenario,
    { gaps, notExamined = [] }: Pick<CampaignResult, 'gaps' | 'notExamined'>,
    untested: readonly string[] | undefined,
  ): void {
    this.gaps = mergeGaps([this.gaps, mergeGaps([gaps], untested)])
    for (const text of notExamined) warnOnce(`"${scenario.name}": not examined: ${text}`)
  }

  /** Keeps a failure that recurs for later, and returns any other. */
  private deferFailure(failed: RunResult | undefined): RunResult | undefined {
    if (!failed?.trace) return failed
    const text = `an extra run with seed ${failed.seed} ${describeResult(failed)}. To see it, run the scenario with that seed`
    warnOnce(`"${failed.scenario}": ${appendWarningCode('extra-run-fails', text)}`)
    this.extraFailure ??= { ...failed, trace: null }
    return undefined
  }
}

/** Adds the seed and the plan to the violation of a run that is not the trial's own. */
function withOrigin(run: RunResult): TrialVerdict {
  if (run.verdict !== 'fail') return run
  const [violation] = run.violations
  const origin = [
    `It occurred in an extra run with seed ${run.seed}, not in this trial:`,
    ...describePlan(run.plan, { byTime: true }),
  ]
  return { ...run, violations: [{ ...violation, message: `${violation.message}\n${origin.join('\n  ')}` }] }
}

function printWarnings({ name }: Scenario, warnings: readonly string[]): void {
  // A property may create a scenario for each trial. Its warnings then differ only in numbers, or in the details after their first clause.
  for (const warning of warnings) {
    const subject = warning.replace(/(?<=.{30})[:.] .*(?= \[)/s, '').replace(/(?<!\w:)\b\d+\b/g, '')
    warnOnce(`"${name}": ${warning}`, `${name} ${subject}`)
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
