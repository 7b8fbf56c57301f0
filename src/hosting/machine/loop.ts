import type { Timeout, Timers } from './timers.js'

/**
 * One turn of Node's event loop. `pending` has the callbacks of `shutdown`, `poll` those of other input and output, `native` the immediates of Node's
 * own C++ code, `check` those of JavaScript, and `closing` the `close` events.
 */
const TURN = ['timers', 'pending', 'poll', 'pending', 'native', 'check', 'closing'] as const

/** A phase, or `threads` for work of the thread pool: it takes longer than the way to the next immediates, and ends in the `poll` phase after them. */
type Phase = (typeof TURN)[number] | 'threads'

type Callback = () => void

/**
 * The event loop of one thread. It orders the callbacks that are due at the same virtual time by Node's phases. Each runs in a separate event, so
 * ticks and promises run between any two.
 */
export class Loop {
  private readonly waiting: Record<Phase, Callback[]> = {
    timers: [],
    pending: [],
    poll: [],
    native: [],
    check: [],
    closing: [],
    threads: [],
  }
  private position = 0
  /** The number of `check` phases so far. */
  turn = 0
  /** The remaining callbacks of the current phase. */
  private current: Callback[] = []
  /** The callbacks that come before all others. */
  private readonly first: Callback[] = []
  /** The number of waiting callbacks. There is one timer for each, which runs whichever is next. */
  private size = 0
  /** In a traced run, the functions that record where callbacks were queued. A wrapper would change the stacks of errors. */
  #origins: Map<Callback, Callback> | undefined

  constructor(private readonly timers: Timers) {}

  /** Whether the work of the last callback continues in the next one. */
  get continues(): boolean {
    return this.first.length > 0
  }

  /** Whether callbacks wait for a phase after `poll`. */
  get hasLaterPhases(): boolean {
    const { pending, native, check, closing } = this.waiting
    return pending.length + native.length + check.length + closing.length > 0
  }

  /** Calls `act` when the loop next enters this phase. Returns the timer that keeps the program running until then. */
  add(phase: Phase, act: Callback): Timeout {
    // Timers that are due together run in one phase.
    const joins = phase === 'timers' && TURN[this.position] === phase
    return this.push(joins ? this.current : this.waiting[phase], act)
  }

  /** Calls `act` after the ticks and promises of the current callback, and before any other callback. */
  continueWith(act: Callback): void {
    this.push(this.first, act)
  }

  /** Calls `act` for each item: now for the first, and for each other after the ticks and promises of the one before. */
  each<T>(items: readonly T[], act: (item: T) => void): void {
    for (const item of items.slice(1)) this.continueWith(() => act(item))
    if (items.length > 0) act(items[0])
  }

  /** Lets an idle loop continue in this phase, at the beginning of an event. Returns whether it was idle. */
  wake(phase: 'timers' | 'poll'): boolean {
    if (this.size === 0) this.position = TURN.indexOf(phase)
    return this.size === 0
  }

  /** Calls `act` for input that has arrived in this event: now, unless other callbacks wait. */
  input(act: Callback): void {
    if (this.wake('poll')) act()
    else this.add('poll', act)
  }

  /** Handles the timer with this name, whose time has come. One without a delay counts as input. */
  fire(name: string): void {
    const timer = this.timers.named(name)
    if (timer === undefined) return
    if (timer._onTimeout === this.runNext) return this.timers.fire(name)
    const act = this.timers.firing(name)
    if (timer._idleTimeout === 0) return this.input(act)
    this.wake('timers')
    if (TURN[this.position] === 'timers' && this.current.length + this.first.length === 0) act()
    else this.add('timers', act)
  }

  /** Records the current event as the origin of a callback, unless it has one. @internal */
  traceOrigin(act: Callback): void {
    const record = this.timers.traceQueued()
    if (record && !this.#origins?.has(act)) (this.#origins ??= new Map()).set(act, record)
  }

  private push(queue: Callback[], act: Callback): Timeout {
    this.traceOrigin(act)
    queue.push(act)
    this.size++
    return this.timers.after(0, this.runNext)
  }

  private readonly runNext = (): void => {
    const { waiting, first } = this
    if (this.size === 0) return
    while (first.length + this.current.length === 0) {
      this.position = (this.position + 1) % TURN.length
      const phase = TURN[this.position]
      if (phase === 'check') {
        this.turn++
        for (const act of waiting.threads.splice(0)) waiting.poll.push(act)
      }
      if (waiting[phase].length > 0) this.current = waiting[phase].splice(0)
    }
    if (first.length > 0) return this.runFirstOf(first)
    if (TURN[this.position] !== 'native') return this.runFirstOf(this.current)
    // Node runs ticks and promises only after the last native immediate, and after those that they add.
    for (const queue of [this.current, waiting.native]) while (queue.length > 0) this.runFirstOf(queue)
  }

  private runFirstOf(queue: Callback[]): void {
    this.size--
    this.#origins?.get(queue[0])?.()
    this.#origins?.delete(queue[0])
    queue.shift()!()
  }
}
