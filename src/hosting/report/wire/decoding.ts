/** Helpers for decoding the bytes of programs. */
import { appendLocation, findThrowLocation, formatValue } from '../../../engine/input/index.js'
import { extractBodyText, formatStartLine } from '../../../engine/trace/http-format.js'
import { type DecodedMessage, describeBytes } from '../../../engine/trace/message-format.js'

/** Checks a message of a format, because one in JavaScript has no types. */
export function checked(message: DecodedMessage): DecodedMessage {
  const { text, from, to } = message
  if (typeof text === 'string' && Number.isInteger(from) && Number.isInteger(to)) return message
  throw new TypeError(`read returned ${formatValue(message)}; expected { text, from, to }`)
}

/** Only runs of programs have bytes to decode, and they need Node. */
export const bufferOf = (data: string): Uint8Array =>
  (globalThis as unknown as { Buffer: { from(text: string, encoding: string): Uint8Array } }).Buffer.from(
    data,
    'latin1',
  )

export const notDecoded = (error: unknown): string =>
  `(not decoded: ${appendLocation(error instanceof Error ? error.message : String(error), findThrowLocation(error))}) `

export const describeWrite = (data: string): string | undefined =>
  formatStartLine(data) === undefined ? describeBytes(data) : extractBodyText(data)

export function damagedText(segment: unknown): string {
  const { data } = (segment ?? {}) as { readonly data?: unknown }
  return (typeof data === 'string' ? extractBodyText(data) : undefined) ?? 'a message'
}

/** Joins the messages of one event. A message that continues the stream of the one before it does not repeat its number. */
export function joined(texts: readonly string[]): string {
  const streamOf = (text = ''): string | undefined => /^(?:[A-Za-z]+ \S+ )?(#\d+)(?: |$)/.exec(text)?.[1]
  return texts.reduce((all, text, i) => {
    const stream = streamOf(texts[i - 1])
    return stream !== undefined && text.startsWith(`${stream} `)
      ? all + text.slice(stream.length)
      : `${all}; ${text}`
  })
}
