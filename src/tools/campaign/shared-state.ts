import { basename } from 'node:path'
import type { Violation } from 'seedbed'
import type { RunSummary, Sharing } from 'seedbed/search'
import { SHARED_STATE_CHECK } from '../../runs/search/verify/sharing.js'
import type { ScenarioSource } from './source.js'

/** The maximum number of seeds that the shared-state test compares. */
export const MAX_SHARED_STATE_SEEDS = 50

/** Detects servers that depend on shared variables, which real machines could not share. Returns the run that reveals this, marked as failed. */
export async function findSharedStateFailure<Run extends { readonly seed: number }>(
  source: ScenarioSource,
  runs: readonly Run[],
): Promise<Run | undefined> {
  const sharing = runs.length === 0 ? undefined : await source.findSharing(runs.map(({ seed }) => seed))
  if (sharing === undefined) return undefined
  const { nodes, at, seed, sentence } = sharing
  const message = `${describeSharedState(sharing)}\n${sentence}\nkeep state in fields of the process; nodes share nothing but messages`
  const violation: Violation = { check: SHARED_STATE_CHECK, message, at, node: nodes[0] }
  return {
    ...runs.find((run) => run.seed === seed)!,
    verdict: 'fail',
    violations: [violation],
    undecided: [],
  }
}

/** Marks a failed run as undecided, because a variable that its servers share may be the cause. */
export const markUndecidedBySharing = (run: RunSummary): RunSummary => ({
  ...run,
  verdict: 'undecided',
  violations: [],
  undecided: [`${run.violations[0].check} failed, but the members share a variable, which may be the cause`],
})

function describeSharedState({ nodes, variables }: Sharing): string {
  const byFile = new Map<string, string[]>()
  for (const { name, file } of variables) {
    const known = byFile.get(file ?? '') ?? []
    byFile.set(file ?? '', [...known, name])
  }
  const descriptions = [...byFile].map(
    ([file, names]) => `${names.slice(0, 3).join(', ')}${file === '' ? '' : ` of ${basename(file)}`}`,
  )
  const what = descriptions.length === 0 ? 'variables outside of their processes' : descriptions.join(', ')
  return `${[...nodes].sort().join(' and ')} share ${what}: the run is different when each of them has its own`
}
