import type { ClientRequest, NotLeader } from 'seedbed/protocols/replicated-log'
import type { ClientReply } from '../replicated-log/messages.js'
import type { Numbered, OnChannel } from './channel.js'
import type { Transaction, ZabSnapshot, Zxid } from './history.js'
import type { StateMachine } from 'seedbed/protocols/state-machines'

/** How new the history of a server is. The server with the newest one should lead. @internal */
export interface Credentials {
  readonly currentEpoch: number
  readonly zxid: Zxid
}

/** A vote for a server, with its credentials. @internal */
export interface ElectionVote extends Credentials {
  readonly leader: string
}

/** The state of a server, with ZooKeeper's names. @internal */
export type ServerState = 'looking' | 'following' | 'leading'

/** The only message of the election: a server's vote. It may be lost or late, and is repeated. @internal */
export interface Notification {
  readonly type: 'notification'
  readonly vote: ElectionVote
  /** The round of the vote. It counts only there. */
  readonly round: number
  readonly state: ServerState
}

/** Phase 1: contains the last epoch that a follower has promised. The paper's CEPOCH. @internal */
export interface FollowerInfo {
  readonly type: 'followerInfo'
  readonly acceptedEpoch: number
}

/** Phase 1: the leader proposes an epoch above all promised ones. @internal */
export interface NewEpoch {
  readonly type: 'newEpoch'
  readonly epoch: number
}

/** Phase 1: the follower promises to ignore leaders of earlier epochs, and sends its credentials. @internal */
export interface AckEpoch extends Credentials {
  readonly type: 'ackEpoch'
  /** False if it had promised this epoch before. Only the first promise counts. */
  readonly promises: boolean
}

/** Phase 2: the follower's history is a prefix of the leader's. These transactions follow it. @internal */
export interface Diff {
  readonly type: 'diff'
  readonly transactions: readonly Transaction[]
}

/** Phase 2: the follower must remove the transactions after this zxid, and append these. @internal */
export interface Trunc {
  readonly type: 'trunc'
  readonly zxid: Zxid
  readonly transactions: readonly Transaction[]
}

/** Phase 2: a snapshot and the transactions that follow, if the leader no longer has all missing ones. @internal */
export interface Snap {
  readonly type: 'snap'
  readonly snapshot: ZabSnapshot
  readonly transactions: readonly Transaction[]
}

/** The message that makes a follower's history the same as the leader's. @internal */
export type Synchronisation = Diff | Trunc | Snap

/** Phase 2: the leader has sent its whole history. @internal */
export interface NewLeader {
  readonly type: 'newLeader'
  readonly epoch: number
}

/** Phase 2: the follower has that history on disk, up to this zxid. @internal */
export interface AckNewLeader {
  readonly type: 'ackNewLeader'
  readonly zxid: Zxid
}

/**
 * The end of phase 2: a quorum has the leader's history, and all transactions up to this zxid are committed.
 * @internal
 */
export interface UpToDate {
  readonly type: 'upToDate'
  readonly zxid: Zxid
}

/** Phase 3. @internal */
export interface ProposalMessage {
  readonly type: 'proposal'
  readonly transaction: Transaction
}

/** Phase 3: the follower has the transaction, and all earlier ones, on disk. @internal */
export interface Ack {
  readonly type: 'ack'
  readonly zxid: Zxid
}

/** Phase 3: the transaction is committed, because a quorum has it. @internal */
export interface Commit {
  readonly type: 'commit'
  readonly zxid: Zxid
}

/** A periodic message in both directions, which confirms the received messages. @internal */
export interface ZabPing extends OnChannel {
  readonly type: 'ping'
  readonly taken: number
}

/** The messages of a follower to its leader. @internal */
export type FollowerMessage = FollowerInfo | AckEpoch | AckNewLeader | Ack

/** The messages of a leader to a follower. @internal */
export type LeaderMessage = NewEpoch | Synchronisation | NewLeader | UpToDate | ProposalMessage | Commit

/** All messages of ZAB. @public */
export type ZabMessage =
  | Notification
  | (FollowerMessage & Numbered)
  | (LeaderMessage & Numbered)
  | ZabPing
  | ClientRequest
  | ClientReply
  | NotLeader

/** Options of `zab`, named as in ZooKeeper's configuration. Times in ms. @public */
export interface ZabOptions {
  /** Creates the state machine that applies the delivered transactions. */
  readonly stateMachine: () => StateMachine
  /** The unit of the limits. Leader and followers send each other a ping every half tick. Default: 100. */
  readonly tickTime?: number
  /**
   * The number of ticks after which leader and followers give up on each other before they have synchronised. Default:
   * 5.
   */
  readonly initLimit?: number
  /** The number of silent ticks after which they give up later. Default: 3. */
  readonly syncLimit?: number
  /** How long a server whose candidate has a quorum of votes waits for a better one. Default: 30. */
  readonly finalizeWait?: number
  /** How many transactions may be delivered before a snapshot replaces them. Default: 0, no snapshots. */
  readonly snapshotThreshold?: number
  /**
   * How many early messages a channel keeps until the missing ones arrive. With 0, the sender must repeat them.
   * Default: 1000.
   */
  readonly receiveWindow?: number
}

/** Options with every default filled in. @internal */
export type ZabSettings = Required<ZabOptions>

/** Fills in the defaults. */
export function zabSettings(options: ZabOptions): ZabSettings {
  return {
    tickTime: 100,
    initLimit: 5,
    syncLimit: 3,
    finalizeWait: 30,
    snapshotThreshold: 0,
    receiveWindow: 1_000,
    ...options,
  }
}

/** Timeouts near the latency of a network: leaders change often, and must synchronise different histories. @internal */
export const impatient = {
  tickTime: 20,
  initLimit: 8,
  syncLimit: 3,
  finalizeWait: 15,
  snapshotThreshold: 12,
} as const satisfies Partial<ZabOptions>
