import { counter, setActiveTurn } from '../active-turn.js'
import { setAfterMacrotaskListener } from '../macrotask.js'
import { findCallOrigin, isFormattingError } from './calling-line.js'
import {
  type AsyncHooks,
  loadBuiltinModule,
  hostGlobals,
  nonNodeRuntime,
  shareAcrossRealms,
  countAsyncResources,
} from './host.js'
import {
  PromiseOwnerMark,
  ResourceOriginMark,
  reportForeignAwaits,
  flagForeignAwaits,
} from './foreign-promises.js'
import { classifyAsyncResource } from './real-work.js'
import type { GuardedEvent, PreciseGuardHooks, LightGuardHooks, StoryGuardHooks } from './guard-hooks.js'

export const guardState = {
  /** The determinism guard of the running simulation, if it uses the fast (`light`) mode. It stays set while promises settle. */
  guard: null as LightGuardHooks | null,
  /** The determinism guard of the scripted test (story) whose code is running. */
  story: null as StoryGuardHooks | null,
  /** The `outsideHandlers` nesting depth at which the scripted test's code runs. It is above 0 while a wait condition is evaluated. */
  depth: 0,
}
/** The precise (`close`) determinism guard of the simulation whose event loop is running. All code that runs meanwhile is attributed to it. */
let runningWorld: PreciseGuardHooks | null = null
/**
 * The nesting depth of `outsideHandlers`. Above 0, observer code such as a check is running, which may read real clocks. The number is stored
 * on the global object because a process may load this module twice: for the CLI, and for the scenario.
 */
const observerDepth = shareAcrossRealms('watching', (realm) =>
  Object.assign(new realm.Object(), { calls: 0 }),
)

/** Whether an uncaught error has interrupted Node's processing of ticks and microtasks, so that some are still queued. */
export const tickQueue = { interrupted: false }

const hooks = loadBuiltinModule<AsyncHooks>('node:async_hooks')
const resourceHook = hooks?.createHook({
  init(_id, type, _trigger, resource) {
    if (guardState.guard !== null) return
    const story = getActiveStory()
    if (story !== null) return trackStoryResource(story, type, resource)
    const site = getOriginEvent()
    if (site === null) return
    ResourceOriginMark.mark(resource, site)
    // Most async resources are promises, which start no real I/O or timers, so return early.
    if (type === 'PROMISE') return
    if (type === 'TickObject' || type === 'Microtask') return site.world.defers()
    // After an uncaught error, Node itself schedules an Immediate to resume its `nextTick` queue. Do not blame the handler for it.
    if (tickQueue.interrupted && type === 'Immediate') return
    const work = classifyAsyncResource(type)
    if (work !== undefined && !isFormattingError()) site.world.startedRealWork(site, work)
  },
})

/** Tags a promise created by a scripted test, so that a later unhandled rejection is attributed to the test and not to a simulated node. */
function markStoryPromise(promise: object): void {
  const story = getActiveStory()
  if (story !== null && PromiseOwnerMark.owner(promise) === undefined) PromiseOwnerMark.mark(promise, story)
}

function trackStoryResource(story: StoryGuardHooks, type: string, resource: object): void {
  story.createdResource?.(type, resource)
  if (type === 'PROMISE') return markStoryPromise(resource)
  const work = classifyAsyncResource(type)
  if (work !== undefined && story.isOn && !isFormattingError()) story.startedRealWork(work)
}

/** Whether the runtime has async hooks, which report which code created a promise. */
export const tracksPromises = resourceHook !== undefined

/** Suspends the determinism guard until the run's next macrotask. */
function suspendGuard(): void {
  guardState.guard = guardState.story = null
  runningWorld = null
}

const isWorker = hostGlobals.WorkerGlobalScope !== undefined
/** Whether this is a browser's main thread, where clicks and timers may run between two macrotasks of a simulation. */
const isPage = !tracksPromises && !isWorker && nonNodeRuntime === undefined

/**
 * Whether nondeterministic calls can also be detected in promise callbacks. That is impossible in a web page with a `setImmediate` polyfill,
 * where handlers are checked only until their first `await`.
 */
export const canGuardPromises = !isPage || setAfterMacrotaskListener(suspendGuard)

// A web worker's `message` listeners may run between two macrotasks of a simulation. Exempt them from the determinism checks.
if (isWorker) hostGlobals.addEventListener?.('message', suspendGuard)

/** Returns whether the running code may belong to the surrounding web page rather than to the simulation. */
export function isPossiblyWebPageCode(): boolean {
  return isPage && runningWorld === null && guardState.guard === null && guardState.story === null
}

let stopPreciseAwaitHook: (() => void) | null = null
let stopLightAwaitHook: (() => void) | null = null

export function startTracking(watch: 'close' | 'light'): void {
  nondeterminismReporters.add(reportToLocalGuard)
  if (watch === 'light') {
    stopLightAwaitHook = flagForeignAwaits(getLightGuard, markStoryPromise)
    return
  }
  resourceHook?.enable()
  stopPreciseAwaitHook = reportForeignAwaits(getOriginEvent, () => outsideHandlers(findCallOrigin).line)
}

export function stopTracking(watch: 'close' | 'light'): void {
  if (watch === 'light') {
    stopLightAwaitHook?.()
    stopLightAwaitHook = null
  } else {
    resourceHook?.disable()
    stopPreciseAwaitHook?.()
    stopPreciseAwaitHook = null
  }
  if (stopLightAwaitHook === null && stopPreciseAwaitHook === null)
    nondeterminismReporters.delete(reportToLocalGuard)
}

/** Returns the running simulation's fast-mode determinism guard. Returns null while an observer, such as a check, is running. */
export function getLightGuard(): LightGuardHooks | null {
  return observerDepth.calls > 0 ? null : guardState.guard
}

/** Attributes all code from now on to a story (scripted test). Pass null to end this. */
export function enterStory(story: StoryGuardHooks | null, depth = observerDepth.calls): void {
  guardState.story = story
  guardState.depth = depth
}

/** Returns the story (scripted test) whose code is running. Returns null within observers that the story has called, such as `console.log`. */
export function getActiveStory(): StoryGuardHooks | null {
  return guardState.story !== null && observerDepth.calls === guardState.depth ? guardState.story : null
}

/** Returns the simulated event whose handler started the running code, directly or through promises; null if no handler did. */
function getOriginEvent(): GuardedEvent | null {
  if (observerDepth.calls > 0) return null
  if (runningWorld !== null) return runningWorld.site()
  return hooks === undefined ? null : (ResourceOriginMark.where(hooks.executionAsyncResource()) ?? null)
}

/** Returns the simulated event to attribute the running code to: its node's current event, or else the one that started it; null if none. */
export function getCurrentEvent(): GuardedEvent | null {
  const started = getOriginEvent()
  const now = started?.world.site()
  return now?.node === started?.node ? (now ?? started) : started
}

/** Returns the simulated event whose handler created a promise; undefined if other code created it. */
export function getPromiseOrigin(promise: object): GuardedEvent | undefined {
  return ResourceOriginMark.where(promise)
}

/** Attributes all code from now on to this simulation. Returns the previous one, to pass to `leaveWorld`. */
export function enterWorld(world: PreciseGuardHooks): PreciseGuardHooks | null {
  const before = runningWorld
  runningWorld = world
  return before
}

export function leaveWorld(before: PreciseGuardHooks | null): void {
  runningWorld = before
}

/** Runs code that may create real timers or I/O, without the determinism guard's fast mode counting these as signs of nondeterminism. */
export function runIgnoringAsyncResources(call: () => unknown): unknown {
  const guard = getLightGuard()
  if (guard === null) return call()
  const before = countAsyncResources()
  try {
    return call()
  } finally {
    guard.discount(countAsyncResources() - before + 1)
  }
}

/** Runs code that only observes the run, such as a check or a logger. It is exempt from determinism checks and the infinite-loop limit. @public */
export function outsideHandlers<T>(call: () => T): T {
  observerDepth.calls++
  const turn = setActiveTurn(null)
  const { left } = counter
  try {
    return call()
  } finally {
    counter.left = left
    setActiveTurn(turn)
    observerDepth.calls--
  }
}

/** The callbacks that report nondeterminism, one per loaded copy of seedbed. All are called, since any copy may own the current run. */
const nondeterminismReporters = shareAcrossRealms(
  'reporters',
  (realm) => new realm.Set<(sentence: string) => void>(),
)

function reportToLocalGuard(sentence: string): void {
  getLightGuard()?.suspect()
  const site = getCurrentEvent()
  site?.world.nondeterministic(site, sentence)
}

/** Reports a `determinism` violation with this message, because a program has called a function that is not simulated. */
export function reportUnsimulatedCall(sentence: string): void {
  for (const report of nondeterminismReporters) report(sentence)
}
