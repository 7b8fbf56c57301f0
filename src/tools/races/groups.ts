import { identifiersIn } from './judge/normalise.js'
import { conflictsOf, meet } from './judge/schedules.js'
import type { HttpRequest } from '../requests/index.js'
import { rowIdOf } from './trials/changes.js'
import { isSuccess } from './trials/http.js'
import { isWriter, type Visit, writesOf } from './walk.js'

/** Two requests that are tested together. They begin with the data before `visit`, whose request is A. */
export interface Group {
  readonly visit: Visit
  /** The request B. It is the same object as A if that is sent twice. */
  readonly other: HttpRequest
  /** The visit from which B comes. */
  readonly partner: Visit
  /** The group to try instead if B does not succeed with this data. */
  readonly otherwise?: Group
}

/** The largest numbers of variants of a request, and of requests that read the result of a trial. */
const VARIANTS = 2
const READS = 3

/** Returns one visit for each route and way of writing. Later visits of that kind become its variants. */
export function writersIn(visits: readonly Visit[]): Visit[] {
  const found = new Map<string, Visit>()
  for (const visit of visits.filter(isWriter)) {
    const key = `${visit.request.route} ${writesOf(visit).sort().join()}`
    const first = found.get(key)
    const variants = [...(first?.variants ?? []), visit.request].slice(0, VARIANTS)
    found.set(key, first === undefined ? visit : { ...first, variants })
  }
  return [...found.values()]
}

export const twice = (visit: Visit): Group => ({ visit, other: visit.request, partner: visit })

/** Returns the groups of a request with other requests of its route. */
export const withVariants = (visit: Visit): Group[] =>
  (visit.variants ?? [])
    .filter((other) => JSON.stringify(other) !== JSON.stringify(visit.request))
    .slice(0, VARIANTS)
    .map((other) => ({ visit, other, partner: visit }))

/** Pairs each request with those that are most likely to touch the same rows. Returns the groups, and the number of other pairs that share a table. */
export function pairsOf(writers: readonly Visit[], most: number): { groups: Group[]; skipped: number } {
  const facts = writers.map(factsOf)
  const candidates = facts
    .flatMap((a, i) => facts.slice(i + 1).map((b) => ({ a: a.visit, b: b.visit, rank: closeness(a, b) })))
    .filter(({ a, b }) => conflictsOf(a.statements, b.statements) >= 2)
    .sort((x, y) => y.rank - x.rank || x.b.n - x.a.n - (y.b.n - y.a.n))
  const counts = new Map<Visit, number>()
  const chosen = candidates.filter(({ a, b }) => {
    const [ofA, ofB] = [counts.get(a) ?? 0, counts.get(b) ?? 0]
    if (ofA >= most && ofB >= most) return false
    counts.set(a, ofA + 1).set(b, ofB + 1)
    return true
  })
  const groups = chosen.flatMap(({ a, b }): Group[] => {
    const ofOtherUser = (one: Visit): HttpRequest | undefined =>
      one.variants?.find(({ user }) => user !== undefined && user !== one.request.user)
    const [forA, forB] = [ofOtherUser(a), ofOtherUser(b)]
    const isOneUser = a.request.user === b.request.user
    return [
      { visit: b, other: a.request, partner: a, otherwise: { visit: a, other: b.request, partner: b } },
      ...(isOneUser && forA !== undefined ? [{ visit: b, other: forA, partner: a }] : []),
      ...(isOneUser && forA === undefined && forB !== undefined
        ? [{ visit: a, other: forB, partner: b }]
        : []),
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
  return 4 * Number(sameRow) + 2 * Number(meet(writesOf(a.visit), writesOf(b.visit))) + Number(usesRow)
}

/** Returns successful requests that only read, and read these tables. Those that use the data of the group come first. */
export function readersOf(
  visits: readonly Visit[],
  tables: readonly string[],
  { visit }: Group,
): HttpRequest[] {
  const readers = visits.filter(
    ({ request, answer, outcome, statements }) =>
      request.method === 'GET' &&
      isSuccess(answer) &&
      outcome.changes.length === 0 &&
      statements.some(({ reads }) => meet(reads, tables)),
  )
  // A list also shows the rows that a trial has added.
  const rank = ({ request, n }: Visit): number =>
    Number(request.route.includes('{')) + Number(n > visit.n) / 2
  const byRoute = new Map(readers.map((one) => [one.request.route, one]))
  return [...byRoute.values()]
    .sort((a, b) => rank(a) - rank(b))
    .slice(0, READS)
    .map(({ n, request }) => (n > visit.n ? withCredentialsOf(visit.request, request) : request))
}

/** The credentials of a later request may not exist yet. */
function withCredentialsOf({ headers }: HttpRequest, request: HttpRequest): HttpRequest {
  const isCredential = ([name]: readonly string[]): boolean => /auth|cookie|token|session/.test(name)
  const others = Object.entries(request.headers).filter((header) => !isCredential(header))
  return {
    ...request,
    headers: Object.fromEntries([...others, ...Object.entries(headers).filter(isCredential)]),
  }
}
