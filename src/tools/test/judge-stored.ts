import { existsSync } from 'node:fs'
import { run, type RunResult, type Scenario } from 'seedbed'
import { type Failure, storedPlan, validateFailure } from 'seedbed/search'
import { InputError } from '../../engine/input/index.js'
import { OuterState } from '../../runs/search/verify/outer-state.js'
import { answerOf, isOf, judgeFix, unlessTolerated } from '../campaign/judge-fix.js'
import { isInputError } from '../files/bad-input.js'
import { replayCommand } from '../files/quoted.js'
import { idOf, keepRegression, type Regression, regressionsFile } from '../files/regressions.js'
import type { Doubtful } from './owners.js'
import { type TestContext, type Outcome, reportRun } from './report-failure.js'

const nameOf = (failure: Failure): string =>
  `the stored failure ${idOf(failure)} (${failure.violation.check}, seed ${failure.seed})`

const warn = ({ test, failure }: Regression, text: string): void =>
  console.warn(`seedbed: "${test}": ${nameOf(failure)}${text.startsWith('its ') ? ':' : ''} ${text}`)

/**
 * Runs the stored failures of a test, and then similar plans.
 *
 * @param isDeep - whether to search as `seedbed replay --nearby` does
 * @returns undefined if none of them fails the test
 * @throws InputError if a stored plan no longer fits the scenario
 */
export async function judgeStored(place: TestContext, isDeep: boolean): Promise<Outcome | undefined> {
  const { code } = place.job
  const file = regressionsFile(place.files.testFile)
  const passing: Regression[] = []
  const { own, doubtful, ofOthers } = place.files.owner.lines()
  for (const line of ofOthers) place.files.markAsShared(line)
  for (const line of own.filter(({ failure }) => failure.mutant === code.mutant?.name)) {
    const { failure } = line
    if (!isOf(failure, code.scenario, code)) {
      warn(
        line,
        `was not run, because it has other parameters: ${JSON.stringify(failure.parameters)}. It is in ${file}`,
      )
      continue
    }
    assertValid(failure, code.scenario, file)
    const { verdict, discarded, skippedRules = [] } = await runOf(failure, place)
    const failed =
      verdict !== 'pass' && (await unlessTolerated({ ...failure, plan: storedPlan(failure) }, place.job))
    if (failed) return reportStored(failed, failure, place, file)
    if (discarded)
      warn(
        line,
        `is not tested, because sim.assume discards its seed. If that is right, delete its line in ${file}`,
      )
    else if (skippedRules.includes(failure.violation.check))
      warn(line, `passes, because this conformance rule no longer judges these processes. It is in ${file}`)
    else if (verdict === 'pass' && failure.verdict === undefined) passing.push(line)
  }
  return (await judgeDoubtful(doubtful, place)) ?? judgeSimilar(passing, place, isDeep)
}

/** Runs the failures that this test may have stored under another name or in another file. Those of other scenarios cannot fail it. */
async function judgeDoubtful(
  doubtful: readonly Doubtful[],
  place: TestContext,
): Promise<Outcome | undefined> {
  const { files, job } = place
  for (const { line, testFile } of doubtful) {
    const { failure } = line
    if (failure.mutant !== job.code.mutant?.name) continue
    const file = regressionsFile(testFile)
    const failed = await failsAgain(line, place)
    const isElsewhere = testFile !== files.testFile || line.test !== files.test
    const under = `it was found before by "${line.test}", and runs first: ${file}`
    const remove = isElsewhere ? '. This test stores it too, so delete that line' : ''
    if (failed) return reportRun(failed, place, under + remove, 0)
    // Other warnings name the files and lines that have no test.
    if (!isElsewhere)
      warn(
        line,
        `may be of another test with this name, so no similar plans were run. Give each test its own name, and write it into the field "test" in ${file}`,
      )
    else if (testFile !== files.testFile && existsSync(testFile))
      warn(line, `is in ${file}, whose test file no longer has this test. Move its line`)
  }
  return undefined
}

/** Returns the run of a line if this scenario claims to survive its plan, and violates the same check. */
async function failsAgain(line: Regression, { job, files }: TestContext): Promise<RunResult | undefined> {
  const { failure } = line
  const claims = files.owner.claimsAs(line)
  if (claims === false || !isOf(failure, job.code.scenario, job.code)) return undefined
  try {
    validateFailure(failure, job.code.scenario)
  } catch (error) {
    if (isInputError(error)) return undefined
    throw error
  }
  const failed = await unlessTolerated({ ...failure, plan: storedPlan(failure) }, job)
  const isSame = failed?.violations[0]?.check === failure.violation.check
  return isSame && (claims === true || failed.outsideModel.length === 0) ? failed : undefined
}

function reportStored(
  failed: RunResult,
  { violation }: Failure,
  place: TestContext,
  file: string,
): Promise<Outcome> {
  // The stored plan is already shrunk, unless it now violates another check.
  const isAsThen = failed.violations[0]?.check === violation.check
  return reportRun(failed, place, `it was found before, and runs first: ${file}`, isAsThen ? 0 : undefined)
}

async function judgeSimilar(
  passing: readonly Regression[],
  place: TestContext,
  isDeep: boolean,
): Promise<Outcome | undefined> {
  const { testFile } = place.files
  const file = regressionsFile(testFile)
  for (const line of passing) {
    const { failure, fixed } = line
    const nearby = await judgeFix(failure, place.job, { isDeep, fix: fixed })
    const { failed, runs, fix } = nearby
    if (failed !== undefined)
      return reportRun(
        failed,
        place,
        `the plan stored in ${file} passes with the changed code, but this similar plan fails (attempt ${runs})`,
      )
    if (fix === undefined)
      warn(
        line,
        `${answerOf(nearby, failure)}. To test a fix deeply, once: ${replayCommand(`${file}#${idOf(failure)}`)} --nearby`,
      )
    else if (isDeep) {
      keepRegression(testFile, { ...line, fixed: fix })
      warn(line, `${answerOf(nearby, failure)}. This is recorded in ${file}`)
    }
  }
  return undefined
}

/** Runs the plan of a failure without the changes that earlier runs have made to shared objects. */
function runOf(failure: Failure, { job: { code } }: TestContext): Promise<RunResult> {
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
  return OuterState.of(code.scenario, code.parameters)?.asAtFirst(work) ?? work()
}

function assertValid(failure: Failure, scenario: Scenario, file: string): void {
  try {
    validateFailure(failure, scenario)
  } catch (error) {
    if (!isInputError(error)) throw error
    throw new InputError(
      file,
      `${nameOf(failure)} no longer fits the scenario: ${error.message}. Change this field in its line`,
    )
  }
}
