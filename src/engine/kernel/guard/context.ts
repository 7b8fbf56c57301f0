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
  /** The lightly watched world that is running, or whose promises settle after its turn. */
  guard: null as WatchedLightly | null,
  /** The story whose code is running. */
  story: null as WatchedStory | null,
  /** The number of active calls to observers when that code began. A condition is such a call itself. */
  depth: 0,
}
/** The closely watched world whose loop is running. All code that runs meanwhile was called by it. */
let spinning: Watched | null = null
/**
 * The number of active calls from handlers to observers, such as checks. Observers may read any clock. The number is stored on the global
 * object because a process may load this module twice: for the command, and for the scenario.
 */
const watching = sharedByRealms('watching', (realm) => Object.assign(new realm.Object(), { calls: 0 }))

/** Whether an error has interrupted the host's processing of ticks and promises. The rest of them has to wait. */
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
    // The host schedules this resource to finish its interrupted processing later.
    if (round.interrupted && type === 'Immediate') return
    const work = realWork(type)
    if (work !== undefined && !isReporting()) site.world.startedRealWork(site, work)
  },
})

/** Marks a promise of a story, because that of a condition may be rejected while the world runs. Both watches may report it. */
function markIfOfStory(promise: object): void {
  const story = actingStory()
  if (story !== null && Ours.owner(promise) === undefined) Ours.mark(promise, story)
}

function startedByStory(story: WatchedStory, type: string, resource: object): void {
  if (type === 'PROMISE') return markIfOfStory(resource)
  const work = realWork(type)
  if (work !== undefined && story.isOn && !isReporting()) story.startedRealWork(work)
}

/** Whether this host reports which code started a promise. */
export const tracksPromises = tracking !== undefined

/** Ends the watch until the next turn of the run. */
function suspend(): void {
  present.guard = present.story = null
  spinning = null
}

const isWorker = hostGlobals.WorkerGlobalScope !== undefined
/** In a page, clicks and timers may come between two turns. */
const isPage = !tracksPromises && !isWorker && otherRuntime === undefined

/**
 * Whether the watch covers the promises that settle after each turn. It does not in a page with its own `setImmediate`, where handlers are
 * watched only until they first wait.
 */
export const ownsBatches = !isPage || afterEachTurn(suspend)

// Messages to a worker may arrive between two turns. Their listeners do not belong to the run.
if (isWorker) hostGlobals.addEventListener?.('message', suspend)

/** Returns whether the running code may belong to the page, and not to the run. */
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

/** Returns the lightly watched world whose code is running. Returns null for code of observers. */
export function watchedLightly(): WatchedLightly | null {
  return watching.calls > 0 ? null : present.guard
}

/** Marks all code from now on as that of a story, or with null as that of none. */
export function enterStory(story: WatchedStory | null, depth = watching.calls): void {
  present.story = story
  present.depth = depth
}

/** Returns the story whose code is running. Returns null for observers that it has called, such as `console.log`. */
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

/** Calls code that may start any resource of the host. The light watch does not count these resources. */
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

/** One function for each copy of the package that watches a run, because any of them may be running the program. */
const reporters = sharedByRealms('reporters', (realm) => new realm.Set<(sentence: string) => void>())

function reportHere(sentence: string): void {
  watchedLightly()?.suspect()
  const site = currentSite()
  site?.world.nondeterministic(site, sentence)
}

/** Reports that a program has asked for a function that the simulation lacks. This violates `determinism`, with this sentence. */
export function reportUnavailable(sentence: string): void {
  for (const report of reporters) report(sentence)
}
