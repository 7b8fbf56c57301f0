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

/** The real `process`, saved at load time. While a simulated Node.js program runs, the global `process` is a simulated one. */
const { process: realProcess } = hostGlobals

/** The main realm's `process`, on which Node emits uncaught errors. Inside jest's sandbox, the global `process` is only a copy. */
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

/** A placeholder listener, without which Deno emits no `unhandledRejection`. If it is the only one, it rethrows, to end the process as usual. */
function rethrow(reason: unknown): void {
  if (process?.listenerCount?.('unhandledRejection') === 1) throw reason
}

/** A `queueMicrotask` that passes errors to the running simulation. If they reached Node, its async context stack would be fatally corrupted. */
function queueGuardedMicrotask(callback: () => void): void {
  const isOfRun = actingTurn() !== null || getActiveStory() !== null
  const queue = isOfRun ? unwrapFakeTimer(originalQueueMicrotask, 'queueMicrotask') : originalQueueMicrotask
  if (actingTurn() === null || typeof callback !== 'function') return queue(callback)
  queue(() => {
    try {
      callback()
    } catch (error) {
      if (!passErrorToSimulation(error)) throw error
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
      // Pass the error to Node's internal handler, which resets the async context stack and then emits `uncaughtException`.
      if (realProcess?._fatalException?.(error) !== true) throw error
    }
  }
}

/** Returns whether an error was thrown only to abort a handler's infinite loop, which has already been reported as a violation. */
const isStepLimitSignal = (error: unknown): boolean =>
  error === CRASH_SIGNAL && actingTurn()?.steps.hasStopped === true

/** Handles an uncaught error that has interrupted Node's tick queue. Returns false if no simulated event is in progress. */
function handleUncaughtError(error: unknown): boolean {
  if (actingTurn() !== null) tickQueue.interrupted = true
  return passErrorToSimulation(error)
}

/** Passes an uncaught error to the running program's simulated `uncaughtException` handling, or else to the simulation. False if none runs. */
function passErrorToSimulation(error: unknown): boolean {
  const turn = actingTurn()
  if (turn === null) return false
  const program = actingHost()
  if (program?.uncaught !== undefined) program.uncaught(error, 'uncaughtException')
  else if (!isStepLimitSignal(error)) turn.escaped(error)
  return true
}

/**
 * Recent ranges of async ids that were allocated during simulations, to recognise late errors from real I/O that a handler started. Only
 * the determinism guard's fast mode needs them: the precise mode tags each resource.
 */
const asyncIdRanges: (readonly [first: number, last: number])[] = []
const MAX_ASYNC_ID_RANGES = 1000

export function recordAsyncIdRange(first: number, last: number): void {
  if (asyncIdRanges.push([first, last]) > MAX_ASYNC_ID_RANGES) asyncIdRanges.shift()
}

/** Returns whether an error comes from a real timer or I/O that a handler started, which was already reported as a determinism violation. */
function isErrorFromRealIo(error: unknown): boolean {
  if (error === CRASH_SIGNAL || error instanceof NondeterminismError || getCurrentEvent() !== null)
    return true
  return getCurrentAsyncIds().some((id) => asyncIdRanges.some(([first, last]) => first < id && id < last))
}

/** Passes an unhandled rejection to the run that created the promise. Returns false if no run did. */
function handleRejection(reason: unknown, promise: Promise<unknown>): boolean {
  if (isStepLimitSignal(reason)) return true
  // Without async hooks, promises are not tagged. But microtasks are then drained after each event, so the current event is the origin.
  const site = tracksPromises ? getPromiseOrigin(promise) : (getCurrentEvent() ?? undefined)
  // Rejections are reported before any unrelated code runs, so an untagged promise belongs to the simulation that is running now.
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
  if (event === 'uncaughtException' && (handleUncaughtError(details[0]) || isErrorFromRealIo(details[0])))
    return true
  if (event === 'unhandledRejection' && handleRejection(details[0], details[1] as Promise<unknown>))
    return true
  if (event === 'rejectionHandled' && handleLateCatch(details[0] as Promise<unknown>)) return true
  return originalEmit!.call(this, event, ...details)
}
