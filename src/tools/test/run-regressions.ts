import { existsSync } from 'node:fs'
import { run, type RunResult } from 'seedbed'
import { type Failure, type Nearby, storedPlan } from 'seedbed/search'
import { formatCount } from '../../engine/input/format-count.js'
import { appendWarningCode } from '../../engine/input/index.js'
import {
  describeNearbyResult,
  isSameConfiguration,
  checkFix,
  runForUnacceptedFailure,
} from '../campaign/check-fix.js'
import { type OutdatedFailure, detectOutdatedRegression } from '../campaign/outdated-plan.js'
import { replayCommand } from '../files/quoted.js'
import { idOf, type Regression, regressionsFile } from '../files/regressions.js'
import type { AmbiguousRegression } from './regression-owner.js'
import { type TestContext, type FailedTestOutcome, reportRun } from './report-failure.js'
import { TestProgress } from './progress.js'

/** A stored failure whose plan passes or is outdated, so that the test tries similar plans. */
type RegressionToSearch = Regression & { readonly outdated?: OutdatedFailure }

const describeStoredFailure = (failure: Failure): string =>
  `the stored failure ${idOf(failure)} (${failure.violation.check}, seed ${failure.seed})`

const warnAboutRegression = ({ test, failure }: Regression, text: string): void =>
  console.warn(`seedbed: "${test}": ${describeStoredFailure(failure)} ${text}`)

/**
 * Runs the stored failures of a test, and then similar plans.
 *
 * @param isDeep - whether to search as `seedbed replay --nearby` does
 * @returns undefined if none of them fails the test
 */
export async function runRegressions(
  place: TestContext,
  isDeep: boolean,
): Promise<FailedTestOutcome | undefined> {
  const { code } = place.job
  const file = regressionsFile(place.files.testFile)
  const passing: RegressionToSearch[] = []
  const { own, doubtful, ofOthers } = place.files.owner.classifyRegressions()
  for (const line of ofOthers) place.files.markAsShared(line)
  for (const line of own.filter(({ failure }) => failure.mutant === code.mutant?.name)) {
    const { failure } = line
    if (!isSameConfiguration(failure, code.scenario, code)) {
      warnAboutRegression(
        line,
        appendWarningCode(
          'stored-parameters-differ',
          `was not run, because it has other parameters: ${JSON.stringify(failure.parameters)}. It is in ${file}`,
        ),
      )
      continue
    }
    const outdated = await detectOutdatedRegression(line, code)
    if (outdated !== undefined) {
      if (!line.retired) passing.push({ ...line, outdated })
      continue
    }
    const { verdict, discarded, vacuousChecks, skippedRules = [] } = await runStoredPlan(failure, place)
    const failed =
      verdict !== 'pass' &&
      (await runForUnacceptedFailure({ ...failure, plan: storedPlan(failure) }, place.job))
    if (failed) return reportStoredFailure(failed, failure, place, file)
    if (discarded)
      warnAboutRegression(
        line,
        appendWarningCode(
          'stored-seed-discarded',
          `is not tested, because sim.assume discards its seed. If that is right, delete its line in ${file}`,
        ),
      )
    else if (skippedRules.includes(failure.violation.check))
      warnAboutRegression(
        line,
        appendWarningCode(
          'stored-rule-skipped',
          `passes, because this conformance rule no longer applies to these processes. It is in ${file}`,
        ),
      )
    else if ((verdict === 'pass' || vacuousChecks) && failure.verdict === undefined) passing.push(line)
  }
  return (await runAmbiguousRegressions(doubtful, place)) ?? runSimilarPlans(passing, place, isDeep)
}

/** Runs the failures that this test may have stored under another name or in another file. Other scenarios' failures cannot fail this test. */
async function runAmbiguousRegressions(
  doubtful: readonly AmbiguousRegression[],
  place: TestContext,
): Promise<FailedTestOutcome | undefined> {
  const { files, job } = place
  for (const { line, testFile } of doubtful) {
    const { failure } = line
    if (failure.mutant !== job.code.mutant?.name) continue
    const file = regressionsFile(testFile)
    const failed = await reproduceRegression(line, place)
    const isElsewhere = testFile !== files.testFile || line.test !== files.test
    const under = `it was found before by "${line.test}", and runs first: ${file}`
    const remove = isElsewhere ? '. This test stores it too, so delete that line' : ''
    if (failed) return reportRun(failed, place, under + remove, 0)
    // Stored failures whose test no longer exists get a separate warning.
    if (!isElsewhere)
      warnAboutRegression(
        line,
        appendWarningCode(
          'duplicate-test-name',
          `may belong to another test with this name, so no similar plans were run. Give each test its own name, and write it into the field "test" in ${file}`,
        ),
      )
    else if (testFile !== files.testFile && existsSync(testFile))
      warnAboutRegression(
        line,
        appendWarningCode(
          'stored-test-moved',
          `is in ${file}, whose test file no longer has this test. Move its line`,
        ),
      )
  }
  return undefined
}

/** Reruns a stored failure. Returns the run if its plan is within this scenario's fault model, and violates the same check. */
async function reproduceRegression(
  line: Regression,
  { job, files }: TestContext,
): Promise<RunResult | undefined> {
  const { failure } = line
  const claims = files.owner.hasSameFaults(line)
  if (claims === false || !isSameConfiguration(failure, job.code.scenario, job.code)) return undefined
  if (await detectOutdatedRegression(line, job.code)) return undefined
  const failed = await runForUnacceptedFailure({ ...failure, plan: storedPlan(failure) }, job)
  const isSame = failed?.violations[0]?.check === failure.violation.check
  return isSame && (claims === true || failed.outsideModel.length === 0) ? failed : undefined
}

function reportStoredFailure(
  failed: RunResult,
  { violation }: Failure,
  place: TestContext,
  file: string,
): Promise<FailedTestOutcome> {
  // The stored plan is already shrunk, unless it now violates another check.
  const isAsThen = failed.violations[0]?.check === violation.check
  return reportRun(failed, place, `it was found before, and runs first: ${file}`, isAsThen ? 0 : undefined)
}

async function runSimilarPlans(
  lines: readonly RegressionToSearch[],
  place: TestContext,
  isDeep: boolean,
): Promise<FailedTestOutcome | undefined> {
  const { job, files } = place
  const file = regressionsFile(files.testFile)
  for (const { outdated, ...line } of lines) {
    const { failure } = line
    const progress = new TestProgress(line.test)
    const onRun = (_: number, part: number): void =>
      progress.update(() => `searching near ${describeStoredFailure(failure)}: ${Math.round(100 * part)} %`)
    const options = { isDeep, fix: outdated ? undefined : line.fixed, signal: job.signal, onRun }
    const nearby = await checkFix(outdated?.renewed ?? failure, job, options)
    const { failed, runs } = nearby
    if (failed !== undefined) {
      const state = outdated ? 'is outdated' : 'passes with the changed code'
      return reportRun(
        failed,
        place,
        `the plan stored in ${file} ${state}, but this similar plan fails (attempt ${runs})`,
      )
    }
    if (job.signal.aborted) {
      const text = [
        `${job.code.scenario.name} is undecided`,
        `the search near ${describeStoredFailure(failure)} was interrupted after ${runs} runs`,
        `Run this command once to shorten later searches: ${formatDeepSearchCommand(file, failure)}`,
      ]
      return { verdict: 'undecided', message: text.join('\n  ') }
    }
    recordSearch(line, outdated, nearby, files, isDeep)
  }
  return undefined
}

const formatDeepSearchCommand = (file: string, failure: Failure): string =>
  `${replayCommand(`${file}#${idOf(failure)}`)} --nearby`

/**
 * Reports that no variant of a stored failure fails any more. A first or deep search is saved in the regression file, to shorten later
 * ones.
 */
function recordSearch(
  line: Regression,
  outdated: OutdatedFailure | undefined,
  nearby: Nearby,
  files: TestContext['files'],
  isDeep: boolean,
): void {
  const { fix } = nearby
  const file = regressionsFile(files.testFile)
  const command = formatDeepSearchCommand(file, line.failure)
  const answer = outdated ? `is outdated: ${outdated.reason}` : summarizeSearch(nearby, line.failure)
  if (isDeep && fix !== undefined) {
    if (files.mark(line, outdated ? { retired: true } : { fixed: fix }))
      warnAboutRegression(
        line,
        appendWarningCode('stored-search-recorded', `${answer}. This is recorded in ${file}`),
      )
  } else if (outdated)
    warnAboutRegression(
      line,
      appendWarningCode(
        'stored-plan-outdated',
        `${answer}.\n  To find its bug again, or to retire it: \`${command}\``,
      ),
    )
  else if (fix === undefined || line.fixed === undefined) {
    const isRecorded = fix !== undefined && files.mark(line, { fixed: fix })
    const advice = isRecorded ? 'Commit its file. Search deeper' : 'Search deeper'
    console.warn(
      appendWarningCode(
        'stored-failure-passes',
        `seedbed: "${line.test}": the stored failure ${answer}. ${advice}: \`${command}\``,
      ),
    )
  }
}

/** Summarises a search for similar plans that found no failure. `seedbed replay --nearby` prints the details. */
function summarizeSearch(nearby: Nearby, failure: Failure): string {
  const { answer, runs, missing = 0 } = nearby
  if (answer === 'unchecked') return describeNearbyResult(nearby, failure)
  const passes = `passes ${formatCount(runs, 'nearby run')}`
  if (answer === 'no-longer-occurs')
    return `${passes}, but "${failure.situation!.steps[missing].text}" no longer occurs, which may only hide the bug`
  return `${passes} (${answer === 'survived' ? 'its situation occurred again; ' : ''}no proof of a fix)`
}

/** Runs the plan of a failure without the changes that earlier runs have made to shared objects. */
function runStoredPlan(failure: Failure, { job: { code, source } }: TestContext): Promise<RunResult> {
  const { seed, parameters } = failure
  const options = {
    seed,
    parameters,
    plan: storedPlan(failure),
    mutant: code.mutant,
    outsideModel: true,
    quiet: true,
  }
  const work = (): Promise<RunResult> => run(code.scenario, options)
  return source.outer?.withOriginalState(work) ?? work()
}
