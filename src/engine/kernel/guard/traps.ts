import { shown } from '../../input/input-error.js'
import { actingHost, actingTurn } from '../acting.js'
import { consoleLine } from './console-line.js'
import { actingStory, currentSite, mayBePage, outsideHandlers, uncounted, watchedLightly } from './context.js'
import { hasFakeTimersModule, unfaked } from './fake-timers.js'
import { clock, forbidden, type Forbidden, RUN_UNCHANGED } from './forbidden.js'
import { builtinModule, hostGlobals } from './host.js'
import { atLine, caller, isReporting, NondeterminismError } from './calling-line.js'
import { setFakesAside } from './simulated-clocks.js'
import { wrapping } from './wrappers.js'

/** Drops the console output of the handlers and checks of one run. */
export class Silence {
  /** The run that is active, if its output is dropped. */
  private static present: Silence | null = null

  /** Whether any output has been dropped. */
  dropped = false

  /** Receives each dropped line. */
  onLine: ((text: string) => void) | undefined

  /** Returns whether to drop the current output to the console. @param given - the arguments of a call that prints them */
  static drops(given?: readonly unknown[]): boolean {
    if (Silence.present === null || mayBePage()) return false
    if (given !== undefined)
      Silence.present.onLine?.(uncounted(() => outsideHandlers(() => consoleLine(given))) as string)
    return (Silence.present.dropped = true)
  }

  begins(): void {
    Silence.present = this
  }

  ends(): void {
    Silence.present = null
  }

  /** Drops the console output of `call`. */
  during(call: () => void): void {
    this.begins()
    try {
      call()
    } finally {
      this.ends()
    }
  }
}

/** A replaced function, and whether the original was an own property or inherited. */
interface Trap {
  readonly holder: Record<string, unknown>
  readonly key: string
  readonly trap: unknown
  readonly before: PropertyDescriptor | undefined
}

type AnyFunction = (this: unknown, ...given: unknown[]) => unknown

/** The traps created so far, by original function. Each function always gets the same trap. */
const made = new WeakMap<object, unknown>()
const talking = ['log', 'info', 'debug', 'warn', 'error', 'trace', 'dir', 'table', 'group', 'assert']

let places: Forbidden[] = []
/** `performance` and `process.hrtime` at the time when `places` was computed. Fake timers replace them, which invalidates `places`. */
let holders: unknown[] | undefined
let installed: Trap[] = []
let restoreFakes: (() => void) | undefined

/** Replaces all nondeterministic functions by traps. Outside of handlers, a trap just calls the original function. */
export function installTraps(): void {
  restoreFakes = setFakesAside()
  const { process, performance } = hostGlobals
  const current = [performance, process?.hrtime]
  if (!holders?.every((holder, i) => holder === current[i])) places = forbidden()
  holders = current
  for (const place of places) install(place.holder, place.key, (found) => trapOf(found as AnyFunction, place))
  installInDate(hostGlobals.Date)
  installInFormats()
  for (const key of talking) install(hostGlobals.console, key, (found) => aside(found as AnyFunction, key))
  if (process !== undefined)
    for (const key of ['exit', 'reallyExit', 'abort'])
      install(process, key, (found) => ending(found as AnyFunction, key))
  if (process !== undefined && unfaked(process.nextTick, 'nextTick') !== process.nextTick)
    install(process, 'nextTick', (found) => realInRuns(found as AnyFunction))
  trapImports()
}

/** Wraps a fake `nextTick` so that handlers and stories get the real one. The fake would never run their callbacks. */
function realInRuns(fake: AnyFunction): unknown {
  return new Proxy(fake, {
    apply(target, self, given: unknown[]) {
      const isOfRun = actingTurn() !== null || actingStory() !== null
      return Reflect.apply(isOfRun ? unfaked(target, 'nextTick') : target, self, given)
    },
  })
}

/** Wraps a function such as `process.exit`, so that it throws in a handler. In a hosted program, it ends only that program. */
function ending(original: AnyFunction, name: string): unknown {
  return new Proxy(original, {
    apply(target, self, given: unknown[]) {
      if (actingTurn() === null || actingHost() !== null) return Reflect.apply(target, self, given)
      throw new Error(`process.${name}(${given.map(shown).join(', ')}) was called, which would end seedbed`)
    },
  })
}

/**
 * Also installs the traps behind named imports such as `import { randomUUID } from 'node:crypto'`. They stay installed, because outside of
 * handlers a trap does the same as its function. A module of Node that is first imported later has the original functions.
 */
function trapImports(): void {
  // Node would also copy fake timers into named imports, where they would outlive their test.
  if (hasFakeTimersModule()) return
  builtinModule<{ syncBuiltinESMExports?(): void }>('node:module')?.syncBuiltinESMExports?.()
}

/** Lets console functions use clocks and timers. The determinism guard ignores these calls. */
function aside(original: AnyFunction, name: string): unknown {
  return new Proxy(original, {
    apply(target, self, given: unknown[]) {
      if (Silence.drops(name === 'assert' && given[0] ? undefined : given)) return undefined
      return uncounted(() => outsideHandlers(() => Reflect.apply(target, self, given)))
    },
  })
}

/** Traps `Date`. The caller looks it up each time, because a test may have replaced it with a fake clock. */
function installInDate(date: DateConstructor | undefined): void {
  if (date === undefined) return
  const members = date as unknown as Record<string, unknown>
  const now = { holder: members, key: 'now', call: 'Date.now', instead: clock }
  install(members, 'now', (found) => trapOf(found as AnyFunction, now))
  const trapFor = (found: unknown): unknown => trapOfDate(found as DateConstructor)
  install(date.prototype as unknown as Record<string, unknown>, 'constructor', trapFor)
  install(globalThis, 'Date', trapFor)
}

/** Traps the functions of `Intl.DateTimeFormat`, which read the clock when they get no date. */
function installInFormats(): void {
  const holder = hostGlobals.Intl?.DateTimeFormat.prototype
  if (holder === undefined) return
  install(holder, 'formatToParts', (found) => trapOfFormat(found as AnyFunction, 'formatToParts'))
  // `format` is a getter of a bound function.
  const before: { get?: () => AnyFunction } | undefined = Object.getOwnPropertyDescriptor(holder, 'format')
  const bound = before?.get
  if (bound === undefined) return
  function get(this: unknown): unknown {
    const format = bound!.call(this)
    if (!made.has(format)) made.set(format, trapOfFormat(format, 'format'))
    return made.get(format)
  }
  Object.defineProperty(holder, 'format', { get })
  installed.push({ holder, key: 'format', trap: get, before })
}

function trapOfFormat(original: AnyFunction, name: string): unknown {
  return new Proxy(original, {
    apply(target, self, given) {
      if (given[0] === undefined) refuseInHandlers(`new Intl.DateTimeFormat().${name}()`, clock)
      return Reflect.apply(target, self, given)
    },
  })
}

/** Restores all functions except those that other code has replaced meanwhile. */
export function removeTraps(): void {
  for (const { holder, key, trap, before } of installed.reverse()) {
    // The getter `format` throws when it is read on the prototype itself.
    const now =
      key === 'format' ? (Object.getOwnPropertyDescriptor(holder, key) as { get?: unknown }).get : holder[key]
    // The runner has removed or renewed its fake timers meanwhile.
    if (now !== trap && (key === 'setTimeout' || key === 'Date')) restoreFakes = undefined
    if (now !== trap) continue
    if (before === undefined) delete holder[key]
    else if (before.writable) holder[key] = before.value
    else Object.defineProperty(holder, key, before)
  }
  installed = []
  restoreFakes?.()
}

function install(holder: Record<string, unknown>, key: string, trapFor: (found: unknown) => unknown): void {
  const before = Object.getOwnPropertyDescriptor(holder, key)
  if (before?.configurable === false && !before.writable) return
  const found = holder[key]
  if (typeof found !== 'function') return
  let trap = made.get(found)
  if (trap === undefined) made.set(found, (trap = wrapping(found, trapFor(found))))
  // Plain assignment is several times as fast, and every run does this.
  if (before?.writable) holder[key] = trap
  else Object.defineProperty(holder, key, { value: trap, configurable: true, writable: true })
  installed.push({ holder, key, trap, before })
}

/** Wraps a function. Properties of the function, such as `setTimeout[util.promisify.custom]`, and `new` also work on the trap. */
function trapOf(original: AnyFunction, { call, instead }: Forbidden): unknown {
  return new Proxy(original, {
    apply(target, self, given) {
      refuseInHandlers(`${call}()`, instead)
      return Reflect.apply(target, self, given)
    },
    construct(target, given, newTarget) {
      refuseInHandlers(`new ${call}()`, instead)
      return Reflect.construct(target, given, newTarget) as object
    },
  })
}

/** Wraps `Date`. A handler may create a date from a given value, but not from the clock. */
function trapOfDate(original: DateConstructor): DateConstructor {
  return new Proxy(original, {
    apply(target, self, given) {
      refuseInHandlers('Date()', clock)
      return Reflect.apply(target, self, given) as string
    },
    construct(target, given, newTarget) {
      if (given.length === 0) refuseInHandlers('new Date()', clock)
      return Reflect.construct(target, given, newTarget) as object
    },
  })
}

/** Throws if a handler or a story makes this call. Hosted programs may call whatever their host implements. */
function refuseInHandlers(call: string, usual: string): void {
  const story = actingStory()
  if (story !== null) {
    if (!story.isOn || isReporting()) return
    return usual === clock ? story.readClock(call) : story.refuse(call, usual)
  }
  const program = actingHost()
  const instead = program === null ? usual : program.insteadOf?.(call)
  if (instead === undefined) return
  const guard = watchedLightly()
  if (guard?.handles) {
    if (isReporting()) return
    guard.suspect()
    throw new NondeterminismError(`a handler called ${call}: ${instead}, which the seed decides`)
  }
  const site = currentSite()
  if (site === null || isReporting()) return
  const where = atLine(outsideHandlers(caller).line)
  const sentence = `${site.node} called ${call}${where} ${site.during}: ${instead}, which the seed decides`
  site.world.nondeterministic(site, program === null ? `${sentence}\n${RUN_UNCHANGED}` : sentence)
  throw new NondeterminismError(sentence)
}
