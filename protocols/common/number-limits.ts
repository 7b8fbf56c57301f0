/** Rules for numbers with limits outside which a protocol cannot run. */
import { number, numberWhere, type OptionRule, strict, timeRange } from './option-rules.js'

/** A number for which `isValid` holds. Other numbers are an error, and a value such as "50" that converts to a valid one gets a warning. */
export function limited(expected: string, isValid: (value: number) => boolean): OptionRule {
  const rule = numberWhere(expected, isValid)
  return { ...rule, tolerates: (value) => rule.tolerates!(value) && isValid(Number(value)) }
}

export const positiveTime = limited(
  'a positive, finite number of milliseconds',
  (ms) => ms > 0 && ms < Infinity,
)
export const finiteTime = limited(
  'a non-negative, finite number of milliseconds',
  (ms) => ms >= 0 && ms < Infinity,
)
export const positiveTimeOrInfinity = limited('a positive number of milliseconds', (ms) => ms > 0)
export const timeOrInfinity = limited('a non-negative number of milliseconds', (ms) => ms >= 0)
export const belowOne = limited('a number of at least 0 and less than 1', (value) => value >= 0 && value < 1)

export const finiteInteger = (min: number): OptionRule =>
  strict(numberWhere(`an integer of at least ${min}`, (value) => Number.isInteger(value) && value >= min))

const isIntervalRange = (value: unknown): boolean => {
  const [min, max] = (value as unknown[]).map(Number)
  return min > 0 && max >= min
}

export const intervalRange: OptionRule = {
  ...timeRange,
  expected: 'an array [min, max] of milliseconds with 0 < min <= max',
  accepts: (value) => timeRange.accepts(value) && isIntervalRange(value),
  tolerates: (value) => timeRange.tolerates!(value) && isIntervalRange(value),
}

/** A number whose range a constructor checks. A value that it rejects gets no warning before the error. */
export const checkedNumber: OptionRule = { ...number, tolerates: (value) => Number(value) > 0 }
