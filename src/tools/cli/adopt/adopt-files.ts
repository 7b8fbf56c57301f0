import { readdirSync } from 'node:fs'
import { basename, dirname, join, relative, resolve } from 'node:path'
import { InputError, invalidValue, formatValue, unknownWord } from '../../../engine/input/index.js'
import { refused } from '../../files/bad-input.js'
import { advise } from '../../files/advise.js'
import {
  idOf,
  isStored,
  keepRegression,
  lineOf,
  readRegressions,
  type Regression,
  regressionsFile,
} from '../../files/regressions.js'
import { readFailureFile, type StoredFailure } from '../../files/stored-failures.js'
import { assertWritableFile, statOf } from '../../files/write-whole.js'
import { loadScenario } from '../../load/scenario.js'
import { Exit } from '../exit-code.js'
import { formatLabel } from '../output/layout.js'
import { print } from '../output/print.js'
import { RunnerSession } from '../runner/ask-runner.js'
import type { ListedTest } from '../runner/request.js'

/** The options of `seedbed adopt`. */
export interface AdoptArguments {
  readonly into?: string
  readonly test?: string
}

interface RegressionToAdopt extends Regression {
  readonly testFile: string
}

/** Adds failure files to the stored failures of their tests. It checks all files before it writes any. */
export async function adoptFiles(files: readonly string[], options: AdoptArguments): Promise<Exit> {
  const checked: (RegressionToAdopt & { readonly isNew: boolean })[] = []
  for (const stored of files.flatMap(expandWildcard).map((file) => readFailureFile(file))) {
    const one = await prepareAdoption(stored, options).catch((error: unknown) => {
      throw refused(error, `${stored.file} cannot be adopted`, stored.file)
    })
    assertWritableFile(regressionsFile(one.testFile), '--into')
    checked.push({ ...one, isNew: !isStored(one.testFile, one) })
  }
  const added = checked.filter(({ isNew }) => isNew)
  for (const file of new Set(added.map(({ testFile }) => testFile)))
    keepRegression(file, ...added.filter(({ testFile }) => testFile === file))
  for (const { testFile, isNew, test, failure } of checked) {
    const file = regressionsFile(testFile)
    print(
      `the test "${test}" ${isNew ? 'now' : 'already'} begins with this failure of ${failure.violation.check}`,
    )
    print(`${formatLabel('commit')}${file}`)
    print(`${formatLabel('replay')}${advise.replay(`${file}#${idOf(failure)}`)}`)
  }
  return Exit.passed
}

/** Expands a pattern such as `downloads/*.json`, which cmd.exe and PowerShell pass on unchanged. */
function expandWildcard(pattern: string): string[] {
  const folder = dirname(pattern)
  const parts = basename(pattern).split('*')
  if (parts.length !== 2 || !statOf(folder)?.isDirectory()) return [pattern]
  // As in a shell, `*` does not match a leading dot.
  const names = readdirSync(folder).filter(
    (name) =>
      name.startsWith(parts[0]) && name.endsWith(parts[1]) && (parts[0] !== '' || !name.startsWith('.')),
  )
  return names.length === 0 ? [pattern] : names.sort().map((name) => join(folder, name))
}

async function prepareAdoption(
  stored: StoredFailure,
  { into, test: wanted }: AdoptArguments,
): Promise<RegressionToAdopt> {
  const { failure, test, reference } = stored
  if (reference.isRaces || (reference.program ?? reference.goPackage) !== undefined || failure.plan.smoke)
    throw new InputError(
      '',
      'tests store no races, no smoke tests, and no failures of "maelstrom" and "go test"',
    )
  const testFile = into === undefined ? test?.file : resolve(into)
  if (testFile === undefined)
    throw new InputError('--into', 'no test has written this file; give the path of a test file')
  if (statOf(testFile) === undefined)
    throw new InputError('--into', `there is no file ${relative('', testFile)}; give the path of a test file`)
  const isOwn = testFile === test?.file && (wanted ?? test.name) === test.name
  if (isOwn && into === undefined && test.owner !== undefined) return { testFile, ...lineOf(failure, test) }
  try {
    return {
      testFile,
      ...(await requestRegressionFromTest(
        stored,
        testFile,
        wanted ?? (into === undefined ? test?.name : undefined),
      )),
    }
  } catch (error) {
    // A failure file may lack the test metadata, and its runner may not start on this machine.
    if (isOwn && into === undefined) return { testFile, ...lineOf(failure, test) }
    throw error
  }
}

/** Starts the test runner, and returns the regression entry that the matching test would store for this failure. */
async function requestRegressionFromTest(
  stored: StoredFailure,
  testFile: string,
  wanted: string | undefined,
): Promise<Regression> {
  const known =
    testFile === stored.test?.file ? stored.test : readRegressions(testFile).find((line) => line.runner)
  const runner = known?.runner && { ...known.runner, title: undefined }
  const answers = await RunnerSession.find({ file: stored.file, testFile }, runner)
  if (answers.tests.length === 0 || answers.isInterrupted) throw answers.silence(testFile)
  const { name, scenario, marks, misfit } = await findMatchingTest(stored, answers.tests, wanted)
  if (misfit !== undefined) throw new InputError('', misfit)
  return lineOf(stored.failure, { ...marks, runner, file: testFile, name, scenario })
}

async function findMatchingTest(
  { failure, reference, test }: StoredFailure,
  tests: readonly ListedTest[],
  given: string | undefined,
): Promise<ListedTest> {
  const namesOf = (some: readonly ListedTest[]): string[] => [...new Set(some.map(({ name }) => name))]
  const wanted = given ?? tests.find(({ name }) => name === test?.name)?.name
  if (wanted !== undefined && !namesOf(tests).includes(wanted))
    throw unknownWord('--test', wanted, namesOf(tests), 'a test of this file')
  const scenario =
    wanted ??
    test?.scenario ??
    reference.name ??
    reference.test ??
    (await loadScenario(reference, 'scenario')).name
  const fitting = tests.filter(
    (one) =>
      (wanted === undefined ? one.scenario : one.name) === scenario &&
      (one.marks ?? one.misfit) !== undefined,
  )
  if (namesOf(fitting).length === 1) return fitting[0]
  if (fitting.length > 0)
    throw invalidValue(
      '--test',
      `one of ${namesOf(fitting)
        .map((name) => formatValue(name))
        .join(', ')}`,
      undefined,
    )
  const mutant = failure.mutant === undefined ? 'no mutant' : `the mutant ${failure.mutant}`
  throw new InputError(
    '--into',
    `no test of this file runs "${scenario}" with ${mutant} and the parameters ${JSON.stringify(failure.parameters)}`,
  )
}
