import type { NodeId } from 'seedbed'
import { isRestorable } from '../replicated-log/restorable.js'
import { remainingPeers } from '../replicated-log/commands.js'
import { isMembershipChange, type MembershipChange } from './configurations.js'
import { LargeState } from './large-state.js'
import type { MultiPaxosMessage, Offer, Recovery, RecoveryReply } from './messages.js'
import type { Vote } from './storage.js'

/** The file that marks a recovery from a lost disk. It is empty otherwise. */
const RECOVERY_FILE = 'recovery'

/** One round of recovery requests, with its responses. */
interface RecoveryRound {
  readonly nonce: number
  /** The servers that have responded in earlier rounds, and have therefore discarded the votes of the lost disk. */
  readonly informed: ReadonlySet<NodeId>
  readonly answered: Set<NodeId>
  /** For each slot, the reported vote with the highest ballot. */
  readonly votes: Map<number, Vote>
}

/** Returns the servers that a vote would make acceptors. */
function listAddedAcceptors({ value }: Vote): readonly NodeId[] {
  if (value === null || !isMembershipChange(value.input)) return []
  const { add } = value.input as unknown as MembershipChange
  return Array.isArray(add) ? (add as NodeId[]) : []
}

/**
 * Recovery from a lost disk. The server has forgotten its promises and votes, so it is only a learner until all other
 * acceptors have reported theirs. It cannot have promised a higher ballot than they have, because a proposer promises
 * first. Every value that was chosen with its vote also has one of theirs. Recovery takes at least two rounds: the
 * reported votes are complete only after the first round has stopped leaders from counting lost votes.
 */
export abstract class RecoveringServer extends LargeState {
  /** Volatile: the current round, while this server recovers. */
  declare private recoveryRound: RecoveryRound | undefined

  /** Tells this server, after its start, that its disk replaces a lost one. `seedbed/real` calls it for the option `admit`. */
  admitted(): void {
    this.env.disk.replace(RECOVERY_FILE, [true])
    this.env.disk.flush()
    this.beginDiskRecovery()
  }

  protected override restore(): void {
    super.restore()
    if (this.env.disk.read(RECOVERY_FILE)[0] === true) this.beginDiskRecovery()
  }

  private beginDiskRecovery(): void {
    this.env.log('takes no part until all other acceptors have answered, because it has lost its disk')
    this.beginRecoveryRound([])
  }

  private beginRecoveryRound(informed: readonly NodeId[]): void {
    const nonce = this.env.random('recovery').int(0, 2 ** 30)
    this.recoveryRound = { nonce, informed: new Set(informed), answered: new Set(), votes: new Map() }
    this.askForRecovery()
  }

  protected askForRecovery(): void {
    if (this.recoveryRound === undefined) return
    const { nonce, informed, answered } = this.recoveryRound
    // The first round needs no votes.
    const from = informed.size === 0 ? Number.MAX_SAFE_INTEGER : this.lastApplied + 1
    for (const peer of this.env.peers)
      if (!answered.has(peer)) this.env.send(peer, { type: 'recovery', nonce, from })
    this.env.setTimer('recovery', this.settings.heartbeat)
    this.endRecoveryRound()
  }

  /** Returns whether a message needs the promises and votes that this server has lost. */
  protected abstainsFrom({ type }: MultiPaxosMessage): boolean {
    return (
      this.recoveryRound !== undefined && (type === 'prepare' || type === 'accept' || type === 'recovery')
    )
  }

  protected override mayLead(): boolean {
    return this.recoveryRound === undefined && super.mayLead()
  }

  /** Discards the sender's votes for pending proposals, and reports this acceptor's state. */
  protected handleRecovery({ nonce, from }: Recovery, server: NodeId): void {
    for (const { acceptors } of this.proposals.values())
      if (acceptors.includes(server)) acceptors.splice(acceptors.indexOf(server), 1)
    this.sendBulk(server, {
      ...this.promiseFor(this.promised, from),
      type: 'recoveryReply',
      nonce,
    })
  }

  protected override needs(offer: Offer, sender: NodeId): boolean {
    const { head } = offer
    if (head.type !== 'recoveryReply') return super.needs(offer, sender)
    return head.nonce === this.recoveryRound?.nonce && !this.recoveryRound.answered.has(sender)
  }

  protected handleRecoveryReply({ nonce, ballot, votes, snapshot }: RecoveryReply, sender: NodeId): void {
    const round = this.recoveryRound
    if (nonce !== round?.nonce) return
    this.observe(ballot)
    if (snapshot !== undefined) this.install(snapshot)
    for (const vote of votes) this.preferHighest(round.votes, vote)
    round.answered.add(sender)
    this.endRecoveryRound()
  }

  private endRecoveryRound(): void {
    const { informed, answered, votes } = this.recoveryRound!
    const open = [...votes.values()].filter(({ slot }) => slot > this.lastApplied)
    const witnesses = this.recoveryWitnesses(open).filter((id) => id !== this.env.id)
    if (!witnesses.every((id) => answered.has(id))) return
    if (witnesses.every((id) => informed.has(id))) this.rejoinAsAcceptor(open)
    else this.beginRecoveryRound([...informed, ...answered])
  }

  /**
   * Returns the servers that must respond: the possible acceptors and leaders of the slots that this server has not
   * learned. All servers are required if this one was a quorum by itself. They are also required for α slots after a
   * membership change, while a removed leader can still propose.
   */
  private recoveryWitnesses(open: readonly Vote[]): readonly NodeId[] {
    const next = this.lastApplied + 1
    const configurations = this.configurations.after(next)
    const choseAlone = configurations.some(
      (all) => all.includes(this.env.id) && this.quorums(all).phase2 === 1,
    )
    const changedAt = this.configurations.beginningOf(next)
    const needsAll = choseAlone || (changedAt > 0 && next < changedAt + this.settings.window)
    return [
      ...configurations.flat(),
      ...open.flatMap(listAddedAcceptors),
      ...(needsAll ? remainingPeers(this.env) : []),
    ]
  }

  /** Adopts the reported votes. A snapshot replaces the lost votes in the slots that this server has learned. */
  private rejoinAsAcceptor(open: readonly Vote[]): void {
    if (this.lastApplied > this.snapshotSlot) {
      if (!isRestorable(this.env, this.stateMachine, this.settings, Infinity))
        throw new TypeError('a server that has lost its disk needs a snapshot that can be restored')
      this.saveApplied()
    }
    const best = new Map<number, Vote>()
    for (const vote of [...this.votes.from(0), ...open]) this.preferHighest(best, vote)
    this.vote([...best.values()].filter((vote) => vote !== this.votes.voteIn(vote.slot)))
    this.env.disk.replace(RECOVERY_FILE, [])
    this.env.disk.flush()
    this.recoveryRound = undefined
    this.env.cancelTimer('recovery')
    this.env.log('takes part again')
  }
}
