/** Turns a written request into an operation, as if an OpenAPI document had described it. */
import { InputError } from '../../engine/input/index.js'
import { routeOfCall } from './calls/call.js'
import { callIn } from './calls/written.js'
import {
  type Credential,
  type Fields,
  HEADER_NAME,
  jsonIn,
  type Operation,
  type Parameter,
  plain,
  schemeOf,
  singular,
  textIn,
} from './operation.js'
import { hostAndRest } from './step-urls.js'
import { escaped } from './styles.js'
import { FILE, Upload } from './uploads.js'
import { expanded, splitAround, VARIABLE, wordOf } from './variables.js'
import { CREDENTIAL_HEADER, PREFIX_VARIABLE, WRITTEN_ID } from './words/fields.js'
import type { Program } from './written/expressions.js'

/** A request of a Postman collection or a `.http` file. Its texts may contain variables. */
export interface ScriptedRequest {
  /** Its place in messages. */
  readonly place: string
  /** The name by which later steps refer to its answer. */
  readonly name?: string
  /** The comments before it, with its title. */
  readonly comments?: string
  readonly method: string
  readonly url: string
  /** Names are in lower case, except for variables in them. */
  readonly headers: Readonly<Record<string, string>>
  /** The `Authorization` that it has if its bearer token is empty; empty for none. Default: it stays. */
  readonly withoutToken?: string
  /** A text, a file, or the fields of a form. */
  readonly body?: string | Upload | Fields
  /** The content types of the fields of a form. */
  readonly encoding?: Readonly<Record<string, { readonly contentType: string }>>
  /** The files for the marks `UPLOAD` in a text, in their order. */
  readonly files?: readonly Upload[]
  /** Whether the reader has put an operation of GraphQL into JSON, so that the values in it must be escaped. */
  readonly isEnvelope?: boolean
  /** The values of parameters such as `:id`. */
  readonly inPath?: ReadonlyMap<string, string>
  /** Returns the value that the document gives a variable at this step. */
  readonly declared: (name: string) => string | undefined
  /** The scripts before the request, and those after its answer. */
  readonly before: readonly Program[]
  readonly after: readonly Program[]
}

/** Stands for a file in a body that is written as text. */
export const UPLOAD = '\0file\0'

/** Returns the name of a header in the form of `ScriptedRequest.headers`. */
export const headerName = (name: string): string =>
  name.trim().replace(/\{\{.*?\}\}|[A-Z]/g, (part) => (part.length > 1 ? part : part.toLowerCase()))

/** Collects the requests that cannot be read, so that the others are still sent. */
export class Omissions {
  readonly errors: InputError[] = []
  /** Those that may write count as not raced. */
  readonly unsent = new Map<string, string>()

  get notes(): string[] {
    return this.errors.map(({ message }) => `a request is left out: ${message}`)
  }

  /** @param line - the first line of the request */
  tried<T>(line: string, read: () => T): T[] {
    try {
      return [read()]
    } catch (error) {
      if (!(error instanceof InputError)) throw error
      this.errors.push(error)
      if (/^(POST|PUT|PATCH|DELETE|GRAPHQL)\b/i.test(line)) this.unsent.set(line.slice(0, 100), error.message)
      return []
    }
  }
}

/** The headers that the client sets, whatever a document says. */
export const TRANSPORT_HEADERS = ['host', 'content-length', 'accept-encoding', 'connection']

export interface Prepared extends ScriptedRequest {
  readonly operation: Operation
  /** The path and the query. */
  readonly target: string
}

/** Matches the beginning of a URL that is a host, and not the first part of a path. */
const HOST = /\{\{|[.:]|^localhost$|^$/
/** Parts of a body in JSON. */
const STRING_OR_VARIABLE = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\{[^{}]*\}\}/g
const ID_VARIABLE = /^"\{\{[^{}]*id\}\}"$/i

export function prepared(step: ScriptedRequest): Prepared {
  const { method, place } = step
  const fixed = (text: string): string => expanded(text, (name) => step.declared(name) || undefined, place)
  const headers = Object.fromEntries(
    Object.entries(step.headers)
      .map(([name, value]) => [fixed(name).toLowerCase(), value] as const)
      .filter(([name]) => HEADER_NAME.test(name) && !TRANSPORT_HEADERS.includes(name)),
  )
  for (const text of [step.url, ...Object.values(headers)]) fixed(text)
  const [host, rest] = hostAndRest(step.url)
  const isHost = HOST.test(host)
  const target = (isHost ? rest : `/${host}${rest}`).replace(/^\/?/, '/')
  const [written] = splitAround(target, /\?/)
  const query = target.slice(written.length + 1)
  const parameters: Parameter[] = []
  const parts = splitAround(written, /\//).map((part, i, all) => {
    const [variable] = [...part.matchAll(VARIABLE)].map(([, name]) => name)
    const value = fixed(step.inPath?.get(part.slice(1)) ?? part)
    if (PREFIX_VARIABLE.test(plain(variable ?? '')) && !value.includes('{{')) return value
    const isId = WRITTEN_ID.test(part)
    if (!isId && variable === undefined && !/^:\w+$/.test(part)) return part.replace(/[{}]/g, escaped)
    const word = isId ? 'id' : wordOf(variable ?? part)
    const name = parameters.some((one) => one.name === word)
      ? `${singular(all[i - 1])}${word.replace(/^./, (c) => c.toUpperCase())}`
      : word
    parameters.push({ name, place: 'path', schema: /\{\{|^:/.test(value) ? {} : { example: value } })
    return `{${name}}`
  })
  const isCredential = (name: string): boolean => CREDENTIAL_HEADER.test(name)
  const examples = (from: Iterable<[string, string]>, where: 'query' | 'header'): Parameter[] =>
    [...from].map(([name, value]) => ({
      name,
      place: where,
      schema: value.includes('{{') ? {} : { example: value },
    }))
  const others = Object.entries(headers).filter(
    ([name]) => !isCredential(name) && !['content-type', 'cookie'].includes(name),
  )
  parameters.push(
    ...examples(new URLSearchParams(fixed(query)), 'query'),
    ...examples(
      others.map(([name, value]) => [name, fixed(value)]),
      'header',
    ),
  )
  const credentials = Object.keys(headers)
    .filter(isCredential)
    .map((name): Credential => {
      const prefix = schemeOf(fixed(headers[name]))
      return { place: prefix === 'Basic ' ? 'basic' : 'header', name, prefix }
    })
  const path = parts.join('/')
  const servers = isHost ? [fixed(host).replace(VARIABLE, '')] : []
  const operation = {
    route: `${method} ${path}`,
    method,
    path,
    servers,
    parameters,
    credentials,
    body: bodyOf(step, fixed),
  }
  return { ...step, operation, target }
}

/** Returns a step whose route is its call of GraphQL or tRPC, if it has one. */
export function withCall(step: Prepared): Prepared {
  const { method, target, body, headers, operation, place } = step
  const fixed = (text: string): string => expanded(text, (name) => step.declared(name) || undefined, place)
  const text = typeof body === 'string' ? textWith(body, step.isEnvelope, fixed) : undefined
  const json = text?.replace(STRING_OR_VARIABLE, (part) => (part.startsWith('"') ? part : 'null'))
  const call = callIn({ method, target: fixed(target), body: json }, headers)
  if (call === undefined) return step
  const input = { ...step, headers: {}, body: JSON.stringify(call.input) as string | undefined }
  const parameters = operation.parameters.filter((one) => one.place === 'header')
  return {
    ...step,
    operation: { ...operation, ...routeOfCall(call), parameters, body: bodyOf(input, fixed) },
  }
}

/** Returns a body as an example. A value with an unknown variable becomes null, unless it is an id. */
function bodyOf({ body, headers }: ScriptedRequest, fixed: (text: string) => string): Operation['body'] {
  if (body === undefined) return undefined
  const type = fixed(headers['content-type'] ?? 'application/json')
  if (body instanceof Upload) return { type, schema: { type: 'file' } }
  const text = typeof body === 'string' ? fixed(body) : ''
  if (typeof body === 'string' && type.includes('multipart')) return undefined
  const form =
    typeof body !== 'string'
      ? body
      : type.includes('urlencoded')
        ? Object.fromEntries(new URLSearchParams(text))
        : undefined
  const json = (
    form === undefined
      ? text
      : JSON.stringify(mapped(form, fixed), (_, one: unknown) => (one instanceof Upload ? FILE : one))
  ).replace(STRING_OR_VARIABLE, (part) => (part.includes('{{') && !ID_VARIABLE.test(part) ? 'null' : part))
  const files = Object.entries(form ?? {}).flatMap(([name, one]) =>
    [one].flat()[0] instanceof Upload ? [[name, { type: 'file' }] as const] : [],
  )
  const example = jsonIn(json) ?? text
  return { type, schema: { example, ...(files.length > 0 && { properties: Object.fromEntries(files) }) } }
}

const QUERY_OF_ENVELOPE = /^\{"query":("[^"\\]*(?:\\.[^"\\]*)*")/

/** Returns a body with the values of its variables. */
export function textWith(
  body: string,
  isEnvelope: ScriptedRequest['isEnvelope'],
  fill: (text: string) => string,
): string {
  const match = isEnvelope ? QUERY_OF_ENVELOPE.exec(body) : null
  if (match === null) return fill(body)
  return `{"query":${JSON.stringify(fill(JSON.parse(match[1]) as string))}${fill(body.slice(match[0].length))}`
}

/** Changes the names and the texts of a form. */
export function mapped(form: Fields, change: (text: string) => string): Fields {
  const changed = (one: unknown): unknown =>
    Array.isArray(one) ? one.map(changed) : one instanceof Upload ? one : change(textIn(one))
  return Object.fromEntries(Object.entries(form).map(([name, one]) => [change(name), changed(one)]))
}
