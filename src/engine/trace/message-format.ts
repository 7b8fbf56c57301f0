import { shareAcrossCopies } from '../input/copies.js'

/** A message of a protocol above TCP, and its position in the bytes that one side of a connection has sent. @public */
export interface DecodedMessage {
  /** The data that `text` ends with, if it is not JSON there. @internal */
  readonly body?: { readonly head: string; readonly value: unknown }
  /** A readable summary of the message, such as `PUT /orders/7`. If it is empty, reports omit the message. */
  readonly text: string
  /** The offset of the message's first byte. */
  readonly from: number
  /** The offset after the message's last byte. */
  readonly to: number
  /** Whether the message is truncated. */
  readonly cut?: boolean
}

/** Decodes a wire protocol's bytes into readable messages for traces and reports. It has no effect on a run. @public */
export interface MessageFormat {
  /**
   * Returns the messages that one side of a connection has sent, in their order.
   *
   * @param bytes - all data of this side, with one character per byte. The last message may be incomplete
   * @param requests - returns all data of the client, for responses that cannot be understood without their requests
   */
  read(bytes: string, fromClient: boolean, requests: () => string): readonly DecodedMessage[]
  /**
   * Returns whether a client's first bytes belong to this protocol. This lets reports also decode connections to a proxy in front of the server.
   * Default: the format applies to all connections to the server, and to no others.
   */
  recognises?(opening: string): boolean
  /** Whether the server sends exactly one response per request, in order. Reports then list the requests without a response. @internal */
  readonly answersEach?: boolean
}

/** Decodes a binary string (one character per byte) as UTF-8. For data that is not text, returns its size, such as `12 bytes`. @public */
export function asText(bytes: string): string {
  // eslint-disable-next-line no-control-regex -- control characters show that the data is not text
  if (/[\x00-\x08\x0e-\x1f]/.test(bytes)) return `${bytes.length} bytes`
  try {
    return decodeURIComponent(bytes.replace(/[%\x80-\xff]/g, percentEncode))
  } catch {
    // The data is not valid UTF-8, as when it ends in the middle of a character, so return it undecoded.
    return bytes
  }
}

/** Like `asText`, but adds the first bytes of binary data, which often have the kind of a message. They end before any text, which may be a secret. */
export function describeBytes(bytes: string): string {
  const text = asText(bytes)
  if (text !== `${bytes.length} bytes`) return text
  const header = bytes
    .slice(0, 10)
    .split(/[ -~]{3}/, 1)[0]
    .slice(0, 8)
  const hex = Array.from(header, (byte) => byte.charCodeAt(0).toString(16).padStart(2, '0')).join('')
  return hex === '' ? text : `${text} 0x${hex}${header.length < bytes.length ? '…' : ''}`
}

const percentEncode = (byte: string): string => `%${byte.charCodeAt(0).toString(16).padStart(2, '0')}`

/** The key under which a server's process factory holds its protocol decoder. Unlike a WeakMap, it works if this module is loaded twice. */
const MESSAGE_FORMAT_KEY = Symbol.for('seedbed.message-format')

/** Attaches a server's message format to its process factory. Returns the factory. */
export const attachMessageFormat = <F extends object>(factory: F, format: MessageFormat | undefined): F =>
  Object.assign(factory, { [MESSAGE_FORMAT_KEY]: format })

export const getMessageFormat = (factory: object): MessageFormat | undefined =>
  (factory as { readonly [MESSAGE_FORMAT_KEY]?: MessageFormat })[MESSAGE_FORMAT_KEY]

/** Observes the requests and responses on an HTTP/2 or gRPC connection. */
export interface Http2RequestObserver {
  /** Returns the route under which statistics group a request such as `GET /orders/7`. */
  routeOf(request: string): string
  asked(): void
  /** Called when the server has sent a gRPC message or a status below 500. */
  served(): void
  ended(route: string, status: string): void
}

/** Parses the bytes of one HTTP/2 connection, and reports its requests and responses to an observer. */
export interface Http2RequestTracker {
  /** The HTTP/2 requests whose responses are not complete yet. */
  readonly open: ReadonlyMap<number, { readonly route: string; readonly status: string }>
  read(fromClient: boolean, data: string): void
}

/** The decoder for HTTP/2 traffic. Unlike other message formats, it is not tied to one kind of server. */
export interface Http2Format extends MessageFormat {
  recognises(opening: string): boolean
  counter(observer: Http2RequestObserver): Http2RequestTracker
}

/** Holds the HTTP/2 decoder, which only runs with Node.js programs need to load. */
const http2Registry = shareAcrossCopies<{ format?: Http2Format }>('http2-format', {})

export function registerHttp2(format: Http2Format): void {
  http2Registry.format = format
}

export const getHttp2Format = (): Http2Format | undefined => http2Registry.format
