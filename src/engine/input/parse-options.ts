/** Validates options with valibot schemas. `index.ts` omits this file, so that only its users load valibot. */
import * as v from 'valibot'
import { InputError, invalidValue, rejectUnknownFields } from './input-error.js'

/**
 * The schema of one option. Its messages must fit after "must be". With `v.metadata({ remedy })`, the function `remedy` receives an invalid
 * value, and may return a sentence for the error.
 */
export type OptionRule = v.GenericSchema

/** Returns the rule for an option that may be undefined. */
export const optionWhere = (expected: string, accepts: (value: unknown) => boolean): OptionRule =>
  v.optional(v.custom(accepts, expected))

export const ANY_VALUE_OPTION: OptionRule = v.unknown()
export const BOOLEAN_OPTION: OptionRule = v.optional(v.boolean('true or false'))
export const FUNCTION_OPTION: OptionRule = v.optional(v.function('a function'))
export const NUMBER_OPTION: OptionRule = optionWhere('a finite number', Number.isFinite)
export const STEP_BUDGET_OPTION: OptionRule = optionWhere(
  'a non-negative number',
  (steps) => typeof steps === 'number' && steps >= 0,
)

export const isPromise = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && typeof Reflect.get(value, 'then') === 'function'

/** Creates the error for an invalid option. A promise gets a hint about the missing `await`. */
const invalidOption = (field: string, expected: string, found: unknown, remedy?: string): InputError =>
  isPromise(found)
    ? new InputError(field, `${field} must be ${expected}, but got a promise without await.`, '')
    : invalidValue(field, expected, found, remedy)

/** Returns the normalised value of an option. @throws InputError that names the field, the value and the allowed values */
export function parseOption(rule: OptionRule, found: unknown, field: string): unknown {
  const { issues, output } = v.safeParse(rule, found)
  if (issues === undefined) return output
  const { remedy } = v.getMetadata(rule) as { remedy?: (found: unknown) => string | undefined }
  throw invalidOption(field, issues[0].message, found, remedy?.(found))
}

/**
 * Validates an options object with one rule per field, and returns a copy without the absent fields.
 *
 * @param place - the name of the public function that received the options
 * @param prefix - the text before the name of an option with an invalid value
 * @throws InputError for an invalid value, or for an unknown field with the most similar valid one
 */
export function parseOptions<T extends object>(
  place: string,
  options: T,
  rules: Readonly<Record<string, OptionRule>>,
  prefix = `${place}.`,
): T {
  if (Array.isArray(options) || isPromise(options))
    throw new InputError(place, invalidOption('options', 'an object', options).message)
  rejectUnknownFields(place, options, rules as never)
  const parsed: Record<string, unknown> = {}
  for (const [name, rule] of Object.entries(rules)) {
    const value = parseOption(rule, Reflect.get(options, name), prefix + name)
    if (value !== undefined) parsed[name] = value
  }
  return parsed as T
}
