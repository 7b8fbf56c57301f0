import type { NodeId } from 'seedbed'
import { encodedSize, fitsIn } from 'seedbed/kernel'
import { batchOf, LARGE } from 'seedbed/protocols/replicated-log'
import type { LogEntry } from '../core/log.js'
import type { AppendEntries } from '../messages.js'
import { RaftSnapshots, type Snapshot } from './snapshots.js'

/** The entries that a snapshot has replaced, and the term of the preceding entry. */
interface Replaced {
  readonly prevLogTerm: number
  readonly entries: readonly LogEntry[]
  readonly bytes: number
}

/** The part of a leader's log that has been measured in a term, and its last entry that is not tiny. */
interface Measured {
  readonly term: number
  first: number
  last: number
  notTiny: number
}

/** A cache, which is no state of a server: an exploration copies servers without it. */
const measurements = new WeakMap<object, Measured>()

/** Three rules that let a follower catch up with large state while clients go on writing. Small state needs none of them. */
export abstract class RaftLargeState extends RaftSnapshots {
  /** Volatile, on leaders: the latest entries that snapshots have replaced, without a gap. */
  declare private $replacedEntries: Replaced[] | undefined
  /** Volatile, on leaders: for each follower, the beginning of the last large message and when it was sent. */
  declare private $largeSent: Record<NodeId, { readonly place: string; readonly at: number }> | undefined

  /**
   * 1. A leader keeps replaced entries in memory, until they are larger than the snapshot. Otherwise, a follower that is one entry
   * behind would need the whole snapshot. And a follower that has just got one would need the next.
   */
  protected override discardLog(snapshot: Snapshot): void {
    const { data, lastIndex } = snapshot
    const { snapshotIndex, snapshotTerm } = this.log
    if (this.role === 'leader' && data.length >= LARGE) {
      const entries = this.log.from(snapshotIndex + 1, lastIndex - snapshotIndex)
      const bytes = entries.reduce((sum, entry) => sum + encodedSize(entry), 0)
      const all = [...(this.$replacedEntries ?? []), { prevLogTerm: snapshotTerm, entries, bytes }]
      let room = data.length
      const first = all.findLastIndex(({ bytes }) => (room -= bytes) <= 0)
      this.$replacedEntries = all.slice(Math.max(0, first))
    } else if (this.$replacedEntries !== undefined) this.$replacedEntries = undefined
    super.discardLog(snapshot)
  }

  protected override appendEntries(next: number): AppendEntries {
    const replaced = this.$replacedAt(next)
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

  private $replacedAt(index: number): Replaced | undefined {
    return this.$replacedEntries?.find(
      ({ entries }) => entries[0].index <= index && index <= entries.at(-1)!.index,
    )
  }

  /** 2. A large message is repeated at most twice in a heartbeat. Otherwise, each command of a client would send it again. */
  protected override sendAppendEntries(follower: NodeId): void {
    const next = this.nextIndex[follower]
    if (next > this.log.snapshotIndex && this.$isTinyFrom(next)) return super.sendAppendEntries(follower)
    const last = this.$largeSent?.[follower]
    const isRecent = last !== undefined && this.env.uptime() - last.at < this.settings.heartbeat / 2
    if (isRecent && last.place === this.$placeOf(follower)) return
    if (this.$replacedAt(next) === undefined) super.sendAppendEntries(follower)
    else this.env.send(follower, this.appendEntries(next))
    if (this.$isLargeFrom(next)) this.$sentLarge(follower)
  }

  private $isLargeFrom(next: number): boolean {
    if (next <= this.log.snapshotIndex) return this.snapshot!.data.length >= LARGE
    const entries = this.log.from(next, this.settings.maxEntriesPerMessage)
    return batchOf(entries, LARGE).length < entries.length || !fitsIn(entries[0], LARGE)
  }

  protected override entriesFrom(next: number): readonly LogEntry[] {
    if (this.$isTinyFrom(next)) return this.log.from(next, this.settings.maxEntriesPerMessage)
    return super.entriesFrom(next)
  }

  /** Returns whether any batch from an index on is small. It measures each entry once, and not for each message. */
  private $isTinyFrom(next: number): boolean {
    const { lastIndex } = this.log
    if (next > lastIndex) return true
    let measured = measurements.get(this)
    if (measured?.term !== this.currentTerm)
      measurements.set(this, (measured = { term: this.currentTerm, first: next, last: next - 1, notTiny: 0 }))
    while (measured.first > next) this.$measure(--measured.first, measured)
    while (measured.last < lastIndex) this.$measure(++measured.last, measured)
    return next > measured.notTiny
  }

  private $measure(index: number, measured: Measured): void {
    const { maxEntriesPerMessage, maxMessageBytes } = this.settings
    const tiny = Math.min(LARGE, maxMessageBytes / 2) / maxEntriesPerMessage - 1
    if (index > measured.notTiny && !fitsIn(this.log.entryAt(index), tiny)) measured.notTiny = index
  }

  /** 3. A follower that was down does not begin with a snapshot which is so old that it would need a second one. */
  protected override sendSnapshot(follower: NodeId): void {
    if (this.snapshot!.data.length < LARGE) return super.sendSnapshot(follower)
    const sending = this.outgoing[follower]
    if (sending?.offset === 0 && !this.$canSend(sending.snapshot.lastIndex + 1))
      delete this.outgoing[follower]
    super.sendSnapshot(follower)
    this.$sentLarge(follower)
  }

  private $canSend(index: number): boolean {
    return index > this.log.snapshotIndex || this.$replacedAt(index) !== undefined
  }

  private $sentLarge(follower: NodeId): void {
    this.$largeSent = {
      ...this.$largeSent,
      [follower]: { place: this.$placeOf(follower), at: this.env.uptime() },
    }
  }

  /** Returns where the next message for a follower begins: in the log, and in a snapshot. */
  private $placeOf(follower: NodeId): string {
    return `${this.nextIndex[follower]} ${this.outgoing[follower]?.offset}`
  }
}
