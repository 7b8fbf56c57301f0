/** Reports stored failures that no test runs. */
import { existsSync } from 'node:fs'
import { readRegressions, type Regression, regressionsFile } from '../files/regressions.js'
import { printWarning } from '../../runs/secrets/warn.js'
import { asUnclearOwnerWarning } from '../files/unclear-owner.js'
import { type Gap } from '../../engine/input/gap.js'
import { type Scenario } from 'seedbed'
import { hashScenario } from './scenario-hash.js'

/** Returns the stored failures whose name matches no test. */
function listOrphans(testFile: string, tests: readonly string[]): Regression[] {
  // An entry from `assertPasses` is stored under its scenario's name. It is not orphaned if its `runner.title` matches an existing test.
  return readRegressions(testFile).filter(
    ({ test, runner }) => !tests.some((name) => name === test || name === runner?.title),
  )
}

const describeOrphan = (testFile: string, name: string, reason: string): string =>
  `${regressionsFile(testFile)} has failures of "${name}", which ${reason}. If the test has a new name, write it into their field "test"`

const toWarnings = (testFile: string, lines: readonly Regression[], reason: string): string[] =>
  [...new Set(lines.map(({ test }) => test))].map((name) =>
    asUnclearOwnerWarning(`seedbed: ${describeOrphan(testFile, name, reason)}`),
  )

const NOT_A_TEST = 'is not a test of this file'

export const toMissingTestGap = (testFile: string, { test }: Regression): Gap => ({
  code: 'stored-test-missing',
  subject: test,
  message: `${describeOrphan(testFile, test, NOT_A_TEST)}. If it is gone, delete their lines`,
})

/**
 * Finds the stored failures whose test is gone. They are gaps, unless a test may still run them under another name.
 *
 * @param tests - the names of all tests of the file, also of those that are skipped
 * @param scenarios - for each of them, the scenarios that `simTest` has defined under its name
 */
export function examineOrphans(
  testFile: string,
  tests: readonly string[],
  scenarios: readonly (readonly Scenario[])[],
): { readonly gaps: Gap[]; readonly warnings: string[] } {
  // Another test may call `assertPasses`. Its failures have a title, or no runner if an early release has stored them.
  const hasOtherTests = scenarios.some(({ length }) => length === 0)
  const mayRun = ({ failure, owner, runner }: Regression): boolean =>
    (hasOtherTests && (runner === undefined || runner.title !== undefined)) ||
    scenarios.flat().some((one) => one.name === failure.scenario || hashScenario(one) === owner)
  const orphans = listOrphans(testFile, tests)
  const lost = orphans.filter((line) => !mayRun(line))
  return {
    gaps: lost.map((line) => toMissingTestGap(testFile, line)),
    warnings: toWarnings(
      testFile,
      orphans.filter((line) => !lost.includes(line)),
      NOT_A_TEST,
    ),
  }
}

/** Returns a warning for each regression file whose test file no longer exists. */
export function collectStrayFileWarnings(testFiles: readonly string[]): string[] {
  return testFiles
    .filter((file) => !existsSync(file))
    .map((file) =>
      asUnclearOwnerWarning(
        `seedbed: ${regressionsFile(file)} belongs to no test file. Rename or move it with its tests`,
      ),
    )
}

/** For each test file of this process, a function that returns the names of the tests that have begun. */
const startedTestsByFile = new Map<string, () => readonly string[]>()

/**
 * Warns about stored failures that no test runs. Call it when a file's first test starts. `assertPasses` does not know the file's other tests,
 * so unused entries can be reported only when the process exits.
 *
 * @param others - the other test files of the project that have stored failures
 */
export function warnOfUnusedRegressions(
  testFile: string,
  others: readonly string[],
  tests: () => readonly string[],
): void {
  // With `--test-name-pattern`, other tests are left out on purpose.
  if (
    startedTestsByFile.size === 0 &&
    !process.execArgv.some((option) => /^--test-(name|skip|only)/.test(option))
  )
    process.once('beforeExit', warnOfOrphansAtExit)
  startedTestsByFile.set(testFile, tests)
  for (const warning of collectStrayFileWarnings(others)) printWarning(warning)
}

function warnOfOrphansAtExit(): void {
  for (const [file, tests] of startedTestsByFile)
    try {
      for (const warning of toWarnings(file, listOrphans(file, tests()), 'has not run')) printWarning(warning)
    } catch {
      // The tests have already reported the corrupt regression file.
    }
}
