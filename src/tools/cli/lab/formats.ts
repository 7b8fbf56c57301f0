import { stripVTControlCharacters } from 'node:util'
import type { PropertyResult } from './judging.js'
import { extractBlackboardLogin, parseSubmissionName } from './platform-names.js'
import { formatFailedProperty } from './show.js'

/** The results of one submission. */
export interface Grade {
  readonly student: string
  readonly points: number
  /** The maximum score. */
  readonly of: number
  readonly results: readonly PropertyResult[]
  /** The graded file, and the other files that could be the solution. */
  readonly file?: string
  readonly passedOver?: readonly string[]
  /** The score achieved in the browser, according to a comment on the file's last line. */
  readonly inBrowser?: { readonly points: number; readonly of: number }
}

export const isFullyGraded = ({ results }: Grade): boolean => !results.some(({ isUnjudged }) => isUnjudged)

function formatTestOutput(result: PropertyResult): string {
  if (result.verdict === 'pass') return ''
  return stripVTControlCharacters(formatFailedProperty(result).slice(1).join('\n'))
}

/** Returns the content of Gradescope's `results.json`. */
export function toGradescopeResults({ points, of, results }: Grade): object {
  return {
    score: points,
    output: `${points} of ${of} points`,
    tests: results.map((result) => ({
      name: result.name,
      score: result.points,
      max_score: result.of,
      status: result.verdict === 'pass' ? 'passed' : 'failed',
      output: formatTestOutput(result),
    })),
  }
}

/** Returns the content of Classroom 50's `result.json`. Its runner describes the submission in the environment, and adds the owner and the date. */
export function toClassroomResult({ points, of, results }: Grade, env = process.env): object {
  const { CLASSROOM, ASSIGNMENT, SUBMISSION_TAG, COMMIT_URL, RELEASE_URL, REVIEW_URL } = env
  return {
    schema: 'classroom50/result/v1',
    classroom: CLASSROOM,
    assignment: ASSIGNMENT,
    submission: SUBMISSION_TAG,
    commit: COMMIT_URL,
    release: RELEASE_URL,
    review: REVIEW_URL || COMMIT_URL,
    score: points,
    'max-score': of,
    tests: results.map((result) => ({
      'test-name': result.name,
      passed: result.verdict === 'pass',
      score: result.points,
      'max-score': result.of,
      output: formatTestOutput(result),
    })),
  }
}

/** Returns a table for the gradebook of Canvas, which finds students by their number or login. A student without a grade has no row. */
export function toCanvasCsv(title: string, most: number, grades: readonly Grade[]): string {
  const people = grades
    .map(({ student }) => parseSubmissionName(student))
    .flatMap((name) => (name?.platform === 'blackboard' ? name.person : []))
  const rows = [
    ['Student', 'ID', 'SIS User ID', 'SIS Login ID', 'Section', title],
    ['    Points Possible', '', '', '', '', most],
    ...grades
      .filter(isFullyGraded)
      .map(({ student, points }) => [...getCanvasIdentity(student, people), '', points]),
  ]
  return `${rows.map((row) => row.map(escapeCsvCell).join(',')).join('\n')}\n`
}

/** Returns the student's name, Canvas ID, SIS user ID and login. @param people - the names from Blackboard */
function getCanvasIdentity(student: string, people: readonly string[]): string[] {
  const { platform, person = student, id = '' } = parseSubmissionName(student) ?? {}
  if (platform === 'canvas') return [person, id, '', '']
  const login = platform === 'blackboard' ? extractBlackboardLogin(person, people) : undefined
  return [login ?? person, '', '', login ?? student]
}

/** Matches where a formula may begin. Spreadsheets may trim a cell, and split a line at semicolons, tabs or spaces regardless of quotes. */
const FORMULA_START = /(?<=^|[;\t\r\n])(?=[\s"]*[=+\-@])|(?<=[^\s;] +)(?="*=)/g

/** Escapes a CSV cell. A part that a spreadsheet could evaluate as a formula gets a leading apostrophe. */
function escapeCsvCell(value: string | number): string {
  const text = typeof value === 'string' ? value.replaceAll(FORMULA_START, "'") : String(value)
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text
}
