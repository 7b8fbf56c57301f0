import type { ProcessFactory } from 'seedbed'
import type { Factory } from '../view/process-reader.js'
import { attachFields } from '../common/field-readers.js'

/** The log of a server: an array of its entries, of any type, or the entries that follow a snapshot. @internal */
export type AnyLog =
  | readonly unknown[]
  | { readonly entries: readonly unknown[]; readonly snapshotIndex?: number; readonly snapshotTerm?: number }
  | {
      readonly entries: readonly unknown[]
      readonly lastIncludedIndex: number
      readonly lastIncludedTerm: number
    }

/**
 * Functions that return the state of Figure 2 from a server. For a missing function, the checks read the field of the
 * same name.
 * @public
 */
export interface RaftFields<S = any> {
  /** The role: `follower`, `candidate` or `leader`, case-insensitive. */
  readonly role?: (server: S) => unknown
  readonly currentTerm?: (server: S) => number
  /** The log. An array may begin with a placeholder (of term 0, or empty), so that the first entry is at 1. Give a real first entry of term 0 `index: 1`. */
  readonly log?: (server: S) => AnyLog
  /**
   * Returns the term and the command of an entry. Default: `term`, and `command` or else all fields except `term` and
   * `index`.
   */
  readonly entry?: (entry: any) => { readonly term: number; readonly command: unknown }
  /** The index of the last committed entry: 1 for the first, 0 for none. */
  readonly commitIndex?: (server: S) => number
  /** The index of the last applied entry: 1 for the first, 0 for none. */
  readonly lastApplied?: (server: S) => number
  /** The last index that would survive a crash. Default: the end of the log. */
  readonly durableIndex?: (server: S) => number
  /** The term that would survive a crash. Default: the last term that the server has sent in a message. */
  readonly durableTerm?: (server: S) => number
  /** The voters, if they can change. Default: all servers. */
  readonly configuration?: (server: S) => {
    readonly voters: readonly string[]
    readonly outgoing?: readonly string[]
  }
  /**
   * The leader that the server follows, or null, and whether it has recently heard from it. Only `steadyLeader` reads
   * these two.
   */
  readonly leaderId?: (server: S) => string | null
  readonly hearsLeader?: (server: S) => boolean
}

/**
 * Lets the checks of Raft run on your own server, in any scenario. The functions in `fields` tell the checks where
 * the server keeps its state.
 *
 * @param server - the class, or a function that makes servers
 *
 * @example
 * ```ts
 * import { variant } from 'seedbed'
 * import { asRaft } from 'seedbed/protocols/raft'
 * import { raftKv } from 'seedbed/scenarios'
 * class MyRaft {
 *   state = 'follower'
 *   term = 0
 *   entries: { term: number; command: unknown }[] = []
 *   commitIndex = 0
 *   lastApplied = 0
 * }
 * const server = asRaft(MyRaft, {
 *   role: (server) => server.state,
 *   currentTerm: (server) => server.term,
 *   log: (server) => server.entries,
 * })
 * variant(raftKv, { name: 'my-raft', server }).name // => 'my-raft'
 * ```
 * @public
 */
export function asRaft<S extends object>(server: Factory<S>, fields: RaftFields<S>): ProcessFactory {
  return attachFields('asRaft', server, fields, {
    role: true,
    currentTerm: true,
    log: true,
    entry: true,
    commitIndex: true,
    lastApplied: true,
    durableIndex: true,
    durableTerm: true,
    configuration: true,
    leaderId: true,
    hearsLeader: true,
  })
}
