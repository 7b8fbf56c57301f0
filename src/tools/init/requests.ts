import type { VisitorRequest } from 'seedbed/node'
import { documentIn, documentPaths, holdsDocument, type Served } from '../requests/index.js'
import type { Visit } from './survey.js'
import { fieldsOf } from './files.js'
import type { Hints } from './project.js'
import { type Route, routesIn, routesOf, schemaBodies } from './routes.js'

interface Answer {
  /** 0 if there was no answer. */
  readonly status: number
  readonly text: string
  /** Whether the program has called another node meanwhile. */
  readonly works: boolean
}

/** The largest numbers of requests for one port that are tried, and that the scenario gets of each method. */
const MOST_TRIED = 500
const MOST_KEPT = 3
/** The number of requests without an answer after which a port is given up. Each may cost a restart of the program. */
const MOST_UNANSWERED = 3
/** The time that a request may take, ms. */
const PATIENCE = 3000
const UNKNOWN = 'no-such-route'

/** Finds the requests that succeed, by trying them in a simulation. */
export class RequestFinder {
  /** The successful requests by program. */
  readonly found = new Map<string, VisitorRequest[]>()
  /** Requests that get a server error or no answer. */
  readonly failing: VisitorRequest[] = []
  readonly notes: string[] = []
  private readonly routes: ReadonlyMap<
    string,
    { readonly guessed: Route[]; readonly described: string[]; readonly bodies: unknown[] }
  >
  private count = 0

  constructor(hints: ReadonlyMap<string, Hints>) {
    // Code in the simulation cannot read the real files.
    this.routes = new Map(
      [...hints].map(([name, own]) => [
        name,
        {
          guessed: routesOf(own),
          described: documentPaths([...own.sources.code.values()]),
          bodies: schemaBodies(own),
        },
      ]),
    )
  }

  /** Runs in a client of the simulation. */
  readonly visit: Visit = async (name, port, callsOf) => {
    const origin = `http://${name}:${port}`
    const ask = (route: Route): Promise<Answer> => this.ask(origin, route, () => callsOf(name))
    const { guessed, described, bodies } = this.routes.get(name)!
    const served: Route[] = []
    let unanswered = 0
    for (const path of described) {
      if (served.length > 0 || unanswered > 0) break
      const { status, text } = await ask({ path })
      served.push(...routesServed({ url: path, status, text }))
      if (status === 0) unanswered++
    }
    const unknown = new Map<string, Answer>()
    // A route with a parameter, or one for all paths, also answers paths that do not exist.
    const isInvented = async ({ path, body }: Route, { status, text }: Answer): Promise<boolean> => {
      if (path === '/' || status === 0 || status === 404) return false
      const other = path.replace(/[^/]*$/, UNKNOWN)
      const key = `${body === undefined} ${other}`
      const answer = unknown.get(key) ?? (await ask({ path: other, body }))
      unknown.set(key, answer)
      return answer.status === status && answer.text.replaceAll(UNKNOWN, path.split('/').at(-1)!) === text
    }
    const all = [...served, ...guessed]
    const keys = all.map(({ path, body }) => `${body === undefined} ${path}`)
    const routes = all.filter((_, i) => keys.indexOf(keys[i]) === i)
    const good: (Route & Answer)[] = []
    const refused: string[] = []
    const broken: string[] = []
    // The root is tried even if there are too many routes.
    for (let route of routes.filter(({ path }, i) => i < MOST_TRIED || path === '/')) {
      const alike = good.filter(
        ({ works, body }) => works && (body === undefined) === (route.body === undefined),
      )
      if (unanswered >= MOST_UNANSWERED || alike.length >= MOST_KEPT) continue
      let first = await ask(route)
      for (const body of route.body === undefined ? [] : bodies)
        if (first.status === 400 || first.status === 422) first = await ask((route = { ...route, body }))
      // The second answer shows whether the request can be repeated.
      const answer = isSuccess(first) ? await ask(route) : first

      if (answer.status === 0) unanswered++
      if (await isInvented(route, answer)) continue
      if (isSuccess(answer)) good.push({ ...route, ...answer, works: first.works && answer.works })
      else if (answer.status === 401 || answer.status === 403) refused.push(route.path)
      else if (route.body === undefined && (answer.status === 0 || answer.status >= 500))
        broken.push(route.path)
    }
    const working = good.filter(({ works }) => works)
    const reading = good.filter(({ body }) => body === undefined)
    // Some servers ignore the method.
    const writing = good.filter(
      ({ path, text }) => !reading.some((one) => one.path === path && one.text === text),
    )
    const kept = working.length > 0 ? working : [...reading.slice(0, MOST_KEPT), ...writing.slice(0, 1)]
    const requests = kept.map(({ path, body }) => ({
      url: origin + path,
      ...(body !== undefined && { body }),
    }))
    this.found.set(name, [...(this.found.get(name) ?? []), ...requests])
    this.failing.push(...broken.slice(0, 1).map((path) => ({ url: origin + path })))
    if (kept.length === 0)
      this.notes.push(`no request to ${origin} was found that succeeds: add one to \`visitors\``)
    // These routes refuse wrong values, not a missing login.
    const guarded = refused.filter((path) => !/log-?in|sign-?in|refresh|reset|verif/i.test(path))
    if (guarded.length > 0)
      this.notes.push(
        `${name} needs a login for ${some(guarded)}: add requests with \`headers\` to \`visitors\``,
      )
    if (broken.length > 0) this.notes.push(`${name} fails without faults at ${some(broken)}`)
  }

  private async ask(origin: string, { path, body }: Route, calls: () => number): Promise<Answer> {
    const before = calls()
    const post = body !== undefined && {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body).replaceAll('{id}', `c1-${++this.count}`),
    }
    try {
      const reply = await fetch(origin + path, { ...post, signal: AbortSignal.timeout(PATIENCE) })
      const text = await reply.text()
      return { status: reply.status, text, works: calls() > before }
    } catch {
      // The supervisor may have to restart the program.
      await new Promise((resolve) => void setTimeout(resolve, PATIENCE))
      return { status: 0, text: '', works: false }
    }
  }
}

const isSuccess = ({ status }: Answer): boolean => status >= 200 && status < 400

function some(all: readonly string[]): string {
  const paths = [...new Set(all)]
  return paths.slice(0, 3).join(', ') + (paths.length > 3 ? ` and ${paths.length - 3} more` : '')
}

function routesServed(served: Served): Route[] {
  try {
    return holdsDocument(served) ? routesIn(fieldsOf(documentIn(served).value)) : []
  } catch {
    return []
  }
}
