import { rmSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join, parse } from 'node:path'
import { propertiesOf, type Lab } from 'seedbed/lab'
import { Exit } from '../exit-code.js'
import { assertWritableFolder, statOf, writeWhole } from '../../files/write-whole.js'
import { print, printJson } from '../output/print.js'
import { Progress } from '../output/progress.js'
import { table } from '../output/table.js'
import { canvasTable, classroomResult, gradescopeResults, type Grade } from './formats.js'
import { judgeAll, lost, Unloadable, type Result } from './judging.js'
import type { LabArguments } from './arguments.js'
import { loadLab } from './labs.js'
import { scoreOf } from './show.js'
import { isSource, solutionFile, submissionsIn, type Submission } from './submissions.js'

/**
 * Grades all submissions of a folder: files such as `ann.ts`, or folders such as `ann/` that contain the file of the lab. Writes the results of each
 * submission in the formats of Gradescope and Classroom 50, a report of its first failure, and a table for Canvas. The results of a single file are
 * written directly to `out`, where those platforms expect them.
 */
export async function grade(file: string, given: string, options: LabArguments): Promise<Exit> {
  const { out = 'grades', workers = availableParallelism(), seedsFrom } = options
  assertWritableFolder(out, '--out')
  const lab = await loadLab(file)
  const isSingle = isSource(given) && statOf(given)?.isDirectory() !== true
  const { found, others } = isSingle
    ? { found: [{ student: parse(given).name, path: given, isAlone: false }], others: [] }
    : submissionsIn(given, out)
  const grades: Grade[] = []
  const progress = new Progress()
  const waiting = [...found]
  const gradeNext = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      const folder = isSingle ? out : join(out, next.student)
      grades[found.indexOf(next)] = await gradeOne({ file, lab, secret: seedsFrom, folder }, next)
      progress.show(() => `  ${waiting.length} of ${found.length} submissions are waiting`)
    }
  }
  await Promise.all(Array.from({ length: workers }, gradeNext)).finally(() => waiting.splice(0))
  progress.clear()
  if (!isSingle) writeWhole(join(out, 'canvas.csv'), canvasTable(lab.name, grades))
  if (options.json === true) printJson({ lab: lab.name, grades, notGraded: others })
  else
    printGrades(
      grades,
      others,
      isSingle ? `files in ${out}:` : `files in ${out}: canvas.csv, and for each submission`,
    )
  return Exit.passed
}

interface Job {
  /** The `lab.ts` of the lab. */
  readonly file: string
  readonly lab: Lab
  readonly secret: string | undefined
  /** The folder for the results of the submission. */
  readonly folder: string
}

async function gradeOne({ file, lab, secret, folder }: Job, submission: Submission): Promise<Grade> {
  const { student, path, isAlone } = submission
  const report = join(folder, 'report.html')
  // It may be that of an earlier version of the submission.
  rmSync(report, { force: true })
  let results: Result[]
  let problem: string | undefined
  try {
    results = await judgeAll(
      { lab: file, file: solutionFile(path, lab), isAlone, secret, report },
      propertiesOf(lab),
    )
  } catch (error) {
    if (!(error instanceof Unloadable)) throw error
    problem = error.message
    results = propertiesOf(lab).map((property) => lost(property, error.message))
  }
  const one = { student, ...scoreOf(results), results, ...(problem !== undefined && { problem }) }
  writeJson(join(folder, 'results.json'), gradescopeResults(one))
  writeJson(join(folder, 'result.json'), classroomResult(one))
  return one
}

const writeJson = (path: string, value: object): void =>
  writeWhole(path, `${JSON.stringify(value, null, 2)}\n`)

function printGrades(grades: readonly Grade[], others: readonly string[], where: string): void {
  const rows = grades.map(({ student, points, results, problem }) => {
    const names = results.filter(({ verdict }) => verdict !== 'pass').map(({ name }) => name)
    const more = names.length > 2 ? `, and ${names.length - 2} more` : ''
    return [student, points, problem ?? names.slice(0, 2).join(', ') + more]
  })
  print(table(['submission', 'points', 'lost'], rows))
  if (others.length > 0)
    print(`\n  not graded, because they are neither folders nor source files: ${others.join(', ')}`)
  print(
    `\n  ${where} results.json (Gradescope), result.json (Classroom 50) and report.html (the first failure)`,
  )
}
