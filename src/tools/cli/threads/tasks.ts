/** The tasks of `mutants`, `go test` and the workers of a queue. Each loads its scenario. */
import { hunt, type ShrinkProgress, type Signal } from 'seedbed/search'
import type { ShrinkTask } from '../../campaign/executor.js'
import { type AnnotatedRunSummary, recordSeed, runSeeds, type SeedsTask } from '../../campaign/runs.js'
import { type LimitedShrinkResult, shrinkWithinLimits } from '../../campaign/shrink-within.js'
import type { FailureRecord } from '../../campaign/failure-record.js'
import { cannotRun, refused } from '../../files/bad-input.js'
import type { Reference } from '../../files/reference.js'
import { FileRecorder } from '../../load/file-states.js'
import { usersModules } from '../../load/module.js'
import { loaded, type Subject } from '../../load/subject.js'

/** Runs seeds. Each result lists the files that its run has used, unless an earlier run of the task has. */
export async function seedsWithFiles(
  task: Subject & SeedsTask,
  onRun: (summary: AnnotatedRunSummary) => void,
  signal: Signal,
): Promise<void> {
  const { file } = task.reference
  // Built-in scenarios need no file list, because the seedbed version identifies their code.
  const recorder = file === undefined ? undefined : new FileRecorder()
  const ran = (summary: AnnotatedRunSummary): void =>
    onRun({ ...summary, ...(recorder && { files: recorder.take([file!, ...usersModules()]) }) })
  try {
    await runSeeds(await loaded(task), { ...task, notesCauses: true }, ran, signal)
  } finally {
    recorder?.stop()
  }
}

export async function record(task: Subject & { readonly seed: number }): Promise<FailureRecord | undefined> {
  return recordSeed(await loaded(task), task.seed, true)
}

/** Shrinks a failure. Returns null if the same violation does not occur any more. */
export async function shrink(
  { failure, limits = {}, ...subject }: ShrinkTask & Pick<Subject, 'reference' | 'mutant'>,
  onProgress: (progress: ShrinkProgress) => void,
  interrupt: Signal,
): Promise<LimitedShrinkResult | null> {
  const { scenario, mutant } = await loaded({ ...subject, parameters: failure.parameters, strategy: '' })
  const onRun = ({ runs, size }: ShrinkProgress): void => onProgress({ runs, size })
  return shrinkWithinLimits(failure, scenario, mutant, limits, { interrupt, onRun }).catch(
    cannotRun(failure.seed),
  )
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
