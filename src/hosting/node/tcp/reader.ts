import type net from 'node:net'
import type { OnRead } from './internals.js'

/** Copies received data into the buffer that a program has passed with the socket option `onread`. */
export class Reader {
  private buffer: Uint8Array

  constructor(
    private readonly socket: net.Socket,
    private readonly options: OnRead,
  ) {
    this.buffer = this.next()
  }

  /** The number of bytes that fit. */
  get size(): number {
    return this.buffer.length
  }

  /** Passes bytes to the program. Returns whether it accepts more. */
  take(data: string): boolean {
    const { buffer } = this
    Buffer.from(buffer.buffer, buffer.byteOffset, buffer.byteLength).write(data, 'latin1')
    const goesOn = this.options.callback.call(this.socket, data.length, buffer) !== false
    this.buffer = this.next()
    return goesOn
  }

  private next(): Uint8Array {
    const { buffer } = this.options
    return typeof buffer === 'function' ? buffer() : buffer
  }
}
