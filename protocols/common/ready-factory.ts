import {
  adaptable,
  type Adaptable,
  type AdaptableOptions,
  InputError,
  type Check,
  type ProcessFactory,
  type ScenarioOptions,
} from 'seedbed'
import { asTestMistake } from '../../src/engine/input/input-error.js'
import type { FactoryTraits } from '../../src/runs/scenario/factory-traits.js'
import type { OptionRules } from './option-rules.js'
import { readOptions } from './read-options.js'

interface Requirements<O> extends AdaptableOptions<O>, Pick<FactoryTraits, 'isOperatorCommand'> {
  readonly options: OptionRules<O>
  /** Returns how many of `count` servers the protocol needs for progress. Default: a majority. */
  readonly quorum?: (count: number, options: O) => number
  /** Returns the checks that the options imply in a scenario. */
  readonly implies?: (parts: ScenarioOptions, options: O) => readonly Check[]
  /** Returns further properties of the factory. */
  readonly describe?: (options: O) => object
}

export const majorityOfServers = (count: number): number => Math.floor(count / 2) + 1

/** The quorum of a protocol that needs every server. */
export const allServers = (count: number): number => count

/** Defines the factory of a ready server or client: an `adaptable` that validates its options and supplies its quorum. */
export function readyFactory<F extends (options?: any, classes?: any) => ProcessFactory>(
  name: string,
  make: F,
  {
    options: rules,
    quorum = majorityOfServers,
    implies,
    describe,
    isOperatorCommand,
    ...rest
  }: Requirements<NonNullable<Parameters<F>[0]>>,
): Adaptable<F> {
  const validated = (given?: NonNullable<Parameters<F>[0]>, classes?: object): ProcessFactory => {
    const hasSubclass = typeof classes === 'function' || Object.values(classes ?? {}).some(Boolean)
    const options = readOptions(name, given, rules, hasSubclass)
    // Without options, the default parameter of `make` applies.
    const hasDefault = given === undefined && make.length === 0
    const factory = withInputErrors(name, () => make(hasDefault ? undefined : options, classes))
    return Object.assign(factory, describe?.(options), {
      isUnchanged: !hasSubclass,
      ...(isOperatorCommand && { isOperatorCommand }),
      defaultQuorum: (count: number) => quorum(count, options),
      ...(implies && { listImpliedChecks: (parts: ScenarioOptions) => implies(parts, options) }),
    } satisfies FactoryTraits)
  }
  return adaptable(name, validated as F, rest)
}

/** Calls a function that checks whether options work together, and turns its `RangeError` into an `InputError`. */
export function withInputErrors<T>(owner: string, call: () => T): T {
  try {
    return call()
  } catch (error) {
    if (error instanceof InputError || !(error instanceof RangeError)) throw error
    throw asTestMistake(new InputError(owner, error.message))
  }
}
