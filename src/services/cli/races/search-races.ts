import { readdirSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import type { Scenario } from 'seedbed'
import type { RacesOptions, RacesResult, RaceFinding } from 'seedbed/races'
import { parseShard } from 'seedbed/search'
import { InputError } from '../../../engine/input/index.js'
import { getDefaultWorkerCount } from '../../../tools/campaign/executor.js'
import {
  acceptedFileOf,
  addAccepted,
  checkAcceptedFile,
  readAccepted,
} from '../../../tools/files/accepted.js'
import { refused } from '../../../tools/files/bad-input.js'
import { advise } from '../../../tools/files/advise.js'
import { parseRunnable, FAILURES } from '../../../tools/files/reference.js'
import { assertWritableFolder, writeWhole } from '../../../tools/files/write-whole.js'
import { loadScenario, settings } from '../../../tools/load/scenario.js'
import { racesPage } from '../../races/report/html.js'
import { racesJunit } from '../../races/report/junit.js'
import { newFindings } from '../../races/report/parts.js'
import { RacesText } from '../../races/report/text.js'
import { routesToAccept, withAccepted } from '../../races/verdict.js'
import { formatCount } from '../../../tools/report/html/page.js'
import { sanitizeText } from '../../../tools/report/text/safe-text.js'
import { Exit } from '../../../tools/cli/exit-code.js'
import { tryWrite } from '../../../tools/cli/files/unwritten.js'
import { parseHeader } from '../../../tools/cli/options.js'
import { colour, toJsonLine } from '../../../tools/cli/output/print.js'
import { printResult } from '../../../tools/cli/supervised/known.js'
import { Interrupt } from '../../../tools/cli/supervised/supervision.js'
import { keepFinding, type KeptFinding } from './finding-files.js'
import { ShownSearch } from './progress.js'
import { RaceThreads } from './race-threads.js'
import type { RacesSubject } from './worker-tasks.js'

/** The options of `seedbed races`. */
export interface RacesArguments extends Pick<
  RacesOptions,
  'url' | 'only' | 'pairs' | 'interrupt' | 'all' | 'seed' | 'shard'
> {
  readonly requests?: readonly string[]
  readonly header?: readonly string[]
  readonly value?: Readonly<Record<string, string>>
  readonly set?: Readonly<Record<string, string>>
  readonly accepted?: string
  readonly accept?: boolean
  readonly workers?: number
  readonly out: string
  readonly report?: string
  readonly junit?: string
  readonly json?: boolean
}

/** Searches for races in the programs of a scenario, prints the result, and writes its files. */
export async function searchRaces(named: string | undefined, given: RacesArguments): Promise<Exit> {
  const { header, value, set = {}, accepted, accept, out, report, junit, json, workers, ...passed } = given
  if (given.shard !== undefined) parseShard(given.shard, '--shard')
  const reference = parseRunnable(named ?? onlyScenario())
  const acceptedFile = accepted ?? acceptedFileOf(reference, 'races')
  const inputs = [reference.file, ...(given.requests ?? [])]
  checkAcceptedFile(acceptedFile, given, inputs, { '--report': report, '--junit': junit })
  // The default folder is needed only for findings, which are printed even if it is not writable.
  if (out !== FAILURES) assertWritableFolder(out, '--out')
  const options = {
    ...passed,
    ...(header && { headers: Object.fromEntries(header.map(parseHeader)) }),
    ...(value && { values: value }),
    accepted: readAccepted(acceptedFile),
    folder: dirname(reference.file ?? resolve('scenario')),
  }
  const scenario = await loadScenario(reference, 'scenario')
  const parameters = settings(scenario, set)
  const { result: found, isInterrupted } = await search(
    scenario,
    { reference, options: { ...options, parameters } },
    workers,
  )
  const fresh = newFindings(found)
  const kept = new Map(fresh.map((finding) => [finding.id, keepFinding(finding, reference, parameters, out)]))
  const lacking = isInterrupted ? [] : routesToAccept(found)
  const ids = [...fresh.map(({ id }) => id), ...lacking]
  const isAdded =
    accept === true &&
    ids.length > 0 &&
    tryWrite('--accept', acceptedFile, () => addAccepted(acceptedFile, ids))
  const result = isAdded ? withAccepted(found, ids) : found
  const written = Object.entries({
    report: [report, racesPage],
    junit: [junit, racesJunit],
  } as const).flatMap(([name, [path, format]]) =>
    path !== undefined && tryWrite(`--${name}`, path, () => writeWhole(path, format(result, kept)))
      ? [`${name}: ${path}`]
      : [],
  )
  const exit = exitOf(result, isInterrupted)
  if (json)
    printResult(toJsonLine({ ...asJson(result, kept), ...(isInterrupted && { interrupted: true }) }), exit)
  else {
    const closing = [
      ...(isInterrupted ? ['Interrupted: the search is incomplete.'] : []),
      ...(isAdded
        ? [
            `Added ${formatCount(ids.length, lacking.length > 0 ? 'line' : 'finding')} to ${acceptedFile}:`,
            ...ids.map((id) => `  ${id.replaceAll('\n', ' ')}`),
          ]
        : []),
      ...(result.verdict === 'fail' && !accept
        ? ['If these findings are harmless, --accept records them, and only new ones fail.']
        : []),
      ...written,
    ]
    const text = new RacesText(kept, colour).of(result)
    printResult(closing.length === 0 ? text : `${text}\n\n${sanitizeText(closing.join('\n'))}`, exit)
  }
  return exit
}

/** Returns the only scenario file of the working directory. */
function onlyScenario(): string {
  const files = readdirSync('.')
    .filter((name) => /^[^.].*\.scenario\.[cm]?[jt]s$/.test(name))
    .sort()
  if (files.length === 1) return `./${files[0]}`
  throw new InputError(
    '',
    files.length === 0
      ? `this folder has no file *.scenario.*; write one with \`${advise.init()}\`, or give the path of a scenario`
      : `this folder has several scenarios (${files.slice(0, 10).join(', ')}); name one, as in: ${advise.races(files[0])}`,
  )
}

async function search(
  scenario: Scenario,
  subject: RacesSubject,
  workers: number | undefined,
): Promise<{ result: RacesResult; isInterrupted: boolean }> {
  const { findRacesWith, RaceRunner } = await import('../../races/internal.js')
  const interrupt = new Interrupt()
  const stop = new AbortController()
  const progress = new ShownSearch()
  let threads: RaceThreads | undefined
  const start = (size: number): RaceThreads => (threads = new RaceThreads(size, subject))
  const onProgress: RacesOptions['onProgress'] = (state) => {
    if (interrupt.aborted) stop.abort()
    progress.show(state, threads === undefined)
  }
  try {
    onProgress({ phase: 'starting', done: 0, total: 0, subject: '', suspects: 0 })
    const options = { ...subject.options, onProgress, signal: stop.signal }
    const local = new RaceRunner(scenario, options)
    // Without `--workers`, threads start only if there is work for them.
    const mayGrow = workers === undefined && getDefaultWorkerCount() > 1
    const result = await findRacesWith(scenario.name, options, {
      runners: workers === undefined || workers === 1 ? local : start(workers),
      ...(mayGrow && { grow: (batches: number) => start(Math.min(batches, getDefaultWorkerCount())) }),
    })
    return { result, isInterrupted: stop.signal.aborted }
  } catch (error) {
    throw refused(error, `the search in ${scenario.name} has failed`)
  } finally {
    progress.end()
    interrupt.release()
    await threads?.dismiss()
  }
}

function exitOf({ verdict }: RacesResult, isInterrupted: boolean): Exit {
  if (verdict === 'fail') return Exit.failed
  if (isInterrupted) return Exit.interrupted
  return verdict === 'pass' ? Exit.passed : Exit.undecided
}

/** Returns a result with the paths of files in place of the failures. */
function asJson(result: RacesResult, kept: ReadonlyMap<string, KeptFinding>): object {
  const withFiles = ({ failure: _failure, ...finding }: RaceFinding): object => {
    const { file = null, scriptFile = null, replay } = kept.get(finding.id) ?? {}
    return { ...finding, file, scriptFile, replay }
  }
  return { ...result, findings: result.findings.map(withFiles), minor: result.minor.map(withFiles) }
}
