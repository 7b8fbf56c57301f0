import { counter, letAct } from '../acting.js'
import { afterEachTurn } from '../macrotask.js'
import { caller, isReporting } from './calling-line.js'
import {
  type AsyncHooks,
  builtinModule,
  hostGlobals,
  otherRuntime,
  sharedByRealms,
  startedSoFar,
} from './host.js'
import { Ours, Started, watchAwaits, watchAwaitsLightly } from './foreign.js'
import { realWork } from './real-work.js'
import type { Site, Watched, WatchedLightly, WatchedStory } from './site.js'

export const present = {
  /** The light guard of the world that is running, or whose promises are settling. */
  guard: null as WatchedLightly | null,
  /** The story (scripted test) whose code is running. */
  story: null as WatchedStory | null,
  /** The nesting depth of `outsideHandlers` when the story's code began. A story's condition itself runs within `outsideHandlers`. */
  depth: 0,
}
/** The world whose event loop is running under a close guard. All code that runs meanwhile was called by this world. */
let spinning: Watched | null = null
/**
 * The nesting depth of calls from handlers to observers, such as checks. Observers may read any clock. The number is stored on the global
 * object because a process may load this module twice: for the CLI, and for the scenario.
 */
const watching = sharedByRealms('watching', (realm) => Object.assign(new realm.Object(), { calls: 0 }))

/** Whether an uncaught error has interrupted Node's processing of ticks and microtasks, so that some are still queued. */
export const round = { interrupted: false }

const hooks = builtinModule<AsyncHooks>('node:async_hooks')
const tracking = hooks?.createHook({
  init(_id, type, _trigger, resource) {
    if (present.guard !== null) return
    const story = actingStory()
    if (story !== null) return startedByStory(story, type, resource)
    const site = origin()
    if (site === null) return
    Started.mark(resource, site)
    // Most resources are promises. They need no closer check.
    if (type === 'PROMISE') return
    if (type === 'TickObject' || type === 'Microtask') return site.world.defers()
    // Node itself schedules this Immediate, to resume the interrupted processing of ticks.
    if (round.interrupted && type === 'Immediate') return
    const work = realWork(type)
    if (work !== undefined && !isReporting()) site.world.startedRealWork(site, work)
  },
})

/** Marks a promise that a story creates, because a condition's promise may be rejected while the world runs. Both guard modes may call this. */
function markIfOfStory(promise: object): void {
  const story = actingStory()
  if (story !== null && Ours.owner(promise) === undefined) Ours.mark(promise, story)
}

function startedByStory(story: WatchedStory, type: string, resource: object): void {
  if (type === 'PROMISE') return markIfOfStory(resource)
  const work = realWork(type)
  if (work !== undefined && story.isOn && !isReporting()) story.startedRealWork(work)
}

/** Whether the runtime has async hooks, which report which code created a promise. */
export const tracksPromises = tracking !== undefined

/** Suspends the determinism guard until the run's next macrotask. */
function suspend(): void {
  present.guard = present.story = null
  spinning = null
}

const isWorker = hostGlobals.WorkerGlobalScope !== undefined
/** Whether this is a browser's main thread, where clicks and timers may run between two macrotasks of a simulation. */
const isPage = !tracksPromises && !isWorker && otherRuntime === undefined

/**
 * Whether the determinism guard covers the promises that settle after each macrotask. It does not in a page with a `setImmediate` polyfill,
 * where handlers are guarded only until their first `await`.
 */
export const ownsBatches = !isPage || afterEachTurn(suspend)

// A web worker may receive messages between two macrotasks of a run. Their listeners do not belong to the run.
if (isWorker) hostGlobals.addEventListener?.('message', suspend)

/** Returns whether the running code may belong to the surrounding web page rather than to the simulation. */
export function mayBePage(): boolean {
  return isPage && spinning === null && present.guard === null && present.story === null
}

let endAwaits: (() => void) | null = null
let endLightly: (() => void) | null = null

export function startTracking(watch: 'close' | 'light'): void {
  reporters.add(reportHere)
  if (watch === 'light') {
    endLightly = watchAwaitsLightly(watchedLightly, markIfOfStory)
    return
  }
  tracking?.enable()
  endAwaits = watchAwaits(origin, () => outsideHandlers(caller).line)
}

export function stopTracking(watch: 'close' | 'light'): void {
  if (watch === 'light') {
    endLightly?.()
    endLightly = null
  } else {
    tracking?.disable()
    endAwaits?.()
    endAwaits = null
  }
  if (endLightly === null && endAwaits === null) reporters.delete(reportHere)
}

/** Returns the light guard of the running world. Returns null while an observer, such as a check, is running. */
export function watchedLightly(): WatchedLightly | null {
  return watching.calls > 0 ? null : present.guard
}

/** Attributes all code from now on to a story (scripted test). Pass null to end this. */
export function enterStory(story: WatchedStory | null, depth = watching.calls): void {
  present.story = story
  present.depth = depth
}

/** Returns the story (scripted test) whose code is running. Returns null within observers that the story has called, such as `console.log`. */
export function actingStory(): WatchedStory | null {
  return present.story !== null && watching.calls === present.depth ? present.story : null
}

/** Returns the event whose handler started the running code; null if no handler did. */
function origin(): Site | null {
  if (watching.calls > 0) return null
  if (spinning !== null) return spinning.site()
  return hooks === undefined ? null : (Started.where(hooks.executionAsyncResource()) ?? null)
}

/** Returns the event to which the running code belongs; null if it belongs to no handler. */
export function currentSite(): Site | null {
  const started = origin()
  const now = started?.world.site()
  return now?.node === started?.node ? (now ?? started) : started
}

/** Returns the event that started a promise, if a handler started it. */
export function originOf(promise: object): Site | undefined {
  return Started.where(promise)
}

/** Marks this world as the caller of all code from now on. Returns the previous caller. */
export function enter(world: Watched): Watched | null {
  const before = spinning
  spinning = world
  return before
}

export function leave(before: Watched | null): void {
  spinning = before
}

/** Calls code that may start async resources, such as timers, and makes the light guard ignore these resources. */
export function uncounted(call: () => unknown): unknown {
  const guard = watchedLightly()
  if (guard === null) return call()
  const before = startedSoFar()
  try {
    return call()
  } finally {
    guard.discount(startedSoFar() - before + 1)
  }
}

/** Calls code that only observes the run, such as a check or a log. The determinism guard ignores what it does, and its steps do not count. */
export function outsideHandlers<T>(call: () => T): T {
  watching.calls++
  const turn = letAct(null)
  const { left } = counter
  try {
    return call()
  } finally {
    counter.left = left
    letAct(turn)
    watching.calls--
  }
}

/** One nondeterminism reporter for each loaded copy of seedbed that guards a run, because any copy may be running the program. */
const reporters = sharedByRealms('reporters', (realm) => new realm.Set<(sentence: string) => void>())

function reportHere(sentence: string): void {
  watchedLightly()?.suspect()
  const site = currentSite()
  site?.world.nondeterministic(site, sentence)
}

/** Reports a `determinism` violation with this message, because a program has called a function that is not simulated. */
export function reportUnavailable(sentence: string): void {
  for (const report of reporters) report(sentence)
}
