import fs from 'node:fs'
import { END_STREAM } from '../../http2/frames.js'
import type { Field } from '../../http2/hpack.js'
import { unsupportedCall } from '../../machine/refusal.js'
import type { Channel } from './channel.js'
import { http2Error, INTERNAL_ERROR } from './errors.js'
import { copyOf, fieldsOf, type Headers, OF_RESPONSE, received } from './headers.js'
import { attach, Http2Stream, type StreamHost } from './stream.js'

interface ResponseOptions {
  readonly endStream?: boolean
  readonly waitForTrailers?: boolean
  readonly sendDate?: boolean
}

interface FileOptions extends ResponseOptions {
  readonly offset?: number
  readonly length?: number
  readonly statCheck?: (stats: fs.Stats, headers: Headers, range: Range) => unknown
  readonly onError?: (error: Error) => void
}

/** A part of a file. A negative length stands for the rest of it. */
interface Range {
  offset: number
  length: number
}

const WITHOUT_BODY = [204, 205, 304]

/** The stream of a request, at the server. */
export class ServerHttp2Stream extends Http2Stream {
  headRequest = false
  sentInfoHeaders: Headers[] | undefined
  readonly #host: StreamHost
  readonly #channel: Channel
  #hasRequest = false
  #hasResponded = false
  #owesTrailers = false
  #sendsFile = false

  constructor(host: StreamHost, channel: Channel) {
    super(host)
    this.#host = host
    this.#channel = channel
    this[attach](channel)
  }

  get headersSent(): boolean {
    return this.#hasResponded
  }

  get pushAllowed(): boolean {
    const { session } = this.#host
    return !this.destroyed && !this.closed && !session.closed && session.remoteSettings.enablePush === true
  }

  pushStream(): never {
    if (!this.pushAllowed) throw http2Error('PUSH_DISABLED')
    const because = 'a simulation has no server push, let the client request the resource'
    throw unsupportedCall(this.#host.incarnation, 'pushStream of node:http2', because)
  }

  respond(given?: unknown, options: ResponseOptions = {}): void {
    const headers = this.#responseOf(given, options)
    const isEmpty = Boolean(options.endStream) || this.#forbidsBody(headers)
    this.#begin(headers, !isEmpty, options)
    if (isEmpty) this.end()
  }

  additionalHeaders(given: unknown): void {
    if (this.destroyed || this.closed) throw http2Error('INVALID_STREAM')
    if (this.headersSent) throw http2Error('HEADERS_AFTER_RESPOND')
    const headers = copyOf(given)
    const status = Number(headers[':status'] ?? 100)
    if (status === 101) throw http2Error('STATUS_101')
    if (!(status >= 100 && status < 200)) throw http2Error('INVALID_INFO_STATUS', status)
    this.#channel.inform(fieldsOf(headers, OF_RESPONSE))
    ;(this.sentInfoHeaders ??= []).push(headers)
  }

  respondWithFD(file: number | { readonly fd: number }, given?: unknown, options: FileOptions = {}): void {
    const headers = this.#fileResponseOf(given, options)
    const fd = typeof file === 'number' ? file : file.fd
    const range = { offset: options.offset ?? 0, length: options.length ?? -1 }
    if (options.statCheck === undefined) return this.#sendFile(fd, range, headers, options)
    fs.fstat(fd, (error, stats) => {
      if (error !== null) this.destroy(error)
      else if (this.#wantsFile(stats, headers, range, options)) this.#sendFile(fd, range, headers, options)
    })
  }

  respondWithFile(path: string, given?: unknown, options: FileOptions = {}): void {
    const headers = this.#fileResponseOf(given, options)
    const { offset = 0, length = -1, onError = (error: Error) => void this.destroy(error) } = options
    fs.stat(path, (error, stats) => {
      if (error !== null) return onError(asOpenError(error))
      if (stats.isDirectory()) return onError(http2Error('SEND_FILE'))
      if (!this.#wantsFile(stats, headers, { offset, length }, options)) return
      const range = { offset, length: Math.min(stats.size - offset, length < 0 ? Infinity : length) }
      headers['content-length'] = range.length
      this.#sendFile(path, range, headers, options)
    })
  }

  protected gotHeaders(fields: readonly Field[], flags: number): void {
    const [headers, raw] = received(fields)
    const isLast = (flags & END_STREAM) !== 0
    const { session } = this.#host
    if (this.#hasRequest) process.nextTick(() => this.emit('trailers', headers, flags, raw))
    else {
      this.#hasRequest = true
      this.endAfterHeaders = isLast
      this.headRequest = headers[':method'] === 'HEAD'
      if (this.headRequest) this.end()
      process.nextTick(() => session.emit('stream', this, headers, flags, raw))
    }
    if (isLast) this.push(null)
  }

  protected override beforeBody(): void {
    if (!this.headersSent && !this.closed) this.respond()
  }

  protected override endBody(channel: Channel): void {
    if (!this.#sendsFile) channel.end()
  }

  /** Closes a stream whose response is complete, if the program does not read the rest of the request. */
  protected override sentAll(): void {
    const isComplete = this.headersSent && !this.#sendsFile && this.writableFinished
    if (!isComplete || (this.#owesTrailers && this.sentTrailers === undefined)) return
    if (this.isUnread) this.later(() => this.close())
  }

  protected override drainRest(): void {
    if (this.isUnread) this.resume()
    else this.read(0)
  }

  #responseOf(given: unknown, { sendDate }: ResponseOptions): Headers {
    if (this.destroyed || this.closed) throw http2Error('INVALID_STREAM')
    if (this.headersSent) throw http2Error('HEADERS_SENT')
    const headers = copyOf(given)
    const status = (headers[':status'] = Math.trunc(Number(headers[':status'])) || 200)
    if (status < 200 || status > 599) throw http2Error('STATUS_INVALID', status)
    if (sendDate ?? true) headers.date ??= new Date().toUTCString()
    return headers
  }

  #forbidsBody(headers: Headers): boolean {
    return this.headRequest || WITHOUT_BODY.includes(headers[':status'] as number)
  }

  #begin(headers: Headers, hasBody: boolean, { waitForTrailers = false }: ResponseOptions): void {
    const fields = fieldsOf(headers, OF_RESPONSE)
    this.sentHeaders = headers
    this.#hasResponded = true
    this.#owesTrailers = waitForTrailers
    this.#channel.begin(fields, hasBody, waitForTrailers)
  }

  #fileResponseOf(given: unknown, options: FileOptions): Headers {
    const headers = this.#responseOf(given, options)
    if (this.#forbidsBody(headers)) throw http2Error('PAYLOAD_FORBIDDEN', headers[':status'] as number)
    return headers
  }

  #wantsFile(stats: fs.Stats, headers: Headers, range: Range, { statCheck }: FileOptions): boolean {
    if (this.destroyed || this.closed) return false
    return statCheck?.call(this, stats, headers, range) !== false && !this.headersSent
  }

  #sendFile(file: string | number, { offset, length }: Range, headers: Headers, options: FileOptions): void {
    const channel = this.#channel
    this.#begin(headers, true, options)
    this.#sendsFile = true
    this.end()
    if (length === 0) return channel.end()
    const range = { start: offset, end: length < 0 ? Infinity : offset + length - 1, highWaterMark: 65_536 }
    const source =
      typeof file === 'string'
        ? fs.createReadStream(file, range)
        : fs.createReadStream('', { ...range, fd: file, autoClose: false })
    source.on('data', (chunk) => {
      source.pause()
      channel.write(chunk.toString('latin1'), (error) => void (error ?? source.resume()))
    })
    source.on('end', () => channel.end())
    source.on('error', () => this.close(INTERNAL_ERROR))
    if (typeof file === 'string') this.once('close', () => source.destroy())
  }
}

/** Returns the error of `stat` as that of `open`, which Node calls first. */
const asOpenError = (error: Error): Error =>
  Object.assign(error, { syscall: 'open', message: error.message.replace(', stat ', ', open ') })
