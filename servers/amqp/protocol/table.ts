import { longstr, Reader, shortstr, uint } from './bytes.js'

/**
 * A value in a table, as its type letter and its bytes. Messages keep the values of their headers in this form, so that consumers receive exactly what was
 * published. See https://www.rabbitmq.com/docs/amqp-0-9-1-errata for the letters.
 */
export interface Field {
  readonly type: string
  readonly bytes: string
}

export type Table = ReadonlyMap<string, Field>

/** A value that `valueOf` returns. Strings have one character per byte. */
export type Value = string | number | boolean | undefined | readonly Value[] | Table

/** The sizes of values that have the same size each time. */
const SIZES: Readonly<Record<string, number>> = {
  t: 1,
  b: 1,
  B: 1,
  s: 2,
  u: 2,
  I: 4,
  i: 4,
  l: 8,
  L: 8,
  f: 4,
  d: 8,
  D: 5,
  T: 8,
  V: 0,
}

/** @throws RangeError when the bytes are not a table */
export function decodeTable(bytes: string): Table {
  const reader = new Reader(bytes)
  const table = new Map<string, Field>()
  while (!reader.isAtEnd) table.set(reader.shortstr(), fieldAt(reader))
  return table
}

export function encodeTable(table: Table): string {
  let bytes = ''
  for (const [name, { type, bytes: value }] of table) bytes += shortstr(name) + type + value
  return bytes
}

function fieldAt(reader: Reader): Field {
  const type = reader.text(1)
  const size = SIZES[type]
  if (size !== undefined) return { type, bytes: reader.text(size) }
  if (!'SFAx'.includes(type)) throw new RangeError(`unknown type of field: ${JSON.stringify(type)}`)
  return { type, bytes: longstr(reader.longstr()) }
}

/** Returns the value of a field for comparisons and arithmetic. */
export function valueOf({ type, bytes }: Field): Value {
  const reader = new Reader(bytes)
  switch (type) {
    case 'S':
    case 'x':
      return reader.longstr()
    case 't':
      return bytes !== '\0'
    case 'V':
      return undefined
    case 'F':
      return decodeTable(reader.longstr())
    case 'A': {
      const items = new Reader(reader.longstr())
      const values: Value[] = []
      while (!items.isAtEnd) values.push(valueOf(fieldAt(items)))
      return values
    }
    case 'f':
    case 'd': {
      const buffer = Buffer.from(bytes, 'latin1')
      return type === 'f' ? buffer.readFloatBE() : buffer.readDoubleBE()
    }
    case 'D':
      return Number(valueOf({ type: 'I', bytes: bytes.slice(1) })) / 10 ** reader.uint(1)
    default: {
      const value = reader.uint(bytes.length)
      const isNegative = 'bsIl'.includes(type) && bytes.charCodeAt(0) > 127
      return isNegative ? value - 256 ** bytes.length : value
    }
  }
}

/** Returns the text with this name; undefined if the table has none. */
export function textIn(table: Table | undefined, name: string): string | undefined {
  const field = table?.get(name)
  const value = field && valueOf(field)
  return typeof value === 'string' ? value : undefined
}

export const textField = (text: string): Field => ({ type: 'S', bytes: longstr(text) })
export const longField = (value: number): Field => ({ type: 'l', bytes: uint(value, 8) })
/** @param seconds - the time since 1970 */
export const timeField = (seconds: number): Field => ({ type: 'T', bytes: uint(seconds, 8) })
export const tableField = (table: Table): Field => ({ type: 'F', bytes: longstr(encodeTable(table)) })
export const listField = (fields: readonly Field[]): Field => ({
  type: 'A',
  bytes: longstr(fields.map(({ type, bytes }) => type + bytes).join('')),
})
/** Returns the fields of a list, or none if the field is not a list. */
export function fieldsIn(field: Field | undefined): Field[] {
  if (field?.type !== 'A') return []
  const items = new Reader(new Reader(field.bytes).longstr())
  const fields: Field[] = []
  while (!items.isAtEnd) fields.push(fieldAt(items))
  return fields
}

/** RabbitMQ's names of the types in its error messages. */
const TYPE_NAMES: Readonly<Record<string, string>> = {
  b: 'byte',
  B: 'unsignedbyte',
  s: 'short',
  u: 'unsignedshort',
  I: 'signedint',
  i: 'unsignedint',
  l: 'long',
  S: 'longstr',
  t: 'bool',
  F: 'table',
  A: 'array',
  d: 'double',
  V: 'void',
}

export const typeName = ({ type }: Field): string => TYPE_NAMES[type] ?? 'binary'

function isNotFinite(field: Field): boolean {
  if (field.type === 'A') return fieldsIn(field).some(isNotFinite)
  if (field.type === 'F') return isUnreadable(valueOf(field) as Table)
  return 'fd'.includes(field.type) && !Number.isFinite(valueOf(field))
}

/** Returns whether a table contains NaN or Infinity, which Erlang does not have. */
export const isUnreadable = (table: Table): boolean => [...table.values()].some(isNotFinite)
