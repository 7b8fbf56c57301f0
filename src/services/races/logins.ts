/** Finds the routes for sign-up and login among the requests that were sent. */
import {
  callIn,
  type HttpAnswer,
  type HttpRequest,
  isCall,
  isReading,
  jsonIn,
  leavesOf,
  PASSWORD,
  plain,
  roleOf,
} from '../requests/index.js'
import { isSuccess } from './trials/http.js'
import type { Visit } from './walk.js'

type Exchange = Pick<Visit, 'request' | 'answer'>

/** Returns the routes whose answer or account has given later requests their credentials, and those that look as if they could. */
export function signUpsAndLogins(visits: readonly Exchange[]): Set<string> {
  const routes = new Set<string>()
  const successes = visits.filter(({ answer }) => isSuccess(answer))
  /** The request whose answer has shown a value first; undefined if a request has shown it before. */
  const issuers = new Map<string, Exchange | undefined>()
  const accounts = new Map<string, readonly string[]>()
  for (const visit of visits) {
    const { request, answer } = visit
    for (const [place, value] of credentialsOf(request)) {
      const issuer = issuers.get(value)?.request
      // A request that only renews its cookie is no login.
      if (issuer !== undefined && !credentialsOf(issuer).some(([other]) => other === place)) {
        routes.add(issuer.route)
        accounts.set(JSON.stringify(issuer), textsIn(dataOf(issuer)))
      }
      if (value.startsWith(BASIC))
        accounts.set(value, Buffer.from(value.slice(BASIC.length), 'base64').toString().split(/:(.*)/s, 2))
    }
    for (const value of [...credentialsOf(request).map(([, one]) => one), ...textsIn(dataOf(request))])
      if (!issuers.has(value)) issuers.set(value, undefined)
    for (const value of isSuccess(answer) ? valuesOf(answer) : [])
      if (!issuers.has(value)) issuers.set(value, visit)
    if (looksLikeOne(visit)) routes.add(request.route)
  }
  // The sign-up is the first request with two values of the login, such as its name and password.
  for (const values of accounts.values()) {
    const signUp = successes.find(({ request, answer }) => {
      const own = new Set([...textsIn(dataOf(request)), ...(isReading(request) ? [] : valuesOf(answer))])
      return values.filter((value) => own.has(value)).length >= Math.max(1, Math.min(2, values.length))
    })
    if (signUp !== undefined) routes.add(signUp.request.route)
  }
  return routes
}

/**
 * Returns whether a request without credentials has two of three signs: the name of a sign-up or login, a password, and success. Without this rule, a
 * sign-up whose account is never used would earn a pass. A name alone never excuses a route that has failed.
 */
function looksLikeOne({ request, answer }: Exchange): boolean {
  const { route, method, headers } = request
  if (method !== 'POST' || isReading(request)) return false
  const data = dataOf(request)
  const body = { type: 'application/json', schema: { example: data } }
  const path = isCall(route) ? `/${route.split(' ')[1].replaceAll('.', '/')}` : route.slice(method.length + 1)
  const role = roleOf({ route, method, path, body, servers: [], parameters: [], credentials: [] })
  // A second login, as by GraphQL beside REST, is sent by a user who has a token.
  if (request.user !== undefined && 'authorization' in headers && !(isCall(route) && role === 'login'))
    return false
  const hasPassword = leavesOf(data).some(([keys]) => PASSWORD.test(plain(keys.at(-1) ?? '')))
  return [role === 'sign-up' || role === 'login', hasPassword, isSuccess(answer)].filter(Boolean).length >= 2
}

const BASIC = 'Basic '

/** Returns the values with which a request may prove who sends it, each with its place. */
function credentialsOf({ headers, url }: HttpRequest): [place: string, value: string][] {
  const { cookie = '', ...others } = headers
  const cookies = [...cookie.matchAll(/([^=;\s]+)=([^;]*)/g)].map(([, name, value]) => [name, value] as const)
  const named = [...Object.entries(others), ...new URLSearchParams(url.split('?')[1])].filter(([name]) =>
    /auth|token|session|jwt|secret|user|(?<!idempotency[-_]?)key/i.test(name),
  )
  return [...cookies, ...named]
    .filter(([name, value]) => value !== '' && !/[cx]srf/i.test(name))
    .map(([name, value]) => [name, value.startsWith(BASIC) ? value : value.replace(/^\w+ /, '')])
}

function valuesOf({ headers, json, text }: HttpAnswer): string[] {
  const { 'set-cookie': cookies = [], ...others } = headers
  return [
    ...[cookies].flat().map((line) => /=([^;]*)/.exec(line)?.[1] ?? ''),
    ...Object.values(others).map((value) => String(value).replace(/^\w+ /, '')),
    ...(json === undefined
      ? [text.trim()]
      : textsIn(json).map((value) => value.replace(/^(Bearer|Token|JWT) /i, ''))),
  ]
}

function dataOf({ route, method, url, headers, body = '' }: HttpRequest): unknown {
  const call = isCall(route) ? callIn({ method, target: url, body }, headers) : undefined
  return call?.input ?? jsonIn(body) ?? Object.fromEntries(new URLSearchParams(body))
}

const textsIn = (value: unknown): string[] => leavesOf(value).map(([, text]) => text)
