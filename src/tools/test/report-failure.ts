import { join } from 'node:path'
import { shown } from '../../engine/input/index.js'
import { run, type Mutant, type RunResult, type Scenario } from 'seedbed'
import { decisiveLines, raceLines } from 'seedbed/report'
import { describePlan, type Failure, failureOf, replay, runAlone, shrink } from 'seedbed/search'
import type { TraceEvent } from 'seedbed/trace'
import { turningPoints } from '../report/causes/turning-points.js'
import { brief } from '../report/values.js'
import { messageContent, messageName } from '../report/messages.js'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { failurePath, writeFailure } from '../files/failure-files.js'
import type { Reference } from '../files/reference.js'
import { FAILURES } from '../cli/options.js'
import { replayCommand } from '../files/quoted.js'
import { type Home, candidateModules, replays } from './home.js'
import { keepRegression, readRegressions, regressionsFile } from './regressions.js'

/** A failure with everything that its message contains. */
interface FailureDetails {
  readonly failure: Failure
  /** Its run with a trace. */
  readonly result: RunResult
  /** The failure file. Absent if it could not be written. */
  readonly file?: string
  /** The command that replays it. */
  readonly command: string
  /** Whether the plan is minimal: without any of its parts, the run passes. */
  readonly minimal: boolean
  /** The time after which shrinking was stopped, ms. Absent if it was complete. */
  readonly shrunkMs?: number
  /** A sentence about the stored failure that led to this one. */
  readonly known?: string
  /** How the run differs without each fault. */
  readonly without?: readonly string[]
  /** Why files could not be written. */
  readonly troubles?: readonly string[]
}

/** Returns the message of a failing test: the violated check, the first bad event, the seed, the plan, the events before it, and the command that replays it. */
export function failureMessage({
  failure,
  result,
  file,
  command,
  minimal,
  shrunkMs,
  known,
  without = [],
  troubles = [],
}: FailureDetails): string {
  const { violation, plan, seed, verdict, scenario } = failure
  const what = verdict === 'undecided' ? 'is undecided' : `violates ${violation.check}`
  const mutant = result.mutant === undefined ? '' : ` with the mutant ${result.mutant}`
  const lines = describePlan(plan, violation.at === undefined ? {} : { until: violation.at })
  const [first = 'empty: no faults and no operations', ...rest] = lines
  const story = result.trace === null ? [] : decisiveLines(result)
  const race = result.trace === null ? [] : raceLines(result)
  const margin = Math.min(...story.map((line) => line.search(/\S/)))
  return [
    `${result.scenario ?? scenario}${mutant} ${what}`,
    `  ${violation.message.replaceAll('\n', '\n  ')}`,
    ...(violation.stack === undefined ? [] : [`    ${violation.stack.replaceAll('\n', '\n    ')}`]),
    '',
    `  event    ${badEvent(failure, result)}`,
    ...(violation.waiting ?? []).map((line, index) => `  ${(index === 0 ? 'waiting' : '').padEnd(9)}${line}`),
    `  seed     ${seed}`,
    `  plan     ${first}`,
    ...rest.map((line) => `           ${line}`),
    ...(minimal && plan.faults.length + plan.operations.length > 0
      ? ['           (without any one of these, it passes)']
      : []),
    ...(shrunkMs === undefined ? [] : [`           (${stoppedAfter(shrunkMs, file, command)})`]),
    ...race.map((line, index) => `  ${(index === 0 ? 'race' : '').padEnd(9)}${line}`),
    ...story.map((line, index) => `  ${(index === 0 ? 'happened' : '').padEnd(9)}${line.slice(margin)}`),
    ...without.map((line, index) => `  ${(index === 0 ? 'without' : '').padEnd(9)}${line}`),
    `  replay   ${command}`,
    ...(file === undefined ? [] : [`  file     ${file}`]),
    ...(known === undefined ? [] : [`  known    ${known}`]),
    ...troubles.map((trouble) => `  trouble  ${trouble}`),
  ].join('\n')
}

/** Returns the note about stopped shrinking. If `seedbed replay` can load the scenario, `seedbed shrink` can continue. */
function stoppedAfter(ms: number, file: string | undefined, command: string): string {
  const replays = 'npx seedbed replay '
  const howToContinue =
    file !== undefined && command.startsWith(replays)
      ? `\`${command.replace(replays, 'npx seedbed shrink ')}\` continues`
      : 'a larger `shrinkFor` or `timeout` allows more'
  return `shrinking was stopped after ${Math.round(ms / 100) / 10} s; ${howToContinue}`
}

/** Returns the event during which the check was first violated. */
function badEvent({ violation }: Failure, { trace }: RunResult): string {
  const { at, node } = violation
  if (at === undefined) return 'found at the end of the run'
  const when = `at ${at} ms${node === undefined ? '' : `, on ${node}`}`
  const event = trace === null || node === undefined ? undefined : lastBegun([...trace], at, node)
  return event === undefined ? when : `${when}: ${describeEvent(event)}`
}

const beginnings: ReadonlySet<TraceEvent['kind']> = new Set([
  'start',
  'deliver',
  'timeout',
  'wake',
  'invoke',
  'crash',
])

function lastBegun(events: readonly TraceEvent[], at: number, node: string): TraceEvent | undefined {
  return events.findLast((event) => event.node === node && event.at <= at && beginnings.has(event.kind))
}

function describeEvent({ kind, peer, payload }: TraceEvent): string {
  switch (kind) {
    case 'deliver':
      return `${message(payload)} from ${peer}`
    case 'timeout':
      return `its timer ${shown(payload)}`
    case 'invoke':
      return `asked for ${shown(payload)}`
    case 'wake':
      return 'what it had waited for'
    default:
      return `its ${kind}`
  }
}

/** Returns a message as text, without the envelope of `env.call`. */
function message(payload: unknown): string {
  const content = messageContent(payload)
  return content === undefined ? messageName(payload) : `${messageName(payload)} ${brief(content, 160)}`
}

/** The test in which a failure was found. */
export interface TestContext {
  readonly scenario: Scenario
  readonly mutant: Mutant | undefined
  readonly testFile: string
  /** The name under which the failures of the test are stored. */
  readonly test: string
  readonly home: Home | undefined
  /** The maximum number of runs for shrinking. 0 turns it off. Default: a limit of work. */
  readonly shrinkRuns: number | undefined
  /** The time limit for shrinking, ms. Default: none. */
  readonly shrinkMs: number | undefined
  /** The time at which shrinking must end, so that the test runner still prints the message. By `performance.now()`. */
  readonly deadline: number
  /** A sentence about the stored failure that led to this one. */
  readonly known?: string
  /** Returns the command that runs this test again, if it is known. */
  readonly rerun: ((failureFile: string | undefined) => string) | undefined
}

/**
 * Writes a run that did not pass to its files, shrinks it, and returns its message. The message ends with files that could not be written.
 *
 * @param result - the run with its trace
 */
export async function reportFailure(result: RunResult, place: TestContext): Promise<string> {
  const { scenario, mutant, shrinkRuns, shrinkMs, known } = place
  const found = failureOf(result, scenario.name)
  const home = await findModule(found, place)
  // The test runner may end the test while it shrinks.
  const kept = keep(found, home, place)
  const whole: FailureDetails = {
    failure: found,
    result,
    ...kept,
    ...(known !== undefined && { known }),
    minimal: false,
  }
  if (shrinkRuns === 0 || found.verdict === 'undecided') return failureMessage(whole)
  const begun = performance.now()
  const end = Math.min(begun + (shrinkMs ?? Infinity), place.deadline)
  const signal = {
    get aborted() {
      return performance.now() >= end
    },
  }
  const runs = shrinkRuns ?? (shrinkMs === undefined ? undefined : RUNS_WITHIN_TIME)
  const shrunk = await shrink(found, scenario, { mutant, signal, ...(runs !== undefined && { runs }) })
  const alone = shrunk && (await runOf(shrunk.failure, place))
  // The shrunk plan must also fail without the many plans that shrinking ran before it.
  if (shrunk === null || alone?.digest !== shrunk.failure.digest) return failureMessage(whole)
  if (kept.file !== undefined) rmSync(kept.file, { force: true })
  const { failure, minimal, stopped } = shrunk
  const { file: _, ...told } = whole
  return failureMessage({
    ...told,
    ...keep(failure, home, place),
    failure,
    result: alone,
    minimal,
    ...(stopped
      ? { shrunkMs: Math.max(0, end - begun) }
      : { without: await turningPoints(alone, place, 160, run) }),
  })
}

/** The maximum number of runs for shrinking with a time limit. */
const RUNS_WITHIN_TIME = 1_000

/** Runs the plan of a failure with a trace, as if it were the first run. */
export async function runOf(
  { seed, parameters, plan }: Pick<Failure, 'seed' | 'parameters' | 'plan'>,
  { scenario, mutant }: TestContext,
): Promise<RunResult> {
  const options = { trace: true, outsideModel: true, quiet: true, ...(mutant && { mutant }) }
  return (await runAlone(scenario, { seed, parameters, plan, ...options })).result
}

/**
 * Writes a failure to the file next to the test and to its own file. Returns the command that replays it.
 *
 * @param home - the result of `findModule`
 */
function keep(
  failure: Failure,
  home: Reference | undefined,
  place: TestContext,
): Pick<FailureDetails, 'file' | 'command' | 'troubles'> {
  const { scenario, testFile, test, rerun } = place
  const troubles: string[] = []
  const attempt = (path: string, write: () => void): boolean => {
    try {
      write()
      return true
    } catch (error) {
      troubles.push(`${path} cannot be written: ${(error as Error).message}`)
      return false
    }
  }
  const before = readRegressions(testFile).flatMap((one) => (one.test === test ? one.failure.digest : []))
  // A smoke test is not stored, because every campaign begins with it.
  const remembered =
    failure.plan.smoke !== true &&
    attempt(regressionsFile(testFile), () => keepRegression(testFile, { test, failure }))
  const reference = home ?? { name: scenario.name }
  // If no module identifies the scenario, a file counts as this test's if the test found its failure.
  const isOlder = ({ digest = '' }: Partial<Failure>): boolean =>
    home !== undefined || digest === failure.digest || before.includes(digest)
  const file = failurePath({ ...failure, scenario: scenario.name }, reference, FAILURES, isOlder)
  if (!attempt(file, () => writeFailure(file, failure, reference)))
    return { command: rerun?.(undefined) ?? runAgain(failure, remembered), troubles }
  if (home !== undefined) return { file, command: replayCommand(file), troubles }
  return { file, command: rerun?.(file) ?? runAgain(failure, remembered), troubles }
}

/**
 * Returns the reference with which `seedbed replay` can load the scenario of a failure: a name of the package, or a module of the user. It tries
 * each module and accepts one only if the replay reproduces the failure exactly.
 */
async function findModule(failure: Failure, place: TestContext): Promise<Reference | undefined> {
  const { scenario, mutant, testFile, home } = place
  const { mutants, scenarios } = await import('seedbed/scenarios')
  if (scenarios.includes(scenario))
    return mutant === undefined || mutants.includes(mutant) ? { name: scenario.name } : undefined
  let folder: string | undefined
  try {
    folder = mkdtempSync(join(tmpdir(), 'seedbed-'))
    const file = join(folder, 'failure.json')
    for (const reference of candidateModules(scenario.name, testFile, home)) {
      writeFailure(file, failure, reference)
      if (await replays(file, testFile)) return reference
    }
  } catch {
    // The folder is not writable. Then the message says how to run the test again.
  } finally {
    if (folder !== undefined) rmSync(folder, { recursive: true, force: true })
  }
  return undefined
}

function runAgain({ seed }: Failure, remembered: boolean): string {
  return remembered
    ? 'run this test again: it begins with this failure'
    : `run this test again with SEEDBED_SEED=${seed}`
}

/** Runs a failure file again. Returns its message if it still fails. */
export async function reportReplay(
  failure: Failure,
  file: string,
  { scenario, mutant, rerun }: TestContext,
): Promise<string | undefined> {
  const { result } = await replay(failure, scenario, mutant)
  if (result.verdict === 'pass') return undefined
  const again = { ...failure, ...(result.violations[0] && { violation: result.violations[0] }) }
  const command = rerun?.(file) ?? `run this test again with SEEDBED_REPLAY=${file}`
  return failureMessage({ failure: again, result, file, command, minimal: false })
}
