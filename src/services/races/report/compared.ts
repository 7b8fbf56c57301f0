import { truncate } from '../../../engine/input/short-text.js'
import { groupBy } from '../../../tools/report/values.js'
import { errorText } from '../../requests/index.js'
import { isRequest, statusText } from '../trials/http.js'
import type { RaceFinding, RaceOutcome, RaceRow, ShownAnswer } from '../result.js'

/** A line of the table that has a column for the outcome of a finding, and one for each correct outcome. */
export interface ComparedLine {
  /** A line of the kind `field` belongs to the `row` above it. */
  readonly kind: 'answer' | 'row' | 'field'
  readonly name: string
  readonly cells: readonly string[]
  /** Whether the finding differs here from the closest correct outcome. */
  readonly differs: boolean
}

export interface Compared {
  readonly labels: readonly string[]
  readonly lines: readonly ComparedLine[]
  /** The number of written rows that the lines do not show. */
  readonly moreRows: number
}

/** The versions of one row, by the position of their outcome. */
type Versions = (RaceRow | undefined)[]

const MAX_ROWS = 6
const MAX_FIELDS = 8
/** The number of equal fields that identify a row for the reader, and their largest length. */
const MAX_EQUAL = 4
const LONG = 28
const LONGEST_VALUE = 64
/** The number of rows with which a row is compared to find its other versions. */
const MAX_CANDIDATES = 50
const ABSENT = '–'

/** Returns the answers and the rows of a finding beside those of the correct outcomes. */
export function compared({ outcome, serial, requests, isInterrupted, leak }: RaceFinding): Compared {
  const outcomes = [outcome, ...serial]
  const all = aligned(outcomes)
  const different = all.filter(isDifferent)
  // Many rows of one table must not hide the other tables.
  const firsts = [...groupBy(different, tableOf).values()].map(([row]) => row)
  const differing = [...new Set([...firsts, ...different])].slice(0, MAX_ROWS)
  const tables = new Set(differing.map(tableOf))
  // An equal row of the same table often explains the difference, such as the first of two accounts.
  const equal = all.filter((row) => !isDifferent(row) && (tables.size === 0 || tables.has(tableOf(row))))
  const shown = [...equal.slice(0, Math.min(2, MAX_ROWS - differing.length)), ...differing]
  const byTable = [...groupBy(shown, tableOf).values()].flat()
  const answers = requests.flatMap((request, by) =>
    isRequest(request)
      ? [answerLine(outcomes, by, isInterrupted, leak?.by === by ? leak.value : undefined)]
      : [],
  )
  return {
    labels: outcomes.map(({ label }) => label),
    lines: [...answers, ...byTable.flatMap(rowLines)],
    moreRows: all.length - shown.length,
  }
}

/** Returns the name of a request of a finding: `A` and `B`, or `request` and `retry`. */
export function nameOfRequest(by: number, isInterrupted: boolean): string {
  return (isInterrupted ? ['request', 'retry'] : ['A', 'B'])[by] ?? `request ${by + 1}`
}

/** Returns the body of an answer. Of an error page in HTML, it returns only the text. */
export function bodyText(body: string): string {
  if (!/^\s*<(!doctype )?html/i.test(body)) return body.trim()
  const text = body
    .slice(0, 5_000)
    .replace(/^[^]*<body[^<>]*>/i, '')
    .replace(/<[^<>]*>|&nbsp;/g, ' ')
  return text.replaceAll('&quot;', '"').replaceAll('&#39;', "'").replace(/\s+/g, ' ').trim()
}

/** Matches the stack of an error in JSON, also in a text that was cut. */
const STACK = /,"stack":"(?=(?:[^"\\]|\\.){0,300}?\\n +at )(?:[^"\\]|\\.)*(?:"|$)/g

/** Returns the body of an answer without the stacks of errors. Of a refused call, it returns only the errors. */
export const answerText = (answer: ShownAnswer): string =>
  errorText(answer) ?? bodyText(answer.text).replace(STACK, '')

/** Returns a status, and the text of its answer. */
export const withStatus = (answer: ShownAnswer, text: string): string =>
  `${statusText(answer)}${answer.httpStatus === undefined ? '' : ':'} ${text}`.trim()

/** @param foreign - a value in this answer that belongs to the other request */
function answerLine(
  outcomes: readonly RaceOutcome[],
  by: number,
  isInterrupted: boolean,
  foreign: string | undefined,
): ComparedLine {
  const answers = outcomes.map(({ answers: all }) => all[by] ?? undefined)
  const [own, closest] = answers
  const texts = focused(answers.map((answer) => (answer ? answerText(answer) : '')))
  // Long bodies differ in ids and times, so they are shown only if nothing else differs.
  const isAllThatDiffers = outcomes.every(
    ({ rows, answers: all }) => rows.every(({ differs }) => !differs) && all[by]?.status === own?.status,
  )
  const cells = answers.map((answer, i) => {
    if (answer === undefined) return ABSENT
    if (answer.status === 0) return 'no answer'
    const isShown =
      isAllThatDiffers || foreign !== undefined || answer.status >= 400 || answer.text.length <= LONG
    return isShown ? withStatus(answer, texts[i]) : String(answer.status)
  })
  // For the same request twice, it does not matter which one gets which status.
  const [got, wanted] = outcomes.map(({ answers: all }) =>
    all
      .map((answer) => String(answer?.status))
      .sort()
      .join(),
  )
  const isSwapped = outcomes.length === 2 && got === wanted
  // An interrupted request may fail.
  const differs =
    foreign !== undefined ||
    (closest !== undefined && own?.status !== closest.status && !isSwapped && !isInterrupted)
  return { kind: 'answer', name: `answer to ${nameOfRequest(by, isInterrupted)}`, cells, differs }
}

const tableOf = (versions: Versions): string => versions.find((row) => row !== undefined)!.table
const isDifferent = ([own, closest]: Versions): boolean => own?.differs === true || closest?.differs === true
const fingerprintOf = ({ table, change, row }: RaceRow): string => jsonOf([table, change, row])

/** Finds the versions of each row: equal rows first, then the most similar ones. */
function aligned(outcomes: readonly RaceOutcome[]): Versions[] {
  const all: Versions[] = []
  for (const [column, { rows }] of outcomes.entries()) {
    const byKey = groupBy(all.toReversed(), (versions) => fingerprintOf(versions.findLast(Boolean)!))
    const unmatched = rows.filter((row) => {
      const versions = byKey.get(fingerprintOf(row))?.pop()
      if (versions !== undefined) versions[column] = row
      return versions === undefined
    })
    const free = all.filter((versions) => versions[column] === undefined).slice(0, MAX_CANDIDATES)
    for (const row of unmatched) {
      const scores = free.map((versions) => similarity(row, versions.find(Boolean)!))
      const best = Math.max(0, ...scores)
      const [versions] =
        best > 0 ? free.splice(scores.indexOf(best), 1) : [outcomes.map((): RaceRow | undefined => undefined)]
      if (best === 0) all.push(versions)
      versions[column] = row
    }
  }
  return all
}

/** Returns 0 if these cannot be versions of one row. Otherwise the result grows with the number of equal fields. */
function similarity(a: RaceRow, b: RaceRow): number {
  const isEqual = (name: string): boolean => jsonOf(a.row[name]) === jsonOf(b.row[name])
  if (a.table !== b.table || (a.change === 'added') !== (b.change === 'added')) return 0
  if (a.change !== 'added' && !(isEqual('id') && isEqual('_id'))) return 0
  return 1 + Object.keys(a.row).filter(isEqual).length
}

function rowLines(versions: Versions): ComparedLine[] {
  const [own, closest] = versions
  const fields = versions.map((version) => version && fieldsOf(version))
  const names = [...new Set(fields.flatMap((one) => [...(one?.keys() ?? [])]))]
  const lines = names.map((name) => {
    const values = fields.map((one) => (one === undefined ? '' : (one.get(name) ?? ABSENT)))
    const present = values.filter((_, i) => versions[i] !== undefined)
    const differs =
      isDifferent(versions) && own !== undefined && closest !== undefined && values[0] !== values[1]
    const isChanged = versions.some((version) => Object.hasOwn(version?.before ?? {}, name))
    const rank = differs ? 0 : new Set(present).size > 1 || isChanged ? 1 : present[0].length <= LONG ? 2 : 3
    // Placeholders, nulls and flags say little about which row this is.
    return {
      name,
      values,
      differs,
      rank: rank === 2 && /^(<.*>|null|""|\[\]|\{\})$/.test(present[0]) ? 3 : rank,
    }
  })
  const ranked = (rank: number): typeof lines => lines.filter((line) => line.rank === rank)
  // A row that only one outcome has differs as a whole. Its amounts say most about it.
  const isAmount = ({ name, values }: (typeof lines)[number]): boolean =>
    values.some((value) => /^-?\d{1,8}(\.\d+)?$/.test(value) && Number(value) !== 0) &&
    !/(^|_|\.)id$|Id$/.test(name)
  const equal = ranked(2).toSorted((a, b) => Number(isAmount(b)) - Number(isAmount(a)))
  const most = Math.max(MAX_EQUAL, equal.filter(isAmount).length + 2)
  const shown = new Set([...ranked(0), ...ranked(1), ...equal.slice(0, most)].slice(0, MAX_FIELDS))
  const isWide = shown.size > MAX_EQUAL
  const more = ranked(0).length - MAX_FIELDS
  const field = (name: string, cells: readonly string[], differs: boolean): ComparedLine => ({
    kind: 'field',
    name,
    cells,
    differs,
  })
  return [
    {
      kind: 'row',
      name: tableOf(versions),
      cells: versions.map((version) => version?.change ?? ABSENT),
      differs: isDifferent(versions) && own?.change !== closest?.change,
    },
    ...lines
      .filter((line) => shown.has(line))
      .sort((a, b) => (isWide ? Number(b.differs) - Number(a.differs) : 0))
      .map(({ name, values, differs }) => field(name, focused(values), differs)),
    ...(more > 0
      ? [
          field(
            `and ${more} more`,
            versions.map(() => ''),
            true,
          ),
        ]
      : []),
  ]
}

/** Returns the values of a row by paths such as `items.0.count`. A changed value has the form `1 → 0`. */
function fieldsOf({ row, before = {} }: RaceRow): Map<string, string> {
  const now = new Map(Object.entries(row).flatMap(([name, value]) => leavesOf(value, name)))
  const earlier = new Map(Object.entries(before).flatMap(([name, value]) => leavesOf(value, name)))
  for (const [path, was] of earlier) {
    const value = now.get(path)
    if (value !== was && (value !== undefined || !/^(\[\]|\{\})$/.test(was)))
      now.set(path, `${was} → ${value ?? ABSENT}`)
  }
  return now
}

function leavesOf(value: unknown, path: string, depth = 0): [path: string, text: string][] {
  const isNested = typeof value === 'object' && value !== null && !ArrayBuffer.isView(value) && depth < 4
  const parts = isNested ? Object.entries(value) : []
  if (parts.length > 0) return parts.flatMap(([name, part]) => leavesOf(part, `${path}.${name}`, depth + 1))
  return [[path, typeof value === 'string' && value !== '' ? value : jsonOf(value)]]
}

function jsonOf(value: unknown): string {
  return (
    JSON.stringify(value, (_, part: unknown) => (typeof part === 'bigint' ? String(part) : part)) ?? 'null'
  )
}

/** Shortens long texts to the part in which the first two begin to differ. */
function focused(texts: readonly string[]): string[] {
  const [first, second = ''] = texts
  let same = 0
  while (first !== second && first[same] === second[same]) same++
  const start = same > LONGEST_VALUE / 2 ? same - 8 : 0
  return texts.map((text) => {
    if (text.length <= LONGEST_VALUE) return text
    const rest = start > 0 && start < text.length ? `…${text.slice(start)}` : text
    return truncate(rest, LONGEST_VALUE)
  })
}
