import type { Machine } from '../machine/runtime.js'

/** The parts of a member that its transport and its storage use. */
export interface MemberSite extends Pick<Machine, 'effects' | 'loop' | 'threads'> {
  /** Runs code of the member in the current event. */
  act(work: () => unknown): unknown
  /** Returns a copy of a value that leaves the member. It shares the parts that equal those of a previous copy. */
  packed(value: unknown, previous?: unknown): unknown
  /** Whether its view is being read. */
  readonly isViewed: boolean
  /** Calls the environment, unless the member has crashed. A wrong argument leaves the run undecided, because the member may catch the error. */
  attempt<T>(call: string, act: () => T): T | undefined
}
