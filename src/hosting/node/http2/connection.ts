import type { Duplex } from 'node:stream'
import {
  ACK,
  bytesOf,
  END_HEADERS,
  END_STREAM,
  type Frame,
  frame,
  numberAt,
  PREFACE,
  uint31At,
} from '../../http2/frames.js'
import { type Field, headerBlock, sizeOfField } from '../../http2/hpack.js'
import { Channel, type ChannelHost } from './channel.js'
import {
  ENHANCE_YOUR_CALM,
  FLOW_CONTROL_ERROR,
  PROTOCOL_ERROR,
  protocolError,
  REFUSED_STREAM,
} from './errors.js'
import { isRequest } from './headers.js'
import { changed, FIRST_WINDOW, INITIAL, LARGEST_WINDOW, ReceiveWindow, type Settings } from './settings.js'
import type { Loop } from '../../machine/loop.js'
import { Http2Transport, type TransportUser } from './transport.js'

/** The session of a program, which gets the events of a connection. */
export interface ConnectionUser {
  /** Called with a stream that the peer has opened. It sets the user of the channel, or resets it. */
  opened(channel: Channel): void
  remoteSettings(): void
  settingsAcknowledged(): void
  pinged(payload: string, isAnswer: boolean): void
  goaway(code: number, lastStream: number, data: string): void
  /** Called for each frame that arrives, and each DATA frame that leaves. */
  active(): void
  /** Called when all frames that could be sent have left. */
  flushed(): void
  failed(error: Error): void
}

/** The options of a session that limit its connection. */
export interface ConnectionLimits {
  readonly maxHeaderListPairs?: number
  readonly maxSendHeaderBlockLength?: number
  readonly peerMaxConcurrentStreams?: number
  readonly remoteCustomSettings?: readonly number[]
}

interface Queued {
  readonly bytes: string
  readonly sent?: () => void
  /** The stream that must still exist when the frame is sent. */
  readonly channel?: Channel
}

/** The user of a stream that is refused before the program sees it. */
const NOBODY = { headers() {}, data: () => true, ended() {}, wantsTrailers() {}, oversized() {}, closed() {} }

/** One end of an HTTP/2 connection (RFC 9113). It replaces nghttp2, and sends its frames in the same order. */
export class Connection implements ChannelHost, TransportUser {
  local = INITIAL
  remote: Settings
  nextStream: number
  /** The last stream that the peer has opened. */
  lastAccepted = 0
  sendWindow = FIRST_WINDOW
  readonly receiveWindow = new ReceiveWindow(FIRST_WINDOW)
  readonly transport: Http2Transport
  private readonly channels = new Map<number, Channel>()
  /** Frames wait in these queues, the most urgent first. Requests also wait until the peer allows another stream. */
  private readonly urgent: Queued[] = []
  private readonly regular: Queued[] = []
  private readonly requests: Queued[] = []
  /** The local settings that the peer has not acknowledged, oldest first. */
  private readonly unacknowledged: Settings[] = []
  private openCount = 0
  private hasRemoteSettings = false
  private goaway = { sent: false, received: false }

  constructor(
    socket: Duplex,
    private readonly isClient: boolean,
    private readonly limits: ConnectionLimits,
    private readonly user: ConnectionUser,
    readonly loop: Loop,
  ) {
    this.remote = { ...INITIAL, maxConcurrentStreams: limits.peerMaxConcurrentStreams ?? 100 }
    this.nextStream = isClient ? 1 : 2
    this.transport = new Http2Transport(socket, !isClient, this, loop)
    this.transport.reader.largest = INITIAL.maxFrameSize
    if (isClient) this.urgent.push({ bytes: PREFACE })
  }

  /** The number of frames that wait to be sent, without DATA frames. */
  get queued(): number {
    return this.urgent.length + this.regular.length + this.requests.length
  }

  /** Returns a new stream of a client; undefined if the numbers are used up. */
  open(): Channel | undefined {
    if (this.nextStream >= 2 ** 31) return undefined
    this.nextStream += 2
    return this.add(this.nextStream - 2)
  }

  sendSettings(payload: string): void {
    const settings = changed(this.unacknowledged.at(-1) ?? this.local, payload)
    const { reader } = this.transport
    this.unacknowledged.push(settings)
    reader.largest = Math.max(reader.largest, settings.maxFrameSize)
    this.sendFirst(frame('SETTINGS', 0, 0, payload))
  }

  ping(payload: string): void {
    this.sendFirst(frame('PING', 0, 0, payload))
  }

  sendGoaway(code: number, given: number, data: string): void {
    const last = given > 0 ? given : this.lastAccepted
    this.send(frame('GOAWAY', 0, 0, bytesOf(last) + bytesOf(code) + data), () => {
      this.goaway.sent = true
      if (!this.isClient) this.refuseAfter(last)
    })
  }

  setReceiveWindow(size: number): void {
    const increment = size - this.receiveWindow.size
    // A window cannot be taken back. The next updates come earlier instead.
    this.receiveWindow.size = size
    if (increment > 0) this.send(frame('WINDOW_UPDATE', 0, 0, bytesOf(increment)))
  }

  /** Ends the connection with a GOAWAY frame. Streams and their waiting frames are dropped. */
  terminate(code: number): void {
    const opening = this.urgent.splice(0).map(({ bytes }) => bytes)
    this.transport.stop(opening.join('') + frame('GOAWAY', 0, 0, bytesOf(this.lastAccepted) + bytesOf(code)))
    for (const channel of this.channels.values()) channel.close(code)
  }

  send(bytes: string, sent?: () => void): void {
    this.regular.push({ bytes, sent })
    this.flushLater()
  }

  sendHeaders(channel: Channel, fields: readonly Field[], ends: boolean): void {
    const block = headerBlock(fields)
    if (block.length > (this.limits.maxSendHeaderBlockLength ?? 65_536))
      return this.send('', () => channel.user.oversized())
    let bytes = ''
    for (let at = 0, size = INITIAL.maxFrameSize; at < block.length; at += size) {
      const flags = (at + size >= block.length ? END_HEADERS : 0) | (at === 0 && ends ? END_STREAM : 0)
      bytes += frame(at === 0 ? 'HEADERS' : 'CONTINUATION', flags, channel.id, block.slice(at, at + size))
    }
    const sent = (): void => {
      this.markOpen(channel)
      if (ends) channel.sentEnd()
    }
    ;(channel.isOpen ? this.regular : this.requests).push({ bytes, sent, channel })
    this.flushLater()
  }

  reset(channel: Channel, code: number): void {
    // As in Node, what the program has written before leaves first.
    if (!channel.isReset && !channel.isClosed) this.transport.flush()
    if (channel.isReset || channel.isClosed) return
    channel.isReset = true
    const bytes = channel.isOpen ? frame('RST_STREAM', 0, channel.id, bytesOf(code)) : ''
    this.send(bytes, () => channel.close(code))
  }

  flushLater(): void {
    this.transport.flushLater()
  }

  forget(channel: Channel): void {
    this.channels.delete(channel.id)
    if (channel.isOpen) this.openCount--
    if (this.requests.length > 0) this.flushLater()
  }

  failed(error: Error): void {
    this.user.failed(error)
  }

  produce(): void {
    do
      for (let next; (next = this.nextQueued()) !== undefined;) {
        if (next.channel?.isClosed === true || (next.channel?.isReset === true && !next.channel.isOpen))
          continue
        this.transport.emit(next.bytes)
        next.sent?.()
      }
    while (this.produceData())
    this.user.flushed()
  }

  receive(received: Frame): void {
    const { type, stream, flags, payload } = received
    const isOfStream = type === 'DATA' || type === 'HEADERS' || type === 'RST_STREAM'
    if ((!this.hasRemoteSettings && type !== 'SETTINGS') || (isOfStream && stream === 0))
      return this.failed(protocolError())
    this.user.active()
    if (type === 'DATA' || type === 'HEADERS') this.receiveContent(received)
    else if (type === 'RST_STREAM') this.channels.get(stream)?.close(numberAt(payload, 0))
    else if (type === 'SETTINGS') this.receiveSettings(received)
    else if (type === 'WINDOW_UPDATE') this.widen(stream, uint31At(payload, 0))
    else if (type === 'PUSH_PROMISE')
      this.send(frame('RST_STREAM', 0, uint31At(payload, 0), bytesOf(REFUSED_STREAM)))
    else if (type === 'PING') {
      if ((flags & ACK) === 0) this.sendFirst(frame('PING', ACK, 0, payload))
      this.user.pinged(payload, (flags & ACK) !== 0)
    } else if (type === 'GOAWAY') {
      const last = uint31At(payload, 0)
      this.goaway.received = true
      if (this.isClient) this.transport.beforeNextFrame(() => this.refuseAfter(last))
      this.user.goaway(numberAt(payload, 4), last, payload.slice(8))
    }
  }

  private nextQueued(): Queued | undefined {
    const mayOpen = this.openCount < this.remote.maxConcurrentStreams && !this.goaway.received
    return this.urgent.shift() ?? this.regular.shift() ?? (mayOpen ? this.requests.shift() : undefined)
  }

  /** Sends one DATA frame of each stream that has one. Returns whether there was any. */
  private produceData(): boolean {
    let hasSent = false
    for (const channel of this.channels.values()) {
      const emit = (payload: string, flags: number, done?: () => void): void => {
        this.sendWindow -= payload.length
        this.transport.emit(frame('DATA', flags, channel.id, payload), done)
        this.user.active()
      }
      if (channel.sendData(Math.min(this.sendWindow, INITIAL.maxFrameSize), emit)) hasSent = true
    }
    return hasSent
  }

  private sendFirst(bytes: string): void {
    this.urgent.push({ bytes })
    this.flushLater()
  }

  private add(id: number): Channel {
    const channel = new Channel(id, this, this.remote.initialWindowSize, this.local.initialWindowSize)
    channel.user = NOBODY
    this.channels.set(id, channel)
    return channel
  }

  private markOpen(channel: Channel): void {
    if (!channel.isOpen) this.openCount++
    channel.isOpen = true
  }

  /** Closes the streams that the server has not processed, and never will (section 6.8). */
  private refuseAfter(last: number): void {
    this.requests.length = 0
    for (const channel of this.channels.values())
      if (channel.id > last || !channel.isOpen) channel.close(REFUSED_STREAM)
  }

  private receiveContent(received: Frame): void {
    const { type, stream, length, fields, flags } = received
    if (type === 'DATA') {
      this.receiveWindow.used += length
      const increment = this.receiveWindow.consume(length)
      if (increment !== undefined) this.send(frame('WINDOW_UPDATE', 0, 0, increment))
    }
    const isNew = type === 'HEADERS' && !this.isClient && stream > this.lastAccepted && !this.goaway.sent
    const channel = isNew ? this.accept(stream) : this.channels.get(stream)
    if (channel === undefined || channel.isReset) return
    const size = fields.reduce((sum, field) => sum + sizeOfField(field), 0)
    if (fields.length > (this.limits.maxHeaderListPairs ?? 128) || size > this.local.maxHeaderListSize)
      return channel.reset(ENHANCE_YOUR_CALM)
    if (isNew && !isRequest(fields)) return channel.reset(PROTOCOL_ERROR)
    if (isNew) this.user.opened(channel)
    if ((flags & END_STREAM) !== 0) this.transport.beforeNextFrame(() => channel.receivedEnd())
    channel.receive(received)
  }

  private accept(id: number): Channel {
    const channel = this.add(id)
    this.markOpen(channel)
    this.lastAccepted = id
    const { maxConcurrentStreams } = this.unacknowledged.at(-1) ?? this.local
    if (this.openCount > maxConcurrentStreams) channel.reset(REFUSED_STREAM)
    return channel
  }

  private receiveSettings({ flags, payload }: Frame): void {
    if ((flags & ACK) !== 0) {
      const settings = this.unacknowledged.shift()
      if (settings === undefined) return this.failed(protocolError())
      this.local = settings
      for (const channel of this.channels.values()) channel.resize(settings.initialWindowSize)
      return this.user.settingsAcknowledged()
    }
    const before = this.hasRemoteSettings ? this.remote : INITIAL
    this.hasRemoteSettings = true
    this.remote = changed(before, payload, this.limits.remoteCustomSettings ?? [])
    for (const channel of this.channels.values())
      channel.sendWindow += this.remote.initialWindowSize - before.initialWindowSize
    this.sendFirst(frame('SETTINGS', ACK, 0))
    this.user.remoteSettings()
  }

  private widen(stream: number, increment: number): void {
    const channel = this.channels.get(stream)
    if (stream === 0) {
      this.sendWindow += increment
      if (increment === 0 || this.sendWindow > LARGEST_WINDOW) this.failed(protocolError())
    } else if (channel !== undefined && (channel.sendWindow += increment) > LARGEST_WINDOW)
      channel.reset(FLOW_CONTROL_ERROR)
  }
}
