/** Counts HTTP responses per run, and sums them over all seeds. */

/** One server's HTTP responses for one route. @public */
export interface RouteAnswers {
  readonly server: string
  /** The method and the path without its query. Parts of the path that contain a digit are replaced: `GET /v1/orders/:id`. */
  readonly route: string
  /** Whether clients or other servers sent the requests. */
  readonly from: 'clients' | 'servers'
  /** The number of responses by status. `none` counts the requests without a response. */
  readonly statuses: Readonly<Record<string, number>>
}

/** The HTTP response statistics of the programs under test, for one run or for all seeds. @public */
export interface Traffic {
  readonly answers: readonly RouteAnswers[]
  /**
   * The bodies of HTTP/1 responses with status 500 or above, the most frequent first: at most 50, each of at most 200 characters. Bodies
   * that differ only in words with digits are merged: `order 17 failed` and `order 18 failed` become `order * failed`. Absent if there are
   * none.
   */
  readonly reasons?: readonly {
    readonly server: string
    readonly status: number
    readonly body: string
    readonly times: number
  }[]
  /**
   * The servers that no request reached. A program that listens on no port, such as a worker, is listed only if it never connected to
   * another node.
   */
  readonly unreached: readonly string[]
}

/** The largest number of routes of one server that are counted separately. */
const MAX_ROUTES = 25

/** The name under which a server's routes beyond the limit are counted. */
export const OTHER_ROUTES = 'other routes'

/** Counts HTTP responses by server, route and status. */
export class ResponseCounts {
  private readonly bySource = new Map<string, Map<string, RouteAnswers>>()

  add({ server, route, from, statuses }: RouteAnswers): void {
    const source = `${from} ${server}`
    const routes = this.bySource.get(source) ?? new Map<string, RouteAnswers>()
    this.bySource.set(source, routes)
    const counted = routes.has(route) || routes.size < MAX_ROUTES ? route : OTHER_ROUTES
    const sums = { ...routes.get(counted)?.statuses }
    for (const [status, times] of Object.entries(statuses)) sums[status] = (sums[status] ?? 0) + times
    routes.set(counted, { server, route: counted, from, statuses: sums })
  }

  /** Returns the counts, those of clients first, sorted by server and route. */
  list(): RouteAnswers[] {
    const sorted = <T>(map: ReadonlyMap<string, T>): T[] => [...map.keys()].sort().map((key) => map.get(key)!)
    return sorted(this.bySource).flatMap(sorted)
  }
}

/** Adds the traffic of a run to that of earlier runs. */
export function addTraffic(sum: Traffic | undefined, more: Traffic): Traffic {
  if (sum === undefined) return more
  const counts = new ResponseCounts()
  for (const answers of [...sum.answers, ...more.answers]) counts.add(answers)
  const unreached = sum.unreached.filter((id) => more.unreached.includes(id))
  const reasons = new ErrorBodyCounter([...(sum.reasons ?? []), ...(more.reasons ?? [])])
  return {
    answers: counts.list(),
    ...reasons.field(),
    unreached,
  }
}

/** The count of one server's error responses (status 500 or above) with the same status and body. */
export interface ErrorBodyCount {
  readonly server: string
  readonly status: number
  readonly body: string
  readonly times: number
}

/** The maximum number of distinct error bodies that a run counts, and that a result keeps (the most frequent). */
const MAX_COUNTED_BODIES = 1000
const MAX_KEPT_BODIES = 50

/** Matches a word with a digit, such as an id or a part of a time. */
const WORD_WITH_DIGIT = /((?<![\w-])(?=[\w-]*\d)[\w-]+|\*)/

/** Counts the bodies of server errors. Bodies that differ only in words with digits count as one, with `*` for the words that differ. */
export class ErrorBodyCounter {
  private readonly byKey = new Map<string, ErrorBodyCount>()

  constructor(reasons: readonly ErrorBodyCount[] = []) {
    for (const reason of reasons) this.add(reason)
  }

  add(reason: ErrorBodyCount): void {
    const parts = reason.body.split(WORD_WITH_DIGIT)
    const key = JSON.stringify([reason.server, reason.status, parts.filter((_, i) => i % 2 === 0)])
    const known = this.byKey.get(key)
    if (known === undefined) {
      if (this.byKey.size < MAX_COUNTED_BODIES) this.byKey.set(key, reason)
      return
    }
    const merged = known.body.split(WORD_WITH_DIGIT).map((part, i) => (part === parts[i] ? part : '*'))
    this.byKey.set(key, { ...known, body: merged.join(''), times: known.times + reason.times })
  }

  /** Returns the `reasons` field of a `Traffic`. */
  field(): { readonly reasons?: readonly ErrorBodyCount[] } {
    const reasons = [...this.byKey.keys()].sort().map((key) => this.byKey.get(key)!)
    return reasons.length === 0
      ? {}
      : { reasons: reasons.sort((a, b) => b.times - a.times).slice(0, MAX_KEPT_BODIES) }
  }
}
