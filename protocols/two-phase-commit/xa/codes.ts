import type { Outcome } from 'seedbed/protocols/atomic-commit'
import type { Json } from 'seedbed/protocols/state-machines'

/**
 * The return codes of XA (X/Open CAE Specification, "Distributed Transaction Processing: The XA Specification", 1991,
 * §5).
 * @internal
 */
export type XaCode =
  /** The call succeeded. */
  | 'XA_OK'
  /** The branch has only read. It has ended, and needs no decision. */
  | 'XA_RDONLY'
  /** The branch was rolled back, or can only be rolled back. */
  | 'XA_RBROLLBACK'
  /** The branch was committed, or rolled back, by a heuristic decision. It is kept until `forget`. */
  | 'XA_HEURCOM'
  | 'XA_HEURRB'
  /** The branch does not exist. */
  | 'XAER_NOTA'
  /** The branch exists already. */
  | 'XAER_DUPID'
  /** The call is not allowed in this state. */
  | 'XAER_PROTO'

/**
 * The states of a branch, S1 to S5 in the state tables of the specification (§6.3). A branch that does not exist is in
 * S0.
 * @internal
 */
export type XaState =
  | 'active'
  | 'idle'
  | 'prepared'
  | 'rollback-only'
  /** The branch was prepared, and ended without its transaction manager. */
  | 'heuristically-completed'

/** The name of a branch: the id of its transaction, and a part that identifies the branch within it. @internal */
export interface Xid {
  readonly global: string
  readonly branch: string
}

/** Returns an Xid as a string key. @internal */
export function xidKey({ global, branch }: Xid): string {
  return `${global}/${branch}`
}

/** Returns the code for a branch that ended by this heuristic decision. @internal */
export function heuristicCode(outcome: Outcome): XaCode {
  return outcome === 'commit' ? 'XA_HEURCOM' : 'XA_HEURRB'
}

/** A record in a resource manager's log. @internal */
export type XaRecord =
  | { readonly type: 'prepared'; readonly xid: Xid; readonly changes: Json }
  | { readonly type: 'ended'; readonly xid: Xid; readonly outcome: Outcome }
  /** Changes that were committed in one phase. */
  | { readonly type: 'one-phase'; readonly xid: Xid; readonly changes: Json }
  | { readonly type: 'heuristic'; readonly xid: Xid; readonly outcome: Outcome }
  | { readonly type: 'forgotten'; readonly xid: Xid }
