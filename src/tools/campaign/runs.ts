/** The work of a campaign on code that this thread has loaded. Tasks and results are plain data, so that other threads can request the work. */
import { type Parameters, type Plan, run, type RunResult } from 'seedbed'
import {
  type Failure,
  failureOf,
  type Outliving,
  runAlone,
  type RunSummary,
  type Signal,
  summarize,
  tracingRunner,
} from 'seedbed/search'
import { macrotask } from '../../engine/kernel/macrotask.js'
import { cannotRun } from '../files/bad-input.js'
import type { FileState } from '../load/file-states.js'
import type { Recorded } from './story.js'
import type { RunCause } from './findings.js'
import { type CostlyPackage, hooksOf } from './hooks.js'
import type { Code } from './code.js'
import { withAssignments } from './with-assignments.js'

export interface SeedsTask {
  readonly seeds: readonly number[]
  /** Whether the result of a failed run of programs has its causes. */
  readonly notesCauses?: boolean
  /** Whether a result may name a package that took most of its run. */
  readonly notesCostly?: true
  /** Requests the records of runs that do not pass, for a terminal of this width. Only runs with a complete trace have one. */
  readonly records?: { readonly width: number }
}

export interface NotedSummary extends RunSummary {
  readonly files?: readonly FileState[]
  readonly recorded?: Recorded
  readonly costly?: CostlyPackage
  readonly causes?: readonly RunCause[]
}

/** Runs seeds one after the other. Reports each result immediately. */
export async function runSeeds(
  { scenario, ...options }: Code,
  { seeds, notesCauses, notesCostly, records }: SeedsTask,
  onRun: (summary: NotedSummary) => void,
  signal: Signal,
): Promise<void> {
  const runSeed = tracingRunner(scenario, options)
  const programs = hooksOf({ scenario, ...options })
  for (const seed of seeds) {
    // Let signals and timers be handled between runs. A run with synchronous handlers never yields the thread.
    await macrotask()
    if (signal.aborted) return
    const runIt = (): Promise<RunResult> => runSeed(seed).catch(cannotRun(seed))
    const [result, costly] = notesCostly && programs ? await programs.sampledIfSlow(runIt) : [await runIt()]
    const recorded = records && result.trace?.gaps.length === 0 && (await record(result, records.width))
    const causes =
      notesCauses && result.verdict === 'fail' && (await programs?.causesIn(result, scenario, options.mutant))
    onRun({
      ...summarize(result),
      ...(causes && { causes }),
      ...(recorded && { recorded }),
      ...(costly && { costly }),
    })
  }
}

/** Returns the record of a run with a trace; undefined if it has passed. */
export async function record(result: RunResult, width?: number): Promise<Recorded | undefined> {
  // Campaigns without a failure do not load the code that describes events.
  return result.verdict === 'pass' ? undefined : (await import('./story.js')).recordOf(result, width)
}

/** Returns the record of a run without its story, which costs far more. The run needs only its events. */
export function unexplained(result: RunResult): Recorded {
  return { failure: failureOf(result, result.scenario), silenced: result.silenced === true }
}

/** Runs one seed again and returns its record. Returns undefined if it passes. @param explains - whether the record has a story */
export async function recordSeed(
  { scenario, ...options }: Code,
  seed: number,
  explains: boolean,
): Promise<Recorded | undefined> {
  if (explains) {
    const traced = await run(scenario, { ...options, seed, trace: true, quiet: true }).catch(cannotRun(seed))
    return record(await withAssignments({ scenario, mutant: options.mutant }, traced))
  }
  const result = await tracingRunner(scenario, options, true)(seed).catch(cannotRun(seed))
  return result.verdict === 'pass' ? undefined : unexplained(result)
}

type Known = Pick<Failure, 'digest' | 'violation'>

export interface FirstTask {
  readonly seed: number
  /** Default: those of the campaign. */
  readonly parameters?: Parameters
  /** Default: the strategy makes one from the seed. */
  readonly plan?: Plan
  /** The failure that the caller has recorded. The same run needs no second record. */
  readonly known?: Known
  /** The width of the terminal, for the list of events. Without it, the run gets neither a trace nor a record. */
  readonly width?: number | undefined
}

/** The result of a run that no earlier run has affected. */
export interface FirstRun {
  readonly plan: Plan
  readonly summary: RunSummary
  /** Absent if it passed, or is the known failure. */
  readonly recorded?: Recorded
  /** Variables outside the run that it changed, which affects later runs. */
  readonly outliving: readonly Outliving[]
  /** False if some changes of earlier runs could not be undone. */
  readonly alone: boolean
}

/** Runs a seed or a plan as if it were the first run. */
export async function runAsFirst(
  { scenario, strategy, ...options }: Code,
  { plan, width, known, ...task }: FirstTask,
  runOne: typeof runAlone = runAlone,
): Promise<FirstRun> {
  const planned = plan === undefined ? { strategy } : { plan, outsideModel: true }
  const all = { ...options, ...planned, ...task, trace: width !== undefined, quiet: true }
  const { result, outliving, alone } = await runOne(scenario, all).catch(cannotRun(task.seed))
  const first = { plan: result.plan, summary: summarize(result), outliving, alone }
  if (width === undefined || (known && isSame(known, first))) return first
  return { ...first, recorded: await record(result, width) }
}

/** Returns the task that repeats a failure. @param width - requests the record of a run that differs */
export function again(failure: Omit<Failure, 'scenario'>, width?: number): FirstTask {
  const { seed, parameters, plan, digest, violation } = failure
  return { seed, parameters, plan, known: { digest, violation }, width }
}

/** Returns whether a first run is the same failure that was found after other runs. */
export function isSame({ digest, violation }: Known, first: FirstRun | undefined): boolean {
  return (
    first?.summary.digest === digest &&
    first.summary.violations.some(({ check }) => check === violation.check)
  )
}
