/**
 * Tests values against JSON schemas. Validators such as Ajv need one dialect and named references. These schemas mix the dialects of OpenAPI, contain
 * themselves, and may be invalid. test/services/requests/values.test.ts compares the results with Ajv.
 */
import { isDeepStrictEqual } from 'node:util'
import { isObject } from '../../engine/input/index.js'
import { type Fields, fieldsOf, itemsOf, type Schema, textIn } from './operation.js'
import { matches, patternsOf } from './patterns.js'
import { Upload } from './uploads.js'

export const isSame = (a: unknown, b: unknown): boolean => a === b || isDeepStrictEqual(a, b)

export const numberIn = (value: unknown): number | undefined =>
  typeof value === 'number' ? value : undefined

const FORMATS = new Map([
  ['email', /^[^\s@]+@[^\s@.]+(\.[^\s@.]+)+$/],
  ['uuid', /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i],
  ['uri', /^[a-z][a-z\d+.-]*:[\w.~:/?#[\]@!$&'()*+,;=%-]+$/i],
  ['url', /^(https?|ftp):\/\/\S+$/i],
  ['hostname', /^[a-z\d][a-z\d.-]*$/i],
  ['ipv4', /^\d{1,3}(\.\d{1,3}){3}$/],
  ['ipv6', /^[\da-f]*:[\da-f:.]+$/i],
  ['byte', /^([a-z\d+/]{4})*([a-z\d+/]{2}[a-z\d+/=]=)?$/i],
  ['date', /^\d{4}-\d\d-\d\d$/],
  ['date-time', /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:?\d\d)$/i],
])

/** The largest number of schemas with which one value is compared. After that, it counts as fitting. */
const MAX_STEPS = 20_000

/** @param trusted - scalars that fit any schema, because the user or the service has given them */
export const fits = (schema: unknown, value: unknown, trusted?: ReadonlySet<unknown>): boolean =>
  new Comparison(trusted).fits(schema, value)

const isWithin = (size: number, least: unknown, most: unknown): boolean =>
  size >= (numberIn(least) ?? -Infinity) && size <= (numberIn(most) ?? Infinity)

/** Returns the schemas that apply to a property. */
export function schemasOfProperty(schema: Schema, name: string): unknown[] {
  const properties = fieldsOf(schema.properties)
  const own = [
    ...(Object.hasOwn(properties, name) ? [properties[name]] : []),
    ...Object.entries(fieldsOf(schema.patternProperties)).flatMap(([pattern, one]) =>
      matches(pattern, name) === true ? [one] : [],
    ),
  ]
  return own.length > 0 ? own : [schema.additionalProperties]
}

export function schemaOfItem({ prefixItems, items, additionalItems }: Schema, index: number): unknown {
  return itemsOf(prefixItems ?? items)[index] ?? (Array.isArray(items) ? additionalItems : items)
}

class Comparison {
  private steps = 0

  constructor(private readonly trusted: ReadonlySet<unknown> | undefined) {}

  /** @param above - the schemas that are being compared with the same value */
  fits(schema: unknown, value: unknown, above: readonly unknown[] = []): boolean {
    if (!isObject(schema)) return schema !== false
    const isAccepted = value instanceof Upload || this.trusted?.has(value) === true
    if (isAccepted || above.includes(schema) || ++this.steps > MAX_STEPS) return true
    if (value === null && schema.nullable === true) return true
    return (
      isAllowed(schema, value) &&
      this.fitsKind(schema, value) &&
      fitsParts(schema, value, (part) => this.fits(part, value, [...above, schema]))
    )
  }

  private fitsKind(schema: Schema, value: unknown): boolean {
    if (typeof value === 'string') return fitsText(schema, value)
    if (typeof value === 'number') return fitsNumber(schema, value)
    if (Array.isArray(value)) return this.fitsList(schema, value)
    return !isObject(value) || this.fitsObject(schema, value)
  }

  private fitsList(schema: Schema, items: readonly unknown[]): boolean {
    const { contains, minContains = 1, maxContains } = schema
    return (
      isWithin(items.length, schema.minItems, schema.maxItems) &&
      (schema.uniqueItems !== true ||
        items.every((one, i) => items.findIndex((other) => isSame(one, other)) === i)) &&
      items.every((one, i) => this.fits(schemaOfItem(schema, i), one)) &&
      (contains === undefined ||
        isWithin(items.filter((one) => this.fits(contains, one)).length, minContains, maxContains))
    )
  }

  private fitsObject(schema: Schema, fields: Fields): boolean {
    const names = Object.keys(fields)
    const isPresent = (name: string): boolean =>
      name in fields || fieldsOf(fieldsOf(schema.properties)[name]).readOnly === true
    return (
      isWithin(names.length, schema.minProperties, schema.maxProperties) &&
      itemsOf(schema.required).map(textIn).every(isPresent) &&
      names.every(
        (name) =>
          this.fits(schema.propertyNames, name) &&
          schemasOfProperty(schema, name).every((one) => this.fits(one, fields[name])),
      )
    )
  }
}

function isAllowed(schema: Schema, value: unknown): boolean {
  const own = value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value
  const isOfType = (type: unknown): boolean =>
    type === 'integer'
      ? Number.isInteger(value)
      : type === own || !/^(null|array|object|string|number|boolean)$/.test(textIn(type))
  return (
    [schema.type].flat().some(isOfType) &&
    (schema.const === undefined || isSame(schema.const, value)) &&
    (!Array.isArray(schema.enum) || schema.enum.some((one) => isSame(one, value)))
  )
}

function fitsParts(schema: Schema, value: unknown, test: (part: unknown) => boolean): boolean {
  const { allOf, anyOf, oneOf, not, discriminator } = schema
  // With a discriminator, a service tests only the alternative that the value names.
  const most = discriminator === undefined ? 1 : Infinity
  return (
    itemsOf(allOf).every(test) &&
    (!Array.isArray(anyOf) || anyOf.some(test)) &&
    (!Array.isArray(oneOf) || isWithin(oneOf.filter(test).length, 1, most)) &&
    (not === undefined || !test(not)) &&
    conditionalParts(schema, value, test).every(test)
  )
}

const fitsText = (schema: Schema, text: string): boolean =>
  isWithin([...text].length, schema.minLength, schema.maxLength) &&
  FORMATS.get(textIn(schema.format))?.test(text) !== false &&
  patternsOf(schema).every((pattern) => matches(pattern, text) !== false)

function fitsNumber(schema: Schema, value: number): boolean {
  const { minimum, maximum, exclusiveMinimum: above, exclusiveMaximum: below } = schema
  const step = numberIn(schema.multipleOf) ?? 0
  return (
    isWithin(value, minimum, maximum) &&
    value > (numberIn(above === true ? minimum : above) ?? -Infinity) &&
    value < (numberIn(below === true ? maximum : below) ?? Infinity) &&
    (step <= 0 || Number.isInteger(value / step)) &&
    (schema.format !== 'int32' || value === (value | 0))
  )
}

/** Returns the parts of a schema that apply only to some values. */
export function conditionalParts(schema: Schema, value: unknown, test = fits): unknown[] {
  const dependents = [schema.dependentSchemas, schema.dependentRequired, schema.dependencies]
    .flatMap((one) => Object.entries(fieldsOf(one)))
    .filter(([name]) => name in fieldsOf(value))
    .map(([, one]) => (Array.isArray(one) ? { required: one } : one))
  return 'if' in schema ? [test(schema.if, value) ? schema.then : schema.else, ...dependents] : dependents
}
