import { isSet } from '../../engine/input/any-realm.js'
import { structureKey } from '../history/same-value.js'

export { sameValue, structureKey } from '../history/same-value.js'

/** Formats an operation's input or output, or a part of one, for a failure message. */
export function formatHistoryValue(value: unknown): string {
  if (isSet(value)) return `{${[...value].map(formatHistoryValue).join(', ')}}`
  return typeof value === 'bigint' ? String(value) : (JSON.stringify(value, replaceBigints) ?? String(value))
}

/** A `JSON.stringify` replacer that converts bigints to strings, because JSON does not support them. */
function replaceBigints(_name: string, value: unknown): unknown {
  return typeof value === 'bigint' ? String(value) : value
}

/**
 * Returns a `Map` key that is equal only for structurally equal values. Primitives are their own keys. An object is serialized to a
 * string that begins with a NUL character. A real string that begins with NUL is serialized too, so that it cannot collide.
 */
export function toMapKey(value: unknown): unknown {
  const needsMark =
    typeof value === 'string'
      ? value.startsWith(OBJECT_KEY_PREFIX)
      : typeof value === 'object' && value !== null
  return needsMark ? OBJECT_KEY_PREFIX + structureKey(value) : value
}

const OBJECT_KEY_PREFIX = '\u0000'

/** Returns whether a value is an array, a Set or another iterable object. Strings do not count. */
export function isCollection(value: unknown): value is Iterable<unknown> {
  return typeof value === 'object' && value !== null && Symbol.iterator in value
}

/** The maximum number of items that a message lists. */
const MAX_LISTED_ITEMS = 5

export const formatShortList = (items: readonly string[]): string =>
  items.slice(0, MAX_LISTED_ITEMS).join(', ') +
  (items.length > MAX_LISTED_ITEMS ? `, … (${items.length})` : '')
