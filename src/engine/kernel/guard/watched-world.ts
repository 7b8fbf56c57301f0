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

/** Checks that the handlers of one world depend only on the seed, and leave no work behind. */
export interface WorldGuard extends BatchHooks {
  /** Whether a light guard suspects nondeterminism, so that the run should be repeated with a close guard. */
  readonly suspected: boolean
  /**
   * Whether an event has waited for `nextTick`, or an unawaited promise has ended a node. Only a close guard does this, so the run may differ
   * under a light guard.
   */
  readonly hasDeferred: boolean
  /** Whether the guard has reported the rejection of a promise that a handler neither returned nor awaited. Only a close guard does this. */
  readonly hasStrayError: boolean
  /**
   * Whether promises settle after each event, even if its handler returned none. In a web worker, this is how a close guard attributes promise
   * callbacks to events.
   */
  readonly settlesEach: boolean
  /** Runs the world's event loop, and checks its handlers for nondeterministic calls. */
  spin(loop: () => boolean): boolean
  /** Keeps the traps and the promise tracking active until `work` has ended. */
  attend<T>(work: () => Promise<T>): Promise<T>
  /** Waits after the end of a run until its remaining promises have settled. Anything later is ignored. */
  rest(): Promise<void>
  /** Called when the current handler has returned a promise. */
  handlerWaits(): void
  /** Called for the error of a callback that belongs to no event. Returns whether the guard has found its cause. */
  strayError(): boolean
  /** Reports that the environment of a node was used while none of its handlers was running. */
  actedOutside(node: string): Error
}
