import { InputError, formatValue } from '../../../engine/input/index.js'

export const NUMBER_PATTERN = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i

/** A line of OpenMetrics text with a value. @public */
export interface MetricSample {
  /** The name with its suffix, such as `_total`. */
  readonly name: string
  readonly labels: Readonly<Record<string, string>>
  readonly value: number
  /** Seconds since 1970. */
  readonly timestamp?: number
  /** The number of its line, from 1. */
  readonly line: number
}

/** Reads a number: a value, or a label with a number. */
export function parseNumber(text: string, place: string): number {
  if (text === '+Inf') return Infinity
  if (text === '-Inf') return -Infinity
  if (text === 'NaN') return NaN
  if (NUMBER_PATTERN.test(text)) return Number(text)
  throw new InputError(place, `${formatValue(text)} is not a value (allowed: a number, +Inf, -Inf, NaN)`)
}
