import { isAbsolute } from 'node:path'
import { InputError } from '../../../engine/input/index.js'
import { buildName } from '../../system/own-package.js'
import type { AnnotatedRunSummary } from '../../campaign/runs.js'
import { parseReference, writeReference } from '../../files/reference.js'
import {
  difference,
  type FileState,
  hashOf,
  keyOf,
  relativePath,
  localState,
} from '../../load/file-states.js'
import type { Subject } from '../../load/subject.js'
import { startThreads } from '../threads/pool.js'
import { concealRecord, revealRecord } from '../../../runs/secrets/references.js'

/** A run that each worker must repeat with the same files and the same result. */
export interface ReferenceRun {
  readonly seed: number
  /** The digest of the run. It reveals differences outside the files, such as environment variables. */
  readonly digest: string
  readonly files: readonly FileState[]
  /** The installed programs that nodes use, such as PostgreSQL. */
  readonly software: string
}

/** A campaign in a queue: its scenario and seeds, and the code and versions that each worker must have. */
export interface QueuedCampaign extends Omit<Subject, 'reference'> {
  /** A hash of everything that determines the results, so that the same command finds its campaign again. */
  readonly id: string
  /** A name, or a path that is relative to the working directory. */
  readonly scenario: string
  readonly from: number
  readonly seeds: number
  readonly node: string
  /** The version of seedbed, and a hash of its code. */
  readonly seedbed: string
  /** The first seed, and each seed for which a worker has used other files. */
  readonly samples: readonly ReferenceRun[]
}

/** Describes a campaign with the code in the working directory. @throws InputError when its first seed cannot be run */
export async function createQueuedCampaign(
  subject: Subject,
  from: number,
  seeds: number,
): Promise<QueuedCampaign> {
  const { reference, ...settings } = subject
  if (reference.file !== undefined && !isInWorkingDirectory(reference.file))
    throw new InputError(
      '--queue',
      `${reference.file} is outside of the working directory; start this command and the workers in the folder of the project`,
    )
  const first = await recordReferenceRun(subject, from)
  const scenario = writeReference(reference, process.cwd())
  const campaign = { scenario, ...concealRecord(settings), from, seeds, seedbed: buildName() }
  // Missing modules are excluded from the id, because their names may contain a machine-specific path.
  const files = first.files.filter(({ kind }) => kind !== 'not found').map(keyOf)
  const id = hashOf(JSON.stringify([campaign, first.digest, files.sort()])).slice(0, 12)
  return { id, ...campaign, node: process.versions.node, samples: [first] }
}

/** Runs a seed in a new thread. @throws InputError when it cannot be run */
export async function recordReferenceRun(subject: Subject, seed: number): Promise<ReferenceRun> {
  const { digest, files = [], software = {} } = await runSeedInNewThread({ ...subject, seed })
  return { seed, digest, files, software: [...new Set(Object.values(software))].sort().join(', ') }
}

/** Returns the scenario configuration of a queued campaign, with paths and secrets resolved on this machine. @throws InputError */
export function resolveSubject(order: QueuedCampaign): Subject {
  const { scenario, parameters, strategy, mutant } = revealRecord(order)
  const reference = parseReference(scenario, process.cwd())
  return { reference, parameters, strategy, ...(mutant !== undefined && { mutant }) }
}

/** Returns why the code of this machine does not fit a campaign; undefined if it fits. It loads none of this code. */
export function findCodeMismatch(order: QueuedCampaign): string | undefined {
  const { node } = process.versions
  if (order.node !== node) return `the campaign needs Node ${order.node}, and this is Node ${node}`
  if (order.seedbed !== buildName())
    return `the campaign needs seedbed ${order.seedbed}, and this is seedbed ${buildName()}`
  const { file } = parseReference(order.scenario, process.cwd())
  const files = order.samples.flatMap((sample) => sample.files).filter(({ kind }) => kind === 'project')
  if (
    file !== undefined &&
    !(isInWorkingDirectory(file) && files.some(({ name }) => name === relativePath(file)))
  )
    return `${order.scenario} is outside of the worker's folder`
  return difference(
    files,
    files.map(({ name }) => localState(name)),
  )
}

/** Repeats the reference runs of a campaign, and describes the first mismatch. Returns undefined if all match. */
export async function findResultMismatch(order: QueuedCampaign): Promise<string | undefined> {
  for (const { seed, digest, files, software } of order.samples) {
    const own = await recordReferenceRun(resolveSubject(order), seed)
    if (own.software !== software) return `the campaign needs ${software}, and this is ${own.software}`
    const ownKeys = new Set(own.files.map(keyOf))
    // A run may load two versions of a package. The second comparison finds the one that is missing here.
    const reason =
      difference(files, own.files) ??
      difference(
        files.filter((file) => !ownKeys.has(keyOf(file))),
        own.files,
      )
    if (reason !== undefined) return reason
    if (own.digest !== digest)
      return `seed ${seed} has the digest ${own.digest} here instead of ${digest}: data, packages or environment variables differ, or the run is not deterministic (see --verify)`
  }
  return undefined
}

function isInWorkingDirectory(path: string): boolean {
  const steps = relativePath(path)
  return !steps.startsWith('../') && !isAbsolute(steps)
}

/** Runs a seed in a new thread, and returns its result and the files that it has used. @throws InputError when it cannot be run */
async function runSeedInNewThread({
  seed,
  ...subject
}: Subject & { readonly seed: number }): Promise<AnnotatedRunSummary> {
  const thread = startThreads(1)
  const summaries: AnnotatedRunSummary[] = []
  await thread
    .ask('seedsWithFiles', { ...subject, seeds: [seed] }, { onNews: (summary) => summaries.push(summary) })
    .finally(() => thread.destroy())
  return summaries[0]
}
