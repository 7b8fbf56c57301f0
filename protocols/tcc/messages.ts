import type { NodeId } from 'seedbed'
import type { Json } from 'seedbed/protocols/state-machines'

/** The part of a transaction at one participant. @public */
export interface Branch<W = Json> {
  readonly participant: NodeId
  readonly wants: W
}

/** Requests a transaction with all of these branches or none. A repeated request refers to the same transaction. @internal */
export interface Begin<W = Json> {
  readonly type: 'begin'
  /** A unique ID, chosen by the client. */
  readonly transaction: string
  readonly branches: readonly Branch<W>[]
}

/** The kind of a request to a participant. @internal */
export type BranchRequestType = 'try' | 'confirm' | 'cancel'

/** A request for one branch. It may arrive twice, late, or before earlier ones. @internal */
export interface BranchRequest<W = Json> {
  readonly type: BranchRequestType
  readonly transaction: string
  readonly branch: number
  readonly wants: W
}

/** Whether the requested status is now reached. @internal */
export interface BranchReply {
  readonly done: boolean
}

/** The outcome of a transaction. @internal */
export type Outcome = 'confirmed' | 'cancelled'

/** All requests in TCC. @internal */
export type TccMessage<W = Json> = Begin<W> | BranchRequest<W>

export { unanswered } from '../common/unanswered.js'

/** @internal */
export type Decision = 'confirm' | 'cancel'

/** An entry of the coordinator's log. @internal */
export type LogEntry =
  | { readonly type: 'begun'; readonly transaction: string; readonly branches: readonly Branch[] }
  | { readonly type: 'decided'; readonly transaction: string; readonly decision: Decision }
  | { readonly type: 'ended'; readonly transaction: string }

/** The coordinator's state of a transaction. @internal */
export interface TccTransaction {
  readonly id: string
  readonly branches: readonly Branch[]
  decision: Decision | null
  /** Whether every participant has confirmed the decision. */
  ended: boolean
}
