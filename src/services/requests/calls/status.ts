/** Tells refusals from successes in the answers of GraphQL and tRPC, which often have status 200. The script of a finding contains this file. */
import { at, itemsOf, jsonIn } from '../json.js'

/** Returns whether a route is an operation of GraphQL or a procedure of tRPC, such as `mutation buy`. */
export const isCall = (route: string): boolean => /^(query|mutation) /.test(route)

/** The codes of Apollo, NestJS and tRPC. Apollo calls every thrown error internal, also "sold out", so that code is an ordinary refusal. */
const STATUS_BY_CODE = new Map([
  ['UNAUTHENTICATED', 401],
  ['UNAUTHORIZED', 401],
  ['FORBIDDEN', 403],
  ['NOT_FOUND', 404],
  ['CONFLICT', 409],
  ['TOO_MANY_REQUESTS', 429],
])
const REFUSED = 400

/** Matches an error of tRPC in any form of answer: alone, in a batch, in a stream, or with a transformer. */
const TRPC_ERROR = /"error":\{(?:"json":\{)?.*?"code":-32\d{3}\b(?:.*?"httpStatus":(\d{3}))?/

/** Returns the status that an answer would have in REST: from 400 on if it refuses a call. For other routes, it is the status of HTTP. */
export function effectiveStatus(route: string, status: number, text: string): number {
  if (!isCall(route) || status === 0 || status >= 300) return status
  const error = TRPC_ERROR.exec(text)
  if (error !== null) return Number(error[1] ?? REFUSED)
  return refusalsIn(route, text).map(statusOfError)[0] ?? status
}

/** Returns the errors of GraphQL that refuse a call. */
export function refusalsIn(route: string, text: string): unknown[] {
  return [jsonIn(text)].flat().flatMap((result) => refusalsOf(route, result))
}

function refusalsOf(route: string, result: unknown): readonly unknown[] {
  const errors = itemsOf(at(result, 'errors'))
  if (!route.startsWith('mutation ')) return errors
  let values = [at(result, 'data')]
  const depth = route.split(/[ +]/)[1].split('.').length
  for (let n = 0; n < depth; n++)
    values = values.flatMap((one) => Object.values(Object(one) as Record<string, unknown>))
  // A mutation was carried out if a field of its result has failed, even if that has made the whole result null.
  const own = errors.filter((error) => itemsOf(at(error, 'path')).length <= depth)
  return [...own, ...values.flatMap(errorsAsData)]
}

/** Returns the errors that a schema declares as results: a member of a union, as in Vendure, or a list in the payload, as in Relay. A stored thing has an id. */
function errorsAsData(value: unknown): unknown[] {
  if (at(value, 'id') !== undefined) return []
  const isError = /Error(Result)?$/.test(String(at(value, '__typename'))) || at(value, 'errorCode')
  return isError ? [value] : [...itemsOf(at(value, 'userErrors')), ...itemsOf(at(value, 'errors'))]
}

function statusOfError(error: unknown): number {
  const extensions = at(error, 'extensions')
  const stated = [
    at(extensions, 'http', 'status'),
    at(extensions, 'status'),
    at(extensions, 'originalError', 'statusCode'),
    at(extensions, 'response', 'statusCode'),
  ].find((one): one is number => typeof one === 'number' && one >= 400 && one < 500)
  return stated ?? STATUS_BY_CODE.get(String(at(extensions, 'code'))) ?? REFUSED
}
