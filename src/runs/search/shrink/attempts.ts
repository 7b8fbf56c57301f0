import { configure, type Mutant, type Parameters, type Scenario } from '../../scenario/index.js'
import type { Violation } from '../../../checks/check/index.js'
import type { RunResult } from '../../run/index.js'
import type { RunSite } from '../../run/fair-phase.js'
import { workOf } from '../../run/work.js'
import { keyOf, sizeOf } from './candidate-key.js'
import {
  type Attempt,
  type Candidate,
  type Detail,
  type Findings,
  CandidateRunner,
} from './candidate-runner.js'
import { type KeyedAttempt, type Others, OtherThreads } from './other-threads.js'
import { isError, sameViolation, stillFails } from './same-violation.js'
import { lazily } from './upcoming.js'
import { hostingOf } from '../../run/hosting.js'

/** The violation that an attempt must reproduce, and the limits for all attempts. */
interface AttemptsOptions {
  readonly scenario: Scenario
  readonly mutant?: Mutant | undefined
  readonly violation: Violation
  /** The largest number of runs. */
  readonly most: number
  /** The maximum work of all runs together; see `workOf`. */
  readonly work: number
  /** Whether the budget may be extended if the plan stays large. */
  readonly isRenewable: boolean
  /** The parameters of the failure. */
  readonly parameters: Parameters
  /** Called after each run. */
  readonly onRun: () => void | Promise<void> | undefined
  readonly signal?: { readonly aborted: boolean } | undefined
  readonly others?: Others | undefined
}

/** The violation of a run, and its history. */
interface Failed extends Pick<RunResult, 'history'> {
  readonly violation: Violation
}

/** The work charged per fault in a run with replayed random numbers. It matters only for plans with many faults. */
const WORK_OF_FAULT = 4
/** The work charged for an invalid candidate in a run with replayed random numbers. */
const WORK_OF_MISFIT = 100

/** Decides whether a candidate fails with the same violation. */
export class Attempts {
  runs = 0
  /** The number of candidates that were not tried because the budget was used up. */
  refused = 0
  /** Whether the signal ended the work before everything had been tried. */
  stopped = false
  /**
   * Whether a candidate first runs with only the violated check, and with all checks only if that run fails. A run with one check
   * is much faster, but misses failures that occur only in a recovery phase that another check requests.
   */
  screening = false
  /** Whether a run may take seconds, as those of programs do. */
  readonly isCostly: boolean
  private readonly isIsolated: boolean
  /** The latest runs of programs that failed, with their traces, by the key of their candidate. */
  private readonly traces = new Map<string, RunResult>()
  private readonly whole: CandidateRunner
  private readonly screen: CandidateRunner
  /** The protocol without the mutant's mistake. If it passes the original plan, it must also pass each smaller plan. */
  private correct: CandidateRunner | null
  private threads: OtherThreads | undefined
  private detail: Detail = 'full'
  private isSame: (violation: Violation) => boolean
  /** The sizes of all candidates that were run. */
  private readonly sizes = new Set<string>()
  /** The work of all runs; see `workOf`. */
  work = 0
  /** The work of the latest run that had the violation. */
  workOfFailure = 0
  /** The runs and the work that had been done when the budget was renewed, and the factor for its size. */
  private renewal = { runs: 0, work: 0, factor: 1 }
  /** The share of the budget that may currently be spent. */
  private limit = 1
  private isAllGranted = true

  constructor(private readonly options: AttemptsOptions) {
    const { scenario, violation, mutant, parameters } = options
    const parts = scenario.options(configure(scenario, parameters))
    this.isCostly = hostingOf(parts).isCostly
    this.isIsolated = hostingOf(parts).isIsolated
    this.isSame = stillFails(violation)
    this.whole = new CandidateRunner(scenario, mutant)
    this.screen = new CandidateRunner(scenario, mutant, violation.check)
    this.correct = mutant === undefined ? null : new CandidateRunner(scenario, undefined)
    this.use('full')
  }

  private use(detail: Detail): void {
    const { others } = this.options
    this.detail = detail
    // Programs get few runs, of which many fail. Most runs of other threads would be wasted.
    this.threads = others === undefined || this.isCostly ? undefined : new OtherThreads(others, detail)
  }

  /** Whether candidates run in the fast `lean` mode, whose result must be confirmed by a full run. */
  get isLean(): boolean {
    return this.detail === 'lean'
  }

  /** Switches to full runs for all later candidates, and discards the cached results of `lean` runs. */
  endLeanRuns(): void {
    if (!this.isLean) return
    this.use('full')
    for (const judge of [this.whole, this.screen, this.correct]) judge?.known.clear()
  }

  /** Limits the next passes to this share of the remaining budget. The rest is for later passes. */
  grant(share: number): void {
    const { spent } = this
    this.limit = spent + share * Math.max(0, 1 - spent)
    this.isAllGranted = share === 1
  }

  /** Begins a new budget, which is this many times the first one. It does nothing if the user has limited the runs. */
  renew(factor: number): void {
    if (this.options.isRenewable) this.renewal = { runs: this.runs, work: this.work, factor }
    this.grant(1)
  }

  /** Whether the current limit leaves some budget. */
  get left(): boolean {
    return this.spent < this.limit && !this.aborted
  }

  /** The share of the budget that has been spent. */
  private get spent(): number {
    const { most, work } = this.options
    const { renewal } = this
    return Math.max((this.runs - renewal.runs) / most, (this.work - renewal.work) / work) / renewal.factor
  }

  get aborted(): boolean {
    return this.options.signal?.aborted === true
  }

  /**
   * Returns whether all candidates are skipped, because the granted share of the budget is spent. Looking up earlier results would cost more
   * than it saves. Once the whole budget is granted, earlier results are still used: they decide whether the plan is minimal.
   */
  refusesAll(): boolean {
    if (!this.aborted && (this.left || this.isAllGranted)) return false
    this.refuse()
    return true
  }

  /** Counts a candidate that is not tried. */
  refuse(): void {
    this.stopped ||= this.aborted
    this.refused++
  }

  /** Returns whether to skip a candidate because the budget is spent and no cached candidate has its size. This is faster than computing its cache key. */
  refuses(candidate: Candidate): boolean {
    if (this.refusesAll()) return true
    if (this.left || this.sizes.has(sizeOf(candidate))) return false
    this.refused++
    return true
  }

  /** Runs the original failure, to which all candidates are compared. Returns null if the violation does not occur. */
  async begin(candidate: Candidate): Promise<Violation | null> {
    const key = keyOf(candidate)
    const found = await this.judged(this.whole, candidate, key)
    if (!found) return null
    if (this.correct !== null && (await this.judged(this.correct, candidate, key)) !== null)
      this.correct = null
    this.isSame = sameViolation(found, candidate.plan.operations)
    // `lean` runs have no stack traces, which are needed to distinguish two errors, and which hosted programs read.
    const hasPlace = isError(found) || found.place !== undefined
    if (hasPlace || this.isIsolated || this.aborted) return found
    const lean = (await this.whole.run({ candidate }, 'lean')).violations.find(this.isSame)
    if (lean !== undefined && lean.at === found.at) this.use('lean')
    return found
  }

  /** Returns whether a candidate has the violation in a full run with all checks. The budget does not limit this. */
  async failsInFull(candidate: Candidate): Promise<boolean> {
    const known = this.isLean ? undefined : this.whole.known.get(keyOf(candidate))
    if (known !== undefined) return known !== null
    return (await this.whole.runIfValid({ candidate }, 'full'))?.violations.some(this.isSame) === true
  }

  /** Returns the run's violation that matches the original failure, if any. */
  sameIn({ violations }: Findings): Violation | undefined {
    return violations.find(this.isSame)
  }

  /**
   * Runs a candidate, and returns its violation if that matches the original failure; otherwise null.
   *
   * @param upcoming - the candidates that come next if the result is null
   */
  async violationOf(candidate: Candidate, upcoming: Iterable<Candidate>): Promise<Violation | null> {
    const key = keyOf(candidate)
    if (this.whole.known.get(key) === null) return null
    if (this.screening && !(await this.judged(this.screen, candidate, key, upcoming))) return null
    const violation = await this.judged(this.whole, candidate, key, this.screening ? [] : upcoming)
    if (!violation) return null
    const isBug = this.correct === null || (await this.judged(this.correct, candidate, key)) === null
    return isBug ? violation : null
  }

  /**
   * Runs a candidate with replayed random numbers. Returns null unless it has the same violation. The result is not cached.
   *
   * @param isTimed - whether the violation is expected before the faults end, so that the violated check alone can screen the candidate
   */
  async steered(attempt: Attempt, isTimed: boolean): Promise<Failed | null> {
    const failed = async (judge: CandidateRunner): Promise<Judged | null> => {
      if (!this.left) return null
      const judged = await this.runHere(judge, attempt)
      this.runs++
      this.work += (judged.work ?? WORK_OF_MISFIT) + WORK_OF_FAULT * attempt.candidate.plan.faults.length
      await this.options.onRun()
      return judged.violation && judged
    }
    if ((isTimed || this.screening) && (await failed(this.screen)) === null) return null
    // The run with all checks comes last, because the caller keeps the random numbers of the last run.
    if (this.correct !== null && (await failed(this.correct)) !== null) return null
    const last = await failed(this.whole)
    return last && { violation: last.violation!, history: last.result!.history }
  }

  /** Returns the run of a failing candidate with its trace. It is repeated only if the attempt kept no trace. */
  async traced(candidate: Candidate, detail: 'events' | 'trace'): Promise<RunResult> {
    // Only a whole trace finds the lines at which programs wait.
    return (
      this.traces.get(keyOf(candidate)) ?? this.whole.run({ candidate }, this.isIsolated ? 'trace' : detail)
    )
  }

  /** Reruns a failing candidate to record its events. Also returns, for each fault, whether it had no effect. */
  async observed(candidate: Candidate): Promise<{ result: RunResult; untouched: readonly boolean[] }> {
    let site: RunSite | undefined
    const result = await this.whole.run({ candidate }, 'events', (one) => (site = one))
    return { result, untouched: site!.injector.untouched() }
  }

  /** Repeats the run of a failing candidate, to record its random numbers. */
  recorded(attempt: Attempt): Promise<RunResult> {
    return this.whole.run(attempt, this.detail)
  }

  /** Turns on screening if it saves work and the current failure also fails with the single check. */
  async screenIfUseful(candidate: Candidate): Promise<void> {
    const { scenario, violation } = this.options
    const { checks } = scenario.options(configure(scenario, candidate.parameters))
    this.screening = false
    if (this.isCostly || checks.every(({ name }) => name === violation.check)) return
    this.screening = Boolean(await this.judged(this.screen, candidate, keyOf(candidate)))
  }

  /** Returns a candidate's violation, null if it has none, and undefined if the budget is spent. */
  private async judged(
    judge: CandidateRunner,
    candidate: Candidate,
    key: string,
    upcoming: Iterable<Candidate> = [],
  ): Promise<Violation | null | undefined> {
    const known = judge.known.get(key)
    if (known !== undefined) return known
    // The original failure is always run.
    if (this.runs > 0 && !this.left) {
      this.refuse()
      return undefined
    }
    const unknown = lazily(upcoming, (next) => {
      const attempt = { candidate: next, key: keyOf(next) }
      return judge.known.has(attempt.key) ? undefined : attempt
    })
    const { violation, result, work = 0 } = await this.outcome(judge, { candidate, key }, unknown)
    judge.known.set(key, violation)
    this.sizes.add(sizeOf(candidate))
    this.runs++
    this.work += work
    if (violation !== null && judge === this.whole) this.workOfFailure = work
    if (violation !== null && result?.trace) this.traces.set(key, result)
    if (this.traces.size > KEPT_TRACES) this.traces.delete(this.traces.keys().next().value!)
    await this.options.onRun()
    return violation
  }

  /** Runs an attempt, unless another thread has done so. A failure with all checks is repeated here, because its details are needed. */
  private async outcome(
    judge: CandidateRunner,
    attempt: KeyedAttempt,
    upcoming: Iterable<KeyedAttempt>,
  ): Promise<Judged> {
    const answer = await this.threads?.answerOrSend(judge, attempt.key, upcoming)
    if (answer) {
      const violation = this.violationIn(answer, judge)
      if (violation === null || judge === this.screen) return { violation, work: answer.work }
    }
    return this.runHere(judge, attempt)
  }

  private async runHere(judge: CandidateRunner, attempt: Attempt): Promise<Judged> {
    const detail = this.isCostly && judge === this.whole ? 'trace' : this.detail
    // The original plan must fit the scenario.
    const result = await (this.runs === 0 ? judge.run(attempt, detail) : judge.runIfValid(attempt, detail))
    if (result === undefined) return { violation: null }
    return { violation: this.violationIn(result, judge), result, work: workOf(result, this.isCostly) }
  }

  /** Returns the violation that matches the original failure. For the protocol without the mutant, any result other than a pass counts. */
  private violationIn(findings: Findings, judge: CandidateRunner): Violation | null {
    const { violations, undecided } = findings
    if (!judge.allows(findings)) return null
    if (judge !== this.correct) return violations.find(this.isSame) ?? null
    return violations[0] ?? (undecided.length > 0 ? { check: 'undecided', message: undecided[0] } : null)
  }
}

interface Judged {
  readonly violation: Violation | null
  /** Absent if the candidate does not fit the scenario. */
  readonly work?: number
  /** Present if this thread has made the run. */
  readonly result?: RunResult
}

/** The number of traces to keep. The smallest failure is nearly always among the latest ones. */
const KEPT_TRACES = 3
