import { rmSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { basename, join } from 'node:path'
import { propertiesOf, type Lab } from 'seedbed/lab'
import { Exit } from '../exit-code.js'
import { assertWritableFolder, statOf, writeVerbatim, writeWhole } from '../../files/write-whole.js'
import { concealData } from '../../../runs/secrets/conceal.js'
import { quotedPath } from '../../files/quoted.js'
import { print, printJson } from '../output/print.js'
import { Progress } from '../output/progress.js'
import { formatTable } from '../output/table.js'
import { readOverdueMs } from '../threads/watch.js'
import { formatCliError } from '../sentence.js'
import { readSourceText } from './compile.js'
import { toCanvasCsv, toClassroomResult, toGradescopeResults, type Grade, isFullyGraded } from './formats.js'
import { gradeProperties, createUngradedResult, SolutionLoadError, type PropertyResult } from './judging.js'
import type { LabArguments } from './arguments.js'
import { loadLab } from './labs.js'
import { sumScore, formatScore } from './show.js'
import { FILE_PRECEDENCE_TEXT, isFolder, isSource } from './solution-file.js'
import { findSingleSubmission, findSubmissions, type Submission } from './submissions.js'

/** Matches the score comment that the lab's web page appends to a downloaded solution. */
const BROWSER_SCORE_PATTERN = /^\/\/ seedbed: (\d+) of (\d+) points in the browser\s*$/gm

/** The smallest reported difference from the browser's score, as a fraction of all points. Different seeds cause smaller ones. */
const MIN_REPORTED_SCORE_DIFFERENCE = 0.1

/**
 * Grades all submissions of a folder: files such as `ann.ts`, or folders such as `ann/` that contain the file of the lab. Writes the results of each
 * submission in the formats of Gradescope and Classroom 50, a report of its first failure, and a table for Canvas. The results of a single file are
 * written directly to `out`, where those platforms expect them.
 */
export async function gradeSubmissions(file: string, given: string, options: LabArguments): Promise<Exit> {
  const { out = 'grades', workers = availableParallelism(), seedsFrom } = options
  assertWritableFolder(out, '--out')
  const lab = await loadLab(file)
  const isSingle = isSource(given) && !isFolder(given)
  const { found, others } = isSingle
    ? { found: [findSingleSubmission(given, lab)], others: [] }
    : findSubmissions(given, out, lab)
  // Validate SEEDBED_PATIENCE now, so that an invalid value is not blamed on a submission.
  readOverdueMs()
  const grades: Grade[] = []
  const progress = new Progress()
  const waiting = [...found]
  const gradeNext = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      const folder = isSingle ? out : join(out, next.student)
      grades[found.indexOf(next)] = await gradeSubmission({ file, lab, secret: seedsFrom, folder }, next)
      progress.show(() => `  ${waiting.length} of ${found.length} submissions are waiting`)
    }
  }
  await Promise.all(Array.from({ length: workers }, gradeNext)).finally(() => waiting.splice(0))
  progress.clear()
  if (!isSingle) writeWhole(join(out, 'canvas.csv'), toCanvasCsv(lab.name, grades[0].of, grades))
  if (options.json === true) {
    const notJudged = grades.filter((one) => !isFullyGraded(one))
    printJson({ lab: lab.name, grades: grades.filter(isFullyGraded), notGraded: others, notJudged })
  } else {
    printGrades(grades)
    printRemarks(grades, others, lab)
    const where = isSingle ? `files in ${out}:` : `files in ${out}: canvas.csv, and for each submission`
    if (grades.some(isFullyGraded))
      print(
        `\n  ${where} results.json (Gradescope), result.json (Classroom 50) and report.html (the first failure)`,
      )
  }
  return grades.every(isFullyGraded) ? Exit.passed : Exit.undecided
}

interface GradingJob {
  /** The `lab.ts` of the lab. */
  readonly file: string
  readonly lab: Lab
  readonly secret: string | undefined
  /** The folder for the results of the submission. */
  readonly folder: string
}

async function gradeSubmission(job: GradingJob, submission: Submission): Promise<Grade> {
  const { student, file, passedOver } = submission
  // Remove stale results from an earlier version of the submission.
  for (const name of ['report.html', 'results.json', 'result.json'])
    rmSync(join(job.folder, name), { force: true })
  const { results, ...details } = await evaluateSubmission(job, submission)
  const one: Grade = {
    student,
    ...sumScore(results),
    results,
    ...details,
    ...(file !== undefined && { file }),
    ...(passedOver.length > 0 && { passedOver }),
  }
  // Write no result files for an incomplete grade, so that grading platforms report a failure of the grader.
  if (!isFullyGraded(one)) return one
  writeJson(join(job.folder, 'results.json'), toGradescopeResults(one))
  writeJson(join(job.folder, 'result.json'), toClassroomResult(one))
  return one
}

async function evaluateSubmission(
  { file: labFile, lab, secret, folder }: GradingJob,
  { student, file, archive, classFolder, siblings }: Submission,
): Promise<Pick<Grade, 'results' | 'inBrowser'>> {
  const properties = propertiesOf(lab)
  const allUnjudged = (reason: string): PropertyResult[] =>
    properties.map((property) => createUngradedResult(property, reason))
  if (archive !== undefined) return { results: allUnjudged(`unpack ${archive}, and remove it`) }
  if (classFolder !== undefined) {
    const remedy = `If they are of several students, use --grade ${quotedPath(classFolder)}. Otherwise keep only one`
    return { results: allUnjudged(`${classFolder} has several solutions. ${remedy}`) }
  }
  let seen: Pick<Grade, 'inBrowser'> = {}
  try {
    if (file === undefined) throw new SolutionLoadError(`there is no file ${lab.file} in ${student}`)
    const line = statOf(file) && [...readSourceText(file).matchAll(BROWSER_SCORE_PATTERN)].at(-1)
    if (line) seen = { inBrowser: { points: Number(line[1]), of: Number(line[2]) } }
    const task = { lab: labFile, file, siblings, secret, report: join(folder, 'report.html') }
    return { results: await gradeProperties(task, properties), ...seen }
  } catch (error) {
    // A file that cannot be loaded may be correct, and only use an import or a syntax that the grader lacks.
    return {
      results: allUnjudged(error instanceof SolutionLoadError ? error.message : formatCliError(error)),
      ...seen,
    }
  }
}

const writeJson = (path: string, value: object): void =>
  writeVerbatim(path, `${JSON.stringify(concealData(value), null, 2)}\n`)

function printGrades(grades: readonly Grade[]): void {
  const rows = grades.map((one) => {
    const { student, points, results } = one
    if (!isFullyGraded(one)) return [student, '?', 'not judged']
    const names = results.filter(({ verdict }) => verdict !== 'pass').map(({ name }) => name)
    const more = names.length > 2 ? `, and ${names.length - 2} more` : ''
    const flag = results.some(({ testError }) => testError !== undefined) ? ' (a test has an error)' : ''
    return [student, points, names.slice(0, 2).join(', ') + more + flag]
  })
  print(formatTable(['submission', 'points', 'lost'], rows))
}

/** Prints what a teacher should look at before using the grades. */
function printRemarks(grades: readonly Grade[], others: readonly string[], lab: Lab): void {
  const list = (title: string, linesOf: (one: Grade) => string | string[] | false | undefined): void => {
    const lines = grades.flatMap((one) =>
      [linesOf(one) || []].flat().map((line) => `    ${one.student}: ${line}`),
    )
    if (lines.length > 0) print(`\n  ${title}\n${lines.join('\n')}`)
  }
  list(`graded files. Of several, the command takes\n  ${FILE_PRECEDENCE_TEXT}:`, (one) => {
    const { student, file, passedOver } = one
    if (!isFullyGraded(one)) return false
    if (passedOver !== undefined) return `${file}, not ${passedOver.join(', ')}`
    return file !== undefined && basename(file) !== lab.file && !basename(file).startsWith(student) && file
  })
  list('large differences from the score in the browser, which has other seeds:', (one) => {
    const { points, of, inBrowser } = one
    if (inBrowser === undefined || !isFullyGraded(one)) return false
    const isLarge =
      Math.abs(points * inBrowser.of - inBrowser.points * of) >=
      MIN_REPORTED_SCORE_DIFFERENCE * (of * inBrowser.of)
    return (
      isLarge && `${points} of ${of} points here, but the file says ${inBrowser.points} of ${inBrowser.of}`
    )
  })
  list('these errors of tests have cost points; check that the solutions are wrong:', ({ results }) =>
    results.flatMap(({ name, testError }) => (testError ? `"${name}": ${testError.split('\n')[0]}` : [])),
  )
  list('no grade is written for these; grade them again:', ({ results }) => {
    const first = results.find(({ isUnjudged }) => isUnjudged)
    const score = results.every(({ isUnjudged }) => isUnjudged) ? '' : ` (${formatScore(results)})`
    return first && `${first.message}${score}`
  })
  if (others.length > 0)
    print(`\n  not graded, because they are neither folders nor source files: ${others.join(', ')}`)
}
