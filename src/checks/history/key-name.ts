import { getValueKind } from '../../engine/input/value-kind.js'
import { valueKey } from './same-value.js'

/** Matches a string that cannot be mistaken for the name of another type of key, or for several names joined by a slash. */
const PLAIN_NAME = /^(?!(?:null|undefined|true|false|NaN|Infinity)$)[a-z_][^/]*$/i

/** Returns a readable string that is equal exactly for equal keys: `x`, `1`, `"1"`, `["users",0]`. */
export function toKeyName(key: unknown): string {
  return typeof key === 'string' && PLAIN_NAME.test(key) ? key : formatSorted(key)
}

/** Returns the name that a key has as a field of an object. As in JSON, `1` and `"1"` name the same field. */
export function toFieldName(key: unknown): string {
  return typeof key === 'string' ? key : typeof key === 'bigint' ? String(key) : formatSorted(key)
}

/** Formats a value like JSON, with fields and the elements of sets in sorted order. */
function formatSorted(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value)
  if (typeof value === 'bigint') return `${value}n`
  if (typeof value !== 'object' || value === null) return String(value)
  const kind = getValueKind(value)
  if (kind === 'array') return `[${Array.from(value as unknown[], formatSorted).join()}]`
  if (kind === 'set')
    return `#{${Array.from(value as Set<unknown>, formatSorted)
      .sort()
      .join()}}`
  if (kind !== 'record') return `#${JSON.stringify(valueKey(value))}`
  const fields = Object.entries(value)
    .filter(([, field]) => field !== undefined)
    .map(([name, field]) => `${JSON.stringify(name)}:${formatSorted(field)}`)
  return `{${fields.sort().join()}}`
}
