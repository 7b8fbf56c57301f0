import { asText, type DecodedMessage } from './message-format.js'

/** Returns whether the first bytes that a client has sent on a connection look like an HTTP request. */
export const isHttpRequestStart = (opening: string): boolean => /^[A-Z]{3,} (?:[/*]|[\w.-]+:)/.test(opening)

const TRUNCATED_BODY_NOTE = 'the body is cut off'

/** Returns whether a decoded message is truncated. An HTTP message with an incomplete body lacks the flag `cut`, and says so in its `text`. */
export const isCutOff = ({ cut, text }: DecodedMessage): boolean =>
  cut === true || text.includes(`(${TRUNCATED_BODY_NOTE}`)

/** Reads HTTP requests and responses, each with its body. */
export function readHttp(bytes: string, fromClient = false, asked = (): string => ''): DecodedMessage[] {
  const messages: DecodedMessage[] = []
  // If the client's last request was HEAD, the last response rightly has no body, and must not be reported as truncated.
  const hasNoBody = (): boolean =>
    !fromClient && readHttp(asked(), true, asked).at(-1)?.text.startsWith('HEAD ') === true
  for (let at = 0; at < bytes.length;) {
    const message = parseMessageAt(bytes, at, hasNoBody)
    messages.push(message)
    at = message.to
  }
  return messages
}

function parseMessageAt(bytes: string, from: number, hasNoBody: () => boolean): DecodedMessage {
  const headEnd = bytes.indexOf('\r\n\r\n', from)
  const name = formatStartLine(bytes.slice(from, headEnd === -1 ? undefined : headEnd + 4))
  if (headEnd === -1 || name === undefined)
    return {
      text: name ?? describeNonHttp(bytes.slice(from)),
      from,
      to: bytes.length,
      cut: name !== undefined,
    }
  const body = headEnd + 4
  const to = findBodyEnd(bytes, bytes.slice(from, body), body)
  const content = extractBodyText(bytes.slice(from, Math.min(to, bytes.length)))
  const isCut = to > bytes.length && !(body === bytes.length && hasNoBody())
  // The note about truncation comes before the body, because reports cut off long lines.
  const head = isCut ? `${name} (${describeTruncation(bytes.slice(from, body), bytes.length - body)})` : name
  const shown = content !== undefined && /^HTTP [45]/.test(name) ? stripHtml(content) : content
  return { text: shown === undefined ? head : `${head} ${shown}`, from, to: Math.min(to, bytes.length) }
}

/**
 * Divides an HTTP message whose body was written over time, such as server-sent events, into one message for each part.
 *
 * @param cuts - the ascending offsets at which a later write begins
 * @param isOpen - whether its sender may still write more
 */
export function splitHttpMessage(
  bytes: string,
  message: DecodedMessage,
  cuts: readonly number[],
  isOpen: boolean,
): DecodedMessage[] {
  const { from, to, text } = message
  const body = bytes.indexOf('\r\n\r\n', from) + 4
  const head = bytes.slice(from, Math.min(body, to))
  const name = message.cut ? undefined : formatStartLine(head)
  const isChunked = CHUNKED_PATTERN.test(head)
  const isUnfinished = isCutOff(message)
  const ends = [...cuts.filter((cut) => cut >= body && cut < to), to]
  if (name === undefined || (ends.length === 1 && !(isUnfinished && isChunked && isOpen))) return [message]
  const chunks = isChunked ? findChunks(bytes, body, to) : [[body, to]]
  return ends.map((end, i) => {
    const begin = ends[i - 1] ?? from
    const data = chunks
      .filter(([first, last]) => first < end && last > begin)
      .map(([first, last]) => bytes.slice(Math.max(first, begin), Math.min(last, end)))
      .join('')
    const isLast = end === to
    const truncation = isLast && isUnfinished && !isOpen ? /\(the body is cut off[^)]*\)/.exec(text)![0] : ''
    const title =
      i === 0
        ? `${name} (the body continues)`
        : isLast && !isUnfinished
          ? 'end of the body'
          : 'more of the body'
    return { text: [title, truncation, asText(data)].filter(Boolean).join(' '), from: begin, to: end }
  })
}

/** Returns the offsets of the data of each chunk of a body. */
function findChunks(bytes: string, from: number, to: number): [from: number, to: number][] {
  const chunks: [number, number][] = []
  for (let at = from; at < to;) {
    const data = bytes.indexOf('\r\n', at) + 2
    const size = data < at ? NaN : parseInt(bytes.slice(at, data), 16)
    if (!(size > 0)) break
    chunks.push([data, data + size])
    at = data + size + 2
  }
  return chunks
}

const CHUNKED_PATTERN = /\r\ntransfer-encoding: *chunked/i
const CONTENT_LENGTH_PATTERN = /\r\ncontent-length: *(\d+)/i

function describeTruncation(head: string, sent: number): string {
  const length = CONTENT_LENGTH_PATTERN.exec(head)?.[1]
  return `${TRUNCATED_BODY_NOTE} ${length === undefined ? 'before its last chunk' : `after ${sent} of ${length} bytes`}`
}

function describeNonHttp(bytes: string): string {
  // A server of HTTP/2 begins with a SETTINGS frame, whatever the client has sent.
  if (bytes.startsWith('\0\0') && bytes.startsWith('\x04\0\0\0\0\0', 3))
    return 'the server speaks only HTTP/2'
  return extractBodyText(bytes) ?? `${bytes.length} bytes`
}

function findBodyEnd(bytes: string, head: string, from: number): number {
  // If the next status line follows the headers directly, there is no body, whatever Content-Length says. This happens after a HEAD request.
  if (/^HTTP\/1\.\d \d/.test(bytes.slice(from, from + 10))) return from
  if (/^HTTP\/1\.\d (?:1\d\d|204|304)/.test(head)) return from
  const length = CONTENT_LENGTH_PATTERN.exec(head)
  if (length !== null) return from + Number(length[1])
  if (!CHUNKED_PATTERN.test(head)) return from
  return findChunkedBodyEnd(bytes, from)
}

/** Returns the end offset of a chunked HTTP body, or `bytes.length + 1` if its last chunk is missing. */
function findChunkedBodyEnd(bytes: string, from: number): number {
  for (let at = from; ;) {
    const lineEnd = bytes.indexOf('\r\n', at)
    const size = lineEnd === -1 ? NaN : parseInt(bytes.slice(at, lineEnd), 16)
    if (!(size >= 0)) return bytes.length + 1
    if (size === 0) {
      const end = bytes.indexOf('\r\n\r\n', lineEnd)
      return end === -1 ? bytes.length + 1 : end + 4
    }
    at = lineEnd + size + 4
  }
}

/** Returns the first line of an HTTP message, such as `PUT /orders/7` or `HTTP 200`; undefined for other bytes. */
export function formatStartLine(bytes: string): string | undefined {
  const [, request, status] = /^(?:([A-Z]+ \S+) HTTP\/1\.\d|HTTP\/1\.\d (\d+))[^]*?\r\n/.exec(bytes) ?? []
  return request ?? (status === undefined ? undefined : `HTTP ${status}`)
}

/** Returns the readable content of bytes: the body of an HTTP message, or other text unchanged; undefined if there is none. */
export function extractBodyText(bytes: string): string | undefined {
  if (formatStartLine(bytes) === undefined) return asText(bytes)
  const end = bytes.indexOf('\r\n\r\n')
  if (end === -1 || end + 4 === bytes.length) return undefined
  const body = bytes.slice(end + 4)
  return asText(
    /\r\ntransfer-encoding: chunked\r\n/i.test(bytes.slice(0, end + 2)) ? decodeChunkedBody(body) : body,
  )
}

/** Reduces an HTML error page to the plain text of its `<body>`. Other text is returned unchanged. */
export function stripHtml(text: string): string {
  const begin = text.search(/<!doctype html|<html[\s>]/i)
  if (begin === -1) return text
  const page = text.slice(begin, begin + MAX_HTML_LENGTH)
  const body = page.slice(Math.max(0, page.search(/<body[\s>]/i)))
  const words = body
    .replace(/<(script|style)\b[^]*?<\/\1>|<[^<>]*>/gi, ' ')
    .replace(/&(nbsp|lt|gt|quot|amp|#39);/g, (_, name: string) => HTML_ENTITIES[name])
  return `${text.slice(0, begin)}${words.replace(/\s+/g, ' ').trim()}`
}

const MAX_HTML_LENGTH = 20_000
const HTML_ENTITIES: Readonly<Record<string, string>> = {
  nbsp: ' ',
  lt: '<',
  gt: '>',
  quot: '"',
  amp: '&',
  '#39': "'",
}

/** Decodes an HTTP body with `Transfer-Encoding: chunked`. */
function decodeChunkedBody(body: string): string {
  const [, length, rest] = /^([0-9a-f]+)[^\r]*\r\n([^]*)$/i.exec(body) ?? []
  if (length === undefined) return body
  const size = parseInt(length, 16)
  return size === 0 ? '' : rest.slice(0, size) + decodeChunkedBody(rest.slice(size + 2))
}
