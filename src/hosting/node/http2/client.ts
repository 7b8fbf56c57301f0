import { addAbortListener } from 'node:events'
import net from 'node:net'
import tls from 'node:tls'
import { AbortError } from '../../machine/errors.js'
import type { Incarnation } from '../incarnation.js'
import { dispose } from '../../machine/timers.js'
import { http2Error, requireType } from './errors.js'
import { copyOf, fieldsOf, type Headers, OF_REQUEST } from './headers.js'
import { Http2Session, type SessionOptions, type Socket } from './session.js'
import { attach, ClientHttp2Stream } from './stream.js'

interface ClientOptions extends SessionOptions {
  readonly protocol?: string
  readonly servername?: string
  readonly createConnection?: (authority: object, options: object) => Socket
}

interface RequestOptions {
  readonly endStream?: boolean
  readonly waitForTrailers?: boolean
  readonly signal?: AbortSignal
}

/** The pseudo-headers that all requests of a session have by default. */
interface Origin {
  readonly authority: string
  readonly scheme: string
}

/** The methods whose requests have no body by default. */
const WITHOUT_BODY = ['GET', 'HEAD', 'DELETE']

class ClientHttp2Session extends Http2Session {
  readonly #origin: Origin
  /** The requests that wait for the connection. They share one listener, because Node warns about many. */
  readonly #waiting: (() => void)[] = []

  constructor(incarnation: Incarnation, socket: Socket, options: SessionOptions, origin: Origin) {
    super(incarnation, 1, socket, options)
    this.#origin = origin
  }

  request(given?: unknown, options: RequestOptions = {}): ClientHttp2Stream {
    if (this.destroyed) throw http2Error('INVALID_SESSION')
    if (this.closed) throw http2Error('GOAWAY_SESSION')
    const headers = this.#completed(copyOf(given ?? undefined))
    const fields = fieldsOf(headers, OF_REQUEST)
    const method = String(headers[':method'])
    const { endStream = WITHOUT_BODY.includes(method), waitForTrailers = false, signal } = { ...options }
    const stream = new ClientHttp2Stream(this.streamHost)
    stream.sentHeaders = headers
    if (endStream) stream.end()
    if (signal !== undefined) abortWith(signal, stream)
    const begin = (): void => {
      if (stream.destroyed) return
      if (this.closed) return void stream.destroy(http2Error('GOAWAY_SESSION'))
      this.whenConnected((connection) => {
        const channel = connection.open()
        if (channel === undefined) return void stream.destroy(http2Error('OUT_OF_STREAMS'))
        channel.isHead = method === 'HEAD'
        channel.begin(fields, !endStream, waitForTrailers)
        stream[attach](channel)
      })
    }
    if (!this.connecting) begin()
    else if (this.#waiting.push(begin) === 1)
      this.once('connect', () => this.#waiting.splice(0).forEach((act) => act()))
    return stream
  }

  #completed(headers: Headers): Headers {
    headers[':method'] ??= 'GET'
    if (headers[':method'] !== 'CONNECT' || headers[':protocol'] !== undefined) {
      if (headers.host === undefined) headers[':authority'] ??= this.#origin.authority
      headers[':scheme'] ??= this.#origin.scheme
      headers[':path'] ??= '/'
    } else if (headers[':authority'] === undefined) throw http2Error('CONNECT_AUTHORITY')
    else if (headers[':scheme'] !== undefined) throw http2Error('CONNECT_SCHEME')
    else if (headers[':path'] !== undefined) throw http2Error('CONNECT_PATH')
    return headers
  }
}

function abortWith(signal: AbortSignal, stream: ClientHttp2Stream): void {
  const abort = (): void => void stream.destroy(new AbortError(signal))
  if (signal.aborted) return abort()
  const listening = addAbortListener(signal, abort)
  stream.once('close', () => listening[dispose]())
}

/** Implements `http2.connect(authority, options, listener)`. */
export function connect(incarnation: Incarnation, target: string | URL, ...given: unknown[]): Http2Session {
  const options: ClientOptions = { ...(typeof given[0] === 'object' && given[0]) }
  const listener = given.find((each) => typeof each === 'function') as (() => void) | undefined
  const url = typeof target === 'string' ? new URL(target) : target
  requireType('authority', url, 'object')
  const protocol = url.protocol || (options.protocol ?? 'https:')
  const port = Number(url.port || (protocol === 'http:' ? 80 : 443))
  const host = (url.hostname || url.host || 'localhost').replace(/^\[(.*)\]$/, '$1')
  const open = (): Socket => {
    if (options.createConnection !== undefined) return options.createConnection(url, options)
    if (protocol === 'http:') return net.connect({ port, host, ...options })
    if (protocol !== 'https:') throw http2Error('UNSUPPORTED_PROTOCOL', protocol)
    return tls.connect({ port, host, ...options, ALPNProtocols: ['h2'] })
  }
  const origin = { authority: `${options.servername ?? host}:${port}`, scheme: protocol.slice(0, -1) }
  const session = new ClientHttp2Session(incarnation, open(), options, origin)
  if (listener !== undefined) session.once('connect', listener)
  return session
}
