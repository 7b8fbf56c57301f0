import { ACK, ERROR_NAMES, fieldOf, type Frame, FrameReader, numberAt, uint31At } from './frames.js'
import { GRPC_STATUSES, isGrpc } from './grpc.js'
import type { Field } from './hpack.js'
import { asText, type DecodedMessage } from '../../engine/trace/message-format.js'
import { protobufText } from './protobuf.js'

/** The length of the head of a gRPC message: whether it is compressed, and its length. */
const HEAD = 5

/** The length of each unit of `grpc-timeout`, ms. */
const UNITS: Readonly<Record<string, number>> = { H: 3_600_000, M: 60_000, S: 1000, m: 1, u: 1e-3, n: 1e-6 }

/** Reads the frames of HTTP/2 as requests, responses and gRPC messages. `#3` names the stream. Settings and flow control are left out. */
export function readHttp2(bytes: string, fromClient: boolean): DecodedMessage[] {
  const reader = new FrameReader(fromClient)
  reader.add(bytes)
  const messages: DecodedMessage[] = []
  /** The beginning of the next message of each gRPC stream. */
  const begun = new Map<number, string>()
  try {
    for (let frame; (frame = reader.next()) !== undefined;) {
      const { type, stream, fields, from, to } = frame
      if (type === 'HEADERS' && isGrpc(fields)) begun.set(stream, '')
      const isMessage = type === 'DATA' && begun.has(stream)
      messages.push({ text: isMessage ? grpcMessages(frame, begun) : frameText(frame), from, to })
    }
  } catch (error) {
    if (!(error instanceof RangeError)) throw error
    messages.push({
      text: `invalid HTTP/2: ${error.message}`,
      from: messages.at(-1)?.to ?? 0,
      to: bytes.length,
    })
  }
  return messages
}

function frameText({ type, stream, flags, fields, payload }: Frame): string {
  const errorAt = (at: number): string =>
    ERROR_NAMES[numberAt(payload, at)] ?? `code ${numberAt(payload, at)}`
  if (type === 'HEADERS') return headersText(fields, `#${stream}`)
  if (type === 'DATA') return payload === '' ? '' : `#${stream} ${asText(payload)}`
  if (type === 'RST_STREAM')
    return `#${stream} ${errorAt(0) === 'CANCEL' ? 'cancelled' : `reset with ${errorAt(0)}`}`
  if (type === 'PING') return (flags & ACK) === 0 ? 'PING' : 'answer to PING'
  if (type !== 'GOAWAY') return ''
  const last = uint31At(payload, 0)
  return `GOAWAY ${errorAt(4)}${last > 0 ? ` after #${last}` : ''} ${asText(payload.slice(8))}`.trimEnd()
}

function grpcStatusText(code: string, why: string, stream: string): string {
  const reason = asText(
    why.replace(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(parseInt(hex, 16))),
  )
  const name = GRPC_STATUSES[Number(code)]?.[0] ?? 'UNKNOWN'
  return `${stream} grpc-status ${code} ${name}${reason === '' || reason === name ? '' : `: ${reason}`}`
}

function headersText(fields: readonly Field[], stream: string): string {
  const [method, path, status, code, why = ''] = [
    ':method',
    ':path',
    ':status',
    'grpc-status',
    'grpc-message',
  ].map((name) => fieldOf(fields, name))
  if (code !== undefined) return grpcStatusText(code, why, stream)
  if (status !== undefined) return status === '200' && isGrpc(fields) ? '' : `HTTP ${status} ${stream}`
  if (method === undefined)
    return `${stream} trailers ${fields.map(([name, value]) => `${name}: ${value}`).join(', ')}`
  if (!isGrpc(fields)) return `${method} ${path ?? fieldOf(fields, ':authority')} ${stream}`
  const [, count, unit] = /^(\d+)([HMSmun])$/.exec(fieldOf(fields, 'grpc-timeout') ?? '') ?? []
  const deadline = count === undefined ? '' : ` within ${Math.ceil(Number(count) * UNITS[unit])} ms`
  return `gRPC ${path} ${stream}${deadline}`
}

/** Returns the gRPC messages that end in a DATA frame. */
function grpcMessages({ stream, payload }: Frame, begun: Map<number, string>): string {
  const texts: string[] = []
  let bytes = begun.get(stream)! + payload
  for (let end; bytes.length >= (end = HEAD + numberAt(bytes, 1)); bytes = bytes.slice(end)) {
    const message = bytes.slice(HEAD, end)
    texts.push(bytes[0] === '\0' ? (protobufText(message) ?? asText(message)) : 'a compressed message')
  }
  begun.set(stream, bytes)
  return texts.length === 0 ? '' : `#${stream} ${texts.join(' ')}`
}
