import { groupBy } from '../../../tools/report/values.js'
import { identifiersIn } from '../judge/normalise.js'
import { conflictsOf, meet } from '../judge/schedules.js'
import type { HttpRequest } from '../../requests/index.js'
import { type Change, rowIdOf } from '../trials/changes.js'
import { isFetching, isSuccess } from '../trials/http.js'
import { isWriter, type Visit, type Walk, writesOf } from '../walk.js'
import { isScalar } from './altered.js'
import { withCredentialsOf } from './users.js'

/** Two requests that are tested together. They begin with the data before `visit`, whose request is A. */
export interface Group {
  /** The walk that has led to `visit`. */
  readonly walk: Walk
  readonly visit: Visit
  /** The request B. It is the same object as A if that is sent twice. */
  readonly other: HttpRequest
  /** The visit from which B comes. */
  readonly partner: Visit
  /** Whether neither request changes data. */
  readonly onlyReads?: boolean
  /** The group to try instead if B does not succeed with this data. */
  readonly otherwise?: Group
}

/** The largest numbers of variants of a request, and of requests that read the result of a trial. */
const VARIANTS = 2
const READS = 3

/** The largest number of later requests of a route that are raced, if a person has written them. */
const LATER = 8
/** The largest number of earlier requests with which a refused one is raced. */
const CAUSES = 2

/**
 * Returns the first visit of each route and way of writing, with later ones as its variants. In a written flow, the later ones are also returned
 * themselves, because the flow may lead to a limit.
 */
export function writersIn(visits: readonly Visit[]): { first: Visit[]; later: Visit[] } {
  const wayOf = (visit: Visit): string => `${visit.request.route} ${writesOf(visit).sort().join()}`
  const all = [...groupBy(visits.filter(isWriter), wayOf).values()]
  const first = all.map(([visit, ...others]) => {
    const variants = [...(visit.variants ?? []), ...others.map(({ request }) => request)].slice(0, VARIANTS)
    return others.length === 0 ? visit : { ...visit, variants }
  })
  return {
    first,
    later: all.flatMap((same) =>
      same
        .slice(1)
        .filter(({ isWritten }) => isWritten)
        .slice(-LATER),
    ),
  }
}

export const twice = (walk: Walk, visit: Visit): Group => ({
  walk,
  visit,
  other: visit.request,
  partner: visit,
})

/** Returns the groups of a request with other requests of its route. */
export const withVariants = (walk: Walk, visit: Visit): Group[] =>
  (visit.variants ?? [])
    .filter((other) => JSON.stringify(other) !== JSON.stringify(visit.request))
    .slice(0, VARIANTS)
    .map((other) => ({ walk, visit, other, partner: visit }))

/**
 * Pairs each refused request with the last earlier ones whose changes it has read. If it succeeds without them, the service checks a rule, and
 * that check may be outdated in a race (write skew).
 */
export function refusedPairs(walk: Walk, visits: readonly Visit[]): Group[] {
  const groups = new Map<string, Group>()
  const writers = visits.filter((visit) => isWriter(visit) && visit.isUndone !== true)
  for (const refused of visits.filter(({ answer }) => answer.status >= 400)) {
    const { request, answer, n } = refused
    const causes = writers.filter((visit) => visit.n < n && sees(refused, visit.outcome.changes))
    // A request cannot come before the one that creates its ids and tokens.
    const isPossible = (visit: Visit): boolean => identifiersIn(request).every(walk.knownBefore(visit.n, []))
    for (const visit of causes.slice(-CAUSES).filter(isPossible))
      if (JSON.stringify(request) !== JSON.stringify(visit.request))
        groups.set(`${request.route} ${answer.status} ${visit.request.route}`, {
          walk,
          visit,
          other: request,
          partner: refused,
        })
  }
  return [...groups.values()]
}

/** Matches the constants in a statement. */
const CONSTANT = /'((?:[^']|'')*)'|"([^"]*)"(?=\s*[,}\]])|(?<![\w$.])(\d+(?:\.\d+)?)\b/g

/** Returns whether a request reads one of these changes: a statement reads its table, and has no constants or one that is in its row. */
function sees({ statements }: Visit, changes: readonly Change[]): boolean {
  return statements.some(({ text, reads }) => {
    const rows = changes
      .filter(({ table }) => meet(reads, [table]))
      .flatMap(({ row, before }) => [row, before ?? {}])
    if (rows.length === 0) return false
    const predicate = text.replace(/\b(?:limit|offset|select)\s+'?\d+/gi, '')
    const constants = [...predicate.matchAll(CONSTANT)].map(([, a, b, c]) => a ?? b ?? c)
    const values = new Set(
      rows.flatMap((row) => Object.values(row).map((one) => (isScalar(one) ? String(one) : ''))),
    )
    return constants.length === 0 || constants.some((constant) => values.has(constant))
  })
}

/** Pairs each request with those whose reads and writes may form a cycle with its own, and then with those that touch the same rows. Returns the groups, and the number of other pairs that share a table. */
export function pairsOf(
  walk: Walk,
  writers: readonly Visit[],
  most: number,
): { groups: Group[]; skipped: number } {
  const facts = writers.map(factsOf)
  const candidates = facts
    .flatMap((a, i) => facts.slice(i + 1).map((b) => ({ a: a.visit, b: b.visit, rank: closeness(a, b) })))
    .filter(({ a, b }) => conflictsOf(a.statements, b.statements) >= 2)
    .sort((x, y) => y.rank - x.rank || x.b.n - x.a.n - (y.b.n - y.a.n))
  const counts = new Map<Visit, number>()
  const chosen = candidates.filter(({ a, b }) => {
    const ofA = counts.get(a) ?? 0
    const ofB = counts.get(b) ?? 0
    if (ofA >= most && ofB >= most) return false
    counts.set(a, ofA + 1).set(b, ofB + 1)
    return true
  })
  const groups = chosen.flatMap(({ a, b }): Group[] => {
    const ofOtherUser = (one: Visit): HttpRequest | undefined =>
      one.variants?.find(({ user }) => user !== undefined && user !== one.request.user)
    const forA = ofOtherUser(a)
    const forB = ofOtherUser(b)
    const isOneUser = a.request.user === b.request.user
    // The other user may be allowed to send only one of the requests.
    const withB = forB && { walk, visit: a, other: forB, partner: b }
    const ofTwoUsers = forA
      ? { walk, visit: b, other: forA, partner: a, ...(withB && { otherwise: withB }) }
      : withB
    return [
      {
        walk,
        visit: b,
        other: a.request,
        partner: a,
        otherwise: { walk, visit: a, other: b.request, partner: b },
      },
      ...(isOneUser && ofTwoUsers !== undefined ? [ofTwoUsers] : []),
    ]
  })
  return { groups, skipped: candidates.length - chosen.length }
}

interface Facts {
  readonly visit: Visit
  /** The existing rows that it changes or removes. */
  readonly rows: readonly string[]
  /** The ids of these rows, and the ids in its statements. */
  readonly changed: readonly string[]
  readonly named: ReadonlySet<string>
}

function factsOf(visit: Visit): Facts {
  const old = visit.outcome.changes.filter(({ change }) => change !== 'added')
  return {
    visit,
    rows: old.map(({ table, row }) => `${table} ${rowIdOf(row)}`),
    changed: old.flatMap(({ row }) => identifiersIn(rowIdOf(row))),
    named: new Set(identifiersIn(visit.statements.map(({ text }) => text))),
  }
}

function closeness(a: Facts, b: Facts): number {
  const sameRow = a.rows.some((row) => b.rows.includes(row))
  const usesRow = a.changed.some((id) => b.named.has(id)) || b.changed.some((id) => a.named.has(id))
  // Each request depends on the other: it reads what the other writes, or both write one row (Warszawski and Bailis, ACIDRain, 2017).
  const edges = [sameRow, sees(a.visit, b.visit.outcome.changes), sees(b.visit, a.visit.outcome.changes)]
  return (
    8 * Number(edges.filter(Boolean).length > 1) +
    4 * Number(sameRow) +
    2 * Number(meet(writesOf(a.visit), writesOf(b.visit))) +
    Number(usesRow)
  )
}

/** Returns successful requests that only read, and read these tables. Those that use the data of the group come first. */
export function readersOf(
  visits: readonly Visit[],
  tables: readonly string[],
  { visit }: Group,
): HttpRequest[] {
  const readers = visits.filter(
    ({ request, answer, outcome, statements }) =>
      isFetching(request) &&
      isSuccess(answer) &&
      outcome.changes.length === 0 &&
      statements.some(({ reads }) => meet(reads, tables)),
  )
  // A list also shows the rows that a trial has added.
  const rank = ({ request, n }: Visit): number =>
    Number(request.route.includes('{')) + Number(n > visit.n) / 2
  const byRoute = new Map(readers.map((one) => [one.request.route, one]))
  return (
    [...byRoute.values()]
      .sort((a, b) => rank(a) - rank(b))
      .slice(0, READS)
      // The credentials of a later request may not exist yet.
      .map(({ n, request }) => (n > visit.n ? withCredentialsOf(visit.request, request) : request))
  )
}
