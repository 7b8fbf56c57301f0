import type { Machine } from '../../machine/runtime.js'

/** The parts of a member that its transport and its storage use. */
export interface MemberSite extends Pick<Machine, 'effects' | 'loop' | 'threads'> {
  /** Runs code of the member in the current event. */
  act(work: () => unknown): unknown
  /** Returns a copy of a value that leaves the member. */
  packed(value: unknown): unknown
  /** Calls the environment, unless the member has crashed. A wrong argument leaves the run undecided, because the member may catch the error. */
  attempt<T>(call: string, act: () => T): T | undefined
}
