import type { Incarnation } from '../incarnation.js'

/** A thread that waits for `Atomics.notify`. */
export interface Waiter {
  readonly buffer: ArrayBufferLike
  /** The place in the buffer, in bytes. */
  readonly offset: number
  wake(): void
}

/** Returns whether two buffers have the same memory. Each thread has its own object for a `SharedArrayBuffer`. */
function isSame(a: ArrayBufferLike, b: ArrayBufferLike): boolean {
  if (a === b || a.byteLength !== b.byteLength || a.byteLength === 0) return a === b
  const first = new Uint8Array(a)
  const second = new Uint8Array(b)
  const before = second[0]
  first[0] ^= 1
  const hasChanged = second[0] !== before
  first[0] ^= 1
  return hasChanged
}

/** The memory that the threads of one program share, and who waits for it. */
export class SharedMemory {
  private static readonly all = new WeakMap<Incarnation, SharedMemory>()

  static of({ main }: Incarnation): SharedMemory {
    if (!this.all.has(main)) this.all.set(main, new SharedMemory())
    return this.all.get(main)!
  }

  readonly waiters = new Set<Waiter>()
  private readonly sent: ArrayBufferLike[] = []

  /** Records that a buffer was part of a message. */
  share(buffer: ArrayBufferLike): void {
    if (!this.isShared(buffer)) this.sent.push(buffer)
  }

  isShared(buffer: ArrayBufferLike): boolean {
    return this.sent.some((one) => isSame(one, buffer))
  }

  /** Wakes waiters in the order in which they came. Returns their number. */
  notify(buffer: ArrayBufferLike, offset: number, count: number): number {
    const found = [...this.waiters].filter((one) => one.offset === offset && isSame(one.buffer, buffer))
    const woken = found.slice(0, Math.max(0, count))
    for (const waiter of woken) {
      this.waiters.delete(waiter)
      waiter.wake()
    }
    return woken.length
  }
}
