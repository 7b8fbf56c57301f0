import { pickStrategies } from '../../runs/run/run-result.js'
import { performance } from 'node:perf_hooks'
import { rmSync } from 'node:fs'
import { afresh, outlives, type Failure, type Outliving, type RunSummary, type Signal } from 'seedbed/search'
import { FailureKinds } from '../../runs/search/internal.js'
import { shrunkPath } from '../files/failure-files.js'
import { explainFailure } from './explain-failure.js'
import type { CampaignContext } from './job.js'
import { type SavedFailure, createUnshrunkResult, saveShrunkFailure } from './saved-failure.js'
import {
  type IsolatedRun,
  type AnnotatedRunSummary,
  createRerunTask,
  isSameFailure,
  recordSeed,
} from './runs.js'
import {
  shouldExplainEarly,
  type LimitedShrinkResult,
  type ShrinkLimits,
  computeShrinkTime,
} from './shrink-within.js'
import { getTraceWidth } from './explanation-layout.js'
import type { FailureRecord } from './failure-record.js'
import { type CauseFinding, type SavedOutage, listFailedOutages } from './findings.js'
import { type CampaignHooks, getCampaignHooks } from './hooks.js'
import type { KnownFailures } from './known-failures.js'

/** The number of failures that get a file. After them, only the first failure of each kind does. */
export const MAX_FAILURE_FILES = 20
/** Failures are grouped by similar violations. For at most this many groups, the first failure is stored and shrunk. */
export const MAX_FAILURE_KINDS = 20
/** The maximum number of runs per verdict that `--causes` repeats. */
const MAX_SAMPLED_RUNS = { fail: 3_000, pass: 1_000, undecided: 0 }

/** Identifies a stored failure: the seed for a run's first violation, or a string for an outage or a later violation. */
type FailureKey = number | string

function getFailureKey({ example, violation }: CauseFinding): FailureKey {
  const run = 'seed' in example ? example.seed : `${example.node} ${example.outage}`
  return violation.check === example.violations[0].check ? run : `${run} ${violation.check}`
}

/**
 * Writes failed and undecided runs to failure files, explains them, and shrinks them. A run without a complete trace is repeated first.
 * Runs are processed in seed order, so the set of files does not depend on the order in which runs finish.
 */
export class FoundFailures {
  readonly kept = new Map<FailureKey, SavedFailure>()
  /** Whether state from earlier runs has been found to affect later runs. */
  areDependent = false
  /** The runs with the lowest seeds for each verdict, which `--causes` analyses. */
  private readonly sample: Record<RunSummary['verdict'], RunSummary[]> = { fail: [], pass: [], undecided: [] }
  /** One representative failure for each group of similar failures. Only these are shrunk. */
  private readonly examples = new Set<FailureKey>()
  /** For each failure to shrink, the other causes that violate the same check. A shrunk plan that shows those instead is discarded. */
  private readonly rivals = new Map<FailureKey, string[]>()
  private readonly ended = new Map<number, RunSummary>()
  /** The recorded failures that the executor sent along with its run summaries, by seed. */
  private readonly records = new Map<number, FailureRecord>()
  /** The files of failures that wait for earlier seeds, by seed. They remain if the command is ended before these. */
  private readonly provisional = new Map<number, string | undefined>()
  /** One promise per failure, which resolves when the failure file is written. */
  private readonly writing: Promise<unknown>[] = []
  /** One promise per failure, which resolves when the failure is written and shrunk. */
  private readonly working: Promise<unknown>[] = []
  /** The time from the start of this thread to the end of the first run, ms. */
  private untilFirstRun = 0
  /** The failure to print in full: the first one, or for real programs an example of the most serious cause. */
  private first: FailureKey | undefined
  private readonly kinds = new FailureKinds()
  /** Resolves when all failures queued so far have been shrunk. */
  private shrinking: Promise<unknown> = Promise.resolve()
  /** The time at which all runs had ended and their failures had files, ms. The time limit of `--shrink-for` begins then. */
  private allRun = Infinity
  /** How many failures were reported before the end of the campaign. */
  private reported = 0
  /** Whether a run has ended the campaign. Threads may have run later seeds. */
  isOver = false

  /** The functions that group failures by diagnosed cause. Set only if the scenario runs real programs. */
  private readonly causes: CampaignHooks | undefined

  /** @param next - the first seed of the campaign */
  constructor(
    private readonly job: CampaignContext,
    private next: number,
    private readonly known?: KnownFailures,
  ) {
    this.causes = job.accepted && getCampaignHooks(job.code)
  }

  /** The time after which the command must end, ms; undefined while no time limit applies. */
  get timeLeft(): number | undefined {
    const left = this.allRun + (this.job.shrinkFor ?? Infinity) - performance.now()
    return left === Infinity || this.job.executor.remote ? undefined : left
  }

  /** Whether the failure to print in full still lacks its explanation. */
  get isUnexplained(): boolean {
    const shown = this.first === undefined ? undefined : this.kept.get(this.first)
    return this.first !== undefined && (shown?.shrunk ?? shown)?.story === undefined
  }

  /** Returns the stored example failure of a cause. */
  readonly exampleOf = (finding: CauseFinding): SavedFailure | undefined =>
    this.kept.get(getFailureKey(finding))

  /** Returns whether a run has failed, and all its causes are accepted. */
  private isTolerated(summary: RunSummary): boolean {
    const { ids = [] } = this.job.accepted ?? {}
    return this.causes?.isAccepted(summary, ids) ?? this.known?.rules.tolerates(summary) ?? false
  }

  /** Returns whether the campaign stops at this run and ignores later seeds. */
  readonly endsCampaign = (summary: RunSummary): boolean => {
    const { stopsAt } = this.job
    const isBad = summary.verdict === 'fail' || (summary.verdict === 'undecided' && stopsAt === 'any')
    return stopsAt !== undefined && isBad && !this.isTolerated(summary)
  }

  /** Runs seeds on the executor. Requests recorded failures until the limit of failure files is reached. */
  async runSeeds(
    seeds: readonly number[],
    onRun: (summary: RunSummary) => void,
    signal: Signal,
  ): Promise<void> {
    const records = this.working.length < MAX_FAILURE_FILES && { records: { width: getTraceWidth() } }
    const { onPlan } = this.job.listener
    const received = ({ recorded, plan, ...summary }: AnnotatedRunSummary): void => {
      if (plan !== undefined) onPlan?.(summary.seed, plan)
      if (recorded !== undefined) this.records.set(summary.seed, recorded)
      onRun(summary)
    }
    const { known, job } = this
    const task = {
      seeds,
      notesCauses: this.causes !== undefined,
      notesPlans: onPlan !== undefined,
      ...records,
    }
    if (known?.rules.isActive !== true) return job.executor.runSeeds(task, received, signal)
    let queue = Promise.resolve()
    const enqueue = (summary: AnnotatedRunSummary): void => {
      queue = queue.then(() => known.continueSeed(summary)).then(received)
      queue.catch(() => undefined)
    }
    await job.executor.runSeeds(task, enqueue, signal)
    await queue
  }

  addRun(summary: RunSummary, recorded?: FailureRecord): void {
    if (recorded !== undefined) this.records.set(summary.seed, recorded)
    this.untilFirstRun ||= performance.now()
    if (!this.isTolerated(summary)) this.report(summary)
    this.ended.set(summary.seed, summary)
    for (let due = this.ended.get(this.next); due !== undefined; due = this.ended.get(++this.next))
      this.processRun(due)
  }

  /** Reports a failure as soon as its run has ended. If earlier seeds are still running, it gets a provisional file. */
  private report({ verdict, seed, violations }: RunSummary): void {
    if (verdict !== 'fail' || this.reported === MAX_FAILURE_FILES || this.isOver) return
    this.reported++
    const recorded = seed === this.next ? undefined : this.records.get(seed)
    if (recorded !== undefined) this.provisional.set(seed, this.keepFile(recorded).file)
    const found = { scenario: this.job.code.scenario.name, seed, violation: violations[0] }
    this.job.listener.onFound?.({ ...found, plan: this.records.get(seed)?.failure.plan })
  }

  /** Resolves when all failures found so far are on disk. Does not wait for unfinished seeds. */
  private async written(): Promise<void> {
    for (const summary of [...this.ended.values()].sort((a, b) => a.seed - b.seed)) this.processRun(summary)
    await Promise.all(this.writing)
  }

  /** Stores the failures of all runs that have ended, and waits until they are shrunk, or that has failed. */
  async settle(): Promise<void> {
    await this.written().catch(() => undefined)
    await Promise.allSettled(this.working)
  }

  private takeRecord(seed: number): FailureRecord | undefined {
    const recorded = this.records.get(seed)
    // Retain the record of a run with ignored checks: rerunning its seed would stop at the earlier, accepted failure.
    if (recorded?.failure.plan.ignoredChecks === undefined) this.records.delete(seed)
    return recorded
  }

  private processRun(summary: RunSummary): void {
    const recorded = this.takeRecord(summary.seed)
    this.ended.delete(summary.seed)
    const provisional = this.provisional.get(summary.seed)
    if (provisional !== undefined) rmSync(provisional, { force: true })
    if (this.isOver || summary.discarded || summary.vacuousChecks || this.isTolerated(summary)) return
    this.isOver = this.endsCampaign(summary)
    const alike = this.sample[summary.verdict]
    if (alike.length < MAX_SAMPLED_RUNS[summary.verdict]) alike.push(summary)
    if (summary.verdict === 'pass') return
    const failed = summary.verdict === 'fail'
    const isNewKind =
      failed &&
      this.causes === undefined &&
      this.kinds.add(summary) &&
      this.kinds.all.length <= MAX_FAILURE_KINDS
    if (!isNewKind && this.working.length >= MAX_FAILURE_FILES) return
    if (failed && this.first === undefined) {
      this.first = summary.seed
      this.job.source.prepareFirst()
    }
    this.store(summary, isNewKind, recorded)
  }

  /**
   * For real programs, stores and shrinks one failure per cause that the user has not accepted, worst first. Call it after all runs have
   * ended.
   */
  async keepExamples(found: readonly RunSummary[], outages: readonly SavedOutage[] = []): Promise<void> {
    const { accepted, shrink } = this.job
    if (accepted === undefined || this.causes === undefined) return
    await this.written()
    const all = this.causes.findingsOf(found, listFailedOutages(outages), accepted.ids)
    const keys = new Set<FailureKey>()
    for (const finding of all.filter((one) => !one.isAccepted).slice(0, MAX_FAILURE_KINDS)) {
      await this.keepExample(finding, outages)
      const key = getFailureKey(finding)
      const own = all.filter((one) => !one.isAccepted && getFailureKey(one) === key).map(({ group }) => group)
      const alike = all.filter(({ violation }) => violation.check === finding.violation.check)
      this.rivals.set(
        key,
        alike.flatMap(({ group }) => (own.includes(group) ? [] : group)),
      )
      keys.add(key)
    }
    ;[this.first] = keys
    for (const key of keys) {
      this.examples.add(key)
      if (shrink !== 0) this.await(this.shrinkInTurn(Promise.resolve(this.kept.get(key)), key))
    }
  }

  private async keepExample(finding: CauseFinding, outages: readonly SavedOutage[]): Promise<void> {
    const { example, violation } = finding
    const { file, failure, failed } = outages.find((one) => one.failed === example) ?? {}
    const run =
      'seed' in example
        ? (this.kept.get(example.seed) ?? (await this.keep(example)))
        : { ...failed!.recorded, failure: failure!, file }
    if (run === undefined) return
    if (violation.check === run.failure.violation.check)
      return void this.kept.set(getFailureKey(finding), run)
    // This cause belongs to another violation of the same run. Shrinking preserves only the one that a file names, so write a second file.
    const { details: _, ...stored } = violation
    const own = { ...run.failure, violation: stored }
    const path = run.file?.replace(/\.json$/, () => `-${violation.check.replace(/[^\w-]+/g, '-')}.json`)
    const written = path && this.job.files?.keepAs(path, own)
    this.kept.set(getFailureKey(finding), { ...run, failure: own, file: written })
  }

  /** Waits for shrinking, then returns a sample of failed and passed runs. Call it after all runs have ended. */
  async sampled(): Promise<RunSummary[]> {
    await this.written()
    await Promise.all(this.working)
    return [...this.sample.fail, ...this.sample.pass].sort((a, b) => a.seed - b.seed)
  }

  /** Stores and shrinks the first of these failures, unless one of them has already been chosen for shrinking. */
  keepOneOf(failures: readonly RunSummary[]): void {
    if (!failures.some(({ seed }) => this.examples.has(seed))) this.store(failures[0], true)
  }

  private store(summary: RunSummary, isExample: boolean, recorded?: FailureRecord): void {
    if (isExample) this.examples.add(summary.seed)
    const { code, shrink, shrinkFor, explainsAll = false } = this.job
    const isShrunk = isExample && shrink !== 0
    const isShown = !isShrunk && (isExample || explainsAll)
    const kept = this.keep(summary, recorded, isShown || shouldExplainEarly(code, shrinkFor))
    const keeping = isShrunk ? this.shrinkInTurn(kept, summary.seed) : kept
    this.writing.push(kept)
    this.await(keeping)
  }

  /** Registers a promise for `confirm` to await, and prevents an unhandled rejection until then. */
  private await(work: Promise<unknown>): void {
    work.catch(() => undefined)
    this.working.push(work)
  }

  private async keep(
    { seed }: Pick<RunSummary, 'seed'>,
    given?: FailureRecord,
    explains = true,
  ): Promise<SavedFailure | undefined> {
    const recorded = given ?? this.records.get(seed) ?? (await recordSeed(this.job.code, seed, explains))
    if (recorded === undefined) return undefined
    const kept = this.keepFile(recorded)
    this.kept.set(seed, kept)
    this.job.listener.onKept?.(kept)
    return kept
  }

  /** Queues a failure for shrinking. On this machine failures are shrunk one at a time, so that the first gets all the time it needs. */
  private shrinkInTurn(keeping: Promise<SavedFailure | undefined>, key: FailureKey): Promise<unknown> {
    const rank = this.examples.size
    const turn = this.job.executor.remote ? undefined : this.shrinking
    this.shrinking = Promise.all([keeping, turn]).then(([kept]) => kept && this.shrink(key, kept, rank))
    return this.shrinking
  }

  private async shrink(key: FailureKey, kept: SavedFailure, rank: number): Promise<void> {
    const { failure, file } = kept
    const keepSmall = (shrunk: LimitedShrinkResult): void => {
      this.kept.set(key, { ...kept, shrunk: saveShrunkFailure(shrunk, file, this.job.files) })
      this.job.listener.onKept?.(this.kept.get(key))
    }
    const limits = this.limitsOf(rank)
    if (rank > 1 && (limits.time === 0 || this.job.signal.aborted)) return
    keepSmall(createUnshrunkResult(kept))
    if (this.job.signal.aborted) return
    const watch = { interrupt: this.job.signal, onRun: this.job.listener.onShrinking, onSmaller: keepSmall }
    const shrunk = await this.job.executor.shrinkFailure({ failure, limits }, watch)
    const isOther = shrunk !== null && (await this.showsRival(key, shrunk.failure))
    if (shrunk !== null && !isOther) return keepSmall(shrunk)
    this.kept.set(key, isOther ? { ...kept, unshrunk: 'the shrunk plan fails for a different cause' } : kept)
    if (file !== undefined) rmSync(shrunkPath(file), { force: true })
  }

  private async showsRival(key: FailureKey, failure: LimitedShrinkResult['failure']): Promise<boolean> {
    const rivals = this.rivals.get(key) ?? []
    if (rivals.length === 0 || this.job.signal.aborted) return false
    return this.causes!.showsOthers(failure, rivals, this.job.code)
  }

  /** Returns the limits for shrinking. By default, the second failure gets half of the work of the first one, the third a third, and so on. */
  private limitsOf(rank: number): ShrinkLimits {
    const { shrinkFor, shrink: runs } = this.job
    const always = { width: getTraceWidth(), ...(runs !== undefined && { runs }) }
    if (shrinkFor === undefined) return { share: 1 / rank, ...always }
    if (this.job.executor.remote) return { time: shrinkFor, ...always }
    // In local shrinking, all failure kinds share one time limit once the runs have ended.
    const used = rank === 1 ? 0 : Math.max(0, performance.now() - this.allRun)
    return { time: Math.max(0, computeShrinkTime(shrinkFor, this.untilFirstRun) - used), ...always }
  }

  private keepFile(recorded: FailureRecord): SavedFailure {
    const failure: Failure = { ...recorded.failure, scenario: this.job.code.scenario.name }
    return { ...recorded, failure, file: this.job.files?.keep(failure) }
  }

  /**
   * Confirms that failures do not depend on earlier runs, and returns the corrected summaries. The failure to be printed is rerun in
   * isolation. If its result differs, or it mutates module or closure variables, the other failures must also recur in isolation to count.
   *
   * @param found - all runs that did not pass, sorted by seed
   */
  async confirm(found: readonly RunSummary[]): Promise<readonly RunSummary[]> {
    await this.written()
    this.allRun = performance.now()
    this.job.listener.onKept?.()
    await Promise.all(this.working)
    await this.explain([...this.examples])
    if (this.first === undefined) return found
    const shown = this.kept.get(this.first)
    const { source } = this.job
    if (shown !== undefined) {
      const failure = shown.shrunk?.failure ?? shown.failure
      const [alone] = await source.runFirst([createRerunTask(failure)])
      const same = isSameFailure(failure, alone)
      if (same && alone!.outliving.length === 0) return found
      // State leaks between runs, so a shrunk plan may fail only because of earlier runs. Discard all that were not just confirmed in
      // isolation.
      for (const [key, kept] of this.kept)
        if (kept.shrunk !== undefined && (kept !== shown || !same))
          this.discardShrunk(key, kept, alone?.outliving ?? source.outliving())
    }
    this.areDependent = true
    const judged = await this.rerunInIsolation(found)
    const left = judged.find(({ seed, verdict }) => verdict === 'fail' && this.kept.has(seed))
    await this.explain([...this.examples, ...(left ? [left.seed] : [])])
    return judged
  }

  /** Adds an explanation to each of these failures that lacks one. */
  private async explain(keys: readonly FailureKey[]): Promise<void> {
    for (const key of keys) {
      const kept = this.kept.get(key)
      if (kept === undefined || (kept.shrunk ?? kept).story !== undefined) continue
      this.kept.set(key, await explainFailure(kept, this.job))
      this.job.listener.onKept?.(this.kept.get(key))
    }
  }

  /** Reruns failures in isolation, and returns the summaries with the resulting verdicts. */
  private async rerunInIsolation(found: readonly RunSummary[]): Promise<readonly RunSummary[]> {
    const { source } = this.job
    const failed = found.filter((one) => one.verdict === 'fail' && !this.isTolerated(one))
    const tried = failed.slice(0, this.job.signal.aborted ? 1 : MAX_FAILURE_FILES)
    const runs = await source.runFirst(
      tried.map(({ seed }) => {
        const kept = this.kept.get(seed)
        return kept === undefined
          ? { seed, width: getTraceWidth() }
          : createRerunTask(kept.failure, getTraceWidth())
      }),
    )
    const outliving = runs.find((run) => run?.outliving.length)?.outliving ?? source.outliving()
    for (const [i, summary] of tried.entries()) this.keepFirst(summary, runs[i])
    return found.map((summary) => {
      if (summary.verdict !== 'fail' || this.isTolerated(summary)) return summary
      const alone = runs[tried.indexOf(summary)]?.summary
      // If the rerun is identical, keep the original summary, which has the causes.
      const isKept = this.causes !== undefined && alone?.verdict === 'fail' && alone.digest === summary.digest
      return isKept ? summary : afresh(summary, alone, outliving)
    })
  }

  /** Replaces a seed's stored failure with the result of its isolated rerun. */
  private keepFirst(summary: RunSummary, first: IsolatedRun | undefined): void {
    const { seed } = summary
    const kept = this.kept.get(seed)
    if (kept !== undefined && isSameFailure(kept.failure, first)) return
    if (kept?.file !== undefined) rmSync(kept.file, { force: true })
    this.kept.delete(seed)
    const recorded = first?.recorded
    if (recorded === undefined || first?.summary.verdict !== 'fail') return
    const failure = { ...recorded.failure, ...pickStrategies(summary) }
    this.kept.set(seed, {
      ...this.keepFile({ ...recorded, failure }),
      ...(kept?.unshrunk !== undefined && { unshrunk: kept.unshrunk }),
    })
  }

  /** Discards the shrunk plan, because it fails only after other runs. */
  private discardShrunk(
    key: FailureKey,
    { shrunk: _, ...whole }: SavedFailure,
    outliving: readonly Outliving[],
  ): void {
    if (whole.file !== undefined) rmSync(shrunkPath(whole.file), { force: true })
    this.kept.set(key, { ...whole, unshrunk: outlives(outliving) })
  }
}
