import type { MessagePort } from 'node:worker_threads'
import { type Mutant, type Parameters, type Plan, run, type RunResult, type Scenario } from 'seedbed'
import {
  type Failure,
  hunt,
  type Outliving,
  runAlone,
  type RunSummary,
  type ShrinkProgress,
  type Signal,
  summarize,
  tracingRunner,
} from 'seedbed/search'
import type { RunCause } from '../findings/causes-of-run.js'
import { usersModules } from '../../load/module.js'
import { loadMutant } from '../../load/mutant.js'
import { loadScenario } from '../../load/scenario.js'
import type { FileState } from '../../load/file-states.js'
import type { Reference } from '../../files/reference.js'
import type { Recorded } from '../story.js'
import {
  type LimitedShrunk,
  type ShrinkLimits,
  type ShrinkWatch,
  shrinkWithin,
} from '../shrink-within.js'
import { refused } from '../../files/bad-input.js'
import { hostsPrograms } from '../../../runs/run/programs.js'
import { type CostlyPackage, sampledIfSlow } from './costly-package.js'

/** The subject of a run, as plain data for another thread, which loads the code itself. */
export interface Subject {
  readonly reference: Reference
  readonly parameters: Parameters
  /** The name of a mutant. */
  readonly mutant?: string
  /** The name of a strategy. */
  readonly strategy: string
}

export interface SeedTask extends Subject {
  readonly seed: number
  /** The width of the terminal, for the list of events. */
  readonly width?: number
}

export interface FirstTask extends SeedTask {
  /** The plan to run. Default: the strategy makes one from the seed. */
  readonly plan?: Plan
}

export interface SeedsTask extends Subject {
  readonly seeds: readonly number[]
  /** Whether each result lists the files that its run has used, unless an earlier run of the task has. */
  readonly notesFiles?: true
  /** Whether a result may name a package that took most of its run. */
  readonly notesCostly?: true
  /** Requests the records of runs that do not pass, for a terminal of this width. Only runs with a complete trace have one. */
  readonly records?: { readonly width: number }
}

export interface NotedSummary extends RunSummary {
  readonly files?: readonly FileState[]
  readonly recorded?: Recorded
  readonly costly?: CostlyPackage
  /** The causes of a failed run of programs. */
  readonly causes?: readonly RunCause[]
}

/** A failure to be shrunk. Its parameters are those of the failure. */
export interface ShrinkTask extends Omit<Subject, 'parameters' | 'strategy'> {
  readonly failure: Omit<Failure, 'scenario'>
  readonly limits?: ShrinkLimits
}

export interface HuntTask {
  /** The name of a mutant. Together with its scenario, it is unique. */
  readonly mutant: string
  readonly reference: Reference
  readonly strategy: string
  readonly from: number
  readonly runs: number
}

/** The result of a campaign against a mutant, as plain data. */
export interface HuntOutcome {
  readonly runs: number
  readonly others: Readonly<Record<string, number>>
  readonly seed?: number
  /** The number of faults and operations in the plan that caught the mutant. */
  readonly planEvents?: number
}

/** Runs seeds one after the other. Reports each result immediately. */
export async function runSeeds(
  { seeds, notesFiles, notesCostly, records, ...subject }: SeedsTask,
  onRun: (summary: NotedSummary) => void,
  signal: Signal,
): Promise<void> {
  const { file } = subject.reference
  // The code of seedbed's own scenarios is part of its version.
  const recorder =
    notesFiles && file !== undefined
      ? new (await import('../../load/file-states.js')).FileRecorder()
      : undefined
  try {
    const { scenario, ...options } = await loaded(subject)
    const runSeed = tracingRunner(scenario, options)
    const hasPrograms = hostsPrograms(scenario.options(options.parameters))
    const samples = notesCostly && hasPrograms
    for (const seed of seeds) {
      // Let signals and timers be handled between runs. A run with synchronous handlers never yields the thread.
      await new Promise((resolve) => setImmediate(resolve))
      if (signal.aborted) return
      const runIt = (): Promise<RunResult> => runSeed(seed).catch(cannotRun(seed))
      const [result, costly] = samples ? await sampledIfSlow(runIt) : [await runIt()]
      const recorded = records && result.trace?.gaps.length === 0 && (await record(result, records.width))
      const causes =
        hasPrograms &&
        subject.reference.program === undefined &&
        result.verdict === 'fail' &&
        (await (await import('../findings/causes-in.js')).causesIn(result, scenario, options.mutant))
      onRun({
        ...summarize(result),
        ...(causes && { causes }),
        ...(recorded && { recorded }),
        ...(costly && { costly }),
        ...(recorder && { files: recorder.take([file!, ...usersModules()]) }),
      })
    }
  } finally {
    recorder?.stop()
  }
}

/** Does the same in a worker thread. Results are sent through the port. Any message from the port stops the work. */
export async function runSeedsInWorker({
  port,
  ...task
}: SeedsTask & { readonly port: MessagePort }): Promise<number> {
  const signal = { aborted: false }
  port.on('message', () => (signal.aborted = true))
  let sent = 0
  try {
    await runSeeds(
      task,
      (summary) => {
        sent++
        port.postMessage(summary)
      },
      signal,
    )
  } finally {
    port.close()
  }
  return sent
}

/** Returns the record of a run with a trace; undefined if it has passed. */
async function record(result: RunResult, width: number | undefined): Promise<Recorded | undefined> {
  // Campaigns without a failure do not load the code that describes events.
  return result.verdict === 'pass' ? undefined : (await import('../story.js')).recordOf(result, width)
}

/** Runs one seed again with a trace and returns its record. Returns undefined if it passes. */
export async function recordSeed({ seed, width, ...subject }: SeedTask): Promise<Recorded | undefined> {
  const { scenario, ...options } = await loaded(subject)
  const result = await run(scenario, { ...options, seed, trace: true, quiet: true }).catch(cannotRun(seed))
  return record(result, width)
}

/** The result of a run in a new thread. */
export interface FirstRun {
  readonly plan: Plan
  readonly summary: RunSummary
  /** Absent if it passed. */
  readonly recorded?: Recorded
  /** Variables outside the run that it changed, which affects later runs. */
  readonly outliving: readonly Outliving[]
}

/**
 * Runs seeds or plans of failures, each as if it were the first, and records the variables that they change outside of the run. It is called in a
 * new thread, and ends early if such a change cannot be undone.
 */
export async function runFirst(tasks: readonly FirstTask[]): Promise<FirstRun[]> {
  const runs: FirstRun[] = []
  for (const task of tasks) {
    const run = await runOneFirst(task)
    if (run === undefined) break
    runs.push(run)
  }
  return runs
}

async function runOneFirst({ seed, plan, width, ...subject }: FirstTask): Promise<FirstRun | undefined> {
  const { scenario, strategy, ...options } = await loaded(subject)
  const planned = plan === undefined ? { strategy } : { plan, outsideModel: true }
  const { result, outliving, alone } = await runAlone(scenario, {
    ...options,
    ...planned,
    seed,
    trace: true,
    quiet: true,
  }).catch(cannotRun(seed))
  if (!alone) return undefined
  const recorded = await record(result, width)
  return { plan: result.plan, summary: summarize(result), ...(recorded && { recorded }), outliving }
}

/** Runs one seed to find out which files it needs. It is called in a new thread. */
export async function probe({ seed, ...subject }: SeedTask): Promise<NotedSummary> {
  const summaries: NotedSummary[] = []
  await runSeeds({ ...subject, seeds: [seed], notesFiles: true }, (summary) => summaries.push(summary), {
    aborted: false,
  })
  return summaries[0]
}

/** Shrinks a failure. Returns null if the same violation does not occur any more. */
export async function shrinkFailure(
  { failure, limits = {}, ...subject }: ShrinkTask,
  watch: ShrinkWatch = {},
): Promise<LimitedShrunk | null> {
  const { parameters, seed } = failure
  const { scenario, mutant } = await loaded({ ...subject, parameters, strategy: '' })
  return shrinkWithin(failure, scenario, mutant, limits, watch).catch(cannotRun(seed))
}

/** A message from shrinking in another thread: its progress, or the smallest failure so far. */
export type ShrinkUpdate = { readonly sofar: ShrinkProgress } | { readonly smaller: LimitedShrunk }

/** Does the same in a worker thread. Progress is sent through the port. Any message from the port stops the work. */
export async function shrinkFailureInWorker({
  port,
  ...task
}: ShrinkTask & { readonly port: MessagePort }): Promise<LimitedShrunk | null> {
  const interrupt = { aborted: false }
  port.on('message', () => (interrupt.aborted = true))
  const post = (news: ShrinkUpdate): void => port.postMessage(news)
  try {
    return await shrinkFailure(task, {
      interrupt,
      onRun: ({ runs, size }) => post({ sofar: { runs, size } }),
      onSmaller: (smaller) => post({ smaller }),
    })
  } finally {
    port.close()
  }
}

/** Returns a handler that converts errors of the simulation itself to an InputError. Failures of a run are not thrown. */
export function cannotRun(seed: number): (error: unknown) => never {
  return (error) => {
    throw refused(error, `seed ${seed} cannot be run`)
  }
}

/** Runs one mutant with a range of seeds until it is caught. */
export async function huntMutant(task: HuntTask): Promise<HuntOutcome> {
  const { reference, strategy, from, runs } = task
  const { scenario, mutant } = await loaded({ reference, parameters: {}, mutant: task.mutant, strategy })
  const hunted = await hunt(scenario, mutant!, { runs, from, strategy }).catch((error: unknown) => {
    throw refused(error, `the mutant "${task.mutant}" cannot be run`)
  })
  const { caught, runs: needed, others } = hunted
  if (caught === undefined) return { runs: needed, others }
  const { faults, operations } = caught.plan
  return { runs: needed, others, seed: caught.seed, planEvents: faults.length + operations.length }
}

interface Code {
  readonly scenario: Scenario
  readonly mutant?: Mutant
}

/** The loaded code. Each thread loads it once. */
const cache = new Map<string, Promise<Code>>()

/** Loads the code of a subject. */
export async function loaded(
  subject: Subject,
): Promise<Code & { readonly parameters: Parameters; readonly strategy: string }> {
  const key = JSON.stringify([subject.reference, subject.mutant])
  let found = cache.get(key)
  if (found === undefined) cache.set(key, (found = load(subject)))
  return { ...(await found), parameters: subject.parameters, strategy: subject.strategy }
}

async function load({ reference, mutant }: Subject): Promise<Code> {
  const scenario = await loadScenario(reference, 'scenario')
  return mutant === undefined
    ? { scenario }
    : { scenario, mutant: await loadMutant(mutant, reference, '--mutant') }
}

/** Does the work of campaigns in one or more threads, or on other machines. The results do not depend on their number. */
export interface Executor {
  readonly size: number
  /** Whether other machines do the work. It then waits in a queue, for a time that no limit covers. */
  readonly remote?: true
  runSeeds(task: SeedsTask, onRun: (summary: NotedSummary) => void, signal: Signal): Promise<void>
  recordSeed(task: SeedTask): Promise<Recorded | undefined>
  shrinkFailure(task: ShrinkTask, watch: ShrinkWatch): Promise<LimitedShrunk | null>
  /** Ends its threads. It may be called several times. */
  dismiss(): Promise<void>
}

/** An executor of this machine. */
export interface LocalExecutor extends Executor {
  huntMutant(task: HuntTask): Promise<HuntOutcome>
}
