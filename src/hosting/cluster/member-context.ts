import type { ProgramMachine } from '../machine/runtime.js'

/** The parts of a member that its transport and its storage use. */
export interface MemberContext extends Pick<ProgramMachine, 'effects' | 'loop' | 'threads'> {
  /** Runs code of the member in the current event. */
  act(work: () => unknown): unknown
  /** Copies a value that the member sends or stores. The copy shares unchanged parts with `previous`. */
  packed(value: unknown, previous?: unknown): unknown
  /** Whether the cluster's `view` callback is running for this member. */
  readonly isViewed: boolean
  /** Calls the simulated environment, unless the member has crashed. An invalid argument makes the run undecided, because the member may catch the error. */
  attempt<T>(call: string, act: () => T): T | undefined
}
