import { type Fields, fieldsOf, isScalar, itemsOf, type Schema, textIn } from './operation.js'
import { decided, type Decision, when } from './rules.js'
import type { HttpAnswer } from './source.js'
import {
  ABOVE,
  ALLOWED,
  ERROR_KEY,
  ERROR_MAP,
  FORBIDDEN,
  LEAST,
  LENGTH,
  MOST,
  QUOTED_PATTERN,
} from './words/answers.js'

/** A validation error about one field. */
export interface Complaint {
  /** The names from the body down to the field. */
  readonly path: readonly string[]
  readonly text: string
}

/** Matches the place between two complaints in one text. */
const BETWEEN_SENTENCES = /[,.;] (?=["`]|body\/|[\w.]+:? (?:is|must|should|Path) )|\n/

const naming = (name: string, example: string, pattern: RegExp): Decision<string, string> => ({
  name,
  reason: `It writes: ${example}`,
  decide: (sentence) => pattern.exec(sentence)?.[1],
})

/** Finds the field that a sentence is about. */
export const NAMINGS = [
  naming('Ajv', "must have required property 'a'", /required property '([\w.]+)'/),
  naming('whitelist of class-validator', 'property a should not exist', /property ([\w.]+) should not exist/),
  naming('strict object of zod', "Unrecognized key: 'a'", /[Uu]nrecognized keys?[^'"]*['"](\w+)/),
  naming(
    'Joi or mongoose',
    '"a" is required',
    /["`']([\w.[\]]+)["`'] (?:is|must|should|length|contains|with|fails|cannot)/,
  ),
  naming(
    'class-validator',
    'a must be a string',
    /^(?:each value in )?([\w./[\]]+):? (?:is(?! not (?:a function|defined|iterable))|must|should|can't|cannot|has|required|Required|Invalid|Expected)/,
  ),
  naming(
    'own check',
    'Missing field: a',
    /[Mm]issing (?:required )?(?:field|parameter|property):? ['"`]?(\w+)/,
  ),
]

/** The name of a field, and what is said about it. */
type Said = readonly [name: string, text: string]

/** Returns the complaints in an answer that refuses a request. */
export function complaintsIn({ json, text }: HttpAnswer): Complaint[] {
  const found: Complaint[] = []
  const add = ([name, sentence]: Said): void => {
    const path = name.split(/[./[\]]/).filter((part, i) => !/^\d*$/.test(part) && (i > 0 || part !== 'body'))
    if (path.length > 0) found.push({ path, text: sentence })
  }
  const walk = (value: unknown, keys: readonly string[]): void => {
    if (keys.length > 5 || found.length > 50 || keys.at(-1)?.startsWith('stack')) return
    if (typeof value === 'string') return saidInText(value, keys).forEach(add)
    if (Array.isArray(value)) return value.slice(0, 50).forEach((item) => walk(item, keys))
    const said = keys.length > 0 ? saidInObject(fieldsOf(value)) : undefined
    if (said !== undefined) return add(said)
    for (const [key, one] of Object.entries(fieldsOf(value))) walk(one, [...keys, key])
  }
  walk(json ?? text, [])
  return found
}

function saidInText(text: string, keys: readonly string[]): Said[] {
  const [key, parent] = keys.toReversed()
  const isField =
    keys.length > 1 &&
    (!ERROR_KEY.is(key) || (ERROR_MAP.isIn(parent) && !['message', 'msg', 'body'].includes(key)))
  if (isField) return [[key, text]]
  return text
    .slice(0, 3000)
    .split(BETWEEN_SENTENCES)
    .map((sentence) => [decided(NAMINGS, sentence) ?? '', sentence])
}

/** The keys under which class-validator, express-validator, Ajv, FastAPI, zod and RFC 9457 name a field. */
const NAME_KEYS = ['property', 'field', 'param', 'instancePath', 'loc', 'path', 'pointer']

function saidInObject(error: Fields): Said | undefined {
  // RFC 7807 lists invalid parameters with a name and a reason. Other objects have the name of an error.
  const all = 'reason' in error ? [...NAME_KEYS, 'name'] : NAME_KEYS
  // The path of an error of GraphQL is that of its result, and other errors have that of their URL.
  const isPlace = 'locations' in error || 'extensions' in error || textIn(error.path).startsWith('/')
  const keys = all.filter((key) => key !== 'path' || !isPlace)
  const named = keys.map((key) => error[key]).find((one) => one !== undefined && one !== null)
  const name = [named].flat().filter(isScalar).join('.').replace(/^#/, '')
  const said = [
    error.msg,
    error.message,
    error.reason,
    error.detail,
    ...Object.values(fieldsOf(error.constraints)),
  ]
    .map(textIn)
    .join(' ')
    .trim()
  // For a missing field, Ajv names the object that lacks it.
  if (name === '' || said === '' || said.includes('required property')) return undefined
  const options = itemsOf(error.options ?? error.values).map(textIn)
  if (options.length > 0) return [name, `one of [${options.join(', ')}]`]
  return [name, `${said} ${error.expected === undefined ? '' : `expected ${textIn(error.expected)}`}`]
}

const demand = (what: string, pattern: RegExp, schema: Schema): Decision<string, Schema> => ({
  name: `demand for ${what}`,
  reason: 'The document lacks the type or the format that the validator checks.',
  decide: (text) => when(pattern.test(text), schema),
})

const typeDemand = (type: string, words = type): Decision<string, Schema> =>
  demand(type, new RegExp(`(be|expected)( an?)? ${words}`, 'i'), { type })

/** Finds the type that a complaint asks for. */
export const DEMANDS = [
  demand('email', /(an?|valid|format|invalid) "?e-?mail/i, { type: 'string', format: 'email' }),
  demand('UUID', /\b[ug]uid\b/i, { type: 'string', format: 'uuid' }),
  demand('URL', /\bur[il]\b/i, { type: 'string', format: 'uri' }),
  demand('date', /\bdate|iso ?8601/i, { type: 'string', format: 'date-time' }),
  typeDemand('array'),
  typeDemand('object'),
  typeDemand('boolean'),
  typeDemand('integer', '(positive )?(number|integer|numeric)(?! string)'),
  typeDemand('string'),
]

/** Returns the keywords that a complaint asks for, or null if the field must not be sent. */
export function correctionFor({ text }: Complaint): Schema | null {
  if (FORBIDDEN.test(text)) return null
  const list = ALLOWED.exec(text)?.[1]
  if (list !== undefined)
    return { enum: list.split(/ *[,|] */).map((one) => one.replace(/^['"]|['".]+$/g, '')) }
  const pattern = QUOTED_PATTERN.exec(text)?.[1]
  return { ...decided(DEMANDS, text), ...limitsIn(text), ...(pattern !== undefined && { pattern }) }
}

function limitsIn(text: string): Schema {
  const [least, most] = [LEAST, MOST].map((pattern) => Number(pattern.exec(text)?.[1]))
  const isLength = LENGTH.isIn(text)
  // "Not greater than 5" also matches as a lower limit.
  const hasLeast = !Number.isNaN(least) && least !== most
  return {
    ...(hasLeast && (isLength ? { minLength: least } : { minimum: least + Number(ABOVE.test(text)) })),
    ...(!Number.isNaN(most) && (isLength ? { maxLength: most } : { maximum: most })),
  }
}
