/** Replays or shrinks a failure inside its test, so that the runner's aliases and mocks apply. */
import { existsSync } from 'node:fs'
import { relative } from 'node:path'
import { InputError, unknownWord } from '../../../engine/input/index.js'
import type { FailingTestInfo } from '../../../runs/search/failing-test.js'
import { quotedPath } from '../../files/quoted.js'
import type { StoredFailure } from '../../files/stored-failures.js'
import { Exit } from '../exit-code.js'
import { printNote } from '../output/print.js'
import { saveInterimResult } from '../supervised/known.js'
import { RunnerSession, type RunnerQuery } from './ask-runner.js'
import type { ListedTest, RequestedCommand } from './request.js'

/**
 * Runs the command inside the failure's test. Returns undefined if no test is available, and the caller must load the scenario
 * module itself.
 *
 * @throws InputError
 */
export async function runInTestRunner(
  stored: StoredFailure,
  work: RequestedCommand,
): Promise<Exit | undefined> {
  const { file, test, reference } = stored
  if (test === undefined) return undefined
  const question: RunnerQuery = { file, testFile: test.file, test: test.name }
  // Usually the test name is unique, so the command can run at once. `--nearby` modifies the stored failures, so it must verify that first.
  const isEager = !('nearby' in work.options) && !test.shared && !test.runner?.partial
  const first = existsSync(test.file)
    ? await RunnerSession.find({ ...question, ...(isEager && { work: { ...work, by: 0 } }) }, test.runner)
    : undefined
  if (first?.isInterrupted) return printRunnerOutput(first, test)
  if (!first?.wanted.length) {
    if (reference.test !== undefined) throw createMissingTestError(first, stored, test)
    printNote(
      `the test "${test.name}" cannot be started. Its scenario is loaded without the aliases and mocks of its runner`,
    )
    return undefined
  }
  if (isEager && first.wanted.length === 1) return printRunnerOutput(first, test)
  const tried = isEager ? await first.again(question) : first
  if (tried.isInterrupted) return printRunnerOutput(tried, test)
  const { number, run } = selectTest(tried.wanted, stored, test)
  if (test.runner?.partial && run?.verdict === 'pass') {
    printNote(
      `the plan passes, but ${test.runner.name} may have had options or variables that the file cannot store, so this replay may have loaded different code. Run the test as usual, with SEEDBED_REPLAY=${quotedPath(file)} or SEEDBED_NEARBY=1`,
    )
    return Exit.undecided
  }
  return printRunnerOutput(await first.again({ ...question, work: { ...work, by: number! } }), test)
}

/**
 * Asks the test of a failure for the module that exports its scenario, and for the result of the plan.
 *
 * @throws InputError if the test cannot be started
 */
export async function findModuleOfTest(
  stored: StoredFailure,
  test: FailingTestInfo,
): Promise<Pick<ListedTest, 'module' | 'run'>> {
  const question: RunnerQuery = { file: stored.file, testFile: test.file, test: test.name, findsModule: true }
  const answers = existsSync(test.file) ? await RunnerSession.find(question, test.runner) : undefined
  if (!answers?.wanted.length) throw createMissingTestError(answers, stored, test)
  return selectTest(answers.wanted, stored, test)
}

function printRunnerOutput(answers: RunnerSession, { file, runner }: FailingTestInfo): Exit {
  const { exit, stdout } = answers
  saveInterimResult('', exit ?? Exit.badInput)
  if (exit === undefined) throw answers.silence(file)
  process.stdout.write(stdout)
  if (runner === undefined && exit === Exit.passed)
    printNote(
      `the file names no runner, so its test ran in ${answers.runner.name} with the default configuration`,
    )
  return exit
}

function createMissingTestError(
  answers: RunnerSession | undefined,
  { failure }: StoredFailure,
  { file, name }: FailingTestInfo,
): InputError {
  const path = relative('', file)
  if (answers === undefined) return new InputError('test', `there is no file ${path}`)
  const names = [...new Set(answers.tests.map((one) => one.name))]
  if (names.length === 0) return answers.silence(file)
  if (!names.includes(name)) return unknownWord('test', name, names, `a test of ${path}`)
  return new InputError(
    'mutant',
    `found ${failure.mutant ?? 'none'}; expected that of the test "${name}" of ${path}`,
  )
}

/** Returns the test that reproduces the failure, or any test if all give the same result. @throws InputError otherwise */
function selectTest(
  tests: readonly ListedTest[],
  { failure }: StoredFailure,
  { file, name }: FailingTestInfo,
): ListedTest {
  const fitting = tests.filter(({ run }) => run !== undefined)
  const same = fitting.find(({ run }) => run!.digest === failure.digest && run!.verdict !== 'pass')
  if (same !== undefined || new Set(fitting.map(({ run }) => JSON.stringify(run))).size < 2)
    return same ?? fitting.at(0) ?? tests[0]
  throw new InputError(
    'test',
    `${tests.length} tests of ${relative('', file)} have the name "${name}", and none repeats this failure. Give each its own name, and write it into the field "test"`,
  )
}
