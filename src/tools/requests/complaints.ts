import { fieldsOf, isRecord, isScalar, itemsOf, plain, type Schema, textIn } from './operation.js'
import type { HttpAnswer } from './source.js'

/** A validation error about one field. */
export interface Complaint {
  /** The names from the body down to the field. */
  readonly path: readonly string[]
  readonly text: string
}

const GENERAL =
  /^(message|msg|error|errors|detail|details|code|status|statuscode|type|title|stack|name|path|timestamp|data|body|suberrors|correlationid|success|reason|description|issues|formerrors)$/
/** The forms in which Joi, Ajv, class-validator, mongoose and zod name a field in a sentence. */
const NAMING = [
  /required property '([\w.]+)'/,
  /property ([\w.]+) should not exist/,
  /[Uu]nrecognized keys?[^'"]*['"](\w+)/,
  /["`']([\w.[\]]+)["`'] (?:is|must|should|length|contains|with|fails|cannot)/,
  /^(?:each value in )?([\w./[\]]+):? (?:is|must|should|can't|cannot|has|required|Required|Invalid|Expected)/,
  /[Mm]issing (?:required )?(?:field|parameter|property):? ['"`]?(\w+)/,
]

/** Returns the complaints in an answer that refuses a request. */
export function complaintsIn({ json, text }: HttpAnswer): Complaint[] {
  const found: Complaint[] = []
  const add = (name: string, sentence: string): void => {
    const path = name.split(/[./[\]]/).filter((part, i) => !/^\d*$/.test(part) && (i > 0 || part !== 'body'))
    if (path.length > 0) found.push({ path, text: sentence })
  }
  const walk = (value: unknown, keys: readonly string[]): void => {
    if (keys.length > 5 || found.length > 50 || keys.at(-1) === 'stack') return
    if (typeof value === 'string') {
      const key = keys.at(-1) ?? 'message'
      const isField =
        keys.length > 1 &&
        /error|detail|message|field/i.test(keys.at(-2)!) &&
        !/^(message|msg|body|stack)$/.test(key)
      if (isField || (keys.length > 1 && !GENERAL.test(plain(key)))) return add(key, value)
      for (const sentence of value
        .slice(0, 3000)
        .split(/[,.;] (?=["`]|body\/|[\w.]+:? (?:is|must|should|Path) )|\n/)) {
        const name = NAMING.map((pattern) => pattern.exec(sentence)?.[1]).find(Boolean)
        if (name !== undefined) add(name, sentence)
      }
    } else if (Array.isArray(value)) for (const item of value.slice(0, 50)) walk(item, keys)
    else if (isRecord(value)) {
      const named =
        value.property ?? value.field ?? value.param ?? value.instancePath ?? value.loc ?? value.path
      const name = [named].flat().filter(isScalar).join('.')
      const said = [value.msg, value.message, ...Object.values(fieldsOf(value.constraints))]
        .map(textIn)
        .join(' ')
        .trim()
      const options = itemsOf(value.options ?? value.values).map(textIn)
      if (keys.length > 0 && name !== '' && said !== '' && !/required property/.test(said))
        add(
          name,
          options.length > 0
            ? `one of [${options.join(', ')}]`
            : `${said} ${value.expected === undefined ? '' : `expected ${textIn(value.expected)}`}`,
        )
      else for (const [key, one] of Object.entries(value)) walk(one, [...keys, key])
    }
  }
  walk(json ?? text, [])
  return found
}

const FORMS: readonly (readonly [RegExp, Schema])[] = [
  [/(an?|valid|format|invalid) "?e-?mail/i, { type: 'string', format: 'email' }],
  [/\b[ug]uid\b/i, { type: 'string', format: 'uuid' }],
  [/\bur[il]\b/i, { type: 'string', format: 'uri' }],
  [/\bdate|iso ?8601/i, { type: 'string', format: 'date-time' }],
  [/(be|expected)( an?)? array/i, { type: 'array' }],
  [/(be|expected)( an?)? object/i, { type: 'object' }],
  [/(be|expected)( an?)? boolean/i, { type: 'boolean' }],
  [/(be|expected)( an?)? (positive )?(number|integer|numeric)(?! string)/i, { type: 'integer' }],
  [/(be|expected)( an?)? string/i, { type: 'string' }],
]

/** Returns the keywords that a complaint asks for, or null if the field must not be sent. */
export function correctionFor({ text }: Complaint): Schema | null {
  if (/should not exist|not allowed(?! to be)|unrecognized|unknown (field|key|prop)/i.test(text)) return null
  const list =
    /(?:one of(?: the following values)?|enum value\. Expected|allowed values):? *\[?(.+?)(?:\]|, received|$)/i.exec(
      text,
    )
  if (list !== null)
    return { enum: list[1].split(/ *[,|] */).map((one) => one.replace(/^['"]|['".]+$/g, '')) }
  const number = (pattern: RegExp): number | undefined => {
    const digits = pattern.exec(text)?.[1]
    return digits === undefined ? undefined : Number(digits)
  }
  const least = number(
    /(?:at least|longer than(?: or equal to)?|greater than(?: or equal to)?|not (?:be|have) (?:less|fewer) than|min(?:imum)?(?: of)?|between|>=?) ?(\d+)/i,
  )
  const most = number(
    /(?:at most|(?<!not be )(?:shorter|less) than(?: or equal to)?|not (?:be |have )?(?:greater than|more than|exceed)|max(?:imum)?(?: of)?|between \d+ and|<=?) ?(\d+)/i,
  )
  const isLength = /char|length|long/i.test(text)
  const isUpper = most !== undefined && most === least
  const pattern = /(?:match|pattern:?) (?:pattern )?["/](.+)["/]/.exec(text)?.[1]
  return {
    ...FORMS.find(([form]) => form.test(text))?.[1],
    ...(least !== undefined &&
      !isUpper &&
      (isLength ? { minLength: least } : { minimum: least + Number(/greater than \d|> ?\d/.test(text)) })),
    ...(most !== undefined && (isLength ? { maxLength: most } : { maximum: most })),
    ...(pattern !== undefined && { pattern }),
  }
}
