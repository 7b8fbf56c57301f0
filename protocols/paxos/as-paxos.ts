import type { ProcessFactory } from 'seedbed'
import type { Factory } from '../view/process-reader.js'
import { attachFields } from '../common/field-readers.js'

/** A ballot: a number, or a round and the node that breaks ties. @internal */
export type AnyBallot = number | { readonly round: number; readonly node: string }

/**
 * Functions that return the state of a server's acceptor and learner. For a missing function, the checks read the field
 * of the same name.
 * @public
 */
export interface PaxosFields<S = any> {
  /** The highest ballot that it has promised; null for none. */
  readonly promised?: (server: S) => AnyBallot | null
  /** The proposal that it has accepted last; null for none. */
  readonly accepted?: (server: S) => { readonly ballot: AnyBallot; readonly value: unknown } | null
  /** The value that it knows to be chosen; null or undefined for none. */
  readonly chosen?: (server: S) => unknown
}

/**
 * Lets the checks of Paxos run on your own server that decides one value. The functions in `fields` tell the checks
 * where the server keeps its state.
 *
 * @param server - the class, or a function that makes servers
 *
 * @example
 * ```ts
 * import { asPaxos } from 'seedbed/protocols/paxos'
 * class MyPaxos {
 *   highest = 0
 *   vote: { n: number; v: unknown } | null = null
 *   decided: unknown = null
 * }
 * const server = asPaxos(MyPaxos, {
 *   promised: ({ highest }) => highest,
 *   accepted: ({ vote }) => vote && { ballot: vote.n, value: vote.v },
 *   chosen: ({ decided }) => decided,
 * })
 * typeof server // => 'function'
 * ```
 * @public
 */
export function asPaxos<S extends object>(server: Factory<S>, fields: PaxosFields<S>): ProcessFactory {
  return attachFields('asPaxos', server, fields, { promised: true, accepted: true, chosen: true })
}
