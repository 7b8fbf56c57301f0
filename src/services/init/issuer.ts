/** Finds out whether a service needs an OpenID Connect issuer, and which claims it wants. */
import { isIP } from 'node:net'
import { oidcIssuer } from 'seedbed/node'
import { mapValues } from '../requests/index.js'
import { code } from './code.js'
import type { Companion } from './companion.js'
import type { Project } from './project.js'
import { hostName } from './servers.js'
import type { WebCall, WebCalls } from './web-calls.js'

/** Sends a request that needs a login with this bearer token, and returns the status. */
export type Guarded = (token: string) => Promise<number>

interface Claims {
  readonly iss?: string | undefined
  readonly aud?: string | readonly string[] | undefined
}

/** An issuer that has been added for a trial. */
export interface Trial {
  /** The project without it. */
  readonly before: Project
  readonly node: string
  /** The address of the keys or the discovery document, as the service has called it. */
  readonly url: URL
  readonly port: number | undefined
  /** The values that may be the claims, the most likely first. */
  readonly issuers: readonly string[]
  readonly audiences: readonly string[]
}

const DISCOVERY = /\/\.well-known\/(?:openid-configuration|oauth-authorization-server)/
/** The paths of keys at common providers. A service may fetch them before it has seen a token. */
const KEYS = /\/(?:jwks|certs)(?:\.json)?$/
/** The largest numbers of values that are tried. All audiences are in one token, which must fit into a header. */
const [MAX_ISSUERS, MAX_AUDIENCES] = [12, 80]

const inBase64 = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString('base64url')
const isStated = ({ pathname }: URL): boolean => DISCOVERY.test(pathname) || KEYS.test(pathname)
const withoutSlash = (text: string): string => text.replace(/\/$/, '')

/** A token with a wrong signature. A service must fetch the keys to find that out. */
const FORGED = [
  inBase64({ alg: 'RS256', typ: 'JWT', kid: 'seedbed' }),
  inBase64({ sub: 'user1', exp: 4_000_000_000 }),
  Buffer.alloc(256, 1).toString('base64url'),
].join('.')

/** Watches one start of a service. */
export class IssuerSearch {
  private readonly causedByToken: WebCall[] = []
  private accepted: Claims | undefined

  constructor(
    private readonly calls: WebCalls,
    private readonly trial?: Trial,
  ) {}

  /** Runs in a client of the simulation, after the same request has been refused without a token. */
  readonly probe = async (send: Guarded): Promise<void> => {
    const before = this.calls.all.length
    const refusal = await send(FORGED)
    this.causedByToken.push(...this.calls.all.slice(before))
    if (this.trial !== undefined) this.accepted ??= await acceptedClaims(this.trial, send, refusal)
  }

  /** Whether the trial has given no sign that the address is one of an issuer. It may be a service that checks tokens itself. */
  get isInVain(): boolean {
    return this.trial !== undefined && this.accepted === undefined && !isStated(this.trial.url)
  }

  /** Returns the project with an issuer at the address from which it has failed to get keys; undefined if there is none. */
  begin(project: Project): [Project, Trial] | undefined {
    const nodes = [...Object.keys(project.programs), ...project.companions.map(({ name }) => name)]
    const isMissing = ({ method, url, status = 400, hasCredentials }: WebCall): boolean =>
      method === 'GET' && status >= 400 && !hasCredentials && !nodes.includes(url.hostname)
    const stated = this.calls.all.filter(({ url }) => isStated(url))
    const url = [...stated, ...this.causedByToken].find(isMissing)?.url
    const placed = url && placedAt(url, project, nodes)
    if (url === undefined || placed === undefined) return undefined
    const [changed, node] = placed
    const trial = {
      before: project,
      node,
      url,
      port: Number(url.port) || undefined,
      ...candidatesIn(changed, url),
    }
    // The name of the user carries the claims, so one start can try all of them.
    const create = () =>
      oidcIssuer({
        ...optionsOf(trial, {}),
        claims: (user) => (user.startsWith('{') ? (JSON.parse(user) as Record<string, unknown>) : {}),
      })
    const companions = [...changed.companions, { ...companionFor(trial, {}), create }]
    return [{ ...changed, companions }, trial]
  }

  /** Returns the project with the claims that it has accepted in the trial. */
  end(project: Project): Project {
    const { trial, accepted } = this
    if (trial === undefined) return project
    const note =
      `the service asks ${trial.url.origin}${trial.url.pathname} how to verify tokens, so the scenario has an oidcIssuer; ` +
      (accepted === undefined
        ? 'no token of it was seen to work: check `issuer`, and add `audience` or `claims`'
        : '`seedbed races` takes tokens from it; add `claims` if users need roles')
    return {
      ...project,
      companions: project.companions.map((one) =>
        one.name === trial.node ? companionFor(trial, accepted ?? {}) : one,
      ),
      notes: [...project.notes, note],
    }
  }
}

/** Returns the name of a node that gets the requests to a URL, and the project that sends them there. */
function placedAt(url: URL, project: Project, nodes: readonly string[]): [Project, string] | undefined {
  const { hostname, href, host } = url
  const isLocal = ['localhost', '127.0.0.1', '[::1]'].includes(hostname)
  if (!isLocal && isIP(hostname) === 0)
    return hostName(hostname) === hostname ? [project, hostname] : undefined
  let node = 'issuer'
  while (nodes.includes(node)) node += '-oidc'
  // The service may listen at this port itself, so only the most specific variable is changed.
  const [value] = Object.values(project.programs)
    .flatMap(({ env = {} }) => Object.values(env))
    .filter((one) => one.includes(host) && href.startsWith(one))
    .sort((a, b) => b.length - a.length)
  if (value === undefined && !isLocal) return undefined
  const forwarded = { [url.port || (url.protocol === 'https:' ? 443 : 80)]: node }
  if (isLocal && value !== href) {
    const programs = mapValues(project.programs, (one) =>
      one.forward ? { ...one, forward: { ...one.forward, ...forwarded } } : one,
    )
    return [{ ...project, programs, forward: { ...project.forward, ...forwarded } }, node]
  }
  const moved = (text: string): string => (text === value ? text.replace(hostname, node) : text)
  const programs = mapValues(project.programs, (one) => ({ ...one, env: mapValues(one.env ?? {}, moved) }))
  return [{ ...project, programs }, node]
}

/** Returns the parts of the URL, the values of variables, and the texts in the code near the options of libraries for tokens. */
function candidatesIn({ programs, hints }: Project, url: URL): Pick<Trial, 'issuers' | 'audiences'> {
  const inCode = [...hints.values()]
    .flatMap(({ sources }) => [...sources.code.values()])
    .flatMap((text) => [...text.matchAll(/\b(?:issuer|iss|audience|aud)\b[^\n'"`]{0,80}['"`]([^\s'"`]+)/gi)])
    .map(([, text]) => text)
  const values = [...inCode, ...Object.values(programs).flatMap(({ env = {} }) => Object.values(env))].filter(
    (one) => /^[^\s$]{2,100}$/.test(one),
  )
  const parts = url.pathname
    .split(DISCOVERY.test(url.pathname) ? DISCOVERY : /\/\.well-known\//)[0]
    .split('/')
  const prefixes = parts.map((_, i) => url.origin + parts.slice(0, parts.length - i).join('/'))
  const bases = prefixes.filter((one) => one !== url.href)
  const stated = bases.flatMap((base) => values.filter((one) => withoutSlash(one) === base))
  const issuers = [
    ...(DISCOVERY.test(url.pathname)
      ? [...stated.filter((one) => withoutSlash(one) === bases[0]), bases[0]]
      : []),
    ...stated,
    ...bases.flatMap((base) => [base, `${base}/`]),
  ]
  return {
    issuers: [...new Set([...issuers.slice(0, MAX_ISSUERS), ...values.slice(0, MAX_AUDIENCES)])],
    audiences: [...new Set([...values, ...issuers])].slice(0, MAX_AUDIENCES),
  }
}

/** Returns the claims with which a request gets another status than with a wrong signature. */
async function acceptedClaims(trial: Trial, send: Guarded, refusal: number): Promise<Claims | undefined> {
  const works = async (claims: Claims): Promise<boolean> => {
    const user = { ...claims, name: 'user1', preferred_username: 'user1', email: 'user1@example.com' }
    const body = new URLSearchParams({ grant_type: 'password', username: JSON.stringify(user) })
    const answer = await fetch(`http://${trial.node}/token`, { method: 'POST', body })
    const status = await send(((await answer.json()) as { access_token: string }).access_token)
    return status !== refusal && status !== 401
  }
  for (const iss of trial.issuers) {
    if (!(await works({ iss, aud: trial.audiences }))) continue
    for (const aud of [undefined, ...trial.audiences]) if (await works({ iss, aud })) return { iss, aud }
  }
  return undefined
}

function optionsOf({ issuers, port }: Trial, { iss = issuers[0], aud }: Claims): object {
  const isImplied = port === undefined || (URL.canParse(iss) && new URL(iss).port === String(port))
  return { issuer: iss, ...(aud !== undefined && { audience: aud }), ...(!isImplied && { port }) }
}

const companionFor = (trial: Trial, claims: Claims): Companion => ({
  name: trial.node,
  imported: "import { oidcIssuer } from 'seedbed/node'",
  text: `oidcIssuer(${code(optionsOf(trial, claims), 4)})`,
  env: {},
  files: {},
  port: undefined,
  create: () => oidcIssuer(optionsOf(trial, claims)),
})
