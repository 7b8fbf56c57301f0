import { relative } from 'node:path'
import type { Parameters, Scenario, Sim } from 'seedbed'
import { assertPasses, type AssertPassesOptions } from 'seedbed/test'
import { test, type TestContext } from 'vitest'
import { type OptionRule, parseOption } from '../../engine/input/parse-options.js'
import { InputError, invalidArgument } from '../../engine/input/index.js'
import { anyValueRule, applyOptionRules, objectRule } from '../../runs/run/option-rules.js'
import { advise } from '../files/advise.js'
import { quotedPath } from '../files/quoted.js'
import { getCurrentTest, getTestNamePath, type VitestTask } from '../campaign/current-test.js'
import { describeRunner, needsNoOptions } from '../campaign/runner/describe-runner.js'
import { TEST_OPTION_RULES } from '../test/options.js'
import { examineOrphans } from '../test/orphans.js'
import { readSimTest } from './sim-test-call.js'
import type { ParameterOverrides } from '../../runs/scenario/types.js'
import { printWarning } from '../../runs/secrets/warn.js'
import { type Gap } from '../../engine/input/gap.js'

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

const OPTION_RULES: Record<keyof SimTestOptions, OptionRule> = {
  ...TEST_OPTION_RULES,
  handOver: anyValueRule,
  furtherFaults: anyValueRule,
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
  options?: SimTestOptions<ParameterOverrides<P, G>>,
): void
export function simTest<P = Parameters, N = unknown, C = unknown, const G extends Parameters = Parameters>(
  name: string,
  scenario: Scenario<P, N, C>,
  options: SimTestOptions<ParameterOverrides<P, G>> | undefined | ((sim: Sim<Scenario<P, N, C>>) => unknown),
  script?: (sim: Sim<Scenario<P, N, C>>) => unknown,
): void
/** Defines a test with a name, and with the default options. @public */
export function simTest<P = never>(
  name: string | Scenario<P>,
  scenario: Scenario,
  ...none: UnlessScenario<P>
): void
export function simTest(...given: unknown[]): void {
  defineTest(test, given, new Error())
}

/** Defines a skipped test. */
simTest.skip = ((...given: unknown[]) => defineTest(test.skip, given, new Error())) as DefineSimTest

/** Defines a test, and skips the tests of its file that have no `only`. */
simTest.only = ((...given: unknown[]) => defineTest(test.only, given, new Error())) as DefineSimTest

/**
 * Defines one test per row, and formats its name as `test.each` does. Pass a function that returns a row's scenario, or pass a scenario,
 * in which case each row holds its parameters. A test script receives the row as its second argument.
 */
simTest.each =
  <Row>(rows: readonly Row[]) =>
  <P = Parameters, N = unknown, C = unknown>(
    name: string,
    scenario: Scenario<P, N, C> | ((row: Row) => Scenario<P, N, C>),
    options?: SimTestOptions | ((sim: Sim<Scenario<P, N, C>>, row: Row) => unknown),
    script?: (sim: Sim<Scenario<P, N, C>>, row: Row) => unknown,
  ): void => {
    checkVitestVersion()
    if (!Array.isArray(rows) || rows.length === 0)
      throw invalidArgument('simTest.each', 'the first argument', 'a non-empty array of rows', rows)
    const definition = new Error()
    const timeout = getTestTimeout(typeof options === 'object' ? options : {})
    test.for<Row>(rows)(name, { timeout }, (row, { task, skip }) => {
      const rest = [options, script].map((one) =>
        typeof one === 'function' ? (sim: never) => one(sim, row) : one,
      )
      const call = readSimTest<SimTestOptions>([
        name,
        typeof scenario === 'function' ? scenario(row) : scenario,
        ...rest,
      ])
      const ofRow = typeof scenario === 'function' ? {} : parseOption(objectRule, row, 'simTest.each')
      const parameters = { ...call.options.parameters, ...(ofRow as Parameters) }
      return runTest(call.scenario, { ...call.options, parameters }, { task, skip }, definition)
    })
  }

/** The two overloads of `simTest`. */
interface DefineSimTest {
  <P = Parameters, const G extends Parameters = Parameters>(
    scenario: Scenario<P>,
    options?: SimTestOptions<ParameterOverrides<P, G>>,
  ): void
  <P = Parameters, N = unknown, C = unknown, const G extends Parameters = Parameters>(
    name: string,
    scenario: Scenario<P, N, C>,
    options:
      | SimTestOptions<ParameterOverrides<P, G>>
      | undefined
      | ((sim: Sim<Scenario<P, N, C>>) => unknown),
    script?: (sim: Sim<Scenario<P, N, C>>) => unknown,
  ): void
  <P = never>(name: string | Scenario<P>, scenario: Scenario, ...none: UnlessScenario<P>): void
}

/**
 * Demands a further argument if the first one is a scenario. The compiler then skips the signature with a name, and reports a wrong option of
 * `simTest(scenario, options)` at its place, without a list of all signatures.
 */
type UnlessScenario<P> = [P] extends [never] ? [] : [never]

const getTestTimeout = ({ timeout, budget }: SimTestOptions): number =>
  timeout ?? 600_000 + (Number(budget) || 0)

function checkVitestVersion(): void {
  // package.json accepts any vitest version, but `test.for` requires vitest 2.
  if (typeof test.for !== 'function')
    throw new InputError('simTest', 'requires vitest 2 or later; use assertPasses of seedbed/test')
}

function defineTest(as: typeof test.skip, given: readonly unknown[], definition: Error): void {
  checkVitestVersion()
  const { name, scenario, options } = readSimTest<SimTestOptions>(given)
  scenariosByName.set(name, [...(scenariosByName.get(name) ?? []), scenario])
  as(name, { timeout: getTestTimeout(options) }, ({ task, skip }) =>
    runTest(scenario, options, { task, skip }, definition),
  )
}

async function runTest(
  scenario: Scenario,
  options: SimTestOptions,
  { task, skip }: Pick<TestContext, 'task' | 'skip'>,
  definition: Error,
): Promise<void> {
  applyOptionRules('simTest', options, OPTION_RULES)
  const file = task.file.filepath
  const names = getTestNamePath(task)
  const position = {
    id: task.id,
    tests: listTestNames(task.file),
    task,
    definition,
    gaps: findOrphanGaps(task.file),
  }
  // Suggest a vitest command only if the runner had no options that this command would lack.
  const rerun = (failure: string | undefined): string => {
    const runner = describeRunner(getCurrentTest(task), file, names.join(' '))
    return runner !== undefined && !needsNoOptions(runner)
      ? `run this test again${failure === undefined ? '' : ` with SEEDBED_REPLAY=${quotedPath(failure)}`}`
      : advise.vitest(relative('', file), names, failure)
  }
  await assertPasses(scenario, {
    ...options,
    timeout: getTestTimeout(options),
    file,
    name: names.join(' '),
    rerun,
    skip,
    position,
  })
}

/** The scenarios of the defined tests, by their names without those of their suites. */
const scenariosByName = new Map<string, Scenario[]>()

/** For each test file, its stored failures whose test is gone. */
const gapsByFile = new WeakMap<object, Gap[]>()

function findOrphanGaps(file: VitestTask & { readonly filepath: string }): Gap[] {
  if (!gapsByFile.has(file)) {
    const listScenarios = (task: VitestTask): Scenario[][] =>
      task.tasks?.flatMap(listScenarios) ?? [scenariosByName.get(task.name) ?? []]
    const { gaps, warnings } = examineOrphans(file.filepath, listTestNames(file), listScenarios(file))
    gapsByFile.set(file, gaps)
    for (const warning of warnings) printWarning(warning)
  }
  return gapsByFile.get(file)!
}

const listTestNames = (task: VitestTask): string[] =>
  task.tasks?.flatMap(listTestNames) ?? [getTestNamePath(task).join(' ')]
