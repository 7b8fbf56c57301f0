import { Refusal, type Env, type NodeId } from 'seedbed'
import type { Json } from 'seedbed/protocols/state-machines'
import { UNKNOWN_COMMAND } from '../common/unknown-command.js'
import type {
  AskOutcomes,
  Diverged,
  Fetch,
  Fetched,
  LogAnswer,
  LogEntry,
  LogRequest,
  Outcomes,
  PartitionedLogMessage,
  PartitionState,
  Polled,
  ReplicaMessage,
} from './messages.js'
import type { PartitionedLogSettings } from './options.js'
import { logFile, PartitionLog } from './partition-log.js'

/** All messages that replicas receive. */
export type PartitionMessage = ReplicaMessage | AskOutcomes | Outcomes

type Send = Extract<LogRequest, { readonly f: 'send' }>

/** The leader's knowledge of a follower in the current epoch. */
interface Follower {
  /** The end of the part of the leader's log that the follower has. */
  readonly held: number
  /** The last time at which the follower had the whole log. */
  readonly caughtUp: number
}

const NO_STATE: PartitionState = { leader: null, epoch: 0, inSync: [], version: 0 }

/** A broker's copy of a partition. The leader serves clients, and followers fetch entries from it. @public */
export class PartitionReplica {
  state = NO_STATE
  readonly log: PartitionLog
  /** The end of the committed part: all replicas in sync have had every entry before this offset. */
  highWatermark = 0
  /** The end of the log at the start of the epoch. The leader's own entries begin here. */
  protected epochStart = 0
  protected readonly followers = new Map<NodeId, Follower>()
  /** Fetches that wait for new entries. */
  protected readonly fetches = new Map<NodeId, Fetch>()
  /** The in-sync set that this leader has requested from the controller. */
  protected proposed: readonly NodeId[] | undefined
  /** Clients that wait until their message is committed. */
  private waiting: { readonly offset: number; readonly resolve: (isCommitted: boolean) => void }[] = []

  constructor(
    readonly name: string,
    protected readonly env: Env<PartitionedLogMessage>,
    protected readonly settings: PartitionedLogSettings,
  ) {
    this.log = new PartitionLog(env.disk, logFile(name))
  }

  get broker(): NodeId {
    return this.env.id
  }

  get leads(): boolean {
    return this.state.leader === this.broker
  }

  protected get controller(): NodeId {
    return this.env.nodes('server')[0]
  }

  handleState(state: PartitionState): void {
    if (state.version <= this.state.version) return
    const isNewEpoch = state.epoch > this.state.epoch
    this.state = state
    this.proposed = undefined
    if (isNewEpoch) this.beginEpoch()
    if (this.leads) this.advance()
  }

  protected beginEpoch(): void {
    this.fetches.clear()
    this.epochStart = this.log.end
    const caughtUp = this.env.uptime()
    this.followers.clear()
    for (const id of this.state.inSync) this.followers.set(id, { held: 0, caughtUp })
    this.answerWaiting()
    if (this.leads) this.env.note('leads', { partition: this.name, epoch: this.state.epoch })
    else this.fetch()
  }

  /** Runs periodically and repeats requests that may have been lost. */
  tick(): void {
    if (this.leads) this.reviewInSync()
    else this.fetch()
  }

  receive(message: PartitionMessage, from: NodeId): void {
    if (!('epoch' in message) || !this.isOfThisEpoch(message)) return
    if (message.type === 'fetch') this.handleFetch(message, from)
    else if (message.type === 'fetched') this.handleFetched(message)
    else if (message.type === 'diverged') this.handleDiverged(message)
  }

  /** Returns whether a message belongs to the current epoch (KIP-320). All others are ignored. */
  protected isOfThisEpoch({ epoch }: ReplicaMessage): boolean {
    return epoch === this.state.epoch
  }

  // Follower.

  protected fetch(): void {
    const { leader, epoch } = this.state
    if (leader === null) return
    const { end: offset, lastEpoch } = this.log
    const { name: partition, highWatermark } = this
    this.env.send(leader, { type: 'fetch', partition, epoch, offset, lastEpoch, highWatermark })
  }

  /** Appends entries. The next fetch confirms them. */
  protected handleFetched({ offset, entries, highWatermark }: Fetched): void {
    if (offset !== this.log.end) return
    this.append(entries)
    this.highWatermark = Math.max(this.highWatermark, Math.min(highWatermark, this.log.end))
    this.fetch()
  }

  /**
   * Cuts the log to its common part with the leader's log, because the rest was never committed. The answer is ignored if the log
   * has changed since the request.
   */
  protected handleDiverged({ offset, lastEpoch, common }: Diverged): void {
    const { log } = this
    if (offset !== log.end || lastEpoch !== log.lastEpoch) return
    this.truncate(Math.min(common.end, log.endOf(common.epoch).end))
    this.fetch()
  }

  protected truncate(end: number): void {
    this.env.note('truncated', { partition: this.name, from: this.log.end, to: end })
    this.log.truncate(end)
    this.highWatermark = Math.min(this.highWatermark, end)
  }

  protected append(entries: Fetched['entries']): void {
    if (entries.length === 0) return
    this.log.append(entries)
    if (this.settings.flushInterval === 0) this.env.disk.flush()
  }

  // Leader: followers.

  protected handleFetch(fetch: Fetch, from: NodeId): void {
    const { name: partition, log } = this
    const { epoch, offset, lastEpoch } = fetch
    if (!log.continues(offset, lastEpoch)) {
      const common = log.endOf(lastEpoch)
      return this.env.send(from, { type: 'diverged', partition, epoch, offset, lastEpoch, common })
    }
    const now = this.env.uptime()
    const caughtUp = offset === log.end ? now : (this.followers.get(from)?.caughtUp ?? now)
    this.followers.set(from, { held: offset, caughtUp })
    this.fetches.set(from, fetch)
    if (this.proposed === undefined) this.reviewInSync()
    this.advance()
    this.answerFetches()
  }

  protected answerFetches(): void {
    const { name: partition, log, highWatermark } = this
    for (const [follower, { epoch, offset, highWatermark: known }] of this.fetches) {
      if (offset === log.end && known >= Math.min(highWatermark, log.end)) continue
      this.fetches.delete(follower)
      const entries = log.entries.slice(offset)
      this.env.send(follower, { type: 'fetched', partition, epoch, offset, entries, highWatermark })
    }
  }

  /** Commits all entries that every replica in sync has, including replicas that may have joined the set. */
  protected advance(): void {
    if (!this.hasEnough) return
    const held = Math.min(...this.mustHold().map((id) => this.heldBy(id)))
    if (held <= this.highWatermark) return
    this.highWatermark = held
    this.env.note('committed', { partition: this.name, end: held })
    this.answerWaiting()
    this.answerFetches()
  }

  /**
   * Returns the replicas that must have an entry. The requested in-sync set counts too, because the controller may have accepted
   * it while its answer was lost.
   */
  protected mustHold(): readonly NodeId[] {
    return [...this.state.inSync, ...(this.proposed ?? [])]
  }

  protected heldBy(id: NodeId): number {
    return id === this.env.id ? this.log.end : (this.followers.get(id)?.held ?? 0)
  }

  /** Whether enough replicas are in sync to commit entries. */
  protected get hasEnough(): boolean {
    return this.state.inSync.length >= (this.state.minInSync ?? this.settings.minInSync)
  }

  protected reviewInSync(): void {
    const { inSync } = this.state
    const able = [...this.followers.keys()].filter(
      (id) => id === this.env.id || (inSync.includes(id) ? !this.isBehind(id) : this.mayJoin(id)),
    )
    const wanted = this.proposed ?? able.sort()
    if (wanted.join() !== [...inSync].sort().join()) this.propose(wanted)
  }

  protected isBehind(id: NodeId): boolean {
    return this.env.uptime() - this.followers.get(id)!.caughtUp > this.settings.lag
  }

  /**
   * Returns whether a replica may join the in-sync set. It must have all entries from before this epoch, because this leader does
   * not know which of them were committed (KIP-320).
   */
  protected mayJoin(id: NodeId): boolean {
    return !this.isBehind(id) && this.heldBy(id) >= Math.max(this.highWatermark, this.epochStart)
  }

  protected propose(inSync: readonly NodeId[]): void {
    this.proposed = inSync
    const { version } = this.state
    this.env.send(this.controller, { type: 'changeInSync', partition: this.name, version, inSync })
  }

  // Leader: clients.

  async serve(request: LogRequest, client: NodeId): Promise<LogAnswer> {
    const result = this.leads ? await this.carryOut(request, client) : undefined
    return result === undefined ? { leader: this.leads ? null : this.state.leader } : { result }
  }

  /** Carries out a request. Returns undefined if the client must repeat it or ask another broker. */
  protected async carryOut(request: LogRequest, client: NodeId): Promise<Json | undefined> {
    if (request.f === 'send') return this.handleSend(request, client)
    if (request.f === 'poll') return this.poll(request.offset)
    if (request.f === 'read' || request.f === 'heartbeat') return undefined
    throw new Refusal(`${UNKNOWN_COMMAND}send, poll`)
  }

  protected async handleSend(request: Send, producer: NodeId): Promise<Json | undefined> {
    const { acks } = request
    if (acks === 'all' && !this.hasEnough) return undefined
    const offset = this.offsetOf(request, producer)
    if (offset === undefined) return undefined
    if (acks === 'all' && !(await this.isCommitted(offset))) return undefined
    const by = this.state.epoch
    this.env.note('acknowledged', { ...this.log.entries[offset], partition: this.name, offset, by })
    return offset
  }

  /**
   * Returns the offset of a message, and writes it if it is new. A repeated message keeps its offset; one that is older than the
   * producer's newest is ignored.
   */
  protected offsetOf(request: Send, producer: NodeId): number | undefined {
    const newest = this.log.newestOf(producer)
    const before = newest === undefined ? -1 : this.log.entries[newest].sequence
    if (request.sequence > before) return this.write(request, producer)
    if (request.sequence < before) return undefined
    this.env.note('duplicate', { partition: this.name, producer, sequence: before })
    return newest
  }

  protected write(
    message: Pick<LogEntry, 'sequence' | 'value' | 'transaction' | 'outcome'>,
    producer: NodeId,
  ): number {
    const { sequence, value, transaction, outcome } = message
    const ofTransaction = { ...(transaction && { transaction }), ...(outcome && { outcome }) }
    const offset = this.log.end
    this.append([{ epoch: this.state.epoch, producer, sequence, value, ...ofTransaction }])
    this.advance()
    this.answerFetches()
    return offset
  }

  /** Waits until an entry is committed. Resolves to false if this leader is replaced before. */
  protected async isCommitted(offset: number): Promise<boolean> {
    if (offset < this.highWatermark) return true
    return new Promise((resolve) => this.waiting.push({ offset, resolve }))
  }

  private answerWaiting(): void {
    const { leads, waiting } = this
    this.waiting = leads ? waiting.filter(({ offset }) => offset >= this.highWatermark) : []
    for (const one of waiting) if (!this.waiting.includes(one)) one.resolve(leads)
  }

  /** Returns the committed messages from an offset on. */
  poll(offset: number): Polled {
    return this.read(offset, this.highWatermark)
  }

  protected read(from: number, to: number): Polled {
    return this.log.entries.slice(from, to).map(({ value }, i) => [from + i, value])
  }
}
