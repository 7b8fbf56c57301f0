import http2 from 'node:http2'
import { fieldOf } from '../../http2/frames.js'
import type { Field } from '../../http2/hpack.js'
import { nodeError } from '../../machine/errors.js'
import { http2Error, requireType } from './errors.js'

/** Headers as programs write and read them. */
export type Headers = Record<string | symbol, unknown>

/** The pseudo-headers that a request may have. Node also accepts `:status` there. */
export const OF_REQUEST = [':method', ':authority', ':scheme', ':path', ':protocol', ':status']
export const OF_RESPONSE = [':status']

/** The headers that Node sends and accepts only once. */
const SINGLE = new Set(
  [
    ...OF_REQUEST,
    'access-control-allow-credentials access-control-max-age access-control-request-method age authorization',
    'content-encoding content-language content-length content-location content-md5 content-range content-type date',
    'dnt etag expires from host if-match if-modified-since if-none-match if-range if-unmodified-since last-modified',
    'location max-forwards proxy-authorization range referer retry-after tk upgrade-insecure-requests user-agent',
    'x-content-type-options',
  ].flatMap((line) => line.split(' ')),
)

/** The headers that belong to a connection of HTTP/1 (RFC 9113, section 8.2.2). */
const OF_CONNECTION = /^(connection|upgrade|http2-settings|keep-alive|proxy-connection|transfer-encoding)$/

const TOKEN = /^[\w!#$%&'*+.^`|~-]+$/

/** Finds what a value must not contain (section 8.2.1). */
// oxlint-disable-next-line no-control-regex -- control characters are invalid in headers
const INVALID = /[\0-\x08\n-\x1f\x7f]|^[ \t]|[ \t]$/

/** Returns a copy of the headers that a program has passed, as an object or as a list of names and values. */
export function copyOf(given: unknown = {}): Headers {
  requireType('headers', given, 'object')
  const headers = Object.create(null) as Headers
  if (!Array.isArray(given)) return Object.assign(headers, given)
  for (let i = 0; i < given.length; i += 2) {
    const name = String(given[i])
    const value = given[i + 1] as unknown
    headers[name] = name in headers ? [headers[name], value].flat() : value
  }
  return headers
}

/**
 * Returns headers as they are sent, with the pseudo-headers first.
 *
 * @param pseudo - the pseudo-headers that are allowed
 */
export function fieldsOf(headers: Headers, pseudo: readonly string[]): Field[] {
  const sensitive = ((headers[http2.sensitiveHeaders] ?? []) as string[]).map((name) => name.toLowerCase())
  const fields: Field[] = []
  for (const [key, given] of Object.entries(headers)) {
    if (given === undefined || key === '') continue
    const name = key.toLowerCase()
    for (const value of [given].flat().map(String)) {
      if (SINGLE.has(name) && fields.some(([other]) => other === name))
        throw http2Error('HEADER_SINGLE_VALUE', name)
      checkField(name, value, pseudo)
      fields.push([name, Buffer.from(value, 'latin1').toString('latin1'), sensitive.includes(name)])
    }
  }
  return [...fields.filter(([name]) => name[0] === ':'), ...fields.filter(([name]) => name[0] !== ':')]
}

function checkField(name: string, value: string, pseudo: readonly string[]): void {
  if (name[0] === ':') {
    if (!pseudo.includes(name)) throw http2Error('INVALID_PSEUDOHEADER', name)
  } else if (!TOKEN.test(name))
    throw nodeError(TypeError, 'ERR_INVALID_HTTP_TOKEN', `Header name must be a valid HTTP token ["${name}"]`)
  else if (OF_CONNECTION.test(name) || (name === 'te' && value !== 'trailers'))
    throw http2Error('INVALID_CONNECTION_HEADERS', name)
}

/** Returns whether headers have the method and the path that a request needs (section 8.3.1). */
export function isRequest(fields: readonly Field[]): boolean {
  const [method = '', path] = [fieldOf(fields, ':method'), fieldOf(fields, ':path')]
  if (!TOKEN.test(method) || fieldOf(fields, ':status') !== undefined) return false
  if (path === undefined) return method === 'CONNECT'
  return /^\/[!-~\x80-\xff]*$/.test(path) || (path === '*' && method === 'OPTIONS')
}

/** Returns received headers as an object, and as a list of names and values. Like Node, it leaves out invalid ones. */
export function received(fields: readonly Field[]): [headers: Headers, raw: string[]] {
  const valid = fields.filter(([, value]) => !INVALID.test(value))
  const headers = Object.create(null) as Headers
  for (const [name, value] of valid) {
    const before = headers[name] as string | undefined
    if (name === 'set-cookie') headers[name] = [before ?? [], value].flat()
    else if (before === undefined) headers[name] = name === ':status' ? Number(value) : value
    else if (!SINGLE.has(name)) headers[name] = `${before}${name === 'cookie' ? ';' : ','} ${value}`
  }
  headers[http2.sensitiveHeaders] = valid.filter((field) => field[2]).map(([name]) => name)
  return [headers, valid.flatMap(([name, value]) => [name, value])]
}
