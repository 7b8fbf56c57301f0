import type { Env, NodeId } from 'seedbed'
import {
  type Accept,
  type Acceptance,
  type Ballot,
  compareBallots,
  LOWEST,
  type PaxosMessage,
  type Prepare,
  type Proposal,
} from './messages.js'

/** The state that an acceptor must remember, also after a crash. @internal */
export interface AcceptorState {
  readonly promised: Ballot
  readonly accepted: Acceptance | null
  readonly chosen: Proposal | null
}

/** The acceptor of "Paxos Made Simple", §2.2. The safety of Paxos depends on it. @public */
export abstract class Acceptor {
  /** The highest ballot that it has promised. */
  promised: Ballot = LOWEST
  /** The proposal that it has accepted under the highest ballot. */
  accepted: Acceptance | null = null
  /** The value that it knows to be chosen. */
  chosen: Proposal | null = null
  /** The size of a majority. */
  protected readonly quorum: number

  constructor(protected readonly env: Env<PaxosMessage>) {
    this.quorum = Math.floor((env.peers.length + 1) / 2) + 1
  }

  /** Restores the state after a restart. */
  protected restore(): void {
    const state = this.env.disk.read<AcceptorState>(ACCEPTOR_FILE)[0]
    if (state !== undefined)
      ({ promised: this.promised, accepted: this.accepted, chosen: this.chosen } = state)
  }

  /**
   * Writes the state to disk before any response: "an acceptor records its intended response in stable storage before
   * actually sending" (§2.5).
   */
  protected persist(): void {
    const { promised, accepted, chosen } = this
    this.env.disk.replace(ACCEPTOR_FILE, [{ promised, accepted, chosen }])
    this.env.disk.flush()
  }

  /** Phase 1b: promises to accept nothing below this ballot. */
  protected handlePrepare({ ballot }: Prepare, from: NodeId): void {
    if (!this.mayPromise(ballot)) return this.refuse(ballot, from)
    this.promise(ballot)
    this.env.send(from, { type: 'promise', ballot, accepted: this.reportAccepted() })
  }

  /** Returns whether the ballot is higher than that of any prepare request to which it has already responded. */
  protected mayPromise(ballot: Ballot): boolean {
    return compareBallots(ballot, this.promised) > 0
  }

  protected promise(ballot: Ballot): void {
    this.promised = ballot
    this.persist()
  }

  /** Returns the proposal with the highest number that it has accepted, if any. */
  protected reportAccepted(): Acceptance | null {
    return this.accepted
  }

  /** Phase 2b: accepts a value. */
  protected handleAccept({ ballot, proposal }: Accept, from: NodeId): void {
    if (!this.mayAccept(ballot)) return this.refuse(ballot, from)
    this.accept(ballot, proposal)
    this.env.send(from, { type: 'accepted', ballot })
  }

  /** Returns whether the acceptor has promised no higher ballot. */
  protected mayAccept(ballot: Ballot): boolean {
    return compareBallots(ballot, this.promised) >= 0
  }

  protected accept(ballot: Ballot, proposal: Proposal): void {
    this.promised = ballot
    this.accepted = { ballot, proposal }
    this.persist()
  }

  /** Ignores a request that it must not grant. */
  protected refuse(_ballot: Ballot, _from: NodeId): void {}
}

const ACCEPTOR_FILE = 'acceptor'
