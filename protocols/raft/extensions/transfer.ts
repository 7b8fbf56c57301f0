import type { NodeId } from 'seedbed'
import type { ClientRequest } from 'seedbed/protocols/replicated-log'
import type { AppendEntriesReply, PreVote, RequestVote, TimeoutNow, TransferLeadership } from '../messages.js'
import { RaftLeases } from './reads.js'

/**
 * Leadership transfer (dissertation §3.10): a leader brings a follower up to date and asks it to start an election at
 * once.
 */
export abstract class RaftTransfer extends RaftLeases {
  /** Volatile, on leaders: the transfer in progress. */
  protected transfer: TransferLeadership | null = null
  /** Volatile, on leaders: whether this leader has sent a TimeoutNow in this term. The message may arrive at any time. */
  protected timeoutNowSent = false
  /** Volatile: the term of the election that a leader asked this server to start. */
  protected toldToLead = 0

  protected handleTransferLeadership(request: TransferLeadership): void {
    const { client, serial, to } = request
    if (this.role !== 'leader') {
      return this.env.send(client, { type: 'notLeader', serial, leader: this.leaderId })
    }
    if (to === this.env.id) return this.answer(client, { serial, result: true })
    if (this.transfer !== null || !this.peers.includes(to)) {
      return this.answer(client, { serial, result: false })
    }
    this.transfer = request
    this.env.setTimer('transfer', this.settings.electionTimeout[1])
    this.continueTransfer(to)
  }

  /** Step 1 of a transfer: the leader stops accepting client requests. */
  protected override handleClientRequest(request: ClientRequest): void {
    if (this.role !== 'leader' || this.transfer === null) return super.handleClientRequest(request)
    this.env.send(request.client, { type: 'notLeader', serial: request.serial, leader: this.transfer.to })
  }

  /** Steps 2 and 3 of a transfer: the leader brings the target's log up to date, and then sends TimeoutNow. */
  protected continueTransfer(follower: NodeId): void {
    if (this.transfer?.to !== follower) return
    if (this.matchIndex[follower] < this.log.lastIndex) return this.sendAppendEntries(follower)
    this.timeoutNowSent = true
    this.env.send(follower, { type: 'timeoutNow', term: this.currentTerm })
  }

  protected override followerMatches(follower: NodeId, reply: AppendEntriesReply): void {
    const before = this.matchIndex[follower]
    super.followerMatches(follower, reply)
    if (this.matchIndex[follower] > before && this.matchIndex[follower] === this.log.lastIndex)
      this.continueTransfer(follower)
  }

  /** Gives up the transfer when the target was not elected in time: the leader serves clients again. */
  protected abandonTransfer(): void {
    this.endTransfer(false)
  }

  protected endTransfer(result: boolean): void {
    const { transfer } = this
    if (transfer === null) return
    this.transfer = null
    this.env.cancelTimer('transfer')
    this.answer(transfer.client, { serial: transfer.serial, result })
  }

  /** Returns false after a TimeoutNow: voters elect the target although they hear this leader. */
  protected override holdsLease(): boolean {
    return !this.timeoutNowSent && super.holdsLease()
  }

  protected handleTimeoutNow({ term }: TimeoutNow): void {
    if (term !== this.currentTerm || this.role !== 'follower') return
    this.toldToLead = term + 1
    this.env.note('told-to-lead', { term })
    this.becomeCandidate()
  }

  /**
   * Marks the request with `transfer`, so that servers vote although they hear a leader: that leader asked for this
   * election.
   */
  protected override voteRequest(): RequestVote | PreVote {
    const request = super.voteRequest()
    if (this.toldToLead !== this.currentTerm || request.type !== 'requestVote') return request
    return { ...request, transfer: true }
  }
}
