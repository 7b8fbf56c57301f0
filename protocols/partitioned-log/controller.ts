import type { Env, NodeId } from 'seedbed'
import { ConfigurationService } from '../primary-backup/view-service.js'
import type { NotLeader } from 'seedbed/protocols/replicated-log'
import type {
  BrokerPing,
  ChangeInSync,
  ClusterView,
  PartitionedLogMessage,
  PartitionState,
} from './messages.js'
import type { PartitionedLogSettings } from './options.js'

/** The arguments of the operator command `elect`. @internal */
export interface Elect {
  readonly partition: string
  readonly to: NodeId
  /** Whether a replica that is not in sync may be elected. Messages that it lacks are lost. */
  readonly unclean?: boolean
}

/** Decides which broker leads each partition, and which replicas are in sync. @public */
export class Controller extends ConfigurationService<ClusterView, PartitionedLogMessage> {
  constructor(
    protected override readonly env: Env<PartitionedLogMessage | NotLeader>,
    protected override readonly settings: PartitionedLogSettings,
  ) {
    super(env, settings)
  }

  protected override get replicas(): readonly NodeId[] {
    return super.replicas.slice(0, this.settings.brokers)
  }

  /** Returns the first view: all replicas are in sync, and each broker leads the same number of partitions. */
  protected firstView(): ClusterView {
    const { replicas } = this
    const state = (i: number): PartitionState => ({
      leader: replicas[i % replicas.length],
      epoch: 1,
      inSync: replicas,
      version: 1,
    })
    const partitions = partitionNames(this.settings).map((name, i) => [name, state(i)] as const)
    return { number: 1, partitions: Object.fromEntries(partitions), starts: {} }
  }

  receive(message: PartitionedLogMessage, from: NodeId): void {
    if (message.type === 'ping') this.handlePing(message, from)
    else if (message.type === 'changeInSync') this.handleChangeInSync(message, from)
  }

  protected handlePing({ view, start }: BrokerPing, from: NodeId): void {
    const known = startOf(from, this.view)
    if (start < known) return
    this.heard.set(from, { at: this.env.uptime(), index: 0 })
    if (start > known) this.restarted(from, start)
    else if (view !== this.view.number) this.env.send(from, { type: 'view', view: this.view })
  }

  /**
   * Removes a restarted broker from all in-sync sets, because it may have lost unflushed data. All partitions begin a new epoch,
   * so that leaders forget the old state of the broker.
   */
  protected restarted(id: NodeId, start: number): void {
    const starts = { ...this.view.starts, [id]: start }
    this.change((state) => this.nextEpoch(state, this.without(id, state), id), starts)
  }

  /** Returns the replicas in sync after a restart of a broker. The last one stays, because no other replica has more data. */
  protected without(id: NodeId, { inSync }: PartitionState): readonly NodeId[] {
    const others = inSync.filter((one) => one !== id)
    return others.length > 0 ? others : inSync
  }

  /** Removes silent brokers from the in-sync sets. If all are silent, the partition waits for one of them. */
  protected look(): void {
    this.change((state) => {
      const alive = this.alive(state.inSync)
      const next = this.nextEpoch(state, alive.length > 0 ? alive : this.lastResort(state))
      return next.leader === state.leader && next.inSync.length === state.inSync.length ? state : next
    })
  }

  /** Returns the new in-sync set if no replica in sync can be reached. */
  protected lastResort(state: PartitionState): readonly NodeId[] {
    const { inSync, replicas = this.replicas, uncleanElection = this.settings.uncleanElection } = state
    const [other] = uncleanElection ? this.alive(replicas) : []
    return other === undefined ? inSync : [other]
  }

  /** Returns the state in a new epoch. The leader stays if it is in sync. */
  protected nextEpoch(state: PartitionState, inSync: readonly NodeId[], restarted?: NodeId): PartitionState {
    const able = this.alive(inSync)
    const leader = able.find((id) => id === state.leader) ?? able[0] ?? null
    return { ...this.withInSync(inSync, state, restarted), leader, epoch: state.epoch + 1 }
  }

  protected withInSync(
    inSync: readonly NodeId[],
    state: PartitionState,
    _restarted?: NodeId,
  ): PartitionState {
    return { ...state, inSync, version: state.version + 1 }
  }

  /**
   * Changes the in-sync set on request of a leader. Requests for an older version are ignored. All others get an answer, because
   * the leader waits for it.
   */
  protected handleChangeInSync({ partition, version, inSync }: ChangeInSync, from: NodeId): void {
    if (version !== this.view.partitions[partition].version) return
    const able = inSync.filter((id) => id === from || this.isAlive(id))
    this.change((state, name) => (name === partition ? this.withInSync(able, state) : state))
  }

  /** Makes another replica the leader, on command of an operator. */
  operate(command: string, { partition, to, unclean = false }: Elect): void {
    const { inSync, leader } = this.view.partitions[partition]
    const isClean = inSync.includes(to)
    const done = command === 'elect' && to !== leader && this.isAlive(to) && (isClean || unclean)
    this.env.note('operator', { command, partition, to, done })
    if (!done) return
    this.change((state, name) =>
      name === partition ? { ...this.nextEpoch(state, isClean ? inSync : [to]), leader: to } : state,
    )
  }

  protected alive(ids: readonly NodeId[]): readonly NodeId[] {
    return ids.filter((id) => this.isAlive(id))
  }

  protected change(
    next: (state: PartitionState, name: string) => PartitionState,
    starts: ClusterView['starts'] = this.view.starts,
  ): void {
    const before = Object.entries(this.view.partitions)
    const after = before.map(([name, state]) => [name, next(state, name)] as const)
    if (starts === this.view.starts && after.every(([, state], i) => state === before[i][1])) return
    // Brokers that are in sync in all partitions have all acknowledged messages.
    this.inSync = this.replicas.filter((id) => after.every(([, { inSync }]) => inSync.includes(id)))
    const partitions = Object.fromEntries(after)
    const view: ClusterView = { ...this.view, number: this.view.number + 1, partitions, starts }
    this.announce(view, this.inSync, {})
  }
}

/**
 * A controller that remembers complete replicas outside the in-sync set (KIP-966). While fewer replicas are in sync than an
 * acknowledgement needs, nothing is committed. A replica that leaves the set during this time therefore has all committed
 * messages. It may lead if the last replica in sync restarts and may have lost data.
 * @public
 */
export class EligibleLeaders extends Controller {
  protected override without(id: NodeId, state: PartitionState): readonly NodeId[] {
    const others = state.inSync.filter((one) => one !== id)
    return others.length > 0 ? others : this.eligibleWithout(id, state)
  }

  /** Returns the eligible replicas. If there are none, the last replica in sync leads again. */
  protected eligibleWithout(id: NodeId, { inSync, eligible = [] }: PartitionState): readonly NodeId[] {
    const others = eligible.filter((one) => one !== id)
    return others.length > 0 ? others : inSync
  }

  protected override lastResort(state: PartitionState): readonly NodeId[] {
    const alive = this.alive(state.eligible ?? [])
    return alive.length > 0 ? alive : super.lastResort(state)
  }

  protected override withInSync(
    inSync: readonly NodeId[],
    state: PartitionState,
    restarted?: NodeId,
  ): PartitionState {
    const before = [...state.inSync, ...(state.eligible ?? [])]
    const left = before.filter((id) => id !== restarted && !inSync.includes(id))
    const isShort = inSync.length < (state.minInSync ?? this.settings.minInSync)
    return { ...super.withInSync(inSync, state), eligible: isShort ? [...new Set(left)] : [] }
  }
}

/** Returns the last known start number of a broker. */
export const startOf = (id: NodeId, { starts }: ClusterView): number => starts[id] ?? 1

/** Returns the names of all partitions. */
export function partitionNames({ partitions, brokers, commit }: PartitionedLogSettings): readonly string[] {
  const names = Array.from({ length: partitions }, (_, i) => `p${i}`)
  const own = brokers === Infinity ? [] : commit === 'with-output' ? [OFFSETS, OUTPUT] : [OFFSETS]
  return [...names, ...own]
}

/** The partition with the offsets of consumer groups. @internal */
export const OFFSETS = 'offsets'

/** The partition with the results of consumers, with `commit: 'with-output'`. @internal */
export const OUTPUT = 'output'
