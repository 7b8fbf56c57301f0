import { Log, LOG_FILE, type LogEntry, Storage } from '../core/log.js'
import type { NodeId } from 'seedbed'
import { decodeSnapshot, encodeSnapshot } from '../../../src/engine/kernel/internal.js'
import { isRestorable, spareRestores } from '../../replicated-log/restorable.js'
import { pieceOf } from '../../replicated-log/commands.js'
import type { Json } from 'seedbed/protocols/state-machines'
import type { AppendEntries, InstallSnapshot, InstallSnapshotReply } from '../messages.js'
import { RaftCheckQuorum } from './elections.js'

/**
 * A log whose first entries may be replaced by a snapshot (§7; dissertation §5.1). Of these entries, only the index and
 * the term of the last one are known.
 * @internal
 */
export class RaftLog extends Log {
  /** Tells checks that an unchanged entry remains the same object. It is a constant of the prototype, and no part of the state. */
  declare readonly keepsEntries: true
  static {
    Object.defineProperty(this.prototype, 'keepsEntries', { value: true })
  }

  /** The last index that the snapshot covers; 0 without one. */
  snapshotIndex = 0
  /** The term of the entry at that index. */
  snapshotTerm = 0

  override get lastIndex(): number {
    return this.snapshotIndex + this.entries.length
  }

  /** Returns the term of the entry at `index`, or -1 if the entry is missing or lies before the snapshot's last index. */
  override termAt(index: number): number {
    if (index === this.snapshotIndex) return this.snapshotTerm
    return this.entries[index - this.snapshotIndex - 1]?.term ?? -1
  }

  override entryAt(index: number): LogEntry {
    return this.entries[index - this.snapshotIndex - 1]
  }

  override from(index: number, limit: number): readonly LogEntry[] {
    if (index > this.lastIndex) return NO_ENTRIES
    return super.from(index - this.snapshotIndex, limit)
  }

  override truncateFrom(index: number): void {
    super.truncateFrom(index - this.snapshotIndex)
  }

  /**
   * Removes the entries up to `index`, which a snapshot replaces. Later entries stay only if the log has the entry at
   * `index` with this term.
   */
  compact(index: number, term: number): void {
    const follows = this.termAt(index) === term
    this.entries.splice(0, follows ? index - this.snapshotIndex : this.entries.length)
    this.snapshotIndex = index
    this.snapshotTerm = term
  }
}

const NO_ENTRIES: readonly LogEntry[] = Object.freeze([])

/** A snapshot, which replaces the first entries of a log (dissertation §5.1). @internal */
export interface Snapshot {
  /** The index and the term of the last entry that the snapshot covers. */
  readonly lastIndex: number
  readonly lastTerm: number
  /** The state after that entry, as text, so that it can be sent in chunks. */
  readonly data: string
}

const SNAPSHOT_FILE = 'snapshot'

/** The persistent state of a server that takes snapshots. The log on disk may begin after the first entry. @internal */
export class RaftStorage extends Storage {
  /**
   * Returns the log on disk. It may begin anywhere up to the entry after `snapshotIndex`.
   *
   * @throws LogGapError when an entry is missing, in the middle or before the first
   */
  override readLog(snapshotIndex = 0): readonly LogEntry[] {
    const entries = this.disk.recover<LogEntry>(LOG_FILE)
    this.firstIndex = Math.min(entries[0]?.index ?? Infinity, snapshotIndex + 1)
    return this.withoutGaps(entries)
  }

  /** Returns the latest snapshot, if there is one. */
  readSnapshot(): Snapshot | null {
    return this.disk.read<Snapshot>(SNAPSHOT_FILE)[0] ?? null
  }

  /** Replaces the earlier snapshot atomically. */
  writeSnapshot(snapshot: Snapshot): void {
    this.disk.replace(SNAPSHOT_FILE, [snapshot])
  }

  /** Keeps only these entries, which follow a snapshot that ends before `firstIndex`. */
  replaceLog(firstIndex: number, entries: readonly LogEntry[]): void {
    this.disk.replace(LOG_FILE, [...entries])
    this.firstIndex = firstIndex
  }
}

/**
 * The content of a snapshot: the whole replicated state, including the sessions of clients (dissertation §6.3).
 * @internal
 */
export interface SnapshotContent {
  readonly state: Json
  readonly sessions: Json
  /** The members, if they can change (§5.1). */
  readonly configuration?: Json
}

/** Log compaction (§7; dissertation ch. 5): each server takes snapshots by itself; a leader sends its own to followers that are far behind. */
export abstract class RaftSnapshots extends RaftCheckQuorum {
  override readonly log = new RaftLog()
  protected override readonly storage = new RaftStorage(this.env.disk)
  /** The latest snapshot, as it is on disk. */
  protected snapshot: Snapshot | null = null
  /** Volatile, on leaders: the snapshot on its way to a follower, and how much of it is known to have arrived. */
  protected outgoing: Record<NodeId, { readonly snapshot: Snapshot; offset: number }> = {}
  /** Volatile, on followers: the part of the leader's snapshot that has arrived. */
  protected incoming: { readonly term: number; readonly lastIndex: number; data: string } | null = null

  /** Restores the snapshot after a restart, and returns the entries that follow it. */
  protected override readLog(): readonly LogEntry[] {
    const snapshot = this.storage.readSnapshot()
    if (snapshot === null) return super.readLog()
    const entries = this.storage.readLog(snapshot.lastIndex)
    this.adoptSnapshot(snapshot)
    this.log.compact(snapshot.lastIndex, snapshot.lastTerm)
    const following = this.entriesFollowing(snapshot, entries)
    if (following.length < entries.length) this.storage.replaceLog(snapshot.lastIndex + 1, following)
    return following
  }

  /**
   * Returns the entries that follow a snapshot. There are none unless the log has the snapshot's last entry or begins
   * after it (Figure 13).
   */
  protected entriesFollowing({ lastIndex, lastTerm }: Snapshot, entries: readonly LogEntry[]) {
    const at = entries.findIndex(({ index }) => index >= lastIndex)
    if (at < 0) return []
    if (entries[at].index > lastIndex) return entries.slice(at)
    return entries[at].term === lastTerm ? entries.slice(at + 1) : []
  }

  /** Schedules a snapshot when the log has grown long. The snapshot is taken after this event. */
  protected override applyCommitted(): void {
    super.applyCommitted()
    if (this.snapshotIsDue()) this.env.setTimer('snapshot', 0)
  }

  protected snapshotIsDue(): boolean {
    const { snapshotThreshold } = this.settings
    return snapshotThreshold > 0 && this.lastApplied - this.log.snapshotIndex >= snapshotThreshold
  }

  /** Replaces the applied part of the log by a snapshot. */
  protected takeSnapshot(): void {
    if (!this.snapshotIsDue()) return
    const lastIndex = this.lastApplied
    if (!isRestorable(this.env, this.stateMachine, this.settings, lastIndex)) return
    const snapshot = { lastIndex, lastTerm: this.log.termAt(lastIndex), data: this.snapshotData() }
    this.env.note('snapshot-taken', { lastIndex })
    this.saveSnapshot(snapshot)
  }

  protected snapshotData(): string {
    return encodeSnapshot(this.snapshotContent())
  }

  protected snapshotContent(): SnapshotContent {
    return { state: this.stateMachine.snapshot(), sessions: this.sessions.snapshot() }
  }

  /** Writes the snapshot before the entries that it replaces are deleted (dissertation §5.1). */
  protected saveSnapshot(snapshot: Snapshot): void {
    this.persistSnapshot(snapshot)
    this.discardLog(snapshot)
  }

  protected persistSnapshot(snapshot: Snapshot): void {
    this.snapshot = snapshot
    this.storage.writeSnapshot(snapshot)
    this.storage.flush()
  }

  protected discardLog({ lastIndex, lastTerm }: Snapshot): void {
    this.log.compact(lastIndex, lastTerm)
    this.storage.replaceLog(lastIndex + 1, this.log.entries)
    this.storage.flush()
  }

  /** Replaces the state by that of the snapshot. */
  protected adoptSnapshot(snapshot: Snapshot): void {
    this.snapshot = snapshot
    this.restoreContent(decodeSnapshot(snapshot.data) as SnapshotContent)
    this.commitIndex = snapshot.lastIndex
    this.lastApplied = snapshot.lastIndex
  }

  protected restoreContent({ state, sessions }: SnapshotContent): void {
    this.stateMachine.restore(state)
    this.sessions.restore(sessions)
  }

  /** Sends the snapshot to a follower that needs entries which the leader has discarded. */
  protected override sendAppendEntries(follower: NodeId): void {
    if (this.nextIndex[follower] > this.log.snapshotIndex) super.sendAppendEntries(follower)
    else this.sendSnapshot(follower)
  }

  /** Sends the next chunk of the snapshot. */
  protected sendSnapshot(follower: NodeId): void {
    const { snapshot, offset } = (this.outgoing[follower] ??= { snapshot: this.snapshot!, offset: 0 })
    const data = pieceOf(snapshot.data, offset, this.settings.snapshotChunk, this.settings.maxMessageBytes)
    this.env.send(follower, {
      type: 'installSnapshot',
      term: this.currentTerm,
      lastIndex: snapshot.lastIndex,
      lastTerm: snapshot.lastTerm,
      offset,
      data,
      done: offset + data.length >= snapshot.data.length,
    })
  }

  /** InstallSnapshot RPC, receiver implementation (Figure 13). */
  protected handleInstallSnapshot(request: InstallSnapshot, from: NodeId): void {
    if (request.term < this.currentTerm) return this.replyReceived(request, from, 0, false)
    if (this.role !== 'follower') this.becomeFollower(request.term)
    this.hearLeader(from)
    if (this.hasAlready(request)) return this.replyReceived(request, from, 0, true)
    const data = this.receivePiece(request)
    const done = request.done && data.length === request.offset + request.data.length
    if (done) this.installSnapshot({ lastIndex: request.lastIndex, lastTerm: request.lastTerm, data })
    this.replyReceived(request, from, data.length, done)
  }

  /**
   * Returns whether the snapshot ends at or before commitIndex. Then it adds nothing, and may be older than the state.
   */
  protected hasAlready({ lastIndex }: InstallSnapshot): boolean {
    return lastIndex <= this.commitIndex
  }

  /** Adds a chunk that begins where the last one ended, and ignores any other. Returns all chunks so far. */
  protected receivePiece({ term, lastIndex, offset, data }: InstallSnapshot): string {
    const { incoming } = this
    if (incoming?.term !== term || incoming.lastIndex !== lastIndex) {
      this.env.note('snapshot-begun', { lastIndex, term })
      this.incoming = { term, lastIndex, data: '' }
    }
    if (this.incoming!.data.length === offset) this.incoming!.data += data
    return this.incoming!.data
  }

  /** The snapshot replaces the state, and the log except for the entries that follow it. */
  protected installSnapshot(snapshot: Snapshot): void {
    this.incoming = null
    this.env.note('snapshot-installed', { lastIndex: snapshot.lastIndex, term: this.currentTerm })
    // If `restore` throws, the server must crash before its log is truncated.
    if (!spareRestores(this.stateMachine, snapshot.data)) this.adoptSnapshot(snapshot)
    this.saveSnapshot(snapshot)
    this.adoptSnapshot(snapshot)
  }

  protected replyReceived({ lastIndex }: InstallSnapshot, from: NodeId, received: number, done: boolean) {
    this.env.send(from, {
      type: 'installSnapshotReply',
      term: this.currentTerm,
      lastIndex,
      received,
      done,
    })
  }

  /** Sends the next chunk when one has arrived. If one was lost, the next heartbeat sends it again. */
  protected handleInstallSnapshotReply(reply: InstallSnapshotReply, from: NodeId): void {
    if (this.role !== 'leader' || reply.term !== this.currentTerm) return
    if (!this.heard.includes(from)) this.heard.push(from)
    const sending = this.outgoing[from]
    if (sending?.snapshot.lastIndex !== reply.lastIndex) return
    if (reply.done) return this.snapshotArrived(from, reply.lastIndex)
    const further = reply.received > sending.offset
    sending.offset = reply.received
    if (further) this.sendSnapshot(from)
  }

  protected snapshotArrived(follower: NodeId, lastIndex: number): void {
    delete this.outgoing[follower]
    this.followerMatches(follower, {
      type: 'appendEntriesReply',
      term: this.currentTerm,
      success: true,
      prevLogIndex: lastIndex,
      matchIndex: lastIndex,
      conflictIndex: 0,
    })
  }

  /** The snapshot covers only committed entries, which match every leader's log: only later entries are compared. */
  protected override handleAppendEntries(request: AppendEntries, from: NodeId): void {
    const { snapshotIndex, snapshotTerm } = this.log
    const covered = snapshotIndex - request.prevLogIndex
    if (covered <= 0 || this.isStale(request)) return super.handleAppendEntries(request, from)
    const entries = request.entries.slice(covered)
    super.handleAppendEntries(
      { ...request, prevLogIndex: snapshotIndex, prevLogTerm: snapshotTerm, entries },
      from,
    )
  }
}
