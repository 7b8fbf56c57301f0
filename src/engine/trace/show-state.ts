/** Formats the fields of a process as short text, after each event of a report. Its cost depends on what it shows. */
import { isMap, isNativePromise, isSet } from '../input/any-realm.js'
import { DISPLAY_VALUE, getDisplayValue } from '../kernel/shown-as.js'
import { isPlain } from './process-log.js'

const MAX_FORMAT_DEPTH = 3
const MAX_SHOWN_ITEMS = 4
const MAX_SHOWN_FIELDS = 6
const MAX_STRING_LENGTH = 40
/** An object with more properties is a table. Only its first ones are inspected, so later getters count as data. */
const MAX_INSPECTED_FIELDS = 64

/** Formats a value. A collection is shown by its size and its last elements, which change most. It never calls a getter. */
export function showState(value: unknown, depth = MAX_FORMAT_DEPTH): string {
  if (typeof value === 'string')
    return value.length > MAX_STRING_LENGTH ? `${value.slice(0, MAX_STRING_LENGTH)}…` : value
  if (typeof value === 'function') return 'a function'
  if (typeof value !== 'object' || value === null) return String(value)
  if (isNativePromise(value)) return 'a promise'
  return DISPLAY_VALUE in value ? showState(getDisplayValue(value), depth) : showContainer(value, depth)
}

function showContainer(value: object, depth: number): string {
  const showPart = (part: unknown): string => showState(part, depth - 1)
  const format = (brackets: string, size: number, showParts: () => string[]): string => {
    const [open, close] = brackets
    if (size === 0 || depth <= 0) return `${open}${size || ''}${close}`
    const parts = showParts()
    return `${open}${size > parts.length ? `${size - parts.length} more, ` : ''}${parts.join(', ')}${close}`
  }
  if (Array.isArray(value) || (ArrayBuffer.isView(value) && 'length' in value)) {
    const items = value as readonly unknown[]
    return format('[]', items.length, () => Array.from(takeLast(items), showPart))
  }
  if (isSet(value)) return format('{}', value.size, () => takeLast([...value]).map(showPart))
  if (isMap(value))
    return format('{}', value.size, () => {
      // Node copies the keys and the values much faster than it lists the entries.
      const values = takeLast([...value.values()])
      return takeLast([...value.keys()]).map((key, i) => `${showState(key, 0)}: ${showPart(values[i])}`)
    })
  const names = Object.getOwnPropertyNames(value)
  const inspected = names.slice(0, MAX_INSPECTED_FIELDS)
  const fields = listStateFields(value, isPlain(value), inspected)
  return format('{}', fields.length + names.length - inspected.length, () =>
    fields.slice(0, MAX_SHOWN_FIELDS).map(([name, part]) => `${name}: ${showPart(part)}`),
  )
}

const takeLast = <T>(items: readonly T[]): readonly T[] => items.slice(-MAX_SHOWN_ITEMS)

/**
 * Returns an object's data fields for display, without `env`, `disk` and getters.
 *
 * @param isCollection - whether to include fields that hold functions, because they are data rather than methods
 */
export function listStateFields(
  value: object,
  isCollection = false,
  names = Object.getOwnPropertyNames(value),
): [name: string, value: unknown][] {
  return names.flatMap((name): [string, unknown][] => {
    const field = Object.getOwnPropertyDescriptor(value, name) ?? {}
    const isState =
      'value' in field &&
      (isCollection || typeof field.value !== 'function') &&
      name !== 'env' &&
      name !== 'disk'
    return isState ? [[name, field.value]] : []
  })
}
