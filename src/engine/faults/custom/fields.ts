import { invalidValue, rejectUnknownFields, formatValue } from '../../input/index.js'
import type { RandomStream } from '../../kernel/index.js'
import type { FieldValue } from '../kinds/custom.js'

/** The numbers from `min` to `max`, both included. */
interface FieldRange {
  readonly min: number
  readonly max: number
  /** The spacing of the generated values: `min`, `min + step`, and so on. Default: 1. */
  readonly step?: number
}

/** The possible values of a custom fault's field: a numeric range, or an array with the simplest value first. */
export type FaultField = FieldRange | readonly FieldValue[]

const isChoiceArray = (field: FaultField): field is readonly FieldValue[] => Array.isArray(field)

/** @throws InputError if a value is neither a range nor an array of values */
export function validateField(place: string, field: FaultField): void {
  const isValue = (value: unknown): boolean =>
    typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)
  if (isChoiceArray(field)) {
    if (field.length > 0 && field.every(isValue)) return
    throw invalidValue(place, 'a non-empty array of strings, numbers or booleans', field)
  }
  if (typeof field !== 'object' || field === null)
    throw invalidValue(place, 'a range, such as { min: 1, max: 10 }, or an array, such as ["a", "b"]', field)
  rejectUnknownFields(place, field, { min: true, max: true, step: true })
  const { min, max, step } = field
  if (!(Number.isFinite(min) && Number.isFinite(max) && min <= max))
    throw invalidValue(place, 'a range of finite numbers with min <= max', field)
  if (step === undefined && !(Number.isInteger(min) && Number.isInteger(max)))
    throw invalidValue(
      `${place}.step`,
      'a positive number, such as 0.1',
      step,
      'Only a range of integers can omit it.',
    )
  if (
    step !== undefined &&
    !(Number.isFinite(step) && step > 0 && Number.isSafeInteger(getLastRangeIndex(field)))
  )
    throw invalidValue(`${place}.step`, 'a positive number that divides the range', step)
}

/** Describes the valid values of a custom fault's field, such as "an integer from 1 to 10"; undefined if `value` is valid. */
export function describeExpectedValue(value: unknown, field: FaultField): string | undefined {
  if (isChoiceArray(field))
    return field.includes(value as FieldValue) ? undefined : `one of ${field.map(formatValue).join(', ')}`
  const { min, max, step } = field
  const isNumber = step === undefined ? Number.isInteger(value) : typeof value === 'number'
  if (isNumber && (value as number) >= min && (value as number) <= max) return undefined
  return `${step === undefined ? 'an integer' : 'a number'} from ${min} to ${max}`
}

/** Draws one of the field's values, uniformly at random. */
export function drawValue(random: RandomStream, field: FaultField): FieldValue {
  return isChoiceArray(field)
    ? random.pick(field)
    : getRangeValue(field, random.int(0, getLastRangeIndex(field)))
}

/** Returns shrink candidates for a value, the simplest first: earlier array entries, or numbers nearer to 0. */
export function shrinkFieldValue(value: FieldValue, field: FaultField): readonly FieldValue[] {
  if (isChoiceArray(field)) return field.slice(0, Math.max(0, field.indexOf(value)))
  const indexOf = (number: number): number =>
    Math.min(getLastRangeIndex(field), Math.max(0, Math.round((number - field.min) / (field.step ?? 1))))
  const index = indexOf(value as number)
  const values: number[] = []
  for (let distance = index - indexOf(0); distance !== 0; distance = Math.trunc(distance / 2))
    values.push(getRangeValue(field, index - distance))
  return values
}

function getLastRangeIndex({ min, max, step = 1 }: FieldRange): number {
  // Without the tolerance, (0.3 - 0.1) / 0.1 would be rounded down to 1.
  return Math.floor((max - min) / step + 1e-9)
}

function getRangeValue({ min, max, step }: FieldRange, index: number): number {
  if (step === undefined) return min + index
  // Round away floating-point noise: 0.3, not 0.30000000000000004.
  const decimals = Math.min(100, Math.max(countDecimals(min), countDecimals(step)))
  return Math.min(max, Number((min + index * step).toFixed(decimals)) + 0)
}

function countDecimals(value: number): number {
  const [digits, exponent] = value.toExponential().split('e')
  return Math.max(0, (digits.split('.')[1]?.length ?? 0) - Number(exponent))
}
