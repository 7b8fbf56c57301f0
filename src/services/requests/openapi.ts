import { dirname } from 'node:path'
import { InputError, isObject, formatValue } from '../../engine/input/index.js'
import { refuseManyRoutes } from './documents.js'
import {
  type Credential,
  type Fields,
  fieldsOf,
  HEADER_NAME,
  itemsOf,
  mapValues,
  type Operation,
  PARAMETER,
  type Parameter,
  type Schema,
  type Serialisation,
  textIn,
} from './operation.js'
import { type Document, References } from './references.js'
import { linksAmong } from './stated-links.js'
import { FILE, sampleFor } from './uploads.js'
import { SECRET_PARAMETER } from './words/fields.js'

const METHODS = ['post', 'get', 'put', 'patch', 'delete']
/** The types of bodies, the best first. */
const TYPES = [/json|\*\/\*/, /urlencoded/, /multipart/, /./]

/** The headers that come from the body and the credentials, not from parameters. */
const OWN_HEADERS = ['authorization', 'content-type', 'accept', 'cookie']
/** Matches the name of a header that holds a key without a prefix. */
const KEY_HEADER = /^(?!authorization$|bearer$)[\w-]+$/i
/** The header with which a client repeats a request safely (draft-ietf-httpapi-idempotency-key-header). It is usually optional. */
const IDEMPOTENCY_KEY = /^(x-)?idempotency-key$/i
/** Matches an address that is relative to the document, such as `v2`. One such as `localhost:3000/v2` only lacks its scheme. */
const RELATIVE = /^(\.\.?|(?!localhost\b)[\w-]+|v\d[\d.]*)(\/|$)/
/** The styles for the values of `collectionFormat` in version 2. */
const COLLECTION_FORMATS: Fields = { ssv: 'spaceDelimited', pipes: 'pipeDelimited', tsv: 'tabDelimited' }
const SERVER_VARIABLE = /\$?\{+(\w+)\}+/g

export const isOpenApi = (value: unknown): boolean =>
  isObject(value) && ('openapi' in value || 'swagger' in value)

/**
 * Returns the operations of an OpenAPI document of version 2, 3.0 or 3.1.
 *
 * @param isStrict - whether a broken reference in a request is an error. Otherwise it becomes a note.
 * @throws InputError when the document is invalid
 */
export function readOpenApi(
  document: Document,
  folder: string,
  isStrict: boolean,
): { operations: Operation[]; notes: string[]; unsent: Map<string, string> } {
  const { name, file } = document
  const api = fieldsOf(document.value)
  const expected = (place: string, what: string, found: unknown): InputError =>
    new InputError(`${name}, at ${place}`, `expected ${what}, found ${described(found)}`)
  const version = api.openapi ?? api.swagger
  if (!/^[23](\.|$)/.test(textIn(version)))
    throw expected('openapi' in api ? 'openapi' : 'swagger', 'version 2.0, 3.0 or 3.1', version)
  if (!isObject(api.paths)) throw expected('paths', 'an object with the routes', api.paths)
  const references = new References(document, file === undefined ? [] : [dirname(file), folder])
  references.resolve()
  const fatal = references.broken.find(({ isNeeded }) => isNeeded && isStrict)
  if (fatal !== undefined) throw fatal.error
  const notes = references.broken.slice(0, 3).map(({ error }) => error.message)
  if (references.broken.length > 3)
    notes.push(`${name}: ${references.broken.length - 3} more $ref are broken`)

  const unsent = new Map<string, string>()
  const found = Object.entries(fieldsOf(api.paths)).flatMap(([path, item]) => {
    if (path.startsWith('x-') || item === null) return []
    if (!isObject(item)) throw expected(`paths.${path}`, 'an object with methods', item)
    if (
      Object.keys(item).length === 0 &&
      references.broken.some(({ error }) => error.field.endsWith(`paths.${path}`))
    )
      unsent.set(`* ${path}`, 'its $ref is broken')
    const keysOf = (method: string): string[] =>
      Object.keys(item).filter((key) => key.toLowerCase() === method)
    // Documents that are written for Express often keep its form of parameters.
    const template = path.replace(/^\/?/, '/').replace(/\/:(\w+)/g, '/{$1}')
    return METHODS.flatMap(keysOf).map((method) => {
      const route = `${method.toUpperCase()} ${template}`
      return { path, template, item, method, route, fields: fieldsOf(item[method]) }
    })
  })
  refuseManyRoutes(name, found.length)
  if (found.length === 0) throw new InputError(`${name}, at paths`, 'there is no route')
  const linksOf = linksAmong(found)
  const operations = found.map(({ path, template, item, method, route }): Operation => {
    const own = item[method] ?? {}
    if (!isObject(own)) throw expected(`paths.${path}.${method}`, 'an object', own)
    const lists = [item.parameters ?? [], own.parameters ?? []]
    const wrong = lists.find((list) => !Array.isArray(list))
    if (wrong !== undefined && isStrict) throw expected(`paths.${path}.${method}.parameters`, 'a list', wrong)
    const declared = lists.flatMap(itemsOf).map(fieldsOf)
    return {
      route,
      method: method.toUpperCase(),
      path: template,
      servers: serversOf(own.servers ?? item.servers ?? api.servers, api, name),
      parameters: parametersOf(template, declared, api),
      body: method.toLowerCase() === 'get' ? undefined : bodyOf(own, declared, api),
      ...securityOf(own, api),
      links: linksOf(own),
    }
  })
  return { operations, notes, unsent }
}

const described = (value: unknown): string =>
  value === undefined
    ? 'nothing'
    : Array.isArray(value)
      ? 'a list'
      : isObject(value)
        ? 'an object'
        : formatValue(value)

/** @param base - the URL of the document, if the service has served it */
function serversOf(servers: unknown, api: Fields, base: string): string[] {
  const urls = itemsOf(servers)
    .slice(0, 5)
    .map(fieldsOf)
    .map(({ url, variables }) =>
      textIn(url).replace(SERVER_VARIABLE, (_, key: string) =>
        textIn(fieldsOf(fieldsOf(variables)[key]).default),
      ),
    )
    .flatMap((url) =>
      RELATIVE.test(url)
        ? [/^https?:/.test(base) ? [base] : [], 'http://host'].flat().map((one) => new URL(url, one).pathname)
        : url,
    )
  return api.basePath === undefined ? urls : [textIn(api.basePath).replace(/^\/?/, '/'), ...urls]
}

/** Returns the schema of a parameter or a body, with the example that stands beside it. */
function schemaOf(holder: Fields): Schema {
  const [first] = isObject(holder.examples) ? Object.values(holder.examples) : []
  const example = holder.example ?? fieldsOf(first).value ?? holder['x-example']
  // In version 2, a parameter is its own schema.
  const [content] = Object.values(fieldsOf(holder.content))
  const schema = holder.schema ?? fieldsOf(content).schema ?? ('in' in holder ? holder : {})
  return { allOf: [schema], ...(example !== undefined && { example }) }
}

function styleOf(parameter: Fields, api: Fields): Serialisation {
  const { in: place = 'query', style, explode, allowReserved, collectionFormat: format } = parameter
  const usual = place === 'path' || place === 'header' ? 'simple' : 'form'
  if ('content' in parameter)
    return Object.keys(fieldsOf(parameter.content)).join().includes('json') ? { style: 'json' } : {}
  if ('swagger' in api)
    return { style: textIn(COLLECTION_FORMATS[textIn(format)] ?? usual), explode: format === 'multi' }
  const own = textIn(style ?? usual)
  return { style: own, explode: (explode ?? own === 'form') === true, allowReserved: allowReserved === true }
}

function parametersOf(path: string, declared: readonly Fields[], api: Fields): Parameter[] {
  const all = new Map<string, Parameter>()
  const inPath = [...path.matchAll(PARAMETER)].map(([, name]) => name)
  for (const name of inPath) all.set(`path ${name}`, { name, place: 'path', schema: {} })
  for (const one of declared) {
    const name = textIn(one.name)
    const place = textIn(one.in) as Parameter['place']
    const isSent =
      place === 'path'
        ? inPath.includes(name)
        : ['query', 'header', 'cookie'].includes(place) &&
          (one.required === true || (place === 'query' ? SECRET_PARAMETER : IDEMPOTENCY_KEY).test(name)) &&
          (place === 'query' || (HEADER_NAME.test(name) && !OWN_HEADERS.includes(name.toLowerCase())))
    if (isSent) all.set(`${place} ${name}`, { name, place, schema: schemaOf(one), ...styleOf(one, api) })
  }
  return [...all.values()]
}

/** Returns the best of these types of a body. */
function bestOf(types: readonly string[]): string | undefined {
  return TYPES.flatMap((pattern) => types.filter((one) => pattern.test(one)))[0]
}

const concrete = (type = '*'): string =>
  /^(\*|application\/\*)/.test(type)
    ? 'application/json'
    : type.includes('*')
      ? (sampleFor(type.replace('*', '')) ?? FILE).type
      : type

function bodyOf(own: Fields, declared: readonly Fields[], api: Fields): Operation['body'] {
  const content = fieldsOf(fieldsOf(own.requestBody).content)
  const type = bestOf(Object.keys(content))
  if (type === undefined)
    return bodyOfVersion2(itemsOf(own.consumes ?? api.consumes).map(textIn), declared, api)
  const media = fieldsOf(content[type])
  const encoding = mapValues(fieldsOf(media.encoding), (given) => {
    const { contentType, ...how } = fieldsOf(given)
    const hasStyle = ['style', 'explode', 'allowReserved'].some((key) => key in how)
    const style = hasStyle ? styleOf(how, api) : textIn(contentType).includes('json') && { style: 'json' }
    return { ...style, ...(contentType !== undefined && { contentType: textIn(contentType) }) }
  })
  // Version 3.1 describes a file by its media type alone.
  const isFile = media.schema === undefined && !/json|xml|form|\*\/|^text/.test(type)
  return { type: concrete(type), schema: isFile ? { type: 'file' } : schemaOf(media), encoding }
}

function bodyOfVersion2(
  types: readonly string[],
  declared: readonly Fields[],
  api: Fields,
): Operation['body'] {
  const whole = declared.find((one) => one.in === 'body')
  if (whole !== undefined) return { type: concrete(bestOf(types)), schema: schemaOf(whole) }
  const form = declared.filter((one) => one.in === 'formData')
  if (form.length === 0) return undefined
  const isMultipart =
    form.some((one) => one.type === 'file') ||
    types.find((one) => one.includes('form')) === 'multipart/form-data'
  return {
    type: isMultipart ? 'multipart/form-data' : 'application/x-www-form-urlencoded',
    schema: {
      properties: Object.fromEntries(form.map((one) => [textIn(one.name), schemaOf(one)])),
      required: form.filter((one) => one.required === true).map((one) => one.name),
    },
    encoding: Object.fromEntries(form.map((one) => [textIn(one.name), styleOf(one, api)])),
  }
}

function securityOf(own: Fields, api: Fields): Pick<Operation, 'credentials' | 'otherCredentials'> {
  const schemes = fieldsOf(fieldsOf(api.components).securitySchemes ?? api.securityDefinitions)
  const named = itemsOf(own.security ?? api.security)
    .map((one) => Object.keys(fieldsOf(one)).filter((key) => key in schemes))
    .filter(({ length }) => length > 0)
  // Many documents do not mark the routes that need a login.
  const all = (named.length > 0 ? named : Object.keys(schemes).map((key) => [key])).map((keys) =>
    keys.map((key) => credentialOf(fieldsOf(schemes[key]))),
  )
  const [credentials = [], ...otherCredentials] = new Map(
    all.map((one) => [JSON.stringify(one), one]),
  ).values()
  return { credentials, otherCredentials }
}

function credentialOf({ type, scheme, name, in: place }: Fields): Credential {
  if (textIn(scheme ?? type).toLowerCase() === 'basic')
    return { place: 'basic', name: 'authorization', prefix: 'Basic ' }
  if (type === 'apiKey' && (place === 'query' || place === 'cookie'))
    return { place, name: textIn(name), prefix: '' }
  if (type === 'apiKey' && KEY_HEADER.test(textIn(name)))
    return { place: 'header', name: textIn(name).toLowerCase(), prefix: '' }
  return { place: 'header', name: 'authorization', prefix: 'Bearer ' }
}
