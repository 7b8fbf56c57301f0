import type { Duplex } from 'node:stream'
import { type Frame, FrameReader } from '../../http2/frames.js'
import type { Loop } from '../../machine/loop.js'
import { protocolError } from './errors.js'

/** The connection that uses a transport. */
export interface TransportUser {
  receive(frame: Frame): void
  failed(error: Error): void
  /** Passes all frames that can be sent now to `emit`. */
  produce(): void
}

/**
 * Moves the frames of a connection over its socket, at the times at which Node does. Node runs the callbacks of the program between two received frames. It
 * writes after the last received frame, or in the next turn of the event loop.
 */
export class Http2Transport {
  readonly reader: FrameReader
  /** The steps that come before the next frame, and those that come after the last one. */
  private readonly first: (() => void)[] = []
  private readonly last: (() => void)[] = []
  private bytes = ''
  private whenWritten: (() => void)[] = []
  private isReceiving = false
  private isProducing = false
  private isScheduled = false
  private isStopped = false

  constructor(
    private readonly socket: Duplex,
    fromClient: boolean,
    private readonly user: TransportUser,
    private readonly loop: Loop,
  ) {
    this.reader = new FrameReader(fromClient)
    socket.on('data', (chunk: Buffer) => {
      if (this.isStopped) return
      this.reader.add(chunk.toString('latin1'))
      if (!this.isReceiving) this.step()
    })
    socket.resume()
  }

  /** Calls `act` as the next step, before the next frame. */
  beforeNextFrame(act: () => void): void {
    this.first.push(act)
  }

  /** Calls `act` when all received frames have been handled. */
  afterFrames(act: () => void): void {
    if (this.isReceiving) this.last.push(act)
    else act()
  }

  /** Adds bytes to the next write. */
  emit(bytes: string, written?: () => void): void {
    this.bytes += bytes
    if (written !== undefined) this.whenWritten.push(written)
  }

  flushLater(): void {
    if (this.isScheduled || this.isReceiving || this.isProducing || this.isStopped) return
    this.isScheduled = true
    this.loop.add('native', () => {
      this.isScheduled = false
      this.flush()
    })
  }

  flush(): void {
    if (this.isProducing || this.isStopped) return
    this.isProducing = true
    try {
      this.user.produce()
    } finally {
      this.isProducing = false
      this.write()
    }
  }

  /** Sends the last bytes, and ignores all that arrives from now on. */
  stop(bytes: string): void {
    this.isStopped = true
    this.emit(bytes)
    this.write()
  }

  private write(): void {
    const { bytes, whenWritten, socket } = this
    this.bytes = ''
    this.whenWritten = []
    const written = (): void => whenWritten.splice(0).forEach((act) => act())
    if (bytes === '') return
    if (socket.destroyed || socket.writableEnded) return process.nextTick(written)
    socket.write(Buffer.from(bytes, 'latin1'), written)
    // Node writes to the operating system itself, and knows at once whether that has taken everything.
    if (socket.writableLength === 0) written()
  }

  private step(): void {
    const act = this.first.shift() ?? this.nextFrame() ?? this.last.shift()
    this.isReceiving = act !== undefined
    if (act === undefined) return this.flush()
    try {
      act()
    } finally {
      // The program may survive an error of its listener.
      this.loop.continueWith(() => this.step())
    }
  }

  private nextFrame(): (() => void) | undefined {
    if (this.isStopped) return undefined
    try {
      const frame = this.reader.next()
      return frame && (() => this.user.receive(frame))
    } catch {
      return () => this.user.failed(protocolError(this.reader.awaitsPreface))
    }
  }
}
