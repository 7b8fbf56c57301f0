import { type Arbitrary, integer, noBias, sample, stringMatching, uuid } from 'fast-check'
import { isObject } from '../../engine/input/index.js'
import { fieldsOf, isNumeric, itemsOf, plain, type Schema, textIn } from './operation.js'
import { decided } from './rules.js'
import { CHOICES, isLink, OMISSIONS, TEXTS } from './value-rules.js'
import {
  BIRTH,
  BLANK,
  DATE,
  EMAIL,
  END,
  FLAG,
  HIDING,
  MAYBE_UNIQUE,
  NUMERIC,
  PHONE,
  PLENTY,
  PRESENT,
  PUBLIC_CODE,
  RENAMED,
  REQUEST_KEY,
  SCARCE,
  UNIQUE,
  YEAR,
} from './words/fields.js'

/** Stands for an uploaded file. */
export const FILE = Object.freeze({ file: 'image.png' })

const DAY = 86_400_000
/** The limits for one value: the levels of optional fields, the levels of all fields, and the number of parts. */
const [DEEPEST_OPTIONAL, DEEPEST, MOST_PARTS] = [3, 8, 500]
const LONGEST = 2000

const ISO_DATE = /^\d{4}-\d\d-\d\d/
/** Postman writes the type in place of an example. */
const TYPE_AS_EXAMPLE = /^<(integer|number|boolean)>$/
/** Some generators write a pattern with the slashes of a JavaScript literal. */
const LITERAL = /^\/(.*)\/[a-z]*$/
/** Parts of a pattern. With nested repetitions, a match takes exponential time. */
const [COUNT, ANCHORS, NESTED_REPETITION] = [/\{(\d+)/g, /^\^|(?<!\\)\$$/g, /[+*}]\)+[+*{]/]

/** A field or a parameter that needs a value. */
export interface Field {
  readonly name: string
  /** The name of the object that contains it. */
  readonly parent: string
  readonly schema: Schema
  readonly example: unknown
  readonly isRequired: boolean
}

/** The choices that take precedence over a schema. */
export interface Choices {
  /** Returns the value of a field, null to omit it, or undefined to generate it. */
  known(field: Field): unknown
  /** Keywords that replace those of the fields with these plain names, or null to omit a field. */
  readonly corrections: ReadonlyMap<string, Schema | null>
  /** Whether optional fields and examples are left out. */
  readonly isMinimal: boolean
  /** Whether examples of names and titles are made unique. */
  readonly isFresh: boolean
  /** Whether the values should differ from those with which the thing was created. */
  readonly isUpdate?: boolean
}

/** Returns a schema without `allOf`, `oneOf` and `anyOf`. Of alternatives, it takes the first that is not null. */
export function flattened(given: unknown, seen = new Set<unknown>()): Schema {
  if (!isObject(given) || seen.has(given) || seen.size > 100) return {}
  seen.add(given)
  const { allOf, oneOf, anyOf, ...own } = given
  const chosen = itemsOf(oneOf ?? anyOf).find((one) => fieldsOf(one).type !== 'null')
  const parts = [...[...itemsOf(allOf), chosen].map((one) => flattened(one, seen)), own]
  const all: Record<string, unknown> = Object.fromEntries(parts.flatMap((part) => Object.entries(part)))
  const properties = parts.flatMap((part) => Object.entries(fieldsOf(part.properties)))
  if (properties.length > 0) all.properties = Object.fromEntries(properties)
  all.required = parts.flatMap((part) => itemsOf(part.required))
  if (Array.isArray(all.type)) all.type = itemsOf(all.type).find((type) => type !== 'null')
  return all
}

/** Generates plausible values for schemas. The same calls give the same values. */
export class Values {
  private seed = 0
  private parts = 0

  /** @param now - the time of the simulation, ms */
  constructor(readonly now: number) {}

  draw<T>(arbitrary: Arbitrary<T>): T {
    return sample(noBias(arbitrary), { seed: ++this.seed, numRuns: 1 })[0]
  }

  word(): string {
    return this.draw((words ??= stringMatching(/^[a-z]{8}$/)))
  }

  of(name: string, schema: Schema, choices: Choices): unknown {
    this.parts = 0
    return this.make({ name, parent: '', schema, example: undefined, isRequired: true }, choices, [])
  }

  private make(given: Field, choices: Choices, above: readonly unknown[]): unknown {
    const field = corrected(given, choices)
    if (field === undefined) return undefined
    const { schema, type } = field
    const [shape] = Object.values(fieldsOf(schema.properties))
    const isDeep = above.length > DEEPEST_OPTIONAL || (isObject(shape) && above.includes(shape))
    if (++this.parts > MOST_PARTS || above.length > DEEPEST || (isDeep && !field.isRequired)) return undefined
    if (type === 'array') return this.array(field, choices, above)
    if (type === 'object') return this.object(field, choices, [...above, shape])
    if (type === 'file' || schema.format === 'binary' || 'contentMediaType' in schema) return FILE
    return this.scalar({ ...field, schema: { ...schema, type } }, choices)
  }

  private scalar(field: Field, choices: Choices): unknown {
    const { name, schema, example } = field
    const known = choices.known(field)
    if (known !== undefined) return known ?? undefined
    if (schema.const !== undefined) return schema.const
    const allowed = itemsOf(schema.enum).filter((one) => one !== null)
    if (allowed.length > 0) return decided(CHOICES, { ...choices, ...field, allowed }) ?? allowed[0]
    if (schema.type === 'boolean') return example ?? !HIDING.isIn(name)
    if (isNumeric(schema)) return numberFor(field, SCARCE.test(plain(name)) && !choices.isUpdate)
    return this.text(field, choices.isFresh || (choices.isUpdate === true && RENAMED.is(name)))
  }

  private array(field: Field, choices: Choices, above: readonly unknown[]): unknown {
    const { name, schema, example, isRequired } = field
    const examples = itemsOf(example).slice(0, 5)
    const length = Math.min(50, Math.max(examples.length, numberIn(schema.minItems) ?? 1, 1))
    const isOptional = numberIn(schema.minItems) === undefined && above.length > 1
    const item = { name, parent: name, schema: fieldsOf(schema.items), isRequired: isRequired && !isOptional }
    if (choices.known(field) === null) return undefined
    return Array.from({ length }, (_, i) =>
      this.make({ ...item, example: examples[i] }, choices, [...above, undefined]),
    ).filter((one, i, all) => one !== undefined && all.indexOf(one) === i)
  }

  private object({ name, schema, example, isRequired }: Field, choices: Choices, above: unknown[]): unknown {
    const properties = fieldsOf(schema.properties)
    const required = itemsOf(schema.required).map(textIn)
    const examples = fieldsOf(example)
    const names = new Set([...required, ...Object.keys(properties), ...Object.keys(examples)])
    const entries = [...names].flatMap((key) => {
      const own = { name: key, parent: name, schema: fieldsOf(properties[key]), example: examples[key] }
      const isNeeded =
        required.includes(key) || own.schema.required === true || choices.corrections.has(plain(key))
      const optional = { ...choices, name: key, schema: flattened(own.schema), required, example }
      if (!isNeeded && decided(OMISSIONS, optional) === true) return []
      // Where a schema requires nothing, its author has often not said what is required.
      const isLikely = isNeeded || (required.length === 0 && above.length === 1 && key in examples)
      const value = this.make(
        { ...own, isRequired: isLikely && (isRequired || !isLink(key)) },
        choices,
        above,
      )
      return value === undefined ? [] : [[key, value] as const]
    })
    return entries.length === 0 && !isRequired ? undefined : Object.fromEntries(entries)
  }

  private text(field: Field, isFresh: boolean): unknown {
    const { name, schema, example } = field
    const format = textIn(schema.format)
    if (format.startsWith('date') || ISO_DATE.test(textIn(example)) || DATE.test(name))
      return this.date(field)
    const isEmail = format === 'email' || EMAIL.ends(name)
    const isVaried = isFresh && MAYBE_UNIQUE.ends(name) && (PHONE.isIn(name) || !PUBLIC_CODE.isIn(name))
    if (example !== undefined && !isEmail && !UNIQUE.is(name) && !isVaried) return example
    return this.newText(field, isEmail, isVaried)
  }

  private newText({ name, schema, example }: Field, isEmail: boolean, isVaried: boolean): unknown {
    const word = this.word()
    const digits = String(this.draw(integer({ min: 1000, max: 9999 })))
    const usual = (): string => {
      if (isEmail) return `${word}@example.com`
      if (typeof example === 'string' && isVaried) return varied(example, word, digits)
      if (schema.format === 'uuid' || plain(name).includes('uuid') || REQUEST_KEY.isIn(name))
        return this.draw(uuid({ version: 4 }))
      const text = decided(TEXTS, [textIn(schema.format), name]) ?? 'WORD'
      return text.replace('WORD', word).replace('DIGITS', digits)
    }
    const least = Math.min(LONGEST, numberIn(schema.minLength) ?? 0)
    const most = numberIn(schema.maxLength) ?? LONGEST
    const fitted = usual().padStart(least, word).slice(0, most)
    return schema.pattern === undefined
      ? fitted
      : this.matching(textIn(schema.pattern), fitted, example, least, most)
  }

  private matching(source: string, usual: string, example: unknown, least: number, most: number): unknown {
    const counts = [...source.matchAll(COUNT)].reduce((all, [, n]) => all * Math.max(1, Number(n)), 1)
    try {
      const pattern = new RegExp(source.replace(LITERAL, '$1'))
      const repeatsRepeats = NESTED_REPETITION.test(source)
      if (usual.length <= (repeatsRepeats ? 22 : 100) && pattern.test(usual)) return usual
      if (counts > 1e5 || source.length > 500) return example ?? usual
      const arbitrary = stringMatching(new RegExp(`^(?:${pattern.source.replace(ANCHORS, '')})$`))
      const drawn = sample(noBias(arbitrary), { seed: ++this.seed, numRuns: 20 })
      return drawn.find(({ length }) => length >= Math.max(1, least) && length <= most) ?? example ?? drawn[0]
    } catch {
      // fast-check does not support lookaheads.
      return example ?? usual
    }
  }

  /** Dates of examples have usually passed, so they are replaced. */
  private date({ name, schema, example }: Field): string {
    const isDay = schema.format === 'date' || ISO_DATE.exec(textIn(example))?.[0] === textIn(example)
    const days = BIRTH.isIn(name) ? -10_000 : END.isIn(name) ? 30 : PRESENT.isIn(name) ? 0 : 1
    return new Date(this.now + days * DAY).toISOString().slice(0, isDay ? 10 : undefined)
  }
}

let words: Arbitrary<string> | undefined

/** Returns a field with the corrections of the service, its example and its type; undefined if it is not sent. */
function corrected(given: Field, choices: Choices): (Field & { readonly type: unknown }) | undefined {
  const { name, parent } = given
  const correction = choices.corrections.get(plain(name))
  const stated = flattened(given.schema)
  if (correction === null || (stated.readOnly === true && correction === undefined)) return undefined
  // An item has the name of its list, but not its type.
  const keepsType = parent === name && name !== '' && correction?.type === 'array'
  const schema: Schema = { ...stated, ...correction, ...(keepsType && { type: stated.type }) }
  const written = exampleOf(given, schema)
  const isIgnored = correction !== undefined || (choices.isMinimal && schema.type !== undefined)
  const example = isIgnored || (typeof written === 'string' && BLANK.test(written)) ? undefined : written
  const field = { ...given, schema, example }
  return { ...field, type: typeOf(field, written) }
}

const exampleOf = ({ example }: Field, schema: Schema): unknown =>
  example ?? schema.example ?? itemsOf(schema.examples)[0] ?? schema.default ?? undefined

/** Returns another text of the same form. */
function varied(example: string, word: string, digits: string): string {
  if (/\d{4}$/.test(example)) return example.slice(0, -4) + digits
  const end = word.slice(0, 4)
  return example + (example === example.toUpperCase() ? end.toUpperCase() : end)
}

const numberIn = (value: unknown): number | undefined => (typeof value === 'number' ? value : undefined)

/** @param written - the example of the document, even if it is not sent */
function typeOf({ name, schema, example }: Field, written: unknown): unknown {
  const hasFields = schema.properties !== undefined
  // An id of several types is often declared as an object.
  if (schema.type === 'object' && !hasFields && !isObject(example) && isLink(name) && !name.endsWith('s'))
    return 'any'
  if (schema.type !== undefined) return schema.type
  if (hasFields || itemsOf(schema.required).length > 0 || isObject(written)) return 'object'
  return schema.items !== undefined || Array.isArray(written) ? 'array' : scalarTypeOf(name, written)
}

function scalarTypeOf(name: string, example: unknown): string {
  if (typeof example === 'number' || typeof example === 'boolean') return typeof example
  if (example !== undefined && example !== 'any')
    return TYPE_AS_EXAMPLE.exec(textIn(example))?.[1] ?? 'string'
  if (name === '') return 'object'
  return FLAG.test(name) ? 'boolean' : NUMERIC.ends(name) ? 'number' : 'string'
}

function numberFor({ name, schema, example }: Field, isScarce: boolean): unknown {
  if (example !== undefined && example !== 0 && !isScarce) return example
  const bound = (inclusive: unknown, exclusive: unknown, step: number): number | undefined => {
    const value = numberIn(exclusive) ?? numberIn(inclusive)
    return value === undefined || exclusive === undefined || exclusive === false ? value : value + step
  }
  const least = bound(schema.minimum, schema.exclusiveMinimum, 1) ?? -Infinity
  const most = bound(schema.maximum, schema.exclusiveMaximum, -1) ?? Infinity
  if (least > most) return (least + most) / 2
  const usual = Math.min(
    most,
    Math.max(least, YEAR.isIn(name) ? 2020 : !isScarce && PLENTY.isIn(name) ? 20 : 1),
  )
  const step = numberIn(schema.multipleOf)
  return step === undefined || step <= 0 ? usual : Math.ceil(usual / step) * step
}
