import { basename } from 'node:path'
import type { Violation } from 'seedbed'
import type { RunSummary, Sharing } from 'seedbed/search'
import { SHARED_STATE } from '../../runs/search/verify/sharing.js'
import type { Source } from './source.js'

/** The maximum number of seeds to compare. */
export const MOST_COMPARED = 50

/** Looks for servers that depend on shared variables. Their pass proves nothing about a system of several machines. Returns the run that shows it, as a failed one. */
export async function failedBySharing<Run extends { readonly seed: number }>(
  source: Source,
  runs: readonly Run[],
): Promise<Run | undefined> {
  const sharing = runs.length === 0 ? undefined : await source.findSharing(runs.map(({ seed }) => seed))
  if (sharing === undefined) return undefined
  const { nodes, at, seed, sentence } = sharing
  const message = `${sentenceOf(sharing)}\n${sentence}\nkeep state in fields of the process; nodes share nothing but messages`
  const violation: Violation = { check: SHARED_STATE, message, at, node: nodes[0] }
  return {
    ...runs.find((run) => run.seed === seed)!,
    verdict: 'fail',
    violations: [violation],
    undecided: [],
  }
}

/** Returns a failure as undecided, because its servers share a variable. */
export const afterSharing = (run: RunSummary): RunSummary => ({
  ...run,
  verdict: 'undecided',
  violations: [],
  undecided: [`${run.violations[0].check} failed, but the members share a variable, which may be the cause`],
})

function sentenceOf({ nodes, variables }: Sharing): string {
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
