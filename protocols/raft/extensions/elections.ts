import type { NodeId } from 'seedbed'
import { RaftClients } from '../core/clients.js'
import type { AppendEntriesReply, PreVote, PreVoteReply, RequestVote } from '../messages.js'

/**
 * Pre-vote (dissertation §9.6): a server asks whether it could win before it starts an election. A pre-vote does not
 * increment the term, so a partitioned server does not depose the leader when it rejoins.
 */
abstract class RaftPreVote extends RaftClients {
  /** Whether this server has heard the current leader within the shortest election timeout. */
  hearsLeader = false

  protected override hearLeader(leader: NodeId): void {
    super.hearLeader(leader)
    this.hearsLeader = true
    this.env.setTimer('leaderSilence', this.settings.electionTimeout[0])
  }

  protected leaderFallsSilent(): void {
    this.hearsLeader = false
  }

  protected override startElection(): void {
    if (this.settings.preVote) this.becomePreCandidate()
    else super.startElection()
  }

  protected becomePreCandidate(): void {
    this.role = 'preCandidate'
    this.leaderId = null
    this.hearsLeader = false
    this.votes = [this.env.id]
    this.resetElectionTimer()
    if (this.hasQuorum()) this.becomeCandidate()
    else this.requestVotes()
  }

  protected override becomeCandidate(): void {
    this.hearsLeader = false
    super.becomeCandidate()
  }

  protected override voteRequest(): RequestVote | PreVote {
    const request = super.voteRequest()
    return this.role === 'preCandidate' ? { ...request, type: 'preVote' } : request
  }

  /** Rejects the pre-vote if this server hears a leader: then no election is needed. */
  protected handlePreVote(request: PreVote, from: NodeId): void {
    const voteGranted =
      request.term >= this.currentTerm &&
      this.role !== 'leader' &&
      !this.hearsLeader &&
      this.upToDate(request.lastLogIndex, request.lastLogTerm)
    this.env.send(from, { type: 'preVoteReply', term: this.currentTerm, voteGranted })
  }

  protected handlePreVoteReply(reply: PreVoteReply, from: NodeId): void {
    if (this.role !== 'preCandidate' || !reply.voteGranted || reply.term !== this.currentTerm) return
    this.addVote(from)
    if (this.hasQuorum()) this.becomeCandidate()
  }
}

/** Check quorum (dissertation §6.2): a leader that has not heard a majority for an election timeout steps down. */
export abstract class RaftCheckQuorum extends RaftPreVote {
  /** Volatile, on leaders: the followers that have answered since the last check. */
  protected heard: NodeId[] = []

  protected override becomeLeader(): void {
    this.heard = []
    if (this.settings.checkQuorum) this.env.setTimer('checkQuorum', this.settings.electionTimeout[1])
    super.becomeLeader()
  }

  protected override handleAppendEntriesReply(reply: AppendEntriesReply, from: NodeId): void {
    if (this.answersThisTerm(reply) && !this.heard.includes(from)) this.heard.push(from)
    super.handleAppendEntriesReply(reply, from)
  }

  protected checkQuorum(): void {
    const reached = this.isMajority([this.env.id, ...this.heard])
    this.heard = []
    if (!reached) return this.loseQuorum()
    this.env.setTimer('checkQuorum', this.settings.electionTimeout[1])
  }

  protected loseQuorum(): void {
    this.leaderId = null
    this.becomeFollower(this.currentTerm)
  }
}
