/** Sends a request with other values that the data has: other rows, and other states such as roles. */
import { type HttpRequest, isReading } from '../../requests/index.js'
import { isWriter, type Visit, type Walk } from '../walk.js'
import { type Alternatives, alternativesOf, withPart } from './altered.js'
import { type Group, refusedPairs } from './groups.js'
import { isSuccess } from '../trials/http.js'

/** The largest number of other requests that are tried for one route. */
const MOST = 8

/** Returns the requests with other values at one place, and then at two: another state for each other row. */
function variantsOf({ request }: Visit, all: readonly Alternatives[]): HttpRequest[] {
  const changed = (one: HttpRequest, { place, values }: Alternatives): HttpRequest[] =>
    values.slice(0, 2).map((value) => withPart(one, place, value))
  const ofRows = all
    .filter(({ isState }) => !isState)
    .slice(0, 2)
    .flatMap((rows) => changed(request, rows))
  const state = all.find(({ isState }) => isState)
  const ofStates = state === undefined ? [] : [request, ...ofRows].flatMap((one) => changed(one, state))
  return [...ofRows, ...ofStates].slice(0, MOST)
}

/** Tries other values for each route that has reached the data, but has never changed it. The data is restored after each attempt. */
export async function tryOtherValues(walk: Walk): Promise<void> {
  const writing = new Set(walk.visits.filter(isWriter).map(({ request }) => request.route))
  const stuck = walk.visits.filter(
    ({ request, answer, statements }) =>
      !writing.has(request.route) &&
      !isReading(request) &&
      statements.length > 0 &&
      // A query has succeeded without trying to write.
      (!isSuccess(answer) || statements.some(({ writes }) => writes.length > 0)),
  )
  for (const visit of new Map(stuck.map((one) => [one.request.route, one])).values())
    for (const request of variantsOf(visit, alternativesOf(visit))) {
      await walk.send(request, { isUndone: true })
      if (isWriter(walk.visits.at(-1)!)) break
    }
}

/** Returns whether a request sets a state of a row, such as its role. */
export const setsState = (visit: Visit): boolean => alternativesOf(visit).some(({ isState }) => isState)

/** Sets several rows to one state and then to another, and returns the first request that is refused because of an earlier one. */
export async function edgeOfStates(walk: Walk, visit: Visit): Promise<Group | undefined> {
  const all = alternativesOf(visit)
  const state = all.find(({ isState }) => isState)!
  const rows = [visit.request, ...variantsOf(visit, all.filter(({ isState }) => !isState).slice(0, 1))]
  const inState = (value: string): HttpRequest[] => rows.map((one) => withPart(one, state.place, value))
  const branch = await walk.before(visit)
  for (const request of [...rows, ...inState(state.values[0]), ...rows]) {
    const { answer } = await branch.visit(request)
    if (isSuccess(answer)) continue
    const refusal = branch.visits.at(-1)!
    const group = refusedPairs(branch, branch.visits.slice(visit.n)).findLast(
      ({ partner }) => partner === refusal,
    )
    if (group !== undefined) return group
  }
  return undefined
}
