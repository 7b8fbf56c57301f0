import { enterWorld, leaveWorld, canGuardPromises, startTracking, stopTracking } from './context.js'
import { nonNodeRuntime, hasPromiseAsyncIds } from './host.js'
import { catchRejections, releaseRejections } from './rejections.js'
import type { PreciseGuardHooks } from './guard-hooks.js'
import { installTraps, removeTraps } from './traps.js'

/** The number of running simulations in each mode of the determinism guard: precise (`close`), fast (`light`) and off. */
const runningWorldCounts = { close: 0, light: 0, none: 0 }
/** The number of active `runWithGlobalsPatched` calls. While it is above 0, `Math.random`, `Date` and the like stay patched between runs. */
let trapRetainCount = 0
let keepsRejectionHandler = false

/** Returns whether the determinism guard's fast mode works here and saves time. It saves none if async hooks already track all promises. */
export function canUseLightGuard(): boolean {
  // Exclude Bun and Deno: there, a handler's `nextTick` callbacks would end the process in the determinism guard's fast mode.
  return (
    canGuardPromises &&
    nonNodeRuntime === undefined &&
    runningWorldCounts.close === 0 &&
    !hasPromiseAsyncIds()
  )
}

/** Patches nondeterministic globals, such as `Math.random`, when the first simulation starts. They stay patched until the last one ends. */
export function acquireGuard(watch: keyof typeof runningWorldCounts): void {
  if (runningWorldCounts.close + runningWorldCounts.light + runningWorldCounts.none === 0) catchRejections()
  if (watch !== 'none' && runningWorldCounts.close + runningWorldCounts.light + trapRetainCount === 0)
    installTraps()
  if (runningWorldCounts[watch]++ === 0 && watch !== 'none') startTracking(watch)
}

export function releaseGuard(watch: keyof typeof runningWorldCounts): void {
  if (--runningWorldCounts[watch] === 0 && watch !== 'none') stopTracking(watch)
  if (runningWorldCounts.close + runningWorldCounts.light > 0) return
  if (watch !== 'none' && trapRetainCount === 0) removeTraps()
  if (runningWorldCounts.none === 0 && !keepsRejectionHandler) releaseRejections()
}

/** Keeps `Math.random`, `Date` and the like patched until `work` has ended. Patching them for each run takes 6 % of the time of short runs. */
export async function runWithGlobalsPatched<T>(work: () => Promise<T>): Promise<T> {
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

/** Runs a simulation's event loop, and attributes any nondeterministic call made meanwhile to that simulation. */
export function runInWorld(world: PreciseGuardHooks, loop: () => boolean): boolean {
  const before = enterWorld(world)
  try {
    return loop()
  } finally {
    leaveWorld(before)
  }
}

/** Runs `work` while intercepting nondeterministic calls and, if possible, tracking promises. The mode `none` only catches uncaught errors. */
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
