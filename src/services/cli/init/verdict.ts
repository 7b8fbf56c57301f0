/** Says whether a service works in its scenario, and else shows the first cause and the line to change. */
import { resolve } from 'node:path'
import { findFlow } from '../../races/internal.js'
import { collectSmokeWarnings } from '../../../runs/search/campaign-warnings.js'
import { type SavedSmokeTest, runAndSaveSmokeTest } from '../../../tools/campaign/smoke-test.js'
import { isInputError } from '../../../tools/files/bad-input.js'
import { advise } from '../../../tools/files/advise.js'
import { FAILURES } from '../../../tools/files/reference.js'
import { withRelativePaths } from '../../../tools/files/relative-paths.js'
import { nameOf } from '../../init/index.js'
import type { FoundFlow } from '../../races/flow/find-flow.js'
import { escapeUnprintable } from '../../../tools/report/text/safe-text.js'
import { wrapLine } from '../../../tools/report/text/width.js'
import { filesIn, isRecordingFile } from '../../requests/index.js'
import { Exit } from '../../../tools/cli/exit-code.js'
import { formatFailureFiles } from '../../../tools/cli/output/describe.js'
import { formatLabel } from '../../../tools/cli/output/layout.js'
import { colour } from '../../../tools/cli/output/print.js'
import { ShownSearch } from '../races/progress.js'
import { createCampaignContext } from '../../../tools/cli/run/examination.js'
import { prepareRunJob } from '../../../tools/cli/run/prepare.js'
import { formatSmokeFailure, smokeTestToJson } from '../../../tools/cli/run/smoke-test.js'
import { formatTraffic } from '../../../tools/cli/run/warning-lines.js'

const WIDTH = 86
const MAX_NOTES = 5

const STEP_FIRST =
  'Remove the cause in the note about `setUp`, and then the // before that step in the scenario'

export const labelled = (heading: string, lines: readonly string[]): string[] =>
  lines.map((line, i) => `${formatLabel(i === 0 ? heading : '')}${line}`)

const paragraph = (heading: string, text: string): string[] =>
  labelled(heading, wrapLine(escapeUnprintable(text), WIDTH))

/** Returns undefined if the programs do not start. The smoke test then shows why. */
export async function flowOf(
  ...[scenario, options]: Parameters<typeof findFlow>
): Promise<FoundFlow | undefined> {
  const progress = new ShownSearch()
  try {
    return await findFlow(scenario, { ...options, onProgress: (state) => progress.show(state, true) })
  } catch (error) {
    if (isInputError(error) && ['', 'programs'].includes((error as { field?: string }).field ?? ''))
      return undefined
    throw error
  } finally {
    progress.end()
  }
}

/** Returns the words of a good verdict; undefined if the service has not shown its work. */
function successOf({
  written,
  writing,
  databases,
  hasRead,
  successes,
  untested,
}: FoundFlow): string | undefined {
  if (written.length > 0) return 'works without faults'
  if (databases.length === 0) {
    const refused = untested.filter(({ status }) => status === 0 || status >= 400)
    const hasWritten = writing === 0 || untested.length > refused.length
    return successes.length > 0 && hasWritten
      ? 'answers without faults, and has no database server'
      : undefined
  }
  if (writing === 0 && hasRead) return 'reads its database without faults, and has no writing route'
  return filesIn('.').some(isRecordingFile) ? 'starts; only races sends its recording' : undefined
}

/** Returns the first cause, and the line to change. */
function causeLines(found: FoundFlow): string[] {
  const { file, untested, startError, written, writing, databases, calledPorts } = found
  if (writing > 0 && written.length === writing) return []
  const isConnected = [...calledPorts].some((port) => databases.includes(port?.split(':')[0] ?? ''))
  const early =
    startError === undefined || isConnected || successOf(found) ? [] : paragraph('at start', startError)
  if (untested.length === 0 && successOf(found) === undefined)
    return [...early, ...paragraph('change', `Which request uses the database? Add it to ${nameOf(file)}`)]
  if (untested.length === 0) return []
  const [{ route, why, remedy, line }] = untested
  return [
    ...early,
    ...paragraph('cause', `${route}: ${why}`),
    ...(line === undefined ? [] : labelled('request', [`${nameOf(file)}:${line}`])),
    ...(remedy === undefined
      ? []
      : [
          ...paragraph('change', `${remedy.advice}:`),
          `${formatLabel('')}→ ${escapeUnprintable(remedy.line)}`,
        ]),
    ...(untested.length > 1
      ? paragraph(
          'also',
          `not tested: ${untested
            .slice(1, MAX_NOTES + 1)
            .map((one) => one.route)
            .join(', ')}${untested.length > MAX_NOTES + 1 ? ', …' : ''}. The flow has their refusals`,
        )
      : []),
  ]
}

function flowLines(found: FoundFlow): string[] {
  const { file, written, writing, databases, notes } = found
  const share =
    databases.length === 0
      ? ''
      : `: ${written.length} of ${writing} writing routes have changed ${databases.join(' or ')}`
  return [
    ...labelled('flow', [nameOf(file) + share]),
    ...notes.slice(0, MAX_NOTES).flatMap((note) => paragraph('note', note)),
  ]
}

function wordsOf({ verdict }: SavedSmokeTest, found: FoundFlow | undefined): string | undefined {
  if (found === undefined)
    return verdict === 'pass' ? 'runs without faults, and has got no writing request' : undefined
  if (verdict === 'pass' || verdict === 'skipped') return successOf(found)
  // The search for races does not need the smoke test.
  return found.written.length > 0 ? 'writes to its database, but does not pass the smoke test' : undefined
}

/** @param lacksStep - whether a migration has failed */
export async function verdictOn(
  file: string,
  found: FoundFlow | undefined,
  lacksStep = false,
): Promise<{ lines: string[]; json: object; exit: Exit }> {
  const job = await prepareRunJob(resolve(file), { strategy: 'portfolio', out: FAILURES, shrink: false })
  const result = (await runAndSaveSmokeTest(createCampaignContext(job)))!
  const success = wordsOf(result, found)
  const works = success !== undefined && !lacksStep
  const causes = lacksStep ? paragraph('change', STEP_FIRST) : found === undefined ? [] : causeLines(found)
  const failure = success
    ? `${colour.yellow('runs in part')}: a set-up step has failed`
    : colour.red('does not work yet')
  const isExplained = !works && found !== undefined && successOf(found) === undefined && causes.length > 0
  const lines = [
    ...(found === undefined ? [] : flowLines(found)),
    ...(isExplained ? [] : smokeLines(result, found !== undefined)),
    ...(causes.length > 0 ? ['', ...causes] : []),
    '',
    `${colour.bold(job.scenario.name)} · ${works ? colour.green(success) : failure}`,
    ...nextCommands(file, works, causes.length > 0, found),
  ]
  const exit = works ? Exit.passed : result.verdict === 'fail' ? Exit.failed : Exit.undecided
  return {
    lines,
    json: { flow: flowJson(found), smokeTest: smokeTestToJson(result), traffic: result.traffic },
    exit,
  }
}

function nextCommands(
  file: string,
  works: boolean,
  hasCause: boolean,
  found: FoundFlow | undefined,
): string[] {
  const command = (heading: string, name: 'init' | 'run' | 'races'): string =>
    formatLabel(heading) + advise[name](file)
  return [
    ...(!works || hasCause ? [command('again', 'init')] : []),
    ...(works ? [command('faults', 'run'), ...(found?.writing ? [command('races', 'races')] : [])] : []),
  ]
}

const flowJson = (found: FoundFlow | undefined): object | undefined =>
  found && {
    file: nameOf(found.file),
    writing: found.writing,
    written: found.written,
    untested: found.untested,
  }

function smokeLines(result: SavedSmokeTest, isBrief: boolean): string[] {
  if (result.failsAtStart) return ['', ...startLines(result)]
  const failure = isBrief ? briefLines(result) : formatSmokeFailure(result)
  return [
    ...formatTraffic(result.traffic, collectSmokeWarnings(result)),
    ...(['pass', 'skipped'].includes(result.verdict) ? [] : ['', ...failure]),
  ]
}

const startLines = ({ message = '', kept }: SavedSmokeTest): string[] => [
  ...labelled(
    'cause',
    withRelativePaths(message)
      .split('\n')
      .flatMap((line) => wrapLine(escapeUnprintable(line), WIDTH)),
  ),
  ...paragraph('change', 'Which variable or file does it lack? Add it to `env` or `files` in the scenario'),
  ...(kept?.file === undefined ? [] : formatFailureFiles(kept.file)),
]

const briefLines = ({ message = '', kept }: SavedSmokeTest): string[] => [
  ...paragraph('smoke', message.split('\nlast output')[0].replaceAll('\n', '; ')),
  ...(kept?.file === undefined ? [] : formatFailureFiles(kept.file)),
]
