import { fail, refuse } from './errors.js'
import { regExpOf } from './patterns.js'
import { type Document, isDocument, keyOf, same, typeNamed, typeOf } from './values.js'

/** Returns whether a value meets one keyword of a schema. Most keywords accept all values of other types than their own. */
type Keyword = (value: unknown, given: any, schema: Document) => boolean

const forNumbers =
  (test: (value: number, given: number, schema: Document) => boolean): Keyword =>
  (value, given: number, schema) =>
    !NUMBERS.has(typeOf(value)) || test(Number(value), Number(given), schema)
const forTexts =
  (test: (value: string, given: any) => boolean): Keyword =>
  (value, given) =>
    typeof value !== 'string' || test(value, given)
const forArrays =
  (test: (value: readonly unknown[], given: any) => boolean): Keyword =>
  (value, given) =>
    !Array.isArray(value) || test(value, given)
const forDocuments =
  (test: (value: Document, given: any, schema: Document) => boolean): Keyword =>
  (value, given, schema) =>
    !isDocument(value) || test(value, given, schema)

const NUMBERS: ReadonlySet<string> = new Set(['int', 'long', 'double', 'decimal'])

const hasType: Keyword = (value, names: string | readonly string[]) =>
  [names].flat().some((name) => {
    const type = typeOf(value)
    if (name === 'number') return NUMBERS.has(type)
    return type === (name === 'boolean' ? 'bool' : name)
  })

const KEYWORDS: Readonly<Record<string, Keyword>> = {
  title: () => true,
  description: () => true,
  type: hasType,
  bsonType: hasType,
  enum: (value, values: readonly unknown[]) => values.some((one) => same(one, value)),
  allOf: (value, schemas: readonly Document[]) => schemas.every((one) => meets(one, value)),
  anyOf: (value, schemas: readonly Document[]) => schemas.some((one) => meets(one, value)),
  oneOf: (value, schemas: readonly Document[]) => schemas.filter((one) => meets(one, value)).length === 1,
  not: (value, schema: Document) => !meets(schema, value),
  minimum: forNumbers((value, least) => value >= least),
  maximum: forNumbers((value, most) => value <= most),
  exclusiveMinimum: forNumbers((value, isOn, { minimum }) => !isOn || value !== Number(minimum)),
  exclusiveMaximum: forNumbers((value, isOn, { maximum }) => !isOn || value !== Number(maximum)),
  multipleOf: forNumbers((value, factor) => value % factor === 0),
  minProperties: forDocuments((document, least) => Object.keys(document).length >= least),
  maxProperties: forDocuments((document, most) => Object.keys(document).length <= most),
  minLength: forTexts((text, least) => Array.from(text).length >= least),
  maxLength: forTexts((text, most) => Array.from(text).length <= most),
  pattern: forTexts((text, pattern: string) => regExpOf(pattern).test(text)),
  minItems: forArrays(({ length }, least) => length >= least),
  maxItems: forArrays(({ length }, most) => length <= most),
  uniqueItems: forArrays(
    (items, isOn) => !isOn || new Set(items.map((item) => keyOf(item))).size === items.length,
  ),
  items: forArrays((items, given: Document | Document[]) =>
    items.every((item, i) => meets(Array.isArray(given) ? (given[i] ?? {}) : given, item)),
  ),
  required: forDocuments((document, names: readonly string[]) =>
    names.every((name) => Object.hasOwn(document, name)),
  ),
  properties: forDocuments((document, schemas: Readonly<Record<string, Document>>) =>
    Object.entries(schemas).every(
      ([name, schema]) => !Object.hasOwn(document, name) || meets(schema, document[name]),
    ),
  ),
  additionalProperties: forDocuments((document, given: boolean | Document, { properties = {} }) =>
    Object.entries(document).every(
      ([name, value]) =>
        Object.hasOwn(properties as Document, name) || (isDocument(given) ? meets(given, value) : given),
    ),
  ),
}

/** @throws ServerError if the schema of `$jsonSchema` is invalid, or has a keyword that is not simulated */
export function checkSchema(schema: unknown): void {
  if (!isDocument(schema)) fail(14, '$jsonSchema must be an object')
  for (const [keyword, given] of Object.entries(schema)) {
    if (/^(patternProperties|dependencies|additionalItems|encrypt.*)$/.test(keyword))
      refuse(`the keyword ${keyword} of $jsonSchema`)
    if (!Object.hasOwn(KEYWORDS, keyword)) fail(9, `Unknown $jsonSchema keyword: ${keyword}`)
    if (keyword === 'type' || keyword === 'bsonType')
      for (const name of [given].flat()) {
        if (name === 'integer') fail(9, "$jsonSchema type 'integer' is not currently supported.")
        const isKnown =
          keyword === 'type' ? /^(object|array|boolean|string|null)$/.test(String(name)) : typeNamed(name)
        if (!isKnown && name !== 'number') fail(2, `Unknown type name alias: ${String(name)}`)
      }
    if (keyword === 'required' && (!Array.isArray(given) || given.length === 0))
      fail(Array.isArray(given) ? 9 : 14, "$jsonSchema keyword 'required' must be an array that is not empty")
    if (keyword === 'properties') Object.values(given as Document).forEach(checkSchema)
    if (/^(allOf|anyOf|oneOf|not|items|additionalProperties)$/.test(keyword) && typeof given !== 'boolean')
      [given].flat().forEach(checkSchema)
  }
}

/** Returns whether a value meets a schema that `checkSchema` has accepted. */
export function meets(schema: Document, value: unknown): boolean {
  return Object.entries(schema).every(([keyword, given]) => KEYWORDS[keyword](value, given, schema))
}
