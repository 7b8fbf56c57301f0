import { AsyncResource } from 'node:async_hooks'
import type { EventEmitter } from 'node:events'
import { Duplex } from 'node:stream'
import { END_STREAM } from '../../http2/frames.js'
import type { Field } from '../../http2/hpack.js'
import type { Incarnation } from '../incarnation.js'
import { defaultsOf } from '../node-defaults.js'
import type { Channel, WhenSent } from './channel.js'
import {
  CANCEL,
  FRAME_SIZE_ERROR,
  http2Error,
  INTERNAL_ERROR,
  NO_ERROR,
  REFUSED_STREAM,
  requireRange,
  resetError,
} from './errors.js'
import { copyOf, fieldsOf, type Headers, received } from './headers.js'
import { IdleTimer } from './idle-timer.js'

/** The session of a stream, with the functions that programs do not see. */
export interface StreamHost {
  readonly incarnation: Incarnation
  readonly session: EventEmitter & {
    readonly closed: boolean
    readonly remoteSettings: { readonly enablePush?: boolean }
    close(): void
  }
  /** Returns the code with which the session has ended; 0 if it has not. */
  code(): number
  touch(): void
  add(stream: Http2Stream): void
  remove(stream: Http2Stream): void
}

/** The method with which a session gives a stream its channel. Programs do not see it. */
export const attach = Symbol('attach')

/** The type of a HEADERS frame, for the event `frameError`. */
const HEADERS = 1

/** A stream of `node:http2`. This class has what the streams of clients and servers have in common. */
export abstract class Http2Stream extends Duplex {
  id: number | undefined
  rstCode = NO_ERROR
  aborted = false
  endAfterHeaders = false
  sentHeaders: Headers | undefined
  sentTrailers: Headers | undefined
  readonly #host: StreamHost
  readonly #idle: IdleTimer
  #channel: Channel | undefined
  #closed = false
  #isAttachedToSession = true
  #mayTrail = false
  #wasRead = false

  constructor(host: StreamHost) {
    const highWaterMark = defaultsOf(host.incarnation.effects.env).http2HighWaterMark
    super({ allowHalfOpen: true, autoDestroy: false, highWaterMark })
    this.#host = host
    this.#idle = new IdleTimer(host.incarnation.timers, this)
    // `closed` of other streams means that they are destroyed. Here it means that the protocol has closed the stream.
    Object.defineProperty(this, 'closed', { get: () => this.#closed, configurable: true })
    // Reading begins only when the program asks for it.
    Object.assign(Reflect.get(this, '_readableState') as object, { readingMore: true })
    this.cork()
    this.on('pause', () => this.#channel?.read(false))
    host.add(this)
  }

  abstract get headersSent(): boolean

  get session(): StreamHost['session'] | undefined {
    return this.#isAttachedToSession ? this.#host.session : undefined
  }

  get pending(): boolean {
    return this.id === undefined
  }

  get bufferSize(): number {
    return this.writableLength
  }

  get state(): object {
    if (this.destroyed || this.#channel === undefined) return {}
    const { isOpen, isClosed, localEnded, remoteEnded, receiveWindow } = this.#channel
    return {
      // The numbers of nghttp2 for the states of RFC 9113, section 5.1.
      state: isClosed ? 7 : localEnded ? 5 : remoteEnded ? 6 : isOpen ? 2 : 1,
      weight: 16,
      sumDependencyWeight: 0,
      localClose: Number(localEnded),
      remoteClose: Number(remoteEnded),
      localWindowSize: receiveWindow.size - receiveWindow.used,
    }
  }

  [attach](channel: Channel): void {
    this.#channel = channel
    this.id = channel.id
    channel.user = {
      headers: (fields, flags) => {
        this.#touch()
        this.gotHeaders(fields, flags)
      },
      data: (bytes) => {
        this.#touch()
        return this.destroyed || this.push(Buffer.from(bytes, 'latin1'))
      },
      ended: () => {
        this.push(null)
        this.read(0)
      },
      wantsTrailers: () => {
        this.#mayTrail = true
        if (!this.destroyed && !this.#closed && !this.emit('wantTrailers')) this.sendTrailers({})
      },
      oversized: () => this.#oversized(),
      closed: (code) => this.#closedByProtocol(code),
    }
    this.uncork()
    this.emit('ready')
  }

  setTimeout(ms: number, callback?: () => void): this {
    if (!this.destroyed) this.#idle.set(ms, callback)
    return this
  }

  /** Has no effect, as in Node from version 24 on: RFC 9113 has deprecated priorities. */
  priority(): void {
    if (this.destroyed) throw http2Error('INVALID_STREAM')
  }

  sendTrailers(given: unknown): void {
    if (this.destroyed || this.#closed) throw http2Error('INVALID_STREAM')
    if (this.sentTrailers !== undefined) throw http2Error('TRAILERS_ALREADY_SENT')
    if (!this.#mayTrail) throw http2Error('TRAILERS_NOT_READY')
    const headers = copyOf(given)
    const fields = fieldsOf(headers, [])
    this.sentTrailers = headers
    this.#touch()
    this.later(() => {
      if (this.destroyed) return
      this.#channel!.trailers(fields)
      this.sentAll()
    })
  }

  close(code = NO_ERROR, callback?: () => void): void {
    requireRange('code', code, 2 ** 32 - 1)
    if (this.#closed) return
    if (callback !== undefined) this.once('close', callback)
    const isFinishing = this.writableEnded && !this.writableFinished
    this.#markClosed(code)
    const reset = (): void => {
      if (this.pending) this.push(null)
      this.#whenReady((channel) => channel.reset(code))
    }
    if (isFinishing && code === NO_ERROR) this.once('finish', reset)
    else reset()
  }

  override _read(): void {
    if (!this.#wasRead) Object.assign(Reflect.get(this, '_readableState') as object, { readingMore: false })
    this.#wasRead = true
    this.#whenReady((channel) => channel.read(true))
  }

  override _write(chunk: Buffer, _encoding: string, done: WhenSent): void {
    this._writev([{ chunk }], done)
  }

  override _writev(chunks: { chunk: Buffer }[], done: WhenSent): void {
    const bytes = chunks.map(({ chunk }) => chunk.toString('latin1')).join('')
    this.#whenReady((channel) => {
      this.#touch()
      this.beforeBody()
      let failure: Error | undefined
      let waiting = 2
      // A server may close a stream without an error before it has the whole request. Its response must stay readable.
      const advance = (): void => void (--waiting === 0 && done(this.destroyed ? failure : undefined))
      channel.write(bytes, (error) => {
        failure = error ?? undefined
        advance()
      })
      // `end(data)` calls this method before it marks the stream as ended. The last DATA frame then carries END_STREAM.
      process.nextTick(() => {
        if (this.writableEnded && this.writableLength === bytes.length) channel.end()
        advance()
      })
    })
  }

  override _final(done: () => void): void {
    this.#whenReady((channel) => {
      this.once('finish', () => this.#settle())
      this.endBody(channel)
      done()
    })
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    const ofSession = this.#host.code()
    const ofError = ofSession || (error?.name === 'AbortError' ? CANCEL : INTERNAL_ERROR)
    const code = error ? ofError : this.#closed ? this.rstCode : ofSession
    if (!this.#closed) this.#markClosed(code)
    this.#channel?.reset(this.rstCode)
    this.push(null)
    this.#isAttachedToSession = false
    this.#host.remove(this)
    done(error ?? (code === NO_ERROR || code === CANCEL ? null : resetError(code)))
  }

  protected abstract gotHeaders(fields: readonly Field[], flags: number): void

  /** Called before each write. */
  protected beforeBody(): void {}

  protected endBody(channel: Channel): void {
    channel.end()
  }

  /** Called when the program has finished its side of the stream, or has sent the trailers. */
  protected sentAll(): void {}

  /** Whether the program has shown no interest in the data of the peer. */
  protected get isUnread(): boolean {
    return !this.#wasRead && this.readableFlowing === null
  }

  protected later(act: () => void): void {
    this.#host.incarnation.loop.add('check', act)
  }

  /** Lets `end` be emitted for a stream that is closed. */
  protected drainRest(): void {
    this.read(0)
  }

  #touch(): void {
    this.#idle.touch()
    this.#host.touch()
  }

  #whenReady(act: (channel: Channel) => void): void {
    if (this.#channel === undefined) this.once('ready', () => this.#whenReady(act))
    else if (!this.destroyed) act(this.#channel)
  }

  #markClosed(code: number): void {
    this.#closed = true
    this.rstCode = code
    this.#idle.stop()
    this.removeAllListeners('timeout')
    if (this.writableEnded) return
    this.aborted = true
    this.emit('aborted')
    this.end()
  }

  #closedByProtocol(code: number): void {
    if (this.destroyed) return
    if (!this.#closed) this.#markClosed(code)
    if (!this.readable || code !== NO_ERROR) return void this.destroy()
    // The program first reads the data that has arrived.
    this.on('end', () => this.#settle())
    this.push(null)
    this.drainRest()
  }

  /** Destroys the stream if both directions are finished. */
  #settle(): void {
    if (!this.writableFinished) return
    if (!this.readable && this.#closed) this.destroy()
    else this.sentAll()
  }

  #oversized(): void {
    const { session } = this.#host
    this.emit('frameError', HEADERS, FRAME_SIZE_ERROR, this.id)
    if (!this.#channel!.isOpen) this.#channel!.close(REFUSED_STREAM)
    this.later(() => {
      this.close(FRAME_SIZE_ERROR)
      session.close()
    })
  }
}

/** The stream of a request, at the client. */
export class ClientHttp2Stream extends Http2Stream {
  /** The events of the response see the `AsyncLocalStorage` values of the request. */
  readonly #scope = new AsyncResource('seedbed')

  get headersSent(): boolean {
    return true
  }

  protected gotHeaders(fields: readonly Field[], flags: number): void {
    const [headers, raw] = received(fields)
    const status = headers[':status'] as number | undefined
    const isLast = (flags & END_STREAM) !== 0
    const event = status !== undefined && status >= 200 ? 'response' : isLast ? 'trailers' : 'headers'
    const emit = (): void => {
      if (status === 100) this.emit('continue')
      this.emit(event, headers, flags, raw)
    }
    this.#scope.runInAsyncScope(() => process.nextTick(emit))
    if (isLast) this.push(null)
  }
}
