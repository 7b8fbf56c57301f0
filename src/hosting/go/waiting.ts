import type { ProgramMachine } from '../machine/runtime.js'
import type { Timeout } from '../machine/timers.js'
import type { WaitingCall } from './internals.js'
import { type Calls, type Descriptors, ERRNO, type Memory } from './memory.js'

/** Thrown through the program to leave a call in which it waits. */
export const WAITS = new Error('the program waits')

/** Nanoseconds in a millisecond. */
const MS = 1e6
/** Each reading advances the program's clock by this time, ns, so that two readings differ. */
const TICK = 100
/** The monotonic clock at the start, ns. Go takes 0 for "no time". */
const ORIGIN = 1e9
/** A program that reads the clock or yields so often without waiting sleeps, so that virtual time passes. */
const BUSY = 20_000
/** Each such sleep in a row is twice as long, from 1 ms up to this time, ms. From then on, the program does twice as much between two sleeps. */
const LONGEST_SLEEP = 1000
const LONGEST_TIMER = 2 ** 31 - 1
const REALTIME = 0
/** The kinds of subscriptions of `poll_oneoff`, and the sizes of its records. */
const [CLOCK, READ] = [0, 1]
const SUBSCRIPTION = 48
const EVENT = 32

interface GoroutineWait {
  readonly call: WaitingCall
  /** The last argument of the call. */
  readonly last: number
  /** By the monotonic clock, ns. */
  readonly deadline: number
  /** Stores the results of the call and returns true, if the program can continue. */
  isOver(): boolean
}

/** The clocks of a program, and the calls in which it waits for a time or a descriptor. */
export class Waiting {
  private wait: GoroutineWait | undefined
  private timer: Timeout | undefined
  private timerAt = 0
  private lastReading = 0
  private readings = 0
  private sleep = 1
  private busy = BUSY
  /** How much longer the program has slept in a loop than it has waited since, ns. */
  private overtime = 0
  private waitsSince = 0
  /** How far the date is ahead of the node's, ns. It is drawn at the first reading. */
  private lead: number | undefined

  /**
   * @param resume - continues the program after a call. A program that waits only for a smaller part of its time is not idle
   * @param isSteady - whether the sleeps of a busy program stay at 1 ms. Longer ones would fire the timeouts of a test that only does much work
   */
  constructor(
    private readonly machine: ProgramMachine,
    private readonly memory: Memory,
    private readonly fds: Descriptors,
    private readonly resume: (call: WaitingCall, last: number, wasIdle: boolean) => void,
    private readonly isSteady = false,
  ) {}

  readonly calls: Calls = {
    clock_time_get: (clock: number, _precision: bigint, out: number) => {
      if (++this.readings < this.busy) return this.readClock(clock, out)
      return this.rest('clock_time_get', out, () => this.readClock(clock, out))
    },
    sched_yield: () => (++this.readings < this.busy ? 0 : this.rest('sched_yield', 0)),
    poll_oneoff: (subscriptions: number, events: number, count: number, out: number) => {
      const deadline = this.deadlineOf(subscriptions >>> 0, count)
      const isOver = (): boolean => {
        const ready = this.report(subscriptions >>> 0, count, events >>> 0, this.now >= deadline)
        this.memory.setU32(out, ready)
        return ready > 0
      }
      if (isOver()) return 0
      this.waitsSince = this.now
      return this.begin({ call: 'poll_oneoff', last: out, deadline, isOver })
    },
  }

  /** Continues the program if it waits for something that has happened. */
  readonly wake = (): void => {
    const { wait } = this
    if (wait === undefined || this.machine.effects.over || !wait.isOver()) return
    this.wait = undefined
    this.readings = 0
    if (wait.call === 'poll_oneoff') this.overtime = Math.max(0, this.overtime - (this.now - this.waitsSince))
    const wasIdle = this.overtime === 0
    if (wasIdle) {
      this.sleep = 1
      this.busy = BUSY
    }
    this.resume(wait.call, wait.last, wasIdle)
  }

  /** Ends the wait of a program that will never continue. */
  stop(): void {
    this.wait = undefined
    this.timer?.close()
  }

  /** The node's monotonic clock, ns. */
  private get uptime(): number {
    return ORIGIN + Math.round(this.machine.effects.readUptime() * MS)
  }

  /** The program's monotonic clock, ns. It is ahead of the node's by the ticks of this event. */
  private get now(): number {
    return Math.max(this.uptime, this.lastReading)
  }

  private readClock(clock: number, out: number): 0 {
    const { uptime, memory } = this
    const now = (this.lastReading = Math.max(uptime, this.lastReading + TICK))
    if (clock !== REALTIME) return memory.setU64(out, now)
    const ms = this.machine.effects.now()
    const whole = Math.floor(ms)
    const ahead = now - uptime + (this.lead ??= this.drawLead())
    return memory.setU64(
      out,
      BigInt(whole) * 1_000_000n + BigInt(Math.round((ms - whole) * 1000) * 1000 + ahead),
    )
  }

  /** Programs seed their random numbers with the date in ns. So it differs between seeds, and between nodes that start at the same moment. */
  private drawLead(): number {
    const { effects, addresses, node } = this.machine
    return Math.floor(effects.random() * 64) * TICK + (addresses.indexOf(node) % TICK)
  }

  private rest(call: WaitingCall, last: number, finish?: () => void): never {
    const deadline = this.now + this.sleep * MS
    this.overtime += this.sleep * MS
    if (this.sleep === LONGEST_SLEEP) this.busy *= 2
    if (!this.isSteady) this.sleep = Math.min(2 * this.sleep, LONGEST_SLEEP)
    return this.begin({ call, last, deadline, isOver: () => this.now >= deadline && (finish?.(), true) })
  }

  private begin(wait: GoroutineWait): never {
    this.wait = wait
    this.setTimer()
    throw WAITS
  }

  /** Sets a timer for the deadline, in whole ms like the poll of Linux. An earlier timer stays, because Go waits far more often than its timers change. */
  private setTimer(): void {
    const deadline = this.wait?.deadline ?? Infinity
    if (deadline === Infinity || (this.timer !== undefined && this.timerAt <= deadline + MS)) return
    this.timer?.close()
    const { uptime } = this
    const ms = Math.min(Math.max(1, Math.ceil((deadline - uptime) / MS)), LONGEST_TIMER)
    this.timerAt = uptime + ms * MS
    this.timer = this.machine.timers.after(ms, () => {
      this.timer = undefined
      this.wake()
      this.setTimer()
    })
  }

  /** Go subscribes to at most one clock, with a relative time. */
  private deadlineOf(subscriptions: number, count: number): number {
    const { view } = this.memory
    for (let at = subscriptions; at < subscriptions + count * SUBSCRIPTION; at += SUBSCRIPTION)
      if (view.getUint8(at + 8) === CLOCK)
        return this.now + view.getUint32(at + 24, true) + view.getUint32(at + 28, true) * 2 ** 32
    return Infinity
  }

  /** Writes an event for each subscription that is ready, and returns their number. */
  private report(subscriptions: number, count: number, events: number, isLate: boolean): number {
    const { view } = this.memory
    let out = events
    for (let at = subscriptions; at < subscriptions + count * SUBSCRIPTION; at += SUBSCRIPTION) {
      const kind = view.getUint8(at + 8)
      const open = kind === CLOCK ? undefined : this.fds.find(view.getUint32(at + 16, true))
      const isReady = kind === CLOCK ? isLate : kind === READ ? open?.isReadable : open?.isWritable
      if (isReady === false) continue
      for (let i = 0; i < EVENT; i += 4)
        view.setUint32(out + i, i < 8 ? view.getUint32(at + i, true) : 0, true)
      if (isReady === undefined) view.setUint16(out + 8, ERRNO.EBADF, true)
      view.setUint8(out + 10, kind)
      out += EVENT
    }
    return (out - events) / EVENT
  }
}
