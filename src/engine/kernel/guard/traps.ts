import { isPrintingWarning } from '../../input/warn.js'
import { formatValue } from '../../input/input-error.js'
import { actingHost, actingTurn } from '../active-turn.js'
import { formatConsoleLine } from './console-line.js'
import {
  getActiveStory,
  getCurrentEvent,
  isPossiblyWebPageCode,
  outsideHandlers,
  runIgnoringAsyncResources,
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
  /** The silencer of the run that is executing now; null if console output is not suppressed. */
  private static present: ConsoleSilencer | null = null

  /** Whether any console output has been suppressed. */
  dropped = false

  /** Receives each suppressed line of console output. */
  onLine: ((text: string) => void) | undefined

  /** Returns whether to suppress the current console call, and passes its text to `onLine` if so. @param given - the call's arguments */
  static drops(given?: readonly unknown[]): boolean {
    if (ConsoleSilencer.present === null || isPrintingWarning() || isPossiblyWebPageCode()) return false
    if (given !== undefined)
      ConsoleSilencer.present.onLine?.(
        runIgnoringAsyncResources(() => outsideHandlers(() => formatConsoleLine(given))) as string,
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

/** A patched function property, with what is needed to restore it. `before` is undefined if the original was inherited. */
interface Trap {
  readonly holder: Record<string, unknown>
  readonly key: string
  readonly trap: unknown
  readonly before: PropertyDescriptor | undefined
}

type AnyFunction = (this: unknown, ...given: unknown[]) => unknown

/** Caches the intercepting proxy of each patched function, so that all runs reuse the same proxy. */
const trapsByOriginal = new WeakMap<object, unknown>()
const CONSOLE_METHODS = ['log', 'info', 'debug', 'warn', 'error', 'trace', 'dir', 'table', 'group', 'assert']

let forbiddenFunctions: ForbiddenFunction[] = []
/** `performance` and `process.hrtime` when `forbiddenFunctions` was computed. If fake timers replace them, that list must be rebuilt. */
let lastClockObjects: unknown[] | undefined
let installedTraps: Trap[] = []
let restoreFakes: (() => void) | undefined

/** Replaces nondeterministic functions, such as `Math.random`, by traps: proxies that throw in handlers, and call the original elsewhere. */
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

/** Wraps a test runner's fake `nextTick` so that handlers and scripted tests get the real one. The fake would never run their callbacks. */
function wrapFakeNextTick(fake: AnyFunction): unknown {
  return new Proxy(fake, {
    apply(target, self, given: unknown[]) {
      const isOfRun = actingTurn() !== null || getActiveStory() !== null
      return Reflect.apply(isOfRun ? unwrapFakeTimer(target, 'nextTick') : target, self, given)
    },
  })
}

/** Wraps a function such as `process.exit`, so that it throws in a handler. In a simulated Node.js program, it ends only that program. */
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
 * Propagates the patched functions to named imports such as `import { randomUUID } from 'node:crypto'`. This is never undone, because outside
 * of handlers they behave like the originals. A Node module that is first imported later has the original functions.
 */
function trapImports(): void {
  // Skip this under fake timers: `syncBuiltinESMExports` would copy them into named imports too, where they would outlive their test.
  if (hasFakeTimersModule()) return
  loadBuiltinModule<{ syncBuiltinESMExports?(): void }>('node:module')?.syncBuiltinESMExports?.()
}

/** Wraps a console method so that it can be silenced, and so that its internal use of clocks and timers is not reported as nondeterminism. */
function wrapConsoleMethod(original: AnyFunction, name: string): unknown {
  return new Proxy(original, {
    apply(target, self, given: unknown[]) {
      if (ConsoleSilencer.drops(name === 'assert' && given[0] ? undefined : given)) return undefined
      return runIgnoringAsyncResources(() => outsideHandlers(() => Reflect.apply(target, self, given)))
    },
  })
}

/** Intercepts `Date.now()` and `new Date()`. `date` is the current global `Date`, which may be a test runner's fake. */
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
  // `DateTimeFormat.prototype.format` is a getter that returns a bound function, so patch the getter and wrap its result.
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
      if (given[0] === undefined)
        rejectNondeterministicCall(`new Intl.DateTimeFormat().${name}()`, CLOCK_ADVICE)
      return Reflect.apply(target, self, given)
    },
  })
}

/** Restores all patched globals, except those that other code has replaced again meanwhile. */
export function removeTraps(): void {
  for (const { holder, key, trap, before } of installedTraps.reverse()) {
    // Compare descriptors for `Intl.DateTimeFormat.prototype.format`, because reading that getter on the prototype throws.
    const now =
      key === 'format' ? (Object.getOwnPropertyDescriptor(holder, key) as { get?: unknown }).get : holder[key]
    // If the test runner has removed or reinstalled its fake timers during the run, the saved fakes are stale and must not be restored.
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
  // Prefer assignment, which is several times as fast as `defineProperty`: the globals are patched for every run.
  if (before?.writable) holder[key] = trap
  else Object.defineProperty(holder, key, { value: trap, configurable: true, writable: true })
  installedTraps.push({ holder, key, trap, before })
}

/** Wraps a function so that it throws in handlers. A Proxy preserves `new`, and properties such as `setTimeout[util.promisify.custom]`. */
function createTrap(original: AnyFunction, { call, instead }: ForbiddenFunction): unknown {
  return new Proxy(original, {
    apply(target, self, given) {
      rejectNondeterministicCall(`${call}()`, instead)
      return Reflect.apply(target, self, given)
    },
    construct(target, given, newTarget) {
      rejectNondeterministicCall(`new ${call}()`, instead)
      return Reflect.construct(target, given, newTarget) as object
    },
  })
}

/** Wraps `Date`. A handler may create a date from a given value, but not from the clock. */
function createDateTrap(original: DateConstructor): DateConstructor {
  return new Proxy(original, {
    apply(target, self, given) {
      rejectNondeterministicCall('Date()', CLOCK_ADVICE)
      return Reflect.apply(target, self, given) as string
    },
    construct(target, given, newTarget) {
      if (given.length === 0) rejectNondeterministicCall('new Date()', CLOCK_ADVICE)
      return Reflect.construct(target, given, newTarget) as object
    },
  })
}

/** Throws if a handler or a scripted test makes this nondeterministic call. Node.js programs may call any API that is simulated for them. */
function rejectNondeterministicCall(call: string, usual: string): void {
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
