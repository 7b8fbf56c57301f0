import { isObject } from '../../engine/input/index.js'
import type { Addresses } from './addresses.js'
import { wrapped } from './calls/call.js'
import { type Body, encoded, serialised } from './encoding.js'
import { linksFor } from './links.js'
import type { Memory } from './memory.js'
import {
  type Credential,
  fieldsOf,
  isNumeric,
  isScalar,
  isUpdating,
  type Operation,
  type Parameter,
  plain,
  type Scalar,
  type Schema,
} from './operation.js'
import type { Role } from './roles.js'
import { when } from './rules.js'
import type { HttpRequest, RequestOptions } from './source.js'
import type { User } from './user.js'
import type { Field, Values } from './values.js'
import { IDENTITY, PASSWORD, REPETITION, TOKEN } from './words/fields.js'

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
  /** The position of its credentials among the other ones of the operation. Default: it has the first ones. */
  security?: number
  /** The tokens in mails. */
  mailed: readonly string[]
}

/** The values that the references of a request have found. */
interface Links {
  /** The required references for which no value is known. */
  readonly missing: string[]
  /** Whether optional references are left out because no value is known. */
  isIncomplete: boolean
  /** Whether it refers to known things, and whether it does so in optional fields. */
  isLinked: boolean
  hasOptionalLinks: boolean
  /** Whether it has a field for a token. */
  hasToken: boolean
  readonly alternatives: Alternative[]
}

export interface Built extends Readonly<Links> {
  readonly request: HttpRequest
  /** The value of the body. */
  readonly data: unknown
  /** The values of the parameters in the path. */
  readonly inPath: Readonly<Record<string, unknown>>
}

type Parts = Record<Parameter['place'], Record<string, unknown>>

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
    const { operation, user } = attempt
    const { route, method, call } = operation
    const links: Links = {
      missing: [],
      alternatives: [],
      hasToken: false,
      isIncomplete: false,
      isLinked: false,
      hasOptionalLinks: false,
    }
    const { parts, data, content } = this.valuesOf(attempt, links)
    this.sign(attempt, parts, links)
    const { path, query, headers } = serialised(operation, parts)
    const request = {
      route,
      method,
      url: this.addresses.urlOf(operation, path) + (query === '' ? '' : `?${query}`),
      headers: {
        ...headers,
        ...(content && { 'content-type': content.type }),
        ...this.options.headers,
      },
      ...(content && { body: content.body }),
      ...(content?.isBinary && { isBinary: true }),
      ...(user.isLoggedIn && { user: user.label }),
    }
    links.alternatives.reverse().sort((a, b) => a.index - b.index)
    const sent = call && wrapped(call, data, request, (target) => this.addresses.urlOf(operation, target))
    return { ...links, request: sent ?? request, data, inPath: parts.path }
  }

  /** Returns the values of the parameters and of the body. */
  private valuesOf(attempt: Attempt, links: Links): { parts: Parts; data?: unknown; content?: Body } {
    const { operation, added } = attempt
    const { method, body } = operation
    const valueOf = (name: string, schema: Schema, place: string): unknown =>
      this.values.of(name, schema, {
        ...attempt,
        isUpdate: isUpdating(operation),
        known: (field) => this.known(field, place, attempt, links),
      })
    const parts: Parts = { path: {}, query: {}, header: {}, cookie: {} }
    for (const { name, place, schema } of operation.parameters) {
      const value = valueOf(name, schema, place) ?? (place === 'path' ? this.values.word() : undefined)
      if (value !== undefined) parts[place][place === 'header' ? name.toLowerCase() : name] = value
    }
    const schemas = [body?.schema, added].filter((one) => one !== undefined)
    if (schemas.length === 0) return { parts }
    if (body === undefined && operation.call === undefined && ['GET', 'DELETE'].includes(method)) {
      Object.assign(parts.query, fieldsOf(valueOf('', schemas[0], 'query')))
      return { parts }
    }
    const data = repeated(valueOf('', { allOf: schemas }, 'body'))
    return { parts, data, content: encoded(body?.type ?? 'application/json', data, body) }
  }

  /** Returns the value of a field, null to omit it, or undefined to generate it. */
  private known(field: Field, place: string, attempt: Attempt, links: Links): unknown {
    const { operation } = attempt
    const key = plain(field.name)
    links.hasToken ||= TOKEN.isIn(field.name)
    if (field.schema.type === 'array') return undefined
    if (this.given.has(key)) return this.given.get(key)
    if (attempt.isLiteral) return when(isScalar(field.example), field.example)
    // Hashing takes long, and an update of an account races with many requests.
    const isCostly = isUpdating(operation) && PASSWORD.test(key) && !plain(operation.path).includes('pass')
    if (isCostly && !field.isRequired && !attempt.isMinimal) return null
    const found = linksFor(field, place, { ...attempt, users: this.users, memory: this.memory })
    return found && chosen(found, field, place, attempt.pick, links)
  }

  /** Adds the credentials of the user, or those of the options. */
  private sign({ operation, role, user, pick, security = -1 }: Attempt, parts: Parts, links: Links): void {
    const stated = operation.otherCredentials?.[security] ?? operation.credentials
    const credentials = (stated.length > 0 ? stated : [BEARER]).map((one) =>
      one.place === 'header' && one.name === 'authorization'
        ? { ...one, prefix: this.prefix ?? one.prefix }
        : one,
    )
    // A route that has no field for the refresh token expects it in place of the access token.
    const isRefreshing = role === 'refresh' && !links.hasToken
    if (isRefreshing) links.alternatives.push({ name: 'authorization', index: 1 })
    user.sign(
      parts,
      credentials,
      isRefreshing && pick === undefined ? (user.refreshToken ?? user.token) : user.token,
    )
    for (const { place, name, prefix } of credentials)
      if (place !== 'basic' && this.given.has(plain(name)))
        parts[place][name] = prefix + String(this.given.get(plain(name)))
  }
}

/** Returns one of the known values of a reference, and notes the others in `links`. */
function chosen(
  found: readonly Scalar[],
  field: Field,
  place: string,
  pick: Alternative | undefined,
  links: Links,
): unknown {
  const { name, isRequired, schema } = field
  if (found.length === 0) {
    if (isRequired) links.missing.push(name)
    else links.isIncomplete = true
    return isRequired ? undefined : null
  }
  links.alternatives.push(...found.slice(1).map((_, i) => ({ name, index: i + 1 })))
  links.isLinked ||= isRequired || place === 'path'
  links.hasOptionalLinks ||= !isRequired
  return typed(found[pick?.name === name ? Math.min(pick.index, found.length - 1) : 0], schema)
}

const typed = (value: Scalar, schema: Schema): Scalar =>
  schema.type === 'string' && typeof value === 'number'
    ? String(value)
    : isNumeric(schema)
      ? Number(value) || value
      : value

/** Gives fields such as `confirmPassword` the value of the field that they repeat. */
function repeated(data: unknown): unknown {
  if (!isObject(data) || Object.isFrozen(data)) return data
  const made = new Map<string, unknown>(Object.entries(data).map(([name, value]) => [plain(name), value]))
  return Object.fromEntries(
    Object.entries(data).map(([name, value]) => {
      const first = plain(name).replace(REPETITION, '')
      const original = first === plain(name) ? undefined : (made.get(`new${first}`) ?? made.get(first))
      return [name, original ?? repeated(value)]
    }),
  )
}
