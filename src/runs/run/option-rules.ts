/** The rules for run and campaign options. The library, the test adapters and the CLI all use them. */
import * as v from 'valibot'
import { invalidValue, isObject } from '../../engine/input/index.js'
import {
  ANY_VALUE_OPTION,
  BOOLEAN_OPTION,
  FUNCTION_OPTION,
  isPromise,
  type OptionRule,
  parseOption,
  parseOptions,
} from '../../engine/input/parse-options.js'
import { isScenario } from '../scenario/scenario.js'

/** The maximum number of seeds that one test may run to reach its verdict. */
export const MAX_SEEDS = 1e9

/** Like `parseOptions`. Errors name an option without its function, because a command may have supplied it. */
export const applyOptionRules = <T extends object>(
  entry: string,
  options: T,
  rules: Readonly<Record<string, OptionRule>>,
): T => parseOptions(entry, options, rules, '')

/**
 * Returns the rule for a required integer, which may be a string of digits from a command line or an environment variable.
 *
 * @param words - the valid values besides integers
 */
const integerWhere = (
  least: number,
  most: number,
  expected: string,
  words: readonly unknown[] = [],
): OptionRule =>
  v.pipe(
    v.unknown(),
    v.transform((found) => (typeof found === 'string' && /^\d+$/.test(found) ? Number(found) : found)),
    v.check(
      (value) =>
        words.includes(value) ||
        (Number.isSafeInteger(value) && (value as number) >= least && (value as number) <= most),
      expected,
    ),
  )

const describeRange = (least: number, most: number): string => `an integer from ${least} to ${most}`

/** @param others - the other valid values, appended to the range in the error message @throws InputError */
export const parseInteger = (
  field: string,
  found: unknown,
  least: number,
  most: number,
  others = '',
): number =>
  parseOption(integerWhere(least, most, describeRange(least, most) + others), found, field) as number

const requiredSeedCountRule = integerWhere(1, MAX_SEEDS, `${describeRange(1, MAX_SEEDS)}, or "auto"`, [
  'auto',
])
export const seedCountRule: OptionRule = v.optional(requiredSeedCountRule)

/** @throws InputError if the value is neither a number of seeds nor `auto` */
export const parseSeedCount = (field: string, found: unknown): number | 'auto' =>
  parseOption(requiredSeedCountRule, found, field) as number | 'auto'

/** @throws InputError if `seed` is not a valid seed */
export function checkSeed(seed: unknown): void {
  if (!(Number.isSafeInteger(seed) && (seed as number) >= 0)) {
    throw invalidValue('seed', `an integer from 0 to ${Number.MAX_SAFE_INTEGER}`, seed)
  }
}

export const getField = (value: unknown, name: PropertyKey): unknown =>
  typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined

export const hasMethod = (value: unknown, name: PropertyKey): boolean =>
  typeof getField(value, name) === 'function'

/** Returns the rule for a required option. */
export const requiredRule = (expected: string, accepts: (found: unknown) => boolean): OptionRule =>
  v.custom(accepts, expected)

/** Lets an option be undefined or null, which both mean absent. */
const orAbsent = (rule: OptionRule): OptionRule =>
  v.pipe(
    v.nullish(rule),
    v.transform((value) => value ?? undefined),
  )

/** Returns the rule for an option that may be absent or null. */
export const optionalRule = (expected: string, accepts: (found: unknown) => boolean): OptionRule =>
  orAbsent(requiredRule(expected, accepts))

/** Returns the rule for an optional integer. */
export const integerRule = (least: number, most = Number.MAX_SAFE_INTEGER): OptionRule =>
  v.optional(integerWhere(least, most, describeRange(least, most)))

/** Returns the rule for a required run count. With `Infinity`, only an abort signal or a failure ends the runs. */
export const runCountRule = (least: number): OptionRule =>
  v.pipe(
    integerWhere(least, Number.MAX_SAFE_INTEGER, describeRange(1, Number.MAX_SAFE_INTEGER), [Infinity]),
    v.metadata({
      remedy: (found: unknown) =>
        found === 'auto' ? 'For "auto", use judgeCampaign from seedbed/campaign.' : undefined,
    }),
  )

export const booleanRule = orAbsent(BOOLEAN_OPTION)
export const functionRule = orAbsent(FUNCTION_OPTION)
export const stringRule = orAbsent(v.string('a string'))
export const objectRule = optionalRule('an object', (found) => isObject(found) && !isPromise(found))
/** Accepts anything. It is for options that are validated elsewhere, or that only seedbed sets. */
export const anyValueRule = ANY_VALUE_OPTION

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
  mutant: v.pipe(
    v.unknown(),
    v.transform((found) => (found === false ? undefined : found)),
    orAbsent(mutantRule),
  ) as OptionRule,
  strategy: optionalRule(
    'a strategy or its name',
    (found) => typeof found === 'string' || hasMethod(found, 'plan'),
  ),
} satisfies Record<string, OptionRule>
