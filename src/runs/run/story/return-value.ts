import { DEFAULT_MESSAGES } from '../../../checks/check/default-message.js'
import {
  requireDataReturnValue,
  asInputError,
  InvalidReturnValue,
} from '../../../checks/check/return-values.js'
import { formatValue } from '../../../engine/input/index.js'

const EXPECTED_RETURN_VALUE =
  'nothing, true, or a result such as a number or { text }. A story fails by throwing, or by returning false or an error message'

/**
 * Validates a test script's return value. Most values are results, or the last expression of an arrow function.
 *
 * @param results - the values and errors of the script's `sim` promises. The script may return these, except for a bare `false`
 * @throws Error if the script returned `false` or a message; InputError for another value that was meant as a verdict or as code to run
 */
export function validateStoryResult(returned: unknown, results: ReadonlySet<unknown>): void {
  if (returned === false) throw new Error(DEFAULT_MESSAGES.story)
  if (returned === undefined || results.has(returned)) return
  const given = new Set([...results].flatMap((result) => [result, ...getFieldValues(result)]))
  // Check each element of an array, because the test script may return the result of `Promise.all`.
  const own = [returned].flat().filter((value) => !given.has(value))
  if (own.includes(false)) throw new Error(`${DEFAULT_MESSAGES.story} in the list ${formatValue(returned)}`)
  const message = own.find((value) => typeof value === 'string' && value !== '')
  if (message !== undefined)
    throw new Error(
      `the story returned ${formatValue(message)}\nA string is an error message. If this one is a result, return it in an object`,
    )
  try {
    for (const value of own.filter((one) => !isAssertion(one)))
      if (isCheckFailure(requireDataReturnValue(value, EXPECTED_RETURN_VALUE)))
        throw new InvalidReturnValue(value, EXPECTED_RETURN_VALUE)
  } catch (error) {
    throw asInputError(error, 'story', 'the story')
  }
}

/** Recognises the object that `expect` returns in chai and vitest. It must not be inspected, because reading an unknown field throws. */
const isAssertion = (value: unknown): boolean => '__flags' in Object(value)

const getFieldValues = (value: unknown): unknown[] =>
  typeof value === 'object' && value !== null ? Object.values(value) : []

/** Returns whether a value is the result object of a check that has not passed. */
function isCheckFailure(value: unknown): boolean {
  const { verdict } = Object(value) as { readonly verdict?: unknown }
  return verdict === 'fail' || verdict === 'undecided'
}
