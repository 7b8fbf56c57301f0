import { counter, setActiveTurn } from '../active-turn.js'
import { setAfterTurnListener } from '../macrotask.js'
import { findCallOrigin, isFormattingError } from './calling-line.js'
import {
  type AsyncHooks,
  loadBuiltinModule,
  hostGlobals,
  nonNodeRuntime,
  shareAcrossRealms,
  countAsyncResources,
} from './host.js'
import { PromiseOwnerMark, ResourceOriginMark, watchAwaits, watchAwaitsLightly } from './foreign-promises.js'
import { classifyRealWork } from './real-work.js'
import type { GuardedEvent, CloseGuardHooks, LightGuardHooks, StoryGuardHooks } from './guard-hooks.js'

export const guardState = {
  /** The light guard of the world that is running, or whose promises are settling. */
  guard: null as LightGuardHooks | null,
  /** The story (scripted test) whose code is running. */
  story: null as StoryGuardHooks | null,
  /** The nesting depth of `outsideHandlers` when the story's code began. A story's condition itself runs within `outsideHandlers`. */
  depth: 0,
}
/** The world whose event loop is running under a close guard. All code that runs meanwhile was called by this world. */
let runningWorld: CloseGuardHooks | null = null
/**
 * The nesting depth of calls from handlers to observers, such as checks. Observers may read any clock. The number is stored on the global
 * object because a process may load this module twice: for the CLI, and for the scenario.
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
    // Most resources are promises. They need no closer check.
    if (type === 'PROMISE') return
    if (type === 'TickObject' || type === 'Microtask') return site.world.defers()
    // Node itself schedules this Immediate, to resume the interrupted processing of ticks.
    if (tickQueue.interrupted && type === 'Immediate') return
    const work = classifyRealWork(type)
    if (work !== undefined && !isFormattingError()) site.world.startedRealWork(site, work)
  },
})

/** Marks a promise that a story creates, because a condition's promise may be rejected while the world runs. Both guard modes may call this. */
function markStoryPromise(promise: object): void {
  const story = getActiveStory()
  if (story !== null && PromiseOwnerMark.owner(promise) === undefined) PromiseOwnerMark.mark(promise, story)
}

function trackStoryResource(story: StoryGuardHooks, type: string, resource: object): void {
  if (type === 'PROMISE') return markStoryPromise(resource)
  const work = classifyRealWork(type)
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
 * Whether the determinism guard covers the promises that settle after each macrotask. It does not in a page with a `setImmediate` polyfill,
 * where handlers are guarded only until their first `await`.
 */
export const canGuardPromises = !isPage || setAfterTurnListener(suspendGuard)

// A web worker may receive messages between two macrotasks of a run. Their listeners do not belong to the run.
if (isWorker) hostGlobals.addEventListener?.('message', suspendGuard)

/** Returns whether the running code may belong to the surrounding web page rather than to the simulation. */
export function canBePageCode(): boolean {
  return isPage && runningWorld === null && guardState.guard === null && guardState.story === null
}

let stopCloseAwaitHook: (() => void) | null = null
let stopLightAwaitHook: (() => void) | null = null

export function startTracking(watch: 'close' | 'light'): void {
  reporters.add(reportToLocalGuard)
  if (watch === 'light') {
    stopLightAwaitHook = watchAwaitsLightly(getLightGuard, markStoryPromise)
    return
  }
  resourceHook?.enable()
  stopCloseAwaitHook = watchAwaits(getOriginEvent, () => outsideHandlers(findCallOrigin).line)
}

export function stopTracking(watch: 'close' | 'light'): void {
  if (watch === 'light') {
    stopLightAwaitHook?.()
    stopLightAwaitHook = null
  } else {
    resourceHook?.disable()
    stopCloseAwaitHook?.()
    stopCloseAwaitHook = null
  }
  if (stopLightAwaitHook === null && stopCloseAwaitHook === null) reporters.delete(reportToLocalGuard)
}

/** Returns the light guard of the running world. Returns null while an observer, such as a check, is running. */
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

/** Returns the event whose handler started the running code; null if no handler did. */
function getOriginEvent(): GuardedEvent | null {
  if (observerDepth.calls > 0) return null
  if (runningWorld !== null) return runningWorld.site()
  return hooks === undefined ? null : (ResourceOriginMark.where(hooks.executionAsyncResource()) ?? null)
}

/** Returns the event to which the running code belongs; null if it belongs to no handler. */
export function getCurrentEvent(): GuardedEvent | null {
  const started = getOriginEvent()
  const now = started?.world.site()
  return now?.node === started?.node ? (now ?? started) : started
}

/** Returns the event that started a promise, if a handler started it. */
export function getPromiseOrigin(promise: object): GuardedEvent | undefined {
  return ResourceOriginMark.where(promise)
}

/** Marks this world as the caller of all code from now on. Returns the previous caller. */
export function enterWorld(world: CloseGuardHooks): CloseGuardHooks | null {
  const before = runningWorld
  runningWorld = world
  return before
}

export function leaveWorld(before: CloseGuardHooks | null): void {
  runningWorld = before
}

/** Calls code that may start async resources, such as timers, and makes the light guard ignore these resources. */
export function runUncounted(call: () => unknown): unknown {
  const guard = getLightGuard()
  if (guard === null) return call()
  const before = countAsyncResources()
  try {
    return call()
  } finally {
    guard.discount(countAsyncResources() - before + 1)
  }
}

/** Calls code that only observes the run, such as a check or a log. The determinism guard ignores what it does, and its steps do not count. */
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

/** One nondeterminism reporter for each loaded copy of seedbed that guards a run, because any copy may be running the program. */
const reporters = shareAcrossRealms('reporters', (realm) => new realm.Set<(sentence: string) => void>())

function reportToLocalGuard(sentence: string): void {
  getLightGuard()?.suspect()
  const site = getCurrentEvent()
  site?.world.nondeterministic(site, sentence)
}

/** Reports a `determinism` violation with this message, because a program has called a function that is not simulated. */
export function reportUnavailable(sentence: string): void {
  for (const report of reporters) report(sentence)
}
