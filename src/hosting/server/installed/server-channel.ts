import { readSync, writeSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import { setStackTraceLimit } from '../../../engine/input/capture-stack.js'
import { outsideHandlers } from '../../../engine/kernel/guard/index.js'
import { waitUntil } from './wait-until.js'

/** Internal fields of Node's sockets. Node has no documented way to read a socket synchronously. */
interface WithHandle {
  readonly _handle?: { readonly fd?: number } | null
}

/** Errors of a socket whose other end has gone. */
const GONE = new Set(['ECONNRESET', 'EPIPE', 'ENOTCONN'])

const NOTHING = Buffer.alloc(0)
const chunk = Buffer.allocUnsafe(1 << 16)

/**
 * Reads or writes a socket without waiting. Returns the number of bytes, or undefined if the other end has gone.
 *
 * A call that blocks in the kernel could have no time limit, and would keep a worker thread from being terminated.
 */
function transfer(socket: Socket, act: (fd: number) => number | undefined): number | undefined {
  const fd = (socket as unknown as WithHandle)._handle?.fd ?? -1
  if (fd < 0) return undefined
  return outsideHandlers(() => {
    // Node reports an empty socket with an error, whose stack trace would cost more than the call.
    const limit = setStackTraceLimit(0)
    try {
      return act(fd)
    } catch (error) {
      const { code = '' } = error as NodeJS.ErrnoException
      if (code === 'EAGAIN' || code === 'EINTR') return 0
      if (GONE.has(code)) return undefined
      throw error
    } finally {
      setStackTraceLimit(limit)
    }
  })
}

/** Returns the bytes that a socket has received, which may be none. Returns undefined if the other end has gone. */
export function receivedBy(socket: Socket): Buffer | undefined {
  const size = transfer(socket, (fd) => readSync(fd, chunk) || undefined)
  if (size === undefined) return undefined
  return size === 0 ? NOTHING : Buffer.from(chunk.subarray(0, size))
}

/** A unix socket that this thread reads and writes synchronously, so that a simulated event can wait for the answer of a real server. @public */
export class ServerChannel {
  /** Bytes that arrived while `write` was waiting. */
  private readonly unread: Buffer[] = []

  private constructor(
    private readonly socket: Socket,
    private readonly limit: number,
  ) {}

  /**
   * Connects to a unix socket. Returns undefined if no server listens there.
   *
   * @param limit - the longest real time for which `read` and `write` wait, ms
   */
  static open(path: string, limit = 60_000): ServerChannel | undefined {
    return outsideHandlers(() => {
      const socket = connect({ path })
      socket.pause()
      socket.on('error', () => {})
      socket.unref()
      if (transfer(socket, (fd) => writeSync(fd, NOTHING)) !== undefined)
        return new ServerChannel(socket, limit)
      socket.destroy()
      return undefined
    })
  }

  /**
   * Sends bytes. Returns false if the other end has gone.
   *
   * @throws Error when the server does not read them within the limit
   */
  write(bytes: Uint8Array): boolean {
    let sent = 0
    let isOpen = true
    while (isOpen && sent < bytes.length)
      waitUntil(
        'the server to read a request',
        () => {
          const size = transfer(this.socket, (fd) => writeSync(fd, bytes, sent))
          if (size === undefined) isOpen = false
          else sent += size
          if (size !== 0) return true
          // The server may not read until its own answers have been read.
          const answer = receivedBy(this.socket) ?? NOTHING
          return answer.length > 0 && this.unread.push(answer) > 0
        },
        this.limit,
      )
    return isOpen
  }

  /**
   * Waits for bytes and returns them. Returns undefined if the other end has gone.
   *
   * @throws Error when nothing arrives within the limit
   */
  read(): Buffer | undefined {
    let bytes: Buffer | undefined
    waitUntil('an answer of the server', () => (bytes = this.readNow())?.length !== 0, this.limit)
    return bytes
  }

  /** Returns bytes that have arrived, without waiting: an empty buffer if there are none. Returns undefined if the other end has gone. */
  readNow(): Buffer | undefined {
    return this.unread.shift() ?? receivedBy(this.socket)
  }

  close(): void {
    outsideHandlers(() => this.socket.destroy())
  }
}
