import type { Addresses } from './addresses.js'
import { encoded, escaped, queryOf, written } from './encoding.js'
import { kindsOf, type Memory } from './memory.js'
import {
  type Credential,
  type Operation,
  plain,
  type Scalar,
  type Schema,
  singular,
  textIn,
} from './operation.js'
import { IDENTITY, PASSWORD, type Role } from './roles.js'
import type { HttpRequest, RequestOptions } from './source.js'
import type { User } from './user.js'
import type { Field, Values } from './values.js'

/** How the next request of a route is built. Each refusal changes it. */
export interface Attempt {
  readonly operation: Operation
  readonly role: Role
  user: User
  /** Which of the known values is taken for references. */
  choice: number
  isMinimal: boolean
  isFresh: boolean
  /** Whether the examples of the document are sent instead of known values. */
  isLiteral?: boolean
  /** Fields that the service asks for, and that the document lacks. */
  added?: Schema
  readonly corrections: Map<string, Schema | null>
  /** The tokens in mails. */
  mailed: readonly string[]
}

export interface Built {
  readonly request: HttpRequest
  /** The value of the body. */
  readonly data: unknown
  /** The values of the parameters in the path. */
  readonly inPath: Readonly<Record<string, unknown>>
  /** The references for which no value is known. */
  readonly missing: readonly string[]
  /** The largest number of known values for one reference. */
  readonly choices: number
}

const ID = /(^_?|[a-z\d]_|-)(id|uuid|ID)s?$|[a-z\d](Id|ID|Uuid|UUID)s?$|[a-z]_?[sS]lug$/
const LOOKS_LIKE_ID = /^([\da-f]{24}|[\da-f]{8}-[\da-f-]{27}|\{\{.*\}\})$/i
const TOKEN = /token$|^(hash|otp|key)$|code$/
const PERSON =
  /^(.*(user|author|owner|member|customer|profile|friend|assignee|recipient|receiver|participant|followee)|follow)$/
/** Matches routes and fields that are about another user. */
const OTHER =
  /follow|friend|block|invit|member|share|chat|message|recipient|receiver|assignee|participant|target|\bto(?=[A-Z_])/i
const BEARER: Credential = { place: 'header', name: 'authorization', prefix: 'Bearer ' }

/** Builds requests from a document and from what is known about the service. */
export class Builder {
  readonly users: User[] = []
  /** The text before a token in `authorization`, if the service wants another one than the document says. */
  prefix: string | undefined
  private readonly given: ReadonlyMap<string, Scalar>

  /** @param isAccountGiven - whether the address and the password among the values of the options are those of a user */
  constructor(
    private readonly options: RequestOptions,
    private readonly addresses: Addresses,
    private readonly memory: Memory,
    private readonly values: Values,
    isAccountGiven: boolean,
  ) {
    const all = Object.entries(options.values ?? {}).map(([name, value]) => [plain(name), value] as const)
    this.given = new Map(
      all.filter(([key]) => !isAccountGiven || !(IDENTITY.test(key) || PASSWORD.test(key))),
    )
  }

  build(attempt: Attempt): Built {
    const { operation, role, user } = attempt
    const { route, method, path, body } = operation
    const missing: string[] = []
    let [choices, hasToken] = [0, false]
    const made = new Map<string, unknown>()
    const known = (field: Field, place: string): unknown => {
      const key = plain(field.name)
      hasToken ||= /token/.test(key)
      if (field.schema.type === 'array') return undefined
      if (this.given.has(key)) return this.given.get(key)
      const found = attempt.isLiteral ? undefined : this.candidates(attempt, field, place)
      if (found === undefined) return undefined
      choices = Math.max(choices, found.length)
      if (found.length > 0) return typed(found[attempt.choice % found.length], field.schema)
      missing.push(field.name)
      return field.isRequired ? undefined : null
    }
    const valueOf = (name: string, schema: Schema, place: string): unknown =>
      this.values.of(name, schema, { ...attempt, known: (field) => known(field, place) })
    const parts = { path: {}, query: {}, header: {}, cookie: {} } as Record<
      'path' | 'query' | 'header' | 'cookie',
      Record<string, unknown>
    >
    for (const { name, place, schema } of operation.parameters) {
      const value = valueOf(name, schema, place) ?? (place === 'path' ? this.values.word() : undefined)
      if (value !== undefined) parts[place][place === 'header' ? name.toLowerCase() : name] = value
    }
    const schemas = [body?.schema, attempt.added].filter((one) => one !== undefined)
    const data = schemas.length === 0 ? undefined : repeated(valueOf('', { allOf: schemas }, 'body'), made)
    const content = schemas.length === 0 ? undefined : encoded(body?.type ?? 'application/json', data)
    const credentials = (operation.credentials.length > 0 ? operation.credentials : [BEARER]).map((one) =>
      one.place === 'header' && one.name === 'authorization'
        ? { ...one, prefix: this.prefix ?? one.prefix }
        : one,
    )
    // A route that has no field for the refresh token expects it in place of the access token.
    const isRefreshing = role === 'refresh' && !hasToken && attempt.choice === 0
    if (role === 'refresh' && !hasToken) choices = 2
    user.sign(parts, credentials, isRefreshing ? (user.refreshToken ?? user.token) : user.token)
    for (const { place, name, prefix } of credentials)
      if (place !== 'basic' && this.given.has(plain(name)))
        parts[place][name] = prefix + String(this.given.get(plain(name)))
    const cookie = Object.entries(parts.cookie).map(([name, value]) => `${name}=${written(value)}`)
    const query = queryOf(parts.query)
    const filled = path.replace(/\{([^{}]+)\}/g, (_, name: string) => escaped(written(parts.path[name])))
    const request = {
      route,
      method,
      url: this.addresses.urlOf(operation, filled) + (query === '' ? '' : `?${query}`),
      headers: {
        ...Object.fromEntries(Object.entries(parts.header).map(([name, value]) => [name, written(value)])),
        ...(cookie.length > 0 && { cookie: cookie.join('; ') }),
        ...(content && { 'content-type': content.type }),
        ...this.options.headers,
      },
      ...(content && { body: content.body }),
      ...(content?.isBinary && { isBinary: true }),
      ...(user.isLoggedIn && { user: user.label }),
    }
    return { request, data, inPath: parts.path, missing, choices }
  }

  /** Returns the known values for a field; undefined if it refers to nothing, and gets a new value. */
  private candidates(attempt: Attempt, field: Field, place: string): Scalar[] | undefined {
    const { operation, role, user, mailed } = attempt
    const { name, parent, schema, example } = field
    const key = plain(name)
    const defined = (...all: (Scalar | undefined)[]): Scalar[] => [
      ...new Set(all.filter((one) => one !== undefined)),
    ]
    if (
      schema.enum !== undefined ||
      schema.type === 'boolean' ||
      /idempotency|^x?(request|correlation)id/.test(key)
    )
      return undefined
    if (PASSWORD.test(key) && !/token/.test(key)) {
      const isOwn =
        role === 'login' ||
        /old|current|existing/.test(key) ||
        (role === 'spoil' && operation.method === 'DELETE')
      return isOwn && user.fields.has('password') ? defined(user.valueFor(key)) : undefined
    }
    if (/refresh/.test(key) || (role === 'refresh' && /token/.test(key)))
      return defined(user.refreshToken ?? [...user.cookies].find(([one]) => /refresh/i.test(one))?.[1])
    if ((role === 'confirm' || role === 'reset') && TOKEN.test(key)) {
      const stored = [name, `${role === 'reset' ? 'reset' : 'verification'}Token`]
      const answered = stored.flatMap((one) => this.memory.find(one, [], user.label))
      return defined(...mailed.slice(0, 2), ...answered.filter((one) => one !== user.token).slice(0, 2))
    }
    const before = operation.path
      .split(`{${name}}`)[0]
      .split('/')
      .findLast((part) => /^[\w-]{2,}$/.test(part))
    const context =
      place === 'path'
        ? [singular(before ?? ''), ...kindsOf(operation.path.split(`{${name}}`)[0])]
        : parent !== '' && parent !== name && /^_?(uu)?id$/.test(name)
          ? [singular(parent)]
          : []
    const about = singular(key.replace(/(uuid|id)s?$/, '')) || (context[0] ?? '')
    const isIdentity = IDENTITY.test(key)
    const isOther = OTHER.test(operation.path) || OTHER.test(name)
    if (
      isIdentity &&
      (role === 'login' ||
        (/pass|verif|confirm|otp|resend|forgot|magic/i.test(operation.path) && role !== 'sign-up'))
    )
      return user.valueFor(key) === undefined ? undefined : defined(user.valueFor(key))
    const isReference =
      place === 'path' || ID.test(name) || schema.format === 'uuid' || LOOKS_LIKE_ID.test(textIn(example))
    const others = this.users.filter((one) => one !== user)
    const people = isOther ? [...others, user] : [user, ...others]
    if (isIdentity && role !== 'sign-up' && (place !== 'body' || isOther))
      return defined(
        ...people.map((one) => one.valueFor(key)),
        ...this.memory.find(name, context).slice(0, 1),
      )
    // A new thing gets a new id, even if the client chooses it.
    if (place === 'body' && parent === '' && /^_?(uu)?id$/.test(name))
      return operation.method === 'POST'
        ? field.isRequired
          ? undefined
          : []
        : this.memory.find(name, kindsOf(operation.path), user.label)
    if (isReference) {
      const ids = PERSON.test(about) ? people.map((one) => one.fields.get('id')) : []
      const found = defined(...ids, ...this.memory.find(name, context, user.label))
      const kinds = found.length === 0 && PERSON.test(about) ? this.memory.find('userId', []) : found
      const fitting = kinds.filter(
        (one) => !/integer|number/.test(textIn(schema.type)) || !Number.isNaN(Number(one)),
      )
      return defined(
        ...fitting.slice(0, 3),
        ...(fitting.length > 0 && place === 'path' && !LOOKS_LIKE_ID.test(textIn(example))
          ? [example as Scalar | undefined]
          : []),
      )
    }
    // `couponCode` refers to a coupon, except in the request that creates one.
    const isOwnKind =
      operation.method !== 'GET' &&
      kindsOf(operation.path)
        .slice(0, 1)
        .some((kind) => key.startsWith(kind) || /^(code|sku|key)$/.test(key))
    if (
      /(code|token|sku|key)$/.test(key) &&
      !isOwnKind &&
      !/zip|post|pin|country|currency|phone|area|lang/.test(key)
    ) {
      const found = this.memory.find(name, kindsOf(operation.path).slice(1), user.label)
      if (found.length > 0) return found.slice(0, 2)
    }
    // A field with the name of a resource, such as `category`, may hold its id. This is tried when a new value was refused.
    const ids = attempt.corrections.has(key) ? this.memory.find(`${singular(name)}Id`, [], user.label) : []
    return ids.length > 0 ? ids.slice(0, 2) : undefined
  }
}

const typed = (value: Scalar, { type }: Schema): Scalar =>
  type === 'string' && typeof value === 'number'
    ? String(value)
    : /integer|number/.test(textIn(type))
      ? Number(value) || value
      : value

/** Gives fields such as `confirmPassword` the value of the field that they repeat. */
function repeated(data: unknown, made: Map<string, unknown>): unknown {
  if (typeof data !== 'object' || data === null || Array.isArray(data) || Object.isFrozen(data)) return data
  for (const [name, value] of Object.entries(data)) made.set(plain(name), value)
  return Object.fromEntries(
    Object.entries(data).map(([name, value]) => {
      const first = plain(name).replace(/confirm(ation|ed)?|repeat(ed)?|again|retype|(?<=password)2/, '')
      const original = first === plain(name) ? undefined : (made.get(`new${first}`) ?? made.get(first))
      return [name, original ?? repeated(value, new Map())]
    }),
  )
}
