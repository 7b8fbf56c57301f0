import { enterWorld, leaveWorld, canGuardPromises, startTracking, stopTracking } from './context.js'
import { nonNodeRuntime, hasPromiseAsyncIds } from './host.js'
import { catchRejections, releaseRejections } from './rejections.js'
import type { CloseGuardHooks } from './guard-hooks.js'
import { installTraps, removeTraps } from './traps.js'

/** The number of running worlds, by mode of the determinism guard. */
const runningWorldCounts = { close: 0, light: 0, none: 0 }
/** The number of active `runWithTrapsKept` calls, which keep the traps installed between runs. */
let trapRetainCount = 0
let keepsRejectionHandler = false

/** Returns whether a light guard works in this runtime and is cheaper. If promises are tracked anyway, a close guard costs no more. */
export function canUseLightGuard(): boolean {
  // In Bun and Deno, a handler's `nextTick` callbacks would end the process under a light guard.
  return (
    canGuardPromises &&
    nonNodeRuntime === undefined &&
    runningWorldCounts.close === 0 &&
    !hasPromiseAsyncIds()
  )
}

/** Installs the traps for nondeterministic functions when the first world starts. They stay until the last world ends. */
function acquireGuard(watch: keyof typeof runningWorldCounts): void {
  if (runningWorldCounts.close + runningWorldCounts.light + runningWorldCounts.none === 0) catchRejections()
  if (watch !== 'none' && runningWorldCounts.close + runningWorldCounts.light + trapRetainCount === 0)
    installTraps()
  if (runningWorldCounts[watch]++ === 0 && watch !== 'none') startTracking(watch)
}

function releaseGuard(watch: keyof typeof runningWorldCounts): void {
  if (--runningWorldCounts[watch] === 0 && watch !== 'none') stopTracking(watch)
  if (runningWorldCounts.close + runningWorldCounts.light > 0) return
  if (watch !== 'none' && trapRetainCount === 0) removeTraps()
  if (runningWorldCounts.none === 0 && !keepsRejectionHandler) releaseRejections()
}

/** Keeps the traps installed until `work` has ended. Installing them anew for each run takes 6 % of the time of short runs. */
export async function runWithTrapsKept<T>(work: () => Promise<T>): Promise<T> {
  if (runningWorldCounts.close + runningWorldCounts.light + trapRetainCount++ === 0) installTraps()
  try {
    return await work()
  } finally {
    if (runningWorldCounts.close + runningWorldCounts.light + --trapRetainCount === 0) removeTraps()
  }
}

/** Keeps the handler for unhandled rejections installed permanently: real I/O may finish after its run, and its rejections must not reach Node. */
export function keepRejectionHandler(): void {
  keepsRejectionHandler = true
}

/** Runs a world's event loop, and attributes all code that runs meanwhile to that world. */
export function runInWorld(world: CloseGuardHooks, loop: () => boolean): boolean {
  const before = enterWorld(world)
  try {
    return loop()
  } finally {
    leaveWorld(before)
  }
}

/** Traps nondeterministic functions, and tracks promises if the runtime can, until `work` has ended. With `none`, it only catches uncaught errors. */
export async function runGuarded<T>(
  work: () => Promise<T>,
  watch: keyof typeof runningWorldCounts,
): Promise<T> {
  acquireGuard(watch)
  try {
    return await work()
  } finally {
    releaseGuard(watch)
  }
}
