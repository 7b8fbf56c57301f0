import type { NodeId } from 'seedbed'
import { remainingPeers } from 'seedbed/protocols/replicated-log'
import type { RaftMessage, Recovery, RecoveryReply, TimeoutNow } from '../messages.js'
import { RaftSessionExpiry } from './session-expiry.js'
import { aliasFields, unhidden } from '../../common/added-members.js'

/** The file of a server that has lost its disk. It has null until the others have answered, and then the end of their best log. */
const RECOVERY = 'recovery'

type LogEnd = Pick<RecoveryReply, 'lastLogIndex' | 'lastLogTerm'>

/** One round of asking the other servers. */
interface Question {
  readonly nonce: number
  readonly isLast: boolean
  readonly replies: Map<NodeId, RecoveryReply>
}

/** Returns whether a log is at least as up-to-date as another (§5.4.1). */
const reaches = (log: LogEnd, other: LogEnd): boolean =>
  (log.lastLogTerm - other.lastLogTerm || log.lastLogIndex - other.lastLogIndex) >= 0

/**
 * The return of a server that has lost its disk, like the recovery of Viewstamped Replication (Liskov & Cowling, 2012, §4.3). It
 * has forgotten its votes and the entries that it had confirmed, so it first asks all other voters. It cannot have voted in a
 * term above theirs, or have confirmed a log that is more up-to-date than their best one. It then behaves as if it had done both.
 */
export abstract class RaftRecovery extends RaftSessionExpiry {
  /** The fields of version 1.1; see `aliasFields`. Unlike a field, a signature lets a subclass declare the name in any way. */
  [alias: `${'recovering' | 'lostLog' | 'replacedEntries' | 'largeSent'}${string}`]: any

  static {
    aliasFields(this.prototype, {
      recovering: 'isLast',
      lostLog: 'lastLogTerm',
      replacedEntries: 'prevLogTerm',
      largeSent: 'place',
    })
  }

  /** Volatile: the question of this server and the latest answers, until it has all. */
  declare private $recovering: Question | undefined
  /** Persistent: the end of the most up-to-date log that this server may have had. */
  declare private $lostLog: LogEnd | undefined

  /** Tells this server, after its start, that its disk replaces a lost one. `seedbed/real` calls it for the option `admit`. */
  admitted(): void {
    this.$writeRecovery(null)
    this.$beginRecovery()
  }

  private $writeRecovery(lostLog: LogEnd | null): void {
    this.env.disk.replace(RECOVERY, [lostLog])
    this.env.disk.flush()
  }

  protected override restore(): void {
    super.restore()
    const [lostLog] = this.env.disk.read<LogEnd | null>(RECOVERY)
    if (lostLog === null) this.$beginRecovery()
    else if (lostLog?.lastLogTerm !== undefined) this.$lostLog = lostLog
  }

  private $beginRecovery(): void {
    this.env.log('takes no part until all other voters have answered, because it has lost its disk')
    this.$beginQuestion(false)
  }

  private $beginQuestion(isLast: boolean): void {
    this.$recovering = { nonce: this.env.random('recovery').int(0, 2 ** 30), isLast, replies: new Map() }
    unhidden(this, 'askForRecovery').askForRecovery()
  }

  /** Asks also those that have answered: one of them may have become the leader that knows the voters. */
  protected askForRecovery(): void {
    // A subclass may have a timer, a message or a file with the name `recovery`.
    if (this.$recovering === undefined) return
    const { nonce } = this.$recovering
    for (const peer of this.env.peers)
      this.env.send(peer, { type: 'recovery', term: this.currentTerm, nonce })
    this.env.setTimer('recovery', this.settings.heartbeat)
    this.$continueRecovery()
  }

  /** Forgets the entries that the lost disk had confirmed, and answers. The asker will wait for the reported log, so it must be durable. */
  protected handleRecovery({ nonce }: Recovery, from: NodeId): void {
    if (nonce === undefined) return
    const leads = this.role === 'leader'
    if (leads && this.peers.includes(from)) this.expectNothingOf(from)
    if (this.durableIndex < this.log.lastIndex) this.diskWritten()
    this.env.send(from, {
      type: 'recoveryReply',
      term: this.currentTerm,
      nonce,
      ...this.$reportedEnd,
      voters: this.$knownVoters,
      isSettled:
        leads && this.isVoter() && this.knowsCommitIndex() && this.configurationIndex <= this.commitIndex,
    })
  }

  protected handleRecoveryReply(reply: RecoveryReply, from: NodeId): void {
    if (this.$recovering === undefined || reply.nonce !== this.$recovering.nonce) return
    this.$recovering.replies.set(from, reply)
    this.$continueRecovery()
  }

  /**
   * Asks twice. Until the leader has answered, it may commit an entry with a confirmation of the lost disk, and with that of a
   * follower which has answered before. The leader itself may lose this entry, if it writes in parallel.
   */
  private $continueRecovery(): void {
    const { replies, isLast } = this.$recovering!
    const answers = [...replies.values()]
    const own = { ...this.$logEnd, voters: this.$knownVoters }
    const best = answers.reduce((best, reply) => (reaches(reply, best) ? reply : best), own)
    // Only a leader knows the latest voters. In any other log, even the best one so far, they may be outdated.
    const leader = answers.find(({ isSettled, term }) => isSettled && term === this.currentTerm)
    const needed = leader?.voters ?? [...remainingPeers(this.env), ...best.voters]
    if (!needed.every((id) => id === this.env.id || replies.has(id))) return
    if (isLast) this.$endRecovery(best)
    else this.$beginQuestion(true)
  }

  /** Takes part again. The answers have raised `currentTerm`, in which the lost disk may have voted. */
  private $endRecovery({ lastLogIndex, lastLogTerm }: LogEnd): void {
    this.votedFor ??= this.env.id
    this.persistState()
    this.$lostLog = { lastLogIndex, lastLogTerm }
    this.$writeRecovery(this.$lostLog)
    this.$recovering = undefined
    this.env.cancelTimer('recovery')
    this.env.log('takes part again')
  }

  /** A server that never stands reports only committed entries. No candidate may have its others, so the asker could vote for none. */
  private get $reportedEnd(): LogEnd {
    if (this.isVoter() || this.mayBeNeeded()) return this.$logEnd
    return { lastLogIndex: this.commitIndex, lastLogTerm: this.log.termAt(this.commitIndex) }
  }

  private get $knownVoters(): readonly NodeId[] {
    return (this.members ?? this.env.nodes('server')).filter((id) => this.isVoter(id))
  }

  private get $logEnd(): LogEnd {
    return { lastLogIndex: this.log.lastIndex, lastLogTerm: this.log.lastTerm }
  }

  /** Until it knows the latest term, even a confirmation could give a deposed leader its majority. */
  protected override ignores(message: RaftMessage): boolean {
    if (this.$recovering === undefined) return super.ignores(message)
    return 'term' in message && message.type !== 'recovery' && message.type !== 'recoveryReply'
  }

  /** Votes only for a candidate that has everything that the lost disk may have had. */
  protected override upToDate(lastLogIndex: number, lastLogTerm: number): boolean {
    const lostLog = this.$lostLog
    if (lostLog !== undefined && !reaches({ lastLogIndex, lastLogTerm }, lostLog)) return false
    return super.upToDate(lastLogIndex, lastLogTerm)
  }

  /** The same rule holds for its vote for itself. */
  private get $mayStand(): boolean {
    return (
      this.$recovering === undefined && (this.$lostLog === undefined || reaches(this.$logEnd, this.$lostLog))
    )
  }

  protected override startElection(): void {
    if (this.$mayStand) super.startElection()
    else this.forgetLeader()
  }

  /** A late TimeoutNow may be meant for the lost disk, whose log was complete. */
  protected override handleTimeoutNow(message: TimeoutNow): void {
    if (this.$mayStand) super.handleTimeoutNow(message)
  }
}
