import type { Ballot } from 'seedbed/protocols/paxos'
import type { ClientRequest, NotLeader } from 'seedbed/protocols/replicated-log'
import type { ClientReply, Failed, Refused as CommandRefused } from '../replicated-log/messages.js'
import type { Snapshot, Value, Vote } from './storage.js'

/** Phase 1a, for all slots from one on at once ("Paxos Made Simple", §3). @internal */
export interface Prepare {
  readonly type: 'prepare'
  readonly ballot: Ballot
  /** The first slot whose chosen value the proposer does not know. */
  readonly from: number
}

/** Phase 1b: a promise to ignore lower ballots, with the votes in the requested slots. @internal */
export interface PromiseMessage {
  readonly type: 'promise'
  readonly ballot: Ballot
  readonly votes: readonly Vote[]
  /** A snapshot that replaces the votes in the slots that it covers. */
  readonly snapshot?: Snapshot
}

/** Phase 2a, for one slot. @internal */
export interface Accept extends Vote {
  readonly type: 'accept'
}

/** Phase 2b: the acceptor has voted for the proposal. @internal */
export interface Accepted {
  readonly type: 'accepted'
  readonly ballot: Ballot
  readonly slot: number
}

/** Reports that the acceptor has promised a higher ballot than that of the request. @internal */
export interface Refused {
  readonly type: 'refused'
  readonly ballot: Ballot
  readonly promised: Ballot
}

/** A heartbeat of the leader, with the last slot up to which all values are chosen. @internal */
export interface Heartbeat {
  readonly type: 'heartbeat'
  readonly ballot: Ballot
  readonly chosenUpTo: number
}

/** A learner's request for the chosen values from a slot on. @internal */
export interface CatchUp {
  readonly type: 'catchUp'
  readonly from: number
}

/** The chosen values of consecutive slots. @internal */
export interface Chosen {
  readonly type: 'chosen'
  /**
   * The promised ballot of the sender. All values that it knows to be chosen were chosen under this ballot or a lower
   * one.
   */
  readonly promised: Ballot
  /** A snapshot that replaces the values of the slots that it covers. */
  readonly snapshot?: Snapshot
  /** The slot of the first value. */
  readonly slot: number
  readonly values: readonly Value[]
  /** Present if the learner should ask for the next values at once, because the state or the values are large. */
  readonly more?: true
}

/** The request that a server sends to all peers after it has lost its disk. */
export interface Recovery {
  readonly type: 'recovery'
  /** The number that identifies this round of requests. */
  readonly nonce: number
  /** The first slot whose votes it needs. */
  readonly from: number
}

/** The response to `Recovery`: an acceptor's highest promise and its votes. */
export interface RecoveryReply extends Omit<PromiseMessage, 'type'> {
  readonly type: 'recoveryReply'
  readonly nonce: number
}

/** The messages whose size has no limit. */
export type Bulk = PromiseMessage | Chosen | RecoveryReply

/** Announces a large message, which its receiver can then fetch in pieces. */
export interface Offer {
  readonly type: 'offer'
  readonly id: number
  /** The message without the text of its snapshot, and without its votes or values. */
  readonly head: Bulk
  /** The length of the snapshot's text. */
  readonly characters: number
  /** The number of votes or values. */
  readonly items: number
}

/** Asks for a piece of an offered message. */
export interface Fetch {
  readonly type: 'fetch'
  readonly id: number
  /** The beginning of the piece. It counts the characters of the snapshot, and then the votes or values. */
  readonly offset: number
}

/** A piece of an offered message. */
export interface Piece extends Omit<Fetch, 'type'> {
  readonly type: 'piece'
  /** A part of the snapshot's text, or some votes or values. Null if the sender no longer has the message. */
  readonly content: string | readonly (Vote | Value)[] | null
}

/** Tells the acceptors that the proposer of a ballot is still fetching promises. */
export interface Preparing {
  readonly type: 'preparing'
  readonly ballot: Ballot
}

/** The messages between servers. @internal */
export type PeerMessage =
  | Prepare
  | PromiseMessage
  | Accept
  | Accepted
  | Refused
  | Heartbeat
  | CatchUp
  | Chosen
  | Recovery
  | RecoveryReply
  | Offer
  | Fetch
  | Piece
  | Preparing

/** All messages of Multi-Paxos. @public */
export type MultiPaxosMessage =
  | PeerMessage
  | ClientRequest
  | ClientReply
  | NotLeader
  | CommandRefused
  | Failed
