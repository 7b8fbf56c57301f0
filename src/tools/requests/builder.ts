import type { Addresses } from './addresses.js'
import { encoded, escaped, queryOf, written } from './encoding.js'
import { linksFor } from './links.js'
import type { Memory } from './memory.js'
import {
  type Credential,
  fieldsOf,
  isScalar,
  type Operation,
  plain,
  type Scalar,
  type Schema,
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
  /** The reference that does not get its most likely value, and the alternatives that have been tried. */
  pick?: Alternative
  readonly tried: Set<string>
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
  /** The required references for which no value is known. */
  readonly missing: readonly string[]
  /** Whether optional references are left out because no value is known. */
  readonly isIncomplete: boolean
  /** Whether it refers to known things, and whether it does so in optional fields. */
  readonly isLinked: boolean
  readonly hasOptionalLinks: boolean
  readonly alternatives: readonly Alternative[]
}

/** A less likely value for a reference, by its position among the known values. */
interface Alternative {
  readonly name: string
  readonly index: number
}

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
    const alternatives: Alternative[] = []
    const situation = { ...attempt, users: this.users, memory: this.memory }
    let [hasToken, isIncomplete, isLinked, hasOptionalLinks] = [false, false, false, false]
    const known = (field: Field, place: string): unknown => {
      const key = plain(field.name)
      hasToken ||= /token/.test(key)
      if (field.schema.type === 'array') return undefined
      if (this.given.has(key)) return this.given.get(key)
      const { name, isRequired } = field
      if (attempt.isLiteral) return isScalar(field.example) ? field.example : undefined
      // Hashing takes long, and an update of an account races with many requests.
      const isCostly = /^(PUT|PATCH)$/.test(method) && PASSWORD.test(key) && !/pass/i.test(path)
      if (isCostly && !isRequired && !attempt.isMinimal) return null
      const found = linksFor(field, place, situation)
      if (found === undefined) return undefined
      alternatives.push(...found.slice(1).map((_, i) => ({ name, index: i + 1 })))
      const index = attempt.pick?.name === name ? Math.min(attempt.pick.index, found.length - 1) : 0
      isLinked ||= found.length > 0 && (isRequired || place === 'path')
      hasOptionalLinks ||= !isRequired && found.length > 0
      if (found.length > 0) return typed(found[index], field.schema)
      if (isRequired) missing.push(name)
      else isIncomplete = true
      return isRequired ? undefined : null
    }
    const valueOf = (name: string, schema: Schema, place: string): unknown =>
      this.values.of(name, schema, {
        ...attempt,
        isUpdate: /^(PUT|PATCH)$/.test(method),
        known: (field) => known(field, place),
      })
    const parts = { path: {}, query: {}, header: {}, cookie: {} } as Record<
      'path' | 'query' | 'header' | 'cookie',
      Record<string, unknown>
    >
    for (const { name, place, schema } of operation.parameters) {
      const value = valueOf(name, schema, place) ?? (place === 'path' ? this.values.word() : undefined)
      if (value !== undefined) parts[place][place === 'header' ? name.toLowerCase() : name] = value
    }
    const isInQuery = body === undefined && /^(GET|DELETE)$/.test(method)
    if (isInQuery && attempt.added) Object.assign(parts.query, fieldsOf(valueOf('', attempt.added, 'query')))
    const schemas = [body?.schema, isInQuery ? undefined : attempt.added].filter((one) => one !== undefined)
    const data = schemas.length === 0 ? undefined : repeated(valueOf('', { allOf: schemas }, 'body'))
    const content = schemas.length === 0 ? undefined : encoded(body?.type ?? 'application/json', data)
    const credentials = (operation.credentials.length > 0 ? operation.credentials : [BEARER]).map((one) =>
      one.place === 'header' && one.name === 'authorization'
        ? { ...one, prefix: this.prefix ?? one.prefix }
        : one,
    )
    // A route that has no field for the refresh token expects it in place of the access token.
    const isRefreshing = role === 'refresh' && !hasToken && attempt.pick === undefined
    if (role === 'refresh' && !hasToken) alternatives.push({ name: 'authorization', index: 1 })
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
    alternatives.reverse().sort((a, b) => a.index - b.index)
    return {
      request,
      data,
      inPath: parts.path,
      missing,
      isIncomplete,
      isLinked,
      hasOptionalLinks,
      alternatives,
    }
  }
}

const typed = (value: Scalar, { type }: Schema): Scalar =>
  type === 'string' && typeof value === 'number'
    ? String(value)
    : /integer|number/.test(textIn(type))
      ? Number(value) || value
      : value

/** Gives fields such as `confirmPassword` the value of the field that they repeat. */
function repeated(data: unknown): unknown {
  if (typeof data !== 'object' || data === null || Array.isArray(data) || Object.isFrozen(data)) return data
  const made = new Map<string, unknown>(Object.entries(data).map(([name, value]) => [plain(name), value]))
  return Object.fromEntries(
    Object.entries(data).map(([name, value]) => {
      const first = plain(name).replace(/confirm(ation|ed)?|repeat(ed)?|again|retype|(?<=password)2/, '')
      const original = first === plain(name) ? undefined : (made.get(`new${first}`) ?? made.get(first))
      return [name, original ?? repeated(value)]
    }),
  )
}
