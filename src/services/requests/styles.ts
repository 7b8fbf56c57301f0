/** Writes values in the styles of OpenAPI, which are those of URI templates (RFC 6570) and three more for queries. */
import { isObject } from '../../engine/input/index.js'
import { isScalar, type Parameter, type Serialisation } from './operation.js'
import { Upload } from './uploads.js'

export const written = (value: unknown): string =>
  value instanceof Upload ? btoa(value.bytes) : isScalar(value) ? String(value) : (jsonOf(value) ?? '')

/** A file in JSON is a text in Base64. */
export const jsonOf = (value: unknown): string | undefined =>
  JSON.stringify(value, (_, one: unknown) => (one instanceof Upload ? btoa(one.bytes) : one))

/** Encodes text for a URL, even if it has half of a surrogate pair. */
export const escaped = (text: string): string => encodeURIComponent(Buffer.from(text).toString())

/** `#`, `&` and `+` stay encoded, because they would change a query. */
const keepingReserved = (text: string): string =>
  escaped(text).replace(/%(2[4CF]|3[ABDF]|40|5[BD])/g, decodeURIComponent)

const DELIMITERS = new Map([
  ['spaceDelimited', '%20'],
  ['pipeDelimited', '%7C'],
  ['tabDelimited', '%09'],
])

const hasFields = (value: unknown): value is object => isObject(value) && !(value instanceof Upload)

/** Returns the items of a list, or the names and values of an object. */
function partsOf(
  value: unknown,
  explode: boolean,
  escape: (text: string) => string,
  between = ',',
): string[] {
  if (!hasFields(value)) return [value].flat().map((one) => escape(written(one)))
  return Object.entries(value).map((pair) =>
    pair.map((one) => escape(written(one))).join(explode ? '=' : between),
  )
}

/** Returns the pairs `name=value` of a query, a form or a cookie. Without a style, a list repeats the name, and an object is JSON. */
export function pairsFor(name: string, value: unknown, how: Serialisation = {}, isEscaped = true): string[] {
  const { style, explode = false } = how
  const escape = isEscaped ? (how.allowReserved === true ? keepingReserved : escaped) : String
  const pair = (one: unknown): string => `${escape(name)}=${escape(written(one))}`
  if (style === undefined) return [value].flat().map(pair)
  if (style === 'json') return [pair(jsonOf(value))]
  if (style === 'deepObject') return deepPairs(name, value).map((both) => both.map(escape).join('='))
  const between = DELIMITERS.get(style) ?? ','
  if (!explode) return [`${escape(name)}=${partsOf(value, false, escape, between).join(between)}`]
  if (!hasFields(value)) return [value].flat().map(pair)
  return Object.entries(value).flatMap(([key, one]) => pairsFor(key, one, {}, isEscaped))
}

/** OpenAPI defines one level. Deeper ones are written as the package qs reads them. */
function deepPairs(name: string, value: unknown): string[][] {
  return hasFields(value) || Array.isArray(value)
    ? Object.entries(value).flatMap(([key, one]) => deepPairs(`${name}[${key}]`, one))
    : [[name, written(value)]]
}

/** Returns the text of a parameter in a path or a header. */
export function textFor(
  { name, place, style, explode = false }: Omit<Parameter, 'schema'>,
  value: unknown,
): string {
  const escape = place === 'path' ? escaped : String
  if (style === undefined) return escape(written(value))
  if (style === 'json') return escape(jsonOf(value) ?? '')
  const parts = partsOf(value, explode, escape)
  if (style === 'label') return `.${parts.join(explode ? '.' : ',')}`
  if (style === 'matrix')
    return pairsFor(name, value, { style, explode })
      .map((pair) => `;${pair}`)
      .join('')
  const delimiter = DELIMITERS.get(style) ?? ','
  return parts.join(place === 'path' ? delimiter : decodeURIComponent(delimiter))
}
