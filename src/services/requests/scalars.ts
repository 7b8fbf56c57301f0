/** Lists numbers and texts for a field, the most plausible first. `Values` takes one that fits the schema. */
import { type Arbitrary, integer, uuid } from 'fast-check'
import { DATE_FORMS, formatted, ISO_DAY, shifted } from './dates.js'
import { numberIn } from './fits.js'
import { plain, type Schema, textIn } from './operation.js'
import { matches, patternsOf, textsFor } from './patterns.js'
import { decided } from './rules.js'
import { TEXTS } from './value-rules.js'
import {
  BIRTH,
  DATE,
  EMAIL,
  END,
  MAYBE_UNIQUE,
  PHONE,
  PLENTY,
  PRESENT,
  PUBLIC_CODE,
  REQUEST_KEY,
  UNIQUE,
  YEAR,
} from './words/fields.js'

/** A field or a parameter that needs a value. */
export interface Field {
  readonly name: string
  /** The name of the object that contains it. */
  readonly parent: string
  readonly schema: Schema
  readonly example: unknown
  readonly isRequired: boolean
}

/** The source of random parts. */
interface Draws {
  /** The time of the simulation, ms. */
  readonly now: number
  draw<T>(arbitrary: Arbitrary<T>): T
  word(): string
}

const LONGEST = 20_000
const ISO_DATE = /^\d{4}-\d\d-\d\d/

/** Texts for the formats that `TEXTS` does not know by their names. `WORD` and `DIGITS` stand for random parts, and `TURN` for a number from 1. */
const FORMATS = new Map(
  Object.entries({
    'email idn-email': 'WORD@example.com',
    'uri url iri uri-reference iri-reference uri-template': 'https://example.com/WORD.png',
    time: '12:00:00Z',
    'json-pointer': '/WORD',
    'relative-json-pointer': '0/WORD',
    'int32 int64 uint64 decimal': 'TURN',
  }).flatMap(([formats, text]) => formats.split(' ').map((format) => [format, text] as const)),
)

/** @param isScarce - whether two requests should compete for it */
export function* numbersFor({ name, schema, example }: Field, isScarce: boolean): Generator<unknown> {
  const written = typeof example === 'string' && example.trim() !== '' ? Number(example) : example
  if (typeof written === 'number' && written !== 0 && !Number.isNaN(written) && !isScarce) yield written
  const bounds = (...all: unknown[]): number[] => all.flatMap((one) => numberIn(one) ?? [])
  const least = Math.max(...bounds(schema.minimum, schema.exclusiveMinimum))
  const most = Math.min(...bounds(schema.maximum, schema.exclusiveMaximum))
  const wish = YEAR.isIn(name) ? 2020 : !isScarce && PLENTY.isIn(name) ? 20 : 1
  const usual = Math.min(most, Math.max(least, wish))
  const step = Math.max(0, numberIn(schema.multipleOf) ?? 0)
  for (const size of step > 0 ? [step] : [1, (most - least) / 2, (most - least) / 64]) {
    const first = Math.ceil(usual / size)
    // Validators divide without rounding, so not every product of a decimal step is its multiple.
    for (const sign of [1, -1])
      for (let i = 0; i < 110; i++) yield Number(((first + sign * i) * size).toPrecision(15))
  }
  yield usual
}

/** The facts that decide the texts of a field. */
export interface Occasion {
  /** Whether an example of a name or a title must be changed. */
  readonly isFresh: boolean
  /** A number from 0. Each gives another date or address. */
  readonly turn: number
}

export function* textsOf(field: Field, { isFresh, turn }: Occasion, values: Draws): Generator<unknown> {
  const { name, schema, example } = field
  const format = textIn(schema.format)
  const isDate = !FORMATS.has(format) && (ISO_DATE.test(textIn(example)) || DATE.test(name))
  if (format.startsWith('date') || isDate)
    yield* matching(schema, datesOf(field, shifted(values.now, turn, 'd')))
  const isEmail = format === 'email' || EMAIL.ends(name)
  const isVaried = isFresh && MAYBE_UNIQUE.ends(name) && (PHONE.isIn(name) || !PUBLIC_CODE.isIn(name))
  const isOnce = isEmail || isVaried || UNIQUE.is(name) || REQUEST_KEY.isIn(name)
  if (!isOnce) yield* examplesOf(field)
  yield* newTexts(field, { isEmail, isVaried, turn }, values)
}

/** A text for which a pattern cannot be tested is less likely to have it than one that is made from it. */
const matching = (schema: Schema, texts: readonly string[]): string[] =>
  texts.filter((text) => patternsOf(schema).every((pattern) => matches(pattern, text) === true))

const examplesOf = ({ example }: Field): unknown[] =>
  example === undefined ? [] : [example, textIn(example) || example]

/** Dates of examples have usually passed, so they are replaced. */
function datesOf({ name, schema, example }: Field, now: number): string[] {
  const days = BIRTH.isIn(name) ? -10_000 : END.isIn(name) ? 30 : PRESENT.isIn(name) ? 0 : 1
  const isDay = schema.format === 'date' || ISO_DATE.exec(textIn(example))?.[0] === textIn(example)
  return [...(isDay ? [ISO_DAY] : []), ...DATE_FORMS].map((form) => formatted(shifted(now, days, 'd'), form))
}

interface Wish {
  readonly isEmail: boolean
  readonly isVaried: boolean
  readonly turn: number
}

function* newTexts(field: Field, wish: Wish, values: Draws): Generator<unknown> {
  const { schema } = field
  const word = values.word()
  const digits = String(values.draw(integer({ min: 1000, max: 9999 })))
  const filled = (text: string): string =>
    text
      .replace('WORD', word)
      .replace('DIGITS', digits)
      .replace('TURN', String(wish.turn + 1))
  const least = Math.min(LONGEST, numberIn(schema.minLength) ?? 0)
  const most = numberIn(schema.maxLength) ?? LONGEST
  const patterns = patternsOf(schema)
  const usual = usualTexts(field, wish, values).map(filled)
  const sized = usual.flatMap((text) => [
    text.includes('://') ? text.padEnd(least, word) : text.padStart(least, word),
    ...(text.includes('@example') ? [`${word.slice(0, Math.max(1, most - 5))}@e.co`] : []),
    text.slice(0, most),
  ])
  yield* matching(schema, sized)
  const seed = values.draw(integer())
  for (const pattern of patterns) yield* textsFor(pattern, seed, least, most)
  yield* examplesOf(field)
  // A pattern without anchors describes only a part of the text.
  for (const part of patterns.flatMap((pattern) => [...textsFor(pattern, seed, 0, most)].slice(0, 20)))
    yield* around(part, usual[0], word, least, most)
  yield* sized
}

/** Returns texts that contain a part, and have a length within these limits if possible. */
function around(part: string, usual: string, word: string, least: number, most: number): string[] {
  const filler = (...others: string[]): string => {
    const taken = others.join('').length
    return word.padEnd(least - taken, word).slice(0, Math.max(0, most - taken))
  }
  const domains = ['example.com', 'e.co'].map((host) => (part.includes('@') ? host : `@${host}`))
  return [
    ...[filler(part) + part, part + filler(part), part + usual.slice(part.length), usual + part],
    ...domains.map((end) => filler(part, end) + part + end),
    ...domains.map((end) => part.replace(/^[^@]*/, (name) => name.charAt(0)) + end),
  ]
}

function usualTexts({ name, schema, example }: Field, { isEmail, isVaried }: Wish, values: Draws): string[] {
  const format = textIn(schema.format)
  const isUuid = format === 'uuid' || plain(name).includes('uuid') || REQUEST_KEY.isIn(name)
  return [
    ...(isEmail ? ['WORD@example.com'] : []),
    ...(typeof example === 'string' && isVaried ? [varied(example, values)] : []),
    ...(isUuid ? [values.draw(uuid({ version: 4 }))] : []),
    FORMATS.get(format) ?? decided(TEXTS, format) ?? decided(TEXTS, name) ?? 'WORD',
    ...(format === 'time' ? ['12:00:00', '12:00'] : []),
    'WORD',
  ]
}

/** Returns another text of the same form. */
function varied(example: string, values: Draws): string {
  if (/\d{4}$/.test(example)) return `${example.slice(0, -4)}DIGITS`
  const end = values.word().slice(0, 4)
  return example + (example === example.toUpperCase() ? end.toUpperCase() : end)
}
