import type { NodeId } from 'seedbed'
import type { Json } from 'seedbed/protocols/state-machines'

/** The outcome of a transaction, which is the same for all participants. @internal */
export type Outcome = 'commit' | 'abort'

/** A participant's vote. A participant that has only read has nothing to commit, and gets no decision. @internal */
export type Vote = 'yes' | 'no' | 'read-only'

/** The work of one participant in a transaction. @public */
export interface BranchWork<W = Json> {
  readonly participant: NodeId
  readonly work: W
}

/** The results of the work, by participant. @internal */
export type Results = Readonly<Record<NodeId, Json>>

/** A client's request for a transaction id. An unused id costs nothing. @internal */
export interface Open {
  readonly type: 'open'
  /** The number of the client's request, which identifies the response. */
  readonly request: number
}

/** The new id, which is unique. @internal */
export interface Opened {
  readonly type: 'opened'
  readonly request: number
  readonly transaction: string
}

/** A client's request to carry out all branches or none. A repeated request refers to the same transaction. @internal */
export interface RequestCommit {
  readonly type: 'requestCommit'
  readonly transaction: string
  readonly branches: readonly BranchWork[]
}

/** The outcome; `unknown` if the coordinator has forgotten the transaction. @internal */
export interface Ended {
  readonly type: 'ended'
  readonly transaction: string
  readonly outcome: Outcome | 'unknown'
  readonly results: Results
}

/** The work for a participant. @internal */
export interface Work {
  readonly type: 'work'
  readonly transaction: string
  readonly work: Json
  /** Only for the participant that works last: the participants of the transaction. It prepares without being asked. */
  readonly prepares?: readonly NodeId[]
}

/** Reports that the work is done, with the id of the branch; null if the participant rejected the work. @internal */
export interface Worked {
  readonly type: 'worked'
  readonly transaction: string
  readonly branch: string | null
  readonly result: Json
}

/** Asks for a vote. After a yes, the participant must wait for the decision. @internal */
export interface Prepare {
  readonly type: 'prepare'
  readonly transaction: string
  /** The branch. A branch that no longer exists must not vote yes, even if the same work has been repeated since. */
  readonly branch: string
  /** The participants, without the coordinator. */
  readonly participants: readonly NodeId[]
}

/** The messages that all commit protocols have in common. @internal */
export type WorkMessage = Open | Opened | RequestCommit | Ended | Work | Worked | Prepare
