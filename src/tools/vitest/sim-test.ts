import { relative } from 'node:path'
import type { Parameters, Scenario, Sim } from 'seedbed'
import { assertPasses, type AssertPassesOptions } from 'seedbed/test'
import { test, type TestContext } from 'vitest'
import { InputError, invalidValue } from '../../engine/input/index.js'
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
  /** The test's wall-clock timeout, in milliseconds. Shrinking stops in time to report the failure. Default: ten minutes, plus `budget`. */
  readonly timeout?: number
  /** For a scripted test (`story`): whether the scenario's faults and workload run after the script. A number sets their duration in milliseconds. Default: false. */
  readonly handOver?: boolean | number
  /** For a scripted test (`story`): 1 reruns the script with an additional fault injected at its steps, and 2 with pairs of faults. Default: 0. */
  readonly furtherFaults?: 0 | 1 | 2
}

const rules: Record<keyof SimTestOptions, Rule> = {
  ...OPTIONS_OF_RUNNERS,
  handOver: anything,
  furtherFaults: anything,
}

/**
 * Defines a vitest test that runs a scenario with many seeds (a campaign), as `seedbed run` does. Unless the campaign passes, the test fails with
 * the shrunk plan and the replay command. Failures are stored in `<test file>.seedbed.json`, and run first in later test runs.
 * A function as the last argument makes it a scripted test, which drives each run step by step; see `story`.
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

/** Defines a skipped test. */
simTest.skip = ((...given: unknown[]) => define(test.skip, given, new Error())) as Define

/** Defines a test, and skips the tests of its file that have no `only`. */
simTest.only = ((...given: unknown[]) => define(test.only, given, new Error())) as Define

/**
 * Defines one test per row, and formats its name as `test.each` does. Pass a function that returns a row's scenario, or pass a scenario,
 * in which case each row holds its parameters. A test script receives the row as its second argument.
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
      throw invalidValue('simTest.each', 'called with a non-empty array of rows', rows)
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

/** The two overloads of `simTest`. */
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
  // package.json accepts any vitest version, but `test.for` requires vitest 2.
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
  // A plain `npx vitest` would lack the runner options that the failure file cannot store.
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

/** Returns the command that reruns one test. Windows shells share no syntax for variables, so there the command relies on stored failures running first. */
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
