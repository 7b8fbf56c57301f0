import type { Violation } from '../../../checks/check/index.js'
import { findReadAnomaly } from '../../../checks/check/linearizability/describe-read.js'
import type { Plan } from '../../run/index.js'
import { getCheckErrorClass, getEagerMessage, getPeer, isThrownError } from '../../run/error-origin.js'
import { removeAddedRequestsHint } from '../../run/recovery-load.js'
import { removeLivenessHints } from '../../run/liveness-hints.js'

/** Words that may differ between a message about one item and a message about several. */
const STOP_WORDS = ['and', 'are', 'been', 'had', 'has', 'have', 'the', 'was', 'were']

/**
 * Returns whether a violation shows the same bug as the given one: the same check reports the same kind of finding, or else the same words, and an error has the same class
 * and comes from the same line. Numbers, ids, quoted text and the values of client operations may differ, and one message may be longer than the
 * other. Except for errors, fewer than one word in five may be different, such as the state of a node.
 *
 * @param operations - the operations of the failing plan, whose values are ignored in messages
 */
export function createViolationMatcher(
  known: Violation,
  operations: Plan['operations'] = [],
): (other: Violation) => boolean {
  const values = new Set(extractWords(operations.map(({ input }) => joinStringValues(input)).join(' ')))
  const wordsFor = (violation: Violation): readonly string[] =>
    extractWords(getComparableMessage(violation)).filter((word) => !values.has(word))
  const words = wordsFor(known)
  const peer = getPeer(known)
  return (other) => {
    if (other.check !== known.check || getCheckErrorClass(other) !== getCheckErrorClass(known)) return false
    if (known.place !== undefined && other.place !== undefined && known.place !== other.place) return false
    if (peer !== undefined && peer !== getPeer(other)) return false
    if (known.finding !== undefined && other.finding !== undefined && !isThrownError(known))
      return known.finding === other.finding
    const others = wordsFor(other)
    const [fewer, more] = others.length < words.length ? [others, words] : [words, others]
    const missing = fewer.filter((word) => !more.includes(word)).length
    return missing === 0 || (!isThrownError(known) && missing < fewer.length / 5)
  }
}

/** Returns the kind of impossible read of a history that is not linearizable. It computes the counterexample. */
export const getReadAnomaly = (violation: Violation): string | undefined =>
  violation.finding === 'no-order' ? findReadAnomaly(violation.message) : undefined

/** Does the same as `createViolationMatcher`, and also tells impossible reads apart, such as a stale one and that of a failed write. */
export function createFailureMatcher(
  known: Violation,
  operations: Plan['operations'],
): (other: Violation) => boolean {
  const matches = createViolationMatcher(known, operations)
  const anomaly = getReadAnomaly(known)
  return (other) => matches(other) && (anomaly === undefined || getReadAnomaly(other) === anomaly)
}

/** Returns a predicate for whether a violation matches a stored one. Check messages may differ, because another version may have changed them; errors must be the same. */
export function createStoredViolationMatcher(known: Violation): (other: Violation) => boolean {
  const { check, finding, message } = known
  const isSame = createViolationMatcher({ check, message: isThrownError(known) ? (finding ?? message) : '' })
  return (other) => isSame(finding && other.finding ? { check: other.check, message: other.finding } : other)
}

function getComparableMessage(violation: Violation): string {
  if (getCheckErrorClass(violation) !== undefined) return ''
  const { place } = violation
  const message = removeAddedRequestsHint(removeLivenessHints(getEagerMessage(violation)))
  return place === undefined ? message : message.replace(` at ${place}`, '')
}

/** Matches a name in capitals or camel case, which may end with a number. Hexadecimal digits are no name. */
const NAME_PATTERN = /^(?![\da-fA-F]+$)(?:[A-Z]+|[A-Z]?[a-z]{2,}(?:[A-Z][a-z]+)*)\d*$/

/** Removes the random parts of a token with a digit. The names in `order-7f3a`, `sha256` and `ERR_HTTP2_ERROR` stay. */
function removeId(token: string): string {
  if (!/\d/.test(token)) return token
  return token
    .split(/[-_]/)
    .filter((part) => NAME_PATTERN.test(part))
    .join(' ')
}

/** Returns the words of a message in the singular, without quoted text, references to secrets, numbers and ids. */
function extractWords(text: string): readonly string[] {
  const words =
    text
      .replace(/"[^"]*"|\$\{[^{}]*\}/g, '')
      .replace(/[\w-]+/g, removeId)
      .match(/\p{L}{3,}/gu) ?? []
  const significant = words.map((word) => word.toLowerCase()).filter((word) => !STOP_WORDS.includes(word))
  return [...new Set(significant.map((word) => word.replace(/(?<!s)s$/, '')))]
}

function joinStringValues(input: unknown): string {
  if (typeof input === 'string') return input
  if (typeof input !== 'object' || input === null || ArrayBuffer.isView(input)) return ''
  return Object.values(input).map(joinStringValues).join(' ')
}
