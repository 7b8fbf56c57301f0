/** Divides streamed HTTP bodies, so that each arrival shows only its own data. */
import { formatStartLine, splitHttpMessage } from '../../../engine/trace/http-format.js'
import { asText, type DecodedMessage } from '../../../engine/trace/message-format.js'

/** A segment of a stream. */
export interface SentSegment {
  /** The offset in the stream after it. */
  readonly end: number
  /** The time of its first sending, ms. */
  readonly at: number
}

/**
 * Returns the offsets in a stream at which its program has written again after some time.
 *
 * @param findWriter - returns the event that has written the byte at an offset, if it is known
 */
export function findPauses(
  segments: readonly SentSegment[],
  findWriter: (offset: number) => number | undefined,
): number[] {
  return segments.slice(1).flatMap(({ end, at }, i) => {
    const before = segments[i]
    if (end === before.end || at === before.at) return []
    const writer = findWriter(before.end)
    return writer !== undefined && writer === findWriter(before.end - 1) ? [] : before.end
  })
}

/** Divides a message at the pauses within it. @param isOpen - whether its sender may still write more */
export function splitAtPauses(
  bytes: string,
  message: DecodedMessage,
  pauses: readonly number[],
  isOpen: boolean,
): DecodedMessage[] {
  const { from, to, text } = message
  if (text.startsWith('WebSocket ')) return [message]
  const cuts = pauses.filter((at) => at > from && at < to)
  if (formatStartLine(bytes.slice(from, to)) !== undefined)
    return splitHttpMessage(bytes, message, cuts, isOpen)
  if (cuts.length === 0 || message.cut) return [message]
  // The body of a response without a length lasts until the connection closes.
  return [...cuts, to].map((end, i) => {
    const begin = cuts[i - 1] ?? from
    return { text: asText(bytes.slice(begin, end)), from: begin, to: end }
  })
}
