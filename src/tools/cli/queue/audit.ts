import type { AnnotatedRunSummary } from '../../campaign/runs.js'
import { difference, type FileState, keyOf, localState } from '../../load/file-states.js'
import { type QueuedCampaign, type ReferenceRun, recordReferenceRun, resolveSubject } from './order.js'

/**
 * Checks that workers have used the same files as this machine would. A worker compares the files of the first seed before it begins, but later
 * seeds may load other code or read other data.
 */
export class WorkerFileAudit {
  /** The keys of files that are known to match the local ones. */
  private readonly same: Set<string>
  /** The keys of files that are known to differ. */
  private readonly different = new Set<string>()

  constructor(private readonly order: QueuedCampaign) {
    this.same = new Set(order.samples.flatMap(({ files }) => files.map(keyOf)))
  }

  /** Returns whether these runs have used a file that is already known to differ. */
  rejects(runs: readonly AnnotatedRunSummary[]): boolean {
    return runs.some(({ files = [] }) => files.some((file) => this.different.has(keyOf(file))))
  }

  /** Compares the workers' runs with this machine. On a mismatch, returns the local run and a description; otherwise undefined. */
  async examine(
    runs: readonly AnnotatedRunSummary[],
  ): Promise<{ sample: ReferenceRun; reason: string } | undefined> {
    for (const { seed, digest, files = [] } of runs) {
      const unknown = files.filter((file) => !this.same.has(keyOf(file)) && !matchesLocalFile(file))
      if (unknown.length === 0) continue
      // Only a run shows which installed package a program loads.
      const own = await recordReferenceRun(resolveSubject(this.order), seed)
      const more = unknown.filter(({ kind }) => kind === 'project').map(({ name }) => localState(name))
      const sample = { ...own, files: [...own.files, ...more] }
      const changed = unknown.filter((file) => difference(sample.files, [file]) !== undefined)
      if (changed.length > 0 || digest !== own.digest) {
        for (const file of changed.length > 0 ? changed : unknown) this.different.add(keyOf(file))
        const reason =
          changed.length > 0
            ? `a worker ran seed ${seed} with a different version of ${changed[0].name}`
            : `seed ${seed} has a different result on a worker than on this machine`
        return { sample, reason }
      }
      for (const file of unknown) this.same.add(keyOf(file))
    }
    return undefined
  }
}

function matchesLocalFile({ kind, name, hash }: FileState): boolean {
  return kind === 'project' && localState(name).hash === hash
}
