/** Lets functions of a test run as programs. Its runner has loaded their modules, which may hold the real `process`, and may have other globals. */
import realProcess from 'node:process'
import { isObjectOrArray } from '../../../engine/input/is-object.js'
import { outsideHandlers, runIgnoringAsyncResources } from '../../../engine/kernel/guard/context.js'
import { simulateClocks } from '../../../engine/kernel/guard/simulated-clocks.js'
import { current, type Incarnation } from '../incarnation.js'
import { rejectProcessListener } from '../member-modules/member-mistakes.js'
import { getTestRealm, setTestRealm } from '../sandbox.js'
import { routeOwnGlobals } from './globals.js'
import { joinClasses } from './joined-classes.js'
import { routeLanguageOf } from './language.js'
import { type AnyFunction, type Realm, route } from './route.js'
import { isOrWrapsAnyOf } from '../../../engine/kernel/guard/wrappers.js'
import { withMemberFrames } from '../portable-stack.js'

const TIMERS = ['Timeout', 'Interval', 'Immediate'].flatMap((kind) => [`set${kind}`, `clear${kind}`])

const routed = new WeakSet<object>([globalThis])

/** Replaces the clocks, timers and sources of randomness in the global object of a sandboxed test file. */
export function routeSandbox(realm: Realm): void {
  if (routed.has(realm)) return
  routed.add(realm)
  setTestRealm(realm)
  simulateClocks(() => {
    routeLanguageOf(realm)
    forward(realm, globalThis, [...TIMERS, 'queueMicrotask', 'fetch', 'WebSocket', 'EventSource'])
    // jest gives the test a copy of `process`, and jsdom has its own `performance`.
    if (realm.process !== realProcess) forward(realm.process, realProcess, ['hrtime', 'uptime', 'exit'])
    if (realm.performance !== performance) forward(realm.performance, performance, ['now'])
    routeOwnGlobals(realm)
    joinClasses(realm)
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

/** The functions and streams that this file has wrapped. */
const adapted = new WeakSet<object>()

/** Keeps a module that has imported `node:process` from ending the test. vitest puts the real `exit` back after each test file. */
export function routeSavedProcess(): void {
  if (isOrWrapsAnyOf(Reflect.get(realProcess, 'exit'), adapted)) return
  route(realProcess, { exit: (incarnation, code?: number) => ownProcess(incarnation).exit(code) })
  adapted.add(Reflect.get(realProcess, 'exit'))
}

/** Returns the environment of the test, without the time zone and the language of its machine. */
export function variablesOfTest(): NodeJS.ProcessEnv {
  const realm = getTestRealm()
  const { env } = realm === globalThis ? realProcess : realm.process
  return Object.fromEntries(Object.entries(env).filter(([name]) => !/^(TZ|LANG|LC_\w+)$/.test(name)))
}

/** Wraps the parts of the process that a runner may have replaced since the last call. Call it at each start of a function of the test. */
export function adaptToRunner(): void {
  const realm = getTestRealm()
  runIgnoringAsyncResources(() =>
    outsideHandlers(() => {
      routeSavedProcess()
      for (const emitter of [realProcess, realm.process] as NodeJS.EventEmitter[])
        if (!emitter.listeners('newListener').includes(rejectProcessListener))
          emitter.on('newListener', rejectProcessListener)
      for (const { Error } of new Set([globalThis, realm])) hideStackFormatting(Error)
      const { _stdout, _stderr } = realm.console as { readonly _stdout?: unknown; readonly _stderr?: unknown }
      for (const stream of [realProcess.stdout, realProcess.stderr, _stdout, _stderr]) printInstead(stream)
    }),
  )
}

/** Lets runners format stacks outside the simulation. They read source maps and call `Math.random`, but only for the first stack of a file. */
function hideStackFormatting(errors: ErrorConstructor): void {
  const format = Reflect.get(errors, 'prepareStackTrace') as AnyFunction | undefined
  if (typeof format !== 'function' || adapted.has(format)) return
  const outside = new Proxy(format, {
    apply(target, self, given: unknown[]) {
      const call = (): unknown =>
        withMemberFrames(Reflect.apply(target, self, given), given[1] as NodeJS.CallSite[])
      return current()?.sharesModules ? outsideHandlers(call) : call()
    },
  })
  adapted.add(outside)
  Reflect.set(errors, 'prepareStackTrace', outside)
}

/** Loggers save the real standard output when they are loaded. In a run, their lines count as those of `console.log`. */
function printInstead(stream: unknown): void {
  if (!isObjectOrArray(stream) || adapted.has(stream)) return
  adapted.add(stream)
  let isPrinting = false
  const originals: Record<'write', AnyFunction> = route(stream, {
    write(incarnation, text: unknown, ...given: unknown[]) {
      // In a run without the guard, `console.log` writes here.
      if (isPrinting || !incarnation.sharesModules) return originals.write.call(stream, text, ...given)
      isPrinting = true
      try {
        getTestRealm().console.log(String(text).trimEnd())
      } finally {
        isPrinting = false
      }
      const done = given.at(-1)
      if (typeof done === 'function') queueMicrotask(done as () => void)
      return true
    },
  })
}
