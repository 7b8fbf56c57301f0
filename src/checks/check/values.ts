import { isSet } from '../../engine/input/any-realm.js'
import { showValue } from '../../engine/input/show-value.js'
import { instanceKey, valueKey } from '../history/same-value.js'
import { pickWording } from './released-wording.js'

export {
  checkWithHiddenValues,
  explainWithHiddenValues,
  instanceKey,
  sameValue,
  searchWithHiddenValues,
  structureKey,
  valueKey,
  visibleKey,
} from '../history/same-value.js'

export { toFieldName, toKeyName } from '../history/key-name.js'

/** Formats an operation's input or output, or a part of one, for a failure message. */
export function formatHistoryValue(value: unknown): string {
  const text =
    isSet(value) && value.size > 0
      ? `{${Array.from(value, (item) => showValue(item)).join(', ')}}`
      : showValue(value)
  return pickWording(text, () => formatAsJson(value))
}

/** Formats the key of an operation for a failure message. A string has no quotes. */
export function formatKey(key: unknown): string {
  if (typeof key !== 'object' || key === null) return String(key)
  // eslint-disable-next-line @typescript-eslint/no-base-to-string -- the ids of accepted failures have this text
  return pickWording(showValue(key), () => String(key))
}

/** Returns the sentence that follows the claim that nothing has written a value, if a failed operation had that value. */
export const mentionFailedWrite = (failed: { readonly id: number } | undefined): string =>
  failed === undefined ? '' : `. Operation ${failed.id} had this value, but was reported as failed`

/** Formats a value as the ids of accepted failures contain it. JSON shows NaN as `null`, and a Map as `{}`. */
export function formatAsJson(value: unknown): string {
  if (isSet(value)) return `{${[...value].map(formatAsJson).join(', ')}}`
  return typeof value === 'bigint' ? String(value) : (JSON.stringify(value, replaceBigints) ?? String(value))
}

/** A `JSON.stringify` replacer that converts bigints to strings, because JSON does not support them. */
function replaceBigints(_name: string, value: unknown): unknown {
  return typeof value === 'bigint' ? String(value) : value
}

const createMapKeyFunction =
  (serialize: (value: unknown) => string) =>
  (value: unknown): unknown => {
    const needsMark =
      typeof value === 'string'
        ? value.startsWith(OBJECT_KEY_PREFIX)
        : typeof value === 'object' && value !== null
    return needsMark ? OBJECT_KEY_PREFIX + serialize(value) : value
  }

/**
 * Returns a `Map` key that is equal only for structurally equal values. Primitives are their own keys. An object is serialized to a
 * string that begins with a NUL character. A real string that begins with NUL is serialized too, so that it cannot collide.
 */
export const toMapKey = createMapKeyFunction(valueKey)

/** Like `toMapKey`, but an object with hidden contents equals only itself. */
export const toCacheKey = createMapKeyFunction(instanceKey)

const OBJECT_KEY_PREFIX = '\u0000'

/** Returns whether a value is an array, a Set or another iterable object. Strings do not count. */
export function isCollection(value: unknown): value is Iterable<unknown> {
  return typeof value === 'object' && value !== null && Symbol.iterator in value
}

/** Compares two numbers for sorting. Unlike a subtraction, it also accepts bigints. */
export function compareNumbers(a: number | bigint, b: number | bigint): number {
  return a < b ? -1 : a > b ? 1 : 0
}

/** The maximum number of items that a message lists. */
const MAX_LISTED_ITEMS = 5

export const formatShortList = (items: readonly string[]): string =>
  items.slice(0, MAX_LISTED_ITEMS).join(', ') +
  (items.length > MAX_LISTED_ITEMS ? `, … (${items.length})` : '')
