import http from 'node:http'
import escapeStringRegexp from 'escape-string-regexp'
import type { RunView } from '../../checks/check/index.js'
import { InputError, invalidValue, rejectUnknownFields, formatValue } from '../../engine/input/index.js'
import { parseJsonOrString } from '../../engine/input/json-or-string.js'
import type { HostEnv, ProcessFactory } from '../../engine/kernel/index.js'
import { Program } from '../machine/program.js'
import { inNode } from '../node/runtime.js'
import { hosting } from '../plug-in.js'

/** A request that a stub has received. @public */
export interface StubRequest {
  readonly method: string
  readonly path: string
  /** The named parts of the path: `id` for the route `/users/:id`. */
  readonly params: Readonly<Record<string, string>>
  readonly query: Readonly<Record<string, string>>
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>
  /** The parsed body if it is JSON, or its text. */
  readonly body: unknown
}

/** A response of a stub. An object with other fields, or without a status from 200 to 599, is sent as a body instead. @public */
export interface StubResponse {
  readonly status: number
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: unknown
}

/** The answer of a stub: a body, which is sent as JSON, a response, or a function that returns one of them or a promise of it. @public */
export type StubAnswer =
  | StubResponse
  | ((request: StubRequest) => unknown)
  | string
  | number
  | boolean
  | null
  | object

/** Options of `stub`. @public */
export interface StubOptions {
  /** The port on which the stub listens. Default: 80. */
  readonly port?: number
}

/**
 * Returns a node that replaces a missing service: an HTTP server with fixed answers for its routes. Checks can read the received requests in `requests` of
 * its exports.
 *
 * @param routes - the answers by route, such as `GET /users/:id`
 * @throws InputError when a route has another form
 *
 * @example
 * ```ts
 * import { programs, stub } from 'seedbed/node'
 * const mail = stub({ 'POST /mails': { status: 202 }, 'GET /mails/:id': ({ params }) => ({ id: params.id, sent: true }) })
 * programs({ mail }).count // => 1
 * ```
 * @public
 */
export function stub(
  routes: Readonly<Record<string, StubAnswer>>,
  options: StubOptions = {},
): ProcessFactory {
  rejectUnknownFields('stub', options, { port: true })
  const { port = 80 } = options
  const all = Object.entries(routes).map(([route, answer]) => ({ ...read(route), answer }))
  return hosting((env: HostEnv) => new Program(env, inNode({ main: () => serve(all, [port]) })))
}

/**
 * Returns the requests that a stub has received since its last start, for checks.
 *
 * @param node - the name of the stub
 * @throws InputError when this node is not a stub
 *
 * @example
 * ```ts
 * import { requestsTo } from 'seedbed/node'
 * const shipped = (run) => requestsTo(run, 'carrier').map(({ params }) => params.order)
 * ```
 * @public
 */
export function requestsTo({ nodes }: Pick<RunView, 'nodes'>, node: string): readonly StubRequest[] {
  const found = nodes.find(({ id }) => id === node)
  const { exports } = (found?.process ?? {}) as { readonly exports?: { readonly requests?: unknown } }
  const requests = exports?.requests
  if (Array.isArray(requests)) return requests as readonly StubRequest[]
  if (found?.up === false) return []
  throw new InputError('requestsTo', `${formatValue(node)} is not the name of a stub`)
}

interface Route {
  readonly method: string
  readonly path: RegExp
  readonly answer: StubAnswer
}

function read(route: string): Omit<Route, 'answer'> {
  const [, method, path] = /^([A-Z]+) (\/\S*)$/.exec(route) ?? []
  if (method === undefined) throw invalidValue('stub', 'called with routes such as "GET /users/:id"', route)
  const parts = path.split('/').map((part) => {
    const name = /^:(\w+)$/.exec(part)?.[1]
    return name === undefined ? escapeStringRegexp(part) : `(?<${name}>[^/]+)`
  })
  return { method, path: new RegExp(`^${parts.join('/')}$`) }
}

/** Starts the HTTP server of a stub, and returns its exports. */
export function serve(
  routes: readonly Route[],
  ports: readonly number[],
): { readonly requests: readonly StubRequest[] } {
  const requests: StubRequest[] = []
  const listener: http.RequestListener = (incoming, response) => {
    let text = ''
    incoming.setEncoding('utf8').on('data', (part: string) => (text += part))
    incoming.on('end', () => {
      const { pathname: path, searchParams } = new URL(incoming.url!, 'http://stub')
      const { method = 'GET', headers } = incoming
      const route = routes.find((one) => one.method === method && one.path.test(path))
      const params = { ...route?.path.exec(path)?.groups }
      const query = Object.fromEntries(searchParams)
      const request = { method, path, params, query, headers, body: parseJsonOrString(text) }
      requests.push(request)
      const answer = typeof route?.answer === 'function' ? (route.answer(request) as unknown) : route?.answer
      const send = (given: unknown): void => {
        const { status, headers: own, body } = route === undefined ? NOT_FOUND : asResponse(given)
        response.writeHead(status, { 'content-type': 'application/json', ...own })
        response.end(body === undefined ? undefined : JSON.stringify(body))
      }
      if (answer instanceof Promise) void answer.then(send)
      else send(answer)
    })
  }
  for (const port of ports) http.createServer(listener).listen(port)
  return { requests }
}

const NOT_FOUND: StubResponse = { status: 404, body: { error: 'the stub has no such route' } }

const asResponse = (answer: unknown): StubResponse =>
  isResponse(answer) ? answer : { status: 200, body: answer }

function isResponse(answer: unknown): answer is StubResponse {
  const { status, headers = {}, body: _, ...others } = Object(answer) as Readonly<Record<string, unknown>>
  const isStatus = typeof status === 'number' && Number.isInteger(status) && status >= 200 && status < 600
  return (
    isStatus && typeof headers === 'object' && !Array.isArray(headers) && Object.keys(others).length === 0
  )
}
