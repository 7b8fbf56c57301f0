/** Reads the names that course platforms give to downloaded submissions. */

export interface SubmissionName {
  /** The part that all files and folders of one student share. */
  readonly owner: string
  /** The student's name. For Blackboard, it is the title of the assignment and then the login. */
  readonly person: string
  readonly platform: keyof typeof PLATFORM_PATTERNS
  /** The student's number on the platform. */
  readonly id: string
  /** A number that is larger for a later attempt. It is 0 if the name has no date. */
  readonly attempt: number
  /** The number that Canvas gives to each uploaded file; otherwise 0. */
  readonly upload: number
  /** The name under which the student has uploaded the file. It is empty for a folder of the platform. */
  readonly file: string
}

const PLATFORM_PATTERNS = {
  // Example: "Jane Roe_123_assignsubmission_file_", optionally followed by a file name.
  moodle: /^(?<person>.+?)(?:_+(?<id>\d+))?_+assignsubmission_[a-z]+_?(?<file>.*)$/,
  // Example: "Lab 2_jroe_attempt_2026-03-01-23-59-00_shop.ts".
  blackboard: /^(?<person>.+)_\p{L}+_(?<date>\d{4}(?:-\d\d){5})_?(?<file>.*)$/u,
  // Example: "123-456 - Jane Roe - Mar 1, 2026 1159 PM", optionally followed by " - shop.ts".
  brightspace: /^(?<id>\d+-\d+) - (?<person>.+?) ?- (?<date>[^-]*\b\d{4}\b[^-]*)(?:- (?<file>.*))?$/,
  // Example: "roejane_LATE_123_456_shop-2.ts".
  canvas: /^(?<person>[^_]+)_(?:late_)?(?<id>\d+)_(?<upload>\d+)_(?<file>.*)$/i,
}

const MONTHS = 'jan feb mar apr may jun jul aug sep oct nov dec'.split(' ')

/** Returns a date of Blackboard or an English one of Brightspace as a number of the form YYYYMMDDhhmmss; otherwise 0. */
function parseAttemptDate(date: string): number {
  if (/^[\d-]+$/.test(date)) return Number(date.replaceAll('-', ''))
  const month = MONTHS.findIndex((name) => date.toLowerCase().includes(name)) + 1
  const parts = /\b(\d\d?)\b\D+(\d{4})\D+(\d\d?)[:_.]?(\d\d)\s*([ap])?/i.exec(date)
  if (month === 0 || parts === null) return 0
  const [day, year, hour, minute] = parts.slice(1, 5).map(Number)
  const half = parts.at(5)?.toLowerCase()
  const hours = half === undefined ? hour : (hour % 12) + (half === 'p' ? 12 : 0)
  return [month, day, hours, minute, 0].reduce((number, part) => number * 100 + part, year)
}

/** Parses the name of a downloaded submission. Returns undefined if it matches no platform's pattern. */
export function parseSubmissionName(name: string): SubmissionName | undefined {
  for (const platform of Object.keys(PLATFORM_PATTERNS) as SubmissionName['platform'][]) {
    const groups: Partial<Record<string, string>> | undefined = PLATFORM_PATTERNS[platform].exec(name)?.groups
    if (groups === undefined) continue
    const { person = '', id = '', date = '', upload = '0', file = '' } = groups
    return {
      owner: `${person}/${id}`,
      person,
      platform,
      id,
      attempt: parseAttemptDate(date),
      upload: Number(upload),
      file,
    }
  }
  return undefined
}

/** Extracts the login from Blackboard's `TITLE_LOGIN`. Both parts may contain `_`, so the title is taken to be the common prefix of all names. */
export function extractBlackboardLogin(person: string, all: readonly string[]): string {
  let end = person.lastIndexOf('_')
  while (end > 0 && !all.every((other) => other.startsWith(person.slice(0, end + 1))))
    end = person.lastIndexOf('_', end - 1)
  return person.slice(end + 1)
}
