/** The file in which the tests of one test file store their failures. */
import { createHash } from 'node:crypto'
import { existsSync, rmSync } from 'node:fs'
import { relative } from 'node:path'
import type { Failure } from 'seedbed/search'
import { failureIn, parseFix } from '../../runs/search/internal.js'
import * as v from 'valibot'
import { addLineNumber, parseJson } from '../../engine/input/json-text.js'
import { InputError, isObject, toSchemaError } from '../../engine/input/index.js'
import {
  type FailingTestInfo,
  TEST_METADATA_SCHEMAS,
  type StoredTestMetadata,
} from '../../runs/search/failing-test.js'
import type { TestedFix } from '../../runs/search/nearby/search.js'
import { createStoredViolationMatcher } from '../../runs/search/shrink/same-violation.js'
import { getVariablesVersion } from '../../runs/secrets/variables.js'
import { withLock } from './lock.js'
import { readWith } from './read-failure.js'
import { followLinks } from '../system/follow-links.js'
import { writeVerbatim } from './write-whole.js'
import { getConcealedInput } from '../../runs/search/failure-secrets.js'
import { encodeRequests } from '../../runs/search/stored-requests.js'
import { toStoredFailure } from '../../runs/search/failure.js'

/** A failure that a test found earlier. */
export interface Regression extends StoredTestMetadata {
  /** The full name of the test. */
  readonly test: string
  readonly failure: Failure
  /** Present if a deep search has not found the bug again. */
  readonly fixed?: TestedFix | undefined
  /** Present if the plan is outdated, and a deep search has not found its bug again. */
  readonly retired?: true | undefined
  /** Present if the test ended while it was shrinking this plan. Its next run continues. */
  readonly shrinking?: true | undefined
}

export const REGRESSIONS = '.seedbed.json'

/** Returns the file that stores the failures of a test file, relative to the working directory if it is within it. */
export function regressionsFile(testFile: string): string {
  const path = relative('', testFile)
  return (path.startsWith('..') ? testFile : path) + REGRESSIONS
}

const lineSchema = v.strictObject({
  test: v.string('the name of a test'),
  id: v.optional(v.unknown()),
  ...TEST_METADATA_SCHEMAS,
  retired: v.optional(v.literal(true, 'true')),
  shrinking: v.optional(v.literal(true, 'true')),
  failure: v.unknown(),
  fixed: v.optional(v.unknown()),
})
const fileSchema = v.object({ regressions: v.array(lineSchema, 'an array of failures') })

/**
 * Returns the failures that tests of this file found earlier.
 *
 * @throws InputError when the file is damaged
 */
export function readRegressions(testFile: string): Regression[] {
  const file = regressionsFile(testFile)
  return existsSync(file) ? readWith(file, parseRegressions) : []
}

/** Each test of a file reads the same text, or one in which few lines have changed. */
let lastRead:
  | { readonly text: string; readonly lines: Regression[]; readonly byText: ReadonlyMap<string, Regression> }
  | undefined

function parseRegressions(text: string): Regression[] {
  if (text === lastRead?.text) return lastRead.lines
  if (/^<{7} /m.test(text))
    throw new InputError('', 'it has a merge conflict; remove the markers, and keep the lines of both sides')
  const json = withCommasRepaired(text)
  const result = v.safeParse(fileSchema, parseJson(json), { abortEarly: true })
  if (!result.success)
    throw addLineNumber(
      toSchemaError(fileSchema, result.issues[0], {
        field: '',
        whole: 'a file of stored failures',
        parts: { regressions: 'a stored failure' },
      }),
      json,
    )
  const byText = new Map<string, Regression>()
  const lines = result.output.regressions.map(({ id: _id, ...raw }, i) => {
    const { failure, fixed, ...others } = raw
    const key = JSON.stringify(raw)
    try {
      const line = lastRead?.byText.get(key) ?? {
        ...others,
        failure: failureIn(failure),
        ...(fixed !== undefined && { fixed: parseFix(fixed) }),
      }
      byText.set(key, line)
      return line
    } catch (error) {
      throw addLineNumber(new InputError(`regressions.${i}`, (error as Error).message), json)
    }
  })
  lastRead = { text, lines: merged(lines), byText }
  return lastRead.lines
}

/** Joins the lines of one failure, with the marks of each. A merge of two branches may leave both. */
function merged(lines: readonly Regression[]): Regression[] {
  const joined = new Map<string, Regression>()
  for (const line of lines) joined.set(keyOf(line), { ...joined.get(keyOf(line)), ...line })
  return [...joined.values()]
}

/** Repairs the commas that are wrong after someone has deleted the last line of the list, or has merged two lists. */
const withCommasRepaired = (text: string): string =>
  text.replace(/,(\s*\]\s*\}\s*)$/, '$1').replace(/\}(\r?\n[ \t]*\{")/g, '},$1')

/** Returns a short name for the input of a failure. Two bugs may violate one check with one seed. */
export const idOf = (failure: Failure): string => hashInput(getConcealedInput(failure))

/** Returns the id that a failure has in a file that contains the values of its secrets. */
export function hashInput({ seed, parameters, mutant, violation, plan }: Failure): string {
  const { software: _, nodeDefaults: __, legacy: ___, ...planned } = encodeRequests(plan)
  const sorted = (_key: string, value: unknown): unknown =>
    isObject(value) ? Object.fromEntries(Object.entries(value).sort(byKey)) : value
  const text = JSON.stringify([seed, parameters, mutant, violation.check, planned], sorted)
  return createHash('sha256').update(text).digest('hex').slice(0, 8)
}

const byKey = ([a]: readonly [string, unknown], [b]: readonly [string, unknown]): number => (a < b ? -1 : 1)

/** Remembers what a slow function returns for each failure, until the secrets change. */
function memoize<T>(compute: (failure: Failure) => T): (failure: Failure) => T {
  const known = new WeakMap<Failure, readonly [version: number, value: T]>()
  return (failure) => {
    if (known.get(failure)?.[0] !== getVariablesVersion()) {
      const value = compute(failure)
      known.set(failure, [getVariablesVersion(), value])
    }
    return known.get(failure)![1]
  }
}

const recallId = memoize(idOf)

/** The trail is omitted: it is long, and the plan is sufficient. */
const toShortFailure = memoize((failure) =>
  toStoredFailure(failureIn({ ...toStoredFailure(failure), test: undefined, trail: '' })),
)

const keyOf = ({ test, failure }: Regression): string =>
  [test, failure.violation.check, String(failure.seed).padStart(16, '0'), recallId(failure)].join('\n')

/** Returns the line that a test has stored for a failure. */
export const storedLine = (testFile: string, line: Regression): Regression | undefined =>
  readRegressions(testFile).find((one) => keyOf(one) === keyOf(line))

/** Returns whether a failure is stored for its test. */
export const isStored = (testFile: string, line: Regression): boolean =>
  storedLine(testFile, line) !== undefined

/** Returns the line for a failure of a test. The test, `adopt` and `replay --nearby` all store this line. */
export function lineOf(
  failure: Failure,
  { name, scenario = failure.scenario, owner, shared, uses, duration, runner }: FailingTestInfo,
): Regression {
  return { test: name, owner, shared, uses, duration, runner, failure: { ...failure, scenario } }
}

/** Returns the stored violation if another version reports it again, perhaps in other words. */
function pickViolation({ violation: stored, writtenBy }: Failure, now: Failure): Failure['violation'] {
  const isSame = stored.place === now.violation.place && createStoredViolationMatcher(stored)(now.violation)
  return isSame && writtenBy !== now.writtenBy ? stored : now.violation
}

/** Adds failures, or replaces their lines. */
export function keepRegression(testFile: string, ...added: readonly Regression[]): void {
  change(testFile, (lines) => {
    for (const line of added) lines.set(keyOf(line), replaceLine(lines.get(keyOf(line)), line))
  })
}

/** While its run stays the same, a line keeps its version and what it says about its scenario. */
function replaceLine(before: Regression | undefined, line: Regression): Regression {
  if (before === undefined) return line
  const { owner = before.owner, uses = before.uses, shared = before.shared, runner = before.runner } = line
  const same = before.failure.digest === line.failure.digest && {
    owner: before.owner,
    uses: before.uses,
    duration: before.duration ?? line.duration,
    // An upgrade alone changes no file.
    runner: before.failure.writtenBy === undefined ? before.runner : runner,
    failure: {
      ...line.failure,
      writtenBy: before.failure.writtenBy,
      violation: pickViolation(before.failure, line.failure),
    },
  }
  return { ...line, owner, uses, shared, runner, ...same }
}

export type Mark = Pick<Regression, 'fixed' | 'retired' | 'shared'>

/** Adds marks to the current lines of failures, if they have any. Their other marks stay. */
export function markRegressions(testFile: string, marks: readonly (readonly [Regression, Mark])[]): void {
  change(testFile, (lines) => {
    for (const [line, mark] of marks) {
      const current = lines.get(keyOf(line))
      if (current !== undefined) lines.set(keyOf(line), { ...current, ...mark })
    }
  })
}

export function removeRegression(testFile: string, line: Regression): void {
  change(testFile, (lines) => void lines.delete(keyOf(line)))
}

/** Leaves the file alone if no line changes, because a formatter may have given it another layout. */
function change(testFile: string, edit: (lines: Map<string, Regression>) => void): void {
  const file = regressionsFile(testFile)
  const target = followLinks(file)
  withLock(target, () => {
    const lines = new Map(readRegressions(testFile).map((line) => [keyOf(line), line]))
    const before = textOf(lines)
    edit(lines)
    // A symbolic link stays, so its target is only emptied.
    if (lines.size === 0 && target === file) return rmSync(file, { force: true })
    const after = textOf(lines)
    if (after !== before) writeVerbatim(file, after)
  })
}

/** The file is sorted and has one line per failure, so that its versions merge well. */
function textOf(all: ReadonlyMap<string, Regression>): string {
  const lines = [...all]
    .sort(byKey)
    .map(
      ([, { test, owner, shared, retired, shrinking, runner, uses, duration, failure, fixed }]) =>
        `    ${JSON.stringify({ test, id: recallId(failure), owner, shared, retired, shrinking, runner, uses, duration, failure: toShortFailure(failure), fixed })}`,
    )
  return `{\n  "seedbed": "regressions",\n  "regressions": [\n${lines.join(',\n')}\n  ]\n}\n`
}
