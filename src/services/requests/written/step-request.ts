/** Turns a step into the request that its own tool would send. */
import { callIn } from '../calls/written.js'
import { asBytes, type Body, encoded } from '../encoding.js'
import { HEADER_NAME, jsonIn, mapValues } from '../operation.js'
import type { HttpRequest, RequestOptions } from '../source.js'
import { mapped, type Prepared, type ScriptedRequest, textWith, TRANSPORT_HEADERS, UPLOAD } from '../steps.js'
import { escaped } from '../styles.js'
import { Upload } from '../uploads.js'
import type { User } from '../user.js'

const COLON_PARAMETER = /(?<=\/):(\w+)(?=([/?]|$)|\.)/g
/** Matches a name and a password after `Basic`, which both clients encode. */
const BASIC_PAIR = /^Basic +(\S*[ :].*)$/

type Fill = (text: string) => string

/** Returns the parts of a step with the values of its variables, and in `data` the fields of its body. */
function filled(
  step: Prepared,
  fill: Fill,
): { path: string; headers: Record<string, string>; content?: Body; data: unknown } {
  const headers = Object.fromEntries(
    Object.entries(step.headers)
      .map(([name, value]) => [fill(name).toLowerCase(), fill(value)] as const)
      .filter(([name]) => HEADER_NAME.test(name) && !TRANSPORT_HEADERS.includes(name)),
  )
  const [, pair] = BASIC_PAIR.exec(headers.authorization ?? '') ?? []
  if (pair !== undefined)
    headers.authorization = `Basic ${btoa(asBytes(pair.includes(':') ? pair : pair.replace(/ +/, ':')))}`
  // Postman sends no header for an empty token.
  if (headers.authorization === 'Bearer ' && step.withoutToken !== undefined) {
    headers.authorization = fill(step.withoutToken)
    if (headers.authorization === '') delete headers.authorization
  }
  const body = contentOf(step, headers['content-type'] ?? 'application/json', fill)
  const target = step.target.replace(
    COLON_PARAMETER,
    (whole, name: string, end?: string) =>
      step.inPath?.get(name) || (end === undefined ? whole : `{{${name}}}`),
  )
  return { ...body, headers, path: fill(target).replace(/[^!-~]+/g, escaped) }
}

function contentOf(
  { body, encoding, files = [], isEnvelope }: ScriptedRequest,
  type: string,
  fill: Fill,
): { content?: Body; data: unknown } {
  if (body === undefined) return { data: undefined }
  if (body instanceof Upload) return { content: { type, body: body.bytes, isBinary: true }, data: undefined }
  if (typeof body === 'object') {
    const data = mapped(body, fill)
    const content = encoded(type.includes('multipart') ? type : 'urlencoded', data, {
      schema: {},
      ...(encoding && { encoding }),
    })
    return { content: content.isBinary ? content : { ...content, type }, data }
  }
  const text = textWith(body, isEnvelope, fill)
  const data = type.includes('urlencoded') ? Object.fromEntries(new URLSearchParams(text)) : jsonIn(text)
  const isMultipart = type.includes('multipart')
  if (!isMultipart && files.length === 0) return { content: { type, body: text }, data }
  const lines = isMultipart ? `${asBytes(text).replace(/\r?\n/g, '\r\n')}\r\n` : asBytes(text)
  let next = 0
  return {
    content: { type, body: lines.replaceAll(UPLOAD, () => files[next++]?.bytes ?? ''), isBinary: true },
    data,
  }
}

export const cookieOf = ({ cookies }: User): string =>
  [...cookies].map(([name, value]) => `${name}=${value}`).join('; ')

/** Returns the request of a user with the credentials of another. */
export function asOther(request: HttpRequest, sender: User, other: User): HttpRequest {
  const parts = { header: {}, query: {}, cookie: {} }
  other.sign(parts, [])
  const swapped = (text: string): string =>
    sender.tokens.reduce((all, token) => all.replace(token, () => other.token ?? token), text)
  const headers = mapValues(request.headers, swapped)
  return {
    ...request,
    headers: { ...headers, ...parts.header, ...('cookie' in headers && { cookie: cookieOf(other) }) },
    user: other.label,
  }
}

/** Returns the request of a step with the cookies of a user, and in `data` the fields of its body or the input of its call. */
export function requestOf(
  step: Prepared,
  user: User,
  fill: Fill,
  urlOf: (path: string) => string,
  options: RequestOptions,
): { request: HttpRequest; data: unknown; path: string } {
  const { operation, method } = step
  const { headers, content, data, path } = filled(step, fill)
  const parts = { header: {}, query: {}, cookie: {} }
  user.sign(parts, [])
  const request = {
    route: operation.route,
    method,
    url: urlOf(path),
    headers: {
      ...parts.header,
      ...(user.cookies.size > 0 && { cookie: cookieOf(user) }),
      ...headers,
      ...(content && { 'content-type': content.type }),
      ...options.headers,
    },
    ...(content && { body: content.body }),
    ...(content?.isBinary && { isBinary: true }),
  }
  const call = operation.call && callIn({ method, target: path, body: content?.body }, headers)
  return { request, data: call ? call.input : data, path }
}
