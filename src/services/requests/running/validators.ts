/** Turns the validators of a running program into JSON schemas. Those of zod are read directly, because version 3 and bundles lack its converter. */
import { at } from '../json.js'
import { type Fields, fieldsOf, itemsOf, type Schema, textIn } from '../operation.js'
import { called, isThing } from './reach.js'

const DEEPEST = 8
/** A `Date` and a `bigint`, for which JSON has only texts. A transformer of tRPC needs their types. */
export const DATE: Schema = { type: 'string', format: 'date-time', 'x-type': 'Date' }

export const SCALARS: Readonly<Record<string, Schema | undefined>> = {
  string: { type: 'string' },
  number: { type: 'number' },
  boolean: { type: 'boolean' },
  bigint: { type: 'integer', 'x-type': 'bigint' },
  date: DATE,
  file: { type: 'file' },
  record: { type: 'object' },
}

/** The kinds that allow a missing value. */
const OPTIONAL = /^(optional|default|prefault|catch|nullish|exact_optional|void|undefined|any|unknown)$/

const isJoi = (value: unknown): boolean =>
  at(value, '$_root') !== undefined && at(value, '_flags') !== undefined

const zodOf = (value: unknown): unknown =>
  at(value, '_zod', 'def') ?? (at(value, '_def', 'typeName') === undefined ? undefined : at(value, '_def'))

export const isValidator = (value: unknown): boolean =>
  isThing(zodOf(value)) || isThing(at(value, '~standard')) || (typeof value === 'object' && isJoi(value))

/** Returns the schema of the input of a validator. An optional one has `x-optional`. */
export function schemaOf(validator: unknown, depth = 0): Schema {
  if (depth > DEEPEST) return { 'x-optional': true }
  const inner = (one: unknown): Schema => schemaOf(one, depth + 1)
  const zod = zodOf(validator)
  if (isThing(zod)) return ofZod(zod as Fields, (one) => schemaOf(one, depth + 0.25), inner)
  if (isJoi(validator)) return ofJoi(fieldsOf(called(validator, 'describe')))
  if (at(validator, '~standard', 'vendor') === 'valibot') return ofValibot(validator as Fields, inner)
  return fieldsOf(called(at(validator, '~standard', 'jsonSchema'), 'input', { target: 'draft-07' }))
}

export function objectOf(fields: readonly (readonly [string, Schema])[]): Schema {
  const required = fields.filter(([, one]) => one['x-optional'] !== true).map(([name]) => name)
  return { type: 'object', properties: Object.fromEntries(fields), required }
}

const shapeOf = (fields: unknown, read: (one: unknown) => Schema): Schema =>
  objectOf(Object.entries(fieldsOf(fields)).map(([name, one]) => [name, read(one)]))

const FORMATS: Readonly<Record<string, Schema | undefined>> = {
  email: { format: 'email' },
  url: { format: 'uri' },
  uri: { format: 'uri' },
  uuid: { format: 'uuid' },
  guid: { format: 'uuid' },
  date: { format: 'date' },
  isodate: { format: 'date' },
  datetime: { format: 'date-time' },
  isotimestamp: { format: 'date-time' },
  cuid: { pattern: '^c[a-z0-9]{24}$', description: 'id' },
  int: { type: 'integer' },
  safeint: { type: 'integer' },
  integer: { type: 'integer' },
}

/** Returns the keywords for a check of any library, by its name and its argument. */
export function keywordsOf(type: unknown, name: string, value: unknown, isInclusive = true): Schema {
  const key = name.toLowerCase().replaceAll('_', '')
  if (value instanceof RegExp && !Object.hasOwn(FORMATS, key)) return { pattern: value.source }
  if (typeof value !== 'number') return Object.hasOwn(FORMATS, key) ? FORMATS[key]! : {}
  const [least, most] =
    type === 'string'
      ? ['minLength', 'maxLength']
      : type === 'array'
        ? ['minItems', 'maxItems']
        : isInclusive
          ? ['minimum', 'maximum']
          : ['exclusiveMinimum', 'exclusiveMaximum']
  if (key.startsWith('length')) return { [least]: value, [most]: value }
  if (key.startsWith('multiple')) return { multipleOf: value }
  return /^(min|greater)/.test(key) ? { [least]: value } : /^(max|less)/.test(key) ? { [most]: value } : {}
}

const merged = (schema: Schema, more: readonly Schema[]): Schema =>
  Object.assign({}, schema, ...more) as Schema

/** @param same - reads a validator of the same value. `inner` reads one of a part */
function ofZod(def: Fields, same: (one: unknown) => Schema, inner: (one: unknown) => Schema): Schema {
  const kind = textIn(def.typeName ?? def.type)
    .replace(/^Zod/, '')
    .toLowerCase()
  const optional = OPTIONAL.test(kind) && { 'x-optional': true }
  // The input of `preprocess` accepts anything.
  const piped = at(def.in, '_zod', 'def', 'type') === 'transform' ? def.out : def.in
  const wrapped =
    def.innerType ?? def.schema ?? piped ?? (kind === 'branded' ? def.type : called(def, 'getter'))
  if (wrapped !== undefined) return { ...same(wrapped), ...optional }
  const own = zodType(kind, def, same, inner)
  // An array of zod 3 has its limits beside its checks, and a format of zod 4 is its own check.
  const lengths = ['minLength', 'maxLength'].map((name) => ({ kind: name, value: at(def, name, 'value') }))
  const checks = [def, ...lengths, ...itemsOf(def.checks).map((one) => at(one, '_zod', 'def') ?? one)].map(
    fieldsOf,
  )
  return merged(
    { ...own, ...optional },
    checks.map(({ kind: name, format, check, inclusive, ...rest }) => {
      const value = [rest.value, rest.minimum, rest.maximum, rest.length, rest.regex, rest.pattern].find(
        (one) => one !== undefined,
      )
      return keywordsOf(own.type, textIn(name ?? format ?? check), value, inclusive !== false)
    }),
  )
}

function zodType(
  kind: string,
  def: Fields,
  same: (one: unknown) => Schema,
  inner: (one: unknown) => Schema,
): Schema {
  if (kind === 'object') return shapeOf(called(def, 'shape') ?? def.shape, inner)
  if (kind === 'array') return { type: 'array', items: inner(def.element ?? def.type) }
  if (kind === 'intersection') return { allOf: [same(def.left), same(def.right)] }
  if (kind.endsWith('union')) return anyOf(itemsOf(def.options).map(same))
  if (/enum|literal/.test(kind)) return enumOf(def.entries ?? def.values ?? [def.value])
  return kind === 'null' ? { type: 'null' } : (SCALARS[kind] ?? {})
}

/** Of a numeric enum of TypeScript, the names are values too. */
export function enumOf(values: unknown): Schema {
  const all = Object.values(Object(values) as Fields)
  const isNumeric = !Array.isArray(values) && all.some((one) => typeof one === 'number')
  return { enum: isNumeric ? all.filter((one) => typeof one === 'number') : all }
}

const anyOf = (all: readonly Schema[]): Schema => ({
  anyOf: all,
  ...(all.some((one) => one['x-optional'] === true) && { 'x-optional': true }),
})

function ofValibot(
  { type, wrapped, entries, item, options, literal, pipe }: Fields,
  inner: (one: unknown) => Schema,
): Schema {
  const kind = textIn(type)
  const optional = OPTIONAL.test(kind) && { 'x-optional': true }
  if (wrapped !== undefined) return { ...inner(wrapped), ...optional }
  if (entries !== undefined) return shapeOf(entries, inner)
  if (/picklist|enum|literal/.test(kind)) return enumOf(options ?? [literal])
  if (options !== undefined) return anyOf(itemsOf(options).map(inner))
  const own = item === undefined ? { ...SCALARS[kind], ...optional } : { type: 'array', items: inner(item) }
  const checks = itemsOf(pipe).slice(1).map(fieldsOf)
  return merged(
    own,
    checks.map((check) => keywordsOf(kind, textIn(check.type), check.requirement)),
  )
}

function ofJoi({ type, keys, items, matches, allow, flags, rules }: Fields): Schema {
  const { presence, only } = fieldsOf(flags)
  const read = (one: unknown): Schema => ofJoi(fieldsOf(one))
  const types: Record<string, () => Schema> = {
    object: () => shapeOf(keys, read),
    array: () => ({ type: 'array', items: read(itemsOf(items)[0]) }),
    alternatives: () => read(at(matches, 0, 'schema')),
  }
  const own = only === true ? enumOf(allow) : (types[textIn(type)]?.() ?? SCALARS[textIn(type)] ?? {})
  const checks = itemsOf(rules)
    .map(fieldsOf)
    .map(({ name, args }) => {
      const { limit, regex, sign } = fieldsOf(args)
      if (regex !== undefined) return { pattern: textIn(regex).replace(/^\/|\/\w*$/g, '') }
      return sign === 'positive'
        ? { minimum: 1 }
        : keywordsOf(type, textIn(name), limit, !/greater|less/.test(textIn(name)))
    })
  return merged({ ...own, 'x-optional': presence !== 'required', readOnly: presence === 'forbidden' }, checks)
}
