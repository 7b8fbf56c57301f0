import { rmSync } from 'node:fs'
import {
  afresh,
  FailureKinds,
  outlives,
  type Failure,
  type Outliving,
  type RunSummary,
  type ShrinkProgress,
  type Signal,
} from 'seedbed/search'
import type { Cause } from '../causes/find-causes.js'
import { keepFailure, keepShrunk, type KeptShrunk, notYetShrunk, shrunkPath } from '../files/failure-files.js'
import type { Progress } from '../output/progress.js'
import { count } from '../output/table.js'
import { type LimitedShrunk, timeToShrink } from '../shrink/shrink-within.js'
import type { Crew, FirstRun } from '../threads/tasks.js'
import { again, isSame, runFirstOf } from '../threads/pool.js'
import type { Job } from './prepare.js'

/** The number of failures that get a file. After them, only the first failure of each kind does. */
export const MOST_FILES = 20
/** The number of kinds whose first failure is stored and shrunk. */
export const MOST_KINDS = 20
/** The most runs that are repeated to find causes. */
const MOST_REPEATED = { fail: 3_000, pass: 1_000, undecided: 0 }

/** A failure, and its file if it could be written. */
export interface Kept {
  readonly failure: Failure
  readonly file?: string | undefined
  /** The shrunk failure. Only the first failure of each kind is shrunk, and only if this was requested. */
  readonly shrunk?: KeptShrunk
  /** The reason why the result of shrinking was discarded. */
  readonly unshrunk?: string
  /** The events that led to the violation, one per line. */
  readonly story?: readonly string[]
}

/** Callbacks for news about the failures of a running campaign. */
interface Listener {
  /** A run has failed. Its file is written later. */
  readonly onFound: (found: Pick<Failure, 'scenario' | 'seed' | 'violation'>) => void
  /** There is new information about a stored failure. */
  readonly onKept: () => void
  readonly onShrinking: (sofar: ShrinkProgress) => void
}

/**
 * Runs each seed that did not pass again with a trace, and writes it to a file. It waits until all lower seeds have finished. So the
 * seeds that get a file do not depend on the order in which runs finish.
 */
export class FoundFailures {
  /** The stored failures by seed. */
  readonly kept = new Map<number, Kept>()
  /** The likely causes of the first failures, once `findCauses` has found them. */
  causes: readonly Cause[] | undefined
  /** The first runs with each verdict. */
  private readonly sample: Record<RunSummary['verdict'], RunSummary[]> = { fail: [], pass: [], undecided: [] }
  /** The seeds that are stored and shrunk for a kind or a cause. */
  private readonly examples = new Set<number>()
  private readonly ended = new Map<number, RunSummary>()
  private readonly working: Promise<unknown>[] = []
  /** The time from the start of this thread to the end of the first run, ms. */
  private untilFirstRun = 0
  /** The first seed that failed. Its failure is shown in full. */
  private first: number | undefined
  private readonly kinds = new FailureKinds()
  /** Resolves when the failures that are due so far have been shrunk. */
  private shrinking: Promise<unknown> = Promise.resolve()
  /** The time at which all runs had ended, ms. */
  private allRun = Infinity
  /** How many failures were reported before the end of the campaign. */
  private reported = 0

  /**
   * @param next - the first seed of the campaign
   * @param signal - ends shrinking with the smallest plan so far when it is aborted
   */
  constructor(
    private readonly job: Job,
    private readonly crew: Crew,
    private next: number,
    private readonly signal: Signal,
    private readonly listener: Listener,
  ) {}

  look(summary: RunSummary): void {
    this.untilFirstRun ||= performance.now()
    this.report(summary)
    this.ended.set(summary.seed, summary)
    for (let due = this.ended.get(this.next); due !== undefined; due = this.ended.get(++this.next))
      this.due(due)
  }

  /** Reports a failure as soon as its run has ended: its file may have to wait for other runs. */
  private report({ verdict, seed, violations }: RunSummary): void {
    if (verdict !== 'fail' || this.reported === MOST_FILES) return
    this.reported++
    this.listener.onFound({ scenario: this.job.scenario.name, seed, violation: violations[0] })
  }

  /** Resolves when all failures found so far are on disk. Does not wait for unfinished seeds. */
  private async settled(): Promise<void> {
    for (const summary of [...this.ended.values()].sort((a, b) => a.seed - b.seed)) this.due(summary)
    await Promise.all(this.working)
  }

  private due(summary: RunSummary): void {
    this.ended.delete(summary.seed)
    const alike = this.sample[summary.verdict]
    if (alike.length < MOST_REPEATED[summary.verdict]) alike.push(summary)
    if (summary.verdict === 'pass' || (this.job.bail && this.working.length > 0)) return
    const failed = summary.verdict === 'fail'
    const isNewKind = failed && this.kinds.add(summary) && this.kinds.all.length <= MOST_KINDS
    if (!isNewKind && this.working.length >= MOST_FILES) return
    if (failed) this.first ??= summary.seed
    this.store(summary, isNewKind)
  }

  /** Groups the failures by their likely causes, and stores an example of each. Call it after all runs have ended. */
  async findCauses(processes: number, progress: Progress): Promise<void> {
    await this.settled()
    const { fail, pass } = this.sample
    if (fail.length === 0) return
    const { findCauses } = await import('../causes/find-causes.js')
    const runs = [...fail, ...pass].sort((a, b) => a.seed - b.seed)
    const onProgress = (done: number, all: number): void =>
      progress.show(() => `looking for causes: ${count(done)} of ${count(all)} runs repeated`)
    const sample = { subject: this.job.subject, runs }
    this.causes = await findCauses([sample], { processes, signal: this.signal, onProgress })
    for (const { failures } of this.causes?.slice(0, MOST_KINDS) ?? [])
      if (!failures.some(({ seed }) => this.examples.has(seed))) this.store(failures[0], true)
  }

  private store(summary: RunSummary, isExample: boolean): void {
    if (isExample) this.examples.add(summary.seed)
    const kept = this.keep(summary)
    const keeping = isExample && this.job.shrink ? this.shrinkInTurn(kept) : kept
    // `settled` awaits this promise. Until then, this prevents an unhandled rejection.
    keeping.catch(() => undefined)
    this.working.push(keeping)
  }

  private async keep({ seed }: RunSummary): Promise<Kept | undefined> {
    const recorded = await this.crew.recordSeed({ ...this.job.subject, seed })
    if (recorded === undefined) return undefined
    const kept = this.keepFile(recorded)
    this.kept.set(seed, kept)
    this.listener.onKept()
    return kept
  }

  /** Shrinks a failure. On this machine it waits for those before it, so that the first failure has all the time that it needs. */
  private shrinkInTurn(keeping: Promise<Kept | undefined>): Promise<unknown> {
    const turn = this.crew.remote ? undefined : this.shrinking
    this.shrinking = Promise.all([keeping, turn]).then(([kept]) => kept && this.shrink(kept))
    return this.shrinking
  }

  private async shrink(kept: Kept): Promise<void> {
    const { shrinkFor, subject } = this.job
    const { reference, mutant } = subject
    const { failure, file } = kept
    const { seed } = failure
    const isFirst = seed === this.first
    const keepSmall = (shrunk: LimitedShrunk): void => {
      this.kept.set(seed, { ...kept, shrunk: keepShrunk(shrunk, kept, reference) })
      this.listener.onKept()
    }
    // On this machine, all kinds share the time limit once the runs have ended.
    const used = isFirst ? 0 : Math.max(0, performance.now() - this.allRun)
    const time = this.crew.remote ? shrinkFor : timeToShrink(shrinkFor, this.untilFirstRun) - used
    if (!isFirst && (time <= 0 || this.signal.aborted)) return
    const task = { reference, failure, time, ...(mutant !== undefined && { mutant }) }
    keepSmall(notYetShrunk(failure))
    if (this.signal.aborted) return
    const watch = { interrupt: this.signal, onRun: this.listener.onShrinking, onSmaller: keepSmall }
    const shrunk = await this.crew.shrinkFailure(task, watch)
    if (shrunk !== null) return keepSmall(shrunk)
    this.kept.set(seed, kept)
    if (file !== undefined) rmSync(shrunkPath(file), { force: true })
  }

  private keepFile(recorded: Omit<Failure, 'scenario'>): Kept {
    const { subject, scenario, out } = this.job
    const failure: Failure = { ...recorded, scenario: scenario.name }
    return { failure, file: keepFailure(failure, subject.reference, out) }
  }

  /**
   * Returns the runs that also fail without the runs before them. The failure that is shown in full runs in a new thread, like a replay. If
   * the result differs, or the run changes variables outside of it, each failure is judged by its result in a separate thread.
   *
   * @param found - all runs that did not pass, sorted by seed
   */
  async confirmed(found: readonly RunSummary[]): Promise<readonly RunSummary[]> {
    this.allRun = performance.now()
    await this.settled()
    if (this.first === undefined) return found
    // Stop the idle threads first, so that their memory is free for the new one.
    await this.crew.dismiss()
    const shown = this.kept.get(this.first)
    const { subject } = this.job
    if (shown !== undefined) {
      const failure = shown.shrunk?.failure ?? shown.failure
      const [alone] = await runFirstOf([again(failure, subject)])
      const same = isSame(failure, alone)
      if (same && alone.outliving.length === 0) return found
      // Other small plans may depend on earlier runs too.
      for (const kept of this.kept.values())
        if (kept.shrunk !== undefined && (kept !== shown || !same)) this.keepWhole(kept, alone.outliving)
    }
    // Runs that depend on each other cannot be compared.
    this.causes = undefined
    const failed = found.filter(({ verdict }) => verdict === 'fail')
    const tried = failed.slice(0, this.signal.aborted ? 1 : MOST_FILES)
    const runs = await runFirstOf(
      tried.map(({ seed }) => {
        const kept = this.kept.get(seed)
        return kept === undefined ? { ...subject, seed } : again(kept.failure, subject)
      }),
    )
    const outliving = runs.find((run) => run.outliving.length > 0)?.outliving ?? []
    for (const [i, summary] of tried.entries()) this.keepFirst(summary, runs[i])
    return found.map((summary) =>
      summary.verdict === 'fail'
        ? afresh(summary, runs[tried.indexOf(summary)]?.summary, outliving)
        : summary,
    )
  }

  /** Replaces the failure of a seed by its result in a new thread. */
  private keepFirst({ seed, strategy }: RunSummary, first: FirstRun): void {
    const kept = this.kept.get(seed)
    if (kept !== undefined && isSame(kept.failure, first)) return
    if (kept?.file !== undefined) rmSync(kept.file, { force: true })
    this.kept.delete(seed)
    if (first.failure === undefined || first.summary.verdict !== 'fail') return
    const failure = { ...first.failure, ...(strategy !== undefined && { strategy }) }
    this.kept.set(seed, {
      ...this.keepFile(failure),
      ...(kept?.unshrunk !== undefined && { unshrunk: kept.unshrunk }),
    })
  }

  /** Discards the shrunk plan, because it fails only after other runs. */
  private keepWhole({ failure, file }: Kept, outliving: readonly Outliving[]): void {
    if (file !== undefined) rmSync(shrunkPath(file), { force: true })
    this.kept.set(failure.seed, { failure, file, unshrunk: outlives(outliving) })
  }
}
