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

/** Returns whether `node:timers` contains fakes. Those of `node:test` are bound functions. */
export function hasFakeTimersModule(): boolean {
  const timers = loadBuiltinModule<Record<string, Defer>>('node:timers')
  return (
    timers !== undefined &&
    ['setTimeout', 'setInterval', 'setImmediate'].some(
      (key) => 'clock' in timers[key] || timers[key].name.startsWith('bound '),
    )
  )
}

/** Returns the host's `setImmediate`, even if a runner has replaced or removed it. Browsers have none. */
export function findRealSetImmediate(): Defer | undefined {
  const found = Reflect.get(globalThis, 'setImmediate') as Defer | undefined
  // Node's own function has a getter here, and fakes have at most a value.
  const promisified =
    found && Object.getOwnPropertyDescriptor(found, Symbol.for('nodejs.util.promisify.custom'))
  return promisified !== undefined && 'get' in promisified ? found : (recoverSetImmediate() ?? found)
}

/** Takes Node's class `Immediate` from a call of `scheduler.yield`, which no runner fakes. `node:test` keeps the original function private. */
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
