/** Copies a replica's data, and finds the first field in which two copies differ. */
import { isArrayBuffer, isMap, isSet } from '../../../engine/input/any-realm.js'
import { formatValue } from '../../../engine/input/index.js'
import { isObjectOrArray } from '../../../engine/input/is-object.js'
import { hasPrivateFields } from '../own-model/exact-key.js'
import { UnusableCheck } from '../return-values.js'
import { sameValue, structureKey } from '../values.js'

/** The longest common prefix of two strings that a message shows. `formatValue` truncates long strings. */
const MAX_COMMON_PREFIX = 20

const getTypeTag = (value: object): string => Object.prototype.toString.call(value)

const createDataError = (problem: string): UnusableCheck =>
  new UnusableCheck(`returned data that cannot be compared: ${problem}`)

/** Returns a string that is equal only for equal data. @throws UnusableCheck for functions, symbols, promises and cycles */
export function serializeData(data: unknown): string {
  try {
    return structureKey(data)
  } catch (error) {
    const { name, message } = error as Error
    throw createDataError(name === 'RangeError' ? 'it is circular, or nested too deeply' : message)
  }
}

/** Returns a deep copy for `findDifference`. @throws UnusableCheck for objects with hidden contents, which would always seem equal */
export function copyData(data: unknown): unknown {
  if (typeof data !== 'object' || data === null) return data
  if (Array.isArray(data)) return Array.from(data, copyData)
  if (isSet(data)) return new Set(Array.from(data, copyData))
  if (isMap(data)) return new Map(Array.from(data, ([key, value]) => [copyData(key), copyData(value)]))
  if (isArrayBuffer(data)) return [...new Uint8Array(data)]
  return copyObject(data)
}

function copyObject(data: { getTime?: unknown; toString?(): string }): unknown {
  if (typeof data.getTime === 'function') return `Date(${Number(data)})`
  const isOpaque = /Weak|DataView|Iterator|Generator/.test(getTypeTag(data))
  const fields = Object.entries(data)
  // A URL or a regular expression has its contents in its string.
  const text = fields.length === 0 ? data.toString?.() : undefined
  if (!isOpaque && text && text !== '[object Object]') return text
  if (isOpaque || hasPrivateFields(Object.getPrototypeOf(data) as object | null))
    throw createDataError(`${data.constructor.name} hides its contents; convert it to plain data`)
  return Object.fromEntries(fields.map(([name, value]) => [name, copyData(value)]))
}

/** Returns the path of the first field in which two copies differ, and its two formatted values. */
export function findDifference(path: string, a: unknown, b: unknown): [path: string, a: string, b: string] {
  if (typeof a === 'string' && typeof b === 'string') return findStringDifference(path, a, b)
  if (isObjectOrArray(a) && isObjectOrArray(b) && getTypeTag(a) === getTypeTag(b)) {
    const both = [indexFields(a), indexFields(b)]
    for (const [id, [key]] of both.flatMap((fields) => [...fields])) {
      const [first, second] = both.map((fields) => fields.get(id))
      if (isSet(a) && !(first && second))
        return [`${path}.has(${formatData(key)})`, String(Boolean(first)), String(Boolean(second))]
      if (!sameValue(first?.[1], second?.[1]))
        return findDifference(path + formatAccess(a, key), first?.[1], second?.[1])
    }
  }
  return [path, formatData(a), formatData(b)]
}

function findStringDifference(path: string, a: string, b: string): [string, string, string] {
  let common = 0
  while (common < a.length && a[common] === b[common]) common++
  const from = Math.max(0, common - MAX_COMMON_PREFIX)
  return [from === 0 ? path : `${path}.slice(${from})`, formatData(a.slice(from)), formatData(b.slice(from))]
}

function indexFields(container: object): Map<string, [key: unknown, value: unknown]> {
  const fields: [unknown, unknown][] =
    isMap(container) || isSet(container) ? [...container.entries()] : Object.entries(container)
  return new Map(fields.map((field) => [structureKey(field[0]), field]))
}

function formatAccess(container: unknown, key: unknown): string {
  if (isMap(container)) return `.get(${formatData(key)})`
  const name = String(key)
  if (/^[a-z_$][\w$]*$/i.test(name)) return `.${name}`
  return `[${/^\d+$/.test(name) ? name : formatData(name)}]`
}

function formatData(value: unknown): string {
  if (value === undefined) return 'missing'
  if (typeof value === 'bigint') return `${value}n`
  if (isMap(value)) return `Map ${formatValue([...value])}`
  return isSet(value) ? `Set ${formatValue([...value])}` : formatValue(value)
}
