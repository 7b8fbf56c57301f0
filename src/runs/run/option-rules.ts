/** Validates run and campaign options. The library, the test adapters and the CLI all use these rules. */
import { InputError, invalidValue, isObject, rejectUnknownFields } from '../../engine/input/index.js'
import { isScenario } from '../scenario/scenario.js'

/** Validates an option and returns its normalised value; undefined if the option is absent. @throws InputError */
export type OptionValidator = (found: unknown, field: string) => unknown

/** The maximum number of seeds that one test may run to reach its verdict. */
export const MAX_SEEDS = 1e9

/**
 * Validates an options object with one rule per field, and returns a copy without the absent fields.
 *
 * @param entry - the name of the public function that received the options
 * @throws InputError for an unknown field or an invalid value
 */
export function applyOptionRules<T extends object>(
  entry: string,
  options: T,
  rules: Readonly<Record<string, OptionValidator>>,
): T {
  if (Array.isArray(options) || isPromise(options))
    throw new InputError(entry, invalidOption('options', 'an object', options).message)
  rejectUnknownFields(entry, options, rules as never)
  const checked: Record<string, unknown> = {}
  for (const [field, rule] of Object.entries(rules)) {
    const value = rule(Reflect.get(options, field), field)
    if (value !== undefined) checked[field] = value
  }
  return checked as T
}

/**
 * Parses an integer, which may be a string of digits from a command line or an environment variable.
 *
 * @param others - the other valid values, appended to the range in the error message
 * @throws InputError
 */
export function parseInteger(
  field: string,
  found: unknown,
  least: number,
  most: number,
  others = '',
): number {
  const value = typeof found === 'string' && /^\d+$/.test(found) ? Number(found) : found
  if (Number.isSafeInteger(value) && (value as number) >= least && (value as number) <= most)
    return value as number
  throw invalidValue(field, `an integer from ${least} to ${most}${others}`, found)
}

/** @throws InputError if the value is neither a number of seeds nor `auto` */
export const parseSeedCount = (field: string, found: unknown): number | 'auto' =>
  found === 'auto' ? found : parseInteger(field, found, 1, MAX_SEEDS, ', or "auto"')

/** @throws InputError if `seed` is not a valid seed */
export function checkSeed(seed: unknown): void {
  if (!(Number.isSafeInteger(seed) && (seed as number) >= 0)) {
    throw invalidValue('seed', `an integer from 0 to ${Number.MAX_SAFE_INTEGER}`, seed)
  }
}

const isPromise = (value: unknown): boolean => hasMethod(value, 'then')

export const getField = (value: unknown, name: PropertyKey): unknown =>
  typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined

export const hasMethod = (value: unknown, name: PropertyKey): boolean =>
  typeof getField(value, name) === 'function'

/** Creates the error for an invalid option. A promise gets a hint about the missing `await`, because it would otherwise be printed as `{}`. */
const invalidOption = (field: string, expected: string, found: unknown): InputError =>
  isPromise(found)
    ? new InputError(field, `${field} must be ${expected}, but got a promise without await.`, '')
    : invalidValue(field, expected, found)

/** Returns a validator for a required option. */
export const requiredRule =
  (expected: string, accepts: (found: unknown) => boolean): OptionValidator =>
  (found, field) => {
    if (accepts(found)) return found
    throw invalidOption(field, expected, found)
  }

/** Returns a validator for an option that may be absent or null. */
export function optionalRule(expected: string, accepts: (found: unknown) => boolean): OptionValidator {
  const rule = requiredRule(expected, accepts)
  return (found, field) => (found === undefined || found === null ? undefined : rule(found, field))
}

/** Returns the validation rule for an optional integer. */
export const integerRule =
  (least: number, most = Number.MAX_SAFE_INTEGER): OptionValidator =>
  (found, field) =>
    found === undefined ? undefined : parseInteger(field, found, least, most)

/** Returns the validation rule for a required run count. With `Infinity`, only an abort signal or a failure ends the runs. */
export const runCountRule =
  (least: number): OptionValidator =>
  (found, field) => {
    if (found === Infinity || (found === 0 && least === 0)) return found
    if (found !== 'auto') return parseInteger(field, found, 1, Number.MAX_SAFE_INTEGER)
    throw invalidValue(
      field,
      'a positive integer',
      found,
      'For "auto", use judgeCampaign from seedbed/campaign.',
    )
  }

export const booleanRule = optionalRule('true or false', (found) => typeof found === 'boolean')
export const functionRule = optionalRule('a function', (found) => typeof found === 'function')
export const stringRule = optionalRule('a string', (found) => typeof found === 'string')
export const objectRule = optionalRule('an object', (found) => isObject(found) && !isPromise(found))
/** A validator that accepts anything. It is for options that are validated elsewhere, or that only seedbed sets. */
export const anyValueRule: OptionValidator = (found) => found

export const signalRule = optionalRule(
  'a signal with the field `aborted`, such as controller.signal',
  (found) => typeof getField(found, 'aborted') === 'boolean',
)

const isMutant = (found: unknown): boolean =>
  typeof getField(found, 'name') === 'string' && !isScenario(found)

export const mutantRule = requiredRule('a mutant, such as one of `mutants` of seedbed/scenarios', isMutant)

/** Validators for the options that select what is run: scenario parameters, mutant and search strategy. */
export const VARIANT_OPTION_RULES = {
  parameters: objectRule,
  // Treat false as absent, so that users can write `mutant: isBroken && mutant`.
  mutant: (found, field) =>
    found === undefined || found === null || found === false ? undefined : mutantRule(found, field),
  strategy: optionalRule(
    'a strategy or its name',
    (found) => typeof found === 'string' || hasMethod(found, 'plan'),
  ),
} satisfies Record<string, OptionValidator>
