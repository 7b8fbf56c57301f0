import { relative } from 'node:path'
import type { Parameters, Scenario, Sim } from 'seedbed'
import { assertPasses, type AssertPassesOptions } from 'seedbed/test'
import { test, type TestContext } from 'vitest'
import { InputError, shown } from '../../engine/input/index.js'
import { anything, checkedOptions, record, type Rule } from '../../runs/run/check-options.js'
import { quotedPath, quotedPattern } from '../files/quoted.js'
import { currentTest, namesOf, type VitestTask } from '../test/current-test.js'
import { describeRunner } from '../test/describe-runner.js'
import { OPTIONS_OF_RUNNERS } from '../test/options.js'
import { orphanWarnings } from '../test/orphans.js'
import { readSimTest } from '../load/sim-test-call.js'
import type { Given } from '../../runs/scenario/types.js'

/** Options of `simTest`. @public */
export interface SimTestOptions<G = Parameters> extends Omit<
  AssertPassesOptions<G>,
  'file' | 'name' | 'rerun' | 'skip' | 'position'
> {
  /** The timeout of the test runner, ms of real time. Shrinking ends early enough for the message. Default: ten minutes, plus `budget`. */
  readonly timeout?: number
  /** For a story: whether the faults and the workload of the scenario follow it. A number is their duration, ms. Default: false. */
  readonly handOver?: boolean | number
  /** For a story: with 1, it also runs with further faults at its steps; with 2, with pairs of them. Default: 0. */
  readonly furtherFaults?: 0 | 1 | 2
}

const rules: Record<keyof SimTestOptions, Rule> = {
  ...OPTIONS_OF_RUNNERS,
  handOver: anything,
  furtherFaults: anything,
}

/**
 * Defines a test that runs the campaign of `seedbed run`. The test fails unless the campaign passes, with a small plan and the
 * command that replays it. Failures are stored in `<test file>.seedbed.json`. Later test runs begin with them.
 * A function as the last argument drives each run step by step; see `story`.
 *
 * @throws InputError (in the test) when an option or an environment variable is invalid
 *
 * @example
 * ```ts
 * simTest(raftKv, { seeds: 'auto' }) // from 'seedbed/vitest'
 * ```
 * @public
 */
export function simTest<P = Parameters, const G extends Parameters = Parameters>(
  scenario: Scenario<P>,
  options?: SimTestOptions<Given<P, G>>,
): void
export function simTest<
  P = Parameters,
  N = Record<string, any>,
  C = unknown,
  const G extends Parameters = Parameters,
>(
  name: string,
  scenario: Scenario<P, N, C>,
  options?: SimTestOptions<Given<P, G>> | ((sim: Sim<Scenario<P, N, C>>) => unknown),
  script?: (sim: Sim<Scenario<P, N, C>>) => unknown,
): void
export function simTest(...given: unknown[]): void {
  define(test, given, new Error())
}

/** Defines a test that does not run. */
simTest.skip = ((...given: unknown[]) => define(test.skip, given, new Error())) as Define

/** Defines a test, and skips the tests of its file that have no `only`. */
simTest.only = ((...given: unknown[]) => define(test.only, given, new Error())) as Define

/**
 * Defines a test for each row, and fills in its name as `test.each` does. Give a function that returns the scenario of a row. If you give a
 * scenario instead, each row has its parameters. A story gets the row as its second argument.
 */
simTest.each =
  <Row>(rows: readonly Row[]) =>
  <P = Parameters, N = Record<string, any>, C = unknown>(
    name: string,
    scenario: Scenario<P, N, C> | ((row: Row) => Scenario<P, N, C>),
    options?: SimTestOptions | ((sim: Sim<Scenario<P, N, C>>, row: Row) => unknown),
    script?: (sim: Sim<Scenario<P, N, C>>, row: Row) => unknown,
  ): void => {
    checkVersion()
    if (!Array.isArray(rows) || rows.length === 0)
      throw new InputError('simTest.each', `found ${shown(rows)}; expected a list with at least one row`)
    const definition = new Error()
    const timeout = timeoutOf(typeof options === 'object' ? options : {})
    test.for<Row>(rows)(name, { timeout }, (row, { task, skip }) => {
      const rest = [options, script].map((one) =>
        typeof one === 'function' ? (sim: never) => one(sim, row) : one,
      )
      const call = readSimTest<SimTestOptions>([
        name,
        typeof scenario === 'function' ? scenario(row) : scenario,
        ...rest,
      ])
      const ofRow = typeof scenario === 'function' ? {} : record(row, 'simTest.each')
      const parameters = { ...call.options.parameters, ...(ofRow as Parameters) }
      return runTest(call.scenario, { ...call.options, parameters }, { task, skip }, definition)
    })
  }

/** The two forms of `simTest`. */
interface Define {
  <P = Parameters, const G extends Parameters = Parameters>(
    scenario: Scenario<P>,
    options?: SimTestOptions<Given<P, G>>,
  ): void
  <P = Parameters, N = Record<string, any>, C = unknown, const G extends Parameters = Parameters>(
    name: string,
    scenario: Scenario<P, N, C>,
    options?: SimTestOptions<Given<P, G>> | ((sim: Sim<Scenario<P, N, C>>) => unknown),
    script?: (sim: Sim<Scenario<P, N, C>>) => unknown,
  ): void
}

const timeoutOf = ({ timeout, budget }: SimTestOptions): number => timeout ?? 600_000 + (Number(budget) || 0)

function checkVersion(): void {
  // The manifest accepts every version. `test.for` came with vitest 2.
  if (typeof test.for !== 'function')
    throw new InputError('simTest', 'requires vitest 2 or later; use assertPasses of seedbed/test')
}

function define(as: typeof test.skip, given: readonly unknown[], definition: Error): void {
  checkVersion()
  const { name, scenario, options } = readSimTest<SimTestOptions>(given)
  as(name, { timeout: timeoutOf(options) }, ({ task, skip }) =>
    runTest(scenario, options, { task, skip }, definition),
  )
}

async function runTest(
  scenario: Scenario,
  options: SimTestOptions,
  { task, skip }: Pick<TestContext, 'task' | 'skip'>,
  definition: Error,
): Promise<void> {
  checkedOptions('simTest', options, rules)
  const file = task.file.filepath
  const names = namesOf(task)
  const position = { id: task.id, tests: testsIn(task.file), task, definition }
  warnOfOrphans(task.file)
  // A plain `npx vitest` would lack the options that the file cannot store.
  const rerun = (failure: string | undefined): string =>
    describeRunner(currentTest(task), file, names.join(' '))?.partial
      ? `run this test again${failure === undefined ? '' : ` with SEEDBED_REPLAY=${quotedPath(failure)}`}`
      : vitestCommand(file, names, failure)
  await assertPasses(scenario, {
    ...options,
    timeout: timeoutOf(options),
    file,
    name: names.join(' '),
    rerun,
    skip,
    position,
  })
}

/** Returns the command that runs one test again. On Windows, no syntax sets a variable in every shell, so it relies on the stored failures, which run first. */
function vitestCommand(file: string, names: readonly string[], failure: string | undefined): string {
  const command = `npx vitest run ${quotedPath(relative('', file))} -t ${quotedPattern(names)}`
  return failure === undefined || process.platform === 'win32'
    ? command
    : `SEEDBED_REPLAY=${quotedPath(failure)} ${command}`
}

/** The test files whose stored failures have been compared with their tests. */
const compared = new WeakSet<object>()

function warnOfOrphans(file: VitestTask & { readonly filepath: string }): void {
  if (compared.has(file)) return
  compared.add(file)
  for (const warning of orphanWarnings(file.filepath, testsIn(file))) console.warn(warning)
}

const testsIn = (task: VitestTask): string[] => task.tasks?.flatMap(testsIn) ?? [namesOf(task).join(' ')]
