import { dirname, join } from 'node:path'
import type { RunResult } from 'seedbed'
import type { Failure, Nearby } from 'seedbed/search'
import { answerOf, judgeFix } from '../../campaign/judge-fix.js'
import type { Kept } from '../../campaign/kept.js'
import { jobOf } from '../../campaign/options.js'
import { unexplained } from '../../campaign/runs.js'
import { shrinkWithin } from '../../campaign/shrink-within.js'
import { recordOf } from '../../campaign/story.js'
import type { Played } from '../../campaign/with-states.js'
import { withVersion } from '../../files/failure-files.js'
import { FAILURES, writeReference } from '../../files/reference.js'
import { idOf, isStored, keepRegression, type Regression, regressionsFile } from '../../files/regressions.js'
import type { StoredFailure } from '../../files/stored-failures.js'
import { loadTests } from '../../load/tests.js'
import { Exit } from '../exit-code.js'
import { keepFailureAs, keptJson } from '../files/keep-failures.js'
import { attempt } from '../files/unwritten.js'
import { keptLines } from '../output/describe.js'
import { label } from '../output/layout.js'
import { Progress } from '../output/progress.js'
import { amount, wrapped } from '../output/table.js'
import { announceFailure, saveInterimResult } from '../supervised/known.js'

/** The result of `replay --nearby`, as text and for `--json`. */
export interface Searched {
  readonly answer: Nearby['answer']
  readonly lines: readonly string[]
  readonly json: object
}

const WIDTH = 100

/**
 * Searches deeply near a failure whose own plan passes.
 *
 * @param records - whether the result is stored beside the test that has stored the failure
 */
export async function tryNearby(stored: StoredFailure, played: Played, records: boolean): Promise<Searched> {
  const { failure } = stored
  saveInterimResult('', Exit.interrupted)
  const nearby = await search(stored, played)
  const { runs, tried, answer, failed, fix, missing = -1 } = nearby
  const kept = failed && (await keep(failed, stored, played))
  const news = kept ? { failure: withVersion(kept.failure) } : fix && { failure, fixed: fix }
  const recorded =
    records && news && played.mutant?.name === failure.mutant
      ? record(stored, news, played.scenario.name)
      : undefined
  const effect = kept
    ? 'its test now begins with this plan'
    : 'its test now needs only a few runs for this failure'
  const lines = [
    ...wrapped(answerOf(nearby, failure).split(' '), WIDTH).map(
      (line, i) => label(i === 0 ? 'nearby' : '') + line,
    ),
    ...(kept ? ['', ...keptLines(kept)] : []),
    ...(recorded ? [`${label('commit')}${recorded}: ${effect}`] : []),
  ]
  const found = kept ? { ...kept.failure.violation, ...keptJson(kept) } : null
  return {
    answer,
    lines,
    json: {
      runs,
      furtherFaults: tried,
      answer,
      missing: failure.situation?.steps[missing]?.text,
      recorded,
      failure: found,
    },
  }
}

async function search({ failure, reference }: StoredFailure, { scenario, mutant }: Played): Promise<Nearby> {
  const { file, member, test } = reference
  const own =
    test === undefined
      ? { module: file && { file, export: member } }
      : { accepted: (await loadTests(reference, 'scenario'))[0].accepted }
  const job = await jobOf(scenario, { ...own, mutant, parameters: failure.parameters, seeds: 1 }, file)
  const progress = new Progress()
  const onRun = (runs: number, part: number): void =>
    progress.show(
      () => `further faults and similar plans · ${amount(runs, 'run')} · ${Math.floor(100 * part)} %`,
    )
  try {
    return await judgeFix(failure, job, { isDeep: true, onRun })
  } finally {
    progress.clear()
    await job.source.close()
  }
}

/** Writes a new failure as `NAME.nearby.json`: at once, so that Ctrl-C cannot lose it, and again after shrinking. */
async function keep(
  failed: RunResult,
  { file, reference, test, isLine, ...stored }: StoredFailure,
  { scenario, mutant }: Played,
): Promise<Kept> {
  const stem = isLine
    ? join(FAILURES, `${scenario.name}-${idOf(stored.failure)}`)
    : file.replace(/(\.min|\.nearby)*(\.json)?$/, '')
  const write = (found: Omit<Failure, 'scenario'>): Kept => {
    const failure: Failure = {
      ...found,
      scenario: scenario.name,
      ...(test && { test: { ...test, file: writeReference({ file: test.file }, dirname(stem)) } }),
    }
    return { failure, file: keepFailureAs(`${stem}.nearby.json`, failure, reference) }
  }
  const whole = unexplained(failed).failure
  const early = write(whole)
  announceFailure(early.failure, early.file)
  saveInterimResult('', Exit.failed)
  const small = (await shrinkWithin(whole, scenario, mutant, {}, {})) ?? recordOf(failed)
  return { ...write(small.failure), story: small.story }
}

/** Writes a line beside the test of a failure, if the failure is stored there. Returns that file. */
function record(
  { test, failure }: StoredFailure,
  news: Omit<Regression, 'test'>,
  scenario: string,
): string | undefined {
  if (test === undefined || !isStored(test.file, { test: test.name, failure })) return undefined
  const file = regressionsFile(test.file)
  const line = { ...news, test: test.name, failure: { ...news.failure, scenario } }
  return attempt('--nearby', file, () => keepRegression(test.file, line)) ? file : undefined
}
