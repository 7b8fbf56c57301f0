import { dirname, resolve } from 'node:path'
import type { RunResult, RunVerdict, Violation } from 'seedbed'
import { type Failure, replay, type Replay } from 'seedbed/search'
import { InputError, shown } from '../../../engine/input/index.js'
import { describeSkipped } from '../../../runs/scenario/index.js'
import type { Played } from '../../campaign/with-states.js'
import { refused } from '../../files/bad-input.js'
import { quoted, quotedPath } from '../../files/quoted.js'
import { readFailure } from '../../files/read-failure.js'
import { parseReference, writeReference } from '../../files/reference.js'
import { assertWritableFile } from '../../files/write-whole.js'
import { loadMutant } from '../../load/mutant.js'
import { loadScenario } from '../../load/scenario.js'
import { publicMessage, usesRecording } from '../../files/private-text.js'
import { Exit } from '../exit-code.js'
import {
  exitOfRun,
  fileLines,
  softwareLines,
  unusedLines,
  verdictWord,
  violationLines,
} from '../output/describe.js'
import { label, storyLines } from '../output/layout.js'
import { colour, jsonText, print, printable, printJson } from '../output/print.js'
import { exportFiles, observationFiles } from '../run/prepare.js'
import { saveInterimResult } from '../supervised/known.js'
import { watchThisThread } from '../threads/watch.js'
import { nearbyJson, nearbyLines, tryNearby } from './nearby-plans.js'

/** Runs a failure file again and compares the result with the stored one. */
export async function replayFile(file: string, options: ReplayArguments): Promise<Exit> {
  const { report, around, withoutMutant = false, trace, json = false } = options
  if (around !== undefined && report === undefined)
    throw new InputError('--around', 'it selects what the report shows; give --report as well')
  const failure = readFailure(file)
  const hasSecrets = usesRecording(failure)
  if (hasSecrets) refuseTraces(options)
  const search = searchOfGoTest(failure, file)
  if (search !== undefined && options.nearby)
    throw new InputError(
      '--nearby',
      `the plan of a Go test names lines, which a change may have moved; ${search}`,
    )
  if (report !== undefined) assertWritableFile(report, '--report')
  const observations = observationFiles(options)
  const exports = exportFiles(options)
  const played = await load(failure, file, withoutMutant)
  saveInterimOutput(file, failure, failure.violation, json, Exit.interrupted)
  const watch = watchThisThread(failure.scenario)
  watch(failure.seed)
  const again = await rerun(failure, file, played).finally(() => watch(null))
  const { result } = again
  if (result.verdict === 'fail') saveInterimOutput(file, failure, result.violations[0], json, Exit.failed)
  const observed: string[] = []
  if (report !== undefined) {
    const { writeRunReport } = await import('../run/write-report.js')
    const without = withoutMutant ? ' --without-mutant' : ''
    const isWritten = await writeRunReport(report, played, result, {
      command: `npx seedbed replay ${quotedPath(file)}${without} --report ${quotedPath(report)}`,
      ...(around !== undefined && { around }),
    })
    if (isWritten) observed.push(`report to open: ${report}`)
  }
  if (observations !== undefined) {
    const { writeObservations } = await import('../run/write-observations.js')
    observed.push(...writeObservations(observations, result))
  }
  if (exports.length > 0) {
    const { writeExports } = await import('../run/write-exports.js')
    observed.push(...(await writeExports(exports, played, result)))
  }
  const isOpen = result.verdict === 'pass' && !again.sameDigest
  const nearby = isOpen && options.nearby ? await tryNearby(file, failure, played) : undefined
  const exit = nearby?.kept === undefined ? exitOfRun(result) : Exit.failed
  saveInterimResult('', exit)
  if (json) printJson({ ...asJson(file, failure, again), ...(nearby && { nearby: nearbyJson(nearby) }) })
  else {
    if (trace !== undefined) {
      const { traceLines } = await import('seedbed/report')
      for (const line of traceLines(result.trace, { last: trace })) print(line)
      print()
    }
    printReplay(file, failure, again, withoutMutant)
    if (trace === undefined && !hasSecrets) {
      const { storyIn, withExperiments } = await import('../../campaign/story.js')
      const story = storyIn(result, undefined, options.allSteps === true ? Infinity : undefined)
      for (const line of storyLines(await withExperiments(story, result, played))) print(line)
    }
    if (isOpen && search !== undefined)
      print(`${label('hint')}this is another run, so the bug may still be there; ${search}`)
    else if (isOpen && (nearby !== undefined || !withoutMutant)) print(nearbyLines(file, nearby).join('\n'))
    if (observed.length > 0) print(`\n${observed.join('\n')}`)
  }
  return exit
}

/** Returns the advice to search again, if the failure is that of a Go test. */
function searchOfGoTest({ scenario, parameters, seed }: Failure, file: string): string | undefined {
  const { goPackage } = parseReference(scenario, dirname(resolve(file)))
  if (goPackage === undefined) return undefined
  const folder = quotedPath(writeReference({ file: goPackage }, process.cwd()))
  // A bug that took n seeds to find is missed by 5n seeds with a chance of about 1 %.
  const seeds = Math.max(100, 5 * seed)
  return `search again: npx seedbed go test ${folder} -run ${quoted(String(parameters.run))} --seeds ${seeds}`
}

/** Refuses the options that show messages. Those of a race have the real values in place of the placeholders of its file. */
function refuseTraces(options: ReplayArguments): void {
  const option = (['report', 'trace', 'traces', 'export', 'nearby'] as const).find(
    (name) => options[name] !== undefined,
  )
  if (option !== undefined)
    throw new InputError(
      `--${option}`,
      'it would show a secret of the recording. Search again with a --value for that field, or with a recording that signs up',
    )
}

/** Stores the text to print if the command is ended while it replays the failure or writes files about it. */
function saveInterimOutput(
  file: string,
  { scenario, seed }: Failure,
  violation: Violation,
  json: boolean,
  exit: Exit,
): void {
  const replayed = exit === Exit.failed
  const title = `${colour.bold(scenario)} · seed ${seed} · ${replayed ? verdictWord('fail') : 'not replayed to its end; it had failed'}`
  const text = json
    ? jsonText({
        file,
        scenario,
        seed,
        interrupted: true,
        ...(replayed ? { violation } : { expected: { violation } }),
      })
    : printable([title, '', ...violationLines(violation), ...fileLines(file)].join('\n'))
  saveInterimResult(text, exit)
}

async function load(failure: Failure, file: string, withoutMutant: boolean): Promise<Played> {
  try {
    const reference = parseReference(failure.scenario, dirname(resolve(file)))
    const scenario = await loadScenario(reference, 'scenario')
    const wanted = withoutMutant ? undefined : failure.mutant
    const mutant = wanted === undefined ? undefined : await loadMutant(wanted, reference, 'mutant')
    return { scenario, mutant }
  } catch (error) {
    throw refused(error, `${file} cannot be run`, file)
  }
}

async function rerun(failure: Failure, file: string, { scenario, mutant }: Played): Promise<Replay> {
  try {
    const again = await replay(failure, scenario, mutant)
    return usesRecording(failure) ? withoutMessages(again) : again
  } catch (error) {
    throw refused(error, `${file} cannot be run`, file)
  }
}

/** Returns a replay without the parts that may have values of a recording. */
function withoutMessages({ divergence, result, ...rest }: Replay): Replay {
  const violations = result.violations.map((one) => ({ ...one, message: publicMessage(one.message) }))
  const event = divergence?.event && { ...divergence.event, payload: 'not shown' }
  return {
    ...rest,
    result: { ...result, violations },
    ...(divergence && { divergence: { ...divergence, ...(event && { event }) } }),
  }
}

/** Nodes that run another Go module, or another version of an installed program, than in the failure. */
interface ChangedSoftware {
  readonly nodes: string[]
  readonly before: string
  readonly now: string
}

function changedSoftware({ plan }: Failure, result: RunResult): ChangedSoftware[] {
  const changes: ChangedSoftware[] = []
  for (const [node, before] of Object.entries(plan.software ?? {})) {
    const now = result.plan.software?.[node] ?? before
    if (now === before) continue
    const same = changes.find((one) => one.before === before && one.now === now)
    if (same === undefined) changes.push({ nodes: [node], before, now })
    else same.nodes.push(node)
  }
  return changes
}

const UNPRINTED = { details: undefined, openCalls: undefined, origin: undefined }

function asJson(
  file: string,
  failure: Failure,
  { result, reproduced, sameDigest, divergence, later }: Replay,
): object {
  const { scenario, seed, mutant, verdict, digest, violations, undecided, unused } = result
  const [violation] = violations
  const changed = changedSoftware(failure, result)
  return {
    file,
    scenario,
    ...(mutant !== undefined && { mutant }),
    seed,
    verdict,
    reproduced,
    sameDigest,
    digest,
    violation: violation ? { ...violation, ...UNPRINTED } : null,
    ...(later && { later: { ...later, ...UNPRINTED } }),
    expected: { digest: failure.digest, violation: failure.violation },
    divergence: divergence ?? null,
    ...(changed.length > 0 && { changedSoftware: changed }),
    ...(undecided.length > 0 && { reasons: undecided }),
    ...(unused && { unused }),
    ...(result.skippedRules && { skippedRules: result.skippedRules }),
  }
}

function printReplay(file: string, failure: Failure, again: Replay, withoutMutant: boolean): void {
  const { result, divergence } = again
  const mutant = result.mutant === undefined ? '' : ` with the mutant ${result.mutant}`
  print(
    `${colour.bold(`${result.scenario}${mutant}`)} · seed ${result.seed} · ${verdictWord(result.verdict)}`,
  )
  print(`  ${outcome(failure, again, withoutMutant)}`)
  print()
  print(`${label('digest')}${result.digest}${again.sameDigest ? '' : `, then ${failure.digest}`}`)
  for (const line of softwareLines(result.plan.software)) print(line)
  for (const { nodes, before } of changedSoftware(failure, result))
    print(`${label('changed')}${nodes.join(' ')} ran ${before} when the failure was found`)
  if (result.skippedRules) print(`${label('skipped')}${describeSkipped(result.skippedRules)}`)
  if (divergence !== undefined) {
    const { index, event } = divergence
    print(
      `${label('differs')}from event ${index}${event === undefined ? ', where this run ended' : `, at ${event.at} ms`}`,
    )
    if (event !== undefined) {
      const { kind, node, peer, payload } = event
      const where = [node, peer].filter((id) => id !== undefined).join(' ')
      print(`${label('')}now ${kind}${where === '' ? '' : ` ${where}`} ${shown(payload)}`)
    }
  }
  for (const violation of result.violations) for (const line of violationLines(violation)) print(line)
  for (const reason of result.undecided) print(`${label('undecided')}${reason}`)
  // Without the mutant, other messages are sent, so entries without effect are no mistake in the file.
  if (!withoutMutant) for (const line of unusedLines(result.unused)) print(line)
}

function outcome(
  failure: Failure,
  { result, reproduced, sameDigest, later }: Replay,
  withoutMutant: boolean,
): string {
  const { check } = failure.violation
  if (failure.verdict === 'undecided') return undecidedOutcome(result.verdict, sameDigest)
  const then = `"${check}" failed`
  if (result.skippedRules?.includes(check)) return `${then} then; now this conformance rule is skipped`
  if (result.verdict === 'pass') {
    return withoutMutant
      ? `${then} with the mutant; without it, all checks pass`
      : `${then} then; now all checks pass`
  }
  if (result.verdict === 'undecided') return `${then} then; now the run is undecided`
  if (later !== undefined)
    return `"${check}" fails again if the run goes on, but another check now fails first`
  if (reproduced && sameDigest) return 'reproduced: same digest, same violation'
  if (reproduced) return `"${check}" fails again, but after different events`
  return `${then} then; now it fails differently`
}

function undecidedOutcome(verdict: RunVerdict, sameDigest: boolean): string {
  if (verdict === 'undecided')
    return sameDigest ? 'undecided again: same digest' : 'undecided again, but after different events'
  return `the run was undecided then; now ${verdict === 'pass' ? 'all checks pass' : 'it fails'}`
}

/** The options of `seedbed replay`. */
export interface ReplayArguments {
  /** False with `--without-mutant`. */
  readonly withoutMutant?: boolean
  /** Whether to try similar plans if the run passes. */
  readonly nearby?: boolean
  readonly report?: string
  /** The time that the report shows, ms of virtual time. */
  readonly around?: number
  readonly metrics?: string
  readonly traces?: string
  readonly export?: readonly string[]
  /** The number of events to list. */
  readonly trace?: number
  /** Whether no steps are folded. */
  readonly allSteps?: boolean
  readonly json?: boolean
}
