/** Gaps, and the rule that gives every verdict. docs/reference/verdicts.md explains each code. */
import { invalidValue, unknownWord } from './input-error.js'

/** The codes of gaps, in alphabetical order. */
const GAP_CODES = [
  'check-cannot-fail',
  'check-collection-fields',
  'check-method-not-called',
  'check-sees-no-change',
  'check-skipped',
  'check-unknown-field',
  'check-unknown-file',
  'check-without-notes',
  'cluster-option-unused',
  'fault-matches-nothing',
  'few-successes',
  'fixed-failure-excused',
  'idle-state-machine',
  'ignored-assertion',
  'incomplete-key',
  'ineffective-script',
  'mock-not-applied',
  'model-accepts-everything',
  'not-simulated',
  'operation-never-succeeds',
  'persist-cannot-replay',
  'persist-takes-no-time',
  'persist-unlisted-write',
  'pglite-not-chosen',
  'quorum-not-stated',
  'recovery-inconclusive',
  'replacement-unused',
  'route-never-succeeds',
  'server-keeps-rejecting',
  'server-stays-silent',
  'shared-built-in',
  'shared-state-untested',
  'skipped-rules',
  'stored-plan-outdated',
  'stored-rule-skipped',
  'stored-seed-discarded',
  'stored-test-missing',
  'story-ignores-faults',
  'story-unmatched-name',
  'success-only-after-faults',
  'test-module-changed',
  'test-module-used',
  'timer-never-fires',
  'unreached-server',
  'unreached-state',
  'unrefuted-violation',
  'value-drawn-at-import',
  'version-never-deployed',
] as const

/** Something that a scenario names, but that was not tested. It makes the verdict undecided. @public */
export interface Gap {
  readonly code: (typeof GAP_CODES)[number]
  /** The name of what was not tested, such as a field or an operation. It is the same in every run. */
  readonly subject: string
  /** The cause, and what to change. */
  readonly message: string
}

/** Returns the verdict: `fail` with a violation, else `undecided` with a gap, else `pass`. */
export const decideVerdict = (hasViolation: boolean, hasGap: boolean): 'pass' | 'fail' | 'undecided' =>
  hasViolation ? 'fail' : hasGap ? 'undecided' : 'pass'

/** Returns the entry of the scenario option `untested` that allows a gap. */
export const toUntestedEntry = ({ code, subject }: Gap): string => `${code}:${subject}`

/** Returns the gaps of all lists, each once, without those that `untested` allows. */
export function mergeGaps(
  lists: readonly (readonly Gap[] | undefined)[],
  untested: readonly string[] = [],
): Gap[] {
  const gaps = new Map<string, Gap>()
  for (const gap of lists.flatMap((list) => list ?? [])) {
    const entry = toUntestedEntry(gap)
    if (!gaps.has(entry) && !untested.includes(entry)) gaps.set(entry, gap)
  }
  return [...gaps.values()]
}

/** Returns the message of a gap, with the line that allows it. */
export function formatGap(gap: Gap, owner = 'scenario'): string {
  // Its message has the lines for both intentions.
  if (gap.code === 'quorum-not-stated') return gap.message
  const entry = toUntestedEntry(gap)
  const literal = /^[^'\\\n\r]*$/.test(entry) ? `'${entry}'` : JSON.stringify(entry)
  return `${gap.message}\nIf this is intended, add to the ${owner}: untested: [${literal}]`
}

/** @throws InputError unless the option `untested` is valid */
export function validateUntested(field: string, untested: unknown = []): void {
  const form = "'code:subject', as the message of a gap prints it"
  if (!Array.isArray(untested)) throw invalidValue(field, `an array of strings of the form ${form}`, untested)
  for (const [i, entry] of untested.entries()) {
    const code = typeof entry === 'string' ? /^([^:]+):./s.exec(entry)?.[1] : undefined
    if (code === undefined) throw invalidValue(`${field}[${i}]`, `a string of the form ${form}`, entry)
    if (!(GAP_CODES as readonly string[]).includes(code))
      throw unknownWord(`${field}[${i}]`, code, GAP_CODES, 'the code of a gap')
  }
}
