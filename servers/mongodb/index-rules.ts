import { fail } from './errors.js'

import { isNumber } from './numbers.js'
import { type Document, fieldOf, isDocument, isNil, reached, shown } from './values.js'

/** The languages of text indexes, by code and name. */
const LANGUAGES =
  /^(none|da|danish|nl|dutch|en|english|fi|finnish|fr|french|de|german|hu|hungarian|it|italian|nb|norwegian|pt|portuguese|ro|romanian|ru|russian|es|spanish|sv|swedish|tr|turkish)$/i

/** The depth at which each type of GeoJSON has its positions. */
const DEPTHS: Readonly<Record<string, number>> = {
  Point: 0,
  MultiPoint: 1,
  LineString: 1,
  MultiLineString: 2,
  Polygon: 2,
  MultiPolygon: 3,
}

function arePositions(value: unknown, depth: number): boolean {
  if (!Array.isArray(value) || value.length === 0) return false
  if (depth > 0) return value.every((inner) => arePositions(inner, depth - 1))
  return (
    value.length >= 2 &&
    value.every(isNumber) &&
    Math.abs(Number(value[0])) <= 180 &&
    Math.abs(Number(value[1])) <= 90
  )
}

/** Whether a value has the form of a place. It does not check that the edges of a polygon do not cross. */
function isPlace(value: unknown): boolean {
  if (Array.isArray(value)) return isNumber(value[0]) ? arePositions(value, 0) : value.every(isPlace)
  if (!isDocument(value)) return isNil(value)
  if (isNumber(Object.values(value)[0])) return arePositions(Object.values(value), 0)
  const { type = 'Point', coordinates, geometries } = value
  if (type === 'GeometryCollection') return isPlace(geometries)
  const depth = fieldOf(DEPTHS, String(type))
  return depth !== undefined && arePositions(coordinates, depth)
}

/**
 * @param field - the field in which documents name their language, for a text index
 * @throws ServerError if a text, geo or hashed index rejects a document
 */
export function checkValues(key: Document, field: string | undefined, document: Document): void {
  const language = field === undefined ? undefined : fieldOf(document, field)
  if (language !== undefined && typeof language !== 'string')
    fail(17_261, 'found language override field in document with non-string value')
  if (language !== undefined && !LANGUAGES.test(language))
    fail(17_262, `language override unsupported: ${language}`)
  for (const [path, kind] of Object.entries(key)) {
    if (typeof kind !== 'string') continue
    const values = reached(document, path.split('.'))
    if (kind === 'hashed' && (values.length !== 1 || Array.isArray(values[0])))
      fail(16_766, 'hashed indexes do not currently support array values')
    if (kind === '2dsphere' && !values.every(isPlace))
      fail(16_755, `Can't extract geo keys: ${shown(document)}`)
  }
}
