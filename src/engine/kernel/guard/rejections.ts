import { actingHost, actingTurn } from '../acting.js'
import { CRASH_SIGNAL } from '../host-env.js'
import { NondeterminismError } from './calling-line.js'
import { actingStory, currentSite, originOf, present, round, tracksPromises } from './context.js'
import type { WatchedLightly, WatchedStory } from './site.js'
import { builtinModule, type Host, hostGlobals, otherRuntime, runningResources } from './host.js'
import { unfaked } from './fake-timers.js'
import { Ours } from './foreign.js'

type Emit = (event: string, ...details: unknown[]) => boolean

/** The real `process`. During the events of a program, the global variable is the program's own. */
const { process: realProcess } = hostGlobals

/** The object on which Node reports errors. jest gives tests only a copy of it. */
const process =
  builtinModule<{ runInThisContext(code: string): Host['process'] }>('node:vm')?.runInThisContext(
    'globalThis.process',
  ) ?? realProcess

let before: Emit | undefined
let queueBefore = hostGlobals.queueMicrotask
let inPlace = false

/**
 * Intercepts uncaught errors of handlers, which belong to the run and would otherwise end the Node process. All other `process` events pass unchanged.
 */
export function catchRejections(): void {
  if (inPlace || typeof process?.emit !== 'function') return
  inPlace = true
  before = process.emit
  process.emit = filtered
  if (otherRuntime === 'Deno') process.on?.('unhandledRejection', rethrow)
  if (hostGlobals.queueMicrotask !== queueCaught) queueBefore = hostGlobals.queueMicrotask
  hostGlobals.queueMicrotask = queueCaught
}

/** Restores `process.emit` and `queueMicrotask`, unless other code has replaced them meanwhile. */
export function releaseRejections(): void {
  if (!inPlace || process?.emit !== filtered) return
  inPlace = false
  process.emit = before!
  if (otherRuntime === 'Deno') process.off?.('unhandledRejection', rethrow)
  if (hostGlobals.queueMicrotask === queueCaught) hostGlobals.queueMicrotask = queueBefore
}

/** Deno emits a rejection only if there is a listener. This one gets those that belong to no run, and lets them end the process as usual. */
function rethrow(reason: unknown): void {
  if (process?.listenerCount?.('unhandledRejection') === 1) throw reason
}

/** Catches the error of a run's microtask at once. If it reached Node, Node's stack of asynchronous calls would break, which ends the process. */
function queueCaught(callback: () => void): void {
  const isOfRun = actingTurn() !== null || actingStory() !== null
  const queue = isOfRun ? unfaked(queueBefore, 'queueMicrotask') : queueBefore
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
export function finishInterrupted(): void {
  while (round.interrupted) {
    round.interrupted = false
    try {
      realProcess?._tickCallback?.()
    } catch (error) {
      // Only Node can repair its stack of asynchronous calls. It then emits `uncaughtException`.
      if (realProcess?._fatalException?.(error) !== true) throw error
    }
  }
}

/** Returns whether an error only unwinds a handler that exceeded the step limit. That violation has already been reported. */
const stoppedHandler = (error: unknown): boolean =>
  error === CRASH_SIGNAL && actingTurn()?.steps.hasStopped === true

/** Handles an uncaught error that has interrupted Node's tick queue. Returns false if no simulated event is in progress. */
function runThrew(error: unknown): boolean {
  if (actingTurn() !== null) round.interrupted = true
  return passToRun(error)
}

/** Passes an uncaught error to the host of the running program, or else to the running world. */
function passToRun(error: unknown): boolean {
  const turn = actingTurn()
  if (turn === null) return false
  const program = actingHost()
  if (program?.uncaught !== undefined) program.uncaught(error, 'uncaughtException')
  else if (!stoppedHandler(error)) turn.escaped(error)
  return true
}

/** The latest ranges of async ids that runs under a light guard have created. A close guard marks each resource instead. */
const ranges: (readonly [first: number, last: number])[] = []
const MOST_RANGES = 1000

export function startedByRun(first: number, last: number): void {
  if (ranges.push([first, last]) > MOST_RANGES) ranges.shift()
}

/** Returns whether an error comes from the callback of real work that a handler has started. That work has violated `determinism` already. */
function realWorkThrew(error: unknown): boolean {
  if (error === CRASH_SIGNAL || error instanceof NondeterminismError || currentSite() !== null) return true
  return runningResources().some((id) => ranges.some(([first, last]) => first < id && id < last))
}

/** Passes the rejection of a promise that nobody awaits to its run. Returns false if it belongs to none. */
function runRejected(reason: unknown, promise: Promise<unknown>): boolean {
  if (stoppedHandler(reason)) return true
  // Without async hooks, a close guard lets promises settle after each event, so the current event is the origin.
  const site = tracksPromises ? originOf(promise) : (currentSite() ?? undefined)
  // The runtime reports a rejection before it runs other code. So a rejection during a batch of macrotasks belongs to that batch.
  const owner = actingStory() ?? (Ours.owner(promise) as WatchedLightly | WatchedStory | undefined)
  const guard = owner ?? present.guard
  const turn = actingTurn()
  if (site !== undefined) site.world.strayRejection(site, reason, promise)
  else if (guard !== null) guard.strayRejection(reason, promise)
  else if (turn !== null) turn.escaped(reason, promise)
  else return false
  return true
}

/** Suppresses Node's warning about a run's promise that gets a handler after its rejection was reported. */
function runHandledLate(promise: Promise<unknown>): boolean {
  actingHost()?.handledLate?.(promise)
  return actingTurn() !== null || actingStory() !== null
}

function filtered(this: unknown, event: string, ...details: unknown[]): boolean {
  if (event === 'uncaughtException' && (runThrew(details[0]) || realWorkThrew(details[0]))) return true
  if (event === 'unhandledRejection' && runRejected(details[0], details[1] as Promise<unknown>)) return true
  if (event === 'rejectionHandled' && runHandledLate(details[0] as Promise<unknown>)) return true
  return before!.call(this, event, ...details)
}
