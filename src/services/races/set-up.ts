import type { DataStatement } from '../../hosting/server/index.js'
import { meet } from './judge/schedules.js'
import { Generated, linksOf, renumbered } from './links.js'
import type { HttpRequest } from '../requests/index.js'
import { isFetching, isSuccess } from './trials/http.js'
import type { Visit } from './walk.js'

/** Requests with links, after the requests on which they depend. */
export interface SetUp {
  readonly setUp: HttpRequest[]
  /** The position of each set-up request in the walk. */
  readonly positions: number[]
  readonly requests: HttpRequest[]
}

export const tablesOf = (statements: readonly DataStatement[]): string[] => [
  ...new Set(statements.flatMap(({ reads, writes }) => [...reads, ...writes])),
]

/**
 * Returns the visits that supply the values of some requests, or change these tables.
 *
 * @param isWhole - whether all visits that have changed something are included
 * @param wanted - the positions of visits that are included in any case
 */
export function leadTo(
  visits: readonly Visit[],
  later: readonly HttpRequest[],
  given: readonly string[],
  isWhole: boolean,
  wanted: readonly number[] = [],
): SetUp {
  const earlier = visits.filter(({ isUndone }) => isUndone !== true)
  const generated = new Generated(earlier)
  const requests = later.map((request) => generated.linked(request))
  const needed = new Set([...wanted, ...requests.flatMap(linksOf)])
  const tables = [...given]
  for (const one of [...earlier].reverse()) {
    const changed = one.outcome.changes.map(({ table }) => table)
    const mayMatter = changed.length > 0 || (isSuccess(one.answer) && !isFetching(one.request))
    if (!needed.has(one.n) && !(isWhole ? mayMatter : meet(changed, tables))) continue
    needed.add(one.n)
    for (const n of linksOf(generated.requests[one.n])) needed.add(n)
    tables.push(...tablesOf(one.statements).filter((table) => !tables.includes(table)))
  }
  const positions = [...needed].sort((a, b) => a - b)
  const moved = (all: readonly HttpRequest[]): HttpRequest[] =>
    all.map((request) => renumbered(request, positions))
  return { setUp: moved(positions.map((n) => generated.requests[n])), positions, requests: moved(requests) }
}
