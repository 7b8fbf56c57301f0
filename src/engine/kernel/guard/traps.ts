import { formatValue } from '../../input/input-error.js'
import { actingHost, actingTurn } from '../active-turn.js'
import { formatConsoleLine } from './console-line.js'
import {
  getActiveStory,
  getCurrentEvent,
  canBePageCode,
  outsideHandlers,
  runUncounted,
  getLightGuard,
} from './context.js'
import { hasFakeTimersModule, unwrapFakeTimer } from './fake-timers.js'
import {
  CLOCK_ADVICE,
  listForbiddenFunctions,
  type ForbiddenFunction,
  USE_CLUSTER_ADVICE,
} from './forbidden.js'
import { loadBuiltinModule, hostGlobals } from './host.js'
import { formatLineSuffix, findCallOrigin, isFormattingError, NondeterminismError } from './calling-line.js'
import { suspendFakeTimers } from './simulated-clocks.js'
import { registerWrapper } from './wrappers.js'

/** Drops the console output of the handlers and checks of one run. */
export class ConsoleSilencer {
  /** The run that is active, if its output is dropped. */
  private static present: ConsoleSilencer | null = null

  /** Whether any output has been dropped. */
  dropped = false

  /** Receives each dropped line. */
  onLine: ((text: string) => void) | undefined

  /** Returns whether to drop the current output to the console. @param given - the arguments of a call that prints them */
  static drops(given?: readonly unknown[]): boolean {
    if (ConsoleSilencer.present === null || canBePageCode()) return false
    if (given !== undefined)
      ConsoleSilencer.present.onLine?.(
        runUncounted(() => outsideHandlers(() => formatConsoleLine(given))) as string,
      )
    return (ConsoleSilencer.present.dropped = true)
  }

  begins(): void {
    ConsoleSilencer.present = this
  }

  ends(): void {
    ConsoleSilencer.present = null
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
const trapsByOriginal = new WeakMap<object, unknown>()
const CONSOLE_METHODS = ['log', 'info', 'debug', 'warn', 'error', 'trace', 'dir', 'table', 'group', 'assert']

let forbiddenFunctions: ForbiddenFunction[] = []
/** `performance` and `process.hrtime` at the time when `places` was computed. Fake timers replace them, which invalidates `places`. */
let lastClockObjects: unknown[] | undefined
let installedTraps: Trap[] = []
let restoreFakes: (() => void) | undefined

/** Replaces all nondeterministic functions by traps. Outside of handlers, a trap just calls the original function. */
export function installTraps(): void {
  restoreFakes = suspendFakeTimers()
  const { process, performance } = hostGlobals
  const current = [performance, process?.hrtime]
  if (!lastClockObjects?.every((holder, i) => holder === current[i]))
    forbiddenFunctions = listForbiddenFunctions()
  lastClockObjects = current
  for (const place of forbiddenFunctions)
    installTrap(place.holder, place.key, (found) => createTrap(found as AnyFunction, place))
  installDateTraps(hostGlobals.Date)
  installIntlTraps()
  for (const key of CONSOLE_METHODS)
    installTrap(hostGlobals.console, key, (found) => wrapConsoleMethod(found as AnyFunction, key))
  if (process !== undefined)
    for (const key of ['exit', 'reallyExit', 'abort'])
      installTrap(process, key, (found) => wrapProcessExit(found as AnyFunction, key))
  if (process !== undefined && unwrapFakeTimer(process.nextTick, 'nextTick') !== process.nextTick)
    installTrap(process, 'nextTick', (found) => wrapFakeNextTick(found as AnyFunction))
  trapImports()
}

/** Wraps a fake `nextTick` so that handlers and stories get the real one. The fake would never run their callbacks. */
function wrapFakeNextTick(fake: AnyFunction): unknown {
  return new Proxy(fake, {
    apply(target, self, given: unknown[]) {
      const isOfRun = actingTurn() !== null || getActiveStory() !== null
      return Reflect.apply(isOfRun ? unwrapFakeTimer(target, 'nextTick') : target, self, given)
    },
  })
}

/** Wraps a function such as `process.exit`, so that it throws in a handler. In a hosted program, it ends only that program. */
function wrapProcessExit(original: AnyFunction, name: string): unknown {
  return new Proxy(original, {
    apply(target, self, given: unknown[]) {
      if (actingTurn() === null || actingHost() !== null) return Reflect.apply(target, self, given)
      throw new Error(
        `process.${name}(${given.map(formatValue).join(', ')}) was called, which would end seedbed`,
      )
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
  loadBuiltinModule<{ syncBuiltinESMExports?(): void }>('node:module')?.syncBuiltinESMExports?.()
}

/** Lets console functions use clocks and timers. The determinism guard ignores these calls. */
function wrapConsoleMethod(original: AnyFunction, name: string): unknown {
  return new Proxy(original, {
    apply(target, self, given: unknown[]) {
      if (ConsoleSilencer.drops(name === 'assert' && given[0] ? undefined : given)) return undefined
      return runUncounted(() => outsideHandlers(() => Reflect.apply(target, self, given)))
    },
  })
}

/** Traps `Date`. The caller looks it up each time, because a test may have replaced it with a fake clock. */
function installDateTraps(date: DateConstructor | undefined): void {
  if (date === undefined) return
  const members = date as unknown as Record<string, unknown>
  const now = { holder: members, key: 'now', call: 'Date.now', instead: CLOCK_ADVICE }
  installTrap(members, 'now', (found) => createTrap(found as AnyFunction, now))
  const trapFor = (found: unknown): unknown => createDateTrap(found as DateConstructor)
  installTrap(date.prototype as unknown as Record<string, unknown>, 'constructor', trapFor)
  installTrap(globalThis, 'Date', trapFor)
}

/** Traps the functions of `Intl.DateTimeFormat`, which read the clock when they get no date. */
function installIntlTraps(): void {
  const holder = hostGlobals.Intl?.DateTimeFormat.prototype
  if (holder === undefined) return
  installTrap(holder, 'formatToParts', (found) => createIntlTrap(found as AnyFunction, 'formatToParts'))
  // `format` is a getter of a bound function.
  const before: { get?: () => AnyFunction } | undefined = Object.getOwnPropertyDescriptor(holder, 'format')
  const bound = before?.get
  if (bound === undefined) return
  function get(this: unknown): unknown {
    const format = bound!.call(this)
    if (!trapsByOriginal.has(format)) trapsByOriginal.set(format, createIntlTrap(format, 'format'))
    return trapsByOriginal.get(format)
  }
  Object.defineProperty(holder, 'format', { get })
  installedTraps.push({ holder, key: 'format', trap: get, before })
}

function createIntlTrap(original: AnyFunction, name: string): unknown {
  return new Proxy(original, {
    apply(target, self, given) {
      if (given[0] === undefined) rejectInHandlers(`new Intl.DateTimeFormat().${name}()`, CLOCK_ADVICE)
      return Reflect.apply(target, self, given)
    },
  })
}

/** Restores all functions except those that other code has replaced meanwhile. */
export function removeTraps(): void {
  for (const { holder, key, trap, before } of installedTraps.reverse()) {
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
  installedTraps = []
  restoreFakes?.()
}

function installTrap(
  holder: Record<string, unknown>,
  key: string,
  trapFor: (found: unknown) => unknown,
): void {
  const before = Object.getOwnPropertyDescriptor(holder, key)
  if (before?.configurable === false && !before.writable) return
  const found = holder[key]
  if (typeof found !== 'function') return
  let trap = trapsByOriginal.get(found)
  if (trap === undefined) trapsByOriginal.set(found, (trap = registerWrapper(found, trapFor(found))))
  // Plain assignment is several times as fast, and every run does this.
  if (before?.writable) holder[key] = trap
  else Object.defineProperty(holder, key, { value: trap, configurable: true, writable: true })
  installedTraps.push({ holder, key, trap, before })
}

/** Wraps a function. Properties of the function, such as `setTimeout[util.promisify.custom]`, and `new` also work on the trap. */
function createTrap(original: AnyFunction, { call, instead }: ForbiddenFunction): unknown {
  return new Proxy(original, {
    apply(target, self, given) {
      rejectInHandlers(`${call}()`, instead)
      return Reflect.apply(target, self, given)
    },
    construct(target, given, newTarget) {
      rejectInHandlers(`new ${call}()`, instead)
      return Reflect.construct(target, given, newTarget) as object
    },
  })
}

/** Wraps `Date`. A handler may create a date from a given value, but not from the clock. */
function createDateTrap(original: DateConstructor): DateConstructor {
  return new Proxy(original, {
    apply(target, self, given) {
      rejectInHandlers('Date()', CLOCK_ADVICE)
      return Reflect.apply(target, self, given) as string
    },
    construct(target, given, newTarget) {
      if (given.length === 0) rejectInHandlers('new Date()', CLOCK_ADVICE)
      return Reflect.construct(target, given, newTarget) as object
    },
  })
}

/** Throws if a handler or a story makes this call. Hosted programs may call whatever their host implements. */
function rejectInHandlers(call: string, usual: string): void {
  const story = getActiveStory()
  if (story !== null) {
    if (!story.isOn || isFormattingError()) return
    return usual === CLOCK_ADVICE ? story.readClock(call) : story.refuse(call, usual)
  }
  const program = actingHost()
  const instead = program === null ? usual : program.insteadOf?.(call)
  if (instead === undefined) return
  const guard = getLightGuard()
  if (guard?.handles) {
    if (isFormattingError()) return
    guard.suspect()
    throw new NondeterminismError(`a handler called ${call}: ${instead}, which the seed decides`)
  }
  const site = getCurrentEvent()
  if (site === null || isFormattingError()) return
  const where = formatLineSuffix(outsideHandlers(findCallOrigin).line)
  const sentence = `${site.node} called ${call}${where} ${site.during}: ${instead}, which the seed decides`
  site.world.nondeterministic(site, program === null ? `${sentence}\n${USE_CLUSTER_ADVICE}` : sentence)
  throw new NondeterminismError(sentence)
}
