/** Rules for durations and other numbers. A timer needs a finite duration, and an interval of 0 would stop the clock. */
import { numberWhere, type OptionRule } from './option-rules.js'

export const positiveTime = numberWhere(
  'a positive, finite number of milliseconds',
  (ms) => ms > 0 && ms < Infinity,
)
export const finiteTime = numberWhere(
  'a non-negative, finite number of milliseconds',
  (ms) => ms >= 0 && ms < Infinity,
)
export const positiveTimeOrInfinity = numberWhere('a positive number of milliseconds', (ms) => ms > 0)
export const timeOrInfinity = numberWhere('a non-negative number of milliseconds', (ms) => ms >= 0)
export const positive = numberWhere('a positive number', (value) => value > 0)
export const belowOne = numberWhere(
  'a number of at least 0 and less than 1',
  (value) => value >= 0 && value < 1,
)

export const finiteInteger = (min: number): OptionRule =>
  numberWhere(`an integer of at least ${min}`, (value) => Number.isInteger(value) && value >= min)

const rangeWhere = (condition: string, isValid: (min: number, max: number) => boolean): OptionRule => ({
  expected: `an array [min, max] of finite milliseconds with ${condition}`,
  accepts: (value) =>
    Array.isArray(value) &&
    value.length === 2 &&
    value.every(finiteTime.accepts) &&
    isValid(value[0] as number, value[1] as number),
  suggest: (value) =>
    positiveTime.accepts(value)
      ? `Use a range, such as [${Number(value)}, ${2 * Number(value)}].`
      : undefined,
})

export const timeRange = rangeWhere('min <= max', (min, max) => min <= max)
export const intervalRange = rangeWhere('0 < min <= max', (min, max) => min > 0 && min <= max)
/** The pause before a retry, which may be drawn from 0 on. */
export const retryRange = rangeWhere('min <= max and 0 < max', (min, max) => max > 0 && min <= max)
