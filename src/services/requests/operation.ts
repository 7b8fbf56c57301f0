import { isObject } from '../../engine/input/index.js'
import { isCall } from './calls/status.js'

export { itemsOf, jsonIn } from './json.js'

export type Fields = Readonly<Record<string, unknown>>
export type Scalar = string | number | boolean

/** A JSON schema whose references are resolved. It may contain itself. */
export type Schema = Fields

/** How a list or an object is written. */
export interface Serialisation {
  /** A style of OpenAPI 3, `tabDelimited`, or `json`. Default: a list repeats its name in a query, and is JSON elsewhere; an object is JSON. */
  readonly style?: string
  readonly explode?: boolean
  readonly allowReserved?: boolean
}

export interface Parameter extends Serialisation {
  readonly name: string
  readonly place: 'path' | 'query' | 'header' | 'cookie'
  readonly schema: Schema
}

/** Matches a parameter in a path. */
export const PARAMETER = /\{([^{}]+)\}/g

export const HEADER_NAME = /^[\w.-]+$/

/** How a request carries a token. */
export interface Credential {
  readonly place: 'header' | 'query' | 'cookie' | 'basic'
  readonly name: string
  /** The text before the token, such as `Bearer `. */
  readonly prefix: string
}

/**
 * A request that can follow a successful answer. Each value is a constant, a runtime expression of OpenAPI such as `$response.body#/id`,
 * `$response.header.Location` or `$request.path.id`, or a text with such expressions in braces.
 */
export interface Link {
  /** The route of that request, as in `Operation.route`. */
  readonly route: string
  /** By the names of its parameters. */
  readonly parameters: Fields
  /** Its whole body, or an object with some of its fields. */
  readonly body?: unknown
}

/** A route, and what a document says about its requests. */
export interface Operation {
  readonly route: string
  readonly method: string
  /** With parameters in braces. */
  readonly path: string
  /** The addresses to which the document adds the path. Their hosts may be missing or wrong. */
  readonly servers: readonly string[]
  /** The parameters that are sent. */
  readonly parameters: readonly Parameter[]
  readonly body?: {
    readonly type: string
    readonly schema: Schema
    /** How the fields of a form are written, by name. */
    readonly encoding?: Readonly<Record<string, Serialisation & { readonly contentType?: string }>>
  }
  readonly credentials: readonly Credential[]
  /** The credentials that it accepts instead. Default: none. */
  readonly otherCredentials?: readonly (readonly Credential[])[]
  /** The requests that use values of its answer. Default: none. */
  readonly links?: readonly Link[]
  /** Present for GraphQL and tRPC. The body is then the input of the call. */
  readonly call?: Call
}

/** The parts of a request that make it a call. */
export interface Message {
  readonly method: string
  /** The path and the query. */
  readonly target: string
  readonly body?: string | undefined
}

/** An operation of GraphQL or a procedure of tRPC. */
export interface Call {
  readonly kind: 'query' | 'mutation'
  /** The root field or the procedure, such as `buy` or `cart.add`. Several in one request are joined by `+`. */
  readonly name: string
  /** The path that all calls of its service share. */
  readonly endpoint: string
  /** Returns the request that carries an input. */
  readonly wrap: (input: unknown) => Message
  /** Returns the result in a successful answer. */
  readonly unwrap: (json: unknown) => unknown
}

export const isScalar = (value: unknown): value is Scalar =>
  typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean'

/** Returns the fields of an object; none for other values. */
export const fieldsOf = (value: unknown): Fields => (isObject(value) ? value : {})

/** Returns a string, a number or a boolean as text, and other values as an empty text. */
export const textIn = (value: unknown): string => (isScalar(value) ? String(value) : '')

/** Returns a name in the form in which names are compared: `user_id` and `userId` are equal. */
export const plain = (name: string): string => name.toLowerCase().replace(/[^\p{L}\d]/gu, '')

export const singular = (word: string): string =>
  plain(word)
    .replace(/ies$/, 'y')
    .replace(/(?<=ss|x|ch|sh|tus)es$|(?<![su])s$/, '')

export const isSuccess = ({ status }: { readonly status: number }): boolean => status >= 200 && status < 400

export const isReading = ({
  method,
  route = '',
}: {
  readonly method: string
  readonly route?: string
}): boolean => (isCall(route) ? route.startsWith('query ') : ['GET', 'HEAD', 'OPTIONS'].includes(method))

export const isUpdating = ({ method }: { readonly method: string }): boolean =>
  method === 'PUT' || method === 'PATCH'

export const isNumeric = ({ type }: Schema): boolean => type === 'integer' || type === 'number'

/** Returns the word before the token in the value of a header, with its space; an empty text if there is none. */
export const schemeOf = (value: string): string => /^\w+ /.exec(value)?.[0] ?? ''

/** Returns the texts and numbers in a value, each with the keys that lead to it. */
export function leavesOf(
  value: unknown,
  keys: readonly string[] = [],
): [keys: readonly string[], text: string][] {
  if (isScalar(value)) return typeof value === 'boolean' ? [] : [[keys, String(value)]]
  const entries = typeof value === 'object' && value !== null && keys.length < 20 ? Object.entries(value) : []
  return entries.flatMap(([key, one]) => leavesOf(one, [...keys, key]))
}

export const isDenied = ({ status }: { readonly status: number }): boolean => status === 401 || status === 403

/** Returns an object with the same keys and other values. */
export const mapValues = <A, B>(
  fields: Readonly<Record<string, A>>,
  change: (value: A, key: string) => B,
): Record<string, B> =>
  Object.fromEntries(Object.entries(fields).map(([key, value]) => [key, change(value, key)]))

export function append<T>(lists: Map<string, T[]>, key: string, item: T): void {
  if (lists.has(key)) lists.get(key)!.push(item)
  else lists.set(key, [item])
}
