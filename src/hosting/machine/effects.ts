import type { HostEnv, RandomStream } from '../../engine/kernel/index.js'
import { isCrashSignal } from '../../engine/kernel/host-env.js'
import { AsyncResource } from 'node:async_hooks'

/**
 * The effects of one incarnation on the simulation. Its node may crash in the middle of an event. The rest of the event's code then has no effect and gets
 * harmless results instead of errors, because errors would make a loop such as `while (true) try { … } catch {}` run forever.
 *
 * @public
 */
export class Effects {
  /** Whether this incarnation has ended. */
  over = false
  private readonly entropy: RandomStream
  /** The date at which the run began, ms since 1970. @internal */
  readonly startDate: number
  /** Present while a write to a persisted store is recorded or replayed. @internal */
  recorder:
    | {
        read(source: 'now' | 'random', value: number): number
        bind(act: () => void): () => void
        flushEarly(): void
      }
    | undefined
  private lastTime
  private lastUptime = 0

  /** @internal */
  constructor(readonly env: HostEnv) {
    this.entropy = env.random('program')
    this.startDate = this.lastTime = Date.parse(env.startDate)
  }

  /** Calls `act` and returns its result. Returns `instead` if this incarnation has ended. */
  attempt<T>(act: () => T, instead: T): T {
    if (this.over) return instead
    try {
      return act()
    } catch (error) {
      if (!isCrashSignal(error)) throw error
      this.over = true
      return instead
    }
  }

  /** Returns the wall clock, ms since 1970. */
  now(): number {
    this.commitClock()
    return this.peekNow()
  }

  /** Returns the wall clock for a time stamp that the program does not receive now. @internal */
  peekNow(): number {
    this.lastTime = this.attempt(() => this.startDate + this.env.now(), this.lastTime)
    return this.recorder?.read('now', this.lastTime) ?? this.lastTime
  }

  /** Returns the monotonic clock, ms since this incarnation began. */
  uptime(): number {
    return (this.lastUptime = this.attempt(() => this.env.uptime(), this.lastUptime))
  }

  /** Returns the monotonic clock for the program itself, which must never see an earlier value afterwards. @internal */
  readUptime(): number {
    this.commitClock()
    return this.uptime()
  }

  private commitClock(): void {
    if (!this.over) this.env.commitClock()
  }

  /** Returns a number from 0 up to 1, determined by the seed. */
  random(): number {
    // The stream also works after a crash. With a constant, a loop that draws until it gets a new value would not end.
    const value = this.entropy.next()
    return this.recorder?.read('random', value) ?? value
  }

  /** Calls `act` after `ms` without an event of the program. @internal */
  background(ms: number, act: () => void): void {
    this.attempt(() => this.env.background(ms, act), undefined)
  }

  /** Registers a stall of asynchronous storage; see `HostEnv.stalls`. Returns a function that removes it. @internal */
  addStall(end: () => void): () => void {
    if (!this.over) this.env.stalls.add(end)
    return () => void this.env.stalls.delete(end)
  }

  /** See `HostEnv.contact`. @internal */
  contact(to: string): number | undefined {
    return this.attempt(() => this.env.contact(to), undefined)
  }

  /** Sends a message to another node, without TCP. It may be lost. */
  send(to: string, message: unknown): void {
    this.recorder?.flushEarly()
    this.attempt(() => this.env.send(to, message), undefined)
  }
}

/** Returns `act` bound to the current values of all `AsyncLocalStorage`, as Node does for callbacks. */
export function inContext<A extends unknown[]>(act: (...given: A) => void): (...given: A) => void {
  // `AsyncResource.bind` does the same, but is several times slower.
  const scope = new AsyncResource('seedbed')
  return (...given) => scope.runInAsyncScope(act, undefined, ...given)
}

/** Draws bytes into a buffer. */
export function fill<T extends ArrayBufferView>(
  { effects }: { readonly effects: Effects },
  into: T,
  from = 0,
  size = into.byteLength - from,
): T {
  const bytes = new Uint8Array(into.buffer, into.byteOffset + from, size)
  for (let i = 0; i < bytes.length; i++) bytes[i] = effects.random() * 256
  return into
}
