import type { NodeId } from 'seedbed'
import type { NumberedRequest } from 'seedbed/protocols/replicated-log'
import type { ClientMessage } from '../replicated-log/messages.js'
import type { ConfigurationChange } from './extensions/configuration.js'
import type { LogEntry } from './core/log.js'

/** RequestVote RPC, arguments (Figure 2). The candidate is the sender of the message. @internal */
export interface RequestVote {
  readonly type: 'requestVote'
  readonly term: number
  readonly lastLogIndex: number
  readonly lastLogTerm: number
  /** The leader itself has asked for this election (dissertation §3.10, §4.2.3). */
  readonly transfer?: true
}

/** RequestVote RPC, results. @internal */
export interface RequestVoteReply {
  readonly type: 'requestVoteReply'
  readonly term: number
  readonly voteGranted: boolean
}

/**
 * Asks whether the receiver would vote for the sender in the next term (dissertation §9.6). `term` is the current term
 * of the sender, because a pre-vote changes no term.
 * @internal
 */
export interface PreVote {
  readonly type: 'preVote'
  readonly term: number
  readonly lastLogIndex: number
  readonly lastLogTerm: number
}

/** The response to a pre-vote. It does not bind the voter. @internal */
export interface PreVoteReply {
  readonly type: 'preVoteReply'
  readonly term: number
  readonly voteGranted: boolean
}

/** AppendEntries RPC, arguments (Figure 2): also the heartbeat, when `entries` is empty. @internal */
export interface AppendEntries {
  readonly type: 'appendEntries'
  readonly term: number
  readonly prevLogIndex: number
  readonly prevLogTerm: number
  readonly entries: readonly LogEntry[]
  readonly leaderCommit: number
  /**
   * The heartbeat round, if reads bypass the log (dissertation §6.4). In a flow-control probe, it is the negated probe
   * number.
   */
  readonly round?: number
}

/** AppendEntries RPC, results. @internal */
export interface AppendEntriesReply {
  readonly type: 'appendEntriesReply'
  readonly term: number
  readonly success: boolean
  /** The `prevLogIndex` of the request: unlike the result of an RPC, a message must identify its request. */
  readonly prevLogIndex: number
  /** After success: the last index up to which the follower's log is known to match the leader's. */
  readonly matchIndex: number
  /** After failure: the index that the leader should try next (the optimisation at the end of §5.3). */
  readonly conflictIndex: number
  /** The round of the request. */
  readonly round?: number
}

/** InstallSnapshot RPC, arguments (Figure 13): one chunk of a leader's snapshot. @internal */
export interface InstallSnapshot {
  readonly type: 'installSnapshot'
  readonly term: number
  /** The snapshot replaces all entries up to this index, and the last of them is of this term. */
  readonly lastIndex: number
  readonly lastTerm: number
  /** The position of this chunk in the snapshot. */
  readonly offset: number
  readonly data: string
  /** Whether this is the last chunk. */
  readonly done: boolean
}

/** InstallSnapshot RPC, results. @internal */
export interface InstallSnapshotReply {
  readonly type: 'installSnapshotReply'
  readonly term: number
  /** The last index of the snapshot. */
  readonly lastIndex: number
  /** The length of the part that has arrived, from the beginning. */
  readonly received: number
  /** Whether the snapshot is installed, or no longer needed. */
  readonly done: boolean
}

/** Asks a follower to start an election at once, because the leader hands over to it (dissertation §3.10). @internal */
export interface TimeoutNow {
  readonly type: 'timeoutNow'
  readonly term: number
}

/** An operator's request to the leader to hand over to another server. The result says whether it did. @internal */
export interface TransferLeadership extends NumberedRequest {
  readonly type: 'transferLeadership'
  readonly to: NodeId
}

/**
 * An operator's request to change the configuration. When the change is committed, the result says whether it was made
 * (dissertation ch. 4).
 * @internal
 */
export interface ChangeMembership extends ConfigurationChange, NumberedRequest {
  readonly type: 'changeMembership'
}

/** A follower's request for the index that it must apply before it serves a read (dissertation §6.4). @internal */
export interface ReadIndex {
  readonly type: 'readIndex'
  readonly term: number
  readonly client: NodeId
  readonly serial: number
}

/** The leader's response: the commit index for the read, sent after it has confirmed its leadership. @internal */
export interface ReadIndexReply {
  readonly type: 'readIndexReply'
  readonly term: number
  readonly client: NodeId
  readonly serial: number
  readonly index: number
}

/** The request that a server sends to all peers after it has lost its disk. @internal */
export interface Recovery {
  readonly type: 'recovery'
  readonly term: number
  /** A random number that matches responses to this request. */
  readonly nonce: number
}

/** The response to `Recovery`: the sender's term, the end of its log and its voters. @internal */
export interface RecoveryReply {
  readonly type: 'recoveryReply'
  readonly term: number
  readonly nonce: number
  readonly lastLogIndex: number
  readonly lastLogTerm: number
  /** The servers that may vote, according to its log. */
  readonly voters: readonly NodeId[]
  /** Whether the sender is the leader and a voter, and has committed this configuration and an entry of its term. */
  readonly isSettled: boolean
}

/** The messages between servers. Each carries the sender's term (§5.1). @internal */
export type PeerMessage =
  | RequestVote
  | RequestVoteReply
  | PreVote
  | PreVoteReply
  | AppendEntries
  | AppendEntriesReply
  | InstallSnapshot
  | InstallSnapshotReply
  | ReadIndex
  | ReadIndexReply
  | TimeoutNow
  | Recovery
  | RecoveryReply

/** The requests of operators. @internal */
export type OperatorRequest = TransferLeadership | ChangeMembership

/** All messages of Raft servers, clients and operators. @public */
export type RaftMessage = PeerMessage | OperatorRequest | ClientMessage
