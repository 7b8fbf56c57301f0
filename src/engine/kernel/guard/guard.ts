import { enter, leave, ownsBatches, startTracking, stopTracking } from './context.js'
import { otherRuntime, promisesAreCounted } from './host.js'
import { catchRejections, releaseRejections } from './rejections.js'
import type { Watched } from './site.js'
import { installTraps, removeTraps } from './traps.js'

/** The number of running worlds, by mode of the determinism guard. */
const running = { close: 0, light: 0, none: 0 }
/** The number of active `keepingTraps` calls, which keep the traps installed between runs. */
let series = 0
let outlived = false

/** Returns whether a light guard works in this runtime and is cheaper. If promises are tracked anyway, a close guard costs no more. */
export function lightWatchWorks(): boolean {
  // In Bun and Deno, a handler's `nextTick` callbacks would end the process under a light guard.
  return ownsBatches && otherRuntime === undefined && running.close === 0 && !promisesAreCounted()
}

/** Installs the traps for nondeterministic functions when the first world starts. They stay until the last world ends. */
function hold(watch: keyof typeof running): void {
  if (running.close + running.light + running.none === 0) catchRejections()
  if (watch !== 'none' && running.close + running.light + series === 0) installTraps()
  if (running[watch]++ === 0 && watch !== 'none') startTracking(watch)
}

function release(watch: keyof typeof running): void {
  if (--running[watch] === 0 && watch !== 'none') stopTracking(watch)
  if (running.close + running.light > 0) return
  if (watch !== 'none' && series === 0) removeTraps()
  if (running.none === 0 && !outlived) releaseRejections()
}

/** Keeps the traps installed until `work` has ended. Installing them anew for each run takes 6 % of the time of short runs. */
export async function keepingTraps<T>(work: () => Promise<T>): Promise<T> {
  if (running.close + running.light + series++ === 0) installTraps()
  try {
    return await work()
  } finally {
    if (running.close + running.light + --series === 0) removeTraps()
  }
}

/** Keeps the handler for unhandled rejections installed permanently: real I/O may finish after its run, and its rejections must not reach Node. */
export function outlives(): void {
  outlived = true
}

/** Runs a world's event loop, and attributes all code that runs meanwhile to that world. */
export function guarded(world: Watched, loop: () => boolean): boolean {
  const before = enter(world)
  try {
    return loop()
  } finally {
    leave(before)
  }
}

/** Traps nondeterministic functions, and tracks promises if the runtime can, until `work` has ended. With `none`, it only catches uncaught errors. */
export async function attended<T>(work: () => Promise<T>, watch: keyof typeof running): Promise<T> {
  hold(watch)
  try {
    return await work()
  } finally {
    release(watch)
  }
}
