import { actingHost, actingTurn } from '../acting.js'
import { CRASH_SIGNAL } from '../host-env.js'
import { originOf, round } from './context.js'
import type { WatchedLightly } from './site.js'
import { hostGlobals } from './host.js'
import { Ours } from './foreign.js'

type Emit = (event: string, ...details: unknown[]) => boolean

let before: Emit | undefined
let inPlace = false

/**
 * Keeps uncaught errors of handlers away from the host, which would end its process. These errors belong to the run. All other events of
 * the host pass unchanged.
 */
export function catchRejections(): void {
  const { process } = hostGlobals
  if (inPlace || typeof process?.emit !== 'function') return
  inPlace = true
  before = process.emit
  process.emit = filtered
}

/** Restores the host's function, unless other code has replaced it meanwhile. */
export function releaseRejections(): void {
  const { process } = hostGlobals
  if (!inPlace || process?.emit !== filtered) return
  inPlace = false
  process.emit = before!
}

/** Lets the host finish the processing that an error has interrupted, before anything else happens. */
export function finishInterrupted(): void {
  while (round.interrupted) {
    round.interrupted = false
    try {
      hostGlobals.process?._tickCallback?.()
    } catch (error) {
      if (!programThrew(error)) throw error
    }
  }
}

/** Returns whether an error has ended the ticks or promises of a handler that took too many steps. That has been reported. */
const stoppedHandler = (error: unknown): boolean =>
  error === CRASH_SIGNAL && actingTurn()?.steps.hasStopped === true

/** Passes an uncaught error of a hosted program, such as one thrown in a tick, to the host of that program. */
function programThrew(error: unknown): boolean {
  const program = actingHost()
  if (program?.uncaught === undefined && !stoppedHandler(error)) return false
  round.interrupted = true
  program?.uncaught?.(error, 'uncaughtException')
  return true
}

function filtered(this: unknown, event: string, ...details: unknown[]): boolean {
  if (event === 'uncaughtException' && programThrew(details[0])) return true
  if (event === 'unhandledRejection') {
    const [reason, promise] = details
    if (stoppedHandler(reason)) return true
    const site = originOf(promise as object)
    if (site !== undefined) {
      site.world.strayRejection(site, reason, promise as Promise<unknown>)
      return true
    }
    const guard = Ours.owner(promise as object)
    if (guard !== undefined) {
      ;(guard as WatchedLightly).strayRejection(reason, promise as Promise<unknown>)
      return true
    }
  }
  if (event === 'rejectionHandled') {
    const program = actingHost()
    if (program?.handledLate !== undefined) {
      program.handledLate(details[0] as Promise<unknown>)
      return true
    }
  }
  return before!.call(this, event, ...details)
}
