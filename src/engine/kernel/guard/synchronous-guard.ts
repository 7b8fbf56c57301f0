/** The determinism guard for code that must finish before it returns, such as the handlers of an exploration. */
import { findCallOrigin, formatLineSuffix } from './calling-line.js'
import { enterStory, guardState, outsideHandlers } from './context.js'
import { CLOCK_ADVICE } from './forbidden.js'
import { acquireGuard, releaseGuard } from './guard.js'
import type { StoryGuardHooks } from './guard-hooks.js'
import { loadBuiltinModule } from './host.js'
import type { UnsimulatedWork } from './real-work.js'

interface NodeTimers {
  clearTimeout(timer: object): void
  clearImmediate(immediate: object): void
}

const timers = loadBuiltinModule<NodeTimers>('node:timers')
const ignore = (): void => {}

/** For each type of async resource, how to keep its callback from failing after the error has been reported. */
const CANCELLERS: Readonly<Record<string, (resource: object) => unknown>> = {
  PROMISE: (promise) => (promise as Promise<unknown>).then(undefined, ignore),
  TickObject: (tick) => Reflect.set(tick, 'callback', ignore),
  Microtask: (task) => Reflect.set(task, 'callback', ignore),
  Timeout: (timer) => timers?.clearTimeout(timer),
  Immediate: (immediate) => timers?.clearImmediate(immediate),
}

const DEFERRALS: Readonly<Record<string, string>> = {
  PROMISE: 'creates a promise',
  TickObject: 'calls process.nextTick()',
  Microtask: 'calls queueMicrotask()',
}

/** Returns whether Node has queued this tick to complete a write to stdout or stderr. */
const isOutputTick = (tick: { args?: { stream?: { _isStdio?: boolean } }[] }): boolean =>
  tick.args?.[0]?.stream?._isStdio === true

class SynchronousGuard implements StoryGuardHooks {
  readonly isOn = true
  /** The first problem. It is stored because the code may catch the error, and because an async hook must not throw. */
  error: Error | undefined
  private readonly started: (readonly [type: string, resource: object])[] = []

  constructor(private readonly createError: (problem: UnsimulatedWork) => Error) {}

  refuse(call: string, instead: string): never {
    throw this.report(`calls ${call}`, instead)
  }

  readClock(call: string): void {
    this.refuse(call, CLOCK_ADVICE)
  }

  startedRealWork({ what, instead }: UnsimulatedWork): void {
    this.report(`starts ${what}`, instead)
  }

  createdResource(type: string, resource: object): void {
    if (!(type in CANCELLERS) || (type === 'TickObject' && isOutputTick(resource))) return
    this.started.push([type, resource])
    if (type in DEFERRALS) this.report(DEFERRALS[type], 'do it at once')
  }

  strayRejection(): void {}

  cancelDeferredWork(): void {
    for (const [type, resource] of this.started) outsideHandlers(() => CANCELLERS[type](resource))
  }

  private report(what: string, instead: string): Error {
    return (this.error ??= outsideHandlers(() =>
      this.createError({ what: `${what}${formatLineSuffix(findCallOrigin().line)}`, instead }),
    ))
  }
}

let nesting = 0

/**
 * Runs code that must neither defer work nor make a nondeterministic call. Only the outermost call patches the globals, so nested calls are
 * cheap. An error that the code throws itself takes precedence.
 *
 * @param createError - creates the error to throw for the first problem, such as "calls Math.random() (raft.ts:7)"
 */
export function runSynchronously<T>(code: () => T, createError: (problem: UnsimulatedWork) => Error): T {
  const guard = new SynchronousGuard(createError)
  const { story, depth } = guardState
  if (nesting++ === 0) acquireGuard('close')
  enterStory(guard)
  try {
    const result = code()
    if (guard.error !== undefined) throw guard.error
    return result
  } finally {
    enterStory(story, depth)
    guard.cancelDeferredWork()
    if (--nesting === 0) releaseGuard('close')
  }
}
