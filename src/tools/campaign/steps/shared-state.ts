import { run } from 'seedbed'
import type { CampaignResult, Failure, RunSummary } from 'seedbed/search'
import type { Gap } from '../../../engine/input/gap.js'
import { withExemption } from '../../../runs/run/run-record.js'
import { instantiateScenario } from '../../../runs/run/scenario-instance.js'
import { addProbeFindings, countKeptRuns } from '../../../runs/search/campaign-result.js'
import { findDrawnValue } from '../../../runs/search/internal.js'
import { type ImportGuard, withImportGuard } from '../../system/import-guard.js'
import type { CampaignSeeds } from '../campaign-seeds.js'
import { getCurrentTest } from '../current-test.js'
import type { CampaignJob } from '../job.js'
import { removeAccepted } from '../outcome.js'
import { createMockGuard } from '../runner/mocked-imports.js'
import type { Findings, StepFacts } from './step.js'

/** Tests whether servers exchange data through shared variables. If so, that becomes the campaign's only failure. */
export async function testSharedState(campaign: CampaignSeeds, soFar: StepFacts): Promise<Findings> {
  return campaign.job.signal.aborted ? {} : { whole: await addSharedState(campaign, soFar) }
}

async function addSharedState(seeds: CampaignSeeds, { whole, outages }: StepFacts): Promise<CampaignResult> {
  const { job, found, repetition } = seeds
  const failed = removeAccepted({ whole, outages }, seeds).result.failures.find(
    ({ verdict, seed }) => verdict === 'fail' && found.kept.has(seed),
  )
  const isRepeatable = failed !== undefined && failed.violations[0]?.check !== 'determinism'
  const failure = isRepeatable ? found.kept.get(failed.seed)!.failure : undefined
  const shared = await repetition.sharing(
    failure,
    whole.failures.flatMap(({ seed, verdict }) => (verdict === 'undecided' ? seed : [])),
  )
  if (shared !== undefined) {
    found.kept.delete(shared.seed)
    return blameSharing(whole, 'the servers share a variable', shared)
  }
  const drawn = failure && (await findDrawnCause(job, failure))
  if (drawn === undefined)
    return addProbeFindings(
      { ...whole, failures: whole.failures.map((one) => repetition.addAdvice(one)) },
      repetition.sharedState,
    )
  found.kept.clear()
  return addProbeFindings(blameSharing(whole, `the members share ${drawn.subject}`), { gaps: [drawn] })
}

/** Returns the gap of a value from an import on which a failure depends. Neither the test file nor a mocked module is loaded for this. */
async function findDrawnCause({ code }: CampaignJob, { seed, plan }: Failure): Promise<Gap | undefined> {
  const { scenario, parameters, mutant } = code
  const test = getCurrentTest()
  const testFiles = [test.file ?? [], process.argv.at(1) ?? []].flat()
  const findMistake = await createMockGuard(test)
  const guard: ImportGuard = (imported, importer) => {
    if (importer !== 'probe') return undefined
    return testFiles.includes(imported.file) ? new Error('it is the test') : findMistake(imported, importer)
  }
  const options = { seed, plan, parameters, mutant, outsideModel: true, quiet: true }
  const rerun = () => run(withExemption(scenario, 'altered-system'), options)
  return withImportGuard(guard, () => findDrawnValue(instantiateScenario(scenario, code), rerun, testFiles))
}

/** Makes the failures of a campaign undecided, because something that the servers share may have caused them. */
function blameSharing(whole: CampaignResult, cause: string, shared?: RunSummary): CampaignResult {
  const toUndecided = (failed: RunSummary): RunSummary => ({
    ...failed,
    verdict: 'undecided',
    violations: [],
    undecided: [`${failed.violations[0].check} failed, but ${cause}, which may be the cause`],
  })
  const others = whole.failures
    .filter(({ seed }) => seed !== shared?.seed)
    .map((one) => (one.verdict === 'fail' ? toUndecided(one) : one))
  const failures = [...(shared ? [shared] : []), ...others].sort((a, b) => a.seed - b.seed)
  return {
    ...whole,
    failures,
    failed: failures.length - others.length,
    undecided: others.length,
    passed: countKeptRuns(whole) - failures.length,
  }
}
