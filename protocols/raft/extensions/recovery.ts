import type { NodeId } from 'seedbed'
import type { RaftMessage, Recovery, RecoveryReply } from '../messages.js'
import { RaftSessionExpiry } from './session-expiry.js'

/** The file of a server that has lost its disk. It has null until the others have answered, and then the end of their best log. */
const RECOVERY = 'recovery'

type LogEnd = Pick<RecoveryReply, 'lastLogIndex' | 'lastLogTerm'>

/** Returns whether a log is at least as up-to-date as another (§5.4.1). */
const reaches = (log: LogEnd, other: LogEnd): boolean =>
  (log.lastLogTerm - other.lastLogTerm || log.lastLogIndex - other.lastLogIndex) >= 0

/**
 * The return of a server that has lost its disk, like the recovery of Viewstamped Replication (Liskov & Cowling, 2012, §4.3). It
 * has forgotten its votes and the entries that it had confirmed, so it first asks all other voters. It cannot have voted in a
 * term above theirs, or have confirmed a log that is more up-to-date than their best one. It then behaves as if it had done both.
 */
export abstract class RaftRecovery extends RaftSessionExpiry {
  /** Volatile: the question of this server and the answers so far, until it has all. */
  declare protected recovering:
    | { readonly nonce: number; readonly replies: Map<NodeId, RecoveryReply> }
    | undefined
  /** Persistent: the end of the most up-to-date log that this server may have had. */
  declare protected lostLog: LogEnd | undefined

  /** Tells this server, after its start, that its disk replaces a lost one. `seedbed/real` calls it for the option `admit`. */
  admitted(): void {
    this.writeRecovery(null)
    this.beginRecovery()
  }

  private writeRecovery(lostLog: LogEnd | null): void {
    this.env.disk.replace(RECOVERY, [lostLog])
    this.env.disk.flush()
  }

  protected override restore(): void {
    super.restore()
    const [lostLog] = this.env.disk.read<LogEnd | null>(RECOVERY)
    if (lostLog === null) this.beginRecovery()
    else if (lostLog !== undefined) this.lostLog = lostLog
  }

  private beginRecovery(): void {
    this.recovering = { nonce: this.env.random('recovery').int(0, 2 ** 30), replies: new Map() }
    this.env.log('takes no part until all other voters have answered, because it has lost its disk')
    this.askForRecovery()
  }

  protected askForRecovery(): void {
    const { nonce, replies } = this.recovering!
    for (const peer of this.env.peers)
      if (!replies.has(peer)) this.env.send(peer, { type: 'recovery', term: this.currentTerm, nonce })
    this.env.setTimer('recovery', this.settings.heartbeat)
    this.endRecovery()
  }

  /** Forgets the vote and the entries that the lost disk had confirmed, and answers. */
  protected handleRecovery({ nonce }: Recovery, from: NodeId): void {
    this.votes = this.votes.filter((id) => id !== from)
    if (this.role === 'leader' && this.peers.includes(from)) this.expectNothingOf(from)
    const voters = (this.members ?? this.env.nodes('server')).filter((id) => this.isVoter(id))
    this.env.send(from, { type: 'recoveryReply', term: this.currentTerm, nonce, ...this.logEnd, voters })
  }

  protected handleRecoveryReply(reply: RecoveryReply, from: NodeId): void {
    if (reply.nonce !== this.recovering?.nonce) return
    this.recovering.replies.set(from, reply)
    this.endRecovery()
  }

  /** Takes part again once the voters of the most up-to-date log have answered. Their replies have raised `currentTerm`. */
  private endRecovery(): void {
    const { replies } = this.recovering!
    const own = { ...this.logEnd, voters: this.members ?? this.env.peers }
    const best = [...replies.values()].reduce((best, reply) => (reaches(reply, best) ? reply : best), own)
    if (!best.voters.every((id) => id === this.env.id || replies.has(id))) return
    this.votedFor ??= this.env.id
    this.persistState()
    this.lostLog = { lastLogIndex: best.lastLogIndex, lastLogTerm: best.lastLogTerm }
    this.writeRecovery(this.lostLog)
    this.recovering = undefined
    this.env.cancelTimer('recovery')
    this.env.log('takes part again')
  }

  private get logEnd(): LogEnd {
    return { lastLogIndex: this.log.lastIndex, lastLogTerm: this.log.lastTerm }
  }

  /** Until it knows the latest term, even a confirmation could give a deposed leader its majority. */
  protected override ignores(message: RaftMessage): boolean {
    if (this.recovering === undefined) return super.ignores(message)
    return 'term' in message && message.type !== 'recovery' && message.type !== 'recoveryReply'
  }

  /** Votes only for a candidate that has everything that the lost disk may have had. */
  protected override upToDate(lastLogIndex: number, lastLogTerm: number): boolean {
    const { lostLog } = this
    if (lostLog !== undefined && !reaches({ lastLogIndex, lastLogTerm }, lostLog)) return false
    return super.upToDate(lastLogIndex, lastLogTerm)
  }

  /** The same rule holds for its vote for itself. */
  protected override startElection(): void {
    if (this.recovering === undefined && (this.lostLog === undefined || reaches(this.logEnd, this.lostLog)))
      super.startElection()
    else this.forgetLeader()
  }
}
