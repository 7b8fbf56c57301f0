/** Takes routes, tRPC procedures and GraphQL operations from a running program. */
import { inspectProgram } from 'seedbed/node'
import { jsonIn, observe, offeredBy, type Operation, type Session } from '../requests/index.js'
import { bodiesFor, routeOf } from './described-routes.js'
import { isAvoided, type Route } from './route.js'

/**
 * Runs in a client of the simulation. Reading routes come first.
 *
 * @param files - those of the program's package
 */
export async function runningRoutes(
  origin: string,
  send: Session['send'],
  files: readonly string[],
): Promise<Route[]> {
  const observed = await observe({ origins: [origin], send }, inspectProgram, {}, files)
  const routes = offeredBy(observed, () => undefined).operations.flatMap((one) =>
    one.call === undefined ? routeOf(one) : routeOfCall(one),
  )
  return [
    ...routes.filter(({ bodies }) => bodies === undefined),
    ...routes.filter(({ bodies }) => bodies !== undefined),
    // Every endpoint answers this query, even if all its operations need a login.
    ...observed.endpoints.map(({ path }) => ({
      path,
      call: 'query __typename',
      bodies: [{ query: '{ __typename }' }],
    })),
  ]
}

function routeOfCall({ call, route, body }: Operation): Route[] {
  if (isAvoided(call!.name)) return []
  const messages = (body === undefined ? [undefined] : bodiesFor(body.schema)).map((one) => call!.wrap(one))
  const [path, query] = messages[0].target.split(/(?=\?)/)
  return messages[0].method === 'GET'
    ? [{ path, call: route, ...(query && { query }) }]
    : [{ path, call: route, bodies: messages.map((one) => jsonIn(one.body ?? '') ?? {}) }]
}
