import type { VisitorRequest } from 'seedbed/node'
import {
  documentIn,
  documentPaths,
  effectiveStatus,
  graphql,
  holdsDocument,
  type HttpAnswer,
  type HttpRequest,
  jsonIn,
  type Served,
} from '../requests/index.js'
import { BODIES } from './bodies.js'
import { describedRoutes, routesIn } from './described-routes.js'
import type { Guarded } from './issuer.js'
import type { Hints } from './project.js'
import type { Route } from './route.js'
import { guessedRoutes } from './routes.js'
import { collected, hasWord, wordsIn } from './rules.js'
import { runningRoutes } from './running-routes.js'
import type { Visit } from './survey.js'

/** A route with one of its bodies. */
interface Request extends Route {
  readonly body?: unknown
}

interface Answer {
  /** 0 if there was no answer. */
  readonly status: number
  readonly text: string
  /** Whether the program has called another node meanwhile. */
  readonly works: boolean
}

type Ask = (request: Request) => Promise<Answer>
type Tried = Request & Answer

/** The requests that the files of a program suggest. */
interface Known {
  readonly described: readonly Route[]
  readonly guessed: readonly Route[]
  readonly files: readonly string[]
  /** The paths at which it may serve an OpenAPI document. */
  readonly documents: readonly string[]
  /** The bodies that its code suggests. */
  readonly bodies: readonly unknown[]
}

/** The largest numbers of requests for one port that are tried, and that the scenario gets of each method. */
const MOST_TRIED = 500
const MOST_KEPT = 3
/** The number of requests without an answer after which a port is given up. Each may cost a restart of the program. */
const MOST_UNANSWERED = 3
/** The time that a request may take, ms. */
const PATIENCE = 3000
const UNKNOWN = 'no-such-route'
/** Words of routes that refuse wrong values, not a missing login. */
const OF_LOGIN = 'login log-in signin sign-in refresh reset verify verification'

/** Finds the requests that succeed, by trying them in a simulation. */
export class RequestFinder {
  /** The successful requests by program. */
  readonly found = new Map<string, VisitorRequest[]>()
  /** Requests that get a server error or no answer. */
  readonly failing: VisitorRequest[] = []
  /** One request that needs a login per port. A port counts if more of its routes need a login than fail. */
  readonly refused: VisitorRequest[] = []
  readonly notes: string[] = []
  private readonly known = new Map<string, Known>()
  private count = 0

  /** @param probe - called for the first routes that need a login */
  constructor(
    hints: ReadonlyMap<string, Hints>,
    private readonly probe?: (send: Guarded) => Promise<void>,
  ) {
    // Code in the simulation cannot read the real files.
    graphql()
    for (const [name, own] of hints) {
      const { routes, notes } = describedRoutes(own.sources)
      this.notes.push(...notes.filter((note) => !this.notes.includes(note)).slice(0, 3))
      this.known.set(name, {
        described: routes,
        guessed: guessedRoutes(own),
        files: own.sources.files,
        documents: documentPaths([...own.sources.code.values()]),
        bodies: collected(BODIES, own.sources),
      })
    }
  }

  /** Runs in a client of the simulation. */
  readonly visit: Visit = async (name, port, callsOf) => {
    const origin = `http://${name}:${port}`
    const known = this.known.get(name)!
    const running = await runningRoutes(origin, send, known.files)
    const all = await tryRoutes(known, running, (request) => this.ask(origin, request, () => callsOf(name)))
    const kept = bestOf(all.filter(isSuccess))
    const guarded = all.filter(
      (one) => [401, 403].includes(one.status) && !hasWord(wordsIn(labelOf(one)), OF_LOGIN),
    )
    for (const route of guarded.slice(0, MOST_KEPT))
      await this.probe?.(async (token) => {
        const headers = { ...route.headers, authorization: `Bearer ${token}` }
        return (await this.ask(origin, { ...route, headers }, () => 0)).status
      })
    const broken = all.filter(({ status, body }) => body === undefined && (status === 0 || status >= 500))
    const forms = all.filter(({ isForm, status }) => isForm === true && [400, 415, 422].includes(status))
    this.found.set(name, [...(this.found.get(name) ?? []), ...kept.map((one) => forVisitors(origin, one))])
    this.failing.push(...broken.slice(0, 1).map((one) => forVisitors(origin, one)))
    if (guarded.length > broken.length) this.refused.push(forVisitors(origin, guarded[0]))
    if (kept.length === 0)
      this.notes.push(`no request to ${origin} was found that succeeds: add one to \`visitors\``)
    if (guarded.length > 0)
      this.notes.push(
        `${name} needs a login for ${some(guarded)}: add requests with \`headers\` to \`visitors\``,
      )
    if (forms.length > 0)
      this.notes.push(
        `${name} takes a form at ${some(forms)}, and visitors send only JSON: add \`clients\` that send it`,
      )
    if (broken.length > 0) this.notes.push(`${name} fails without faults at ${some(broken)}`)
  }

  private async ask(origin: string, request: Request, calls: () => number): Promise<Answer> {
    const before = calls()
    const id = request.body === undefined && request.headers === undefined ? '' : `c1-${++this.count}`
    const { url, headers, body } = JSON.parse(
      JSON.stringify(forVisitors(origin, request)).replaceAll('{id}', id),
    ) as VisitorRequest
    const post = body !== undefined && {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...headers },
      body: JSON.stringify(body),
    }
    const { status, text } = await send({ url, method: 'GET', headers: headers ?? {}, ...post })
    const works = status !== 0 && calls() > before
    return { status: effectiveStatus(request.call ?? '', status, text), text, works }
  }
}

async function send({ url, method, headers, body }: Omit<HttpRequest, 'route'>): Promise<HttpAnswer> {
  try {
    const reply = await fetch(url, { method, headers, body, signal: AbortSignal.timeout(PATIENCE) })
    const text = await reply.text()
    return { status: reply.status, headers: {}, text, json: jsonIn(text) }
  } catch {
    // The supervisor may have to restart the program.
    await new Promise((resolve) => void setTimeout(resolve, PATIENCE))
    return { status: 0, headers: {}, text: '' }
  }
}

const forVisitors = (origin: string, { path, query = '', headers, body }: Request): VisitorRequest => ({
  url: origin + path + query,
  ...(headers && { headers }),
  ...(body !== undefined && { body }),
})

const isSuccess = ({ status }: Answer): boolean => status >= 200 && status < 400
const methodOf = ({ bodies, call }: Route): string =>
  call?.split(' ')[0] ?? (bodies === undefined ? 'GET' : 'POST')
const labelOf = ({ call, path }: Route): string => call ?? path
const routeKey = (route: Route): string => `${methodOf(route)} ${route.path} ${route.call}`

/** Returns the routes that exist, each with its last answer. */
async function tryRoutes(
  { described, guessed, documents, bodies }: Known,
  running: readonly Route[],
  ask: Ask,
): Promise<Tried[]> {
  const served = await servedRoutes(documents, ask)
  let unanswered = served === undefined ? 1 : 0
  const distinct = new Map<string, Route>()
  for (const route of [...(served ?? []), ...described, ...running, ...guessed])
    if (!distinct.has(routeKey(route))) distinct.set(routeKey(route), route)
  const unknown = new Map<string, Answer>()
  const all: Tried[] = []
  // The root is tried even if there are too many routes.
  for (const route of [...distinct.values()].filter(({ path }, i) => i < MOST_TRIED || path === '/')) {
    const alike = all.filter((one) => isSuccess(one) && one.works && methodOf(one) === methodOf(route))
    if (unanswered >= MOST_UNANSWERED || alike.length >= MOST_KEPT) continue
    const tried = await tryBodies(route, route.call === undefined ? bodies : [], ask)
    if (tried.status === 0) unanswered++
    if (!(await isInvented(tried, unknown, ask))) all.push(tried)
  }
  return all
}

/** Sends a route with one body after the other, while the program refuses them. */
async function tryBodies(route: Route, further: readonly unknown[], ask: Ask): Promise<Tried> {
  let last: Tried | undefined
  for (const body of route.bodies === undefined ? [undefined] : new Set([...route.bodies, ...further])) {
    const request = { ...route, body }
    const first = await ask(request)
    // The second answer shows whether the request can be repeated.
    const answer = isSuccess(first) ? await ask(request) : first
    last = { ...request, ...answer, works: first.works && answer.works }
    // A handler without a validator fails if a field is missing.
    if (![400, 409, 422, 500].includes(answer.status)) break
  }
  return last!
}

/**
 * Returns whether a path that does not exist gets the same answer, from a route with a parameter or one for all paths.
 *
 * @param unknown - the answers to such paths so far
 */
async function isInvented(tried: Tried, unknown: Map<string, Answer>, ask: Ask): Promise<boolean> {
  const { path, status, text } = tried
  if (path === '/' || tried.call !== undefined || status === 0 || status === 404) return false
  const end = path.lastIndexOf('/') + 1
  const other = { ...tried, path: path.slice(0, end) + UNKNOWN }
  const answer = unknown.get(routeKey(other)) ?? (await ask(other))
  unknown.set(routeKey(other), answer)
  return answer.status === status && answer.text.replaceAll(UNKNOWN, path.slice(end)) === text
}

/** Returns the requests that make the program call another node, or else a few of each method. */
function bestOf(good: readonly Tried[]): Tried[] {
  const working = good.filter(({ works }) => works)
  const reading = good.filter(({ body }) => body === undefined)
  // Some servers ignore the method.
  const writing = good.filter(
    ({ path, text }) => !reading.some((one) => one.path === path && one.text === text),
  )
  return working.length > 0 ? working : [...reading.slice(0, MOST_KEPT), ...writing.slice(0, 1)]
}

function some(all: readonly Route[]): string {
  const paths = [...new Set(all.map(labelOf))]
  return paths.slice(0, 3).join(', ') + (paths.length > 3 ? ` and ${paths.length - 3} more` : '')
}

/** Returns the routes of the first document that a program serves; undefined if it stops answering. */
async function servedRoutes(paths: readonly string[], ask: Ask): Promise<Route[] | undefined> {
  for (const path of paths) {
    const { status, text } = await ask({ path })
    if (status === 0) return undefined
    const routes = routesOfAnswer({ url: path, status, text })
    if (routes.length > 0) return routes
  }
  return []
}

function routesOfAnswer(served: Served): Route[] {
  try {
    return holdsDocument(served) ? routesIn(documentIn(served), '') : []
  } catch {
    return []
  }
}
