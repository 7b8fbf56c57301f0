import { ERROR_NAMES } from '../../http2/frames.js'
import { nodeError } from '../../machine/errors.js'

/** The error codes of HTTP/2 that sessions and streams send by themselves. */
export const [NO_ERROR, PROTOCOL_ERROR, INTERNAL_ERROR, FLOW_CONTROL_ERROR] = [0, 1, 2, 3]
export const STREAM_CLOSED = 5
export const FRAME_SIZE_ERROR = 6
export const REFUSED_STREAM = 7
export const CANCEL = 8
export const ENHANCE_YOUR_CALM = 11

/** The messages and classes of Node's errors, by their code without `ERR_HTTP2_`. Packages compare both codes and messages. */
const ERRORS = {
  CONNECT_AUTHORITY: [':authority header is required for CONNECT requests'],
  CONNECT_PATH: ['The :path header is forbidden for CONNECT requests'],
  CONNECT_SCHEME: ['The :scheme header is forbidden for CONNECT requests'],
  GOAWAY_SESSION: ['New streams cannot be created after receiving a GOAWAY'],
  HEADERS_AFTER_RESPOND: ['Cannot specify additional headers after response initiated'],
  HEADERS_SENT: ['Response has already been initiated.'],
  HEADER_SINGLE_VALUE: ['Header field "%s" must only have a single value', TypeError],
  INVALID_CONNECTION_HEADERS: ['HTTP/1 Connection specific headers are forbidden: "%s"', TypeError],
  INVALID_INFO_STATUS: ['Invalid informational status code: %s', RangeError],
  INVALID_PSEUDOHEADER: ['"%s" is an invalid pseudoheader or is used incorrectly', TypeError],
  INVALID_SESSION: ['The session has been destroyed'],
  INVALID_STREAM: ['The stream has been destroyed'],
  MAX_PENDING_SETTINGS_ACK: ['Maximum number of pending settings acknowledgements'],
  NO_SOCKET_MANIPULATION: ['HTTP/2 sockets should not be directly manipulated (e.g. read and written)'],
  OUT_OF_STREAMS: ['No stream ID is available because maximum stream ID has been reached'],
  PAYLOAD_FORBIDDEN: ['Responses with %s status must not have a payload'],
  PING_CANCEL: ['HTTP2 ping cancelled'],
  PING_LENGTH: ['HTTP2 ping payload must be 8 bytes', RangeError],
  PUSH_DISABLED: ['HTTP/2 client has disabled push streams'],
  SEND_FILE: ['Directories cannot be sent'],
  SESSION_ERROR: ['Session closed with error code %s'],
  SOCKET_BOUND: ['The socket is already bound to an Http2Session'],
  SOCKET_UNBOUND: ['The socket has been disconnected from the Http2Session'],
  STATUS_101: ['HTTP status code 101 (Switching Protocols) is forbidden in HTTP/2'],
  STATUS_INVALID: ['Invalid status code: %s', RangeError],
  STREAM_CANCEL: ['The pending stream has been canceled%s'],
  STREAM_ERROR: ['Stream closed with error code %s'],
  TRAILERS_ALREADY_SENT: ['Trailing headers have already been sent'],
  TRAILERS_NOT_READY: ['Trailing headers cannot be sent until after the wantTrailers event is emitted'],
  UNSUPPORTED_PROTOCOL: ['protocol "%s" is unsupported.'],
} satisfies Record<string, readonly [message: string, kind?: ErrorConstructor]>

/** Returns an error of `node:http2`. `found` replaces the `%s` of its message. */
export function http2Error(name: keyof typeof ERRORS, found: string | number = '', more = {}): Error {
  const [message, Kind = Error] = ERRORS[name] as [string, ErrorConstructor?]
  const text = message.replace('%s', () => String(found))
  return nodeError(Kind, `ERR_HTTP2_${name}`, text, more)
}

/** Returns the error of a stream that was reset with this code. */
export const resetError = (code: number): Error =>
  http2Error('STREAM_ERROR', code in ERROR_NAMES ? `NGHTTP2_${ERROR_NAMES[code]}` : code)

class NghttpError extends Error {
  readonly code = 'ERR_HTTP2_ERROR'

  constructor(
    message: string,
    readonly errno: number,
  ) {
    super(message)
  }
}

/** Returns the error of a session whose peer has violated the protocol, or does not speak it. */
export const protocolError = (isPrefaceWrong = false): Error =>
  isPrefaceWrong
    ? new NghttpError('Received bad client magic byte string', -903)
    : new NghttpError('Protocol error', -505)

/** Throws Node's error for an argument of another type. */
export function requireType(name: string, value: unknown, type: 'number' | 'function' | 'object'): void {
  if (typeof value === type && value !== null) return
  const message = `The "${name}" argument must be of type ${type}. Received ${String(value)}`
  throw nodeError(TypeError, 'ERR_INVALID_ARG_TYPE', message)
}

/** Throws Node's error for an argument that is not a number from 0 to `most`. */
export function requireRange(name: string, value: number, most: number): void {
  requireType(name, value, 'number')
  if (value >= 0 && value <= most) return
  const message = `The value of "${name}" is out of range. It must be >= 0 && <= ${most}. Received ${value}`
  throw nodeError(RangeError, 'ERR_OUT_OF_RANGE', message)
}
