import type {
  AppendEntries,
  AppendEntriesReply,
  RaftMessage,
  ReadIndex,
  ReadIndexReply,
} from '../messages.js'
import { RaftLargeState } from './large-state.js'
import type { Snapshot } from './snapshots.js'
import { InputError, type NodeId } from 'seedbed'
import type { ClientRequest } from 'seedbed/protocols/replicated-log'
import { outcomeOf } from '../../replicated-log/commands.js'

/**
 * Leader stickiness (dissertation §4.2.3): a server that hears a leader ignores requests for votes, so that servers that were
 * removed or cut off do not depose the leader. Leases rely on it (§6.4.1).
 */
abstract class RaftStickiness extends RaftLargeState {
  /**
   * Rejects votes for an election timeout after a restart: a heartbeat that this server answered before may have given
   * the leader a lease, which still holds.
   */
  protected promiseAfterRestart(): void {
    if (!this.settings.leaderStickiness) return
    this.hearsLeader = true
    this.env.setTimer('leaderSilence', this.settings.electionTimeout[0])
  }

  /** Returns whether the server ignores a message, and also its term. */
  protected ignores(message: RaftMessage): boolean {
    if (message.type !== 'requestVote' || message.transfer || !this.settings.leaderStickiness) return false
    return this.role === 'leader' || this.hearsLeader
  }
}

/** A read that waits at the leader. */
interface PendingRead {
  readonly asker: NodeId
  readonly request: ClientRequest | ReadIndex
  /** The index that must be applied before the read is served; -1 until its heartbeat round has begun. */
  index: number
  /** The heartbeat round that a majority must acknowledge first. */
  round: number
}

/**
 * Reads that bypass the log (dissertation §6.4). The leader serves a read after confirming that it was still the leader
 * when the read arrived.
 */
abstract class RaftReads extends RaftStickiness {
  /** Volatile, on leaders: the reads that wait, in the order of their arrival. */
  protected reads: PendingRead[] = []
  /** Volatile, on leaders: the last heartbeat round started, and the last one that a majority has acknowledged. */
  protected round = 0
  protected confirmedRound = 0
  /** Volatile, on leaders: the last round that each follower has acknowledged. */
  protected answeredRound: Record<NodeId, number> = {}
  /** Volatile, on followers: the reads of clients for which this server has asked the leader for an index. */
  protected asked: ClientRequest[] = []
  /** Reads whose index is known, but not yet applied on this server. */
  protected unapplied: { readonly request: ClientRequest; readonly index: number }[] = []

  protected override handleClientRequest(request: ClientRequest): void {
    if (!this.goesPastLog(request)) super.handleClientRequest(request)
    else if (this.role === 'leader') this.read(request.client, request)
    else if (this.settings.followerReads && this.leaderId !== null) this.askLeader(request, this.leaderId)
    else this.redirect(request)
  }

  protected goesPastLog({ command }: ClientRequest): boolean {
    if (this.settings.reads === 'log') return false
    if (this.stateMachine.isRead === undefined)
      throw new InputError(
        'raft.reads',
        `'${this.settings.reads}' needs a state machine with the method isRead(command). Without it, all reads would go through the log`,
      )
    return Boolean(outcomeOf(this.env, () => this.stateMachine.isRead!(command)).result)
  }

  protected read(asker: NodeId, request: ClientRequest | ReadIndex): void {
    this.reads.push({ asker, request, index: -1, round: 0 })
    this.beginReads()
  }

  /** Begins a round of heartbeats for all waiting reads. Reads that arrive during a round share the next one. */
  protected beginReads(): void {
    if (!this.knowsCommitIndex() || this.round > this.confirmedRound) return
    const waiting = this.reads.filter(({ index }) => index < 0)
    if (waiting.length === 0) return
    this.round++
    for (const read of waiting) {
      read.index = this.commitIndex
      read.round = this.round
    }
    this.broadcastAppendEntries()
  }

  protected override broadcastAppendEntries(): void {
    super.broadcastAppendEntries()
    this.confirmAlone()
  }

  /** Confirms rounds at once if the leader is a majority by itself, because no responses will come. */
  protected confirmAlone(): void {
    this.confirmRounds()
  }

  /**
   * Step 1 of dissertation §6.4: a leader knows the latest commitIndex once it has committed an entry of its own term.
   * `noOpOnElection` provides one.
   */
  protected knowsCommitIndex(): boolean {
    return this.log.termAt(this.commitIndex) === this.currentTerm
  }

  protected override appendEntries(next: number): AppendEntries {
    const request = super.appendEntries(next)
    return this.settings.reads === 'log' ? request : { ...request, round: this.round }
  }

  protected override replyTo(request: AppendEntries, from: NodeId, reply: AppendEntriesReply): void {
    const { term, round } = request
    // Omit the round of a stale request: the reply carries the current term, whose rounds start at 1 again.
    const answersRound = round !== undefined && term === this.currentTerm
    super.replyTo(request, from, answersRound ? { ...reply, round } : reply)
  }

  protected override handleAppendEntriesReply(reply: AppendEntriesReply, from: NodeId): void {
    super.handleAppendEntriesReply(reply, from)
    if (reply.round === undefined || !this.answersThisTerm(reply)) return
    this.answeredRound[from] = Math.max(this.answeredRound[from] ?? 0, this.roundAnswered(reply))
    this.confirmRounds()
  }

  protected roundAnswered(reply: AppendEntriesReply): number {
    return reply.round!
  }

  /**
   * Step 3 of dissertation §6.4: if a majority acknowledges a heartbeat of this term, no later leader existed when the
   * round began.
   */
  protected confirmRounds(): void {
    let confirmed = this.round
    while (confirmed > this.confirmedRound && !this.isConfirmed(confirmed)) confirmed--
    if (confirmed === this.confirmedRound) return
    this.confirmedRound = confirmed
    this.roundConfirmed()
  }

  protected isConfirmed(round: number): boolean {
    const answered = this.peers.filter((peer) => (this.answeredRound[peer] ?? 0) >= round)
    return this.isMajority([this.env.id, ...answered])
  }

  protected roundConfirmed(): void {
    const done = ({ index, round }: PendingRead): boolean => index >= 0 && round <= this.confirmedRound
    const reads = this.reads.filter(done)
    this.reads = this.reads.filter((read) => !done(read))
    for (const read of reads) this.answerRead(read)
    this.beginReads()
  }

  protected answerRead({ asker, request, index }: PendingRead): void {
    if (request.type === 'clientRequest') return this.serveRead(request, index)
    const { client, serial } = request
    this.env.send(asker, { type: 'readIndexReply', term: this.currentTerm, client, serial, index })
  }

  /** Step 4 of dissertation §6.4: waits until the state machine has applied the log up to the read index. */
  protected serveRead(request: ClientRequest, index: number): void {
    if (this.lastApplied >= index) return this.answerFromState(request)
    this.env.note('read-waited', { index })
    this.unapplied.push({ request, index })
  }

  /** Step 5 of dissertation §6.4: runs the read on the state machine, without a log entry. */
  protected answerFromState({ client, serial, command }: ClientRequest): void {
    this.answer(client, { serial, ...outcomeOf(this.env, () => this.stateMachine.apply(command)) })
  }

  protected override applyCommitted(): void {
    super.applyCommitted()
    this.serveUnapplied()
  }

  protected override adoptSnapshot(snapshot: Snapshot): void {
    super.adoptSnapshot(snapshot)
    this.serveUnapplied()
  }

  protected serveUnapplied(): void {
    if (this.unapplied.length === 0) return
    const { unapplied } = this
    this.unapplied = []
    for (const { request, index } of unapplied) this.serveRead(request, index)
  }

  protected override commitUpTo(index: number): void {
    super.commitUpTo(index)
    if (this.role === 'leader' && this.reads.length > 0) this.beginReads()
  }

  /** Requests the read index from the leader, so that this follower can serve the read from its own state. */
  protected askLeader(request: ClientRequest, leader: NodeId): void {
    const { client, serial } = request
    this.asked = this.asked.filter((other) => other.client !== client)
    this.asked.push(request)
    this.env.send(leader, { type: 'readIndex', term: this.currentTerm, client, serial })
  }

  protected handleReadIndex(request: ReadIndex, from: NodeId): void {
    if (this.role === 'leader') this.read(from, request)
  }

  /**
   * Serves a read at the leader's read index. A response to an earlier attempt is also valid, because the read had
   * already been invoked.
   */
  protected handleReadIndexReply({ client, serial, index }: ReadIndexReply): void {
    const request = this.asked.find((asked) => asked.client === client && asked.serial === serial)
    if (request === undefined) return
    this.asked = this.asked.filter((other) => other !== request)
    this.serveRead(request, index)
  }
}

/**
 * Reads under a lease (dissertation §6.4.1). When a majority has answered a leader's heartbeats, no other leader can be
 * elected until the shortest election timeout has passed since it sent them. Until then, the leader answers reads at
 * once. This requires a bound on clock drift.
 *
 * The lease is measured with timers, because the wall clock may jump.
 */
export abstract class RaftLeases extends RaftReads {
  /** Which of the two alternating timers measures the current lease; null without a lease. */
  protected lease: 0 | 1 | null = null
  /** The round of heartbeats that will renew the lease, and the timer that was started with it. */
  protected nextLease: { readonly round: number; readonly timer: 0 | 1 } | null = null
  /** Reads that wait for a last check of the lease. */
  protected underLease: ClientRequest[] = []

  /** Returns how long a lease lasts by the clock of this server, ms. */
  protected leaseLength(): number {
    return this.settings.electionTimeout[0] / this.settings.clockDriftBound
  }

  protected override broadcastAppendEntries(): void {
    if (this.settings.reads === 'lease' && this.nextLease === null) this.beginLease()
    super.broadcastAppendEntries()
  }

  /**
   * Starts the timer of the lease before the heartbeats are sent, because it is not known when the followers receive
   * them.
   */
  protected beginLease(): void {
    const timer = this.lease === 0 ? 1 : 0
    this.nextLease = { round: ++this.round, timer }
    this.env.setTimer(`lease/${timer}`, this.leaseLength())
  }

  protected override roundConfirmed(): void {
    const { nextLease } = this
    if (nextLease !== null && nextLease.round <= this.confirmedRound) {
      if (this.lease !== null) this.env.cancelTimer(`lease/${this.lease}`)
      this.lease = nextLease.timer
      this.nextLease = null
    }
    super.roundConfirmed()
  }

  protected leaseExpired(timer: 0 | 1): void {
    if (this.nextLease?.timer === timer) this.nextLease = null
    else if (this.lease === timer) this.lease = null
  }

  protected holdsLease(): boolean {
    return this.lease !== null && this.knowsCommitIndex()
  }

  protected override read(asker: string, request: ClientRequest | ReadIndex): void {
    if (request.type === 'clientRequest' && this.holdsLease()) this.readUnderLease(request)
    else super.read(asker, request)
  }

  /**
   * Defers the read until all due timers have fired. After a pause, a server may handle queued messages before the timer
   * of an expired lease.
   */
  protected readUnderLease(request: ClientRequest): void {
    this.underLease.push(request)
    this.env.setTimer('leaseRead', 0)
  }

  protected answerUnderLease(): void {
    const requests = this.underLease
    this.underLease = []
    for (const request of requests) {
      if (this.role !== 'leader') this.redirect(request)
      else if (!this.holdsLease()) super.read(request.client, request)
      else {
        this.env.note('read-under-lease')
        this.answerFromState(request)
      }
    }
  }

  protected giveUpLease(): void {
    if (this.settings.reads !== 'lease') return
    this.lease = null
    this.nextLease = null
    this.env.cancelTimer('lease/0')
    this.env.cancelTimer('lease/1')
  }
}
