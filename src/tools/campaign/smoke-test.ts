import type { RunResult } from 'seedbed'
import { failureOf, type SmokeResult } from 'seedbed/search'
import { looksEmpty, runSmokeTest, worksAsScripted } from '../../runs/search/internal.js'
import { refused } from '../files/bad-input.js'
import type { CampaignContext } from './job.js'
import type { SavedFailure } from './saved-failure.js'

/** The result of a smoke test, and its stored run if it did not pass. */
export interface SavedSmokeTest extends SmokeResult {
  readonly kept?: SavedFailure
}

/**
 * Runs the smoke test of a scenario with programs, and writes its failure file unless it passes.
 *
 * @param isExcused - returns whether to ignore a failure. The function then returns undefined
 */
export async function runAndSaveSmokeTest(
  { code, files, listener }: Pick<CampaignContext, 'code' | 'files' | 'listener'>,
  isExcused?: () => Promise<boolean>,
): Promise<SavedSmokeTest | undefined> {
  const { scenario } = code
  listener.onSmokeTest?.(0)
  const result = await runSmokeTest(scenario, code)
    .catch((error: unknown) => {
      throw refused(error, 'the smoke test cannot be run')
    })
    .finally(() => listener.onSmokeTest?.(null))
  if (result?.run === undefined) return result
  if (result.verdict === 'fail' && (await isExcused?.())) return undefined
  const failure = failureOf(result.run, scenario.name)
  const file = files?.keep(failure, 'smoke-test')
  const { createFailureRecord } = await import('./failure-record.js')
  return { ...result, kept: { failure, file, story: createFailureRecord(result.run).story } }
}

/**
 * Guards a single passing seed against a vacuous pass. If its programs seem to have done nothing, the smoke test decides the verdict. A
 * seed in which no request succeeded is undecided at best.
 */
export async function checkForVacuousPass(
  job: CampaignContext,
  result: RunResult,
): Promise<{ readonly result: RunResult; readonly kept?: SavedFailure }> {
  const emptiness = looksEmpty(job.code.scenario, result)
  if (emptiness === undefined) return { result }
  const { run, kept, endsCampaign } =
    (await runAndSaveSmokeTest(job, () => worksAsScripted(job.code, result))) ?? {}
  if (run !== undefined && endsCampaign) {
    const { verdict, violations, undecided } = run
    return { result: { ...result, verdict, violations, undecided }, kept: kept! }
  }
  if (emptiness === 'partly') return { result }
  const undecided = ['no request succeeded in this run, although requests succeed without faults']
  return { result: { ...result, verdict: 'undecided', undecided } }
}
