import type { BatchHooks } from '../macrotask.js'
import type { NodeRegistry } from '../node-registry.js'
import type { SimNode, WorldListener } from '../sim-node.js'
import type { Micros } from '../time.js'
import type { Turn } from '../turn.js'

/** The members of `World` that the determinism guard uses. */
export interface WatchedWorld {
  readonly turn: Turn
  readonly roster: NodeRegistry
  readonly listener: WorldListener
  readonly now: Micros
  /** Ends the process of a node, with this reason. */
  exit(node: SimNode, reason: string): void
}

/** The determinism guard of one simulation. It checks that handlers use no real time, randomness or I/O, and leave no promises unawaited. */
export interface WorldGuard extends BatchHooks {
  /** Whether the guard's fast (`light`) mode suspects nondeterminism, so that the run should be repeated in the precise (`close`) mode. */
  readonly suspected: boolean
  /**
   * Whether an event was kept open for a `nextTick` callback, or an unhandled rejection has stopped a node. Only the determinism guard's precise
   * mode does either, so such a run may behave differently in the fast mode.
   */
  readonly hasDeferred: boolean
  /** Whether an unhandled rejection from a handler has been reported. Always false in the determinism guard's fast mode. */
  readonly hasStrayError: boolean
  /**
   * Whether microtasks are drained after every event, even if its handler returned no promise. Without async hooks, as in a web worker, this is
   * the only way to attribute promise callbacks to events.
   */
  readonly settlesEach: boolean
  /** Runs the simulation's event loop, and checks its handlers for nondeterministic calls. */
  spin(loop: () => boolean): boolean
  /** Intercepts nondeterministic functions and tracks promises until `work` has ended. */
  attend<T>(work: () => Promise<T>): Promise<T>
  /** Waits after the end of a run until its remaining promises have settled. Anything later is ignored. */
  rest(): Promise<void>
  /** Called when the current handler has returned a promise. */
  handlerWaits(): void
  /** Called when a callback throws outside any simulated event. Returns true if the determinism guard already accounts for the error. */
  strayError(): boolean
  /** Reports that the environment of a node was used while none of its handlers was running. */
  actedOutside(node: string): Error
}
