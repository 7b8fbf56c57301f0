import type { Effects } from './effects.js'
import type { Loop } from './loop.js'
import type { Timers } from './timers.js'
import { StepQueue, type StorageTiming } from './storage-timing.js'

/** The default size of Node's thread pool, which handles files, host names, compression and cryptography. */
const THREADS = 4

interface Work {
  /** The effect outside the program, such as a write. It may happen even if the program ends before the callback. */
  readonly effect?: () => void
  /** The number of an open file. Operations on one file keep their order. */
  readonly file?: number | undefined
  /** The time that it takes, ms. Default: 0. */
  readonly takes?: number
}

/** The thread pool of one program. Each piece of work ends in a separate event, in random order among those in progress. */
export class Threads {
  private readonly waiting: (Work & { readonly act: () => void; readonly turn: number })[] = []
  /** Present in the members of a cluster. */
  storage: StorageTiming | undefined
  private readonly queues = new Map<unknown, StepQueue>()

  constructor(
    private readonly effects: Effects,
    private readonly timers: Timers,
    private readonly loop: Loop,
  ) {}

  /** Calls `act` when the work is done. */
  run(act: () => void, { takes = 0, ...work }: Work = {}): void {
    const begin = (): void => {
      this.waiting.push({ act, turn: this.loop.turn, ...work })
      this.loop.add('threads', () => this.end())
    }
    if (takes > 0) this.timers.after(takes, begin)
    else begin()
  }

  /**
   * Delivers the result of a storage call. In a member that takes time, so that other requests can come between a read and a write.
   *
   * @param connection - calls with the same value keep their order
   */
  complete(call: string, act: () => void, connection?: unknown): void {
    const { storage, queues } = this
    if (storage === undefined) return act()
    const queue = queues.get(connection) ?? new StepQueue(storage)
    if (connection !== undefined) queues.set(connection, queue)
    queue.add(storage.draw('result'), `${call} completes`, act)
  }

  /** Annotates the trace with a write that has begun. Returns the function to call when it ends. */
  $traceWrite(call: string): (() => void) | undefined {
    return this.effects.env.$traceWrite?.(call)
  }

  /** Ends the threads with the program. Some of the work in progress still takes effect. */
  stop(): void {
    for (const { effect } of this.waiting.splice(0, THREADS)) {
      if (effect === undefined || !this.draw([false, true])) continue
      try {
        effect()
      } catch {
        // The program has ended and cannot receive the error.
        continue
      }
    }
  }

  private end(): void {
    const files = new Set<number>()
    const underWay: number[] = []
    for (const [i, { file }] of this.waiting.slice(0, THREADS).entries()) {
      if (file !== undefined && files.has(file)) continue
      if (file !== undefined) files.add(file)
      underWay.push(i)
    }
    const which = underWay.length === 1 ? underWay[0] : this.draw(underWay)
    const { act, turn } = this.waiting[which]
    // Work cannot end in the turn of the event loop in which it began. That shows only if this turn has more to do.
    if (turn === this.loop.turn && this.loop.hasLaterPhases)
      return void this.loop.add('threads', () => this.end())
    this.waiting.splice(which, 1)
    act()
  }

  private draw<T>(values: readonly T[]): T {
    const { effects } = this
    return effects.attempt(() => effects.env.random('threads').pick(values), values[0])
  }
}
