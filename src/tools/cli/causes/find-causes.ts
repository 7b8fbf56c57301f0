import { setTimeout } from 'node:timers/promises'
import { groupFailures, type RunSummary, type Signal } from 'seedbed/search'
import { Tinypool } from 'tinypool'
import { InputError } from '../../../engine/input/index.js'
import { builtFile } from '../../system/own-package.js'
import type { Subject } from '../../load/subject.js'
import { type Branch, listDistinctBranches } from './branches.js'
import type { BranchCoverage, CoverageTask } from './coverage.js'
import { groupByCause } from './group-by-cause.js'
import { conditionFlags } from '../../system/conditions.js'

/** Failures that probably have the same cause. */
export interface Cause {
  /** The code that the failing runs have in common. If none stands out, it is absent and the failures are grouped by kind. */
  readonly suspect?: {
    readonly place: string
    /** The share of the passing runs that execute it too. Absent if no run has passed. */
    readonly ofPassing?: number
  }
  /** Sorted by seed. */
  readonly failures: readonly RunSummary[]
}

/** The failed and passed runs of one scenario configuration. */
export interface RunSample {
  readonly subject: Subject
  readonly runs: readonly RunSummary[]
}

export interface FindCausesOptions {
  readonly processes: number
  readonly signal: Signal
  readonly onProgress?: (done: number, all: number) => void
}

/** The number of runs of one process. It is fixed, because the code that a run executes can depend on the caches of the runs before it. */
const RUNS_PER_PROCESS = 100
/** A branch is not a suspect if more than this share of the passing runs executes it too. */
const MAX_PASSING_SHARE = 0.75
const ABORT_POLL_MS = 100

/**
 * Repeats runs to see which code they execute, and groups the failures by it.
 *
 * @returns the causes, the most frequent first; undefined if the signal has ended the work
 * @throws InputError when a seed cannot be run
 */
export async function findCauses(
  samples: readonly RunSample[],
  examination: FindCausesOptions,
): Promise<Cause[] | undefined> {
  const coverage = await recordCoverageInChildProcesses(samples.flatMap(splitIntoBatches), examination)
  if (coverage === undefined) return undefined
  const runs = samples.flatMap((sample) => sample.runs)
  const passed = runs.flatMap(({ verdict }, i) => (verdict === 'pass' ? [i] : []))
  const kinds = groupFailures(runs.map((run, i) => ({ ...run, seed: i }))).map(({ seeds }) => seeds)
  const passing = ({ ran }: Branch): number => passed.filter((i) => ran[i]).length
  const branches = listDistinctBranches(coverage).filter(
    (branch) => passing(branch) <= MAX_PASSING_SHARE * passed.length,
  )
  const causes = groupByCause(kinds, branches, runs.length).map((group): Cause => {
    const failures = group.runs.map((i) => runs[i]).sort((one, other) => one.seed - other.seed)
    if (group.suspect === undefined) return { failures }
    const { place } = group.suspect
    const ofPassing = passing(group.suspect) / passed.length
    return { suspect: { place, ...(passed.length > 0 && { ofPassing }) }, failures }
  })
  return causes.sort((one, other) => other.failures.length - one.failures.length)
}

function splitIntoBatches({ subject, runs }: RunSample): CoverageTask[] {
  const all = runs.map(({ seed, violations }) => ({ seed, until: violations.at(0)?.at }))
  return Array.from({ length: Math.ceil(all.length / RUNS_PER_PROCESS) }, (_, i) => ({
    ...subject,
    runs: all.slice(i * RUNS_PER_PROCESS, (i + 1) * RUNS_PER_PROCESS),
  }))
}

async function recordCoverageInChildProcesses(
  tasks: readonly CoverageTask[],
  { processes, signal, onProgress }: FindCausesOptions,
): Promise<BranchCoverage[] | undefined> {
  const pool = new Tinypool({
    filename: builtFile('cli/worker.js'),
    runtime: 'child_process',
    execArgv: ['--max-opt=1', ...conditionFlags()],
    isolateWorkers: true,
    minThreads: 0,
    maxThreads: processes,
  })
  const all = tasks.reduce((sum, { runs }) => sum + runs.length, 0)
  let done = 0
  const work = Promise.all(
    tasks.map(async (task) => {
      const coverage = (await pool.run(task, { name: 'recordCoverage' })) as BranchCoverage
      done += task.runs.length
      return coverage
    }),
  )
  try {
    while (!signal.aborted) {
      onProgress?.(done, all)
      const coverage = await Promise.race([work, setTimeout(ABORT_POLL_MS)])
      if (coverage !== undefined) return coverage
    }
    return undefined
  } catch (error) {
    // Ctrl-C in a terminal also ends the processes.
    await setTimeout(ABORT_POLL_MS)
    if (signal.aborted) return undefined
    throw new InputError('--causes', (error as Error).message)
  } finally {
    work.catch(() => undefined)
    await pool.destroy()
  }
}
