import http from 'node:http'
import type http2 from 'node:http2'
import net from 'node:net'
import tls from 'node:tls'
import { opensHttp2 } from '../../http2/frames.js'
import type { Incarnation } from '../incarnation.js'
import { unsupportedCall } from '../../machine/refusal.js'
import type { Channel } from './channel.js'
import { type Classes, emitRequest } from './compatibility.js'
import { REFUSED_STREAM } from './errors.js'
import type { Headers } from './headers.js'
import { ServerHttp2Stream } from './server-stream.js'
import { Http2Session, type SessionOptions, type Socket } from './session.js'
import { packed } from './settings.js'

export interface ServerOptions extends SessionOptions, Classes {
  readonly allowHTTP1?: boolean
  readonly origins?: readonly string[]
  readonly unknownProtocolTimeout?: number
  readonly Http1IncomingMessage?: typeof http.IncomingMessage
  readonly Http1ServerResponse?: typeof http.ServerResponse
  readonly http1Options?: http.ServerOptions
}

type Listener = (...given: any[]) => void

const NO_EXTENSIONS = 'a simulation has no ALTSVC and ORIGIN frames, leave it out when the program is tested'

export class ServerHttp2Session extends Http2Session {
  constructor(
    incarnation: Incarnation,
    socket: Socket,
    options: SessionOptions,
    readonly server?: net.Server,
  ) {
    super(incarnation, 0, socket, options)
  }

  altsvc(): never {
    throw unsupportedCall(this.streamHost.incarnation, 'altsvc of node:http2', NO_EXTENSIONS)
  }

  origin(): never {
    throw unsupportedCall(this.streamHost.incarnation, 'origin of node:http2', NO_EXTENSIONS)
  }

  protected override opened(channel: Channel): void {
    if (this.closed) channel.reset(REFUSED_STREAM)
    // The stream makes itself known to the channel and to this session.
    else void new ServerHttp2Stream(this.streamHost, channel)
  }
}

/** Serves HTTP/2 on the connections of a TCP or TLS server, and adds the methods of `Http2Server` to it. */
class Acceptor {
  private readonly sessions = new Set<Http2Session>()
  private readonly server: net.Server & { timeout: number }
  private settings: http2.Settings

  constructor(
    private readonly incarnation: Incarnation,
    plain: net.Server,
    private readonly options: ServerOptions,
    onRequest: Listener | undefined,
  ) {
    if (options.origins !== undefined)
      throw unsupportedCall(incarnation, 'a server of node:http2 with the option origins', NO_EXTENSIONS)
    this.settings = { ...options.settings }
    const close = plain.close.bind(plain)
    const server = (this.server = Object.assign(plain, {
      timeout: 0,
      setTimeout: (timeout: number, callback?: Listener): net.Server =>
        Object.assign(callback === undefined ? plain : plain.on('timeout', callback), { timeout }),
      updateSettings: (settings: http2.Settings): void => {
        packed(settings)
        this.settings = { ...this.settings, ...settings }
      },
      // As in Node from version 24 on, open sessions are closed too.
      close: (callback?: Listener): net.Server => {
        close(callback)
        for (const session of this.sessions) session.close()
        return plain
      },
    }))
    if (options.allowHTTP1 !== true)
      server.on('listening', () => {
        const { port } = (server.address() ?? {}) as Partial<net.AddressInfo>
        if (port !== undefined) incarnation.record.http2Ports.add(port)
      })
    const startCompatibility = (event: string): void => {
      if (event !== 'request') return
      server.off('newListener', startCompatibility)
      server.on('stream', (stream: http2.ServerHttp2Stream, headers: Headers, _flags, raw: string[]) =>
        emitRequest(server, options, stream, headers, raw),
      )
    }
    server.on('newListener', startCompatibility)
    if (onRequest !== undefined) server.on('request', onRequest)
  }

  accept(socket: Socket): void {
    const { incarnation, server, sessions, settings } = this
    const session = new ServerHttp2Session(incarnation, socket, { ...this.options, settings }, server)
    sessions.add(session)
    socket.once('close', () => sessions.delete(session))
    session.on('stream', (...given: unknown[]) => server.emit('stream', ...given))
    session.on('error', (error) => server.emit('sessionError', error, session))
    if (server.timeout > 0)
      session.setTimeout(server.timeout, () => {
        if (!session.closed && !server.emit('timeout', session)) session.destroy()
      })
    server.emit('session', session)
  }
}

/** Implements `http2.createServer(options, onRequest)`. */
export function createServer(
  incarnation: Incarnation,
  options: ServerOptions,
  onRequest?: Listener,
): net.Server {
  const server = new net.Server(options as net.ServerOpts)
  const acceptor = new Acceptor(incarnation, server, options, onRequest)
  return server.on('connection', (socket) => acceptor.accept(socket))
}

/** Implements `http2.createSecureServer(options, onRequest)`. */
export function createSecureServer(
  incarnation: Incarnation,
  options: ServerOptions,
  onRequest?: Listener,
): net.Server {
  const { allowHTTP1 = false, unknownProtocolTimeout = 10_000 } = options
  const server = tls.createServer({ ...options, ALPNProtocols: allowHTTP1 ? ['h2', 'http/1.1'] : ['h2'] })
  const acceptor = new Acceptor(incarnation, server, options, onRequest)
  const serveHttp1 = allowHTTP1 ? withHttp1(server, options) : undefined
  const serve = (socket: tls.TLSSocket): void => {
    if (socket.alpnProtocol === 'h2') acceptor.accept(socket)
    else if (serveHttp1 !== undefined) serveHttp1(socket)
    else if (!server.emit('unknownProtocol', socket)) {
      socket.end(
        'HTTP/1.0 403 Forbidden\r\nContent-Type: text/plain\r\n\r\nMissing ALPN Protocol, expected `h2` to be available.\n',
      )
      incarnation.timers.after(unknownProtocolTimeout, () => socket.destroy()).unref()
    }
  }
  return server.on('secureConnection', (socket) =>
    socket.alpnProtocol === false ? guessProtocol(socket, () => serve(socket)) : serve(socket),
  )
}

/** Sets the protocol of a socket from its first bytes. The simulated handshake does not pass through a proxy. */
function guessProtocol(socket: tls.TLSSocket, then: () => void): void {
  const ignore = (): void => {}
  let opening = Buffer.alloc(0)
  const look = (chunk: Buffer): void => {
    opening = Buffer.concat([opening, chunk])
    if (opening.length < 3) return
    socket.off('data', look).off('error', ignore).pause().unshift(opening)
    if (opensHttp2(opening.toString('latin1'))) socket.alpnProtocol = 'h2'
    then()
    socket.resume()
  }
  socket.on('error', ignore).on('data', look)
}

/** Gives a server the state of an HTTP/1 server. Returns the function that serves a connection with it. */
function withHttp1(server: net.Server, options: ServerOptions): (socket: net.Socket) => void {
  const { Http1IncomingMessage: IncomingMessage, Http1ServerResponse: ServerResponse } = options
  const model = http.createServer({ IncomingMessage, ServerResponse, ...options.http1Options })
  for (const key of Reflect.ownKeys(model))
    if (!(key in server)) Reflect.set(server, key, Reflect.get(model, key))
  for (const listener of model.listeners('listening')) server.on('listening', listener as Listener)
  const close = server.close.bind(server)
  const closeIdleConnections = model.closeIdleConnections.bind(server)
  Object.assign(server, {
    closeIdleConnections,
    close(callback?: Listener): net.Server {
      closeIdleConnections()
      return close(callback)
    },
  })
  const [serve] = model.listeners('connection') as Listener[]
  return (socket) => serve.call(server, socket)
}
