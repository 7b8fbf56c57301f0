import type { ProcessFactory } from 'seedbed'
import type { Factory } from '../view/process-reader.js'
import { attachFields } from '../common/field-readers.js'

/** Values by transaction. A value may be null or undefined until it is known. @internal */
export type ByTransaction<V> = ReadonlyMap<any, V> | { readonly [transaction: string]: V }

/**
 * Functions that return the votes and decisions of a server. For a missing function, the checks read the field of the
 * same name.
 * @public
 */
export interface CommitFields<S = any> {
  /**
   * The votes of this server: `yes`, `no` or `read-only`, or true or false. Rejected work is a vote of no. Null for a
   * server that never votes, such as a coordinator.
   */
  readonly votes?: (server: S) => ByTransaction<unknown> | null
  /** The decisions that this server has made or learned: `commit` or `abort`, `committed` or `aborted`. */
  readonly decisions?: (server: S) => ByTransaction<unknown>
  /**
   * The ids of the servers that must vote, by transaction or for all transactions. Null for a server that does not
   * know. Default: all servers that vote.
   */
  readonly participants?: (server: S) => ByTransaction<readonly string[]> | readonly string[] | null
}

/**
 * Lets the checks of atomic commit (`commitInvariants`) run on your own server. The functions in `fields` tell the
 * checks where the server keeps its state. They read it after each event, so a vote or a decision must stay there until
 * the event is over. After a restart, votes of yes must be there again.
 *
 * @param server - the class, or a function that makes servers, which may be of several classes
 *
 * @example
 * ```ts
 * import { asCommit } from 'seedbed/protocols/atomic-commit'
 * class MyServer {
 *   ballots = new Map<string, boolean>()
 *   outcomes = new Map<string, 'committed' | 'aborted'>()
 * }
 * const server = asCommit(MyServer, {
 *   votes: ({ ballots }) => ballots,
 *   decisions: ({ outcomes }) => outcomes,
 * })
 * typeof server // => 'function'
 * ```
 * @public
 */
export function asCommit<S extends object>(server: Factory<S>, fields: CommitFields<S> = {}): ProcessFactory {
  return attachFields('asCommit', server, fields, { votes: true, decisions: true, participants: true })
}
