import type { Violation } from 'seedbed'
import { type Failure, replay, type Replay } from 'seedbed/search'
import { replayOnce } from '../../../runs/search/internal.js'
import { InputError } from '../../../engine/input/index.js'
import { excuseIdleChecks } from '../../../runs/search/idle-checks.js'
import { REPLAY_ALL_STEPS } from '../../campaign/explanation-layout.js'
import { detectOutdatedRegression } from '../../campaign/outdated-plan.js'
import { examineFailure } from '../../campaign/examine-failure.js'
import { type ScenarioAndMutant, rerunWithStates } from '../../campaign/rerun-with-states.js'
import { refused } from '../../files/bad-input.js'
import { advise } from '../../files/advise.js'
import { writeReference } from '../../files/reference.js'
import { revealStored, type StoredFailure, usesRecording } from '../../files/stored-failures.js'
import { assertWritableFile, writeVerbatim } from '../../files/write-whole.js'
import type { LoadedFailureCode } from '../files/loaded.js'
import { tryWriteAsync } from '../files/unwritten.js'
import { Exit } from '../exit-code.js'
import { getRunExitCode, formatFailureFiles, formatVerdict, formatViolation } from '../output/describe.js'
import { formatLabel, formatLabelledExplanation } from '../output/layout.js'
import { colour, toJsonLine, print, toPrintable, printJson } from '../output/print.js'
import { validateExportFiles, validateTelemetryFiles } from '../run/output-files.js'
import { saveInterimResult } from '../supervised/known.js'
import { watchThisThread } from '../threads/watch.js'
import { Breakpoint, isDebugged } from './breakpoint.js'
import { replayToJson, mayDifferByVersion, printReplay } from './describe-replay.js'
import { concealMessage } from '../../../runs/secrets/conceal.js'

/** Runs a failure again and compares the result with the stored one. */
export async function replayFailure(
  given: StoredFailure,
  load: () => Promise<LoadedFailureCode>,
  options: ReplayArguments,
): Promise<Exit> {
  const { report, around, source, withoutMutant = false, trace, json = false } = options
  const breakpoint = options.break === undefined ? undefined : new Breakpoint(options.break)
  const hasSecrets = usesRecording(given.failure)
  if (hasSecrets) rejectTraceOptions(options)
  const search = suggestNewSearch(given)
  if (given.reference.goPackage !== undefined && options.nearby)
    throw new InputError(
      '--nearby',
      `the plan of a Go test names lines, which a change may have moved; ${search}`,
    )
  if (report !== undefined) assertWritableFile(report, '--report')
  const observations = validateTelemetryFiles(options)
  const exports = validateExportFiles(options)
  const played = await load()
  const stored = revealStored(given, given.file)
  const { file, failure } = stored
  // A stored plan may no longer fit its test. In a failure file, which users edit, such a mismatch is invalid input instead.
  const outdated = stored.isLine && (await detectOutdatedRegression({ ...stored.test, failure }, played))
  if (outdated) return (await import('./nearby-plans.js')).replayOutdated(stored, played, outdated, options)
  saveInterimOutput(file, failure, failure.violation, json, Exit.interrupted)
  const watch = watchThisThread(failure.scenario)
  watch(failure.seed)
  const again = await rerun(stored, played, breakpoint).finally(() => watch(null))
  breakpoint?.assertReached()
  const { result } = again
  if (result.verdict === 'fail') saveInterimOutput(file, failure, result.violations[0], json, Exit.failed)
  const observed: string[] = []
  if (report !== undefined) {
    const { runReport } = await import('seedbed/report')
    const command = advise.replay(file, { withoutMutant, report, source })
    const isWritten = await tryWriteAsync('--report', report, async () => {
      const withStates = await rerunWithStates(played, result, around)
      const shown =
        result.verdict === 'pass' ? excuseIdleChecks(withStates, failure.violation.check) : withStates
      writeVerbatim(report, runReport(shown, { command, around, source }))
    })
    if (isWritten) observed.push(`report to open: ${report}`)
  }
  if (observations !== undefined) {
    const { writeTelemetry } = await import('../run/write-observations.js')
    observed.push(...writeTelemetry(observations, result))
  }
  if (exports.length > 0) {
    const { writeExports } = await import('../run/write-exports.js')
    observed.push(...(await writeExports(exports, played, result)))
  }
  const isOpen = result.verdict === 'pass' && !again.sameDigest
  const canSearch = search === undefined && !hasSecrets && !isDebugged()
  const isDoubtful = canSearch && !withoutMutant && mayDifferByVersion(failure, again)
  const isAsked = options.nearby === true
  // Similar plans may still test a check that has nothing to judge in the stored one.
  const holds = result.verdict === 'pass' || result.vacuousChecks !== undefined
  const searches = (isAsked || isDoubtful) && holds && failure.verdict === undefined
  const nearby = searches
    ? await (await import('./nearby-plans.js')).tryNearbyPlans(stored, played, { records: isAsked, json })
    : undefined
  const exit = nearby === undefined || nearby.exit === Exit.passed ? getRunExitCode(result) : nearby.exit
  saveInterimResult('', exit)
  if (json) printJson({ ...replayToJson(file, failure, again), ...(nearby && { nearby: nearby.json }) })
  else {
    if (trace !== undefined) {
      const { traceLines } = await import('seedbed/report')
      print([...traceLines(result.trace, { last: trace }), ''].join('\n'))
    }
    printReplay(failure, again, withoutMutant, searches)
    if (trace === undefined && !hasSecrets) {
      const { buildExplanation, addFaultRemovalEffects } = await import('../../campaign/failure-record.js')
      // Further runs would hit each breakpoint again.
      if (!isDebugged() && result.verdict === 'fail') await examineFailure(played, result)
      const story = buildExplanation(result, undefined, options.allSteps === true ? Infinity : undefined)
      for (const line of formatLabelledExplanation(
        isDebugged() ? story : await addFaultRemovalEffects(story, result, played),
        REPLAY_ALL_STEPS,
      ))
        print(line)
    }
    if (isOpen && search !== undefined)
      print(`${formatLabel('hint')}this is another run, so the bug may still be there; ${search}`)
    else if (isOpen && !withoutMutant && nearby === undefined && failure.verdict === undefined) {
      print(`${formatLabel('hint')}to test the fix with similar plans too:`)
      print(`${formatLabel('')}${advise.replay(file, { nearby: true })}`)
    }
    if (observed.length > 0) print(`\n${observed.join('\n')}`)
    if (nearby !== undefined) print(nearby.lines.join('\n'))
  }
  return exit
}

/** Returns the advice to search again, if the failure is a race or that of a Go test. Similar plans cannot confirm their fixes. */
function suggestNewSearch({
  failure: { parameters, seed },
  reference: { goPackage, isRaces, ...reference },
}: StoredFailure): string | undefined {
  if (isRaces) return `search again: ${advise.races(writeReference(reference, process.cwd()), parameters)}`
  if (goPackage === undefined) return undefined
  const folder = writeReference({ file: goPackage }, process.cwd())
  // A bug that took n seeds to find is missed by 5n seeds with a chance of about 1 %.
  const seeds = Math.max(100, 5 * seed)
  return `search again: ${advise.goTest(folder, { run: String(parameters.run), seeds })}`
}

/** Rejects the options that print messages. A replayed race contains the real secrets, where its failure file has placeholders. */
function rejectTraceOptions(options: ReplayArguments): void {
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
  const title = `${colour.bold(scenario)} · seed ${seed} · ${replayed ? formatVerdict('fail') : 'not replayed to its end; it had failed'}`
  const text = json
    ? toJsonLine({
        file,
        scenario,
        seed,
        interrupted: true,
        ...(replayed ? { violation } : { expected: { violation } }),
      })
    : toPrintable([title, '', ...formatViolation(violation), ...formatFailureFiles(file)].join('\n'))
  saveInterimResult(text, exit)
}

async function rerun(
  { failure, file }: StoredFailure,
  { scenario, mutant }: ScenarioAndMutant,
  breakpoint?: Breakpoint,
): Promise<Replay> {
  try {
    const onStep = breakpoint?.onStep ?? (isDebugged() ? () => undefined : undefined)
    const again = await (onStep
      ? replayOnce(failure, scenario, mutant, onStep)
      : replay(failure, scenario, mutant))
    return usesRecording(failure) ? redactReplay(again) : again
  } catch (error) {
    throw refused(error, `${file} cannot be run`, file)
  }
}

/** Redacts the parts of a replay that may contain secrets from a recording. */
function redactReplay({ divergence, result, ...rest }: Replay): Replay {
  const violations = result.violations.map(({ finding, ...one }) => ({
    ...one,
    message: concealMessage(one.message),
    ...(finding && { finding: concealMessage(finding) }),
  }))
  const event =
    divergence?.event && ({ ...divergence.event, payload: 'not shown' } as typeof divergence.event)
  return {
    ...rest,
    result: { ...result, violations },
    ...(divergence && { divergence: { ...divergence, ...(event && { event }) } }),
  }
}

/** The options of `seedbed replay`. */
export interface ReplayArguments {
  /** Whether to run the correct protocol instead of the mutant. */
  readonly withoutMutant?: boolean
  /** Whether to try similar plans if the run passes. */
  readonly nearby?: boolean
  /** The step before which a debugger stops. */
  readonly break?: string
  readonly report?: string
  /** The time that the report shows, in ms of virtual time. */
  readonly around?: number
  /** Whether the report contains source code. */
  readonly source?: boolean
  readonly metrics?: string
  readonly traces?: string
  readonly export?: readonly string[]
  /** The number of events to list. */
  readonly trace?: number
  /** Whether to list every step instead of a selection. */
  readonly allSteps?: boolean
  readonly json?: boolean
}
