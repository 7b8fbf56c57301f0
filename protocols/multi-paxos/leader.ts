import type { NodeId } from 'seedbed'
import { type Ballot, compareBallots } from 'seedbed/protocols/paxos'
import { LOWEST } from '../paxos/messages.js'
import type { Accepted, MultiPaxosMessage, PromiseMessage, Refused } from './messages.js'
import { type Quorums, quorumsOf } from './options.js'
import { Replica } from './replica.js'
import type { Snapshot, Value, Vote } from './storage.js'
import { type MembershipChange, getLoggedWindow } from './configurations.js'
import { withInputErrors } from '../common/ready-factory.js'

/** The role of a server as proposer: none, phase 1 in its own ballot, or phase 2 as the leader. @internal */
export type Role = 'follower' | 'preparing' | 'leader'

/** Phase 1, once for all slots: a server becomes the distinguished proposer, which the paper calls the leader (§3). */
abstract class Proposer extends Replica {
  role: Role = 'follower'
  /** This server's own ballot, the current or the last one. */
  ballot: Ballot = LOWEST
  /** The highest round that a rejection has reported. */
  protected heardRound = 0
  /** The acceptors that have promised in the current ballot, with their votes. */
  protected readonly promises = new Map<NodeId, readonly Vote[]>()

  /** Returns how many of these acceptors are a quorum in each phase. */
  protected quorums(acceptors: readonly NodeId[]): Quorums {
    return withInputErrors('multiPaxos', () => quorumsOf(acceptors.length, this.settings.quorums))
  }

  /** Waits for a leader for a random time, so that proposers do not overtake each other forever (§2.4). */
  protected resetElectionTimer(): void {
    const [min, max] = this.settings.electionTimeout
    this.env.setTimer('election', this.env.random('election').between(min, max))
  }

  protected override hearLeader(leader: NodeId): void {
    this.leaderId = leader
    this.resetElectionTimer()
  }

  /** Promises a ballot, and resets the election timer so that its proposer can finish. */
  protected override promise(ballot: Ballot): void {
    super.promise(ballot)
    this.resetElectionTimer()
  }

  /**
   * Begins a ballot if this server is an acceptor, or will be one. Otherwise, it asks whether it has become an
   * acceptor.
   */
  protected startElection(): void {
    if (this.mayLead()) return this.prepare()
    this.resetElectionTimer()
    for (const peer of this.env.peers) this.askForChosen(peer)
  }

  protected mayLead(): boolean {
    const { id } = this.env
    return this.configurations.after(this.lastApplied + 1).some((acceptors) => acceptors.includes(id))
  }

  /** Phase 1a: begins a ballot that is higher than all known ones. */
  protected prepare(): void {
    this.standDown()
    this.ballot = this.nextBallot()
    this.role = 'preparing'
    this.env.note('prepares', { ballot: this.ballot })
    this.promises.clear()
    this.promise(this.ballot)
    this.sendPrepare()
    this.addPromise(this.env.id, this.votes.from(this.lastApplied + 1))
  }

  /**
   * Returns a new ballot, which no other server uses. This server does not use it again, because its own promise is on
   * disk.
   */
  protected nextBallot(): Ballot {
    const { promised, ballot, heardRound } = this
    return { round: Math.max(promised.round, ballot.round, heardRound) + 1, node: this.env.id }
  }

  /** Asks all acceptors that have not promised yet, and repeats this until a quorum has, or another ballot begins. */
  protected sendPrepare(): void {
    const from = this.lastApplied + 1
    const asked = this.configurations.after(from).filter((acceptors) => !this.havePromised(acceptors))
    if (asked.length === 0) return
    for (const peer of this.env.peers)
      if (!this.promises.has(peer) && asked.some((acceptors) => acceptors.includes(peer)))
        this.env.send(peer, { type: 'prepare', ballot: this.ballot, from })
    this.env.setTimer('prepare', this.settings.heartbeat)
  }

  protected handlePromise(promise: PromiseMessage, acceptor: NodeId): void {
    if (!this.isAwaited(promise)) return
    if (promise.snapshot !== undefined) this.install(promise.snapshot)
    this.addPromise(acceptor, promise.votes)
  }

  /** Returns whether a promise belongs to the current ballot. */
  protected isAwaited({ ballot }: PromiseMessage): boolean {
    return this.role !== 'follower' && compareBallots(ballot, this.ballot) === 0
  }

  /**
   * Counts a promise. When a quorum has promised for the next slot, phase 2 begins. If the acceptors change, later
   * slots need further promises.
   */
  protected addPromise(acceptor: NodeId, votes: readonly Vote[]): void {
    this.promises.set(acceptor, votes)
    if (this.role === 'leader') this.learnOfVotes()
    else if (this.havePromised(this.configurations.of(this.lastApplied + 1))) this.lead()
  }

  /** Returns whether a quorum of these acceptors has promised. */
  havePromised(acceptors: readonly NodeId[]): boolean {
    let promised = 0
    for (const acceptor of acceptors) if (this.promises.has(acceptor)) promised++
    return promised >= this.quorums(acceptors).phase1
  }

  /** Returns the vote with the highest ballot for each slot in the promises (§2.2, P2c). */
  protected adopted(): Map<number, Vote> {
    const adopted = new Map<number, Vote>()
    for (const votes of this.promises.values()) for (const vote of votes) this.preferHighest(adopted, vote)
    return adopted
  }

  protected preferHighest(adopted: Map<number, Vote>, vote: Vote): void {
    const other = adopted.get(vote.slot)
    if (other === undefined || compareBallots(vote.ballot, other.ballot) > 0) adopted.set(vote.slot, vote)
  }

  protected abstract lead(): void
  /** Handles a promise that arrives after this server has become the leader. */
  protected abstract learnOfVotes(): void

  /** Handles a rejection: the acceptor has promised a higher ballot, so the current one fails. */
  protected handleRefused({ ballot, promised }: Refused): void {
    this.heardRound = Math.max(this.heardRound, promised.round)
    if (compareBallots(ballot, this.ballot) === 0) this.overtaken()
  }

  protected override overtaken(): void {
    if (this.role === 'follower') return
    this.env.note('overtaken', { ballot: this.ballot, by: this.promised })
    this.standDown()
  }

  /** Cancels everything that only a proposer does. */
  protected standDown(): void {
    this.role = 'follower'
    this.leaderId = null
    this.env.cancelTimer('prepare')
    this.resetElectionTimer()
  }
}

/** A value that the leader has proposed in a slot, and the acceptors that have accepted it. */
export interface Proposal {
  readonly value: Value
  readonly acceptors: NodeId[]
  /** The number of heartbeat intervals since the proposal. It is set only for large values. */
  age?: number
}

/** Phase 2, slot by slot, in the leader's one ballot (§3). */
export abstract class Leader extends Proposer {
  /** The proposals that are not known to be chosen. */
  readonly proposals = new Map<number, Proposal>()
  /** The first slot without a proposal. */
  nextSlot = 1
  /** Proposals of earlier leaders: for each slot, the vote that this leader must propose again. */
  protected inherited = new Map<number, Vote>()
  /** The last slot in which another leader is known to have proposed a value. */
  protected lastBegun = 0
  /** The values that wait because the window is full. */
  protected waiting: Value[] = []

  protected override lead(): void {
    this.role = 'leader'
    this.leaderId = this.env.id
    this.env.cancelTimer('prepare')
    this.env.cancelTimer('election')
    this.env.note('leader-elected', { ballot: this.ballot })
    this.nextSlot = this.lastApplied + 1
    this.sendPrepare()
    this.learnOfVotes()
    if (this.role === 'leader') this.announce()
  }

  protected override learnOfVotes(): void {
    this.inherited = this.adopted()
    this.lastBegun = [...this.inherited.keys(), ...this.learned.keys()].reduce((a, b) => Math.max(a, b), 0)
    this.proposeNext()
  }

  protected propose(value: Value): void {
    this.waiting.push(value)
    this.proposeNext()
    if (this.waiting.length > 0) this.env.note('window-full', { slot: this.nextSlot })
  }

  /**
   * Proposes values slot by slot: first those that earlier leaders have proposed, then new ones. The slot must not be
   * too far ahead of the chosen ones, and a quorum of its acceptors must have promised.
   */
  protected proposeNext(): void {
    if (this.role !== 'leader') return
    const values: [number, Value][] = []
    this.nextSlot = Math.max(this.nextSlot, this.lastApplied + 1)
    for (; this.mayProposeIn(this.nextSlot); this.nextSlot++) {
      if (this.learned.has(this.nextSlot)) continue
      if (this.nextSlot <= this.lastBegun) values.push([this.nextSlot, this.finish(this.nextSlot)])
      else if (this.waiting.length > 0) values.push([this.nextSlot, this.waiting.shift()!])
      else break
    }
    this.proposeIn(values)
  }

  protected mayProposeIn(slot: number): boolean {
    if (slot > this.lastApplied + this.settings.window || this.followsUnappliedChange(slot)) return false
    return this.havePromised(this.configurations.of(slot))
  }

  /** Returns whether a change of an earlier leader, which had a smaller window, may give this slot other acceptors. */
  private followsUnappliedChange(slot: number): boolean {
    for (let at = this.lastApplied + 1; at < slot && at <= this.lastBegun; at++) {
      const window = getLoggedWindow(this.learned.get(at) ?? this.inherited.get(at)?.value)
      if (window && at + window <= slot) return true
    }
    return false
  }

  /** Returns the value for a slot of earlier leaders: the one that may have been chosen, or a no-op in a gap. */
  protected finish(slot: number): Value {
    const vote = this.inherited.get(slot)
    this.env.note(vote === undefined ? 'gap-filled' : 'value-adopted', { slot, ballot: this.ballot })
    return vote?.value ?? null
  }

  /** Phase 2a. If the leader is an acceptor, it votes first. */
  protected proposeIn(values: readonly (readonly [slot: number, value: Value])[]): void {
    const { ballot } = this
    const own = values.filter(([slot]) => this.configurations.of(slot).includes(this.env.id))
    if (own.length > 0) this.vote(own.map(([slot, value]) => ({ slot, ballot, value })))
    for (const [slot, value] of values) {
      this.proposals.set(slot, { value, acceptors: [] })
      this.sendAccept(slot)
    }
    for (const [slot] of own) this.handleAccepted({ type: 'accepted', ballot, slot }, this.env.id)
  }

  /**
   * Sends a proposal to the acceptors that have not accepted it yet. Acceptors that are missing from this server's peer
   * list are skipped.
   */
  protected sendAccept(slot: number): void {
    const { value, acceptors } = this.proposals.get(slot)!
    for (const peer of this.configurations.of(slot))
      if (this.env.peers.includes(peer) && !acceptors.includes(peer))
        this.sendPaced(peer, `accept ${this.ballot.round} ${slot}`, {
          type: 'accept',
          ballot: this.ballot,
          slot,
          value,
        })
  }

  /** Sends a message, unless a slow server may still get an earlier copy. @param key - the same for all copies */
  protected abstract sendPaced(to: NodeId, key: string, message: MultiPaxosMessage): void

  /** Counts a vote. When a quorum has voted for a value, it is chosen. */
  protected handleAccepted({ ballot, slot }: Accepted, acceptor: NodeId): void {
    if (!this.leads(ballot)) return
    const proposal = this.proposals.get(slot)
    if (proposal === undefined) return
    this.addAcceptor(proposal, acceptor)
    if (proposal.acceptors.length < this.quorums(this.configurations.of(slot)).phase2) return
    this.env.note('chosen', { slot, acceptors: proposal.acceptors.length })
    this.proposals.delete(slot)
    this.learn(slot, proposal.value)
    this.proposeNext()
  }

  /** Returns whether this server leads in that ballot. Votes of other ballots do not count. */
  protected leads(ballot: Ballot): boolean {
    return this.role === 'leader' && compareBallots(ballot, this.ballot) === 0
  }

  /** Counts an acceptor, only once even if its message arrives repeatedly. */
  protected addAcceptor({ acceptors }: Proposal, acceptor: NodeId): void {
    if (!acceptors.includes(acceptor)) acceptors.push(acceptor)
  }

  /** Sends a heartbeat with the last chosen slot. */
  protected announce(): void {
    for (const peer of this.env.peers)
      this.env.send(peer, { type: 'heartbeat', ballot: this.ballot, chosenUpTo: this.lastApplied })
    this.env.setTimer('heartbeat', this.settings.heartbeat)
  }

  /** Sends heartbeats periodically, and repeats proposals that are not chosen yet. */
  protected heartbeat(): void {
    this.proposeNext()
    if (this.role !== 'leader') return
    for (const slot of this.proposals.keys()) this.sendAccept(slot)
    this.announce()
  }

  /** Changes the acceptors: asks new ones for promises, and proposes no-ops up to the slot from which they count. */
  protected override changeMembership(change: MembershipChange): boolean {
    const changed = super.changeMembership(change)
    if (changed && this.role === 'leader') {
      this.sendPrepare()
      const window = getLoggedWindow(this.learned.get(this.lastApplied)) ?? this.settings.window
      for (let slot = 0; slot < window; slot++) this.waiting.push(null)
    }
    return changed
  }

  /**
   * Adopts a snapshot. It may contain acceptors that this leader has not asked yet, and a quorum of them must promise
   * before the leader proposes.
   */
  protected override adopt(snapshot: Snapshot): void {
    super.adopt(snapshot)
    if (this.role === 'leader') this.sendPrepare()
  }

  /**
   * Applies learned values, and removes their proposals. A leader that is no longer an acceptor and will not be one
   * steps down.
   */
  protected override applyLearned(): void {
    super.applyLearned()
    for (const slot of this.proposals.keys()) if (slot <= this.lastApplied) this.proposals.delete(slot)
    if (this.role === 'leader' && !this.mayLead()) this.retire()
  }

  protected retire(): void {
    this.env.note('leader-removed', { slot: this.lastApplied })
    this.announce()
    this.standDown()
  }

  protected override standDown(): void {
    super.standDown()
    this.env.cancelTimer('heartbeat')
    this.proposals.clear()
    this.inherited.clear()
    this.waiting = []
  }
}
