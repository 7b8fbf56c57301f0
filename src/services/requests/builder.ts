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
  itemsOf,
  mapValues,
  type Operation,
  type Parameter,
  plain,
  type Scalar,
  type Schema,
} from './operation.js'
import type { Role } from './roles.js'
import { when } from './rules.js'
import type { Field } from './scalars.js'
import { flattened } from './schemas.js'
import type { HttpRequest, RequestOptions } from './source.js'
import { FILE } from './uploads.js'
import type { User } from './user.js'
import type { Values } from './values.js'
import { IDENTITY, PASSWORD, REPETITION, TOKEN } from './words/fields.js'

/** How the next request of a route is built. Each refusal changes it. */
export interface Attempt {
  readonly operation: Operation
  role: Role
  user: User
  /** For references that do not get their most likely value, the position of another one. */
  picks: Readonly<Record<string, number>>
  isMinimal: boolean
  isFresh: boolean
  /** Whether the examples of the document are sent instead of known values. */
  isLiteral?: boolean
  /** Fields that the service asks for, and that the document lacks. */
  added?: Schema
  /** The position of its credentials among the other ones of the operation; -1 for the first ones. */
  security: number
  corrections: Map<string, Schema | null>
  /** Whether the body has only the fields that its schema or the service demands. */
  isBare?: boolean
  /** Makes the values with which requests were seen to get further, by the `slotOf` of their fields. */
  bound: ReadonlyMap<string, () => Scalar>
  /** The values that links of the document give to fields; undefined until the linked route has succeeded. */
  readonly stated: Map<string, Scalar | undefined>
  /** Further headers. `OWN_TOKEN` stands for the token of the user. */
  keys?: HttpRequest['headers'] | undefined
  /** The tokens in mails. */
  mailed: readonly string[]
}

/** The values that the references of a request have found. */
interface Links {
  /** The required references for which no value is known. */
  readonly missing: string[]
  /** Whether a reference has no known value. */
  isIncomplete: boolean
  /** Whether it has a field for a token. */
  hasToken: boolean
  /** The parameters and fields that hold single values. */
  readonly fields: SentField[]
}

export interface SentField extends Pick<Field, 'name' | 'schema'> {
  /** `body`, or the place of a parameter. */
  readonly place: string
  /** Missing if it is left out. */
  readonly value?: Scalar | undefined
  /** The values to which it may refer, the most likely first. */
  readonly known: Scalar[]
}

/** Tells a parameter from a field of the body with the same name. */
export const slotOf = ({ name, place }: Pick<SentField, 'name' | 'place'>): string =>
  place === 'body' ? name : `${place} ${name}`

export interface Built extends Readonly<Links> {
  readonly request: HttpRequest
  /** The value of the body. */
  readonly data: unknown
}

type Parts = Record<Parameter['place'], Record<string, unknown>>

export const OWN_TOKEN = '\0token\0'
const BEARER: Credential = { place: 'header', name: 'authorization', prefix: 'Bearer ' }

/** Builds requests from a document and from what is known about the service. */
export class Builder {
  readonly users: User[] = []
  /** The `keys` of all routes. */
  readonly keys: Record<string, string> = {}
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
    const links: Links = { missing: [], fields: [], hasToken: false, isIncomplete: false }
    const { parts, data, content } = this.valuesOf(attempt, links)
    const sentValues = new Map(
      Object.entries({ ...parts, body: data }).flatMap(([place, all]) =>
        scalarsIn(all)
          .map(([name, value]) => [slotOf({ name, place }), value] as const)
          .reverse(),
      ),
    )
    const fields = links.fields.map((field) => ({ ...field, value: sentValues.get(slotOf(field)) }))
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
    const sent = call && wrapped(call, data, request, (target) => this.addresses.urlOf(operation, target))
    return { ...links, fields, request: sent ?? request, data }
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
    const whole = repeated(valueOf('', { allOf: schemas }, 'body'))
    const data = attempt.isBare ? this.bare(whole, flattened({ allOf: schemas }), attempt) : whole
    return { parts, data, content: encoded(body?.type ?? 'application/json', data, body) }
  }

  private bare(data: unknown, { required }: Schema, { corrections, bound }: Attempt): unknown {
    const isNeeded = ([name, value]: [string, unknown]): boolean =>
      itemsOf(required).includes(name) ||
      bound.has(name) ||
      value === FILE ||
      [corrections, this.given].some((all) => all.has(plain(name)))
    return isObject(data) ? Object.fromEntries(Object.entries(data).filter(isNeeded)) : data
  }

  /** Returns the value of a field, null to omit it, or undefined to generate it. */
  private known(field: Field, place: string, attempt: Attempt, links: Links): unknown {
    const { operation } = attempt
    const key = plain(field.name)
    links.hasToken ||= TOKEN.isIn(field.name)
    if (field.schema.type === 'array') return undefined
    if (this.given.has(key))
      return typed(this.given.get(key)!, { ...field.schema, ...attempt.corrections.get(key) })
    links.fields.push({ name: field.name, schema: field.schema, place, known: [] })
    const make = attempt.bound.get(slotOf({ name: field.name, place }))
    if (make !== undefined) return typed(make(), field.schema)
    if (attempt.isLiteral) return when(isScalar(field.example), field.example)
    // Hashing takes long, and an update of an account races with many requests.
    const isCostly = isUpdating(operation) && PASSWORD.test(key) && !plain(operation.path).includes('pass')
    if (isCostly && !field.isRequired && !attempt.isMinimal) return null
    return this.linked(field, place, attempt, links)
  }

  /** Returns the value of a field that refers to something: by a link of the document, or else by its name. */
  private linked(field: Field, place: string, attempt: Attempt, links: Links): unknown {
    const guessed = linksFor(field, place, { ...attempt, users: this.users, memory: this.memory })
    const stated = attempt.stated.get(field.name)
    links.isIncomplete ||= stated === undefined && attempt.stated.has(field.name)
    const found = stated === undefined ? guessed : [...new Set([stated, ...(guessed ?? [])])]
    const fitting = isNumeric(field.schema) ? found?.filter((one) => !Number.isNaN(Number(one))) : found
    if (fitting === undefined) return undefined
    links.fields.at(-1)!.known.push(...fitting)
    if (fitting.length > 0) return typed(fitting[attempt.picks[field.name]] ?? fitting[0], field.schema)
    links.isIncomplete = true
    return field.isRequired ? void links.missing.push(field.name) : null
  }

  /** Adds the credentials of the user, or those of the options. */
  private sign({ operation, role, user, keys, security }: Attempt, parts: Parts, links: Links): void {
    const stated = operation.otherCredentials?.[security] ?? operation.credentials
    const credentials = stated.length > 0 ? stated : [BEARER]
    // A route that has no field for the refresh token expects it in place of the access token.
    const isRefreshing = role === 'refresh' && !links.hasToken
    const token = isRefreshing && security === -1 ? (user.refreshToken ?? user.token) : user.token
    user.sign(parts, credentials, token)
    this.addKeys(parts, keys, token)
    for (const { place, name, prefix } of credentials)
      if (place !== 'basic' && this.given.has(plain(name)))
        parts[place][name] = prefix + String(this.given.get(plain(name)))
  }

  /** Adds the headers that have let requests in. A key of another route does not replace the user's token. */
  private addKeys(parts: Parts, keys: Attempt['keys'], token: string | undefined): void {
    for (const [name, key] of Object.entries({ ...this.keys, ...keys }))
      if (key.includes(OWN_TOKEN) ? token !== undefined : name !== 'authorization' || !token || keys?.[name])
        parts.header[name] = key.replace(OWN_TOKEN, () => token!)
  }
}

const typed = (value: Scalar, schema: Schema): Scalar =>
  schema.type === 'string' && typeof value === 'number'
    ? String(value)
    : isNumeric(schema)
      ? Number(value) || value
      : value

/** Returns the single values in a value, with the names of their fields. */
export const scalarsIn = (value: unknown, name = ''): [string, Scalar][] =>
  isScalar(value)
    ? [[name, value]]
    : Object.entries(value ?? {}).flatMap(([key, one]) => scalarsIn(one, Array.isArray(value) ? name : key))

/** Gives fields such as `confirmPassword` the value of the field that they repeat. */
function repeated(data: unknown): unknown {
  if (!isObject(data) || Object.isFrozen(data)) return data
  const made = new Map<string, unknown>(Object.entries(data).map(([name, value]) => [plain(name), value]))
  return mapValues(data, (value, name) => {
    const first = plain(name).replace(REPETITION, '')
    const original = first === plain(name) ? undefined : (made.get(`new${first}`) ?? made.get(first))
    return original ?? repeated(value)
  })
}

/** Returns whether a request that is no update would have fields that its schema does not require. Without a list of required fields, all may be needed. */
export function hasOptionalFields({ operation, added }: Attempt): boolean {
  const { properties, required } = flattened(operation.body?.schema)
  const names = itemsOf(required)
  const isOptional = ([name, schema]: [string, unknown]): boolean =>
    !names.includes(name) && flattened(schema).readOnly !== true
  return (
    !isUpdating(operation) &&
    added === undefined &&
    names.length > 0 &&
    Object.entries(fieldsOf(properties)).some(isOptional)
  )
}
