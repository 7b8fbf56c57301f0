import { isArrayBuffer, isMap, isObjectPrototype, isSet } from '../../engine/input/any-realm.js'

/** Returns whether two recorded values are equal: primitives by value, objects by structure. @public */
export function sameValue(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return a === b
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && [...a.keys()].every((i) => sameValue(a[i], b[i]))
  if (isPlainObject(a) && isPlainObject(b)) return hasSameProperties(a, b)
  return structureKey(a) === structureKey(b)
}

const isPlainObject = (value: object): value is Record<string, unknown> =>
  isObjectPrototype(Object.getPrototypeOf(value))

/** Compares properties. A missing property equals one with the value undefined, as in `structureKey`. */
function hasSameProperties(a: Record<string, unknown>, b: Record<string, unknown>): boolean {
  for (const name of Object.keys(a))
    if (!sameValue(a[name], Object.hasOwn(b, name) ? b[name] : undefined)) return false
  return Object.keys(b).every((name) => b[name] === undefined || Object.hasOwn(a, name))
}

/**
 * Returns a string that is equal only for values of equal structure: primitives by type and value, arrays in order, plain objects without
 * regard to the order of their properties, and sets and maps without regard to the order of insertion.
 * @public
 */
export function structureKey(value: unknown): string {
  switch (typeof value) {
    case 'string':
      // The length prefix separates adjacent values: no text can look like the end of one string and the start of another.
      return `s${value.length}:${value}`
    case 'number':
      return `n${value};`
    case 'boolean':
      return value ? 't' : 'f'
    case 'undefined':
      return 'u'
    case 'bigint':
      return `i${value};`
    case 'object':
      return value === null ? 'z' : computeObjectKey(value)
    default:
      throw new TypeError(
        `a ${typeof value} has no structure to compare; use strings, numbers, booleans, null, arrays, objects, sets or maps`,
      )
  }
}

function computeObjectKey(value: object): string {
  if (Array.isArray(value)) {
    let key = '['
    for (const item of value) key += structureKey(item)
    return key + ']'
  }
  if (isSet(value)) return `S(${[...value].map(structureKey).sort().join('')})`
  if (isMap(value))
    return `M(${[...value]
      .map(([k, v]) => structureKey(k) + structureKey(v))
      .sort()
      .join('')})`
  const record = value as Record<string, unknown>
  // A Date has no enumerable properties, so its key is its timestamp.
  if (typeof record.getTime === 'function') return `D${Number(value)};`
  if (typeof record.then === 'function')
    throw new TypeError('a promise has no structure to compare; await it first')
  let key = `{${computeContentKey(value)}`
  for (const name of Object.keys(record).sort()) {
    // Skips undefined properties, so that `{ a: undefined }` equals `{}`.
    if (record[name] !== undefined) key += structureKey(name) + structureKey(record[name])
  }
  return key + '}'
}

/** Returns a key for contents that are not in enumerable fields, as in a regular expression, a URL or an error. */
function computeContentKey(value: object): string {
  if (isPlainObject(value) || ArrayBuffer.isView(value)) return ''
  if (isArrayBuffer(value)) return structureKey(new Uint8Array(value))
  const text: unknown =
    Object.keys(value).length === 0 ? (value as { toString?(): unknown }).toString?.() : undefined
  return typeof text === 'string' && text !== '[object Object]' ? `T${structureKey(text)}` : ''
}
