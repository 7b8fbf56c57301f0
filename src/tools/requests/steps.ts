/** Turns a written request into an operation, as if an OpenAPI document had described it. */
import { routeOfCall } from './calls/call.js'
import { callIn } from './calls/written.js'
import { escaped } from './encoding.js'
import {
  type Credential,
  type Fields,
  jsonIn,
  type Operation,
  type Parameter,
  plain,
  schemeOf,
  singular,
  textIn,
} from './operation.js'
import { hostAndRest } from './step-urls.js'
import { FILE } from './values.js'
import { expanded, VARIABLE, wordOf } from './variables.js'
import { CREDENTIAL_HEADER, PREFIX_VARIABLE, WRITTEN_ID } from './words/fields.js'

/** A request of a Postman collection or a `.http` file. Its texts may contain variables. */
export interface Step {
  /** Its place in messages. */
  readonly place: string
  /** The name by which later steps refer to its answer. */
  readonly name?: string
  readonly method: string
  readonly url: string
  /** Names are in lower case. */
  readonly headers: Readonly<Record<string, string>>
  /** A text, or the fields of a form. */
  readonly body?: string | Fields
  /** The values of parameters such as `:id`. */
  readonly inPath?: ReadonlyMap<string, string>
  /** Returns the value that the document gives a variable at this step. */
  readonly declared: (name: string) => string | undefined
  /** The variables that it sets, with the paths of their values in its answer. */
  readonly hints: ReadonlyMap<string, readonly string[]>
}

/** Stands for an image in a multipart body that is written as text. */
export const UPLOAD = '\0image\0'

/** The headers that the client sets, whatever a document says. */
export const TRANSPORT_HEADERS = ['host', 'content-length', 'accept-encoding', 'connection']

export interface Prepared extends Step {
  readonly operation: Operation
  /** The path and the query. */
  readonly target: string
}

/** Matches the beginning of a URL that is a host, and not the first part of a path. */
const HOST = /\{\{|[.:]|^localhost$|^$/
/** Parts of a body in JSON. */
const STRING_OR_VARIABLE = /"(?:[^"\\]|\\.)*"|\{\{[^{}]*\}\}/g
const ID_VARIABLE = /^"\{\{[^{}]*id\}\}"$/i

export function prepared(step: Step): Prepared {
  const { method, headers, place } = step
  const fixed = (text: string): string => expanded(text, (name) => step.declared(name) || undefined, place)
  for (const text of [step.url, ...Object.values(headers)]) fixed(text)
  const [host, rest] = hostAndRest(step.url)
  const isHost = HOST.test(host)
  const target = (isHost ? rest : `/${host}${rest}`).replace(/^\/?/, '/')
  const [written, query = ''] = target.split(/\?(.*)/s)
  const parameters: Parameter[] = []
  const parts = written.split('/').map((part, i, all) => {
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
  const text = typeof body === 'string' ? fixed(body) : undefined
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
function bodyOf({ body, headers }: Step, fixed: (text: string) => string): Operation['body'] {
  if (body === undefined) return undefined
  const type = fixed(headers['content-type'] ?? 'application/json')
  const text = typeof body === 'string' ? fixed(body) : ''
  if (typeof body === 'string' && type.includes('multipart')) return undefined
  const form =
    typeof body !== 'string'
      ? body
      : type.includes('urlencoded')
        ? Object.fromEntries(new URLSearchParams(text))
        : undefined
  const json = (form === undefined ? text : JSON.stringify(mapped(form, fixed))).replace(
    STRING_OR_VARIABLE,
    (part) => (part.includes('{{') && !ID_VARIABLE.test(part) ? 'null' : part),
  )
  const files = Object.entries(form ?? {}).flatMap(([name, one]) =>
    one === FILE ? [[name, { type: 'file' }] as const] : [],
  )
  const example = jsonIn(json) ?? text
  return { type, schema: { example, ...(files.length > 0 && { properties: Object.fromEntries(files) }) } }
}

export const mapped = (form: Fields, change: (text: string) => string): Fields =>
  Object.fromEntries(
    Object.entries(form).map(([name, one]) => [
      name,
      one === FILE
        ? one
        : [one]
            .flat()
            .map(textIn)
            .map(change)
            .reduce<unknown>((all, item) => (all === undefined ? item : [all, item].flat()), undefined),
    ]),
  )
