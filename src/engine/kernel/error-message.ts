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

/** Matches RangeErrors from the JavaScript engine whose top stack frame is in user code, so that only the message identifies them. */
const ENGINE_RANGE_ERRORS =
  /^(Invalid (array|string|typed array) length|Maximum call stack size exceeded|Division by zero)/

/**
 * Returns whether an error indicates a programming mistake, such as a TypeError, rather than an application error to send to the caller.
 * Error classes are compared by name, because a test runner may load code into a realm with its own classes.
 */
export function isBug(error: unknown): boolean {
  if (Object.prototype.toString.call(error) !== '[object Error]') return false
  const { name, message } = error as Error
  // `fetch` reports network errors as TypeErrors, but they are not bugs.
  if (/^(fetch failed|terminated)$/.test(message) && 'cause' in (error as Error)) return false
  if (name !== 'RangeError') return BUG_ERROR_NAMES.has(name)
  if (ENGINE_RANGE_ERRORS.test(message)) return true
  // User code may throw a RangeError on purpose, such as for too large an amount. So it counts as a bug only if the top stack frame is a
  // built-in function of JavaScript or Node.
  const { stack = '' } = error as Error
  const [innermost] = stack
    .slice(stack.indexOf(message) + message.length)
    .trimStart()
    .split('\n', 1)
  return /\((<anonymous>|node:.*)\)$/.test(innermost)
}

const requestBugs = new WeakSet<object>()

/** Like `isBug`, for an error of a request handler. It remembers the error for `wasThrownByRequest`. */
export function isRequestBug(error: unknown): boolean {
  if (isBug(error)) requestBugs.add(error as object)
  return wasThrownByRequest(error)
}

export const wasThrownByRequest = (error: unknown): boolean => requestBugs.has(error as object)
