/** The rules for the options of runs and campaigns. Every entry of the library, the tests and the command uses them. */
import { InputError, isObject, refuseUnknownFields, shown } from '../../engine/input/index.js'
import { isScenario } from '../scenario/scenario.js'

/** Returns the value of an option in the form that the code uses; undefined if it is absent. @throws InputError */
export type Rule = (found: unknown, field: string) => unknown

/** The largest number of seeds of a campaign that gives a verdict. */
export const MOST_SEEDS = 1e9

/**
 * Checks options by one rule for each field, and returns them without the absent ones.
 *
 * @param entry - the function that has received them
 * @throws InputError for an unknown field or an invalid value
 */
export function checkedOptions<T extends object>(
  entry: string,
  options: T,
  rules: Readonly<Record<string, Rule>>,
): T {
  if (Array.isArray(options) || isPromise(options))
    throw new InputError(entry, `${described(options)} is not an object of options`)
  refuseUnknownFields(entry, options, rules as never)
  const checked: Record<string, unknown> = {}
  for (const [field, rule] of Object.entries(rules)) {
    const value = rule(Reflect.get(options, field), field)
    if (value !== undefined) checked[field] = value
  }
  return checked as T
}

/** Reads a whole number, or its digits from a command line or an environment variable. @throws InputError */
export function wholeNumber(field: string, found: unknown, least: number, most: number, others = ''): number {
  const value = typeof found === 'string' && /^\d+$/.test(found) ? Number(found) : found
  if (Number.isSafeInteger(value) && (value as number) >= least && (value as number) <= most)
    return value as number
  throw new InputError(field, `${shown(found)} is not a whole number from ${least} to ${most}${others}`)
}

/** @throws InputError if the value is neither a number of seeds nor `auto` */
export const seedsIn = (field: string, found: unknown): number | 'auto' =>
  found === 'auto' ? found : wholeNumber(field, found, 1, MOST_SEEDS, ', nor "auto"')

/** @throws InputError if `seed` is not a valid seed */
export function checkSeed(seed: unknown): void {
  if (!(Number.isSafeInteger(seed) && (seed as number) >= 0)) {
    throw new InputError('seed', `${shown(seed)} is not a whole number from 0 to ${Number.MAX_SAFE_INTEGER}`)
  }
}

const isPromise = (value: unknown): boolean => hasMethod(value, 'then')

export const fieldOf = (value: unknown, name: PropertyKey): unknown =>
  typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined

export const hasMethod = (value: unknown, name: PropertyKey): boolean =>
  typeof fieldOf(value, name) === 'function'

const described = (value: unknown): string => (isPromise(value) ? 'a promise without await' : shown(value))

/** Returns the rule for a field that must be present. */
export const required =
  (expected: string, accepts: (found: unknown) => boolean): Rule =>
  (found, field) => {
    if (accepts(found)) return found
    throw new InputError(field, `${described(found)} is not ${expected}`)
  }

/** Returns the rule for a field that may be absent or null. */
export function optional(expected: string, accepts: (found: unknown) => boolean): Rule {
  const rule = required(expected, accepts)
  return (found, field) => (found === undefined || found === null ? undefined : rule(found, field))
}

/** Returns the rule for a whole number that may be absent. */
export const whole =
  (least: number, most = Number.MAX_SAFE_INTEGER): Rule =>
  (found, field) =>
    found === undefined ? undefined : wholeNumber(field, found, least, most)

/** Returns the rule for a required number of runs. With `Infinity`, only a signal or a finding ends them. */
export const runsFrom =
  (least: number): Rule =>
  (found, field) => {
    if (found === Infinity || (found === 0 && least === 0)) return found
    const hint = found === 'auto' ? '; judgeCampaign of seedbed/campaign accepts "auto"' : ''
    return wholeNumber(field, found, 1, Number.MAX_SAFE_INTEGER, hint)
  }

export const flag = optional('true or false', (found) => typeof found === 'boolean')
export const callback = optional('a function', (found) => typeof found === 'function')
export const text = optional('a text', (found) => typeof found === 'string')
export const record = optional('an object', (found) => isObject(found) && !isPromise(found))
/** The rule for a field that other code checks, or that only seedbed sets. */
export const anything: Rule = (found) => found

export const signal = optional(
  'a signal with the field `aborted`, such as controller.signal',
  (found) => typeof fieldOf(found, 'aborted') === 'boolean',
)

const isMutant = (found: unknown): boolean => typeof fieldOf(found, 'name') === 'string' && !isScenario(found)

export const requiredMutant = required('a mutant, such as one of `mutants` of seedbed/scenarios', isMutant)

/** The options that select the code of a run. */
export const CODE = {
  parameters: record,
  // `isBroken && mutant` gives false.
  mutant: (found, field) =>
    found === undefined || found === null || found === false ? undefined : requiredMutant(found, field),
  strategy: optional(
    'a strategy, nor the name of one',
    (found) => typeof found === 'string' || hasMethod(found, 'plan'),
  ),
} satisfies Record<string, Rule>
