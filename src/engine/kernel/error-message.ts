import { isError } from '../input/any-realm.js'

/** Returns the message of an error. Anything can be thrown, such as an object without a prototype, or one whose getters throw. */
export function getErrorMessage(error: unknown): string {
  try {
    return String(isError(error) ? error.message : error)
  } catch {
    return 'a value that has no text'
  }
}

const BUG_ERROR_NAMES: ReadonlySet<string> = new Set(['TypeError', 'ReferenceError', 'AssertionError'])

/** RangeErrors that the engine throws at a line of the program, not in one of its own functions. */
const ENGINE_RANGE_ERRORS =
  /^(Invalid (array|string|typed array) length|Maximum call stack size exceeded|Division by zero)/

/**
 * Returns whether an error indicates a bug in the code that threw it. Other errors become error responses. Classes are recognised by name,
 * because a test runner may load code into a realm with its own classes.
 */
export function isBug(error: unknown): boolean {
  if (Object.prototype.toString.call(error) !== '[object Error]') return false
  const { name, message } = error as Error
  // `fetch` reports network errors as TypeErrors.
  if (/^(fetch failed|terminated)$/.test(message) && 'cause' in (error as Error)) return false
  if (name !== 'RangeError') return BUG_ERROR_NAMES.has(name)
  if (ENGINE_RANGE_ERRORS.test(message)) return true
  // A program may throw a RangeError, for example for an amount that is too large. RangeErrors of the engine and of Node begin in their own
  // functions.
  const { stack = '' } = error as Error
  const [innermost] = stack
    .slice(stack.indexOf(message) + message.length)
    .trimStart()
    .split('\n', 1)
  return /\((<anonymous>|node:.*)\)$/.test(innermost)
}
