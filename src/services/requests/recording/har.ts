/** Reads HAR 1.2, as Chromium, Firefox, Safari and Playwright write it. No error quotes the file, because it has secrets. */
import { readFileSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { decodeText } from '../../../engine/input/decode-text.js'
import { InputError } from '../../../engine/input/index.js'
import { bytesOf, fromJson, isInside, nameOf, sizeOf } from '../documents.js'
import { queryOf } from '../encoding.js'
import { type Fields, fieldsOf, itemsOf, jsonIn, textIn } from '../operation.js'
import type { HttpAnswer } from '../source.js'
import { unzipped } from './zip.js'

/** The sizes of the largest recording and of the largest body in it, in bytes. A text of V8 ends at 536 MB. */
const [LARGEST, LARGEST_BODY] = [500_000_000, 10_000_000]

/** Firefox may begin the body of a form with its headers. */
const HEADERS_IN_BODY = /^(Content-(Type|Length): .*\r\n){2}\r\n/

/** A field of a multipart body. */
export interface Part {
  readonly name: string
  readonly value: string
  readonly file?: { readonly name: string; readonly type: string }
}

/** A request and its answer. Bodies are read on demand, because most belong to assets. */
export interface Entry {
  /** The time of the request, ms since 1970; NaN if it is unknown. */
  readonly time: number
  readonly method: string
  readonly url: URL
  /** Names are in lower case. */
  readonly headers: Readonly<Record<string, string>>
  readonly status: number
  /** The content type of the answer. */
  readonly type: string
  /** The use that the browser has made of the answer, such as `document` or `image`; empty if it is unknown. */
  readonly use: string
  /** Whether it stands in the place of a writing request that was redirected, as in the files of older versions of Safari. */
  readonly hidesWrite: boolean
  body(): string | readonly Part[] | undefined
  answer(): HttpAnswer & { readonly lacksContent: boolean }
}

/** Returns the text of a file that Playwright has written beside the entries. */
type Attachments = (name: string) => string | undefined

export const isHar = (value: unknown): boolean => Array.isArray(fieldsOf(fieldsOf(value).log).entries)

/**
 * Returns the HTTP entries of a `.har` file, or of a ZIP archive of Playwright, in the order of their starts.
 *
 * @throws InputError when the file is invalid or too large
 */
export function readHar(file: string): Entry[] {
  const name = nameOf(file)
  const { bytes, attachments } = opened(file)
  const value = fromJson(name, decodeText(bytes, name))
  if (!isHar(value)) throw new InputError(name, 'expected a HAR file, with a list in `log.entries`')
  const { entries, creator } = fieldsOf(fieldsOf(value).log)
  const hasEncodedParams = fieldsOf(creator).name === 'WebInspector'
  const given = itemsOf(entries).map(fieldsOf)
  const all = (fieldsOf(creator).name === 'WebKit Web Inspector' ? fromSafari(given) : given).flatMap(
    (one, n) => (one && entryOf(one, `${name}, at log.entries.${n}`, attachments, hasEncodedParams)) || [],
  )
  return all.some(({ time }) => Number.isNaN(time)) ? all : all.sort((a, b) => a.time - b.time)
}

/**
 * Returns the entries of Safari in the usual form. A redirected request has its body and its time in the entry of its target, and cookies share one header.
 * An entry without a method was loaded before the inspector opened, and becomes undefined.
 */
function fromSafari(entries: readonly Fields[]): (Fields | undefined)[] {
  const all = entries.map(({ request, response, startedDateTime }) => ({
    startedDateTime,
    request: { ...fieldsOf(request) },
    response: { ...fieldsOf(response) },
  }))
  for (const [n, one] of [...all.entries()].reverse()) {
    const { request, response } = one
    const next = all.at(n + 1)
    response.headers = pairsOf(response.headers).map(([name, value]) => ({
      name,
      value: /^set-cookie$/i.test(name) ? value.replace(/, (?=[^\s=;,]+=)/g, '\n') : value,
    }))
    if (next === undefined || !/^30[12378]$/.test(textIn(response.status))) continue
    one.startedDateTime = next.startedDateTime
    request.postData ??= next.request.postData
    if (next.request.method === 'GET') delete next.request.postData
  }
  return all.map((one) => {
    const { postData, ...request } = one.request
    if (request.method === '') return undefined
    return request.method === 'GET' && postData !== undefined ? { ...one, request, hidesWrite: true } : one
  })
}

function opened(file: string): { bytes: Buffer; attachments: Attachments } {
  const bytes = bytesOf(file, LARGEST, 'a recording')
  if (bytes.toString('latin1', 0, 2) !== 'PK') {
    const attachments: Attachments = (name) => {
      const path = resolve(dirname(file), name)
      const isUsable = isInside(path, [dirname(file)]) && (sizeOf(path) ?? Infinity) <= LARGEST_BODY
      return isUsable ? readFileSync(path, 'utf8') : undefined
    }
    return { bytes, attachments }
  }
  const files = unzipped(nameOf(file), bytes, LARGEST)
  const [, har] = [...files].find(([name]) => /^(?!__MACOSX).*\.har$/i.test(name)) ?? []
  if (har === undefined) throw new InputError(nameOf(file), 'this ZIP archive has no .har file')
  return { bytes: har, attachments: (name) => files.get(name)?.toString() }
}

function entryOf(
  { request: given, response: received, startedDateTime, _resourceType, hidesWrite }: Fields,
  place: string,
  attachments: Attachments,
  hasEncodedParams: boolean,
): Entry | undefined {
  const request = fieldsOf(given)
  const response = fieldsOf(received)
  const method = textIn(request.method).toUpperCase()
  const url = textIn(request.url)
  if (!/^[A-Z-]+$/.test(method))
    throw new InputError(`${place}.request.method`, 'expected a method, such as POST')
  if (/^(?!http)[\w-]+:/i.test(url)) return undefined
  if (!URL.canParse(url))
    throw new InputError(`${place}.request.url`, 'expected a URL, such as http://localhost:3000/orders')
  const post = fieldsOf(request.postData)
  const content = fieldsOf(response.content)
  const headers = headersOf(request)
  if (textIn(post.mimeType).includes('/')) headers['content-type'] ??= textIn(post.mimeType)
  return {
    time: Date.parse(textIn(startedDateTime)),
    method,
    // `_rsc` is a hash of the headers with the state of Next's router, which are not sent.
    url: new URL(url.replace(/([?&]_rsc)=[^&#]*/, '$1')),
    headers,
    status: Number(response.status) || 0,
    type: (textIn(content.mimeType) || (headersOf(response)['content-type'] ?? '')).toLowerCase(),
    use: textIn(_resourceType) || (headers['sec-fetch-dest'] ?? ''),
    hidesWrite: hidesWrite === true,
    body() {
      const text = contentOf(post, attachments)?.replace(HEADERS_IN_BODY, '')
      const type = headers['content-type'] ?? ''
      if (type.startsWith('multipart/form-data')) return partsIn(text ?? '') ?? paramsOf(post, false)
      if ((text?.length ?? 0) > LARGEST_BODY)
        throw new InputError(`${place}.request.postData`, `a body may have ${LARGEST_BODY / 1e6} MB`)
      const fields = paramsOf(post, hasEncodedParams).map(({ name, value }) => queryOf({ [name]: value }))
      return text ?? (fields.join('&') || undefined)
    },
    answer: () => answerOf(response, contentOf(content, attachments)?.slice(0, LARGEST_BODY)),
  }
}

const pairsOf = (list: unknown): [name: string, value: string][] =>
  itemsOf(list)
    .map(fieldsOf)
    .map(({ name, value }) => [textIn(name), textIn(value)])

/** Leaves out the pseudo headers of HTTP/2, which also sends each cookie in a header of its own. */
function headersOf({ headers }: Fields): Record<string, string> {
  const all = new Map<string, string>()
  for (const [written, value] of pairsOf(headers).filter(([name]) => /^[\w.-]+$/.test(name))) {
    const name = written.toLowerCase()
    const separator = name === 'cookie' ? '; ' : name === 'set-cookie' ? '\n' : ', '
    all.set(name, all.has(name) ? all.get(name) + separator + value : value)
  }
  return Object.fromEntries(all)
}

function contentOf({ text, encoding, _file }: Fields, attachments: Attachments): string | undefined {
  if (typeof text !== 'string' || text === '')
    return typeof _file === 'string' ? attachments(_file) : undefined
  return encoding === 'base64' ? Buffer.from(text, 'base64').toString() : text
}

function answerOf(response: Fields, text: string | undefined): ReturnType<Entry['answer']> {
  const { 'set-cookie': lines, ...others } = headersOf(response)
  const cookies = lines?.split('\n') ?? pairsOf(response.cookies).map((pair) => pair.join('='))
  const status = Number(response.status)
  const location = others.location ?? (textIn(response.redirectURL) || undefined)
  return {
    status,
    headers: { ...others, location, 'set-cookie': cookies },
    text: text ?? '',
    json: jsonIn(text ?? ''),
    lacksContent: text === undefined && status !== 204 && location === undefined,
  }
}

/** @param isEncoded - whether names and values are written as in a URL, as Chromium does */
function paramsOf({ params }: Fields, isEncoded: boolean): Part[] {
  const plain = (text: unknown): string =>
    isEncoded ? new URLSearchParams(`x=${textIn(text)}`).get('x')! : textIn(text)
  return itemsOf(params)
    .map(fieldsOf)
    .map(({ name, value, fileName, contentType }) =>
      fileName !== undefined || value === '(binary)'
        ? { name: plain(name), value: '', file: { name: textIn(fileName), type: textIn(contentType) } }
        : { name: plain(name), value: plain(value) },
    )
}

/** Returns undefined for a text without parts. */
function partsIn(text: string): Part[] | undefined {
  const boundary = /^--.+/m.exec(text)?.[0]
  if (boundary === undefined) return undefined
  return text.split(boundary).flatMap((part) => {
    const [, head = '', value] = /^\r?\n(.*?)\r?\n\r?\n(.*?)(?:\r?\n)?$/s.exec(part) ?? []
    const [name, file] = [/; name="([^"]*)"/i, /; filename="([^"]*)"/i].map((one) => one.exec(head)?.[1])
    const type = /^content-type: *(.*)/im.exec(head)?.[1] ?? ''
    return name === undefined
      ? []
      : [{ name, value, ...(file !== undefined && { file: { name: file, type } }) }]
  })
}
