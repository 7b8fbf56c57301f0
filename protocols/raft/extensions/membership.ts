import type { Env, NodeId } from 'seedbed'
import type { Json } from 'seedbed/protocols/state-machines'
import type { RaftMessage, TimeoutNow, TransferLeadership } from '../messages.js'
import type { RaftSettings } from '../options.js'
import { RaftParallelWrite } from './streaming.js'
import type { LogEntry } from '../core/log.js'
import { findHighestReplicatedIndex } from '../core/figure-2.js'
import { isVoter, type Configuration, listMembers } from './configuration.js'
import type { SnapshotContent } from './snapshots.js'

/** The configuration in force (dissertation ch. 4): the latest in the log, whether committed or not. */
export abstract class RaftMembership extends RaftParallelWrite {
  /** Undefined if the members never change. */
  configuration: Configuration | undefined
  /** The index of the entry with this configuration. */
  protected configurationIndex = 0
  /** The configuration that was in force before the first one in the log: that of the snapshot, or the initial one. */
  protected firstConfiguration: Configuration | undefined

  constructor(env: Env<RaftMessage>, settings: RaftSettings) {
    super(env, settings)
    const { membership, members } = settings
    if (membership === 'fixed') return
    this.firstConfiguration = { voters: env.nodes('server').slice(0, members), learners: [] }
    this.adoptConfiguration(this.firstConfiguration, 0)
  }

  /** All servers that receive the log; undefined if the members never change. */
  get members(): readonly NodeId[] | undefined {
    return this.configuration && [...listMembers(this.configuration)]
  }

  override get firstMembers(): readonly NodeId[] {
    const { membership, members } = this.settings
    return super.firstMembers.slice(0, membership === 'fixed' ? undefined : members)
  }

  /** A server uses a configuration as soon as it is in its log, committed or not (§4.1). */
  protected adoptConfiguration(configuration: Configuration, index: number): void {
    this.configuration = configuration
    this.configurationIndex = index
    this.updatePeers()
  }

  /** A leader sends the log to all members, and to new servers while they catch up. */
  protected updatePeers(): void {
    if (this.configuration === undefined) return
    const known = this.peers
    const now = listMembers(this.configuration)
    this.peers = this.env.peers.filter((id) => now.has(id) || this.speaksToo(id))
    if (this.role !== 'leader') return
    for (const peer of this.peers) if (!known.includes(peer)) this.expectNothingOf(peer)
  }

  protected abstract speaksToo(id: NodeId): boolean

  protected override expectNothingOf(peer: NodeId): void {
    delete this.inFlight[peer]
    super.expectNothingOf(peer)
  }

  protected override persistEntries(entries: readonly LogEntry[]): void {
    super.persistEntries(entries)
    for (const { configuration, index } of entries)
      if (configuration !== undefined) this.adoptConfiguration(configuration, index)
  }

  /** Deletes entries, and returns to the configuration that was in force before them. */
  protected override truncateLog(from: number): void {
    super.truncateLog(from)
    if (this.configurationIndex >= from) this.findConfiguration()
  }

  protected override restore(): void {
    super.restore()
    this.findConfiguration()
  }

  /** Adopts the latest configuration in the log, even if this server has `membership: 'fixed'`. */
  protected findConfiguration(): void {
    const latest = this.configurationAsOf(this.log.lastIndex)
    if ((latest ?? this.firstConfiguration ?? this.configuration) === undefined) return
    const first = this.firstConfiguration ?? { voters: this.env.nodes('server'), learners: [] }
    this.adoptConfiguration(latest?.configuration ?? first, latest?.index ?? 0)
  }

  /** Returns the entry with the latest configuration up to an index. */
  protected configurationAsOf(last: number): LogEntry | undefined {
    return this.log.entries.findLast(
      ({ index, configuration }) => index <= last && configuration !== undefined,
    )
  }

  /** Adds the configuration as of the snapshot's last entry (§5.1). */
  protected override snapshotContent(): SnapshotContent {
    const content = super.snapshotContent()
    const configuration = this.configurationAsOf(this.lastApplied)?.configuration ?? this.firstConfiguration
    return configuration === undefined
      ? content
      : { ...content, configuration: configuration as unknown as Json }
  }

  protected override takeSnapshot(): void {
    const configuration = this.configurationAsOf(this.lastApplied)?.configuration
    super.takeSnapshot()
    if (configuration !== undefined && this.log.snapshotIndex === this.lastApplied)
      this.firstConfiguration = configuration
  }

  protected override restoreContent(content: SnapshotContent): void {
    super.restoreContent(content)
    if (content.configuration === undefined) return
    this.firstConfiguration = content.configuration as unknown as Configuration
    this.findConfiguration()
  }

  protected override isMajority(servers: readonly NodeId[]): boolean {
    if (this.configuration === undefined) return super.isMajority(servers)
    const { voters, outgoing } = this.configuration
    const isMajorityOf = (of: readonly NodeId[]): boolean =>
      2 * of.filter((id) => servers.includes(id)).length > of.length
    return isMajorityOf(voters) && (outgoing === undefined || isMajorityOf(outgoing))
  }

  protected override majorityMatchIndex(): number {
    if (this.configuration === undefined) return super.majorityMatchIndex()
    const { voters, outgoing } = this.configuration
    const n = this.majorityMatchIndexOf(voters)
    return outgoing === undefined ? n : Math.min(n, this.majorityMatchIndexOf(outgoing))
  }

  /**
   * Returns the highest index that a majority of these voters has. A leader that is not a voter does not count itself
   * (§4.2.2).
   */
  protected majorityMatchIndexOf(voters: readonly NodeId[]): number {
    const indexes = voters.map((id) => (id === this.env.id ? this.durableIndex : (this.matchIndex[id] ?? 0)))
    return findHighestReplicatedIndex(Math.floor(voters.length / 2) + 1, indexes)
  }

  protected isVoter(id: NodeId = this.env.id): boolean {
    return this.configuration === undefined || isVoter(this.configuration, id)
  }

  /** A server that is not a voter starts no election. It still accepts entries, and votes if asked (§4.1). */
  protected override startElection(): void {
    if (this.isVoter() || this.mayBeNeeded()) super.startElection()
    else this.forgetLeader()
  }

  /**
   * A server whose election timeout elapses no longer knows a leader (§6.2). Otherwise two removed servers could redirect
   * clients to each other forever.
   */
  protected forgetLeader(): void {
    this.leaderId = null
    this.resetElectionTimer()
  }

  /**
   * Returns whether this server may have to lead: until the entry that removes it is committed, it may be the only one
   * whose log is complete enough (§4.2.2).
   */
  protected mayBeNeeded(): boolean {
    return this.configurationIndex > this.commitIndex
  }

  protected override handleTimeoutNow(message: TimeoutNow): void {
    if (this.isVoter()) super.handleTimeoutNow(message)
  }

  protected override handleTransferLeadership(request: TransferLeadership): void {
    const { client, serial, to } = request
    if (this.role !== 'leader' || this.isVoter(to)) return super.handleTransferLeadership(request)
    this.answer(client, { serial, result: false })
  }
}
