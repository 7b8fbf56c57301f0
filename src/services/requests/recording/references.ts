/** References to private values, such as `{{recorded-value-3|json|url}}`. The script of a finding contains this file. */
import type { HttpRequest } from '../source.js'

/** Matches a reference: the name of its value, an ending for it, and its encodings from the innermost on. */
export const REFERENCE = /\{\{(recorded-value-\d+)(?:\+(\w+))?((?:\|(?:json|url|form|bytes))*)\}\}/g

const ENCODINGS: Readonly<Record<string, (text: string) => string>> = {
  json: (text) => JSON.stringify(text).slice(1, -1),
  url: (text) => encodeURIComponent(Buffer.from(text).toString()),
  form: (text) => String(new URLSearchParams({ x: text })).slice(2),
  bytes: (text) => Buffer.from(text).toString('latin1'),
}

/** Returns a text with values in place of its references. Those without a value stay. */
export function withValues(text: string, valueOf: (name: string) => string | undefined): string {
  return text.replace(
    REFERENCE,
    (whole, name: string, ending: string | undefined = '', encodings: string) => {
      const value = valueOf(name)?.replace(/(?=@)|$/, ending)
      if (value === undefined) return whole
      return encodings
        .split('|')
        .slice(1)
        .reduce((inner, one) => ENCODINGS[one](inner), value)
    },
  )
}

/** Matches what stands for a recorded secret in requests and results. */
export const PLACEHOLDER = /recorded-secret-\d+/g

/** Returns a request with these secrets in place of its placeholders. */
export function withSecrets(request: HttpRequest, valueOf: (placeholder: string) => string): HttpRequest {
  const { json, url, bytes } = ENCODINGS
  const ofText = request.headers['content-type']?.includes('urlencoded') ? url : String
  const body = request.isBinary ? bytes : /^\s*[[{"]/.test(request.body ?? '') ? json : ofText
  const encode = { url, header: String, body }
  return mapRequest(request, (text, part) => text.replace(PLACEHOLDER, (one) => encode[part](valueOf(one))))
}

export function mapRequest(
  request: HttpRequest,
  change: (text: string, part: 'url' | 'header' | 'body') => string,
): HttpRequest {
  const { url, headers, body } = request
  return {
    ...request,
    url: change(url, 'url'),
    headers: Object.fromEntries(
      Object.entries(headers).map(([name, text]) => [name, change(text, 'header')]),
    ),
    ...(body !== undefined && { body: change(body, 'body') }),
  }
}
