/** Makes other requests from one that has succeeded. */
import type { DataRow } from '../../../hosting/server/index.js'
import { fieldsOf, type HttpRequest, jsonIn, mapValues, plain, when } from '../../requests/index.js'
import { rowIdOf } from '../trials/changes.js'
import type { Visit } from '../walk.js'

type Scalar = string | number

export const isScalar = (value: unknown): value is Scalar =>
  typeof value === 'string' || typeof value === 'number'

/** Returns the body of a request if it is JSON or a form. */
function bodyOf({ body, headers }: HttpRequest): unknown {
  if (body === undefined) return undefined
  return isForm(headers) ? Object.fromEntries(new URLSearchParams(body)) : jsonIn(body)
}

const isForm = (headers: HttpRequest['headers']): boolean => /urlencoded/.test(headers['content-type'] ?? '')

/** Returns a value in which `change` has replaced parts, outer ones first. A part for which it returns undefined stays. */
export function mapped(value: unknown, change: (part: unknown, path: string) => unknown, path = ''): unknown {
  const changed = change(value, path)
  if (changed !== undefined || typeof value !== 'object' || value === null) return changed ?? value
  if (Array.isArray(value)) return value.map((part, i) => mapped(part, change, `${path}/${i}`))
  return mapValues(fieldsOf(value), (part, name) => mapped(part, change, `${path}/${name}`))
}

/** Returns the parts of a request's body, and the segments of its path, by their places. */
export function partsOf(request: HttpRequest): Map<string, unknown> {
  const parts = new Map<string, unknown>(segmentsOf(request).map((segment, i) => [`url ${i}`, segment]))
  mapped(bodyOf(request), (part, path) => void parts.set(path, part))
  return parts
}

const segmentsOf = ({ url }: HttpRequest): string[] => new URL(url).pathname.split('/')

/** Returns a request with another value at a place. A number stays a number. */
export function withPart(request: HttpRequest, place: string, value: unknown): HttpRequest {
  if (place.startsWith('url ')) {
    const url = new URL(request.url)
    url.pathname = segmentsOf(request)
      .with(Number(place.slice(4)), encodeURIComponent(value as Scalar))
      .join('/')
    return { ...request, url: url.href }
  }
  const typed = (old: unknown): unknown =>
    !isScalar(value) ? value : typeof old === 'number' ? Number(value) : String(value)
  const body = mapped(bodyOf(request), (old, path) => when(path === place, typed(old))) as Record<
    string,
    string
  >
  return {
    ...request,
    body: isForm(request.headers) ? String(new URLSearchParams(body)) : JSON.stringify(body),
  }
}

/** Returns the id of a row as a request would name it. */
export function idIn(row: DataRow): string {
  const id = JSON.parse(rowIdOf(row) ?? 'null') as unknown
  return isScalar(id) ? String(id) : String(Object.values(id ?? {})[0])
}

/** A place in a request whose value is in a column, and the other values of that column, from the most similar rows first. */
export interface Alternatives {
  readonly place: string
  readonly table: string
  readonly values: readonly string[]
  /** Whether it is one of a few words that several rows share, such as a role. Otherwise it names a row. */
  readonly isState: boolean
}

/** The largest numbers of different states in a column, and of rows of a table that are read. */
const STATES = 6
const ROWS = 500

/** Finds the values of a request in the tables that it uses. Later places come first, and columns with the name of their place. */
export function alternativesOf({ request, base, statements }: Visit): Alternatives[] {
  const tables = new Set(statements.flatMap(({ reads, writes }) => [...writes, ...reads]))
  const parts = [...partsOf(request)].filter(([, value]) => isScalar(value) && value !== '').reverse()
  return parts.flatMap(([place, value]) => {
    const inRoute = request.route.split('/').at(Number(place.slice(4)) - segmentsOf(request).length) ?? ''
    const name = plain(place.startsWith('url ') ? inRoute : place.split('/').at(-1)!)
    const rankOf = ({ table, column }: { table: string; column: string }): number =>
      plain(column) === name ? 0 : name.includes(plain(table.split('/')[1]).replace(/s$/, '')) ? 1 : 2
    const found = [...tables].flatMap((table) =>
      columnsWith(String(value), (base.tables[table] ?? []).slice(0, ROWS)).map((one) => ({
        ...one,
        place,
        table,
      })),
    )
    return found.sort((a, b) => rankOf(a) - rankOf(b)).slice(0, 1)
  })
}

function columnsWith(
  value: string,
  rows: readonly DataRow[],
): (Omit<Alternatives, 'place' | 'table'> & { column: string })[] {
  const isId = /^\d+$|\d.{11}/.test(value)
  return ['', ...Object.keys(rows[0] ?? {})].flatMap((column) => {
    const valueOf = (row: DataRow): string => (column === '' ? idIn(row) : String(row[column]))
    const own = rows.findLast((row) => valueOf(row) === value)
    if (own === undefined) return []
    const shared = (row: DataRow): number =>
      Object.keys(own).filter((other) => row[other] === own[other]).length
    const all = new Set(rows.toSorted((a, b) => shared(b) - shared(a)).map(valueOf))
    const values = [...all].filter((other) => other !== value && other !== 'null')
    const isState = !isId && values.length > 0 && all.size <= STATES && all.size < rows.length
    // A number in another column is an amount.
    const isKey = isId ? column === '' || /id$/i.test(column) : all.size === rows.length
    return isState || isKey ? [{ column, values, isState }] : []
  })
}

/** Returns the texts of a request that it stores in new rows. Ids, dates and amounts are none. */
export function storedTexts({ request, outcome }: Visit): string[] {
  const added = outcome.changes.filter(({ change }) => change === 'added')
  const stored = new Set(added.flatMap(({ row }) => Object.values(row)))
  const texts = [...partsOf(request)].flatMap(([place, value]) =>
    place.startsWith('/') && typeof value === 'string' ? [value] : [],
  )
  return texts.filter((text) => stored.has(text) && !/^\d|^[\da-f-]{16,}$/.test(text))
}

/** Returns a request in which these texts have a number, so that no unique name refuses it. */
export function numbered(request: HttpRequest, texts: readonly string[], n: number): HttpRequest {
  const places = [...partsOf(request)].filter(([, value]) => n > 0 && texts.includes(value as string))
  return places.reduce(
    (one, [place, text]) => withPart(one, place, (text as string).replace(/(?=@)|$/, String(n))),
    request,
  )
}
