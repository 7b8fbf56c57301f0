/** Reads the `request` of an item of a Postman collection, as newman does. */
import { InputError, isObject } from '../../../engine/input/index.js'
import { type Fields, fieldsOf, itemsOf, textIn } from '../operation.js'
import { headerName, type ScriptedRequest } from '../steps.js'
import { escaped, written } from '../styles.js'
import { splitAround, VARIABLE } from '../variables.js'
import type { NamedFiles } from './files.js'

const STRING_OR_COMMENT = /("[^"\\\n]*(?:\\.[^"\\\n]*)*")|\/\/.*|\/\*[^]{0,5000}?\*\//g
/** A collection that is generated from OpenAPI has `<string>` in place of a value. */
const TYPE_AS_VALUE = /^<\w+>$/
const FORM = 'application/x-www-form-urlencoded'
/** The content types for the languages of a raw body. */
const TYPES = new Map([
  ['json', 'application/json'],
  ['xml', 'application/xml'],
  ['javascript', 'application/javascript'],
  ['html', 'text/html'],
])

interface Reading {
  readonly place: string
  readonly files: NamedFiles
  /** Receives the kinds of things that are not used. */
  readonly unsupported: Set<string>
}

const switchedOn = (list: unknown): Fields[] =>
  itemsOf(list)
    .map(fieldsOf)
    .filter((one) => one.disabled !== true && one.enabled !== false)

const enabled = (list: unknown): Fields[] =>
  switchedOn(list).filter((one) => textIn(one.key ?? one.id) !== '')

export const pairsIn = (list: unknown): [string, string][] =>
  enabled(list).map(({ key, id, value }) => [textIn(key ?? id), written(value ?? '')])

/** @throws InputError when it is invalid */
export function requestOf(
  request: Fields,
  auth: Fields,
  { place, files, unsupported }: Reading,
): Omit<ScriptedRequest, 'declared' | 'before' | 'after'> {
  const method = textIn(request.method ?? 'GET').toUpperCase()
  if (!/^[A-Z]+$/.test(method))
    throw new InputError(`${place}.request.method`, 'expected a method such as GET')
  const headers = headersOf(request.header)
  const { type, ...content } = ['GET', 'HEAD'].includes(method)
    ? {}
    : bodyOf(fieldsOf(request.body), headers.get('content-type'), files)
  if (type !== undefined) headers.set('content-type', type)
  const withoutToken = headers.get('authorization') ?? ''
  const { header, parameter } = credentialsOf(auth, withoutToken !== '', unsupported)
  if (header !== undefined) headers.set(headerName(header[0]), header[1])
  return {
    place,
    method,
    url: parameter === undefined ? urlOf(request.url) : withParameter(urlOf(request.url), ...parameter),
    headers: Object.fromEntries(headers),
    ...(header && { withoutToken }),
    ...content,
    inPath: new Map(pairsIn(fieldsOf(request.url).variable).filter(([, one]) => !TYPE_AS_VALUE.test(one))),
  }
}

/** Headers are a list, or lines of text. */
function headersOf(given: unknown): Map<string, string> {
  const headers = new Map<string, string>()
  const lines = [...textIn(given).matchAll(/^([^:\n/]+): *(.*)/gm)].map(([, key, value]) => [key, value])
  for (const [key, value] of [...lines, ...pairsIn(given)]) {
    const name = headerName(key)
    const before = headers.get(name)
    // Node keeps only the first of these.
    if (before === undefined) headers.set(name, value)
    else if (!['authorization', 'content-type'].includes(name))
      headers.set(name, before + (name === 'cookie' ? '; ' : ', ') + value)
  }
  return headers
}

/** Encodes the signs that would end a name or a value in a query, except in the names of variables. */
const protect = (text: string, signs: RegExp): string =>
  text.replace(new RegExp(`${VARIABLE.source}|${signs.source}`, 'g'), (part) =>
    part.length > 1 ? part : escaped(part),
  )

const pairOf = (key: string, value: unknown): string =>
  protect(key, /[&#=]/g) +
  (value === null || value === undefined ? '' : `=${protect(textIn(value), /[&#]/g)}`)

function withParameter(url: string, key: string, value: string): string {
  const [path, ...pairs] = splitAround(url, /[?&]/)
  return `${path}?${[...pairs.filter((pair) => pair.split('=')[0] !== key), pairOf(key, value)].join('&')}`
}

export function urlOf(url: unknown): string {
  if (!isObject(url)) return textIn(url).trim()
  if (url.host === undefined && url.path === undefined) return textIn(url.raw).trim()
  const joined = (parts: unknown, separator: string): string =>
    [parts]
      .flat()
      .map((part) => textIn(fieldsOf(part).value ?? part))
      .join(separator)
  const query = switchedOn(url.query).map(({ key, value }) => pairOf(textIn(key), value))
  const origin = `${url.protocol ? `${textIn(url.protocol)}://` : ''}${joined(url.host, '.')}${url.port ? `:${textIn(url.port)}` : ''}`
  const path = url.path === undefined ? '' : `/${joined(url.path, '/').replace(/^\//, '')}`
  return `${origin}${path}${query.length > 0 ? `?${query.join('&')}` : ''}`
}

type Content = Pick<ScriptedRequest, 'body' | 'encoding' | 'isEnvelope'> & { readonly type?: string }

/** @param stated - the value of the header `Content-Type` */
function bodyOf(body: Fields, stated: string | undefined, files: NamedFiles): Content {
  if (body.disabled === true) return {}
  if (body.mode === 'urlencoded' || body.mode === 'formdata') {
    const form = formOf(enabled(body[body.mode]), files)
    const type =
      body.mode === 'formdata' ? 'multipart/form-data' : stated?.includes('urlencoded') ? stated : FORM
    return form ? { type, ...form } : {}
  }
  if (body.mode === 'file') return fileOf(fieldsOf(body.file), stated, files)
  if (body.mode === 'graphql')
    return { type: stated ?? 'application/json', body: envelopeOf(fieldsOf(body.graphql)), isEnvelope: true }
  return rawOf(written(body.raw ?? ''), textIn(fieldsOf(fieldsOf(body.options).raw).language), stated)
}

function fileOf({ src, content }: Fields, stated: string | undefined, files: NamedFiles): Content {
  if (typeof content === 'string' && !src) return { type: stated ?? 'text/plain', body: content }
  const file = files.upload(textIn(src), stated)
  return { type: stated ?? file.type, body: file }
}

function envelopeOf({ query, operationName, variables }: Fields): string {
  const head = JSON.stringify({ query: textIn(query), operationName })
  const values = written(variables ?? '').trim()
  return values === '' ? head : `${head.slice(0, -1)},"variables":${values}}`
}

/** Without a language and a header, newman calls JSON `text/plain`. No service would read that, so it is JSON here. */
function rawOf(raw: string, language: string, stated: string | undefined): Content {
  if (raw.trim() === '') return {}
  const bare = raw.replace(STRING_OR_COMMENT, '$1')
  const looksLikeJson = language === '' && /^\s*[[{]/.test(bare)
  const type = stated ?? TYPES.get(looksLikeJson ? 'json' : language) ?? 'text/plain'
  const isJson =
    language === '' ? type.includes('json') || (looksLikeJson && type.includes('{{')) : language === 'json'
  return { type, body: isJson ? bare : raw }
}

function formOf(parts: readonly Fields[], files: NamedFiles): Content | undefined {
  const fields = new Map<string, unknown[]>()
  for (const { key, type, value, src, contentType } of parts) {
    const names = [src].flat().map(textIn)
    const values =
      type === 'file'
        ? (names.length > 0 ? names : ['']).map((name) => files.upload(name, textIn(contentType)))
        : [written(value ?? '')]
    fields.set(textIn(key), [...(fields.get(textIn(key)) ?? []), ...values])
  }
  const typed = parts.filter(({ contentType }) => textIn(contentType) !== '')
  if (fields.size === 0) return undefined
  return {
    body: Object.fromEntries([...fields].map(([name, all]) => [name, all.length === 1 ? all[0] : all])),
    encoding: Object.fromEntries(
      typed.map(({ key, contentType }) => [textIn(key), { contentType: textIn(contentType) }]),
    ),
  }
}

interface Credentials {
  readonly header?: [name: string, value: string]
  readonly parameter?: [name: string, value: string]
}

function tokenOf(
  { token, accessToken, headerPrefix = 'Bearer', addTokenTo }: Fields,
  hasHeader: boolean,
): Credentials {
  const stated = textIn(token ?? accessToken)
  if (stated === '' && hasHeader) return {}
  const value = stated || '{{token}}'
  if (addTokenTo === 'queryParams') return { parameter: ['access_token', value] }
  return { header: ['authorization', `${textIn(headerPrefix).trim()} ${value}`.trimStart()] }
}

/**
 * Returns the header or the parameter of an `auth`. It replaces a written one of that name.
 *
 * @param hasHeader - whether the request has an `Authorization`, which stays if there is no token
 */
function credentialsOf(auth: Fields, hasHeader: boolean, unsupported: Set<string>): Credentials {
  const type = textIn(auth.type).trim().toLowerCase()
  // Version 2.1 has a list, and 2.0 an object.
  const settings = Array.isArray(auth[type]) ? Object.fromEntries(pairsIn(auth[type])) : fieldsOf(auth[type])
  const { username, password, key, value } = settings
  if (type === 'bearer' || type === 'oauth2') return tokenOf(settings, hasHeader)
  if (type === 'basic') return { header: ['authorization', `Basic ${textIn(username)}:${textIn(password)}`] }
  if (type === 'apikey' && settings.in === 'query') return { parameter: [textIn(key), textIn(value)] }
  if (type === 'apikey') return { header: [textIn(key) || 'x-api-key', textIn(value)] }
  if (type !== '' && type !== 'noauth') unsupported.add(`credentials of the type ${type}`)
  return {}
}
