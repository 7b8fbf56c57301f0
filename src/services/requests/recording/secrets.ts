/**
 * Tells which values of a recording are replaced before the search sends them. `private-values.ts` covers all others.
 * Failure files name these secrets by their positions, so a change of the rules would break stored files.
 */
import { isReading, plain } from '../operation.js'
import type { HttpAnswer } from '../source.js'
import { PASSWORD, TOKEN } from '../words/fields.js'
import type { Answers, Origin } from './origins.js'
import { isEmail, isToken } from './shapes.js'
import type { Slot } from './slots.js'

/**
 * `password` and `token` are replaced by other values, unless the service then refuses the request. A `typed` text may also be a coupon, which another value
 * would silently drop.
 */
export type Secrecy = 'password' | 'token' | 'typed'

export interface Exchange {
  readonly method: string
  readonly slots: readonly (Slot & { readonly origins: readonly Origin[] })[]
  readonly answer: HttpAnswer
}

/** Returns a test for the names of passwords: English ones, and those of the password fields in these pages. */
export function passwordNames(pages: readonly HttpAnswer[]): (name: string) => boolean {
  const inputs = pages.flatMap(
    ({ text }) => text.match(/<input\b[^<>]*\btype=["']?password\b[^<>]*>/gi) ?? [],
  )
  const names = new Set(inputs.flatMap((tag) => /\sname=["']?([^"'\s>]+)/.exec(tag)?.[1] ?? []))
  return (name) => names.has(name) || PASSWORD.test(plain(name))
}

export const cookiesSetBy = ({ headers }: HttpAnswer): string[] =>
  [headers['set-cookie'] ?? []].flat().flatMap((line) => /^([^=]+)=[^;]/.exec(line)?.[1] ?? [])

/** Returns the positions of the writing requests whose answer has a value for later headers, or a cookie that most answers lack. */
function loginsAmong(all: readonly Exchange[]): Set<number> {
  const cookies = all.map(({ answer }) => cookiesSetBy(answer))
  const isRare = (name: string): boolean =>
    cookies.filter((set) => set.includes(name)).length * 2 <= all.length
  const rare = new Set([...new Set(cookies.flat())].filter(isRare))
  const inHeaders = all.flatMap(({ slots }) =>
    slots.filter(({ place }) => place === 'header' || place === 'cookie'),
  )
  const issuers = new Set(inHeaders.flatMap(({ origins }) => origins.map(({ step }) => step)))
  return new Set(
    [...all.keys()].filter(
      (n) => !isReading(all[n]) && (issuers.has(n) || cookies[n].some((name) => rare.has(name))),
    ),
  )
}

function isCredential({ place, name, value, origins }: Exchange['slots'][number]): boolean {
  if (isToken(value) || place === 'cookie') return true
  if (value.length < 4 || place === 'path' || origins.length > 0) return false
  const isOwnHeader =
    place === 'header' && /auth|key|\d.*[a-z]|[a-z].*\d/i.test(value.length < 8 ? name : `${name} ${value}`)
  return isOwnHeader || TOKEN.isIn(name) || /secret|apikey/.test(plain(name))
}

/** Returns the secret values, in the order of their first use. */
export function secretsIn(
  all: readonly Exchange[],
  answers: Answers,
  isPassword: (name: string) => boolean,
): Map<string, Secrecy> {
  const secrets = new Map<string, Secrecy>()
  const logins = loginsAmong(all)
  const sent = new Set<string>()
  const add = (value: string, kind: Secrecy): unknown =>
    (kind === 'password' || !secrets.has(value)) && secrets.set(value, kind)
  for (const [n, { slots }] of all.entries()) {
    const passwords = slots.filter(
      ({ place, name, value }) => place !== 'path' && isPassword(name) && value.length >= 4,
    )
    for (const { value } of passwords) add(value, 'password')
    for (const { value } of slots.filter(isCredential)) add(value, 'token')
    const unshown = slots
      .filter(({ place, value }) => place === 'body' && value.length >= 4 && !isEmail(value))
      .map(({ value }) => value)
      .filter(
        (value) =>
          secrets.get(value) !== 'token' && !/^\d{4}-\d\d-|^\d+\.\d+$/.test(value) && !answers.shows(value),
      )
    // No page shows a password. Its request logs in, or has little more than an address.
    const isLogin = passwords.length === 0 && logins.has(n) && unshown.length <= 4
    const isAccount =
      passwords.length === 0 && unshown.length <= 2 && slots.some(({ value }) => isEmail(value))
    const isSuspect = (value: string): boolean =>
      isLogin || (value.length >= 8 && (isAccount || isMixed(value)))
    // A sign-up has sent the text of a login before.
    for (const value of unshown.filter(isSuspect))
      add(value, isLogin && sent.has(value) ? 'password' : 'typed')
    for (const value of unshown) sent.add(value)
  }
  return secrets
}

/** Returns whether a text has what rules for passwords demand. */
const isMixed = (value: string): boolean =>
  /^\S+$/.test(value) && /[a-z]/.test(value) && /[\d!#$%&*?@]/.test(value)
