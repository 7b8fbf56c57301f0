import { type Arbitrary, integer, noBias, sample, stringMatching, uuid } from 'fast-check'
import { type Fields, fieldsOf, isRecord, itemsOf, plain, type Schema, textIn } from './operation.js'

/** Stands for an uploaded file. */
export const FILE = Object.freeze({ file: 'image.png' })

export const USUAL_PASSWORD = 'Seedbed1@Pas'
/** Matches the plain names of supplies and demands. They are 1, so that two requests compete for the last piece. */
export const SCARCE =
  /^(initial|available|total|max|in|countin|quantityin|numberof)?(stock|inventory|capacity|quantity|qty|seats|tickets|slots|spots|copies|attendees|participants|uses|redemptions|usagelimit)(quantity|count|available)?$/
const DAY = 86_400_000
/** The limits for one value: the levels of optional fields, the levels of all fields, and the number of parts. */
const [DEEPEST_OPTIONAL, DEEPEST, MOST_PARTS] = [3, 8, 500]
const LONGEST = 2000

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
  if (!isRecord(given) || seen.has(given) || seen.size > 100) return {}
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
    const { name, isRequired } = given
    const correction = choices.corrections.get(plain(name))
    const stated = flattened(given.schema)
    if (correction === null || (stated.readOnly === true && correction === undefined)) return undefined
    const isItem = given.parent === name && name !== ''
    const schema: Schema = {
      ...stated,
      ...correction,
      ...(isItem && correction?.type === 'array' && { type: stated.type }),
    }
    const written = given.example ?? schema.example ?? itemsOf(schema.examples)[0] ?? schema.default
    const isIgnored = correction !== undefined || (choices.isMinimal && schema.type !== undefined)
    // Generators of documents write these in place of an example.
    const isBlank = typeof written === 'string' && /^(string|any|<[\w-]+>|)$/.test(written)
    const example = isIgnored || isBlank ? undefined : (written ?? undefined)
    const field = { ...given, schema, example }
    // An id of several types is often declared as an object.
    const isOpaque =
      schema.type === 'object' &&
      schema.properties === undefined &&
      !isRecord(example) &&
      /(^i|_i|I)d$/.test(name)
    const type = isOpaque ? 'any' : (schema.type ?? typeOf(schema, isBlank ? textIn(written) : written, name))
    const shape = schema.properties === undefined ? undefined : Object.values(fieldsOf(schema.properties))[0]
    const isDeep = above.length > DEEPEST_OPTIONAL || (isRecord(shape) && above.includes(shape))
    if (++this.parts > MOST_PARTS || above.length > DEEPEST || (isDeep && !isRequired)) return undefined
    if (type === 'array') {
      const examples = itemsOf(example).slice(0, 5)
      const length = Math.min(50, Math.max(examples.length, numberIn(schema.minItems) ?? 1, 1))
      const isOptional = numberIn(schema.minItems) === undefined && above.length > 1
      const item = {
        name,
        parent: name,
        schema: fieldsOf(schema.items),
        isRequired: isRequired && !isOptional,
      }
      const known = choices.known(field)
      if (known === null) return undefined
      return Array.from({ length }, (_, i) =>
        this.make({ ...item, example: examples[i] }, choices, [...above, undefined]),
      ).filter((one, i, all) => one !== undefined && all.indexOf(one) === i)
    }
    if (type === 'object') return this.object(field, choices, [...above, shape])
    if (type === 'file' || /^binary$/.test(textIn(schema.format)) || 'contentMediaType' in schema) return FILE
    const known = choices.known({ ...field, schema: { ...schema, type } })
    if (known !== undefined) return known ?? undefined
    if (schema.const !== undefined) return schema.const
    const allowed = itemsOf(schema.enum).filter((one) => one !== null)
    // An administrator reaches more routes.
    const admin =
      /role/i.test(name) && !choices.isMinimal
        ? allowed.find((one) => /^admin/i.test(textIn(one)))
        : undefined
    const next = choices.isUpdate && !choices.isMinimal && /stat(e|us)$/i.test(name) ? allowed[1] : undefined
    if (allowed.length > 0) return admin ?? (allowed.includes(example) ? example : (next ?? allowed[0]))
    if (type === 'boolean')
      return example ?? !/delet|archiv|block|disabl|complet|done|private|draft/i.test(name)
    if (type === 'integer' || type === 'number')
      return numberFor(field, SCARCE.test(plain(name)) && !choices.isUpdate)
    return this.text(field, choices.isFresh || (choices.isUpdate === true && /^(name|title)$/.test(name)))
  }

  private object({ name, schema, example, isRequired }: Field, choices: Choices, above: unknown[]): unknown {
    const properties = fieldsOf(schema.properties)
    const required = itemsOf(schema.required).map(textIn)
    const examples = fieldsOf(example)
    const names = new Set([...required, ...Object.keys(properties), ...Object.keys(examples)])
    const entries = [...names].flatMap((key) => {
      const isNeeded =
        required.includes(key) ||
        fieldsOf(properties[key]).required === true ||
        choices.corrections.has(plain(key))
      const isLink = /(^_?i|_i|I)ds?$/.test(key)
      const isExtra =
        choices.isMinimal && choices.isUpdate && (isLink || 'properties' in flattened(properties[key]))
      // A threshold, such as the least value of an order, only makes later requests fail.
      const isLeftOut =
        /^min(imum)?[A-Z_]/.test(key) ||
        isExtra ||
        (choices.isMinimal ? required.length > 0 : isRecord(example) && !(key in examples))
      if (!isNeeded && isLeftOut && !/binary/.test(JSON.stringify(flattened(properties[key]).format ?? '')))
        return []
      const own = { name: key, parent: name, schema: fieldsOf(properties[key]), example: examples[key] }
      // Where a schema requires nothing, its author has often not said what is required.
      const isLikely = isNeeded || (required.length === 0 && above.length === 1 && key in examples)
      const value = this.make({ ...own, isRequired: isLikely && (isRequired || !isLink) }, choices, above)
      return value === undefined ? [] : [[key, value] as const]
    })
    return entries.length === 0 && !isRequired ? undefined : Object.fromEntries(entries)
  }

  private text({ name, schema, example }: Field, isFresh: boolean): unknown {
    const format = textIn(schema.format)
    const key = plain(name)
    const isDate = /^date/.test(format) || /^\d{4}-\d\d-\d\d/.test(textIn(example)) || DATE.test(name)
    if (isDate) return this.date(name, format === 'date' || /^\d{4}-\d\d-\d\d$/.test(textIn(example)))
    const isEmail = format === 'email' || /email(address)?$/.test(key)
    const isUnique = isEmail || /^(username|login|handle|nickname|slug)$/.test(key)
    const isVaried =
      isFresh &&
      !/country|currency|lang|zip|post|pin|area/.test(key) &&
      /(name|title|code|sku|key|label|isbn|phone|mobile|number|reference)$/.test(key)
    if (example !== undefined && !isUnique && !isVaried) return example
    const word = this.word()
    const [least, most] = [
      Math.min(LONGEST, numberIn(schema.minLength) ?? 0),
      numberIn(schema.maxLength) ?? LONGEST,
    ]
    const digits = String(this.draw(integer({ min: 1000, max: 9999 })))
    const usual = isEmail
      ? `${word}@example.com`
      : typeof example === 'string' && isVaried
        ? varied(example, word, digits)
        : format === 'uuid' || /uuid|idempotency|requestid/.test(key)
          ? this.draw(uuid({ version: 4 }))
          : (USUAL.find(([pattern]) => pattern.test(format) || pattern.test(key))?.[1] ?? word)
              .replace('WORD', word)
              .replace('DIGITS', digits)
    const fitted = usual.padStart(least, word).slice(0, most)
    return schema.pattern === undefined
      ? fitted
      : this.matching(textIn(schema.pattern), fitted, example, least, most)
  }

  private matching(source: string, usual: string, example: unknown, least: number, most: number): unknown {
    const counts = [...source.matchAll(/\{(\d+)/g)].reduce((all, [, n]) => all * Math.max(1, Number(n)), 1)
    try {
      // Some generators write the slashes of a JavaScript literal.
      const pattern = new RegExp(source.replace(/^\/(.*)\/[a-z]*$/, '$1'))
      const repeatsRepeats = /[+*}]\)+[+*{]/.test(source)
      if (usual.length <= (repeatsRepeats ? 22 : 100) && pattern.test(usual)) return usual
      if (counts > 1e5 || source.length > 500) return example ?? usual
      const arbitrary = stringMatching(new RegExp(`^(?:${pattern.source.replace(/^\^|(?<!\\)\$$/g, '')})$`))
      const drawn = sample(noBias(arbitrary), { seed: ++this.seed, numRuns: 20 })
      return drawn.find(({ length }) => length >= Math.max(1, least) && length <= most) ?? example ?? drawn[0]
    } catch {
      // fast-check does not support lookaheads.
      return example ?? usual
    }
  }

  /** Dates of examples have usually passed, so they are replaced. */
  private date(name: string, isDay: boolean): string {
    const isEnd = /end|expir|until|^to|out|due|deadline|return/i.test(name)
    const days = /birth|dob/i.test(name)
      ? -10_000
      : isEnd
        ? 30
        : /creat|updat|publish|valid/i.test(name)
          ? 0
          : 1
    return new Date(this.now + days * DAY).toISOString().slice(0, isDay ? 10 : undefined)
  }
}

let words: Arbitrary<string> | undefined

const DATE = /(^d|_d|D)ate(time|Time)?$|[a-z](At|_at)$|^(dob|birthday|deadline)$|^date[A-Z_]/

/** Values for formats and plain names. */
const USUAL: readonly (readonly [RegExp, string])[] = [
  [/password|^pass(wd)?$|^pwd$/, USUAL_PASSWORD],
  [/^ur[il]|ur[il]$|website|link$|^(image|avatar|photo|picture)$/, 'https://example.com/WORD.png'],
  [/phone|mobile/, '+1415555DIGITS'],
  [/^ipv4$|^ip(address)?$/, '192.0.2.1'],
  [/^ipv6$/, '2001:db8::1'],
  [/^hostname$|domain$/, 'WORD.example.com'],
  [/timezone/, 'UTC'],
  [/time$/, '12:00:00'],
  [/^duration$/, 'PT1H'],
  [/^byte$/, 'c2VlZGJlZA=='],
  [/currency/, 'USD'],
  [/^country(code)?$/, 'US'],
  [/^(locale|lang|language)$/, 'en'],
  [/zip|postal|postcode|pincode/, '1DIGITS'],
  [/colou?r$/, '#336699'],
  [/price|amount|quantity/, '1'],
  [/description|content|^(body|text|message|comment|bio)$/, 'Some words about WORD for a test'],
]

/** Returns another text of the same form. */
function varied(example: string, word: string, digits: string): string {
  if (/\d{4}$/.test(example)) return example.slice(0, -4) + digits
  const end = word.slice(0, 4)
  return example + (example === example.toUpperCase() ? end.toUpperCase() : end)
}

const numberIn = (value: unknown): number | undefined => (typeof value === 'number' ? value : undefined)

function typeOf(schema: Fields, example: unknown, name: string): string {
  if (schema.properties !== undefined || itemsOf(schema.required).length > 0 || isRecord(example))
    return 'object'
  if (schema.items !== undefined || Array.isArray(example)) return 'array'
  if (example === undefined || example === null || example === 'any') {
    if (name === '') return 'object'
    if (/^(is|has)[A-Z_]|^(completed|done|active|published)$/.test(name)) return 'boolean'
    return /(price|amount|quantity|stock|rating|capacity|^age|^qty)$/i.test(name) ? 'number' : 'string'
  }
  const stated = /^<(integer|number|boolean)>$/.exec(textIn(example))?.[1]
  return stated ?? (typeof example === 'number' || typeof example === 'boolean' ? typeof example : 'string')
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
  const isLarge =
    !isScarce && /stock|balance|capacity|price|total|limit|max|seats|available|^age$/i.test(name)
  const usual = Math.min(most, Math.max(least, /year/i.test(name) ? 2020 : isLarge ? 20 : 1))
  const step = numberIn(schema.multipleOf)
  return step === undefined || step <= 0 ? usual : Math.ceil(usual / step) * step
}
