/** Pipes and Unix sockets between the processes of a test. They lose nothing and take no time. */
import {
  type Calls,
  type Descriptor,
  type Descriptors,
  ERRNO,
  FLAG,
  Inbox,
  type Memory,
  TYPE,
} from '../memory.js'
import { SHUT_READ, SHUT_WRITE } from '../sockets.js'

/** The bytes that can wait for their reader. It is Linux's default for Unix sockets. */
const CAPACITY = 212_992

/** One end of a pipe or a connection. */
class End extends Inbox {
  private peer!: End

  private constructor(
    wake: () => void,
    override readonly type: number,
  ) {
    super(wake)
  }

  static pair(wake: () => void, type: number): [End, End] {
    const one = new End(wake, type)
    const other = new End(wake, type)
    one.peer = other
    other.peer = one
    return [one, other]
  }

  override get isWritable(): boolean {
    return this.peer.hasEnded || this.peer.unread.length < CAPACITY
  }

  override read(into: Buffer): number {
    if (this.unread.length === CAPACITY) this.wake()
    return super.read(into)
  }

  write(bytes: Buffer): number {
    const { peer } = this
    if (peer.hasEnded) return -ERRNO.EPIPE
    if (!this.isWritable) return -ERRNO.EAGAIN
    const count = Math.min(bytes.length, CAPACITY - peer.unread.length)
    peer.received(bytes.toString('latin1', 0, count))
    return count
  }

  shutDown(how: number): void {
    if (how & SHUT_READ) this.ended()
    if (how & SHUT_WRITE) this.peer.ended()
  }

  close(): void {
    this.shutDown(SHUT_READ | SHUT_WRITE)
  }
}

class Listener implements Descriptor {
  readonly type = TYPE.socket
  flags: number = FLAG.nonBlocking
  readonly isWritable = false
  readonly waiting: End[] = []

  constructor(private readonly unlisten: () => void) {}

  get isReadable(): boolean {
    return this.waiting.length > 0
  }

  close(): void {
    this.unlisten()
    for (const end of this.waiting) end.close()
  }
}

export class Streams {
  private readonly listeners = new Map<string, Listener>()

  /** @param wake - lets all processes continue that wait for a descriptor, after the current call */
  constructor(private readonly wake: () => void) {}

  /** Returns the calls of one process. Those on other sockets go to `usual`. */
  calls(memory: Memory, fds: Descriptors, usual: Calls): Calls {
    const { listeners, wake } = this
    return {
      pipe_open(out: number) {
        const [reader, writer] = End.pair(wake, TYPE.unknown)
        reader.shutDown(SHUT_WRITE)
        return memory.setU32(out, fds.add(reader)) + memory.setU32(out + 4, fds.add(writer))
      },
      unix_listen(at: number, length: number, out: number) {
        const key = memory.bytes(at, length).toString('latin1')
        if (listeners.has(key)) return ERRNO.EADDRINUSE
        const listener = new Listener(() => listeners.delete(key))
        listeners.set(key, listener)
        return memory.setU32(out, fds.add(listener))
      },
      unix_connect(at: number, length: number, out: number) {
        const listener = listeners.get(memory.bytes(at, length).toString('latin1'))
        if (listener === undefined) return ERRNO.ECONNREFUSED
        const [own, other] = End.pair(wake, TYPE.socket)
        listener.waiting.push(other)
        wake()
        return memory.setU32(out, fds.add(own))
      },
      sock_accept(fd: number, flags: number, out: number) {
        const listener = fds.get(fd)
        if (!(listener instanceof Listener)) return usual.sock_accept(fd, flags, out)
        const next = listener.waiting.shift()
        return next === undefined ? ERRNO.EAGAIN : memory.setU32(out, fds.add(next))
      },
      sock_shutdown(fd: number, how: number) {
        const end = fds.get(fd)
        return end instanceof End ? (end.shutDown(how), 0) : usual.sock_shutdown(fd, how)
      },
    }
  }
}
