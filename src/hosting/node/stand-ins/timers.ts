import timers from 'node:timers'
import timersPromises from 'node:timers/promises'
import util from 'node:util'
import { current, type Incarnation } from '../incarnation.js'
import { dispose, Timeout } from '../../machine/timers.js'
import { AbortError } from '../../machine/errors.js'
import { inContextOf } from './async-context.js'
import { route, type Answer, type AnyFunction } from './route.js'

interface WaitOptions {
  readonly signal?: AbortSignal
  readonly ref?: boolean
}

/** The original functions of `node:timers/promises`. */
const { setTimeout: realSleep, setImmediate: realSoon } = timersPromises

/** Replaces Node's timers by timers in virtual time. */
export function routeTimers(): void {
  // Node's own functions throw the error when they are called without a function.
  const { setTimeout, setInterval, setImmediate } = timers as unknown as Record<string, AnyFunction>
  const answers = {
    setTimeout: promisified(
      (incarnation, act: AnyFunction, ms?: unknown, ...given: unknown[]) =>
        typeof act === 'function' ? start(incarnation, act, ms, given, false) : setTimeout(act),
      sleep,
    ),
    setInterval: (incarnation: Incarnation, act: AnyFunction, ms?: unknown, ...given: unknown[]) =>
      typeof act === 'function' ? start(incarnation, act, ms, given, true) : setInterval(act),
    setImmediate: promisified(
      (incarnation, act: AnyFunction, ...given: unknown[]) =>
        typeof act === 'function' ? new Immediate(incarnation, act, given) : setImmediate(act),
      soon,
    ),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate(_life: Incarnation, immediate: unknown) {
      if (immediate instanceof Immediate) immediate[dispose]()
    },
  }
  route(globalThis, answers)
  route(timers, answers)
  route(timersPromises, { setTimeout: sleep, setImmediate: soon, setInterval: ticks })
  route(timersPromises.scheduler, {
    wait: (incarnation, ms: unknown, options?: WaitOptions) => sleep(incarnation, ms, undefined, options),
    yield: (incarnation) => soon(incarnation),
  })
  const originals: Record<'timeout', AnyFunction> = route(AbortSignal, {
    timeout(incarnation, ms: unknown) {
      if (!Number.isInteger(ms) || Number(ms) < 0 || Number(ms) >= 2 ** 32)
        return originals.timeout.call(AbortSignal, ms)
      const controller = new AbortController()
      const reason = new DOMException('The operation was aborted due to timeout', 'TimeoutError')
      incarnation.timers
        .after(
          delay(incarnation, ms),
          inContextOf(incarnation, () => controller.abort(reason)),
        )
        .unref()
      return controller.signal
    },
  })
}

/** The delay of an overdue timer that was set by another overdue one, ms. */
const OVERDUE = 10

/** The same for a timer that was due more than a year ago, because its time was never set. kafkajs sets such timers as long as a connection is open. */
const NEVER_DUE = 1000
const YEAR = 365 * 24 * 60 * 60 * 1000

/** Programs that are running the callback of a timer with a negative delay. */
const overdue = new WeakSet<Incarnation>()

/**
 * Starts a timer. Some packages set one with a negative delay again and again. In a simulation, where code takes no time, they would run every
 * virtual millisecond. As Node may call timers late, only the first of them is called after 1 ms.
 */
function start(
  incarnation: Incarnation,
  act: AnyFunction,
  ms: unknown,
  given: unknown[],
  repeats: boolean,
): Timeout {
  const isOverdue = !repeats && Number(ms) < 0
  const call = (): unknown => Reflect.apply(act, timer, given)
  const run = inContextOf(incarnation, isOverdue ? () => whileOverdue(incarnation, call) : call)
  const late = Number(ms) < -YEAR ? NEVER_DUE : OVERDUE
  const timer = incarnation.timers.after(
    isOverdue && overdue.has(incarnation) ? late : delay(incarnation, ms),
    run,
    repeats,
  )
  incarnation.census.sets(timer)
  incarnation.record.waits(Number(ms))
  if (!onlyKeepsRunning(act, Number(ms))) incarnation.timers.observe(timer)
  return timer
}

/** Returns whether a timer only keeps the program running: it has the longest possible delay, as in grpc-js, or an empty function, as in postgres.js. */
function onlyKeepsRunning(act: AnyFunction, ms: number): boolean {
  return (
    ms >= 2 ** 31 - 1 ||
    (ms >= 1000 && /^(\(\)\s*=>|function\s*\w*\(\))\s*\{\s*\}$/.test(Function.prototype.toString.call(act)))
  )
}

function whileOverdue(incarnation: Incarnation, call: () => unknown): void {
  overdue.add(incarnation)
  try {
    call()
  } finally {
    overdue.delete(incarnation)
  }
}

function clear(incarnation: Incarnation, timer: unknown): void {
  const known =
    typeof timer === 'number' || typeof timer === 'string'
      ? incarnation.timers.ofNumber(Number(timer))
      : timer
  if (known instanceof Timeout) known.close()
}

/** Adds the function that `util.promisify` returns for a timer. */
const promisified = (answer: Answer, promise: Answer): Answer =>
  Object.assign(answer, {
    [util.promisify.custom]: (...given: unknown[]) => promise.call(undefined, current()!, ...given),
  })

function sleep(
  incarnation: Incarnation,
  ms?: unknown,
  value?: unknown,
  options?: WaitOptions,
): Promise<unknown> {
  if (isUsual(options) && /^(number|undefined)$/.test(typeof ms))
    return timed(incarnation, delay(incarnation, ms), value, options)
  const start = (options: object): unknown => realSleep(ms as number, value, options)
  return checked(start, options).then(() => timed(incarnation, delay(incarnation, ms), value, options))
}

function soon(incarnation: Incarnation, value?: unknown, options?: WaitOptions): Promise<unknown> {
  if (isUsual(options)) return timed(incarnation, 0, value, options)
  return checked((options) => realSoon(value, options), options).then(() =>
    timed(incarnation, 0, value, options),
  )
}

const isUsual = (options: WaitOptions | undefined): boolean =>
  options === undefined ||
  (typeof options === 'object' &&
    options !== null &&
    (options.signal === undefined || options.signal instanceof AbortSignal) &&
    /^(boolean|undefined)$/.test(typeof options.ref))

/** Rejects with Node's own error for invalid options. No real timer starts, because the signal is already aborted. */
async function checked(start: (options: object) => unknown, options: unknown): Promise<void> {
  try {
    const signal = AbortSignal.abort()
    await start(
      typeof options === 'object' && options !== null ? { signal, ...options } : (options as object),
    )
  } catch (error) {
    if ((error as Error).name !== 'AbortError') throw error
  }
}

function timed(
  incarnation: Incarnation,
  ms: number,
  value: unknown,
  { signal, ref = true }: WaitOptions = {},
): Promise<unknown> {
  if (signal?.aborted === true) return Promise.reject(new AbortError(signal))
  let abort: (() => void) | undefined
  const done = new Promise((resolve, reject) => {
    const act = (): void => resolve(value)
    const timer = ms === 0 ? addImmediate(incarnation, act) : incarnation.timers.after(ms, act)
    if (timer instanceof Timeout) incarnation.timers.observe(timer)
    if (!ref) timer.unref()
    if (signal === undefined) return
    abort = () => {
      if (ms === 0) timer.unref()
      else timer.close()
      reject(new AbortError(signal))
    }
    signal.addEventListener('abort', abort)
  })
  if (abort === undefined) return done
  // Node wraps the promise twice. The number of steps decides the order with other promises.
  const wrapped = (inner: Promise<unknown>): Promise<unknown> =>
    new Promise((...settle) => void inner.then(...settle))
  return wrapped(wrapped(done).finally(() => signal!.removeEventListener('abort', abort!)))
}

/** Yields a value for each turn of an interval, including turns that passed while the program did something else. */
async function* ticks(
  incarnation: Incarnation,
  ms?: unknown,
  value?: unknown,
  options?: WaitOptions,
): AsyncGenerator<unknown, void> {
  if (!isUsual(options) || !/^(number|undefined)$/.test(typeof ms))
    await checked((options) => realSleep(ms as number, value, options), options)
  const { signal, ref = true } = options ?? {}
  const isOver = (): boolean => signal?.aborted === true
  if (isOver()) throw new AbortError(signal!)
  let missed = 0
  let resume: ((outcome?: Promise<never>) => void) | undefined
  const turn = (): void => {
    missed++
    resume?.()
    resume = undefined
  }
  const timer = incarnation.timers.after(delay(incarnation, ms), turn, true)
  incarnation.timers.observe(timer)
  if (!ref) timer.unref()
  const abort = (): void => {
    timer.close()
    resume?.(Promise.reject(new AbortError(signal!)))
  }
  signal?.addEventListener('abort', abort, { once: true })
  try {
    while (!isOver()) {
      if (missed === 0) await new Promise<void>((resolve) => (resume = resolve))
      for (; missed > 0; missed--) yield value
    }
    throw new AbortError(signal!)
  } finally {
    timer.close()
    signal?.removeEventListener('abort', abort)
  }
}

const LONGEST = 2 ** 31 - 1

/** Returns the delay that Node uses: at least 1 ms, and 1 ms for invalid or too large values. */
function delay(incarnation: Incarnation, ms: unknown): number {
  const number = Number(ms)
  if (number >= 1 && number <= LONGEST) return Math.trunc(number)
  if (number > LONGEST) {
    const warning = `${number} does not fit into a 32-bit signed integer.\nTimeout duration was set to 1.`
    ;(incarnation.globals.process as NodeJS.Process).emitWarning(warning, 'TimeoutOverflowWarning')
  }
  return 1
}

/** The result of `setImmediate`, with the methods and fields of Node's own class. */
class Immediate {
  _onImmediate: AnyFunction | null
  _destroyed = false
  readonly #timer: Timeout

  constructor(incarnation: Incarnation, act: AnyFunction, given: readonly unknown[]) {
    this._onImmediate = act
    const run = (): void => {
      if (this._destroyed) return
      this._destroyed = true
      Reflect.apply(act, this, given)
    }
    this.#timer = addImmediate(incarnation, inContextOf(incarnation, run))
  }

  ref(): this {
    this.#timer.ref()
    return this
  }

  unref(): this {
    this.#timer.unref()
    return this
  }

  hasRef(): boolean {
    return this.#timer.hasRef()
  }

  [dispose](): void {
    if (this._destroyed) return
    this._destroyed = true
    this._onImmediate = null
    this.#timer.unref()
  }
}

/** For each event loop, the time of its last immediate, and the length of the chain of immediates that has led to it. */
const immediateChains = new WeakMap<object, { readonly at: number; readonly turns: number }>()

function addImmediate(incarnation: Incarnation, act: () => void): Timeout {
  const { effects, loop } = incarnation
  const turns = turnsOf(incarnation) + 1
  const enqueue = (): Timeout =>
    loop.add('check', () => {
      immediateChains.set(loop, { at: effects.uptime(), turns: Math.max(turns, turnsOf(incarnation)) })
      act()
    })
  const ms = durationOfTurn(turns)
  return ms === 0 ? enqueue() : incarnation.timers.after(ms, enqueue)
}

function turnsOf({ loop, effects }: Incarnation): number {
  const chain = immediateChains.get(loop)
  return chain?.at === effects.uptime() ? chain.turns : 0
}

/** Returns the virtual time of the nth immediate in a chain, ms. A loop that polls must let timers fire, and one that never ends must stay affordable. */
function durationOfTurn(n: number): number {
  if (n <= 1000) return 0
  if (n <= 20_000) return 0.01
  return n <= 50_000 ? 0.1 : 1
}
