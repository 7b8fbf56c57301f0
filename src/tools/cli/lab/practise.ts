import { dirname } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { propertiesOf, type Lab, type Property } from 'seedbed/lab'
import { InputError, unknownWord } from '../../../engine/input/index.js'
import { Exit } from '../exit-code.js'
import { assertWritableFile, statOf } from '../../files/write-whole.js'
import { colour, print, printJson } from '../output/print.js'
import { advise } from '../../files/advise.js'
import { gradeProperties, SolutionLoadError, type PropertyResult } from './judging.js'
import type { LabArguments } from './arguments.js'
import { loadLab } from './labs.js'
import { formatFailedProperty, formatResultLine, sumScore, formatScore } from './show.js'
import { listUploads, isSource } from './solution-file.js'
import { findSolutionFile } from './submissions.js'

interface PracticeTarget {
  /** The lab as the user has named it, and its `lab.ts`. */
  readonly name: string
  readonly file: string
  readonly solution: string | undefined
}

/** The polling interval for changed files. */
const WATCH_POLL_MS = 200

/** Grades a student's solution once, or after each change with `--watch`. */
export async function gradeOwnSolution(
  { name, file, solution }: PracticeTarget,
  options: LabArguments,
): Promise<Exit> {
  const { only, report, seedsFrom: secret, json } = options
  const lab = await loadLab(file)
  const properties = selectProperties(lab, only)
  const path = findSolutionFile(solution, lab)
  if (statOf(path) === undefined)
    throw new InputError('', `there is no file ${path}; "${advise.labInit(name)}" creates a first solution`)
  if (report !== undefined) assertWritableFile(report, '--report')
  const once = async (): Promise<Exit> => {
    const task = { lab: file, file: path, secret, report, output: only !== undefined }
    const results = await gradeProperties(task, properties, (result) => {
      if (json !== true) printResult(result, only === undefined ? lab.stages : [])
    })
    const { points, of } = sumScore(results)
    if (json === true) printJson({ lab: lab.name, points, of, properties: results })
    else
      printSummary(
        results,
        (property) => advise.lab(name, { solution: path, secret, only: property }),
        options,
      )
    if (results.some((result) => result.points < result.of && !result.isUnjudged)) return Exit.failed
    return points === of ? Exit.passed : Exit.undecided
  }
  return options.watch === true ? watch(dirname(path), once) : once()
}

function selectProperties(lab: Lab, only: string | undefined): Property[] {
  const all = propertiesOf(lab)
  const found = all.filter(({ name }) => only === undefined || name === only)
  if (found.length > 0) return found
  const names = all.map(({ name }) => name)
  throw unknownWord('--only', only!, names, 'a property of this lab')
}

function printResult(result: PropertyResult, stages: Lab['stages']): void {
  const stage = stages.find(({ properties }) => properties[0]?.name === result.name)
  if (stage !== undefined) print(colour.dim(`  ${stage.name}`))
  print(formatResultLine(result))
}

/** Prints the score, and details of only the first failed property, because later ones often have the same cause. */
function printSummary(
  results: readonly PropertyResult[],
  formatCommand: (property: string) => string,
  { only, report }: LabArguments,
): void {
  const first = results.find(({ verdict, isUnjudged }) => verdict !== 'pass' && !isUnjudged)
  print(`\n  ${colour.bold(formatScore(results))}`)
  for (const message of new Set(results.flatMap((one) => (one.isUnjudged ? one.message! : []))))
    print(`  ${message}`)
  if (first !== undefined) print(`\n${formatFailedProperty(first).join('\n')}`)
  const reported = results.find((result) => result.report !== undefined)
  if (reported !== undefined)
    print(`  report    ${reported.report}${reported === first ? '' : `, of "${reported.name}"`}`)
  else if (report !== undefined) print(`\n  ${report} is not written, because no run broke a rule`)
  if (first !== undefined && only === undefined)
    print(`\n  To judge one property, with your output: ${formatCommand(first.name)}`)
}

/** Grades again after each change, until the user ends the command. It polls modification times, because container mounts emit no file events. */
async function watch(folder: string, once: () => Promise<Exit>): Promise<never> {
  const versions = (): string =>
    listUploads(folder, 2)
      .filter(({ name }) => isSource(name))
      .map(({ path }) => `${path} ${statOf(path)?.mtimeMs}`)
      .join('\n')
  for (;;) {
    const judged = versions()
    await once().catch((error: unknown) => {
      if (!(error instanceof SolutionLoadError)) throw error
      print(`  ${error.message}`)
    })
    print(colour.dim('\n  waiting for changes; Ctrl-C ends\n'))
    while (versions() === judged) await sleep(WATCH_POLL_MS)
    // An editor may save a file in several steps.
    await sleep(WATCH_POLL_MS / 2)
  }
}
