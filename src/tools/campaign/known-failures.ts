/** Prevents accepted bugs from hiding new bugs: runs continue past an accepted violation, and its frequency is compared with the recorded frequency. */
import { run, type RunResult, type Violation } from 'seedbed'
import { type CampaignResult, type RunSummary, seedPlanner, summarize } from 'seedbed/search'
import { drawPlan, getPlanFields, type Plan, createPlan } from '../../runs/run/plan.js'
import { instantiateScenario } from '../../runs/run/scenario-instance.js'
import { getEagerMessage } from '../../runs/search/shrink/error-origin.js'
import { isThrownError } from '../../runs/search/shrink/same-violation.js'
import type { Reason } from '../../runs/search/verdict.js'
import type { Frequency } from '../files/accepted.js'
import type { AcceptedFailures } from './findings.js'
import { type CampaignHooks, getCampaignHooks } from './hooks.js'
import type { CampaignJob } from './job.js'
import { type AnnotatedRunSummary, recordUnlessPassed } from './runs.js'
import { getTraceWidth } from './explanation-layout.js'

/** Violations of these checks cannot be accepted, because they make every run unreliable. */
const NEVER_ACCEPTED_CHECKS = ['determinism', 'shared-state']

/** A failure counts as more frequent if its rate has grown by `MIN_RATE_GROWTH`, with a p-value below `MAX_P_VALUE`. */
const MIN_RATE_GROWTH = 1.5
const MAX_P_VALUE = 0.001

/**
 * How many fault-free runs test whether a known failure needs any fault. When the user accepts it, one failing run shows that it needs
 * none. In later campaigns most runs must fail, so that a rare race is not reported as a regression.
 */
const FAULT_FREE_RUNS = { accepting: 20, acceptingPrograms: 5, later: 5 }

/**
 * Returns the id under which a user can accept a failure, unless nodes run real programs. It has the check's name, and for a thrown
 * error also the message. Other messages vary too much.
 */
export function getFailureId(violation: Violation): string {
  const { check, place } = violation
  if (!isThrownError(violation)) return `${check}: any violation`
  const text = getEagerMessage(violation).split('\n', 1)[0].replace(` at ${place}`, '')
  return `${check}: ${text
    .replaceAll(/"[^"]*"|[\w-]*\d[\w-]*/g, '*')
    .slice(0, 200)
    .trim()}`
}

/** Returns whether a run has violations, and all of them are accepted. For scenarios without hosted programs. */
export const hasOnlyAccepted = (
  { violations }: Pick<RunSummary, 'violations'>,
  ids: readonly string[],
): boolean =>
  violations.length > 0 &&
  violations.every((one) => !NEVER_ACCEPTED_CHECKS.includes(one.check) && ids.includes(getFailureId(one)))

export class KnownFailures {
  /** The seeds in which each accepted id has occurred. */
  private readonly seeds = new Map<string, Set<number>>()
  private readonly programs: CampaignHooks | undefined
  private readonly planOfSeed: (seed: number) => Promise<Plan>
  /** The accepted failures that have become worse. `compare` sets them. */
  regressions: Reason[] = []

  constructor(
    private readonly job: CampaignJob,
    private readonly accepted: AcceptedFailures,
  ) {
    const { scenario, ...options } = job.code
    this.programs = getCampaignHooks(job.code)
    this.planOfSeed = seedPlanner(scenario, options)
  }

  /**
   * Whether a run that hits an accepted bug is continued, to look for new bugs behind it. For real programs this is off unless failures
   * are being accepted, or the accepted-causes file has frequencies, which old files lack.
   */
  get isActive(): boolean {
    return (
      this.programs === undefined || this.job.accept !== undefined || Boolean(this.accepted.frequencies?.size)
    )
  }

  /** The accepted failure ids that have occurred. With `--accept`, all ids that have occurred. */
  get seen(): string[] {
    return [...this.seeds.keys()].sort()
  }

  /** Reruns a seed that hit only accepted bugs, with the violated checks disabled. Returns the rerun if it reveals a new bug. */
  async continueRun(first: AnnotatedRunSummary): Promise<AnnotatedRunSummary> {
    const { seed, strategy } = first
    const ignoredChecks: string[] = []
    let last = first
    while (this.isContinued(last)) {
      for (const id of this.idsOf(last))
        this.seeds.set(id, (this.seeds.get(id) ?? new Set<number>()).add(seed))
      const checks = last.violations
        .map(({ check }) => check)
        .filter((check) => !ignoredChecks.includes(check))
      if (checks.length === 0 || this.job.signal.aborted) break
      ignoredChecks.push(...checks)
      const plan = createPlan({
        ...getPlanFields(await this.planOfSeed(seed)),
        ignoredChecks: [...ignoredChecks],
      })
      last = await this.summaryOf(await this.runPlan(seed, plan))
      if (last.verdict === 'fail' && !this.isContinued(last))
        return {
          ...last,
          strategy,
          recorded: await recordUnlessPassed(await this.runPlan(seed, plan, true), getTraceWidth()),
        }
    }
    return last === first ? first : { ...first, reached: [...new Set([...first.reached, ...last.reached])] }
  }

  /** Returns the frequency of each id that has occurred. */
  async measure(result: CampaignResult): Promise<Map<string, Frequency>> {
    const faultFree = await this.runWithoutFaults(
      FAULT_FREE_RUNS[this.programs ? 'acceptingPrograms' : 'accepting'],
    )
    return new Map(
      this.seen.map((id) => [
        id,
        {
          count: this.seedsOf(id, result).length,
          runs: result.runs,
          occursWithoutFaults: faultFree.includes(id),
        },
      ]),
    )
  }

  /** Finds the accepted failures that have become clearly more frequent, or now occur without faults. */
  async compare(result: CampaignResult): Promise<void> {
    const { file, frequencies = [] } = this.accepted
    let faultFree: string[] | undefined
    for (const [id, before] of frequencies) {
      const seeds = this.seedsOf(id, result)
      // Do not compare frequencies for a single run. The user picked that seed, so it is not a random sample.
      if (seeds.length === 0 || result.runs === 1) continue
      const isFaultFree =
        !before.occursWithoutFaults &&
        2 *
          (faultFree ??= await this.runWithoutFaults(FAULT_FREE_RUNS.later)).filter((one) => one === id)
            .length >
          FAULT_FREE_RUNS.later
      if (!isFaultFree && !isMoreFrequent({ count: seeds.length, runs: result.runs }, before)) continue
      const message =
        `the known failure "${id}" ${isFaultFree ? 'now occurs without faults' : 'has become more frequent'}: ` +
        `${seeds.length} of ${result.runs} runs, but ${before.count} of ${before.runs} when it was accepted\n` +
        `To see these failures, remove its line from ${file}. If the change is expected, accept it again`
      this.regressions.push({ kind: 'violation', verdict: 'fail', message })
    }
  }

  /**
   * Returns the number of runs per failure id. After a new failure, ids with a count of 0 are omitted: the runs and the campaign
   * ended early, so their absence proves nothing.
   */
  countsIn(result: CampaignResult, hasNewFailure: boolean): Record<string, number> {
    return Object.fromEntries(
      [...this.accepted.ids, ...this.seen]
        .map((id) => [id, this.seedsOf(id, result).length] as const)
        .filter(([, count]) => count > 0 || !hasNewFailure),
    )
  }

  /** Returns the seeds in which a failure id occurred, except those that workers ran past the campaign's end. */
  private seedsOf(id: string, { from, runs }: CampaignResult): number[] {
    return [...(this.seeds.get(id) ?? [])].filter((seed) => seed < from + runs)
  }

  private idsOf({ violations, causes = [] }: AnnotatedRunSummary): string[] {
    return this.programs ? causes.map(({ id }) => id) : violations.map(getFailureId)
  }

  private isContinued(summary: AnnotatedRunSummary): boolean {
    const { ids, frequencies } = this.accepted
    const own = this.idsOf(summary)
    if (this.programs === undefined) return hasOnlyAccepted(summary, this.job.accept ? own : ids)
    if (this.programs.isAccepted(summary, ids)) return own.some((id) => frequencies?.has(id))
    return this.job.accept !== undefined && own.length > 0
  }

  /** Returns the ids of the failures in runs without faults, once for each run. */
  private async runWithoutFaults(runs: number): Promise<string[]> {
    const { code, signal } = this.job
    const ids: string[] = []
    for (let seed = 0; seed < runs && this.seeds.size > 0 && !signal.aborted; seed++) {
      const { operations } = drawPlan(instantiateScenario(code.scenario, code).parts, seed)
      ids.push(
        ...new Set(this.idsOf(await this.summaryOf(await this.runPlan(seed, { faults: [], operations })))),
      )
    }
    return ids
  }

  private runPlan(seed: number, plan: Plan, trace = this.programs !== undefined): Promise<RunResult> {
    const { scenario, parameters, mutant } = this.job.code
    return run(scenario, { seed, plan, parameters, mutant, trace, outsideModel: true, quiet: true })
  }

  private async summaryOf(result: RunResult): Promise<AnnotatedRunSummary> {
    const { scenario, mutant } = this.job.code
    const causes = result.verdict === 'fail' && (await this.programs?.causesIn(result, scenario, mutant))
    return { ...summarize(result), ...(causes && { causes }) }
  }
}

type FrequencySample = Pick<Frequency, 'count' | 'runs'>

/** Applies Fisher's exact test, one-sided. */
export function isMoreFrequent(now: FrequencySample, before: FrequencySample): boolean {
  if (now.count * before.runs < MIN_RATE_GROWTH * before.count * now.runs) return false
  const total = now.count + before.count
  let probability = Math.exp(
    logChoose(now.runs, now.count) +
      logChoose(before.runs, before.count) -
      logChoose(now.runs + before.runs, total),
  )
  let pValue = 0
  for (let k = now.count; probability > 0; k++) {
    pValue += probability
    probability *= ((now.runs - k) * (total - k)) / ((k + 1) * (before.runs - total + k + 1))
  }
  return pValue < MAX_P_VALUE
}

function logChoose(n: number, k: number): number {
  let sum = 0
  for (let i = 1; i <= k; i++) sum += Math.log((n - k + i) / i)
  return sum
}

/** Returns one line per accepted failure, which says how often it occurred. */
export const describeKnownFailures = (counts: Readonly<Record<string, number>>, runs: number): string[] =>
  Object.entries(counts).map(([id, count]) =>
    count > 0
      ? `"${id}" in ${count} of ${runs} runs`
      : `"${id}" did not occur in ${runs} runs. If it is fixed, remove its line`,
  )
