/** Reports stored failures that no test runs. */
import { readdirSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { readRegressions, REGRESSIONS, regressionsFile } from '../files/regressions.js'
import { statOf } from '../files/write-whole.js'

/** Returns a warning for each name in the file that is not among those of the tests. */
export function orphanWarnings(
  testFile: string,
  tests: readonly string[],
  reason = 'is not a test of this file',
): string[] {
  return [...new Set(readRegressions(testFile).map(({ test }) => test))]
    .filter((name) => !tests.includes(name))
    .map(
      (name) =>
        `seedbed: ${regressionsFile(testFile)} has failures of "${name}", which ${reason}. If the test has a new name, write it into their field "test"`,
    )
}

/** Returns a warning for each file of stored failures in a folder whose test file is gone. */
export function strayFileWarnings(folder: string): string[] {
  const names = statOf(folder) === undefined ? [] : readdirSync(folder)
  return names
    .filter((name) => name.endsWith(REGRESSIONS) && !names.includes(name.slice(0, -REGRESSIONS.length)))
    .map(
      (name) =>
        `seedbed: ${relative('', join(folder, name))} belongs to no test file. Rename or move it with its tests`,
    )
}

/** The tests that have begun in this process, by their file. */
const begun = new Map<string, string[]>()

/** Call it when a test begins. `assertPasses` does not know the other tests, so it can report their failures only at the end of the process. */
export function watchForOrphans(testFile: string, test: string): void {
  // With `--test-name-pattern`, other tests are left out on purpose.
  if (begun.size === 0 && !process.execArgv.some((option) => /^--test-(name|skip|only)/.test(option)))
    process.once('beforeExit', warnOfUnused)
  if (begun.get(testFile)?.push(test)) return
  begun.set(testFile, [test])
  if (statOf(testFile) !== undefined)
    for (const warning of strayFileWarnings(dirname(testFile))) console.warn(warning)
}

function warnOfUnused(): void {
  for (const [file, tests] of begun)
    try {
      for (const warning of orphanWarnings(file, tests, 'has not run')) console.warn(warning)
    } catch {
      // Its tests have reported the damaged file.
    }
}
