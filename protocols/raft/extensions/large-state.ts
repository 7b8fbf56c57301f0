import type { NodeId } from 'seedbed'
import { encodedSize, fitsIn } from '../../../src/engine/kernel/internal.js'
import { batchOf, LARGE } from '../../replicated-log/commands.js'
import { type Line, linesOf, lineTo } from '../../replicated-log/line.js'
import type { LogEntry } from '../core/log.js'
import type { AppendEntries, AppendEntriesReply, InstallSnapshotReply } from '../messages.js'
import { RaftSnapshots, type Snapshot } from './snapshots.js'

/** The entries that a snapshot has replaced, and the term of the preceding entry. */
interface CompactedEntries {
  readonly prevLogTerm: number
  readonly entries: readonly LogEntry[]
  readonly bytes: number
}

/**
 * The index range of a leader's log whose entry sizes were measured in a term. `notTiny` is the last entry that could
 * make a batch large.
 */
interface MeasuredRange {
  readonly term: number
  first: number
  last: number
  notTiny: number
}

/**
 * The measured range of each server. This cache is kept outside the server, so that the model checker does not copy it
 * as state.
 */
const measuredRanges = new WeakMap<object, MeasuredRange>()

/** The index range of the batch in flight on each follower connection. */
const batchesInFlight = new WeakMap<Line, { readonly first: number; readonly last: number }>()

/** Four rules that let a follower catch up while clients go on writing, if the state is large or the follower is slow. */
export abstract class RaftLargeState extends RaftSnapshots {
  /** Volatile, on leaders: the most recent compacted entries, as contiguous ranges. */
  declare protected replacedEntries: CompactedEntries[] | undefined
  /** Volatile, on leaders: for each follower, the start position and the send time of the last large message. */
  declare protected largeSent: Record<NodeId, { readonly place: string; readonly at: number }> | undefined

  /**
   * Rule 1: a leader keeps compacted entries in memory, up to the size of the snapshot. Otherwise, a follower that is
   * one entry behind would need the whole snapshot, and one that has just installed a snapshot would need the next.
   */
  protected override discardLog(snapshot: Snapshot): void {
    const { data, lastIndex } = snapshot
    const { snapshotIndex, snapshotTerm } = this.log
    const isNeeded = data.length >= LARGE || [...linesOf(this).values()].some(({ isSlow }) => isSlow)
    if (this.role === 'leader' && isNeeded) {
      const entries = this.log.from(snapshotIndex + 1, lastIndex - snapshotIndex)
      const bytes = entries.reduce((sum, entry) => sum + encodedSize(entry), 0)
      const all = [...(this.replacedEntries ?? []), { prevLogTerm: snapshotTerm, entries, bytes }]
      let room = data.length
      const first = all.findLastIndex(({ bytes }) => (room -= bytes) <= 0)
      this.replacedEntries = all.slice(Math.max(0, first))
    } else if (this.replacedEntries !== undefined) this.replacedEntries = undefined
    super.discardLog(snapshot)
  }

  protected override appendEntries(next: number): AppendEntries {
    const replaced = this.replacedAt(next)
    if (replaced === undefined) return super.appendEntries(next)
    const { maxEntriesPerMessage, maxMessageBytes } = this.settings
    const at = next - replaced.entries[0].index
    return {
      type: 'appendEntries',
      term: this.currentTerm,
      prevLogIndex: next - 1,
      prevLogTerm: at === 0 ? replaced.prevLogTerm : replaced.entries[at - 1].term,
      entries: batchOf(replaced.entries.slice(at, at + maxEntriesPerMessage), maxMessageBytes),
      leaderCommit: this.commitIndex,
    }
  }

  private replacedAt(index: number): CompactedEntries | undefined {
    return this.replacedEntries?.find(
      ({ entries }) => entries[0].index <= index && index <= entries.at(-1)!.index,
    )
  }

  /**
   * Rule 2: a large message is resent at most twice per heartbeat interval. Otherwise, every client command would resend
   * it.
   */
  protected override sendAppendEntries(follower: NodeId): void {
    const next = this.nextIndex[follower]
    if (next > this.log.snapshotIndex && this.isTinyFrom(next)) return this.sendPacedEntries(follower)
    const last = this.largeSent?.[follower]
    const isRecent = last !== undefined && this.env.uptime() - last.at < this.settings.heartbeat / 2
    if (isRecent && last.place === this.transferPlaceOf(follower)) return
    if (this.canSendFromIndex(next)) this.sendPacedEntries(follower)
    else super.sendAppendEntries(follower)
    if (this.isLargeFrom(next)) this.recordLargeSend(follower)
  }

  private isLargeFrom(next: number): boolean {
    if (next <= this.log.snapshotIndex) return this.snapshot!.data.length >= LARGE
    const entries = this.log.from(next, this.settings.maxEntriesPerMessage)
    return batchOf(entries, LARGE).length < entries.length || !fitsIn(entries[0], LARGE)
  }

  protected override entriesFrom(next: number): readonly LogEntry[] {
    if (this.isTinyFrom(next)) return this.log.from(next, this.settings.maxEntriesPerMessage)
    return super.entriesFrom(next)
  }

  /** Returns whether every batch from this index on is small. Each entry is measured only once. */
  private isTinyFrom(next: number): boolean {
    const { lastIndex } = this.log
    if (next > lastIndex) return true
    let measured = measuredRanges.get(this)
    if (measured?.term !== this.currentTerm)
      measuredRanges.set(
        this,
        (measured = { term: this.currentTerm, first: next, last: next - 1, notTiny: 0 }),
      )
    while (measured.first > next) this.measureEntry(--measured.first, measured)
    while (measured.last < lastIndex) this.measureEntry(++measured.last, measured)
    return next > measured.notTiny
  }

  private measureEntry(index: number, measured: MeasuredRange): void {
    const { maxEntriesPerMessage, maxMessageBytes } = this.settings
    const tiny = Math.min(LARGE, maxMessageBytes / 2) / maxEntriesPerMessage - 1
    if (index > measured.notTiny && !fitsIn(this.log.entryAt(index), tiny)) measured.notTiny = index
  }

  /** Rule 3: a transfer that has not begun switches to the latest snapshot if the follower would otherwise need two. */
  protected override sendSnapshot(follower: NodeId): void {
    const isLarge = this.snapshot!.data.length >= LARGE
    const sending = this.outgoing[follower]
    const { snapshot, offset } = sending ?? { snapshot: this.snapshot!, offset: 0 }
    const piece = snapshot.data.slice(offset, offset + this.settings.snapshotChunk)
    if (!lineTo(this, follower).admits(`${this.nextIndex[follower]} ${offset}`, piece))
      return this.sendLineProbe(follower)
    if (isLarge && sending?.offset === 0 && !this.canSendFromIndex(snapshot.lastIndex + 1))
      delete this.outgoing[follower]
    super.sendSnapshot(follower)
    if (isLarge) this.recordLargeSend(follower)
  }

  private canSendFromIndex(index: number): boolean {
    return index > this.log.snapshotIndex || this.replacedAt(index) !== undefined
  }

  private recordLargeSend(follower: NodeId): void {
    this.largeSent = {
      ...this.largeSent,
      [follower]: { place: this.transferPlaceOf(follower), at: this.env.uptime() },
    }
  }

  /** Returns where the next message for a follower begins: in the log, and in a snapshot. */
  private transferPlaceOf(follower: NodeId): string {
    return `${this.nextIndex[follower]} ${this.outgoing[follower]?.offset}`
  }

  /** Rule 4: a slow follower gets each entry once, unless it is lost. `Line` implements this flow control. */
  private sendPacedEntries(follower: NodeId): void {
    const next = this.nextIndex[follower]
    if (next > this.log.lastIndex) return super.sendAppendEntries(follower)
    const isReplaced = next <= this.log.snapshotIndex
    const entries = isReplaced ? this.appendEntries(next).entries : this.entriesFrom(next)
    const line = lineTo(this, follower)
    const batch = batchesInFlight.get(line)
    const first = batch !== undefined && batch.first <= next && next <= batch.last ? batch.first : next
    if (!line.admits(first, entries)) return this.sendLineProbe(follower)
    batchesInFlight.set(line, { first, last: next + entries.length - 1 })
    if (isReplaced) this.env.send(follower, this.appendEntries(next))
    else super.sendAppendEntries(follower)
  }

  /**
   * Sends a probe: an empty AppendEntries that matches every log. Its number is in `round`, which followers of all
   * versions echo.
   */
  private sendLineProbe(follower: NodeId): void {
    const probe = lineTo(this, follower).nextProbe(this.env.uptime(), this.settings.heartbeat / 2)
    if (probe === undefined) return
    const heartbeat = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: this.commitIndex }
    this.env.send(follower, { type: 'appendEntries', term: this.currentTerm, ...heartbeat, round: -probe })
  }

  protected override handleAppendEntriesReply(reply: AppendEntriesReply, from: NodeId): void {
    if (!this.answersThisTerm(reply)) return super.handleAppendEntriesReply(reply, from)
    linesOf(this).get(from)?.heard()
    const { round = 0 } = reply
    if (round < 0) return this.handleLineProbeReply(from, -round)
    super.handleAppendEntriesReply(reply, from)
    // The follower has caught up, so reset its flow control.
    if (this.matchIndex[from] >= this.log.lastIndex) linesOf(this).delete(from)
  }

  protected override handleInstallSnapshotReply(reply: InstallSnapshotReply, from: NodeId): void {
    linesOf(this).get(from)?.heard()
    super.handleInstallSnapshotReply(reply, from)
  }

  private handleLineProbeReply(follower: NodeId, probe: number): void {
    if (!this.heard.includes(follower)) this.heard.push(follower)
    linesOf(this).get(follower)?.answered(probe)
  }

  protected override expectNothingOf(peer: NodeId): void {
    linesOf(this).delete(peer)
    super.expectNothingOf(peer)
  }
}
