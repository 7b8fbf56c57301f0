import { InputError, refuseUnknownFields, shown } from '../../engine/input/index.js'
import { campaign, parseShard, seedPlanner, seedsOfShard, unjudged, unreached } from 'seedbed/search'
import { fileURLToPath } from 'node:url'
import { configure, type Mutant, type Parameters, type RunOptions, type Scenario } from 'seedbed'
import { resolve } from 'node:path'
import { readFailure } from '../files/read-failure.js'
import { describeSkipped } from '../../runs/scenario/index.js'
import type { Home } from './home.js'
import { judgeStored } from './judge-stored.js'
import { type TestContext, runOf, reportFailure, reportReplay } from './report-failure.js'
import { startWatchdog } from './watchdog.js'

/** The seeds or the failure file that a test runs, after the environment variables were applied. */
interface SeedSelection {
  readonly from: number
  readonly seeds: number
  /** A failure file to run instead of seeds. */
  readonly replay?: string
}

/**
 * Applies the environment variables `SEEDBED_SEED` (run only this seed), `SEEDBED_SEEDS` (number of seeds), `SEEDBED_SHARD` (`2/5`: the
 * second of five parts) and `SEEDBED_REPLAY` (a failure file).
 *
 * @throws InputError when one of them is invalid
 */
export function asked(
  given: { readonly from: number; readonly seeds: number },
  env: Readonly<Record<string, string | undefined>>,
): SeedSelection {
  const { SEEDBED_SEED: seed, SEEDBED_SEEDS: seeds, SEEDBED_SHARD: shard, SEEDBED_REPLAY: replay } = env
  if (replay) return { ...given, replay }
  if (seed) {
    if (seeds || shard)
      throw new InputError(
        'SEEDBED_SEED',
        'it selects one seed and cannot be used with SEEDBED_SEEDS or SEEDBED_SHARD',
      )
    return { from: wholeNumber('SEEDBED_SEED', seed, 0, Number.MAX_SAFE_INTEGER), seeds: 1 }
  }
  const all = { from: given.from, seeds: seeds ? wholeNumber('SEEDBED_SEEDS', seeds, 1, 1e9) : given.seeds }
  return shard ? seedsOfShard(parseShard(shard, 'SEEDBED_SHARD'), all) : all
}

/** @throws InputError when it is not a whole number within these bounds */
function wholeNumber(name: string, found: unknown, least: number, most: number): number {
  const value = typeof found === 'string' && /^\d+$/.test(found) ? Number(found) : found
  if (Number.isSafeInteger(value) && (value as number) >= least && (value as number) <= most)
    return value as number
  throw new InputError(name, `${shown(found)} is not a whole number from ${least} to ${most}`)
}

/**
 * Returns the file of the user's code that called a function.
 *
 * @throws InputError when the stack has no such file, because a test runner made the call
 */
function callingFile(called: (...given: never[]) => unknown): string {
  const { stackTraceLimit } = Error
  const prepareStackTrace: unknown = Reflect.get(Error, 'prepareStackTrace')
  const calls: { stack?: NodeJS.CallSite[] } = {}
  try {
    Error.stackTraceLimit = 50
    Error.prepareStackTrace = (_error, sites) => sites
    Error.captureStackTrace(calls, called)
    // The stack is computed when it is first read.
    const files = (calls.stack ?? []).flatMap((site) => site.getFileName() ?? [])
    const file = files.find(
      (one) => !/^node:|[\\/]node_modules[\\/]/.test(one) && /^(file:|\/|\w:)/.test(one),
    )
    if (file === undefined)
      throw new InputError('file', 'the file of this test is not known: give its path, or import.meta.url')
    return plainPath(file)
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit })
  }
}

function plainPath(file: string): string {
  return file.startsWith('file:') ? fileURLToPath(file) : file
}

/** Options of `assertPasses`. @public */
export interface AssertPassesOptions {
  /** The number of seeds. Default: 100. `SEEDBED_SEEDS` sets another number, `SEEDBED_SHARD=2/5` runs one of five parts. */
  readonly seeds?: number
  /** The first seed. Default: 0. `SEEDBED_SEED` runs only one seed. */
  readonly from?: number
  readonly parameters?: Parameters
  readonly strategy?: RunOptions['strategy']
  /** A mutant to run instead of the correct protocol. */
  readonly mutant?: Mutant
  /**
   * The module that exports the scenario, as a path relative to the test file or as `import.meta.url`. `seedbed replay` loads it. Default: a
   * module that the test file imports.
   */
  readonly module?: Home
  /** The maximum number of runs for shrinking a failure. 0 turns shrinking off. Default: as many as a fixed amount of work allows. */
  readonly shrink?: number
  /** The time limit for shrinking, ms. After it, the smallest plan so far is used. Default: none. */
  readonly shrinkFor?: number
  /** The time after which the test runner ends the test, ms. Shrinking ends early enough for the message. Default: none. */
  readonly timeout?: number
  /** The test file, as a path or as `import.meta.url`. Failures are stored next to it. Default: the calling file. */
  readonly file?: string
  /** The name under which failures of this test are stored. Default: the name of the scenario. */
  readonly name?: string
  /**
   * Returns the command that runs this test again. It is printed if `seedbed replay` cannot load the scenario.
   *
   * @param failureFile - the value for `SEEDBED_REPLAY`. Undefined if no file could be written
   */
  readonly rerun?: (failureFile: string | undefined) => string
  /** Called with the reason if `SEEDBED_REPLAY` is a failure of another scenario. Test runners skip the test then. Default: the test passes. */
  readonly skip?: (reason: string) => void
}

const known: Record<keyof AssertPassesOptions, true> = {
  seeds: true,
  from: true,
  parameters: true,
  strategy: true,
  mutant: true,
  module: true,
  shrink: true,
  shrinkFor: true,
  timeout: true,
  file: true,
  name: true,
  rerun: true,
  skip: true,
}

/** The error of a failing test. Its message contains the violated check, the seed, a small plan and the command that replays it. @public */
export class SimulationFailure extends Error {
  override readonly name = 'SimulationFailure'
}

/**
 * Runs a scenario with many seeds, in any test runner. The first run that does not pass throws an error with a small plan and the command that
 * replays it. Failures are stored in `<test file>.seedbed.json`. Later test runs begin with them.
 *
 * @throws SimulationFailure when a run does not pass or a required state is never reached
 * @throws InputError when an option or an environment variable is invalid
 *
 * @example
 * ```ts
 * test('raft', () => assertPasses(raftKv, { seeds: 200 })) // from 'seedbed/test'
 * ```
 * @public
 */
export async function assertPasses(scenario: Scenario, options: AssertPassesOptions = {}): Promise<void> {
  refuseUnknownFields('assertPasses', options, known)
  startWatchdog()
  const testFile = options.file === undefined ? callingFile(assertPasses) : resolve(plainPath(options.file))
  const call = { stack: '' }
  Error.captureStackTrace(call, assertPasses)
  const message = await judge(scenario, options, testFile)
  if (message === undefined) return
  const failure = new SimulationFailure(message)
  // Use the stack of the call, which contains the line of the test. The current stack does not.
  failure.stack = `${failure.name}: ${message}\n${call.stack.split('\n').slice(1).join('\n')}`
  throw failure
}

/** Runs the seeds or the failure file. Returns the message of a failing test, or undefined. */
async function judge(
  scenario: Scenario,
  options: AssertPassesOptions,
  testFile: string,
): Promise<string | undefined> {
  const { seeds = 100, from = 0, mutant, module: home, name = scenario.name, skip } = options
  const { shrink, shrinkFor, timeout = Infinity } = options
  wholeNumber('seeds', seeds, 1, 1e9)
  wholeNumber('from', from, 0, Number.MAX_SAFE_INTEGER)
  const shrinkRuns = shrink === undefined ? undefined : wholeNumber('shrink', shrink, 0, 1e9)
  const shrinkMs = shrinkFor === undefined ? undefined : wholeNumber('shrinkFor', shrinkFor, 1, 1e9)
  if (!(typeof timeout === 'number' && timeout >= 0))
    throw new InputError('timeout', `${shown(timeout)} is not a number of ms, 0 or more`)
  // For test runners, 0 means no limit.
  const deadline = performance.now() + (timeout || Infinity) * SHARE_OF_TIMEOUT
  const range = asked({ from, seeds }, process.env)
  const { rerun } = options
  const place: TestContext = {
    scenario,
    mutant,
    testFile,
    test: name,
    home,
    shrinkRuns,
    shrinkMs,
    deadline,
    rerun,
  }
  if (range.replay !== undefined) {
    const failure = readFailure(range.replay)
    if (!isOther(failure.scenario, scenario)) return reportReplay(failure, range.replay, place)
    skip?.(`${range.replay} is of another scenario`)
    return undefined
  }
  return (await judgeStored(place, options.parameters)) ?? hunt(range, options, place)
}

/** The part of a test's time that may pass before shrinking ends. The rest is for the last runs. */
const SHARE_OF_TIMEOUT = 0.8

function isOther(found: string, { name }: Scenario): boolean {
  return /^[a-z0-9-]+$/.test(found) && found !== name
}

async function hunt(
  range: { from: number; seeds: number },
  { parameters, strategy }: AssertPassesOptions,
  place: TestContext,
): Promise<string | undefined> {
  const { scenario, mutant } = place
  const chosen = {
    ...(parameters && { parameters }),
    ...(mutant && { mutant }),
    ...(strategy && { strategy }),
  }
  const total = await campaign(scenario, { ...range, ...chosen, bail: true })
  const [failed] = total.failures
  const smoke = total.smokeTest?.run
  // Only the smoke test has no strategy. It has no faults to shrink.
  if (smoke !== undefined && failed.strategy === undefined)
    return reportFailure(smoke, { ...place, shrinkRuns: 0 })
  if (failed !== undefined) {
    const { seed } = failed
    const plan = await seedPlanner(scenario, chosen)(seed)
    const result = await runOf({ seed, parameters: configure(scenario, parameters ?? {}), plan }, place)
    if (failed.verdict === 'undecided' && (result.verdict !== 'undecided' || failed.violations.length > 0))
      return `${scenario.name} is undecided with seed ${failed.seed}: ${failed.undecided[0]}`
    if (result.verdict !== 'pass') return reportFailure(result, place)
  }
  if (total.skippedRules)
    console.warn(`seedbed: "${place.test}" skips ${describeSkipped(total.skippedRules)}`)
  const missing = [...new Set([...unreached(total), ...unjudged(total)])]
  if (missing.length === 0) return undefined
  return `${scenario.name}: none of ${total.runs} runs reached ${missing.join('; ')}: the test does not test what it claims to`
}
