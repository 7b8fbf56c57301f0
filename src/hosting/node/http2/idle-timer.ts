import type { EventEmitter } from 'node:events'
import { inContext } from '../../machine/effects.js'
import type { Timeout, Timers } from '../../machine/timers.js'
import { requireRange } from './errors.js'

/** Emits `timeout` when a session or a stream has had no activity for some time. */
export class IdleTimer {
  private timer: Timeout | undefined

  constructor(
    private readonly timers: Timers,
    private readonly owner: EventEmitter,
  ) {}

  /** Implements `setTimeout(ms, callback)`. With 0, it stops the timer. */
  set(ms: number, callback?: () => void): void {
    const { owner, timers } = this
    requireRange('msecs', ms, Number.MAX_VALUE)
    this.stop()
    Object.assign(owner, { timeout: ms })
    const expired = inContext(() => void owner.emit('timeout'))
    if (ms > 0) this.timer = timers.after(Math.min(ms, 2 ** 31 - 1), expired).unref()
    if (callback !== undefined) owner[ms > 0 ? 'once' : 'removeListener']('timeout', callback)
  }

  touch(): void {
    this.timer?.refresh()
  }

  stop(): void {
    this.timer?.close()
    this.timer = undefined
  }
}
