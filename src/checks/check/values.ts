import { isSet } from '../../engine/input/any-realm.js'
import { structureKey } from '../history/same-value.js'

export { sameValue, structureKey } from '../history/same-value.js'

/** Formats a recorded value for a message. */
export function showValue(value: unknown): string {
  if (isSet(value)) return `{${[...value].map(showValue).join(', ')}}`
  return typeof value === 'bigint' ? String(value) : (JSON.stringify(value, withBigints) ?? String(value))
}

/** Converts bigints, which JSON does not support. */
function withBigints(_name: string, value: unknown): unknown {
  return typeof value === 'bigint' ? String(value) : value
}

/**
 * Returns a map key that is equal only for equal values. Primitives are their own keys. The key of an object is a string with a special
 * prefix. A string that begins with this prefix gets the prefix as well.
 */
export function valueIdentity(value: unknown): unknown {
  const needsMark =
    typeof value === 'string' ? value.startsWith(MARK) : typeof value === 'object' && value !== null
  return needsMark ? MARK + structureKey(value) : value
}

const MARK = '\u0000'

/** Returns whether a value is an array, a Set or another iterable object. Strings do not count. */
export function isCollection(value: unknown): value is Iterable<unknown> {
  return typeof value === 'object' && value !== null && Symbol.iterator in value
}

/** The maximum number of items that a message lists. */
const MOST_LISTED = 5

export const listed = (items: readonly string[]): string =>
  items.slice(0, MOST_LISTED).join(', ') + (items.length > MOST_LISTED ? `, … (${items.length})` : '')
