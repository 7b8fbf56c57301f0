import type { Env, Process, ProcessFactory } from '../../engine/kernel/index.js'
import { toMicros } from '../../engine/kernel/time.js'

/** The limits of a solution. A step is a call of one of its functions, or a round of one of its loops. */
const MOST = { event: 1_000_000, property: 200_000_000 }

/** The number of events between two calls of `onProgress`. */
const EVENTS_PER_PROGRESS = 50_000

/** The cost of work for each item of its data, in about the time that copying one item of an array takes. */
const COSTS = { copy: 1, collect: 30, encode: 50, clone: 300 }

/** Work that takes no steps. Printing counts as a call of `env`. */
export type Work = keyof typeof COSTS | 'print'

/**
 * The limits of one event for work that takes no steps. They grow with the items that the server has received or read, because a correct
 * solution may send, or store, its whole log once for each entry.
 */
const maxCalls = (items: number): number => 30_000 + 50 * items
const maxCost = (items: number): number => 100_000_000 + 400 * items ** 2
/** The limit of timers of 0 ms that a server sets while no time passes. A correct solution may set one for each entry that it applies. */
const maxInstantTimers = (items: number): number => 1_000 + 10 * items
const MAX_CREDITED_ITEMS = 5_000

/** The fraction of the limits at which a loop is ended that has already exceeded them for this property. */
const REPEATED_LOOP_SHARE = 0.02

/** The beginning of the error with which a loop is ended. */
export const ENDLESS_LOOP = 'endless loop: '

const HANDLERS = ['start', 'receive', 'timeout', 'serve']

/** The functions that the instrumented code of one file calls. A loop is identified by its offset. */
export interface ModuleCounter {
  call(): void
  enter(loop: number, line: number): void
  round(loop: number): void
  charge(work: Work, data: unknown): readonly never[]
}

/** A loop in the code, with the `effort` at which it was last entered, and has begun its last round. */
interface Loop {
  readonly place: string
  entered: number
  repeated: number
}

/** The number of items that a server has received or read. */
interface Input {
  items: number
}

const NOTHING: readonly never[] = []

/** Counts the work of a solution, to end endless loops at the same place on every machine and under any load. */
export class Steps {
  /**
   * Whether the solution may start loops that it does not await. Its handlers then return promises, so that the simulation continues such a
   * loop within the event that wakes it, and ends it at a crash.
   */
  hasAsyncCode = false
  /** Is called now and then while events end. A solution with short intervals has many cheap events, and is not stuck. */
  onProgress: (() => void) | undefined
  private events = 0
  private steps = 0
  /** The steps and all other work so far, in steps. */
  private effort = 0
  private effortBeforeEvent = 0
  private propertyStart = 0
  private eventStart = 0
  private calls = 0
  private cost = 0
  /** The input of the server whose event is running. */
  private input: Input = { items: 0 }
  /** The step from which the limits must be checked. */
  private nextCheck = 0
  private isHandling = false
  private readonly loops: Loop[] = []
  /** The loop that has exceeded a limit for this property, and the message of that error. */
  private endless: { readonly loop: Loop | undefined; readonly message: string } | undefined

  /** @param file - the name of the file in stack traces */
  createCounter(file: string): ModuleCounter {
    const loops = new Map<number, Loop>()
    return {
      call: () => this.take(),
      enter: (offset, line) => {
        if (!loops.has(offset)) {
          loops.set(offset, { place: `${file}:${line}`, entered: 0, repeated: 0 })
          this.loops.push(loops.get(offset)!)
        }
        loops.get(offset)!.entered = this.effort
      },
      round: (offset) => {
        loops.get(offset)!.repeated = this.effort
        this.take()
      },
      charge: (work, data) => {
        if (work === 'print') this.charge(1, 0)
        else
          this.charge(
            0,
            COSTS[work] * countItems(data, work === 'encode' || work === 'clone' ? undefined : 0),
          )
        return NOTHING
      },
    }
  }

  beginProperty(): void {
    this.endless = undefined
    this.renew()
  }

  /** Gives the property all its steps again, for runs that only shrink or show its failure. */
  renew(): void {
    this.propertyStart = this.steps
    this.beginEvent(this.input)
  }

  /** Creates servers whose events are counted separately. */
  counted(create: (env: Env) => Process): ProcessFactory {
    return (env: Env) => {
      const input = { items: 0 }
      this.beginEvent(input)
      // A lab may create the class without a machine, and read what its methods return.
      const hasMachine = 'sleep' in env
      const isAsync = this.hasAsyncCode && hasMachine
      if (hasMachine) this.countEffects(env, input)
      if (hasMachine) limitInstantTimers(env, input)
      if (isAsync) this.countWakesAsEvents(env, input)
      const process = create(env) as Process & Record<string, unknown>
      for (const name of HANDLERS) {
        const method = process[name] as (...given: unknown[]) => unknown
        if (typeof method !== 'function') continue
        const handle = (given: unknown[]): unknown =>
          this.handle(input, given[0], () => method.apply(process, given))
        const settle = async (given: unknown[]): Promise<unknown> => await handle(given)
        const value = (...given: unknown[]): unknown =>
          isAsync && name !== 'serve' && !this.isHandling ? settle(given) : handle(given)
        Object.defineProperty(process, name, { value, configurable: true, writable: true })
      }
      return process
    }
  }

  private take(): void {
    this.effort++
    if (++this.steps >= this.nextCheck) this.checkLimits()
  }

  /** The next step throws the error, because a `try` within the loop may surround this work. */
  private charge(calls: number, cost: number): void {
    this.calls += calls
    this.cost += cost
    this.effort += MOST.event * (calls / maxCalls(0) + cost / maxCost(0))
    if (this.findExcess(REPEATED_LOOP_SHARE) !== undefined) this.nextCheck = 0
  }

  /** @throws TypeError beyond a limit. Any other error of `serve` would count as its answer */
  private checkLimits(): void {
    const excess = this.findExcess(1)
    if (excess !== undefined)
      this.endless = { loop: this.findLongestLoop(), message: `${ENDLESS_LOOP}${excess} for one event` }
    const { loop, message } = this.endless ?? {}
    // Explaining and shrinking a failure repeat its run dozens of times.
    const isRepeated = loop && this.findExcess(REPEATED_LOOP_SHARE) && loop === this.findLongestLoop()
    if (excess ?? isRepeated) {
      const error = new TypeError(message)
      // The step that exceeds a limit may be in any function that the loop calls.
      if (loop) error.stack = `${String(error)}\n    at ${loop.place}:1`
      this.nextCheck = 0
      throw error
    }
    if (this.steps - this.propertyStart > MOST.property)
      throw new TypeError(`too slow: more than ${MOST.property} calls and rounds of loops for one property`)
    this.scheduleCheck()
  }

  private scheduleCheck(): void {
    const limits = [this.eventStart + MOST.event, this.propertyStart + MOST.property]
    this.nextCheck = Math.min(this.steps + MOST.event * REPEATED_LOOP_SHARE, ...limits) + 1
  }

  /** Describes the limit of which the event has used more than this share. */
  private findExcess(share: number): string | undefined {
    const items = Math.min(this.input.items, MAX_CREDITED_ITEMS)
    if (this.steps - this.eventStart > share * MOST.event)
      return `more than ${MOST.event} calls and rounds of loops`
    if (this.calls > share * maxCalls(items))
      return `more than ${maxCalls(0)} sends, writes and other effects`
    return this.cost > share * maxCost(items) ? 'it copies, sends or writes millions of values' : undefined
  }

  /** Returns the loop that has run longest in this event without ending. Loops within it end, and loops around it do not repeat. */
  private findLongestLoop(): Loop | undefined {
    const lengthOf = ({ entered, repeated }: Loop): number =>
      repeated - Math.max(entered, this.effortBeforeEvent)
    const longest = this.loops.toSorted((a, b) => lengthOf(b) - lengthOf(a)).at(0)
    return longest && lengthOf(longest) > (this.effort - this.effortBeforeEvent) / 4 ? longest : undefined
  }

  private beginEvent(input: Input): void {
    if (++this.events % EVENTS_PER_PROGRESS === 0) this.onProgress?.()
    this.input = input
    this.eventStart = this.steps
    this.effortBeforeEvent = this.effort
    this.calls = this.cost = 0
    this.scheduleCheck()
  }

  private countEffects(env: Env, input: Input): void {
    let hasWritten = false
    const count = (owner: object, name: string): void => {
      const method = (Reflect.get(owner, name) as (...given: unknown[]) => unknown).bind(owner)
      Reflect.set(owner, name, (...given: unknown[]) => {
        this.charge(1, COSTS.encode * countItems(given[1]))
        const result = method(...given)
        hasWritten ||= name === 'append' || name === 'replace'
        if (Array.isArray(result)) {
          this.charge(0, COSTS.encode * result.length)
          // A loop must not raise its own limits.
          if (!hasWritten) input.items = Math.max(input.items, countItems(result))
        }
        return result
      })
    }
    for (const name of ['send', 'call', 'setTimer', 'sleep', 'log', 'note']) count(env, name)
    for (const name of ['read', 'recover', 'append', 'truncate', 'replace', 'flush']) count(env.disk, name)
  }

  private countWakesAsEvents(env: Env, input: Input): void {
    const wake = <T>(value: T): T => {
      input.items += countItems(value)
      this.beginEvent(input)
      return value
    }
    const sleep = env.sleep.bind(env)
    const call = env.call.bind(env)
    // No time passes in a sleep of 0 ms, so the calls of a loop with such sleeps add up.
    const resume = (): void => {
      const { calls, effortBeforeEvent } = this
      this.beginEvent(input)
      Object.assign(this, { calls, effortBeforeEvent, nextCheck: 0 })
    }
    env.sleep = (ms) => sleep(ms).then(ms === 0 ? resume : wake)
    env.call = (...given) =>
      call<never>(...given).then(wake, (error: unknown) => {
        this.beginEvent(input)
        throw error
      })
  }

  private handle(input: Input, event: unknown, handler: () => unknown): unknown {
    // A solution may call its own handlers.
    if (this.isHandling) return handler()
    // The name of a timer is no input.
    if (typeof event === 'object') input.items += 1 + countItems(event)
    this.beginEvent(input)
    this.isHandling = true
    try {
      return handler()
    } finally {
      this.isHandling = false
    }
  }
}

/** Ends a loop of timers that takes no time. Each round is an event of its own, so the limits of one event miss it. */
function limitInstantTimers(env: Env, input: Input): void {
  const setTimer = env.setTimer.bind(env)
  let since: number | undefined
  let count = 0
  env.setTimer = (name, ms) => {
    if (toMicros(ms) === 0) {
      count = since === (since = env.now()) ? count + 1 : 1
      if (count > maxInstantTimers(Math.min(input.items, MAX_CREDITED_ITEMS)))
        throw new TypeError(
          `${ENDLESS_LOOP}no time passes, because the timer "${name}" is set to 0 ms again and again`,
        )
    }
    setTimer(name, ms)
  }
}

/** An object with more fields counts as a collection. The items of a longer collection are not opened. */
const SMALL = 16
const CHARACTERS_PER_ITEM = 64

/** Estimates the number of items in the collections of a value, down to this depth. */
function countItems(value: unknown, depth = 4): number {
  if (typeof value === 'string') return Math.floor(value.length / CHARACTERS_PER_ITEM)
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return 0
  if (value instanceof Map || value instanceof Set) return value.size
  const { length } = Array.isArray(value) ? value : Object.keys(value)
  if (length > SMALL || depth === 0) return length
  let items = Array.isArray(value) ? length : 0
  for (const part of Object.values(value)) items += countItems(part, depth - 1)
  return items
}
