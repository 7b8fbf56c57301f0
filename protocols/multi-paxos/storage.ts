import type { Disk } from 'seedbed'
import type { Ballot } from 'seedbed/protocols/paxos'
import { LOWEST } from '../paxos/messages.js'
import type { LogCommand } from 'seedbed/protocols/replicated-log'
import { markOldCommands, sameJson } from '../state-machines/machines.js'

/** The value of a slot: a client's command, or null, a no-op that fills a gap ("Paxos Made Simple", §3). @internal */
export type Value = LogCommand | null

/** An acceptor's vote for a value in a slot under a ballot. PMMC calls it a pvalue. @internal */
export interface Vote {
  readonly slot: number
  readonly ballot: Ballot
  readonly value: Value
}

/** Returns whether two values are the same request of the same client, or both no-ops. */
export function isSameValue(a: Value, b: Value): boolean {
  if (a === b) return true
  if (a === null || b === null) return false
  return a.client === b.client && a.serial === b.serial && sameJson(a.input, b.input)
}

/** Formats a value for a violation message. */
export function formatSlotValue(value: Value): string {
  return value === null ? 'the no-op' : `request ${value.serial} of ${value.client}`
}

/** The votes of an acceptor in the order of its disk. In each slot, the last vote counts. */
export class VoteLog {
  /** The votes that no snapshot covers. */
  votes: Vote[] = []
  /** The number of dropped votes. They were replaced by later votes or by a snapshot. */
  dropped = 0
  private readonly latest = new Map<number, Vote>()

  /** Returns the vote that counts in a slot. */
  voteIn(slot: number): Vote | undefined {
    return this.latest.get(slot)
  }

  /** Returns the votes that count from this slot on, in the order of slots. */
  from(slot: number): readonly Vote[] {
    return [...this.latest.values()].filter((vote) => vote.slot >= slot).sort(bySlot)
  }

  add(vote: Vote): void {
    this.votes.push(vote)
    this.latest.set(vote.slot, vote)
  }

  /** Drops all votes up to a slot, and those in later slots that were replaced. */
  dropUpTo(slot: number): void {
    for (const voted of [...this.latest.keys()]) if (voted <= slot) this.latest.delete(voted)
    const kept = this.votes.filter((vote) => this.latest.get(vote.slot) === vote)
    this.dropped += this.votes.length - kept.length
    this.votes = kept
  }
}

/** A snapshot, which replaces votes and learned values up to a slot. @internal */
export interface Snapshot {
  /** The last slot that it covers. */
  readonly slot: number
  /** The state after that slot, including the sessions of clients, as text. */
  readonly data: string
}

const PROMISE_FILE = 'promise'

/** The file of the snapshot. */
export const SNAPSHOT_FILE = 'snapshot'

/** The file of the votes, which checks read while a server is down. */
export const VOTES_FILE = 'votes'

/**
 * The persistent state of an acceptor ("Paxos Made Simple", §2.5): its promise, and its votes as a write-ahead log. A
 * write is durable only after `flush`. A damaged record is never dropped, because the acceptor may have sent its
 * content: the error stops the server. Only a torn tail is cut off, because it was never flushed.
 */
export class AcceptorStorage {
  constructor(private readonly disk: Disk) {
    markOldCommands(disk, VOTES_FILE, 'value')
  }

  readPromise(): Ballot {
    return this.disk.read<Ballot>(PROMISE_FILE)[0] ?? LOWEST
  }

  writePromise(ballot: Ballot): void {
    this.disk.replace(PROMISE_FILE, [ballot])
  }

  readVotes(): readonly Vote[] {
    return this.disk.recover<Vote>(VOTES_FILE)
  }

  appendVote(vote: Vote): void {
    this.disk.append(VOTES_FILE, vote)
  }

  /** Replaces all votes by these. */
  replaceVotes(votes: readonly Vote[]): void {
    this.disk.replace(VOTES_FILE, [...votes])
  }

  readSnapshot(): Snapshot | null {
    return this.disk.read<Snapshot>(SNAPSHOT_FILE)[0] ?? null
  }

  writeSnapshot(snapshot: Snapshot): void {
    this.disk.replace(SNAPSHOT_FILE, [snapshot])
  }

  flush(): void {
    this.disk.flush()
  }
}

const bySlot = (a: Vote, b: Vote): number => a.slot - b.slot
