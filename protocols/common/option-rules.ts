/** Rules for the values of options. `readOptions` applies them. */
import { isObject } from '../../src/engine/input/is-object.js'

/** Describes the valid values of one option. */
export interface OptionRule {
  /** The words after "must be". */
  readonly expected: string
  readonly accepts: (value: unknown) => boolean
  /** Returns a sentence that suggests a correction. */
  readonly suggest?: (value: unknown) => string | undefined
  /** The valid strings, for suggestions. */
  readonly words?: readonly string[]
  /** The rules for the fields of an object. */
  readonly fields?: Readonly<Record<string, OptionRule>>
  readonly isRequired?: true
}

/** A rule for each option, so that the compiler reports a missing or obsolete one. */
export type OptionRules<O> = { readonly [K in keyof O]-?: OptionRule }

/** A number for which `isValid` holds. */
export const numberWhere = (expected: string, isValid: (value: number) => boolean): OptionRule => ({
  expected,
  accepts: (value) => typeof value === 'number' && isValid(value),
})

export const number = numberWhere('a number', (value) => !Number.isNaN(value))
export const nonNegative = numberWhere('a non-negative number', (value) => value >= 0)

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

export const boolean: OptionRule = {
  expected: 'true or false',
  accepts: (value) => typeof value === 'boolean',
}

export const string: OptionRule = {
  expected: 'a string',
  accepts: (value) => typeof value === 'string',
}

export const oneOf = (...values: readonly unknown[]): OptionRule => ({
  expected: `one of ${values.map((value) => JSON.stringify(value)).join(', ')}`,
  accepts: (value) => values.includes(value),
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
})

export const orNull = (rule: OptionRule): OptionRule =>
  either(rule, { expected: 'null', accepts: (value) => value === null })

/** Makes a missing option an error. */
export const required = (rule: OptionRule): OptionRule => ({ ...rule, isRequired: true })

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
