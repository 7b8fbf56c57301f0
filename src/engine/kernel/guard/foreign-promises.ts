import { formatLineClause } from './calling-line.js'
import type { GuardedEvent, LightGuardHooks } from './guard-hooks.js'
import { loadBuiltinModule } from './host.js'
import { actingHost } from '../active-turn.js'

/** A constructor that returns its argument, so that a subclass can add private fields to any object. */
class PrivateFieldBase {
  constructor(object: object) {
    return object
  }
}

/** Tags a promise with the run that created it, in a `#private` field that user code cannot see. The fast determinism guard needs no more. */
export class PromiseOwnerMark extends PrivateFieldBase {
  #whose: object

  private constructor(promise: object, owner: object) {
    super(promise)
    this.#whose = owner
  }

  /** Records which run or scripted test owns a promise. Call it only once per promise, when the promise is created. */
  static mark(promise: object, owner: object): void {
    new PromiseOwnerMark(promise, owner)
  }

  static owner(promise: object): object | undefined {
    return #whose in promise ? promise.#whose : undefined
  }
}

/**
 * Tags a promise or other async resource with the simulated event that created it, for the determinism guard's precise mode. The tag is a
 * `#private` field, which user code cannot see, and costs a third as much as a WeakMap entry (`npm run bench -- services`).
 */
export class ResourceOriginMark extends PrivateFieldBase {
  #site: GuardedEvent

  private constructor(object: object, site: GuardedEvent) {
    super(object)
    this.#site = site
  }

  static mark(object: object, site: GuardedEvent): void {
    if (#site in object) object.#site = site
    else new ResourceOriginMark(object, site)
  }

  static where(object: object): GuardedEvent | undefined {
    return #site in object ? object.#site : undefined
  }
}

/** The part of Node's `v8` that reports which promise another promise waits for. */
interface PromiseHooks {
  readonly promiseHooks: { onInit(listener: (promise: object, awaited?: object) => void): () => void }
}

interface NodeUtil {
  inspect(value: unknown, options: { depth: number; customInspect: boolean }): string
}

const v8 = loadBuiltinModule<PromiseHooks>('node:v8')
const util = loadBuiltinModule<NodeUtil>('node:util')

/** Calls a listener for each new promise, in Node. Returns a function that stops the watch. */
export const watchNewPromises = (listener: () => void): (() => void) =>
  v8?.promiseHooks.onInit(listener) ?? (() => {})

/**
 * Reports a handler that awaits a pending promise from outside its run, because the time at which it resumes is nondeterministic. Awaiting a
 * settled promise, such as a module-level constant, is harmless.
 *
 * @param origin - returns the event whose code is running
 * @param line - returns the line that is running
 * @returns a function that stops the watch
 */
export function reportForeignAwaits(
  origin: () => GuardedEvent | null,
  line: () => string | undefined,
): () => void {
  if (v8 === undefined || util === undefined) return () => {}
  return v8.promiseHooks.onInit((_promise, awaited) => {
    if (awaited === undefined) return
    const started = ResourceOriginMark.where(awaited)
    if (started !== undefined && !started.world.over) return
    const site = origin()
    if (site === null || !isPending(awaited)) return
    const another = started !== undefined || PromiseOwnerMark.owner(awaited) !== undefined
    const owner = another ? 'another run has started' : 'nothing in the simulation has started'
    site.world.nondeterministic(
      site,
      `${site.node} waits for a promise that ${owner} (${site.during}): the seed decides only what handlers start themselves, such as env.sleep and env.call${formatLineClause(line())}${actingHost()?.sharesModules ? '; import() works only in code that loadModule has loaded' : ''}`,
    )
  })
}

/**
 * The fast version of `reportForeignAwaits`: only flags the run as suspect when a handler awaits a pending promise from outside that run.
 *
 * @param watched - returns the determinism guard of the running simulation
 * @param other - receives the promises of all other code
 * @returns a function that stops the watch
 */
export function flagForeignAwaits(
  watched: () => LightGuardHooks | null,
  other: (promise: object) => void,
): () => void {
  if (v8 === undefined || util === undefined) return () => {}
  return v8.promiseHooks.onInit((promise, awaited) => {
    const guard = watched()
    if (guard === null) return other(promise)
    PromiseOwnerMark.mark(promise, guard)
    if (awaited === undefined || PromiseOwnerMark.owner(awaited) === guard) return
    if (guard.handles && isPending(awaited)) guard.suspect()
  })
}

function isPending(promise: object): boolean {
  return /^[^{]*\{\s*<pending>/.test(util!.inspect(promise, { depth: 0, customInspect: false }))
}
