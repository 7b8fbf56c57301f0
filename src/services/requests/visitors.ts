import { routeOfCall } from './calls/call.js'
import { callIn } from './calls/written.js'
import { versionOf } from './documents.js'
import { fieldsOf, isReading, textIn } from './operation.js'
import type { HttpRequest, RequestOptions, Source } from './source.js'

/** Matches what `visitors` puts in place of `{id}`. */
const ID = /\bc\d+-\d+\b/g
const MAX_ROUTES = 200

/** Returns the requests of `visitors` among the inputs of clients; undefined if there are none. */
export function visitorsSource(inputs: readonly unknown[], options: RequestOptions): Source | undefined {
  const routes = new Map<string, Map<string, HttpRequest>>()
  const formerNames = new Map<string, string>()
  for (const { url, method, body, headers } of inputs.map(fieldsOf)) {
    if (typeof url !== 'string' || !/^https?:\/\//.test(url) || !URL.canParse(url)) continue
    const verb = (textIn(method) || (body === undefined ? 'GET' : 'POST')).toUpperCase()
    const own = Object.entries(fieldsOf(headers)).map(
      ([name, value]) => [name.toLowerCase(), textIn(value)] as const,
    )
    const { pathname, search } = new URL(url)
    const byPath = `${verb} ${pathname.replace(ID, '{id}')}`
    const message = { method: verb, target: pathname + search, body: JSON.stringify(body) }
    const call = callIn(message, Object.fromEntries(own))
    const route = call === undefined ? byPath : routeOfCall(call).route
    if (call !== undefined) formerNames.set(route, byPath)
    const request = {
      route,
      method: verb,
      url,
      headers: {
        ...(body !== undefined && { 'content-type': 'application/json' }),
        ...Object.fromEntries(own),
        ...options.headers,
      },
      ...(body !== undefined && { body: JSON.stringify(body) }),
    }
    const known = routes.get(route) ?? new Map<string, HttpRequest>()
    if (routes.size < MAX_ROUTES)
      routes.set(route, known.set(JSON.stringify(request).replace(ID, '{id}'), request))
  }
  if (routes.size === 0) return undefined
  const withId = (request: HttpRequest, id: string): HttpRequest =>
    JSON.parse(JSON.stringify(request).replace(ID, id)) as HttpRequest
  const rank = ([{ method, route }]: HttpRequest[]): number =>
    ['POST', 'PUT', 'PATCH', 'GET', 'DELETE'].indexOf(route.startsWith('query ') ? 'GET' : method)
  const groups = [...routes.values()].map((all) => [...all.values()]).sort((a, b) => rank(a) - rank(b))
  return {
    name: 'the visitors of the scenario',
    routes: [...routes.keys()],
    version: versionOf(groups),
    formerNames,
    notes: [],
    async play(session) {
      // All routes get the same id, so that later requests find the things that earlier ones have created.
      for (const [first, ...others] of groups) {
        const request = withId(first, 'c1-0')
        const variants = [withId(first, 'c2-0'), ...others.map((one) => withId(one, 'c2-0'))]
          .filter((one) => JSON.stringify(one) !== JSON.stringify(request))
          .slice(0, isReading(request) ? 0 : 2)
        await session.send(request, { isUndone: request.method === 'DELETE', variants })
      }
    },
  }
}
