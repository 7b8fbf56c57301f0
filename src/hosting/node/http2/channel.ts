import type { Loop } from '../../machine/loop.js'
import { END_STREAM, fieldOf, type Frame, frame } from '../../http2/frames.js'
import type { Field } from '../../http2/hpack.js'
import { systemError } from '../../machine/errors.js'
import { NO_ERROR, PROTOCOL_ERROR, STREAM_CLOSED } from './errors.js'
import { ReceiveWindow } from './settings.js'

export type WhenSent = (error?: Error) => void

/** The stream of a program, which gets the events of a channel. */
export interface ChannelUser {
  headers(fields: readonly Field[], flags: number): void
  /** Returns whether the program accepts more. */
  data(bytes: string): boolean
  ended(): void
  wantsTrailers(): void
  /** Called when headers were too large to be sent. */
  oversized(): void
  closed(code: number): void
}

/** The connection of a channel. */
export interface ChannelHost {
  /** Queues a frame that is not subject to flow control. `sent` is called when it leaves. */
  send(bytes: string, sent?: () => void): void
  sendHeaders(channel: Channel, fields: readonly Field[], ends: boolean): void
  reset(channel: Channel, code: number): void
  flushLater(): void
  /** Calls `act` in a separate event. */
  readonly loop: Loop
  readonly transport: { beforeNextFrame(act: () => void): void }
  forget(channel: Channel): void
}

/** The protocol state of one stream (RFC 9113, section 5.1), with its flow control. */
export class Channel {
  user!: ChannelUser
  /** Whether the peer knows this stream. */
  isOpen = false
  isClosed = false
  /** Whether this side has sent END_STREAM, and whether the peer has. */
  localEnded = false
  remoteEnded = false
  /** Whether RST_STREAM waits to be sent. */
  isReset = false
  /** Whether the request is a HEAD request, whose response has a length but no body. */
  isHead = false
  readonly receiveWindow: ReceiveWindow
  /** `body` while DATA frames may be sent, `trailers` if trailers follow them. */
  private sending: 'nothing' | 'body' | 'trailers' = 'nothing'
  private unsent: { bytes: string; readonly done: WhenSent } | undefined
  private ends = false
  private isReading = false
  /** The received bytes that the program has not asked for. They keep the window closed. */
  private unread = 0
  /** The number of bytes that `content-length` has announced and that have not arrived. */
  private missing: number | undefined

  constructor(
    readonly id: number,
    private readonly host: ChannelHost,
    public sendWindow: number,
    receiveWindow: number,
  ) {
    this.receiveWindow = new ReceiveWindow(receiveWindow)
  }

  /** Sends the headers of a request or a response. */
  begin(fields: readonly Field[], hasBody: boolean, hasTrailers: boolean): void {
    const ends = !hasBody || this.ends
    if (!ends) this.sending = hasTrailers ? 'trailers' : 'body'
    this.host.sendHeaders(this, fields, ends)
  }

  /** Sends the headers of a response with a status below 200. */
  inform(fields: readonly Field[]): void {
    this.host.sendHeaders(this, fields, false)
  }

  trailers(fields: readonly Field[]): void {
    if (fields.length > 0) this.host.sendHeaders(this, fields, true)
    else this.host.send(frame('DATA', END_STREAM, this.id), () => this.sentEnd())
  }

  /** Sends bytes as the windows allow. The next call must wait for `done`. */
  write(bytes: string, done: WhenSent): void {
    if (bytes === '') return process.nextTick(done)
    if (this.isClosed || this.localEnded) return this.cancel(done)
    this.unsent = { bytes, done }
    this.host.flushLater()
  }

  /** Ends the body after the bytes that are written so far. */
  end(): void {
    this.ends = true
    if (this.sending !== 'nothing') this.host.flushLater()
  }

  reset(code: number): void {
    this.host.reset(this, code)
  }

  /** Starts or stops reading. The peer may send one window of bytes beyond those that were read. */
  read(isReading: boolean): void {
    this.isReading = isReading
    if (!isReading) return
    const increment = this.receiveWindow.consume(this.unread)
    this.unread = 0
    if (increment !== undefined && !this.remoteEnded && !this.isClosed)
      this.host.send(frame('WINDOW_UPDATE', 0, this.id, increment))
  }

  /** Changes the size of the receive window. A smaller one may need its update at once. */
  resize(size: number): void {
    this.receiveWindow.size = size
    this.read(this.isReading)
  }

  /**
   * Passes the next DATA frame to `emit`, if there is one. Returns whether it has made progress.
   *
   * @param most - the largest payload that the connection allows now
   */
  sendData(most: number, emit: (payload: string, flags: number, done?: WhenSent) => void): boolean {
    const { unsent, sending } = this
    if (sending === 'nothing' || !this.isOpen || this.isReset || this.isClosed) return false
    const payload = unsent?.bytes.slice(0, Math.max(0, Math.min(most, this.sendWindow))) ?? ''
    if (unsent === undefined ? !this.ends : payload === '') return false
    this.sendWindow -= payload.length
    if (unsent !== undefined) unsent.bytes = unsent.bytes.slice(payload.length)
    if (unsent?.bytes === '') this.unsent = undefined
    const isLast = this.ends && this.unsent === undefined
    const flags = isLast && sending === 'body' ? END_STREAM : 0
    if (payload !== '' || flags !== 0) emit(payload, flags, unsent?.bytes === '' ? unsent.done : undefined)
    if (!isLast) return true
    this.sending = 'nothing'
    if (sending === 'body') this.sentEnd()
    else this.user.wantsTrailers()
    return true
  }

  sentEnd(): void {
    this.localEnded = true
    if (this.remoteEnded) this.close(NO_ERROR)
  }

  /** Handles a HEADERS or DATA frame. */
  receive({ type, flags, fields, payload, length }: Frame): void {
    if (this.isReset) return
    if (this.remoteEnded) return this.reset(STREAM_CLOSED)
    const ends = (flags & END_STREAM) !== 0
    if (type === 'HEADERS') this.missing ??= this.announcedIn(fields)
    else if (this.missing !== undefined) this.missing -= payload.length
    // A body of another length than the announced one is malformed (section 8.1.1).
    if ((this.missing ?? 0) < 0) return this.reset(PROTOCOL_ERROR)
    if (type === 'HEADERS') {
      if (ends && this.missing) return this.reset(PROTOCOL_ERROR)
      this.user.headers(fields, flags)
    } else {
      this.receiveWindow.used += length
      this.unread += length
      const goesOn = payload === '' || this.user.data(payload)
      if (!ends) this.read(goesOn && this.isReading)
      else if (this.missing) return this.reset(PROTOCOL_ERROR)
    }
    this.remoteEnded = ends
  }

  /** Tells the program about the end of the peer's side. It comes in a separate step after the last frame. */
  receivedEnd(): void {
    if (this.isClosed || !this.remoteEnded) return
    if (this.localEnded) this.host.transport.beforeNextFrame(() => this.close(NO_ERROR))
    this.user.ended()
  }

  close(code: number): void {
    if (this.isClosed) return
    this.isClosed = true
    this.host.forget(this)
    if (this.unsent !== undefined) this.cancel(this.unsent.done)
    this.unsent = undefined
    this.user.closed(code)
  }

  private cancel(done: WhenSent): void {
    this.host.loop.add('native', () => done(systemError('write', 'ECANCELED')))
  }

  private announcedIn(fields: readonly Field[]): number | undefined {
    const length = fieldOf(fields, 'content-length')
    const hasNoBody = this.isHead || /^(1..|204|304)$/.test(fieldOf(fields, ':status') ?? '')
    if (length === undefined || hasNoBody) return undefined
    return /^\d+$/.test(length) ? Number(length) : -1
  }
}
