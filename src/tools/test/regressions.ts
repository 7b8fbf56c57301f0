import { relative } from 'node:path'
import { structureKey } from 'seedbed/check'
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { writeWhole } from '../files/write-whole.js'
import { InputError } from '../../engine/input/index.js'
import { parseFailure, type Failure } from 'seedbed/search'

/** A failure that a test found earlier. */
export interface Regression {
  /** The full name of the test. */
  readonly test: string
  readonly failure: Failure
}

/** Returns the file that stores the failures of a test file, in the same folder. */
export function regressionsFile(testFile: string): string {
  return `${testFile}.seedbed.json`
}

/**
 * Returns the failures that tests of this file found earlier. They run first.
 *
 * @throws InputError when the file is damaged
 */
export function readRegressions(testFile: string): Regression[] {
  const file = regressionsFile(testFile)
  if (!existsSync(file)) return []
  try {
    const data = JSON.parse(withoutSlips(readFileSync(file, 'utf8'))) as { regressions: Regression[] }
    return data.regressions.map(({ test, failure }) => ({
      test,
      failure: parseFailure(JSON.stringify(failure)),
    }))
  } catch (error) {
    throw new InputError(file, `it cannot be read (${(error as Error).message}); repair or delete it`)
  }
}

/** Removes a byte-order mark, and the comma that stays when someone deletes the last line of the list. */
function withoutSlips(text: string): string {
  return text.replace(/^\uFEFF/, '').replace(/,(\s*\]\s*\}\s*)$/, '$1')
}

/** Adds a failure if it is new. The file is sorted and has one line per failure, so that its versions merge well. The trail is omitted: it is long, and the plan is sufficient. */
export function keepRegression(testFile: string, regression: Regression): void {
  writeRegressions(testFile, [...readRegressions(testFile), regression])
}

/** Replaces all stored failures of a test file. */
export function writeRegressions(testFile: string, regressions: readonly Regression[]): void {
  if (regressions.length === 0) return rmSync(regressionsFile(testFile), { force: true })
  const kept = new Map<string, string>()
  for (const { test, failure } of regressions) {
    kept.set(
      `${test}\n${failure.violation.check}\n${String(failure.seed).padStart(16, '0')}\n${identityOf(failure)}`,
      JSON.stringify({ test, failure: { ...failure, trail: '' } }),
    )
  }
  const lines = [...kept].sort(([one], [other]) => (one < other ? -1 : 1)).map(([, line]) => `    ${line}`)
  writeWhole(
    regressionsFile(testFile),
    `{\n  "seedbed": "regressions",\n  "regressions": [\n${lines.join(',\n')}\n  ]\n}\n`,
  )
}

/** Returns a text that is equal for failures with the same input. Two bugs may violate one check with one seed. */
function identityOf({
  parameters,
  mutant,
  plan: { software: _, nodeDefaults: __, ...plan },
}: Failure): string {
  return structureKey(JSON.parse(JSON.stringify([parameters, mutant, plan])))
}

/** Returns a warning for each name in the file that is not among those of the tests. */
export function orphanWarnings(testFile: string, tests: readonly string[]): string[] {
  const names = new Set(readRegressions(testFile).map(({ test }) => test))
  const file = relative('', regressionsFile(testFile))
  return [...names]
    .filter((name) => !tests.includes(name))
    .map(
      (name) =>
        `seedbed: ${file} has failures of "${name}", which is not a simTest of this file. If the test has a new name, write it into their field "test"`,
    )
}
