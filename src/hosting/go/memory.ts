import { Failure } from '../machine/errors.js'

/** System calls by name. Each returns an error number of WASI, unless its declaration in the overlay says otherwise, or throws a `Failure`. */
export type Calls = Readonly<Record<string, (...given: any[]) => number>>

/** The error numbers of WASI preview 1. */
export const ERRNO = {
  EACCES: 2,
  EADDRINUSE: 3,
  EADDRNOTAVAIL: 4,
  EAGAIN: 6,
  EBADF: 8,
  ECHILD: 12,
  ECONNREFUSED: 14,
  ECONNRESET: 15,
  EDESTADDRREQ: 17,
  EEXIST: 20,
  EFBIG: 22,
  EHOSTUNREACH: 23,
  EILSEQ: 25,
  EINVAL: 28,
  EIO: 29,
  EISDIR: 31,
  ELOOP: 32,
  EMSGSIZE: 35,
  ENAMETOOLONG: 37,
  ENETUNREACH: 40,
  ENODEV: 43,
  ENOENT: 44,
  ENOSPC: 51,
  ENOSYS: 52,
  ENOTDIR: 54,
  ENOTEMPTY: 55,
  ENOTSOCK: 57,
  EPERM: 63,
  EPIPE: 64,
  ESPIPE: 70,
  ESRCH: 71,
  ETIMEDOUT: 73,
} as const

export const errnoOf = (code: string): number => ERRNO[code as keyof typeof ERRNO] ?? ERRNO.EIO

/** The file types of WASI. */
export const TYPE = { unknown: 0, device: 2, folder: 3, file: 4, socket: 6, link: 7 } as const

/** The flags of a descriptor. */
export const FLAG = { append: 1, dataSync: 2, nonBlocking: 4, sync: 16 } as const

/** The linear memory of an instance. Addresses arrive as signed numbers. Setters return 0, the result of a successful call. */
export class Memory {
  private source: { readonly buffer: ArrayBuffer } = { buffer: new ArrayBuffer(0) }
  private all: Buffer = Buffer.alloc(0)
  private data = new DataView(this.source.buffer)

  use(source: { readonly buffer: ArrayBuffer }): void {
    this.source = source
    this.renew()
  }

  get view(): DataView {
    // When the memory grows, its former buffer becomes empty.
    if (this.all.length === 0) this.renew()
    return this.data
  }

  bytes(at: number, length: number): Buffer {
    if (this.all.length === 0) this.renew()
    return this.all.subarray(at >>> 0, (at >>> 0) + length)
  }

  text(at: number, length: number): string {
    return this.bytes(at, length).toString()
  }

  /** Returns the buffer of an I/O vector. Go passes one vector to each call. */
  vector(at: number): Buffer {
    const { view } = this
    return this.bytes(view.getUint32(at >>> 0, true), view.getUint32((at >>> 0) + 4, true))
  }

  setU32(at: number, value: number): 0 {
    this.view.setUint32(at >>> 0, value, true)
    return 0
  }

  setU64(at: number, value: number | bigint): 0 {
    if (typeof value === 'bigint') this.view.setBigUint64(at >>> 0, value, true)
    else {
      this.setU32(at, value % 2 ** 32)
      this.setU32(at + 4, value / 2 ** 32)
    }
    return 0
  }

  private renew(): void {
    const { buffer } = this.source
    this.all = Buffer.from(buffer)
    this.data = new DataView(buffer)
  }
}

/** An open file, socket or stream. */
export interface Descriptor {
  readonly type: number
  flags: number
  /** The number of further references to it, which child processes have inherited. */
  copies?: number
  /** Whether `read` or an accept would not have to wait. */
  readonly isReadable: boolean
  readonly isWritable: boolean
  /** Returns the number of bytes, or the negative error number. */
  read?(into: Buffer): number
  write?(bytes: Buffer): number
  close?(): void
}

/** The open descriptors of a program. A new one gets the lowest free number. */
export class Descriptors {
  private readonly open: (Descriptor | undefined)[] = []

  add(descriptor: Descriptor): number {
    const free = this.open.indexOf(undefined)
    const fd = free === -1 ? this.open.length : free
    this.open[fd] = descriptor
    return fd
  }

  find(fd: number): Descriptor | undefined {
    return this.open[fd]
  }

  get(fd: number): Descriptor {
    const descriptor = this.open[fd]
    if (descriptor === undefined) throw new Failure('EBADF')
    return descriptor
  }

  /** Returns a descriptor of this class, or throws a `Failure` with this code. */
  as<T>(fd: number, Kind: new (...given: any[]) => T, code: string): T {
    const descriptor = this.get(fd)
    if (descriptor instanceof Kind) return descriptor
    throw new Failure(code)
  }

  close(fd: number): void {
    const descriptor = this.get(fd)
    this.open[fd] = undefined
    if (descriptor.copies) descriptor.copies--
    else descriptor.close?.()
  }

  closeAll(): void {
    for (const [fd, descriptor] of this.open.entries()) if (descriptor !== undefined) this.close(fd)
  }

  /** Returns a descriptor for another process. It stays open until both have closed it. */
  share(fd: number): Descriptor {
    const descriptor = this.get(fd)
    descriptor.copies = (descriptor.copies ?? 0) + 1
    return descriptor
  }
}

/** Bytes that wait for the program, such as its standard input. */
export class Inbox implements Descriptor {
  readonly type: number = TYPE.device
  flags: number = FLAG.nonBlocking
  /** One character for each byte. */
  protected unread = ''
  protected hasEnded = false

  /** @param wake - lets the program continue if it waits for this descriptor */
  constructor(protected readonly wake: () => void) {}

  get isReadable(): boolean {
    return this.unread !== '' || this.hasEnded
  }

  get isWritable(): boolean {
    return false
  }

  received(data: string): void {
    this.unread += data
    this.wake()
  }

  ended(): void {
    this.hasEnded = true
    this.wake()
  }

  read(into: Buffer): number {
    if (this.unread === '') return this.hasEnded ? 0 : -ERRNO.EAGAIN
    const count = into.write(this.unread, 'latin1')
    this.unread = this.unread.slice(count)
    return count
  }
}
