import type { RunResult } from 'seedbed'
import { failureOf, looksEmpty, runSmokeTest, type SmokeResult, worksAsScripted } from 'seedbed/search'
import { refused } from '../files/bad-input.js'
import type { Examination } from './job.js'
import type { Kept } from './kept.js'

/** The result of a smoke test, and its stored run if it did not pass. */
export interface KeptSmokeTest extends SmokeResult {
  readonly kept?: Kept
}

/**
 * Runs the smoke test of a scenario with programs, and writes its failure file unless it passes.
 *
 * @param isExcused - returns whether to ignore a failure. The function then returns undefined
 */
export async function keepSmokeTest(
  { code, files, listener }: Pick<Examination, 'code' | 'files' | 'listener'>,
  isExcused?: () => Promise<boolean>,
): Promise<KeptSmokeTest | undefined> {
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
  const { recordOf } = await import('./story.js')
  return { ...result, kept: { failure, file, story: recordOf(result.run).story } }
}

/**
 * Guards a single passing seed against a vacuous pass. If its programs seem to have done nothing, the smoke test decides the verdict. A
 * seed in which no request succeeded is undecided at best.
 */
export async function unlessEmpty(
  job: Examination,
  result: RunResult,
): Promise<{ readonly result: RunResult; readonly kept?: Kept }> {
  const emptiness = looksEmpty(job.code.scenario, result)
  if (emptiness === undefined) return { result }
  const { run, kept, endsCampaign } =
    (await keepSmokeTest(job, () => worksAsScripted(job.code, result))) ?? {}
  if (run !== undefined && endsCampaign) {
    const { verdict, violations, undecided } = run
    return { result: { ...result, verdict, violations, undecided }, kept: kept! }
  }
  if (emptiness === 'partly') return { result }
  const undecided = ['no request succeeded in this run, although requests succeed without faults']
  return { result: { ...result, verdict: 'undecided', undecided } }
}
