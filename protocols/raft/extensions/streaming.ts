import type { NodeId } from 'seedbed'
import type { AppendEntriesReply } from '../messages.js'
import type { Command, LogEntry } from '../core/log.js'
import { RaftTransfer } from './transfer.js'
import type { Snapshot } from './snapshots.js'

/**
 * Batching and pipelining (dissertation §10.2.2): commands that arrive together share one write and one message, and
 * the leader sends the next message before the last one is answered. A follower whose log may still differ gets one
 * message at a time.
 */
abstract class RaftPipelining extends RaftTransfer {
  /** Volatile, on leaders: the commands of the next batch. */
  protected batch: Command[] = []
  /**
   * Volatile, on leaders: for each follower whose log is known to match, the last index of each message that is not yet
   * answered.
   */
  protected inFlight: Record<NodeId, number[]> = {}

  protected override appendCommand(command: Command | null): void {
    if (command === null || this.settings.batchDelay === 0) return super.appendCommand(command)
    if (this.batch.length === 0) this.env.setTimer('batch', this.settings.batchDelay)
    this.batch.push(command)
  }

  protected appendBatch(): void {
    const { batch, currentTerm: term } = this
    const first = this.log.lastIndex + 1
    this.batch = []
    this.persistEntries(batch.map((command, i) => Object.freeze({ index: first + i, term, command })))
    this.broadcastAppendEntries()
    this.advanceCommitIndex()
  }

  /** Waits until the batch is appended: the target of a transfer must have these commands, too. */
  protected override continueTransfer(follower: NodeId): void {
    if (this.batch.length === 0) super.continueTransfer(follower)
  }

  protected override sendAppendEntries(follower: NodeId): void {
    const flight = this.inFlight[follower]
    if (flight === undefined || this.nextIndex[follower] <= this.log.snapshotIndex)
      return super.sendAppendEntries(follower)
    if (flight.length >= this.settings.pipeline || this.nextIndex[follower] > this.log.lastIndex)
      return this.sendHeartbeat(follower)
    while (flight.length < this.settings.pipeline && this.nextIndex[follower] <= this.log.lastIndex) {
      super.sendAppendEntries(follower)
      flight.push(this.advanceNextIndex(follower))
    }
  }

  /** Assumes that the entries sent will arrive. Returns the last index that was sent. */
  protected advanceNextIndex(follower: NodeId): number {
    const last = this.nextIndex[follower] + this.entriesFrom(this.nextIndex[follower]).length - 1
    this.nextIndex[follower] = last + 1
    return last
  }

  /** Sends an empty message. The response shows whether all entries sent so far have arrived. */
  protected sendHeartbeat(follower: NodeId): void {
    this.env.send(follower, { ...this.appendEntries(this.nextIndex[follower]), entries: [] })
  }

  protected override followerMatches(follower: NodeId, reply: AppendEntriesReply): void {
    if (this.settings.pipeline > 0) {
      const flight = this.inFlight[follower] ?? []
      this.inFlight[follower] = flight.filter((last) => last > reply.matchIndex)
    }
    super.followerMatches(follower, reply)
  }

  /** Returns to one message at a time, because a message was lost or the logs conflict. */
  protected override followerConflicts(follower: NodeId, reply: AppendEntriesReply): void {
    if (this.inFlight[follower] === undefined) return super.followerConflicts(follower, reply)
    if (reply.prevLogIndex <= this.matchIndex[follower]) return
    this.env.note('pipeline-broken', { follower })
    delete this.inFlight[follower]
    this.nextIndex[follower] = reply.prevLogIndex + 1
    super.followerConflicts(follower, reply)
  }
}

/**
 * Writing to the leader's disk in parallel (dissertation §10.2.1): entries go to the followers while the leader has not yet
 * flushed them itself. Until it has, it does not count itself as a replica of them; a majority of followers may commit them.
 */
export abstract class RaftParallelWrite extends RaftPipelining {
  /** The first index that may not be on disk yet. */
  protected unflushedFrom = Infinity

  override get durableIndex(): number {
    return Math.min(this.log.lastIndex, this.unflushedFrom - 1)
  }

  protected override persistEntries(entries: readonly LogEntry[]): void {
    if (this.role !== 'leader' || this.settings.diskWriteDelay === 0) {
      super.persistEntries(entries)
      this.unflushedFrom = Infinity
    } else this.writeEntries(entries)
  }

  /** Writes entries without a flush. Entries that are written within `diskWriteDelay` share one flush. */
  protected writeEntries(entries: readonly LogEntry[]): void {
    if (this.unflushedFrom === Infinity) {
      this.unflushedFrom = entries[0].index
      this.env.setTimer('diskWrite', this.settings.diskWriteDelay)
    }
    for (const entry of entries) {
      this.log.append(entry)
      this.storage.append(entry)
    }
  }

  protected diskWritten(): void {
    this.flushEntries()
    if (this.role === 'leader') this.advanceCommitIndex()
  }

  protected flushEntries(): void {
    if (this.unflushedFrom === Infinity) return
    this.storage.flush()
    this.unflushedFrom = Infinity
  }

  protected override commitUpTo(index: number): void {
    if (index > this.commitIndex && index > this.durableIndex)
      this.env.note('committed-before-own-write', { index })
    super.commitUpTo(index)
  }

  protected override persistState(): void {
    super.persistState()
    this.unflushedFrom = Infinity
  }

  protected override persistSnapshot(snapshot: Snapshot): void {
    super.persistSnapshot(snapshot)
    this.unflushedFrom = Infinity
  }
}
