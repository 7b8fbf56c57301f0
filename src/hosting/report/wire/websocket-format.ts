import { readHttp, isHttpRequestStart } from '../../../engine/trace/http-format.js'
import { asText, type DecodedMessage } from '../../../engine/trace/message-format.js'

/** A frame of RFC 6455, section 5.2. */
interface Frame {
  readonly isLast: boolean
  /** The bit RSV1, which permessage-deflate sets in the first frame of a compressed message (RFC 7692). */
  readonly isCompressed: boolean
  readonly opcode: number
  /** Its data, without the mask. */
  readonly data: string
  readonly from: number
  /** The position after it. It lies after the bytes if its end is missing. */
  readonly to: number
}

const OPCODE = { text: 1, close: 8, ping: 9, pong: 10 }

/** Reads HTTP messages, and the WebSocket messages that follow an upgrade. */
export function readHttpOrWebSocket(
  bytes: string,
  fromClient: boolean,
  asked: () => string,
): DecodedMessage[] {
  const messages = readHttp(bytes, fromClient, asked)
  const upgrade = messages.findIndex(({ text, from, to }) => {
    const head = bytes.slice(from, to).split('\r\n\r\n', 1)[0]
    // A client whose upgrade is refused may send another request.
    const isAccepted = fromClient ? !isHttpRequestStart(bytes.slice(to, to + 16)) : text === 'HTTP 101'
    return isAccepted && /\r\nupgrade: *websocket/i.test(head)
  })
  if (upgrade === -1) return messages
  return [...messages.slice(0, upgrade + 1), ...messagesIn(bytes, messages[upgrade].to)]
}

/** Reads the WebSocket messages from a position on. */
export function* messagesIn(bytes: string, begin: number): Generator<DecodedMessage> {
  /** The frames of the message that has begun. Control frames may come between them. */
  let fragments: Frame[] = []
  let from = begin
  for (let at = begin; at < bytes.length;) {
    const frame = frameAt(bytes, at)
    const isControl = frame.opcode >= OPCODE.close
    if (!isControl) fragments.push(frame)
    at = frame.to
    if (!frame.isLast && at < bytes.length) continue
    const cut = !frame.isLast || at > bytes.length
    const text = `WebSocket ${isControl ? controlText(frame) : messageText(fragments)}`
    yield { text, from: isControl ? frame.from : from, to: Math.min(at, bytes.length), ...(cut && { cut }) }
    from = at
    if (!isControl) fragments = []
  }
}

function frameAt(bytes: string, from: number): Frame {
  const numberAt = (at: number, size: number): number =>
    Array.from(bytes.slice(at, at + size)).reduce((sum, byte) => sum * 256 + byte.charCodeAt(0), 0)
  const first = numberAt(from, 1)
  const second = numberAt(from + 1, 1)
  const short = second & 0x7f
  const extra = short === 127 ? 8 : short === 126 ? 2 : 0
  const mask = from + 2 + extra
  const body = mask + (second & 0x80 ? 4 : 0)
  const to = body + (extra === 0 ? short : numberAt(from + 2, extra))
  const unmasked = (byte: string, i: number): string =>
    String.fromCharCode(byte.charCodeAt(0) ^ bytes.charCodeAt(mask + (i % 4)))
  const data = body === mask ? bytes.slice(body, to) : Array.from(bytes.slice(body, to), unmasked).join('')
  return { isLast: first >= 0x80, isCompressed: (first & 0x40) !== 0, opcode: first & 0x0f, data, from, to }
}

function messageText(fragments: readonly Frame[]): string {
  const [{ opcode, isCompressed }] = fragments
  const data = fragments.map((frame) => frame.data).join('')
  const kind = opcode === OPCODE.text ? 'text' : 'binary'
  if (isCompressed) return `${kind}, compressed to ${data.length} bytes`
  return `${kind} ${asText(data)}`.trimEnd()
}

function controlText({ opcode, data }: Frame): string {
  if (opcode === OPCODE.close)
    return data.length < 2
      ? 'close'
      : `close ${data.charCodeAt(0) * 256 + data.charCodeAt(1)} ${asText(data.slice(2))}`.trimEnd()
  const name = opcode === OPCODE.ping ? 'ping' : opcode === OPCODE.pong ? 'pong' : `opcode ${opcode}`
  return `${name} ${asText(data)}`.trimEnd()
}
