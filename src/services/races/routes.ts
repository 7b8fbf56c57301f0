/** Says what the search has done with each route, and which share of the writing routes it has raced. */
import { isReading, routeKey } from '../requests/index.js'
import { isSelected } from './choose/tasks.js'
import type { RacesOptions } from './options.js'
import type { RouteResult, RouteShare } from './result.js'
import type { Searched } from './runner.js'

/**
 * @param unjudged - the routes whose race has no result, with the reason
 * @param assumed - the routes that count as raced, because another shard answers for them
 */
export function routesOf(
  searched: readonly Searched[],
  unjudged: ReadonlyMap<string, string>,
  assumed: ReadonlySet<string>,
): RouteResult[] {
  const raced = new Set([...assumed, ...searched.flatMap((one) => [...one.raced])])
  const skipped = new Map(searched.flatMap((one) => [...one.skipped]))
  return searched[0].survey.routes.map((walked): RouteResult => {
    const { route } = walked
    if (raced.has(route) && !unjudged.has(route)) return { route, state: 'raced' }
    const reason = unjudged.get(route) ?? skipped.get(route)
    return reason === undefined ? walked : { route, state: 'skipped', reason }
  })
}

/** Returns the ids that accept a route which was not raced. */
export const idsOfUnraced = (route: string, formerNames: ReadonlyMap<string, string>): string[] =>
  [route, formerNames.get(route) ?? route].map((name) => `not raced: ${name}`)

export function shareOf(
  routes: readonly RouteResult[],
  searched: readonly Searched[],
  { only, accepted = [] }: RacesOptions,
): RouteShare {
  const { sources, writers, logins, formerNames } = searched[0].survey
  const writes = (route: string): boolean =>
    writers.get(route)?.some((table) => !searched.some(({ noise }) => noise.has(table))) === true
  const tested = new Set(
    routes.filter(({ state }) => /^(raced|reads)$/.test(state)).map(({ route }) => route),
  )
  // A `.http` file often supplies a route of a document under another name.
  const isTestedElsewhere = (route: string): boolean =>
    sources.some(
      ({ routes: others }) =>
        !others.includes(route) &&
        others.some((other) => tested.has(other) && routeKey(other) === routeKey(route)),
    )
  const all = routes.filter(
    ({ route, state }) =>
      isSelected(route, only, formerNames) &&
      (isReading({ method: route.split(' ')[0], route }) ? writes(route) : state !== 'reads') &&
      (state === 'raced' || !isTestedElsewhere(route)),
  )
  const others = all.filter(({ route }) => !logins.has(route))
  const writing = others.length > 0 ? others : all
  const notRaced = writing
    .filter(({ state }) => state !== 'raced')
    .map(({ route }) => ({ route, id: `not raced: ${route}` }))
  return {
    raced: writing.length - notRaced.length,
    writing: writing.length,
    notRaced: notRaced.map((one) => ({
      ...one,
      isAccepted: idsOfUnraced(one.route, formerNames).some((id) => accepted.includes(id)),
    })),
    signUpAndLogin: all.filter((one) => !writing.includes(one)).map(({ route }) => route),
    isSelection: only !== undefined,
  }
}
