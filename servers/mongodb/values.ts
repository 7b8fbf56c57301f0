import { isObjectPrototype } from '../../src/engine/input/any-realm.js'
import {
  Binary,
  calculateObjectSize,
  DBRef,
  deserialize,
  Double,
  Int32,
  ObjectId,
  serialize,
  setInternalBufferSize,
} from 'bson'
import { double, isNumber, numberKey, numberType } from './numbers.js'

/** A document of a collection. It is never changed: a write replaces it. */
export type Document = Readonly<Record<string, unknown>>

/** The size of the largest document, bytes. */
export const LARGEST = 16 * 2 ** 20

/** Returns a document as BSON, with one character per byte. */
export function encode(document: Document): string {
  // An entry of the oplog may hold several large documents.
  setInternalBufferSize(sizeOf(document))
  return Buffer.from(serialize(document, { ignoreUndefined: true })).toString('latin1')
}

const bufferOf = (bytes: string | Uint8Array): Uint8Array =>
  typeof bytes === 'string' ? Buffer.from(bytes, 'latin1') : bytes

/** Reads a document as the driver does by default: most numbers become JavaScript numbers. */
export const decode = (bytes: string | Uint8Array): Document => deserialize(bufferOf(bytes))

/** Reads a document, and keeps the types of its numbers and the options of its patterns. */
export const decodeExactly = (bytes: string | Uint8Array): Document =>
  unwrapped(deserialize(bufferOf(bytes), { promoteValues: false, bsonRegExp: true })) as Document

function unwrapped(value: unknown): unknown {
  if (typeof value !== 'object') return value
  if (value instanceof Int32) return value.value
  if (value instanceof Double) return double(value.value)
  if (value instanceof DBRef) return unwrapped(value.toJSON())
  if (Array.isArray(value)) return value.map(unwrapped)
  return isDocument(value) ? mapValues(value, unwrapped) : value
}

const driverForms = new WeakMap<Document, Document>()

/** Returns a stored document as the driver reads it, for checks. */
export function asDriverReads(document: Document): Document {
  if (!driverForms.has(document)) driverForms.set(document, decode(encode(document)))
  return driverForms.get(document)!
}

export const mapValues = <T>(
  document: Document,
  change: (value: unknown, name: string) => T,
): Record<string, T> =>
  Object.fromEntries(Object.entries(document).map(([name, value]) => [name, change(value, name)]))

/** Returns a field of a document; undefined also for names such as `constructor`. */
export const fieldOf = <T>(document: Readonly<Record<string, T>>, name: string): T | undefined =>
  Object.hasOwn(document, name) ? document[name] : undefined

/** Returns a document with a field set, or without it if the value is undefined. */
export function withField(document: Document, name: string, value: unknown): Document {
  if (value !== undefined) return { ...document, [name]: value }
  const { [name]: _, ...others } = document
  return others
}

export const isNil = (value: unknown): value is null | undefined => value === null || value === undefined

/** Whether MongoDB regards a value as true. An empty text is true. */
export const isTrue = (value: unknown): boolean =>
  !isNil(value) && value !== false && !(isNumber(value) && Number(value) === 0)

export const isIndex = (name: string): boolean => /^(0|[1-9]\d*)$/.test(name)

export const sizeOf = (document: Document): number => calculateObjectSize(document)

export const isDocument = (value: unknown): value is Document =>
  value !== null && typeof value === 'object' && isObjectPrototype(Object.getPrototypeOf(value))

export const hasOperators = (value: unknown): value is Document =>
  isDocument(value) && Object.keys(value).some((name) => name.startsWith('$'))

/**
 * Returns a text that is equal for equal values. Numbers of different types can be equal.
 *
 * @param fold - returns the same text for texts that a collation regards as equal
 */
export function keyOf(value: unknown, fold?: (text: string) => string): string {
  if (typeof value === 'string') return `s${fold ? fold(value) : value}`
  if (typeof value === 'number') return `n${value}`
  if (value instanceof ObjectId) return `o${value.toHexString()}`
  if (isNil(value)) return 'null'
  if (isNumber(value)) return `n${numberKey(value)}`
  if (Array.isArray(value)) return JSON.stringify(value.map((item) => keyOf(item, fold)))
  if (isDocument(value)) return JSON.stringify(mapValues(value, (item) => keyOf(item, fold)))
  return value instanceof Date ? `d${value.getTime()}` : `b${encode({ value })}`
}

export const same = (a: unknown, b: unknown): boolean => a === b || keyOf(a) === keyOf(b)

/** Whether two values also have the same types. */
export const identical = (a: unknown, b: unknown): boolean =>
  a === b || (typeOf(a) === typeOf(b) && typeof a !== 'string' && encode({ a }) === encode({ a: b }))

/** Returns the values that a filter finds at a path: one for each document in the arrays on the way, and undefined where it is missing. */
export function reached(value: unknown, names: readonly string[], from = 0): unknown[] {
  if (from === names.length) return [value]
  const name = names[from]
  if (isDocument(value)) return reached(fieldOf(value, name), names, from + 1)
  if (!Array.isArray(value)) return [undefined]
  const inner = value.filter(isDocument).flatMap((item) => reached(item, names, from))
  if (!isIndex(name) || Number(name) >= value.length) return inner
  return [...inner, ...reached(value[Number(name)], names, from + 1)]
}

/** Returns the value at a path such as `address.city`. For a field of documents in an array, this is an array of their values. */
export const valueAt = (document: unknown, path: string): unknown => valueIn(document, path.split('.'))

function valueIn(value: unknown, [name, ...rest]: readonly string[]): unknown {
  if (name === undefined) return value
  if (Array.isArray(value) && !/^\d+$/.test(name))
    return value.map((item) => valueIn(item, [name, ...rest])).filter((item) => item !== undefined)
  return value !== null && typeof value === 'object' ? valueIn((value as Document)[name], rest) : undefined
}

const TYPES: Readonly<Record<string, string>> = {
  ObjectId: 'objectId',
  Binary: 'binData',
  BSONRegExp: 'regex',
  MinKey: 'minKey',
  MaxKey: 'maxKey',
  Code: 'javascript',
  BSONSymbol: 'symbol',
  Timestamp: 'timestamp',
}

/** Returns MongoDB's name of the type of a value. */
export function typeOf(value: unknown): string {
  if (value === undefined) return 'missing'
  if (value === null) return 'null'
  if (Array.isArray(value)) return 'array'
  if (value instanceof Date) return 'date'
  if (typeof value === 'boolean') return 'bool'
  if (isNumber(value)) return numberType(value)!
  if (isDocument(value)) return 'object'
  if (value instanceof RegExp) return 'regex'
  return TYPES[(value as { _bsontype?: string })._bsontype ?? ''] ?? typeof value
}

/** Returns a short text for logs and errors, as MongoDB writes it. */
export function shown(value: unknown): string {
  if (value instanceof ObjectId) return `ObjectId('${value.toHexString()}')`
  if (value instanceof Binary) return `BinData(${value.sub_type}, ${value.toString('hex')})`
  if (isNumber(value)) return value.toString()
  if (value instanceof Date) return `new Date(${value.getTime()})`
  if (Array.isArray(value)) return `[ ${value.map(shown).join(', ')} ]`
  if (isDocument(value))
    return `{ ${Object.entries(value)
      .map(([name, item]) => `${name}: ${shown(item)}`)
      .join(', ')} }`
  if (typeof value === 'string') return `"${value}"`
  return value === undefined ? 'null' : JSON.stringify(value)
}

/** The numbers of the types, for `$type` and `$convert`. */
export const TYPE_NUMBERS: Readonly<Record<string, number>> = {
  double: 1,
  string: 2,
  object: 3,
  array: 4,
  binData: 5,
  undefined: 6,
  objectId: 7,
  bool: 8,
  date: 9,
  null: 10,
  regex: 11,
  dbPointer: 12,
  javascript: 13,
  symbol: 14,
  javascriptWithScope: 15,
  int: 16,
  timestamp: 17,
  long: 18,
  decimal: 19,
  minKey: -1,
  maxKey: 127,
}

/** Returns the name of a type that is given by its name or number; undefined if there is no such type. */
export const typeNamed = (given: unknown): string | undefined =>
  Object.keys(TYPE_NUMBERS).find(
    (name) => name === given || (isNumber(given) && TYPE_NUMBERS[name] === Number(given)),
  )
