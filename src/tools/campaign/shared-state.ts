import { basename } from 'node:path'
import type { Violation } from 'seedbed'
import type { CampaignResult, RunSummary } from 'seedbed/search'
import { SHARED_STATE_CHECK, type Sharing } from '../../runs/search/probes/index.js'
import { addGaps, countKeptRuns } from '../../runs/search/campaign-result.js'
import type { CampaignSeeds } from './campaign-seeds.js'
import type { SavedOutage } from './findings.js'
import { removeAccepted } from './outcome.js'
import type { ScenarioSource } from './source.js'

/** Tests whether servers exchange data through shared variables. If so, that becomes the campaign's only failure. */
export async function testSharedState(
  seeds: CampaignSeeds,
  whole: CampaignResult,
  outages: readonly SavedOutage[],
): Promise<CampaignResult> {
  const { job, found, repetition, programs, firstRuns } = seeds
  if (job.signal.aborted) return whole
  const failed = whole.failures.find(({ verdict }) => verdict === 'fail')
  const kept =
    failed && failed.violations[0]?.check !== 'determinism' ? found.kept.get(failed.seed) : undefined
  const ofMembers = await repetition.sharing(kept?.failure)
  if (
    ofMembers === undefined &&
    (programs ? whole : removeAccepted({ whole, outages }, seeds).result).failed > 0
  )
    return { ...whole, failures: whole.failures.map((run) => repetition.addAdvice(run)) }
  const runs = firstRuns.filter(({ seed }) => seed < whole.from + whole.runs).sort((a, b) => a.seed - b.seed)
  const shared = ofMembers ?? (await findSharedStateFailure(job.source, runs))
  if (shared === undefined) return addGaps(whole, [...repetition.gaps, ...(job.source.gaps ?? [])])
  found.kept.delete(shared.seed)
  // Downgrade all other failures to undecided, because the variable that servers share may have caused them.
  const others = whole.failures
    .filter(({ seed }) => seed !== shared.seed)
    .map((run) => (run.verdict === 'fail' ? markUndecidedBySharing(run) : run))
  const failures = [shared, ...others].sort((a, b) => a.seed - b.seed)
  return {
    ...whole,
    failures,
    failed: 1,
    undecided: others.length,
    passed: countKeptRuns(whole) - failures.length,
  }
}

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
const markUndecidedBySharing = (run: RunSummary): RunSummary => ({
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
