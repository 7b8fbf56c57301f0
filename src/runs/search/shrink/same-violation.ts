import type { Violation } from '../../../checks/check/index.js'
import type { Plan } from '../../run/index.js'
import { messageOf, originOf } from './origin-of.js'
import { NEEDS_ADDED_REQUESTS } from '../../run/load.js'

/** Words that may differ between a message about one item and a message about several. */
const LINKING = ['and', 'are', 'been', 'had', 'has', 'have', 'the', 'was', 'were']

/**
 * Returns whether a violation shows the same bug as the given one: the same check reports it in the same words, and an error has the same class
 * and comes from the same line. Numbers, quoted text and the values of client operations may differ, and one message may be longer than the
 * other. Except for errors, fewer than one word in five may be different, such as the state of a node.
 *
 * @param operations - the operations of the failing plan, whose values are ignored in messages
 */
export function sameViolation(
  known: Violation,
  operations: Plan['operations'] = [],
): (other: Violation) => boolean {
  const values = new Set(wordsOf(operations.map(({ input }) => valuesOf(input)).join(' ')))
  const wordsFor = (violation: Violation): readonly string[] =>
    wordsOf(wordingOf(violation)).filter((word) => !values.has(word))
  const words = wordsFor(known)
  const { peer } = originOf(known)
  return (other) => {
    if (other.check !== known.check || thrownBy(other) !== thrownBy(known)) return false
    // Failure files of earlier versions do not contain the place.
    if (known.place !== undefined && other.place !== undefined && known.place !== other.place) return false
    if (peer !== undefined && peer !== originOf(other).peer) return false
    const others = wordsFor(other)
    const [fewer, more] = others.length < words.length ? [others, words] : [words, others]
    const missing = fewer.filter((word) => !more.includes(word)).length
    return missing === 0 || (!isError(known) && missing < fewer.length / 5)
  }
}

/** Returns a predicate for whether a violation matches a stored one. Check messages may differ, because another version may have changed them; errors must be the same. */
export function stillFails(known: Violation): (other: Violation) => boolean {
  const { check, message } = known
  const origin = { thrownByCheck: thrownBy(known) }
  return sameViolation({ check, message: isError(known) ? message : '', origin })
}

/** Returns the fields that `sameViolation` compares, as plain data. */
export function comparedParts(violation: Violation): Violation {
  const { check, place } = violation
  return {
    check,
    message: messageOf(violation),
    origin: originOf(violation),
    ...(place !== undefined && { place }),
  }
}

export function isError(violation: Violation): boolean {
  return violation.check === 'no-uncaught-errors' || thrownBy(violation) !== undefined
}

/** Returns the class of the error that the check itself threw, if it did. */
const thrownBy = (violation: Violation): string | undefined => originOf(violation).thrownByCheck

function wordingOf(violation: Violation): string {
  if (thrownBy(violation) !== undefined) return ''
  const { place } = violation
  const message = messageOf(violation).replace(NEEDS_ADDED_REQUESTS, '')
  return place === undefined ? message : message.replace(` at ${place}`, '')
}

/** Returns the words of a message in the singular, without quoted text and numbers. */
function wordsOf(text: string): readonly string[] {
  const words = text.replace(/"[^"]*"/g, '').match(/\p{L}{3,}/gu) ?? []
  const singular = words.map((word) => word.toLowerCase().replace(/(?<!s)s$/, ''))
  return [...new Set(singular)].filter((word) => !LINKING.includes(word))
}

function valuesOf(input: unknown): string {
  if (typeof input === 'string') return input
  if (typeof input !== 'object' || input === null) return ''
  return Object.values(input).map(valuesOf).join(' ')
}
