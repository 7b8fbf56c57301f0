import { type Binary, Decimal128, ObjectId, type Timestamp } from 'bson'
import { fail, refuse } from '../errors.js'
import { double, isNumber, numberType, toBigInt, toDecimal, whole } from '../numbers.js'
import { isTrue, shown, sizeOf, typeNamed, typeOf } from '../values.js'
import { parsedDate } from './calendar.js'
import { nullable, type Operators, taking, typed } from './operator.js'

const NUMBER = /^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$|^[+-]?Infinity$|^NaN$/i

function toWhole(value: unknown, type: 'int' | 'long'): unknown {
  const isPossible =
    typeof value === 'string'
      ? /^[+-]?\d+$/.test(value)
      : typeof value === 'boolean' ||
        (isNumber(value) && Number.isFinite(Number(value))) ||
        (value instanceof Date && type === 'long')
  if (!isPossible) return undefined
  const result = whole(
    isNumber(value) ? toBigInt(value) : BigInt(typeof value === 'string' ? value : Number(value)),
    type,
  )
  return numberType(result) === type ? result : undefined
}

const isNumeric = (value: unknown): boolean =>
  typeof value === 'string'
    ? NUMBER.test(value)
    : isNumber(value) || typeof value === 'boolean' || value instanceof Date

/** Each returns undefined if the value cannot be converted. */
const CONVERSIONS: Readonly<Record<string, (value: unknown) => unknown>> = {
  bool: isTrue,
  int: (value) => toWhole(value, 'int'),
  long: (value) => toWhole(value, 'long'),
  double: (value) => (isNumeric(value) ? double(Number(value)) : undefined),
  decimal(value) {
    if (!isNumeric(value)) return undefined
    if (typeof value === 'string') return Decimal128.fromStringWithRounding(value)
    return toDecimal(isNumber(value) ? value : whole(BigInt(Number(value))))
  },
  objectId: (value) =>
    value instanceof ObjectId
      ? value
      : typeof value === 'string' && /^[\da-f]{24}$/i.test(value)
        ? new ObjectId(value)
        : undefined,
  date(value) {
    if (typeof value === 'string') return parsedDate(value)
    return isNumber(value) && numberType(value) !== 'int' ? new Date(Number(value)) : dateIn(value)
  },
  string(value) {
    if (value instanceof Date) return value.toISOString()
    if (typeOf(value) === 'binData') {
      const binary = value as Binary
      return binary.sub_type === 4 ? binary.toUUID().toHexString() : binary.toString('base64')
    }
    const size = Math.abs(Number(isNumber(value) ? value : 0))
    if (numberType(value) === 'double' && size !== 0 && (size < 1e-4 || size >= 1e16) && size < Infinity)
      return Number(value)
        .toExponential()
        .replace(/e([+-])(\d)$/, 'e$10$2')
    const isPossible =
      isNumber(value) || value instanceof ObjectId || typeof value === 'string' || typeof value === 'boolean'
    return isPossible ? value.toString() : undefined
  },
}

/** Returns the time in a date, an ObjectId or a timestamp; undefined for other values. */
export function dateIn(value: unknown): Date | undefined {
  if (value instanceof ObjectId) return value.getTimestamp()
  if (typeOf(value) === 'timestamp') return new Date((value as Timestamp).t * 1000)
  return value instanceof Date ? value : undefined
}

export function converted(value: unknown, to: unknown, onError?: () => unknown): unknown {
  const type = typeNamed(to) ?? (typeof to === 'string' ? fail(2, `Unknown type name: ${to}`) : '')
  const result = (CONVERSIONS[type] ?? refuse(`a conversion to ${shown(to)}`))(value)
  if (result !== undefined) return result
  return onError
    ? onError()
    : fail(241, `Failed to convert ${shown(value)} to ${type} in $convert with no onError value`)
}

/** The operators for types. */
export const conversions: Operators = {
  ...Object.fromEntries(
    Object.keys(CONVERSIONS).map((type) => [
      `$to${type[0].toUpperCase()}${type.slice(1)}`,
      nullable(1, 1, ([value]) => converted(value, type)),
    ]),
  ),
  $type: taking(1, 1, ([value]) => typeOf(value)),
  $isNumber: taking(1, 1, ([value]) => isNumber(value)),
  $bsonSize: nullable(1, 1, ([value]) => sizeOf(typed(value, 'object', 31_393, '$bsonSize'))),
  $binarySize: nullable(1, 1, ([value]) =>
    typeOf(value) === 'binData'
      ? (value as Binary).length()
      : Buffer.byteLength(typed(value, 'string', 51_276, '$binarySize')),
  ),
}
