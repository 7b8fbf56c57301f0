import { InputError, isObject } from '../../engine/input/index.js'
import { type Fields, fieldsOf, HEADER_NAME, itemsOf, textIn } from './operation.js'
import type { Document } from './references.js'
import { type Step, TRANSPORT_HEADERS } from './steps.js'
import { FILE } from './values.js'
import { constantsIn, hintsIn } from './variables.js'

const STRING_OR_COMMENT = /("(?:[^"\\\n]|\\.)*")|\/\/.*|\/\*[^]{0,5000}?\*\//g
/** A collection that is generated from OpenAPI has `<string>` in place of a value. */
const TYPE_AS_VALUE = /^<\w+>$/

/** The API of Postman wraps what its app exports. */
const unwrapped = (value: unknown): Fields =>
  fieldsOf(fieldsOf(value).collection ?? fieldsOf(value).environment ?? value)

export const isCollection = (value: unknown): boolean =>
  'item' in unwrapped(value) || textIn(fieldsOf(unwrapped(value).info).schema).includes('postman')

/** Returns the variables of an environment of Postman; undefined for other documents. */
export function environmentIn(value: unknown): Map<string, string> | undefined {
  const { values } = unwrapped(value)
  return Array.isArray(values) ? new Map(pairsIn(values)) : undefined
}

const enabled = (list: unknown): Fields[] =>
  itemsOf(list)
    .map(fieldsOf)
    .filter((one) => one.disabled !== true && one.enabled !== false && textIn(one.key ?? one.id) !== '')

const pairsIn = (list: unknown): [string, string][] =>
  enabled(list).map(({ key, id, value }) => [textIn(key ?? id), textIn(value)])

const scriptOf = (events: readonly unknown[]): string =>
  events
    .flatMap((event) => fieldsOf(fieldsOf(event).script).exec)
    .map(textIn)
    .join('\n')

/**
 * Returns the requests of a collection of version 2.0 or 2.1.
 *
 * @throws InputError when it is invalid
 */
export function readCollection(
  { name, value }: Document,
  environment: ReadonlyMap<string, string>,
): { steps: Step[]; notes: string[] } {
  const steps: Step[] = []
  const unsupported = new Set<string>()
  let hasScripts = false
  /** The constants that the scripts of earlier requests have set. */
  let constants = new Map<string, string>()
  const walk = (
    item: unknown,
    keys: string,
    inherited: unknown,
    outer: (key: string) => string | undefined,
    outerEvents: readonly unknown[],
  ): void => {
    const place = `${name}, at ${keys || 'item'}`
    if (!isObject(item)) throw new InputError(place, 'expected a request or a folder')
    const own = new Map(pairsIn(item.variable))
    const declared = (key: string): string | undefined => environment.get(key) || (own.get(key) ?? outer(key))
    const request = typeof item.request === 'string' ? { url: item.request } : fieldsOf(item.request)
    const stated = request.auth ?? item.auth
    const auth = isObject(stated) && stated.type !== 'inherit' ? stated : inherited
    // The scripts of the collection and of folders run for each request in them.
    const events = [...outerEvents, ...itemsOf(item.event)]
    hasScripts ||= scriptOf(events).trim() !== ''
    if (item.request === undefined) {
      if (!Array.isArray(item.item)) throw new InputError(place, 'expected `request`, or a list in `item`')
      return item.item.forEach((one, i) =>
        walk(one, `${keys && `${keys}.`}item[${i}]`, auth, declared, events),
      )
    }
    // The app saves a new request without a URL.
    if (urlOf(request.url) === '') return void unsupported.add('requests without a URL')
    const credentials = credentialsOf(fieldsOf(auth), unsupported)
    const earlier = constants
    const before = new Map([
      ...earlier,
      ...constantsIn(scriptOf(events.filter((one) => fieldsOf(one).listen === 'prerequest'))),
    ])
    const hints = hintsIn(scriptOf(events))
    constants = new Map([...earlier, ...constantsIn(scriptOf(events))])
    steps.push({
      ...requestOf(request, credentials, place),
      declared: (key) => before.get(key) ?? declared(key),
      hints,
    })
  }
  walk(unwrapped(value), '', undefined, () => undefined, [])
  if (steps.length === 0) throw new InputError(`${name}, at item`, 'there is no request')
  const notes = [
    ...(hasScripts ? [`${name}: its scripts do not run; variables are linked to answers instead`] : []),
    ...[...unsupported].map((what) => `${name}: ${what} are not used`),
  ]
  return { steps, notes }
}

function requestOf(
  request: Fields,
  { query, ...credentials }: Record<string, string>,
  place: string,
): Omit<Step, 'declared' | 'hints'> {
  const url = urlOf(request.url)
  const method = textIn(request.method ?? 'GET').toUpperCase()
  if (!/^[A-Z]+$/.test(method))
    throw new InputError(`${place}.request.method`, 'expected a method such as GET')
  const { type, body } = ['GET', 'HEAD'].includes(method) ? {} : bodyOf(fieldsOf(request.body))
  const headers = pairsIn(request.header)
    .map(([key, one]) => [key.trim().toLowerCase(), one] as const)
    .filter(([key]) => HEADER_NAME.test(key) && !TRANSPORT_HEADERS.includes(key))
  return {
    place,
    method,
    url: query === undefined ? url : `${url}${url.includes('?') ? '&' : '?'}${query}`,
    headers: {
      ...(type && { 'content-type': type }),
      ...credentials,
      ...Object.fromEntries(headers),
      ...(typeof body === 'object' && { 'content-type': type! }),
    },
    body,
    inPath: new Map(pairsIn(fieldsOf(request.url).variable).filter(([, one]) => !TYPE_AS_VALUE.test(one))),
  }
}

function urlOf(url: unknown): string {
  if (!isObject(url)) return textIn(url).trim()
  if (url.host === undefined && url.path === undefined) return textIn(url.raw).trim()
  const joined = (parts: unknown, separator: string): string =>
    [parts]
      .flat()
      .map((part) => textIn(fieldsOf(part).value ?? part))
      .join(separator)
  const query = pairsIn(url.query).map(([key, value]) => `${key}=${value}`)
  const origin = `${url.protocol ? `${textIn(url.protocol)}://` : ''}${joined(url.host, '.')}${url.port ? `:${textIn(url.port)}` : ''}`
  const path = url.path === undefined ? '' : `/${joined(url.path, '/').replace(/^\//, '')}`
  return `${origin}${path}${query.length > 0 ? `?${query.join('&')}` : ''}`
}

function bodyOf(body: Fields): { type?: string; body?: string | Fields } {
  if (body.disabled === true) return {}
  if (body.mode === 'urlencoded' || body.mode === 'formdata') {
    const fields = new Map<string, unknown>()
    for (const { key, type, value } of enabled(body[body.mode])) {
      const before = fields.get(textIn(key))
      fields.set(
        textIn(key),
        type === 'file' ? FILE : before === undefined ? textIn(value) : [before, textIn(value)].flat(),
      )
    }
    const type = body.mode === 'formdata' ? 'multipart/form-data' : 'application/x-www-form-urlencoded'
    return fields.size === 0 ? {} : { type, body: Object.fromEntries(fields) }
  }
  if (body.mode === 'graphql') {
    const { query, variables } = fieldsOf(body.graphql)
    const text = `{"query":${JSON.stringify(textIn(query))},"variables":${textIn(variables).trim() || '{}'}}`
    return { type: 'application/json', body: text }
  }
  const raw = textIn(body.raw)
  if (raw.trim() === '') return {}
  if (!/^\s*[[{]/.test(raw)) return { type: 'text/plain', body: raw }
  // The app removes comments from JSON.
  return {
    type: 'application/json',
    body: raw.replace(STRING_OR_COMMENT, '$1'),
  }
}

/** Returns the headers of an `auth`, and in `query` its part of the query. */
function credentialsOf(auth: Fields, unsupported: Set<string>): Record<string, string> {
  const type = textIn(auth.type)
  // Version 2.1 has a list, and 2.0 an object.
  const settings = Array.isArray(auth[type]) ? Object.fromEntries(pairsIn(auth[type])) : fieldsOf(auth[type])
  const { token, accessToken, username, password, key, value } = settings
  if (type === 'bearer' || type === 'oauth2')
    return { authorization: `Bearer ${textIn(token ?? accessToken) || '{{token}}'}` }
  if (type === 'basic') return { authorization: `Basic ${textIn(username)}:${textIn(password)}` }
  if (type === 'apikey' && settings.in === 'query') return { query: `${textIn(key)}=${textIn(value)}` }
  if (type === 'apikey') return { [textIn(key).toLowerCase() || 'x-api-key']: textIn(value) }
  if (type !== '' && type !== 'noauth') unsupported.add(`credentials of the type ${type}`)
  return {}
}
