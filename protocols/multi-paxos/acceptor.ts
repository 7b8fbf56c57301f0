import type { Env, NodeId } from 'seedbed'
import { type Ballot, compareBallots } from 'seedbed/protocols/paxos'
import { LOWEST } from '../paxos/messages.js'
import type {
  Accept,
  Bulk,
  CatchUp,
  Chosen,
  Heartbeat,
  MultiPaxosMessage,
  Prepare,
  PromiseMessage,
} from './messages.js'
import type { MultiPaxosSettings } from './options.js'
import { AcceptorStorage, type Snapshot, type Value, type Vote, VoteLog } from './storage.js'

/** The acceptor of all slots ("Paxos Made Simple", §2.2 and §3): one promise for all of them, and a vote in each. */
abstract class Acceptor {
  /** Persistent: the highest promised ballot. The acceptor ignores lower ones. */
  promised: Ballot = LOWEST
  /** Persistent: its votes. */
  readonly votes = new VoteLog()
  /** Persistent: the snapshot that replaces the votes up to its slot. */
  snapshot: Snapshot | null = null
  /** The leader, as far as this server knows. */
  leaderId: NodeId | null = null
  protected readonly storage: AcceptorStorage

  constructor(
    protected readonly env: Env<MultiPaxosMessage>,
    protected readonly settings: MultiPaxosSettings,
  ) {
    this.storage = new AcceptorStorage(env.disk)
  }

  /** The last slot that its snapshot covers; 0 without one. */
  get snapshotSlot(): number {
    return this.snapshot?.slot ?? 0
  }

  /**
   * Restores the persistent state after a restart. A vote is also a promise, and a crash may have saved only the vote.
   */
  protected restore(): void {
    this.promised = this.storage.readPromise()
    this.snapshot = this.storage.readSnapshot()
    for (const vote of this.storage.readVotes()) {
      if (compareBallots(vote.ballot, this.promised) > 0) this.promised = vote.ballot
      if (vote.slot > this.snapshotSlot) this.votes.add(vote)
    }
  }

  /** Phase 1b. An equal ballot gets the same response again, because the first one may have been lost. */
  protected handlePrepare({ ballot, from }: Prepare, proposer: NodeId): void {
    if (compareBallots(ballot, this.promised) < 0) return this.refuse(ballot, proposer)
    if (compareBallots(ballot, this.promised) === 0) this.env.note('promised-again', { ballot })
    this.observe(ballot)
    this.sendBulk(proposer, this.promiseFor(ballot, from))
  }

  /** Returns a promise with the votes from a slot on, and with the snapshot if it has replaced some of them. */
  protected promiseFor(ballot: Ballot, from: number): PromiseMessage {
    const promise = { type: 'promise', ballot, votes: this.votes.from(from) } as const
    return from <= this.snapshotSlot ? { ...promise, snapshot: this.snapshot! } : promise
  }

  /** Promises a ballot that is higher than all before. A proposer with a lower ballot gives up. */
  protected observe(ballot: Ballot): void {
    if (compareBallots(ballot, this.promised) <= 0) return
    this.promise(ballot)
    this.overtaken()
  }

  /** Writes the promise to disk before it is sent. */
  protected promise(ballot: Ballot): void {
    this.promised = ballot
    this.leaderId = null
    this.persistPromise()
  }

  protected persistPromise(): void {
    this.storage.writePromise(this.promised)
    this.storage.flush()
  }

  /** Phase 2b: votes for a proposal unless a higher ballot was promised. */
  protected handleAccept({ slot, ballot, value }: Accept, proposer: NodeId): void {
    if (!this.mayAccept(ballot)) return this.refuse(ballot, proposer)
    this.observeAccept(ballot)
    this.hearLeader(proposer)
    if (slot <= this.snapshotSlot) return this.sendChosen(proposer, slot)
    if (!this.votedUnder(ballot, slot)) this.vote([{ slot, ballot, value }])
    this.env.send(proposer, { type: 'accepted', ballot, slot })
  }

  /** Returns whether it has not promised a higher ballot. */
  protected mayAccept(ballot: Ballot): boolean {
    return compareBallots(ballot, this.promised) >= 0
  }

  /** Records the promise that a vote implies: lower ballots are ignored from now on. */
  protected observeAccept(ballot: Ballot): void {
    this.observe(ballot)
  }

  protected votedUnder(ballot: Ballot, slot: number): boolean {
    const vote = this.votes.voteIn(slot)
    return vote !== undefined && compareBallots(vote.ballot, ballot) === 0
  }

  /** Writes votes to disk before they are sent. */
  protected vote(votes: readonly Vote[]): void {
    for (const vote of votes) this.votes.add(Object.freeze(vote))
    this.persistVotes(votes)
  }

  protected persistVotes(votes: readonly Vote[]): void {
    for (const vote of votes) this.storage.appendVote(vote)
    this.storage.flush()
  }

  protected refuse(ballot: Ballot, proposer: NodeId): void {
    this.env.send(proposer, { type: 'refused', ballot, promised: this.promised })
  }

  /** Sends a message of any size. */
  protected abstract sendBulk(to: NodeId, message: Bulk): void
  /** Handles the start of a higher ballot by another proposer. */
  protected abstract overtaken(): void
  /** Handles a message of the leader. */
  protected abstract hearLeader(leader: NodeId): void
  /** Sends the values that were chosen from this slot on. */
  protected abstract sendChosen(to: NodeId, from: number): void
}

/**
 * The learner finds out which values are chosen (§2.3). It learns them from the leader, which counts the votes. It
 * applies all slots up to the first gap.
 *
 * All values that a server knows to be chosen were chosen under ballots up to its promised one. Therefore, a server
 * that sends chosen values also sends its promised ballot.
 */
export abstract class Learner extends Acceptor {
  /** The values that are known to be chosen, in slots after the snapshot. */
  readonly learned = new Map<number, Value>()
  /** The last applied slot. All earlier slots are applied, too. */
  lastApplied = 0

  /** Records the chosen value of a slot. */
  protected learn(slot: number, value: Value): void {
    if (slot <= this.lastApplied || this.learned.has(slot)) return
    this.learned.set(slot, value)
    this.applyLearned()
  }

  /** Applies commands in the order of slots, up to the first gap. */
  protected applyLearned(): void {
    while (this.learned.has(this.lastApplied + 1)) {
      this.lastApplied++
      this.applyValue(this.learned.get(this.lastApplied)!)
    }
  }

  protected abstract applyValue(value: Value): void

  /**
   * Learns values from a heartbeat: if the leader knows that a slot is chosen, the value is this server's vote under
   * the leader's ballot.
   */
  protected handleHeartbeat({ ballot, chosenUpTo }: Heartbeat, leader: NodeId): void {
    if (!this.mayAccept(ballot)) return this.refuse(ballot, leader)
    this.observe(ballot)
    this.hearLeader(leader)
    for (let slot = this.lastApplied + 1; slot <= chosenUpTo; slot++) {
      if (this.knowsChosen(slot, ballot)) this.learn(slot, this.votes.voteIn(slot)!.value)
    }
    if (this.lastApplied < chosenUpTo) this.askForChosen(leader)
  }

  /**
   * Returns whether this server's vote shows the chosen value. A vote under an older ballot may be for another value.
   */
  protected knowsChosen(slot: number, ballot: Heartbeat['ballot']): boolean {
    return this.votedUnder(ballot, slot)
  }

  /** Asks the leader for missing values. */
  protected askForChosen(leader: NodeId): void {
    this.env.send(leader, { type: 'catchUp', from: this.lastApplied + 1 })
  }

  protected handleCatchUp({ from }: CatchUp, learner: NodeId): void {
    this.sendChosen(learner, from)
  }

  /** Sends a limited number of values from a slot on, after the snapshot if the first ones are no longer there. */
  protected sendChosen(to: NodeId, from: number): void {
    const slot = Math.max(from, this.snapshotSlot + 1)
    const values: Value[] = []
    const end = Math.min(this.lastApplied, slot + this.settings.catchUpLimit - 1)
    for (let at = slot; at <= end; at++) values.push(this.learned.get(at)!)
    const chosen = { type: 'chosen', promised: this.promised, slot, values } as const
    this.sendBulk(to, from < slot ? { ...chosen, snapshot: this.snapshot! } : chosen)
  }

  protected handleChosen({ promised, snapshot, slot, values }: Chosen): void {
    this.observe(promised)
    const known = this.lastApplied
    if (snapshot !== undefined) this.install(snapshot)
    values.forEach((value, i) => this.learn(slot + i, value))
    if (this.lastApplied > known) this.env.note('caught-up', { from: known, to: this.lastApplied })
  }

  /** Installs a snapshot that covers more than this server knows. */
  protected abstract install(snapshot: Snapshot): void
}
