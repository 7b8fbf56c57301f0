import type { NodeId } from 'seedbed'
import { remainingPeers } from '../../replicated-log/commands.js'
import type { RaftMessage, Recovery, RecoveryReply, TimeoutNow } from '../messages.js'
import { RaftSessionExpiry } from './session-expiry.js'

/**
 * The file that marks a recovery from a lost disk. It holds null until the peers have responded, and then the end of
 * their most up-to-date log.
 */
const RECOVERY_FILE = 'recovery'

type LogEnd = Pick<RecoveryReply, 'lastLogIndex' | 'lastLogTerm'>

/** One round of recovery requests, with its responses. */
interface RecoveryRound {
  readonly nonce: number
  readonly isLast: boolean
  readonly replies: Map<NodeId, RecoveryReply>
}

/** Returns whether a log is at least as up-to-date as another (§5.4.1). */
const isAtLeastAsUpToDate = (log: LogEnd, other: LogEnd): boolean =>
  (log.lastLogTerm - other.lastLogTerm || log.lastLogIndex - other.lastLogIndex) >= 0

/**
 * Recovery from a lost disk, as in Viewstamped Replication (Liskov & Cowling, 2012, §4.3). The server has forgotten its
 * votes and acknowledged entries, so it first queries all other voters. Their highest term and their most up-to-date log
 * are upper bounds for what it has lost. It then behaves as if it had voted in that term and acknowledged that log.
 */
export abstract class RaftRecovery extends RaftSessionExpiry {
  /** Volatile: the current round of recovery requests; undefined unless the server is recovering. */
  declare protected recovering: RecoveryRound | undefined
  /** Persistent: the end of the most up-to-date log that this server may have had. */
  declare protected lostLog: LogEnd | undefined

  /** Tells this server, after its start, that its disk replaces a lost one. `seedbed/real` calls it for the option `admit`. */
  admitted(): void {
    this.writeRecovery(null)
    this.beginDiskRecovery()
  }

  private writeRecovery(lostLog: LogEnd | null): void {
    this.env.disk.replace(RECOVERY_FILE, [lostLog])
    this.env.disk.flush()
  }

  protected override restore(): void {
    super.restore()
    const [lostLog] = this.env.disk.read<LogEnd | null>(RECOVERY_FILE)
    if (lostLog === null) this.beginDiskRecovery()
    else if (lostLog?.lastLogTerm !== undefined) this.lostLog = lostLog
  }

  private beginDiskRecovery(): void {
    this.env.log('takes no part until all other voters have answered, because it has lost its disk')
    this.beginRecoveryRound(false)
  }

  private beginRecoveryRound(isLast: boolean): void {
    this.recovering = { nonce: this.env.random('recovery').int(0, 2 ** 30), isLast, replies: new Map() }
    this.askForRecovery()
  }

  /**
   * Sends the recovery request to all peers. One that has already responded may since have become the leader, which
   * knows the voters.
   */
  protected askForRecovery(): void {
    if (this.recovering === undefined) return
    const { nonce } = this.recovering
    for (const peer of this.env.peers)
      this.env.send(peer, { type: 'recovery', term: this.currentTerm, nonce })
    this.env.setTimer('recovery', this.settings.heartbeat)
    this.continueDiskRecovery()
  }

  /**
   * Resets the sender's matchIndex, and reports this server's log. The log is flushed first, because the sender will
   * wait until it has these entries.
   */
  protected handleRecovery({ nonce }: Recovery, from: NodeId): void {
    const leads = this.role === 'leader'
    if (leads && this.peers.includes(from)) this.expectNothingOf(from)
    if (this.durableIndex < this.log.lastIndex) this.diskWritten()
    this.env.send(from, {
      type: 'recoveryReply',
      term: this.currentTerm,
      nonce,
      ...this.reportedEnd,
      voters: this.knownVoters,
      isSettled:
        leads && this.isVoter() && this.knowsCommitIndex() && this.configurationIndex <= this.commitIndex,
    })
  }

  protected handleRecoveryReply(reply: RecoveryReply, from: NodeId): void {
    if (this.recovering === undefined || reply.nonce !== this.recovering.nonce) return
    this.recovering.replies.set(from, reply)
    this.continueDiskRecovery()
  }

  /**
   * Ends a round once all required peers have responded. A second round is necessary: during the first, the leader may
   * commit an entry with acknowledgements from the lost disk and from a follower that has already responded. A leader
   * that writes in parallel may then lose that entry itself.
   */
  private continueDiskRecovery(): void {
    const { replies, isLast } = this.recovering!
    const answers = [...replies.values()]
    const own = { ...this.ownLogEnd, voters: this.knownVoters }
    const best = answers.reduce((best, reply) => (isAtLeastAsUpToDate(reply, best) ? reply : best), own)
    // Only a leader knows the latest voters. In any other log, even the best one so far, they may be outdated.
    const leader = answers.find(({ isSettled, term }) => isSettled && term === this.currentTerm)
    const needed = leader?.voters ?? [...remainingPeers(this.env), ...best.voters]
    if (!needed.every((id) => id === this.env.id || replies.has(id))) return
    if (isLast) this.endDiskRecovery(best)
    else this.beginRecoveryRound(true)
  }

  /** Rejoins the cluster. The server gives up its vote in `currentTerm`, because the lost disk may have voted in it. */
  private endDiskRecovery({ lastLogIndex, lastLogTerm }: LogEnd): void {
    this.votedFor ??= this.env.id
    this.persistState()
    this.lostLog = { lastLogIndex, lastLogTerm }
    this.writeRecovery(this.lostLog)
    this.recovering = undefined
    this.env.cancelTimer('recovery')
    this.env.log('takes part again')
  }

  /**
   * The log position to report. A server that cannot become a candidate reports only committed entries: if no candidate
   * had its other entries, the recovering server could never vote.
   */
  private get reportedEnd(): LogEnd {
    if (this.isVoter() || this.mayBeNeeded()) return this.ownLogEnd
    return { lastLogIndex: this.commitIndex, lastLogTerm: this.log.termAt(this.commitIndex) }
  }

  private get knownVoters(): readonly NodeId[] {
    return (this.members ?? this.env.nodes('server')).filter((id) => this.isVoter(id))
  }

  private get ownLogEnd(): LogEnd {
    return { lastLogIndex: this.log.lastIndex, lastLogTerm: this.log.lastTerm }
  }

  /**
   * Ignores other Raft messages during recovery. Without the latest term, an acknowledgement could give a deposed leader
   * a majority.
   */
  protected override ignores(message: RaftMessage): boolean {
    if (this.recovering === undefined) return super.ignores(message)
    return 'term' in message && message.type !== 'recovery' && message.type !== 'recoveryReply'
  }

  /** Votes only for a candidate that has everything that the lost disk may have had. */
  protected override upToDate(lastLogIndex: number, lastLogTerm: number): boolean {
    const lostLog = this.lostLog
    if (lostLog !== undefined && !isAtLeastAsUpToDate({ lastLogIndex, lastLogTerm }, lostLog)) return false
    return super.upToDate(lastLogIndex, lastLogTerm)
  }

  /** Whether this server may become a candidate. Its own log must have everything that the lost disk may have had. */
  private get mayStandAfterRecovery(): boolean {
    return (
      this.recovering === undefined &&
      (this.lostLog === undefined || isAtLeastAsUpToDate(this.ownLogEnd, this.lostLog))
    )
  }

  protected override startElection(): void {
    if (this.mayStandAfterRecovery) super.startElection()
    else this.forgetLeader()
  }

  /** A late TimeoutNow may be meant for the lost disk, whose log was complete. */
  protected override handleTimeoutNow(message: TimeoutNow): void {
    if (this.mayStandAfterRecovery) super.handleTimeoutNow(message)
  }
}
