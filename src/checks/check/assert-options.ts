import { InputError, refuseUnknownFields, shown } from '../../engine/input/index.js'

/** The description of the valid values of an option, and their test. */
export type OptionRule = readonly [expected: string, fits: (value: unknown) => boolean]

export const ANYTHING: OptionRule = ['a value', () => true]
export const BOOLEAN: OptionRule = ['true or false', (value) => typeof value === 'boolean']
export const FUNCTION: OptionRule = ['a function', (value) => typeof value === 'function']
export const NUMBER: OptionRule = ['a finite number', Number.isFinite]
export const STEPS: OptionRule = ['a number from 0 on', (steps) => typeof steps === 'number' && steps >= 0]

/**
 * Checks the options of a checker or a model. An option that is undefined has its default.
 *
 * @throws InputError that names an unknown option, or one with an invalid value
 */
export function assertOptions(
  place: string,
  options: object,
  rules: Readonly<Record<string, OptionRule>>,
): void {
  refuseUnknownFields(place, options, Object.fromEntries(Object.keys(rules).map((name) => [name, true])))
  for (const [name, value] of Object.entries(options)) {
    const [expected, fits] = rules[name]
    if (value !== undefined && !fits(value))
      throw new InputError(`${place}.${name}`, `${shown(value)} is not ${expected}`)
  }
}
