import type { Operation } from './operation.js'
import { roleOf } from './roles.js'
import type { HttpAnswer, HttpRequest, RequestOptions, Sending, Session } from './source.js'
import { HEALTH } from './words/routes.js'

const USUAL = ['', '/api', '/api/v1', '/v1']

/** Matches the scheme and the host of an address, if it has them. */
const HOST = /^(\w*:)?\/\/[^/]*|^[^/]+/

const exists = ({ status, httpStatus = status }: HttpAnswer): boolean => ![0, 404, 405].includes(httpStatus)

export const prefixOf = (server: string): string => server.replace(HOST, '').replace(/\/+$/, '')

/** Finds the origin and the prefix of routes by trying, because the hosts of a document are not those of the simulation. */
export class Addresses {
  /** The possible addresses for each list of servers. One is left when it is known. */
  private readonly bases = new Map<string, readonly string[]>()
  /** The number of requests that may still be sent to all possible addresses. */
  private doubts = 5

  constructor(
    private readonly session: Session,
    private readonly options: RequestOptions,
  ) {}

  async locate(operations: readonly Operation[]): Promise<void> {
    for (const key of new Set(operations.map(({ servers }) => servers.join()))) {
      const group = operations.filter(({ servers }) => servers.join() === key)
      const { url } = this.options
      this.bases.set(key, url === undefined ? await this.tried(group) : [url.replace(/\/+$/, '')])
    }
  }

  urlOf({ servers }: Operation, path: string): string {
    return joined(this.bases.get(servers.join())![0] ?? '', path)
  }

  /** Sends a request whose URL is from `urlOf`. While the address is unknown, it tries the others after status 404. */
  async send({ servers }: Operation, request: HttpRequest, sending: Sending): Promise<HttpAnswer> {
    const [first, ...others] = this.bases.get(servers.join())!
    const answer = await this.session.send(request, sending)
    if (exists(answer)) this.bases.set(servers.join(), [first])
    if (exists(answer) || others.length === 0 || this.doubts-- <= 0) return answer
    for (const base of others) {
      const moved = (one: HttpRequest): HttpRequest => ({
        ...one,
        url: joined(base, one.url.slice(first.length)),
      })
      const other = await this.session.send(moved(request), {
        ...sending,
        variants: sending.variants?.map(moved),
      })
      if (!exists(other)) continue
      this.bases.set(servers.join(), [base])
      return other
    }
    return answer
  }

  private async tried(group: readonly Operation[]): Promise<string[]> {
    const { servers } = group[0]
    const named = this.session.origins.filter((origin) =>
      servers.some((one) => `${one}/`.startsWith(`${origin}/`)),
    )
    const origins = named.length > 0 ? named : this.session.origins
    const bases = [...new Set([...servers.map(prefixOf), ...USUAL])].flatMap((prefix) =>
      origins.map((origin) => origin + prefix),
    )
    if (named.length > 0) return [bases[0]]
    // A route with a parameter may answer 404 although it exists. Logins are often limited, and health checks often stand outside the prefix.
    const rank = (one: Operation): number => (HEALTH.isIn(one.path) ? 2 : roleOf(one) === 'login' ? 1 : 0)
    const probes = group
      .filter(({ call }) => call === undefined)
      .filter((one) => !one.path.includes('{') && one.path !== '/' && ['login', 'read'].includes(roleOf(one)))
      .sort((a, b) => rank(a) - rank(b))
      .slice(0, 3)

    let guarded: string | undefined
    for (const { route, method, path } of probes) {
      for (const base of bases) {
        const url = joined(base, path)
        const request = { route, method, url, headers: { ...this.options.headers } }
        const answer = await this.session.send(request, { isUndone: true })
        const { status, headers } = answer
        const isPage = status === 200 && String(headers['content-type']).includes('html')
        if (!exists(answer) || isPage) continue
        // A guard may refuse all paths, also those that do not exist.
        if ((status !== 401 && status !== 403) || base === bases[0]) return [base]
        guarded ??= base
      }
      if (guarded !== undefined) break
    }
    return guarded === undefined ? bases : [guarded, ...bases.filter((base) => base !== guarded)]
  }
}

/** Some documents repeat the prefix in their paths. */
const joined = (base: string, path: string): string =>
  path.startsWith(`${prefixOf(base)}/`)
    ? base.slice(0, base.length - prefixOf(base).length) + path
    : base + path
