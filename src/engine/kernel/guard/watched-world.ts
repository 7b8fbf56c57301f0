import type { Batch } from '../macrotask.js'
import type { Roster } from '../roster.js'
import type { SimNode, WorldListener } from '../sim-node.js'
import type { Micros } from '../time.js'
import type { Turn } from '../turn.js'

/** The parts of a world that a guard uses. */
export interface WatchedWorld {
  readonly turn: Turn
  readonly roster: Roster
  readonly listener: WorldListener
  readonly now: Micros
  /** Ends the process of a node, with this reason. */
  exit(node: SimNode, reason: string): void
}

/** Checks that the handlers of one world depend only on the seed, and leave no work behind. */
export interface WorldGuard extends Batch {
  /** Whether a light watch has found something that a close watch should check. */
  readonly suspected: boolean
  /** Whether an event has waited for a tick, or a stray promise has ended a node. Only a close watch does so, so the run may differ under a light one. */
  readonly hasDeferred: boolean
  /** Whether it has reported the error of a promise that a handler neither returned nor awaited. Only a close watch does so. */
  readonly hasStrayError: boolean
  /**
   * Whether promises settle after each event, even if its handler returned none. In a worker of a browser, this is how a close watch knows
   * which event started the code of a promise.
   */
  readonly settlesEach: boolean
  /** Runs the loop and watches the calls of handlers. */
  spin(loop: () => boolean): boolean
  /** Watches promises as well, until `work` has ended. */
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
