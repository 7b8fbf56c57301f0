import { existsSync } from 'node:fs'
import type { RunResult } from 'seedbed'
import type { Failure } from 'seedbed/search'
import { appendWarningCode } from '../../engine/input/index.js'
import { isSameConfiguration } from '../campaign/check-fix.js'
import { type OutdatedFailure, detectOutdatedRegression } from '../campaign/outdated-plan.js'
import type { RunReviewer } from '../campaign/run-reviewer.js'
import { idOf, type Regression, regressionsFile } from '../files/regressions.js'
import type { AmbiguousRegression } from './regression-owner.js'
import { type TestContext, type FailedTestOutcome, reportRun } from './report-failure.js'
import { revealStored } from '../files/stored-failures.js'
import { printWarning } from '../../engine/input/warn.js'

/** A stored failure whose plan passes or is outdated, so that the test tries similar plans. */
export type RegressionToSearch = Regression & { readonly outdated?: OutdatedFailure }

export const describeStoredFailure = (failure: Failure): string =>
  `the stored failure ${idOf(failure)} (${failure.violation.check}, seed ${failure.seed})`

const revealLine = (line: Regression, file: string): Regression =>
  revealStored(line, `${file}#${idOf(line.failure)}`)

/** Collects the warnings about stored failures, so that those with the same text take one line. */
class RegressionWarnings {
  private readonly byText = new Map<string, Regression[]>()

  add(line: Regression, text: string): void {
    this.byText.set(text, [...(this.byText.get(text) ?? []), line])
  }

  print(): void {
    for (const [text, [{ test, failure }, ...others]] of this.byText) {
      const like = others.length > 0 ? `, like ${others.map((one) => idOf(one.failure)).join(', ')},` : ''
      printWarning(`seedbed: "${test}": ${describeStoredFailure(failure)}${like} ${text}`)
    }
  }
}

/** Runs the stored failures of a test. Returns the outcome of the first that fails the test, and those whose fix needs a search. */
export function runStoredFailures(place: TestContext, reviewer: RunReviewer): ReturnType<typeof runEach> {
  const warnings = new RegressionWarnings()
  return runEach(place, reviewer, warnings).finally(() => warnings.print())
}

async function runEach(
  place: TestContext,
  reviewer: RunReviewer,
  warnings: RegressionWarnings,
): Promise<{ outcome: FailedTestOutcome | undefined; passing: RegressionToSearch[] }> {
  const { code } = place.job
  const file = regressionsFile(place.files.testFile)
  const passing: RegressionToSearch[] = []
  const { own, doubtful, ofOthers } = place.files.owner.classifyRegressions()
  for (const line of ofOthers) place.files.markAsShared(line)
  for (const stored of own.filter(({ failure }) => failure.mutant === code.mutant?.name)) {
    const line = revealLine(stored, file)
    const { failure } = line
    if (!isSameConfiguration(failure, code.scenario, code)) {
      warnings.add(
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
    const { last, failed, isExcused } = await reviewer.runStored(line)
    if (failed) return { outcome: await reportStoredFailure(failed, line, place, file), passing }
    if (isExcused) warnIfFixExcused(line, reviewer, file, warnings)
    else if (isTested(line, last, file, warnings) && failure.verdict === undefined) passing.push(line)
  }
  return { outcome: await runAmbiguousRegressions(doubtful, place, reviewer, warnings), passing }
}

function warnIfFixExcused(
  line: Regression,
  { known }: RunReviewer,
  file: string,
  warnings: RegressionWarnings,
): void {
  if (line.fixed === undefined || known!.rules.hasAccepted(line)) return
  const text = `is marked as fixed in ${file}, but fails again. A known failure that belongs to no test excuses it. Accept that failure again while only its own bug is present`
  warnings.add(line, appendWarningCode('fixed-failure-excused', text))
}

/** Returns whether a run has applied the check of a stored failure. Warns if it has not. */
function isTested(
  line: Regression,
  { discarded, skippedRules = [] }: RunResult,
  file: string,
  warnings: RegressionWarnings,
): boolean {
  const isSkipped = skippedRules.includes(line.failure.violation.check)
  if (discarded)
    warnings.add(
      line,
      appendWarningCode(
        'stored-seed-discarded',
        `is not tested, because sim.assume discards its seed. If that is right, delete its line in ${file}`,
      ),
    )
  else if (isSkipped)
    warnings.add(
      line,
      appendWarningCode(
        'stored-rule-skipped',
        `passes, because this conformance rule no longer applies to these processes. It is in ${file}`,
      ),
    )
  return !discarded && !isSkipped
}

/** Runs the failures that this test may have stored under another name or in another file. Plans with other faults cannot fail this test. */
async function runAmbiguousRegressions(
  doubtful: readonly AmbiguousRegression[],
  place: TestContext,
  reviewer: RunReviewer,
  warnings: RegressionWarnings,
): Promise<FailedTestOutcome | undefined> {
  const { files, job } = place
  for (const ambiguous of doubtful) {
    const { testFile } = ambiguous
    if (ambiguous.line.failure.mutant !== job.code.mutant?.name) continue
    const file = regressionsFile(testFile)
    const line = revealLine(ambiguous.line, file)
    const isElsewhere = testFile !== files.testFile || line.test !== files.test
    const failed = await reproduceRegression({ ...ambiguous, line }, place, reviewer)
    const under = `it was found before by "${line.test}", and runs first: ${file}`
    const remove = isElsewhere ? '. This test stores it too, so delete that line' : ''
    if (failed) return reportRun(failed, place, under + remove, 0)
    // Stored failures whose test no longer exists get a separate warning.
    if (!isElsewhere)
      warnings.add(
        line,
        appendWarningCode(
          'duplicate-test-name',
          `may belong to another test with this name, so no similar plans were run. Give each test its own name, and write it into the field "test" in ${file}`,
        ),
      )
    else if (testFile !== files.testFile && existsSync(testFile))
      warnings.add(
        line,
        appendWarningCode(
          'stored-test-moved',
          `is in ${file}, whose test file no longer has this test. Move its line`,
        ),
      )
  }
  return undefined
}

/**
 * Reruns a stored failure, and returns the run if it counts. It counts with every check if the scenario's faults are the same.
 * If the line does not record them, its plan must be within the fault model, and another check only gets a warning.
 */
async function reproduceRegression(
  { line, mayBeForeign }: AmbiguousRegression,
  { job, files }: TestContext,
  reviewer: RunReviewer,
): Promise<RunResult | undefined> {
  const { failure } = line
  const claims = files.owner.hasSameFaults(line)
  if (claims === false || !isSameConfiguration(failure, job.code.scenario, job.code)) return undefined
  if (await detectOutdatedRegression(line, job.code)) return undefined
  if (claims) return (await reviewer.runStored(line, undefined, mayBeForeign)).failed
  const { last, failed } = await reviewer.runStored(line, 'outside-scenario', mayBeForeign)
  if (failed === undefined || failed.outsideModel.length > 0) return undefined
  if (failed.violations[0]?.check === failure.violation.check) return failed
  const { seed, parameters, plan, digest, violations, undecided } = last
  reviewer.record.add({ seed, parameters, plan, digest, violations, undecided, exemption: 'similar-plan' })
  return undefined
}

function reportStoredFailure(
  failed: RunResult,
  line: Regression,
  place: TestContext,
  file: string,
): Promise<FailedTestOutcome> {
  const { failure, fixed, shrinking } = line
  const isAsThen = failed.violations[0]?.check === failure.violation.check
  // After a change of the code, a smaller plan may show another bug, so the stored line stays as it is.
  if (isAsThen && shrinking && failed.digest === failure.digest) place.files.resumed = line
  const history = fixed && isAsThen ? 'a fixed failure has returned: ' : ''
  return reportRun(
    failed,
    place,
    `${history}it was found before, and runs first: ${file}`,
    isAsThen && place.files.resumed === undefined ? 0 : undefined,
  )
}
