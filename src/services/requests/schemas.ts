/** Combines the parts of a JSON schema into one. */
import { isObject } from '../../engine/input/index.js'
import { conditionalParts, isSame } from './fits.js'
import { fieldsOf, itemsOf, type Schema, textIn } from './operation.js'

/** The key of the name by which a `$ref` has found a schema. */
export const NAME = Symbol('name')

/** The key of the schemas that a discriminator maps to, if no `oneOf` lists them. */
export const SUBTYPES = 'subtypes'

const nameIn = (schema: unknown): string | undefined => (schema as { [NAME]?: string } | undefined)?.[NAME]

/** One way to satisfy a schema. */
export interface Variant {
  /** Without `allOf`, `oneOf`, `anyOf` and conditions. `patterns` lists all patterns, and `tag` is the value that a discriminator asks for. */
  readonly schema: Schema
  /** The names of its parts, the most specific first. */
  readonly names: readonly string[]
  /** Whether a value of `schema` may still violate the whole. */
  readonly isPartial: boolean
  /** The part of the variant's number that no alternative has used. */
  readonly rest: number
}

const PARTIAL = [
  'oneOf',
  'anyOf',
  'not',
  'if',
  'dependentSchemas',
  'dependentRequired',
  'dependencies',
  'contains',
]
const MAX_PARTS = 100

/** Returns a schema without `allOf`, `oneOf` and `anyOf`. Of alternatives, it takes the first that is not null. */
export const flattened = (given: unknown): Schema => variantOf(given, 0).schema

/**
 * Returns one of the combinations of a schema's alternatives.
 *
 * @param earlier - a value that decides which conditional parts apply. Default: none applies
 */
export function variantOf(given: unknown, number: number, earlier?: unknown): Variant {
  const seen = new Set<unknown>()
  const parts: Schema[] = []
  const [chosenNames, names]: string[][] = [[], []]
  let rest = number
  const choose = (alternatives: unknown): unknown => {
    const all = itemsOf(alternatives)
    // A subtype includes its parent, which lists the subtypes again.
    if (all.length === 0 || all.some((one) => seen.has(one))) return undefined
    const sorted = [...all.filter((one) => !isNull(one)), ...all.filter(isNull)]
    const chosen = sorted[rest % all.length]
    rest = Math.floor(rest / all.length)
    chosenNames.unshift(...[nameIn(chosen) ?? nameIn(itemsOf(fieldsOf(chosen).allOf)[0]) ?? []].flat())
    return chosen
  }
  const add = (one: unknown): void => {
    if (!isObject(one) || seen.has(one) || seen.size > MAX_PARTS) return
    seen.add(one)
    names.push(...[nameIn(one) ?? []].flat())
    itemsOf(one.allOf).forEach(add)
    add(choose(one.oneOf))
    add(choose(one.anyOf))
    // A schema that includes its parent is a subtype already.
    if (parts.length === 0 && names.length <= 1) add(choose(one[SUBTYPES]))
    parts.push(one)
    if (earlier !== undefined) conditionalParts(one, earlier).forEach(add)
  }
  add(given)
  const all = [...chosenNames, ...names]
  const isPartial = parts.some((part) => PARTIAL.some((key) => key in part))
  return { schema: tagged(combined(parts), all), names: all, isPartial, rest }
}

const isNull = (schema: unknown): boolean => fieldsOf(schema).type === 'null'

type Combine = (a: never, b: never) => unknown

const both = (a: unknown, b: unknown): unknown => (a === false || b === false ? false : { allOf: [a, b] })
const ofNumbers =
  (combine: (a: number, b: number) => number) =>
  (a: unknown, b: unknown): unknown =>
    typeof a === 'number' && typeof b === 'number' ? combine(a, b) : b
const each = (keys: string, combine: Combine): [string, Combine][] =>
  keys.split(' ').map((key) => [key, combine])
/** Documents let a subtype replace what its parent says, so the later part wins if they contradict each other. */
const common = (shared: unknown[], later: unknown): unknown => (shared.length > 0 ? shared : later)

/** How two values of a keyword become one. For other keywords, the later one wins. */
const COMBINED = new Map<string, Combine>([
  ...each('minimum exclusiveMinimum minLength minItems minProperties', ofNumbers(Math.max)),
  ...each('maximum exclusiveMaximum maxLength maxItems maxProperties', ofNumbers(Math.min)),
  ['multipleOf', ofNumbers((a, b) => (a % b === 0 ? a : b % a === 0 ? b : a * b))],
  ...each('items additionalProperties propertyNames', (a, b) =>
    [a, b].some(Array.isArray) ? b : both(a, b),
  ),
  ['not', (a, b) => ({ anyOf: [a, b] })],
  [
    'enum',
    (a, b) =>
      common(
        itemsOf(b).filter((one) => itemsOf(a).some((other) => isSame(one, other))),
        b,
      ),
  ],
  ['type', (a, b) => common(commonTypes([a].flat(), [b].flat()), b)],
])

const commonTypes = (a: readonly string[], b: readonly string[]): string[] =>
  b.flatMap((type) => {
    if (a.includes(type) || (type === 'integer' && a.includes('number'))) return [type]
    return type === 'number' && a.includes('integer') ? ['integer'] : []
  })

function combined(parts: readonly Schema[]): Schema {
  const all = new Map<string, unknown>()
  for (const [key, value] of parts.flatMap((part) => Object.entries(part))) {
    const combine = all.has(key) ? COMBINED.get(key) : undefined
    all.set(key, combine === undefined ? value : combine(all.get(key) as never, value as never))
  }
  for (const key of PARTIAL) if (key !== 'not' && key !== 'contains') all.delete(key)
  all.delete('allOf')
  const required = parts.flatMap((part) => itemsOf(part.required))
  const properties = propertiesOf(parts, required)
  if (properties.size > 0) all.set('properties', Object.fromEntries(properties))
  all.set('required', required)
  const patterns = parts.flatMap(({ pattern }) => pattern ?? [])
  if (patterns.length > 1) all.set('patterns', patterns)
  const types = all.get('type')
  if (Array.isArray(types)) all.set('type', itemsOf(types).find((type) => type !== 'null') ?? types[0])
  return Object.fromEntries(all)
}

function propertiesOf(parts: readonly Schema[], required: readonly unknown[]): Map<string, unknown> {
  const all = new Map<string, unknown>()
  for (const [name, one] of parts.flatMap((part) => Object.entries(fieldsOf(part.properties))))
    all.set(name, all.has(name) ? both(all.get(name), one) : one)
  // A part without additional properties forbids those of the other parts too.
  for (const { properties } of parts.filter(
    (one) => one.additionalProperties === false && !one.patternProperties,
  ))
    for (const name of all.keys())
      if (!required.includes(name) && !(name in fieldsOf(properties))) all.set(name, false)
  return all
}

/** Gives the property of a discriminator the value that stands for the most specific of these schemas. */
function tagged(schema: Schema, names: readonly string[]): Schema {
  const { discriminator } = schema
  const property = textIn(fieldsOf(discriminator).propertyName ?? discriminator)
  if (property === '') return schema
  const mapping = Object.entries(fieldsOf(fieldsOf(discriminator).mapping))
  const keyOf = (name: string): string[] =>
    mapping.filter(([, target]) => textIn(target).split('/').at(-1) === name).map(([key]) => key)
  const [tag] = [...names.flatMap(keyOf), ...names]
  const properties = fieldsOf(schema.properties)
  return {
    ...schema,
    required: [...itemsOf(schema.required), property],
    properties: { ...properties, [property]: { allOf: [properties[property]], tag } },
  }
}
