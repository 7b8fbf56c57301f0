/** Reports stored failures that no test runs. */
import { existsSync } from 'node:fs'
import { appendWarningCode } from '../../engine/input/index.js'
import { readRegressions, regressionsFile } from '../files/regressions.js'
import { printWarning } from '../../engine/input/warn.js'

/** Returns a warning for each test name in the regression file that matches no test. */
export function collectOrphanWarnings(
  testFile: string,
  tests: readonly string[],
  reason = 'is not a test of this file',
): string[] {
  // An entry from `assertPasses` is stored under its scenario's name. It is not orphaned if its `runner.title` matches an existing test.
  const lines = readRegressions(testFile).filter(
    ({ runner }) => !tests.some((name) => name === runner?.title),
  )
  return [...new Set(lines.map(({ test }) => test))]
    .filter((name) => !tests.includes(name))
    .map((name) =>
      appendWarningCode(
        'stored-test-missing',
        `seedbed: ${regressionsFile(testFile)} has failures of "${name}", which ${reason}. If the test has a new name, write it into their field "test"`,
      ),
    )
}

/** Returns a warning for each regression file whose test file no longer exists. */
export function collectStrayFileWarnings(testFiles: readonly string[]): string[] {
  return testFiles
    .filter((file) => !existsSync(file))
    .map((file) =>
      appendWarningCode(
        'stored-file-orphaned',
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
      for (const warning of collectOrphanWarnings(file, tests(), 'has not run')) printWarning(warning)
    } catch {
      // The tests have already reported the corrupt regression file.
    }
}
