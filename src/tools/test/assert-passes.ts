import { existsSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { runInThisContext } from 'node:vm'
import type { Parameters, Scenario } from 'seedbed'
import { type CampaignResult, parseShard, type Shard } from 'seedbed/search'
import { InputError, shown } from '../../engine/input/index.js'
import {
  anything,
  callback,
  checkedOptions,
  type Rule,
  seedsIn,
  text,
  wholeNumber,
} from '../../runs/run/check-options.js'
import { checkScenario } from '../../runs/scenario/scenario.js'
import type { Given } from '../../runs/scenario/types.js'
import { callingFile, plainPath } from '../campaign/home.js'
import { Judge } from '../campaign/judge.js'
import { type GivenJob, jobOf } from '../campaign/options.js'
import { passLine } from '../campaign/pass-line.js'
import { unreachedText } from '../campaign/plant/lines-text.js'
import { unreachedLines } from '../campaign/plant/plant.js'
import { saveBackgroundWork } from '../campaign/threads/engine-settings.js'
import { Thread } from '../campaign/threads/thread.js'
import { warningsOf } from '../campaign/warnings.js'
import { readStored, type StoredFailure } from '../files/stored-failures.js'
import type { Subject } from '../load/subject.js'
import { judgeStored } from './judge-stored.js'
import { reportCampaign, type Outcome, type TestContext, reportReplay } from './report-failure.js'
import { OPTIONS_OF_RUNNERS } from './options.js'
import { Owner, type Position } from './owners.js'
import { TestFiles } from './test-files.js'
import { startWatchdog } from './watchdog.js'
import { subjectOf } from '../../runs/run/subject.js'
import { hostingOf } from '../../runs/run/hosting.js'
import { type JudgeOptions, usualSeedsOf } from '../campaign/declared-options.js'

/** The seeds or the failure file that a test runs, after the environment variables were applied. */
interface SeedSelection extends Pick<JudgeOptions, 'from' | 'seeds' | 'shard' | 'outages'> {
  /** A failure file to run instead of seeds. */
  readonly replay?: string
}

/**
 * Applies the environment variables `SEEDBED_SEED` (run only this seed), `SEEDBED_SEEDS` (number of seeds, or `auto`), `SEEDBED_FROM` (first seed),
 * `SEEDBED_SHARD` (`2/5`: the second of five parts) and `SEEDBED_REPLAY` (a failure file).
 *
 * @throws InputError when one of them is invalid
 */
export function asked(
  given: SeedSelection,
  env: Readonly<Record<string, string | undefined>>,
): SeedSelection {
  const { SEEDBED_SEED: seed, SEEDBED_SEEDS: seeds, SEEDBED_SHARD: shard, SEEDBED_REPLAY: replay } = env
  const { SEEDBED_FROM: from } = env
  if (replay) return { ...given, replay }
  if (seed && (seeds || shard || from))
    throw new InputError(
      'SEEDBED_SEED',
      'it selects one seed and cannot be used with SEEDBED_SEEDS, SEEDBED_FROM or SEEDBED_SHARD',
    )
  if (seed)
    return { from: wholeNumber('SEEDBED_SEED', seed, 0, Number.MAX_SAFE_INTEGER), seeds: 1, outages: false }
  const all = {
    ...given,
    ...(seeds && { seeds: seedsIn('SEEDBED_SEEDS', seeds) }),
    ...(from && { from: wholeNumber('SEEDBED_FROM', from, 0, Number.MAX_SAFE_INTEGER) }),
  }
  return shard ? { ...all, shard: withSeeds(parseShard(shard, 'SEEDBED_SHARD'), all.seeds) } : all
}

/** The variable applies to all tests. If one has fewer seeds than there are shards, the further shards repeat a seed, so that none passes without a run. */
function withSeeds(shard: Shard, seeds: SeedSelection['seeds']): Shard {
  if (typeof seeds !== 'number' || seeds >= shard.count) return shard
  return { index: ((shard.index - 1) % seeds) + 1, count: seeds }
}

/** Options of `assertPasses`. @public */
export interface AssertPassesOptions<G = Parameters> extends Omit<
  JudgeOptions<G>,
  'shard' | 'bail' | 'signal'
> {
  /** The number of seeds. `'auto'` does the work of a plain `seedbed run`. Default: 100, or 3 for a story with further faults. `SEEDBED_SEEDS` replaces it, and `SEEDBED_SHARD=2/5` runs one of five parts. */
  readonly seeds?: number | 'auto'
  /** The first seed. Default: 0. `SEEDBED_FROM` replaces it, and `SEEDBED_SEED` runs only one seed. */
  readonly from?: number
  /** Whether a failure gets an HTML report beside its failure file, or the path of that report. Default: true. */
  readonly report?: boolean | string
  /** Whether a test that passes repeats its runs, and lists the lines of your processes that none has reached. Default: false. */
  readonly lines?: boolean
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
  /** Called with the reason if `SEEDBED_REPLAY` is a failure of another scenario. Test runners skip the test then. Default: the test passes with a warning. */
  readonly skip?: (reason: string) => void
  /** @internal */
  readonly position?: Position
}

const rules: Record<keyof AssertPassesOptions, Rule> = {
  ...OPTIONS_OF_RUNNERS,
  file: text,
  name: text,
  rerun: callback,
  skip: callback,
  position: anything,
}

/** The error of a failing test. Its message contains the violated check, the seed, a small plan and the command that replays it. @public */
export class SimulationFailure extends Error {
  override readonly name = 'SimulationFailure'
  /** The verdict of the campaign. */
  verdict: 'fail' | 'undecided' = 'fail'
}

/**
 * Runs the campaign of `seedbed run`, in any test runner. The first failure throws an error with a small plan and the command that
 * replays it. Failures are stored in `<test file>.seedbed.json`. Later test runs begin with them.
 *
 * @throws SimulationFailure when the campaign fails or is undecided
 * @throws InputError when an option or an environment variable is invalid
 *
 * @example
 * ```ts
 * test('raft', () => assertPasses(raftKv, { seeds: 'auto' })) // from 'seedbed/test'
 * ```
 * @public
 */
export function assertPasses<P = Parameters, const G extends Parameters = Parameters>(
  scenario: Scenario<P>,
  options?: AssertPassesOptions<Given<P, G>>,
): Promise<void>
export async function assertPasses(scenario: Scenario, given: AssertPassesOptions = {}): Promise<void> {
  checkScenario(scenario)
  const options = checkedOptions('assertPasses', given, rules)
  startWatchdog()
  const caller = callingFile(assertPasses)
  const testFile = options.file === undefined ? caller : pathOf(plainPath(options.file), caller)
  if (testFile === undefined)
    throw new InputError('file', 'the file of this test is not known: give its path, or import.meta.url')
  const call = { stack: '' }
  Error.captureStackTrace(call, assertPasses)
  const { name = scenario.name, position = { id: call.stack.split('\n')[1] } } = options
  const outcome = await judge(
    scenario,
    { ...options, position },
    new Owner(testFile, name, scenario, position),
  )
  if (outcome === undefined) return
  const { message, verdict } = outcome
  const failure = Object.assign(new SimulationFailure(message), { verdict })
  // Use the stack of the call, which contains the line of the test. The current stack does not.
  failure.stack = `${failure.name}: ${message}\n${call.stack.split('\n').slice(1).join('\n')}`
  throw failure
}

/** Resolves the option `file`. Tests may start in any folder, so a relative path that leads nowhere is tried from the folders above the caller. */
function pathOf(file: string, caller: string | undefined): string {
  const paths = [resolve(file)]
  for (let below = caller ?? '.'; dirname(below) !== below; below = dirname(below))
    paths.push(resolve(dirname(below), file))
  return paths.find((path) => existsSync(path)) ?? paths[0]
}

/** The part of a test's time after which a test that cannot pass stops its work. The rest is for its message. */
const SHARE_OF_TIMEOUT = 0.8

/** Runs the stored failures and the campaign, or the failure file. Returns undefined if the test passes. */
async function judge(
  scenario: Scenario,
  options: AssertPassesOptions,
  owner: Owner,
): Promise<Outcome | undefined> {
  const { testFile } = owner
  const { timeout = Infinity, report = true, rerun } = options
  const { seeds = usualSeedsOf(subjectOf(scenario, { parameters: options.parameters }).parts) } = options
  const { replay, ...selected } = asked({ seeds }, process.env)
  // For test runners, 0 means no limit.
  const deadline = performance.now() + (timeout || Infinity) * SHARE_OF_TIMEOUT
  let mayPass = true
  const signal = {
    get aborted() {
      return !mayPass && performance.now() >= deadline
    },
  }
  const files = new TestFiles(owner)
  const job: GivenJob = await jobOf(scenario, { ...options, ...selected, signal }, testFile, {
    // Shrinking makes as many runs as a long campaign.
    onFound: () => void (job.accepted === undefined && saveBackgroundWork()),
    onKept(kept) {
      mayPass &&= kept === undefined
      if (kept?.shrunk !== undefined) files.keepForNow(kept.shrunk.failure, job.source.guess)
    },
  })
  const place: TestContext = { job, files, report, rerun }
  try {
    const subject =
      IS_SANDBOXED &&
      hostingOf(scenario.options(job.code.parameters)).isIsolated &&
      (await job.source.subject())
    if (subject && typeof job.code.strategy === 'string')
      return await outsideSandbox(subject, { ...options, file: testFile })
    if (replay !== undefined) return await replayFile(replay, place, options)
    owner.begin()
    return (await judgeStored(place, searchesDeeply())) ?? (await search(place, options))
  } finally {
    await job.source.close()
  }
}

function searchesDeeply(): boolean {
  const { SEEDBED_NEARBY: value = '' } = process.env
  if (!['', '0', '1'].includes(value)) throw new InputError('SEEDBED_NEARBY', `${shown(value)} is not 0 or 1`)
  return value === '1'
}

/** Whether the runner gives tests their own global object, as jest does. Programs need the real one, on which Node's own modules work. */
const IS_SANDBOXED = runInThisContext('globalThis') !== globalThis

function outsideSandbox(subject: Subject, given: AssertPassesOptions): Promise<Outcome | undefined> {
  const options = { ...given, mutant: undefined, strategy: undefined, rerun: undefined, skip: undefined }
  const thread = new Thread('cli/test-worker.js')
  return thread
    .ask<Outcome | undefined, string>(
      'test',
      { ...subject, options },
      { onNews: (text) => console.warn(text) },
    )
    .finally(() => thread.end())
}

const warnOfSkip = (reason: string): void =>
  console.warn(`seedbed: a test has made no run, because ${reason}`)

/** Returns whether a failure is for this test. If its test file has moved, only the names decide. */
function isOfTest({ reference, test }: StoredFailure, { job, files }: TestContext): boolean {
  const { name } = job.code.scenario
  if (
    test !== undefined &&
    existsSync(test.file) &&
    (test.file !== files.testFile || test.name !== files.test)
  )
    return false
  return (reference.name ?? name) === name && (reference.test ?? files.test) === files.test
}

async function replayFile(
  file: string,
  place: TestContext,
  { skip }: AssertPassesOptions,
): Promise<Outcome | undefined> {
  const own = readStored(file).filter((one) => isOfTest(one, place))
  if (own.length === 0) (skip ?? warnOfSkip)(`${file} is of another scenario`)
  for (const one of own) {
    const outcome = await reportReplay(one.failure, one.file, place)
    if (outcome !== undefined) return outcome
  }
  return undefined
}

async function search(place: TestContext, { lines }: AssertPassesOptions): Promise<Outcome | undefined> {
  const { job, files } = place
  if (job.seeds === 'auto' && job.accepted === undefined) saveBackgroundWork()
  const judgement = await (await Judge.of(job)).run()
  for (const warning of warningsOf(files.test, judgement.result, job.source.warnings))
    console.warn(`seedbed: ${warning}`)
  // Some projects fail a test that calls `console.warn`.
  const passes = judgement.verdict === 'pass' ? passLine(judgement.result) : undefined
  const unreached = passes && lines ? await linesText(place, judgement.result) : undefined
  for (const text of [judgement.result.offer, passes, unreached])
    if (text) process.stdout.write(`seedbed: "${files.test}": ${text}\n`)
  return judgement.verdict === 'pass' ? undefined : reportCampaign(judgement, place)
}

/** Returns the output of the option `lines`. A scenario that no module exports is loaded from the test file. */
async function linesText({ job, files }: TestContext, result: CampaignResult): Promise<string> {
  const { parameters, strategy, mutant } = job.code
  if (typeof strategy !== 'string')
    throw new InputError('lines', 'cannot be used with a strategy that is an object')
  const ofTest = {
    reference: { file: files.testFile, test: files.test },
    parameters,
    strategy,
    mutant: mutant?.name,
  }
  const unreached = await unreachedLines((await job.source.subject()) ?? ofTest, result).catch(
    (error: Error) => {
      throw new InputError('lines', error.message)
    },
  )
  return unreachedText(unreached).join('\n')
}
