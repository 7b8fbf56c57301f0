/** Lets other users send a request. */
import type { DataRow, DataTables } from '../../../hosting/server/index.js'
import type { HttpRequest } from '../../requests/index.js'
import type { Visit } from '../walk.js'
import { idIn, isScalar, partsOf, withPart } from './altered.js'

const isCredential = ([name]: readonly string[]): boolean => /auth|cookie|token|session|key|user/.test(name)

const credentialsOf = ({ headers }: HttpRequest): [string, string][] =>
  Object.entries(headers).filter(isCredential)

/** Returns a request with the credentials of another one. */
export function withCredentialsOf(other: HttpRequest, request: HttpRequest): HttpRequest {
  const others = Object.entries(request.headers).filter((header) => !isCredential(header))
  const headers = Object.fromEntries([...others, ...credentialsOf(other)])
  return { ...request, headers, ...(other.user !== undefined && { user: other.user }) }
}

/** Returns a request as each other user would send it whose credentials exist at a visit. */
export function ofOtherUsers(request: HttpRequest, at: Visit, visits: readonly Visit[]): HttpRequest[] {
  const userOf = (one: HttpRequest): string => one.user ?? JSON.stringify(credentialsOf(one))
  // Credentials that are written in a file are valid from the start.
  const later = visits.slice(at.n).flatMap((one) => (one.request.user === undefined ? [one.request] : []))
  const earlier = [...visits.slice(0, at.n), at].flatMap((one) => [one.request, ...(one.variants ?? [])])
  const signed = [...earlier, ...later].filter(
    (one) => credentialsOf(one).length > 0 && userOf(one) !== userOf(request),
  )
  return [...new Map(signed.map((one) => [userOf(one), one])).values()].map((one) =>
    withCredentialsOf(one, request),
  )
}

/** Returns the row of a request's user: the only one of its table with a credential of the request, or with a text of the login that has issued it. */
function rowOfUser(request: HttpRequest, visits: readonly Visit[], tables: DataTables): DataRow | undefined {
  const tokens = credentialsOf(request).flatMap(([, value]) => value.split(/[\s;=]+/).slice(-1))
  const issues = ({ answer }: Visit): boolean =>
    tokens.some((token) => token.length >= 8 && JSON.stringify([answer.text, answer.headers]).includes(token))
  const login = visits.find(issues)
  const texts =
    login === undefined
      ? tokens
      : [...partsOf(login.request)].flatMap(([place, value]) => (place.startsWith('/') ? [value] : []))
  const matches = texts
    .filter((text) => typeof text === 'string')
    .flatMap((text) =>
      Object.values(tables).map((rows) => rows.filter((row) => Object.values(row).includes(text))),
    )
  return matches.find((rows) => rows.length === 1)?.[0]
}

/**
 * Returns pairs in which two users do the same to each other, such as transfers in both directions, or two administrators who remove each other.
 *
 * @param at - the visit with whose data they are sent
 */
export function mirrored(
  { request }: Visit,
  at: Visit,
  visits: readonly Visit[],
): [HttpRequest, HttpRequest][] {
  const { tables } = at.base
  const own = rowOfUser(request, visits, tables)
  if (own === undefined) return []
  const users = Object.values(tables).find((rows) => rows.includes(own))!
  const columns = Object.keys(own).filter(
    (column) => isScalar(own[column]) && new Set(users.map((row) => row[column])).size === users.length,
  )
  const valueOf = (row: DataRow, column: string): string => (column === '' ? idIn(row) : String(row[column]))
  // The last place that names a user is the most specific one.
  const [naming] = [...partsOf(request)].reverse().flatMap(([place, value]) => {
    const column = ['', ...columns].find((one) => users.some((row) => valueOf(row, one) === String(value)))
    return isScalar(value) && column !== undefined ? [{ place, column }] : []
  })
  if (naming === undefined) return []
  const aimed = (one: HttpRequest, row: DataRow): HttpRequest =>
    withPart(one, naming.place, valueOf(row, naming.column))
  return ofOtherUsers(request, at, visits).flatMap((other) => {
    const row = rowOfUser(other, visits, tables)
    return row === undefined || row === own
      ? []
      : [[aimed(request, row), aimed(other, own)] as [HttpRequest, HttpRequest]]
  })
}
