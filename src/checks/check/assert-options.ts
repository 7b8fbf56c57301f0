import { invalidValue, rejectUnknownFields } from '../../engine/input/index.js'

/** A description of an option's valid values, and a predicate that accepts them. */
export type OptionRule = readonly [expected: string, fits: (value: unknown) => boolean]

export const ANY_VALUE_OPTION: OptionRule = ['a value', () => true]
export const BOOLEAN_OPTION: OptionRule = ['true or false', (value) => typeof value === 'boolean']
export const FUNCTION_OPTION: OptionRule = ['a function', (value) => typeof value === 'function']
export const NUMBER_OPTION: OptionRule = ['a finite number', Number.isFinite]
export const STEP_BUDGET_OPTION: OptionRule = [
  'a non-negative number',
  (steps) => typeof steps === 'number' && steps >= 0,
]

/**
 * Validates the options of a checker or a model. An undefined option takes its default.
 *
 * @throws InputError that names an unknown option, or one with an invalid value
 */
export function assertOptions(
  place: string,
  options: object,
  rules: Readonly<Record<string, OptionRule>>,
): void {
  rejectUnknownFields(place, options, Object.fromEntries(Object.keys(rules).map((name) => [name, true])))
  for (const [name, value] of Object.entries(options)) {
    const [expected, fits] = rules[name]
    if (value !== undefined && !fits(value)) throw invalidValue(`${place}.${name}`, expected, value)
  }
}
