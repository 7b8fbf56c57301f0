import type { BaseIssue } from 'valibot'
import { type InputError, invalidArgument, invalidValue, unknownWord } from './input-error.js'

/** The properties of a valibot schema that describe its structure. */
interface SchemaShape {
  readonly message?: unknown
  readonly entries?: Readonly<Record<string, SchemaShape>>
  readonly item?: SchemaShape
  readonly wrapped?: SchemaShape
  /** The discriminator field of a `variant` (tagged union) schema. */
  readonly key?: unknown
  readonly options?: readonly SchemaShape[]
  readonly literal?: unknown
}

/** The names that validation errors use for the validated value and its nested objects. */
export interface SchemaLabels {
  /** The path of the validated value, such as `plan.faults[2]`. */
  readonly field: string
  /** What error messages call the validated value, such as `a plan`. */
  readonly whole: string
  /** What error messages call nested objects, by field name, such as `{ operations: 'an operation' }`. Default: the field name. */
  readonly parts?: Readonly<Record<string, string>>
}

/** Converts a valibot issue to an InputError. Each message in the schema must fit after "must be". */
export function toSchemaError(schema: object, issue: BaseIssue<unknown>, naming: SchemaLabels): InputError {
  const { path = [] } = issue
  const keys = path.map(({ key }) => key as string | number)
  const placeOf = (parts: readonly (string | number)[]): string =>
    [naming.field, ...parts].filter((part) => part !== '').join('.')
  const invalid = (parts: typeof keys, expected: string, found: unknown): InputError =>
    placeOf(parts) === ''
      ? invalidArgument('', 'the content', expected, found)
      : invalidValue(placeOf(parts), expected, found)
  const last = path.at(-1)
  if (last?.origin !== 'key') {
    const isObject = issue.type === 'strict_object' || issue.type === 'object'
    return invalid(keys, isObject ? 'an object' : issue.message, issue.input)
  }
  const parent = path.reduce<SchemaShape | undefined>((shape, { input, key }, i) => {
    const chosen = shape && resolveSchema(shape, input)
    return i === path.length - 1 ? chosen : (chosen?.item ?? chosen?.entries?.[String(key)])
  }, schema)
  const entries = parent?.entries ?? {}
  const outer = keys.slice(0, -1)
  // A required field is usually missing because it is misspelt, so report an unknown key first if there is one.
  const unknown = Object.keys(last.input as object).find((key) => !Object.hasOwn(entries, key))
  if (issue.type === 'strict_object' && unknown !== undefined && !Array.isArray(last.input)) {
    const name = outer.findLast((key) => typeof key === 'string')
    const what = name === undefined ? naming.whole : (naming.parts?.[name] ?? `"${name}"`)
    return unknownWord(placeOf([...outer, unknown]), unknown, Object.keys(entries), `a field of ${what}`)
  }
  if (Array.isArray(last.input)) return invalid(outer, 'an object', last.input)
  const { message, entries: inner } = entries[String(last.key)] ?? {}
  const expected = typeof message === 'string' ? message : inner === undefined ? 'a value' : 'an object'
  return invalid(keys, expected, undefined)
}

/** Returns the concrete schema for a value: unwraps `optional`, and selects the matching case of a tagged union. */
function resolveSchema(shape: SchemaShape, value: unknown): SchemaShape | undefined {
  const { wrapped, key, options } = shape
  if (wrapped !== undefined) return resolveSchema(wrapped, value)
  if (typeof key !== 'string' || options === undefined) return shape
  return options.find(({ entries }) => entries?.[key].literal === (value as Record<string, unknown>)[key])
}
