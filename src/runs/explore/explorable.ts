import { InputError, invalidValue, unknownWord } from '../../engine/input/index.js'
import type { Model } from './model.js'

/** An integer parameter of a model, such as the number of acceptors. @public */
export interface SizeParameter {
  readonly byDefault: number
  readonly least: number
  readonly most: number
  /** A short description of the parameter, such as "the number of acceptors". */
  readonly meaning: string
}

/** The values of a model's size parameters, by name, such as `{ acceptors: 3 }`. @public */
export type Sizes<Name extends string = string> = Readonly<Record<Name, number>>

/** A variant of a model that contains a well-known bug. @public */
export interface ModelVariant<Name extends string = string> {
  /** The name in kebab case, such as `quorum-of-half`. */
  readonly name: string
  /** The bug, in one sentence. */
  readonly summary: string
  /** The property that the variant violates. */
  readonly violates: string
  /** The model sizes at which the bug shows, if they differ from the model's defaults. */
  readonly parameters?: Partial<Sizes<Name>>
  /** Returns the model with the bug. */
  model(parameters: Sizes<Name>): Model<any, any>
}

/** A family of models that can be explored by name: `seedbed explore <name> --set key=value --variant name`. @public */
export interface Explorable<Name extends string = string> {
  readonly name: string
  /** A summary on one line, for lists. */
  readonly summary: string
  readonly parameters: Readonly<Record<Name, SizeParameter>>
  /** Variants with bugs that model checking must find. */
  readonly variants: readonly ModelVariant<Name>[]
  /** Returns the model without any bug. It does not validate the parameters; `buildModel` does. */
  model(parameters: Sizes<Name>): Model<any, any>
}

/** The argument of `explorable`: a model with parameters and variants. @public */
export interface ExplorableDefinition<Name extends string> {
  readonly name: string
  readonly summary?: string
  readonly parameters?: Readonly<Record<Name, SizeParameter>>
  readonly variants?: readonly ModelVariant<Name>[]
  readonly model: (parameters: Sizes<Name>) => Model<any, any>
}

/** A model with its name, parameters and variant. @public */
export interface BuiltModel {
  readonly model: Model<unknown>
  readonly parameters: Sizes
  readonly variant?: ModelVariant
}

/**
 * Defines a family of models that can be explored by name.
 *
 * @throws InputError for an invalid name
 *
 * @example
 * ```ts
 * import { buildModel, explore } from 'seedbed/explore'
 * import { twoPhaseSpec } from 'seedbed/protocols/two-phase-commit/specification'
 * explore(buildModel(twoPhaseSpec, { n: 3 }).model).states // => 288
 * ```
 * @public
 */
export function explorable<const Name extends string = never>(
  definition: ExplorableDefinition<Name>,
): Explorable {
  const { name, summary = '', variants = [] } = definition
  if (typeof name !== 'string' || !/^[a-z0-9][a-z0-9-]*$/.test(name))
    throw invalidValue('name', 'a string of lowercase letters, digits and hyphens, such as "my-model"', name)
  const parameters = definition.parameters ?? ({} as Record<Name, SizeParameter>)
  return { name, summary, parameters, variants, model: definition.model }
}

/**
 * Builds a model. The given parameters, as numbers or text, replace the defaults.
 *
 * @throws InputError for an unknown parameter or variant, or a value out of bounds
 * @public
 */
export function buildModel(
  of: Explorable,
  given: Readonly<Record<string, unknown>> = {},
  variantName?: string,
): BuiltModel {
  const variant = variantName === undefined ? undefined : findVariant(of, variantName)
  const parameters: Record<string, number> = {}
  for (const [key, { byDefault }] of Object.entries(of.parameters))
    parameters[key] = variant?.parameters?.[key] ?? byDefault
  for (const [key, value] of Object.entries(given)) {
    if (!Object.hasOwn(of.parameters, key)) throw createParameterError(of, key)
    parameters[key] = parseSize(key, value, of.parameters[key])
  }
  const model = (variant ?? of).model(parameters) as Model<unknown>
  return { model, parameters, ...(variant && { variant }) }
}

function findVariant({ name, variants }: Explorable, wanted: string): ModelVariant {
  const found = variants.find((variant) => variant.name === wanted)
  if (found !== undefined) return found
  if (variants.length === 0) throw new InputError('variant', `the model "${name}" has no variants`)
  const names = variants.map((variant) => variant.name)
  throw unknownWord('variant', wanted, names, `a variant of "${name}"`)
}

function createParameterError({ name, parameters }: Explorable, key: string): InputError {
  const names = Object.keys(parameters)
  if (names.length === 0) return new InputError(key, `the model "${name}" has no parameters to set`)
  return unknownWord(key, key, names, `a parameter of "${name}"`)
}

function parseSize(key: string, value: unknown, { least, most }: SizeParameter): number {
  const size = typeof value === 'string' && /^\d+$/.test(value) ? Number(value) : value
  if (typeof size === 'number' && Number.isInteger(size) && size >= least && size <= most) return size
  throw invalidValue(key, `an integer from ${least} to ${most}`, value)
}
