import { actingHost, actingTurn } from '../active-turn.js'
import { CRASH_SIGNAL } from '../host-env.js'
import { NondeterminismError } from './calling-line.js'
import {
  getActiveStory,
  getCurrentEvent,
  getPromiseOrigin,
  guardState,
  tickQueue,
  tracksPromises,
} from './context.js'
import type { LightGuardHooks, StoryGuardHooks } from './guard-hooks.js'
import {
  loadBuiltinModule,
  type RuntimeGlobals,
  hostGlobals,
  nonNodeRuntime,
  getCurrentAsyncIds,
} from './host.js'
import { unwrapFakeTimer } from './fake-timers.js'
import { PromiseOwnerMark } from './foreign-promises.js'

type Emit = (event: string, ...details: unknown[]) => boolean

/** The real `process`. During the events of a program, the global variable is the program's own. */
const { process: realProcess } = hostGlobals

/** The object on which Node reports errors. jest gives tests only a copy of it. */
const process =
  loadBuiltinModule<{ runInThisContext(code: string): RuntimeGlobals['process'] }>(
    'node:vm',
  )?.runInThisContext('globalThis.process') ?? realProcess

let originalEmit: Emit | undefined
let originalQueueMicrotask = hostGlobals.queueMicrotask
let isInstalled = false

/**
 * Intercepts uncaught errors of handlers, which belong to the run and would otherwise end the Node process. All other `process` events pass unchanged.
 */
export function catchRejections(): void {
  if (isInstalled || typeof process?.emit !== 'function') return
  isInstalled = true
  originalEmit = process.emit
  process.emit = emitFiltered
  if (nonNodeRuntime === 'Deno') process.on?.('unhandledRejection', rethrow)
  if (hostGlobals.queueMicrotask !== queueGuardedMicrotask)
    originalQueueMicrotask = hostGlobals.queueMicrotask
  hostGlobals.queueMicrotask = queueGuardedMicrotask
}

/** Restores `process.emit` and `queueMicrotask`, unless other code has replaced them meanwhile. */
export function releaseRejections(): void {
  if (!isInstalled || process?.emit !== emitFiltered) return
  isInstalled = false
  process.emit = originalEmit!
  if (nonNodeRuntime === 'Deno') process.off?.('unhandledRejection', rethrow)
  if (hostGlobals.queueMicrotask === queueGuardedMicrotask)
    hostGlobals.queueMicrotask = originalQueueMicrotask
}

/** Deno emits a rejection only if there is a listener. This one gets those that belong to no run, and lets them end the process as usual. */
function rethrow(reason: unknown): void {
  if (process?.listenerCount?.('unhandledRejection') === 1) throw reason
}

/** Catches the error of a run's microtask at once. If it reached Node, Node's stack of asynchronous calls would break, which ends the process. */
function queueGuardedMicrotask(callback: () => void): void {
  const isOfRun = actingTurn() !== null || getActiveStory() !== null
  const queue = isOfRun ? unwrapFakeTimer(originalQueueMicrotask, 'queueMicrotask') : originalQueueMicrotask
  if (actingTurn() === null || typeof callback !== 'function') return queue(callback)
  queue(() => {
    try {
      callback()
    } catch (error) {
      if (!passToRun(error)) throw error
    }
  })
}

/** Runs the ticks and microtasks that an uncaught error has left queued, before anything else happens. */
export function drainInterruptedTicks(): void {
  while (tickQueue.interrupted) {
    tickQueue.interrupted = false
    try {
      realProcess?._tickCallback?.()
    } catch (error) {
      // Only Node can repair its stack of asynchronous calls. It then emits `uncaughtException`.
      if (realProcess?._fatalException?.(error) !== true) throw error
    }
  }
}

/** Returns whether an error only unwinds a handler that exceeded the step limit. That violation has already been reported. */
const isStepLimitSignal = (error: unknown): boolean =>
  error === CRASH_SIGNAL && actingTurn()?.steps.hasStopped === true

/** Handles an uncaught error that has interrupted Node's tick queue. Returns false if no simulated event is in progress. */
function handleUncaughtError(error: unknown): boolean {
  if (actingTurn() !== null) tickQueue.interrupted = true
  return passToRun(error)
}

/** Passes an uncaught error to the host of the running program, or else to the running world. */
function passToRun(error: unknown): boolean {
  const turn = actingTurn()
  if (turn === null) return false
  const program = actingHost()
  if (program?.uncaught !== undefined) program.uncaught(error, 'uncaughtException')
  else if (!isStepLimitSignal(error)) turn.escaped(error)
  return true
}

/** The latest ranges of async ids that runs under a light guard have created. A close guard marks each resource instead. */
const asyncIdRanges: (readonly [first: number, last: number])[] = []
const MAX_RANGES = 1000

export function recordAsyncIdRange(first: number, last: number): void {
  if (asyncIdRanges.push([first, last]) > MAX_RANGES) asyncIdRanges.shift()
}

/** Returns whether an error comes from the callback of real work that a handler has started. That work has violated `determinism` already. */
function isRealWorkError(error: unknown): boolean {
  if (error === CRASH_SIGNAL || error instanceof NondeterminismError || getCurrentEvent() !== null)
    return true
  return getCurrentAsyncIds().some((id) => asyncIdRanges.some(([first, last]) => first < id && id < last))
}

/** Passes the rejection of a promise that nobody awaits to its run. Returns false if it belongs to none. */
function handleRejection(reason: unknown, promise: Promise<unknown>): boolean {
  if (isStepLimitSignal(reason)) return true
  // Without async hooks, a close guard lets promises settle after each event, so the current event is the origin.
  const site = tracksPromises ? getPromiseOrigin(promise) : (getCurrentEvent() ?? undefined)
  // The runtime reports a rejection before it runs other code. So a rejection during a batch of macrotasks belongs to that batch.
  const owner =
    getActiveStory() ?? (PromiseOwnerMark.owner(promise) as LightGuardHooks | StoryGuardHooks | undefined)
  const guard = owner ?? guardState.guard
  const turn = actingTurn()
  if (site !== undefined) site.world.strayRejection(site, reason, promise)
  else if (guard !== null) guard.strayRejection(reason, promise)
  else if (turn !== null) turn.escaped(reason, promise)
  else return false
  return true
}

/** Suppresses Node's warning about a run's promise that gets a handler after its rejection was reported. */
function handleLateCatch(promise: Promise<unknown>): boolean {
  actingHost()?.handledLate?.(promise)
  return actingTurn() !== null || getActiveStory() !== null
}

function emitFiltered(this: unknown, event: string, ...details: unknown[]): boolean {
  if (event === 'uncaughtException' && (handleUncaughtError(details[0]) || isRealWorkError(details[0])))
    return true
  if (event === 'unhandledRejection' && handleRejection(details[0], details[1] as Promise<unknown>))
    return true
  if (event === 'rejectionHandled' && handleLateCatch(details[0] as Promise<unknown>)) return true
  return originalEmit!.call(this, event, ...details)
}
