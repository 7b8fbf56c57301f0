import type { ProgramMachine } from '../machine/runtime.js'

/** The parts of a member that its transport and its storage use. */
export interface MemberContext extends Pick<ProgramMachine, 'effects' | 'loop' | 'threads'> {
  /** Runs `work` as this cluster member's own code, on its simulated machine, within the current simulator event. */
  act(work: () => unknown): unknown
  /** Copies a value that the member sends or stores. The copy shares unchanged parts with `previous`. */
  packed(value: unknown, previous?: unknown): unknown
  /** Whether the user's `view` callback is currently extracting this member's state for the checks. */
  readonly isViewed: boolean
  readonly isStarting: boolean
  /**
   * Runs a call into the simulator, such as `send`, unless the member has crashed. An error for an invalid argument is rethrown, and also
   * makes the run undecided, so that the member's code cannot hide it with a `catch`.
   */
  attempt<T>(call: string, act: () => T): T | undefined
}
