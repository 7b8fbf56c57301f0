import { isCutOff, readHttp, isHttpRequestStart } from '../../../engine/trace/http-format.js'
import {
  type DecodedMessage,
  getHttp2Format,
  type MessageFormat,
} from '../../../engine/trace/message-format.js'
import type { Cause } from './owners.js'
import { type Piece, UNKNOWN } from './recorded-line.js'

/** A request or a statement that a program has sent. */
export interface Request {
  readonly text: string
  /** The time at which it was written, ms. */
  readonly at: number
  readonly cause: Cause
  /** Whether a program waits for its answer, or for the rest of it. */
  readonly lacks?: 'answer' | 'rest' | undefined
}

const bytesOf = (pieces: readonly Piece[]): string => pieces.map(({ bytes }) => bytes).join('')

/**
 * Returns the requests of a client's connection. There are none if its protocol does not say which messages get an answer.
 *
 * @param formats - the format of its server, or all formats if the server has none, because it may be a proxy
 */
export function requestsIn(pieces: readonly Piece[], formats: readonly MessageFormat[]): Request[] {
  const asked = bytesOf(pieces.filter(({ cause }) => cause !== undefined))
  if (getHttp2Format()?.recognises(asked) === true) return callsIn(pieces)
  const format = isHttpRequestStart(asked)
    ? { read: readHttp }
    : formats.find((one) => one.answersEach && (one.recognises?.(asked) ?? formats.length === 1))
  return format === undefined ? [] : inOrder(pieces, format, asked)
}

/**
 * Returns the requests of a protocol that answers in their order. Only the last round is counted: the writes with no answer between them, and what has arrived
 * since. Earlier messages without a request, such as notifications, then do not matter.
 */
function inOrder(pieces: readonly Piece[], format: MessageFormat, asked: string): Request[] {
  const answered = bytesOf(pieces.filter(({ cause }) => cause === undefined))
  const hasText = ({ text }: DecodedMessage): boolean => text !== '' && text !== 'HTTP 100'
  const answers = format.read(answered, false, () => asked).filter(hasText)
  // After an upgrade, the data is no longer HTTP.
  if (answers[0]?.text === 'HTTP 101') return []
  let next = 0
  let end = 0
  const requests = format
    .read(asked, true, () => asked)
    .filter(hasText)
    .map(({ text, to }, i) => {
      for (; end < to && next < pieces.length; next++)
        if (pieces[next].cause !== undefined) end += pieces[next].bytes.length
      const { at, cause } = pieces[next - 1]
      // A package may have kept it in a queue until the last request was answered. Its line is then unknown.
      return {
        text,
        at,
        piece: next - 1,
        cause: i > 0 && reactsToAnswer(pieces, next - 1) ? UNKNOWN : cause!,
      }
    })
  const last = requests.at(-1)?.piece ?? 0
  const round = pieces.findLastIndex(({ cause }, i) => i < last && cause === undefined) + 1
  const heard = bytesOf(pieces.slice(0, round).filter(({ cause }) => cause === undefined)).length
  const inRound = answers.filter(({ to }) => to > heard)
  const complete = inRound.filter((answer) => !isCutOff(answer)).length
  const open = requests.findIndex(({ piece }) => piece >= round) + complete
  const lacks = complete < inRound.length ? 'rest' : 'answer'
  return requests.map((request, i) =>
    i < open ? request : { ...request, lacks: i === open ? lacks : 'answer' },
  )
}

/** Returns whether no code of the service has run between received data and this write. */
function reactsToAnswer(pieces: readonly Piece[], write: number): boolean {
  let before = write
  while (pieces[before].isReaction === true) before--
  return pieces[before].cause === undefined
}

/** Returns the calls of HTTP/2 that have no answer. A stream of messages has one. Their lines are unknown, because a session writes later. */
function callsIn(pieces: readonly Piece[]): Request[] {
  const counter = getHttp2Format()!.counter({
    routeOf: (request) => request,
    asked() {},
    served() {},
    ended() {},
  })
  const sent = new Map<number, Piece>()
  for (const piece of pieces) {
    counter.read(piece.cause !== undefined, piece.bytes)
    for (const stream of counter.open.keys()) if (!sent.has(stream)) sent.set(stream, piece)
  }
  return [...counter.open].flatMap(([stream, { route, status }]) => {
    const { at } = sent.get(stream)!
    return status === 'none' ? { text: route, at, cause: UNKNOWN, lacks: 'answer' } : []
  })
}
