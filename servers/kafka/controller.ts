import {
  EligibleLeaders,
  type ClusterView,
  type PartitionedLogMessage,
  type PartitionState,
} from 'seedbed/protocols/partitioned-log'
import type { HostEnv, NodeId } from 'seedbed'
import type { BrokerSettings, Configs } from './replica.js'
import { defaultConfigs } from './topic-configs.js'

/** The partition with the state of the group coordinator. Clients do not see it. */
export const COORDINATOR = '__consumer_offsets-0'

/** A topic, as the controller knows it. */
export interface Topic {
  readonly partitions: number
  readonly replicas: number
  readonly configs?: Configs
  /** The first offset of each partition from which messages were deleted. */
  readonly starts?: Readonly<Record<number, number>>
  /** The request that has created it, so that each broker knows whether its own request was the first. */
  readonly createdBy: string
}

/** All decisions of the controller. */
export interface KafkaView extends ClusterView {
  readonly topics: Readonly<Record<string, Topic>>
}

/** Asks the controller to create, enlarge, configure, trim or delete a topic. It is repeated until the view shows the result. */
export type ChangeTopic =
  | { readonly type: 'createTopic'; readonly name: string; readonly topic: Topic }
  | { readonly type: 'growTopic'; readonly name: string; readonly partitions: number }
  | { readonly type: 'configureTopic'; readonly name: string; readonly configs: Configs }
  | {
      readonly type: 'trimTopic'
      readonly name: string
      readonly createdBy: string
      readonly index: number
      readonly start: number
    }
  | { readonly type: 'deleteTopic'; readonly name: string }

export const changesTopic = (message: { readonly type: string }): message is ChangeTopic =>
  ['createTopic', 'growTopic', 'configureTopic', 'trimTopic', 'deleteTopic'].includes(message.type)

/** Returns whether the decisions of the controller contain a change. */
export function isDone({ topics }: KafkaView, change: ChangeTopic): boolean {
  const topic = Object.hasOwn(topics, change.name) ? topics[change.name] : undefined
  if (change.type === 'growTopic') return topic === undefined || topic.partitions >= change.partitions
  if (change.type === 'trimTopic')
    return topic?.createdBy !== change.createdBy || (topic.starts?.[change.index] ?? 0) >= change.start
  if (change.type === 'configureTopic')
    return topic === undefined || JSON.stringify(topic.configs ?? {}) === JSON.stringify(change.configs)
  return (topic !== undefined) === (change.type === 'createTopic')
}

export const partitionName = (topic: string, index: number): string => `${topic}-${index}`

/** The settings of the controller. */
export interface ControllerSettings extends BrokerSettings {
  /** The topics that exist from the beginning. */
  readonly topics: Readonly<Record<string, Omit<Topic, 'createdBy'>>>
}

/** The interval at which the first replica of each partition becomes its leader again, ms: `leader.imbalance.check.interval.seconds`. */
const BALANCE = 300_000

/** Decides which broker leads each partition, and which topics there are. */
export class KafkaController extends EligibleLeaders {
  private balancesAt = BALANCE

  constructor(
    protected override readonly env: HostEnv,
    protected override readonly settings: ControllerSettings,
  ) {
    super(env, settings)
  }

  protected override get replicas(): readonly NodeId[] {
    return this.settings.brokerNodes
  }

  protected override firstView(): KafkaView {
    const partitions = { [COORDINATOR]: this.firstState(0, Math.min(3, this.replicas.length)) }
    const empty: KafkaView = { number: 1, partitions, starts: {}, topics: {} }
    return Object.entries(this.settings.topics).reduce(
      (view, [name, topic]) => this.withTopic(view, name, { ...topic, createdBy: '' }),
      empty,
    )
  }

  override start(): void {
    super.start()
    // Checks read the decisions from the disk.
    if (this.view.number === 1) this.persist({ view: this.view, inSync: this.inSync })
  }

  override receive(message: PartitionedLogMessage | ChangeTopic, from: NodeId): void {
    if (changesTopic(message)) this.changeTopic(message)
    else super.receive(message, from)
  }

  protected override look(): void {
    super.look()
    if (this.env.uptime() < this.balancesAt) return
    this.balancesAt += BALANCE
    this.change((state) => {
      const [preferred] = state.replicas!
      if (state.leader === preferred || !this.alive(state.inSync).includes(preferred)) return state
      return { ...this.nextEpoch(state, state.inSync), leader: preferred }
    })
  }

  protected override persist(record: Parameters<EligibleLeaders['persist']>[0]): void {
    // Flushing all files would also flush the messages of a broker on the same machine.
    this.env.disk.replace('view', [record])
    this.env.disk.flushOnly(['view'])
  }

  private changeTopic(change: ChangeTopic): void {
    const view = this.view as KafkaView
    const { type, name } = change
    if (isDone(view, change)) return
    const next =
      type === 'deleteTopic' ? without(view, name) : this.withTopic(view, name, topicAfter(change, view))
    this.announce({ ...next, number: view.number + 1 }, this.inSync, {})
  }

  private withTopic(view: KafkaView, name: string, topic: Topic): KafkaView {
    const partitions = { ...view.partitions }
    // Leaders are spread over the brokers, also if each topic has only one partition.
    const first = Object.keys(partitions).length
    for (let i = 0; i < topic.partitions; i++) {
      const state = partitions[partitionName(name, i)] ?? this.firstState(first + i, topic.replicas)
      partitions[partitionName(name, i)] = this.configured(state, topic)
    }
    return { ...view, partitions, topics: { ...view.topics, [name]: topic } }
  }

  /** Returns the state with the rules of its topic. Like Kafka, it never requires more replicas in sync than the topic has. */
  private configured(state: PartitionState, topic: Topic): PartitionState {
    const configs = { ...defaultConfigs(this.settings), ...topic.configs }
    const minInSync = Math.min(Number(configs['min.insync.replicas']), topic.replicas)
    const uncleanElection = configs['unclean.leader.election.enable'].toLowerCase() === 'true'
    const before = { ...this.settings, ...state }
    if (minInSync === before.minInSync && uncleanElection === before.uncleanElection) return state
    // With a lower minimum, eligible replicas would miss new messages.
    return { ...state, minInSync, uncleanElection, eligible: [], version: state.version + 1 }
  }

  private firstState(place: number, count: number): PartitionState {
    const all = this.replicas
    const replicas = Array.from({ length: count }, (_, i) => all[(place + i) % all.length])
    return { leader: replicas[0], epoch: 1, inSync: replicas, version: 1, replicas }
  }
}

function topicAfter(change: Exclude<ChangeTopic, { type: 'deleteTopic' }>, { topics }: KafkaView): Topic {
  if (change.type === 'createTopic') return change.topic
  const topic = topics[change.name]
  if (change.type === 'trimTopic')
    return { ...topic, starts: { ...topic.starts, [change.index]: change.start } }
  const part = change.type === 'growTopic' ? { partitions: change.partitions } : { configs: change.configs }
  return { ...topic, ...part }
}

function without(view: KafkaView, name: string): KafkaView {
  const { [name]: removed, ...topics } = view.topics
  const partitions = { ...view.partitions }
  for (let i = 0; i < removed.partitions; i++) delete partitions[partitionName(name, i)]
  return { ...view, partitions, topics }
}
