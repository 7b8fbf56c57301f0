/** Finds the real functions behind the fake timers of a test runner. The fakes stay as they are. */
import { type AsyncHooks, loadBuiltinModule, hostGlobals } from './host.js'

type Defer = (callback: () => void) => void

/** The real `performance` object, for wall-clock time limits. Fake timers replace only the global variable. */
export const realClock =
  loadBuiltinModule<Pick<typeof hostGlobals, 'performance'>>('node:perf_hooks')?.performance ??
  hostGlobals.performance

/** Returns the function that a fake of vitest, jest or sinon has replaced. Returns any other function itself. */
export function unwrapFakeTimer<F>(found: F, name: string): F {
  return (found as { clock?: Record<string, F> } | undefined)?.clock?.[`_${name}`] ?? found
}

/** Returns whether a test runner has faked `node:timers`. Sinon-style fakes have a `clock` property; those of `node:test` are bound functions. */
export function hasFakeTimersModule(): boolean {
  const timers = loadBuiltinModule<Record<string, Defer>>('node:timers')
  return (
    timers !== undefined &&
    ['setTimeout', 'setInterval', 'setImmediate'].some(
      (key) => 'clock' in timers[key] || timers[key].name.startsWith('bound '),
    )
  )
}

/** Returns the real `setImmediate`, even if a test runner has faked or removed it. Returns undefined in browsers. */
export function findRealSetImmediate(): Defer | undefined {
  const found = Reflect.get(globalThis, 'setImmediate') as Defer | undefined
  // The real `setImmediate` defines `util.promisify.custom` as a getter. Fakes lack it, or define it as a plain value.
  const promisified =
    found && Object.getOwnPropertyDescriptor(found, Symbol.for('nodejs.util.promisify.custom'))
  return promisified !== undefined && 'get' in promisified ? found : (recoverSetImmediate() ?? found)
}

/**
 * Rebuilds `setImmediate` when the original is unreachable, as under the fake timers of `node:test`. It obtains Node's internal class
 * `Immediate` by calling `scheduler.yield`, which no test runner fakes.
 */
function recoverSetImmediate(): Defer | undefined {
  let Immediate: (new (callback: () => void) => object) | undefined
  const hook = loadBuiltinModule<AsyncHooks>('node:async_hooks')?.createHook({
    init(_id, type, _trigger, resource) {
      if (type === 'Immediate') Immediate = resource.constructor as typeof Immediate
    },
  })
  hook?.enable()
  loadBuiltinModule<{ scheduler?: { yield(): unknown } }>('node:timers/promises')?.scheduler?.yield()
  hook?.disable()
  return Immediate && ((callback) => void new Immediate!(callback))
}
