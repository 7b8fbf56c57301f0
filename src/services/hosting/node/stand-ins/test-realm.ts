/** Lets functions of a test run as programs. Its runner has loaded their modules, which may hold the real `process`, and may have other globals. */
import realProcess from 'node:process'
import { outsideHandlers } from '../../../../engine/kernel/guard/index.js'
import { simulateClocks } from '../../../../engine/kernel/guard/simulated-clocks.js'
import { current, type Incarnation } from '../incarnation.js'
import { routeOwnGlobals } from './globals.js'
import { routeLanguageOf } from './language.js'
import { type AnyFunction, type Realm, route } from './route.js'

const TIMERS = ['Timeout', 'Interval', 'Immediate'].flatMap((kind) => [`set${kind}`, `clear${kind}`])

const routed = new WeakSet<object>([globalThis])

/** The sandbox of the test file that is running. jest runs one file at a time. */
let sandbox: WeakRef<Realm> | undefined

/** Replaces the clocks, timers and sources of randomness in the global object of a test file of jest. */
export function routeSandbox(realm: Realm): void {
  if (routed.has(realm)) return
  routed.add(realm)
  sandbox = new WeakRef(realm)
  simulateClocks(() => {
    routeLanguageOf(realm)
    forward(realm, globalThis, [...TIMERS, 'fetch', 'WebSocket', 'EventSource'])
    // jest gives the test a copy of `process`, and jsdom has its own `performance`.
    forward(realm.process, realProcess, ['hrtime', 'uptime', 'exit'])
    if (realm.performance !== performance) forward(realm.performance, performance, ['now'])
    routeOwnGlobals(realm)
  }, realm)
}

/** Lets programs that call these functions of one object reach the replacements in another. */
function forward(holder: object, to: object, names: readonly string[]): void {
  const answerFor =
    (name: string) =>
    (_: Incarnation, ...given: unknown[]) =>
      (to as Record<string, AnyFunction>)[name](...given)
  route(holder, Object.fromEntries(names.map((name) => [name, answerFor(name)])))
}

const ownProcess = ({ globals }: Incarnation): NodeJS.Process => globals.process as NodeJS.Process

/** Keeps a module that has imported `node:process` from ending the test. */
export function routeSavedProcess(process: NodeJS.Process): void {
  route(process, { exit: (incarnation, code?: number) => ownProcess(incarnation).exit(code) })
}

/** Returns the environment of the test, without the time zone and the language of its machine. */
export function variablesOfTest(): NodeJS.ProcessEnv {
  const { env } = sandbox?.deref()?.process ?? realProcess
  return Object.fromEntries(Object.entries(env).filter(([name]) => !/^(TZ|LANG|LC_\w+)$/.test(name)))
}

const hidden = new WeakSet<object>()

/** Lets test runners format stacks outside the simulation. They read source maps and call `Math.random`, but only for the first stack of a file. */
export function hideStackFormatting(): void {
  for (const realm of [globalThis, sandbox?.deref()]) {
    const format = realm && (Reflect.get(realm.Error, 'prepareStackTrace') as AnyFunction | undefined)
    if (typeof format !== 'function' || hidden.has(format)) continue
    const outside = new Proxy(format, {
      apply(target, self, given: unknown[]) {
        const call = (): unknown => Reflect.apply(target, self, given)
        return current()?.sharesModules ? outsideHandlers(call) : call()
      },
    })
    hidden.add(outside)
    Reflect.set(realm!.Error, 'prepareStackTrace', outside)
  }
}
