import { NO_REASON } from '../../../checks/check/no-reason.js'
import { dataOf, asInputError, WrongAnswer } from '../../../checks/check/answers.js'
import { shown, withCode } from '../../../engine/input/index.js'

const EXPECTED = 'nothing. A story fails by throwing, as assert and expect do'

/**
 * Validates a story's return value. Most values are harmless, because an arrow function returns its last expression.
 *
 * @param results - the values and errors of the story's `sim` promises. The story may return these, except for a bare `false`
 * @returns a warning for a single-word string, which may come from `ok || 'lost'` or from the system under test
 * @throws Error if the story returned `false`; InputError for another value that was meant as a verdict or as code to run
 */
export function judgeReturned(returned: unknown, results: ReadonlySet<unknown>): string | undefined {
  if (returned === false) throw new Error(NO_REASON.story)
  if (returned === undefined || results.has(returned)) return undefined
  const given = new Set([...results].flatMap((result) => [result, ...fieldsOf(result)]))
  // `Promise.all` returns an array.
  const own = [returned].flat().filter((value) => !given.has(value))
  if (own.includes(false)) throw new Error(`${NO_REASON.story} in the list ${shown(returned)}`)
  try {
    for (const value of own.filter((one) => !isAssertion(one)))
      if (isVerdict(dataOf(value, EXPECTED))) throw new WrongAnswer(value, EXPECTED)
  } catch (error) {
    throw asInputError(error, 'story', 'the story')
  }
  return own.some((value) => typeof value === 'string' && value !== '')
    ? withCode(
        'story-returns-string',
        `the story returned a string, which does not affect the verdict. Return ${EXPECTED}`,
      )
    : undefined
}

/** Recognises the result of `expect` in chai and vitest. It throws when an unknown field is read. */
const isAssertion = (value: unknown): boolean => '__flags' in Object(value)

const fieldsOf = (value: unknown): unknown[] =>
  typeof value === 'object' && value !== null ? Object.values(value) : []

/** Returns whether a value looks like a check's violation: an error message or a result object. */
function isVerdict(value: unknown): boolean {
  if (typeof value === 'string') return /\s/.test(value)
  const { verdict } = Object(value) as { readonly verdict?: unknown }
  return verdict === 'fail' || verdict === 'undecided'
}
