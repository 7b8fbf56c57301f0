/** Rules for the values of options. `readOptions` applies them. */
import { isObject } from '../../src/engine/input/is-object.js'

/** Describes the valid values of one option. */
export interface OptionRule {
  /** The words after "must be". */
  readonly expected: string
  readonly accepts: (value: unknown) => boolean
  /** Returns whether the protocol can run with an invalid value. That value gets a warning instead of an error. Default: never. */
  readonly tolerates?: (value: unknown) => boolean
  /** Returns a sentence that suggests a correction. */
  readonly suggest?: (value: unknown) => string | undefined
  /** The valid strings, for suggestions. */
  readonly words?: readonly string[]
  /** The rules for the fields of an object. */
  readonly fields?: Readonly<Record<string, OptionRule>>
  /** The result of omitting an option that has no default. */
  readonly ifMissing?: 'error' | 'warning'
}

/** A rule for each option, so that the compiler reports a missing or obsolete one. */
export type OptionRules<O> = { readonly [K in keyof O]-?: OptionRule }

/** Returns whether arithmetic converts a value to a number, as it does "50" and null. */
const isNumeric = (value: unknown): boolean =>
  value === null || (['number', 'string', 'boolean'].includes(typeof value) && !Number.isNaN(Number(value)))

/** A number for which `isValid` holds. Other numbers get a warning. */
export const numberWhere = (expected: string, isValid: (value: number) => boolean): OptionRule => ({
  expected,
  accepts: (value) => typeof value === 'number' && isValid(value),
  tolerates: isNumeric,
})

export const number = numberWhere('a number', (value) => !Number.isNaN(value))
export const nonNegative = numberWhere('a non-negative number', (value) => value >= 0)
export const milliseconds = numberWhere('a non-negative number of milliseconds', (value) => value >= 0)

/** An integer of at least `min`, or `Infinity` for no limit. */
export const integer = (min: number): OptionRule =>
  numberWhere(`an integer of at least ${min}`, (value) => value >= min && Math.floor(value) === value)

export const fraction: OptionRule = {
  ...numberWhere('a number from 0 to 1', (value) => value >= 0 && value <= 1),
  suggest: (value) =>
    typeof value === 'number' && value > 1 && value <= 100
      ? `For ${value} %, use ${value / 100}.`
      : undefined,
}

export const timeRange: OptionRule = {
  expected: 'an array [min, max] of milliseconds',
  accepts: (value) => Array.isArray(value) && value.length === 2 && value.every(milliseconds.accepts),
  tolerates: (value) => Array.isArray(value) && value.length >= 2 && value.every(isNumeric),
  suggest: (value) =>
    typeof value === 'number' ? `Use a range, such as [${value}, ${2 * value}].` : undefined,
}

export const boolean: OptionRule = {
  expected: 'true or false',
  accepts: (value) => typeof value === 'boolean',
  tolerates: () => true,
}

export const string: OptionRule = {
  expected: 'a string',
  accepts: (value) => typeof value === 'string',
  tolerates: isNumeric,
}

/** One of these values. Any other gets a warning. */
export const oneOf = (...values: readonly unknown[]): OptionRule => ({
  expected: `one of ${values.map((value) => JSON.stringify(value)).join(', ')}`,
  accepts: (value) => values.includes(value),
  tolerates: () => true,
  words: values.filter((value) => typeof value === 'string'),
})

export const func: OptionRule = { expected: 'a function', accepts: (value) => typeof value === 'function' }
export const array: OptionRule = { expected: 'an array', accepts: Array.isArray }
export const object: OptionRule = { expected: 'an object', accepts: isObject }
export const anything: OptionRule = { expected: 'a value', accepts: () => true }

/** A nested object of options. */
export const objectOf = <O>(fields: OptionRules<O>): OptionRule => ({ ...object, fields })

/** Accepts a value that satisfies any of the given rules. */
export const either = (first: OptionRule, second: OptionRule): OptionRule => ({
  ...second,
  ...first,
  expected: `${first.expected}, or ${second.expected}`,
  accepts: (value) => first.accepts(value) || second.accepts(value),
  tolerates: (value) => first.tolerates?.(value) === true || second.tolerates?.(value) === true,
})

export const orNull = (rule: OptionRule): OptionRule =>
  either(rule, { expected: 'null', accepts: (value) => value === null })

/** Makes a missing option an error. */
export const required = (rule: OptionRule): OptionRule => ({ ...rule, ifMissing: 'error' })

/** Makes a missing option a warning. It has no default, but some programs work without it. */
export const recommended = (rule: OptionRule): OptionRule => ({ ...rule, ifMissing: 'warning' })

/** Makes every invalid value an error, for an option with which the protocol then cannot run. */
export const strict = (rule: OptionRule): OptionRule => ({ ...rule, tolerates: () => false })

/** A function that can be called without `new`. Only a class has a read-only prototype. */
export const creatorOf = (what: string): OptionRule => ({
  expected: `a function that returns a new ${what}`,
  accepts: (value) =>
    typeof value === 'function' && Object.getOwnPropertyDescriptor(value, 'prototype')?.writable !== false,
  suggest: (value) => (typeof value === 'function' ? `Use () => new ${value.name}().` : undefined),
})

export const latency: OptionRule = {
  expected: 'a distribution, such as constant(5) or uniform(1, 5)',
  accepts: (value) => typeof (value as { model?: unknown } | null)?.model === 'string',
}
