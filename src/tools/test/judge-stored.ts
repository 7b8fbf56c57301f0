import { relative } from 'node:path'
import { type RunResult, configure, type Mutant, type Parameters, type Scenario } from 'seedbed'
import { runAlone, type Failure, searchNearby, validateFailure } from 'seedbed/search'
import { InputError } from '../../engine/input/index.js'
import { causesIn } from '../campaign/findings/causes-in.js'
import { isAccepted } from '../campaign/findings/findings.js'
import { isInputError } from '../files/bad-input.js'
import { regressionsFile } from './regressions.js'
import { type TestContext, type Outcome, reportRun } from './report-failure.js'

/**
 * Returns whether a stored failure belongs to the current test: it must have the same mutant and parameters, except for those that shrinking
 * may have reduced.
 */
export function isOf(
  { parameters: kept, mutant }: Failure,
  scenario: Scenario,
  {
    parameters = {},
    mutant: wanted,
  }: { readonly parameters?: Parameters; readonly mutant?: Mutant | undefined },
): boolean {
  const now = configure(scenario, parameters)
  const { shrinks = {} } = scenario
  return (
    mutant === wanted?.name &&
    Object.entries(kept).every(
      ([name, value]) => value === now[name] || (Object.hasOwn(shrinks, name) && value < now[name]),
    )
  )
}

/**
 * Runs the stored failures of a test. If a run passes and is no longer the recorded one, no similar plan may violate its check. A line on the console says
 * what was tried.
 *
 * @returns undefined if none of them fails the test
 * @throws InputError if a stored plan no longer fits the scenario
 */
export async function judgeStored(place: TestContext): Promise<Outcome | undefined> {
  const { scenario, mutant, parameters } = place.job.code
  const { testFile, test, stored } = place.files
  const file = relative('', regressionsFile(testFile))
  const warn = ({ seed, violation }: Failure, text: string): void =>
    console.warn(
      `seedbed: the stored failure of "${test}" (${violation.check}, seed ${seed}) ${text}. It is in ${file}`,
    )
  const changed: Failure[] = []
  for (const { failure } of stored) {
    if (failure.mutant !== mutant?.name) continue
    if (!isOf(failure, scenario, { parameters, mutant })) {
      warn(failure, `was not run, because it has other parameters: ${JSON.stringify(failure.parameters)}`)
      continue
    }
    assertValid(failure, scenario, file)
    // Earlier releases recorded no versions of programs and no defaults of Node. Empty records select theirs.
    const plan = { software: {}, nodeDefaults: {}, ...failure.plan }
    const result = await runOf({ ...failure, plan }, place)
    if (await isAcceptedRun(result, place)) continue
    if (result.verdict !== 'pass') {
      // The stored plan is already shrunk, unless it now violates another check.
      const isAsThen = result.violations[0]?.check === failure.violation.check
      const known = `it was found before, and runs first: ${file}`
      return reportRun(result, place, known, isAsThen ? 0 : undefined)
    }
    if (result.skippedRules?.includes(failure.violation.check))
      warn(failure, 'passes, because this conformance rule no longer judges these processes')
    else if (result.digest !== failure.digest) changed.push(failure)
  }
  return judgeSimilar(changed, place, file, warn)
}

/** Searches near the stored failures whose runs have changed and pass. */
async function judgeSimilar(
  changed: readonly Failure[],
  place: TestContext,
  file: string,
  warn: (failure: Failure, text: string) => void,
): Promise<Outcome | undefined> {
  const { scenario, mutant } = place.job.code
  for (const failure of changed) {
    const { runs, failed } = await searchNearby(failure, scenario, mutant)
    const result = failed && (await runOf(failed, place))
    if (result && (await isAcceptedRun(result, place))) continue
    if (result?.verdict === 'fail') {
      const known = `the plan stored in ${file} passes with the changed code, but this similar plan fails (attempt ${runs})`
      return reportRun(result, place, known)
    }
    if (result === undefined)
      warn(failure, `passes with the changed code, and none of ${runs} similar plans violates this check`)
    else
      warn(
        failure,
        `passes with the changed code; similar plan ${runs} failed, but passes when it runs alone`,
      )
  }
  return undefined
}

/** Runs the plan of a failure with a trace, as if it were the first run. */
async function runOf(
  { seed, parameters, plan }: Pick<Failure, 'seed' | 'parameters' | 'plan'>,
  { job }: TestContext,
): Promise<RunResult> {
  const { scenario, mutant } = job.code
  const options = { trace: true, outsideModel: true, quiet: true, ...(mutant && { mutant }) }
  return (await runAlone(scenario, { seed, parameters, plan, ...options })).result
}

async function isAcceptedRun(result: RunResult, { job: { accepted, code } }: TestContext): Promise<boolean> {
  if (result.verdict !== 'fail' || !accepted?.ids.length) return false
  return isAccepted({ ...result, causes: await causesIn(result, code.scenario, code.mutant) }, accepted.ids)
}

function assertValid(failure: Failure, scenario: Scenario, file: string): void {
  try {
    validateFailure(failure, scenario)
  } catch (error) {
    if (!isInputError(error)) throw error
    const stored = `the stored failure (${failure.violation.check}, seed ${failure.seed})`
    throw new InputError(
      file,
      `${stored} no longer fits the scenario: ${error.message}. Edit its line, or delete the line to retire it`,
    )
  }
}
