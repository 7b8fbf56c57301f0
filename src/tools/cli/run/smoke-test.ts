import { join } from 'node:path'
import type { RunResult } from 'seedbed'
import { failureOf, looksEmpty, runSmokeTest, type SmokeResult } from 'seedbed/search'
import { refused } from '../../files/bad-input.js'
import { keepFailureAs, type Kept } from '../../files/failure-files.js'
import { fileLines, withRelativePaths, keptLines } from '../output/describe.js'
import { label } from '../output/layout.js'
import { watchThisThread } from '../threads/watch.js'
import type { Job } from './prepare.js'

/** The result of a smoke test, and its stored run if it did not pass. */
export interface KeptSmokeTest extends SmokeResult {
  readonly kept?: Kept
}

/** Runs the smoke test of a scenario with programs, and writes its failure file unless it passes. */
export async function keepSmokeTest({
  scenario,
  subject,
  mutant,
  out,
}: Job): Promise<KeptSmokeTest | undefined> {
  const watch = watchThisThread(scenario.name)
  watch(0)
  const result = await runSmokeTest(scenario, { parameters: subject.parameters, ...(mutant && { mutant }) })
    .catch((error: unknown) => {
      throw refused(error, 'the smoke test cannot be run')
    })
    .finally(() => watch(null))
  if (result?.run === undefined) return result
  const failure = failureOf(result.run, scenario.name)
  const file = keepFailureAs(join(out, `${scenario.name}-smoke-test.json`), failure, subject.reference)
  const { recordOf } = await import('../../campaign/story.js')
  return { ...result, kept: { failure, file, story: recordOf(result.run).story } }
}

/**
 * Judges a single seed whose checks have passed. If its programs seem to have done nothing, the smoke test runs and gives the verdict. A
 * seed in which no request succeeded is undecided at best.
 */
export async function unlessEmpty(
  job: Job,
  result: RunResult,
): Promise<{ readonly result: RunResult; readonly kept?: Kept }> {
  const emptiness = looksEmpty(job.scenario, result)
  if (emptiness === undefined) return { result }
  const { run, kept, endsCampaign } = (await keepSmokeTest(job))!
  if (run !== undefined && endsCampaign) {
    const { verdict, violations, undecided } = run
    return { result: { ...result, verdict, violations, undecided }, kept: kept! }
  }
  if (emptiness === 'partly') return { result }
  const undecided = ['no request succeeded in this run, although requests succeed without faults']
  return { result: { ...result, verdict: 'undecided', undecided } }
}

/** Describes a smoke test that did not pass. */
export function smokeFailureLines({ verdict, message = '', kept }: KeptSmokeTest): string[] {
  if (verdict === 'fail' && kept !== undefined) return keptLines(kept)
  return [...reasonLines(message), ...(kept?.file === undefined ? [] : fileLines(kept.file))]
}

/** Returns the reason of an undecided run, which may have several lines. */
export function reasonLines(reason: string): string[] {
  return withRelativePaths(reason)
    .split('\n')
    .map((line, i) => `${label(i === 0 ? 'undecided' : '')}${line}`)
}

/** Returns the warnings of a smoke test, or says that there was none. */
export function smokeWarnings(smokeTest: SmokeResult | undefined): string[] {
  if (smokeTest?.verdict === 'skipped')
    return ['the smoke test is skipped, so programs that do nothing may pass']
  return (smokeTest?.warnings ?? []).map((text) => `without faults, ${text}`)
}

/** Returns the field `smokeTest` of `--json`. */
export function smokeJson({ verdict, message, warnings, kept }: KeptSmokeTest): object {
  return { verdict, message, warnings, ...(kept && { file: kept.file ?? null }) }
}
