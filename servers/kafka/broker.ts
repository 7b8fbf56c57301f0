import { Broker, type ClusterView, type PartitionedLogMessage } from 'seedbed/protocols/partitioned-log'
import type { HostEnv, NodeId } from 'seedbed'
import { notSimulated } from '../../src/hosting/server/internal.js'
import {
  COORDINATOR,
  isDone,
  partitionName,
  type ChangeTopic,
  type KafkaView,
  type Topic,
} from './controller.js'
import { MessagesReplica } from './messages-replica.js'
import { KafkaReplica, type BrokerSettings, type Configs } from './replica.js'
import { TableReplica } from './table-replica.js'

/** The functions of the node that a broker uses. */
export interface Machine {
  after(ms: number, act: () => void): { close(): unknown }
  /** Returns the time since the start of the node, ms. */
  uptime(): number
  /** Returns a number from 0 up to 1, determined by the seed. */
  random(): number
  /** Returns the wall clock, ms since 1970. */
  now(): number
  log(text: string): void
}

/** The time until a broker first looks for expired messages, and the later interval, ms: `log.retention.check.interval.ms`. */
const FIRST_RETENTION_CHECK = 30_000
const RETENTION_CHECK = 300_000

/** Waits until the view shows a change of a topic. */
interface Waiting {
  readonly change: ChangeTopic
  readonly resolve: () => void
}

/** A server with replicas of partitions, which knows the decisions of the controller. */
export class KafkaBroker extends Broker {
  cluster: KafkaView = { number: 0, partitions: {}, starts: {}, topics: {} }
  /** The state of groups and transactions. */
  readonly table: TableReplica
  /** Called after each change of the messages that clients can read, and after each decision of the controller. */
  readonly watchers = new Set<() => void>()
  /** Called twice a second, to repeat what may have been lost. */
  readonly pulses = new Set<() => void>()
  /** Called when the first view has arrived. Only then the broker accepts connections. */
  whenReady: () => void = () => {}
  private waiting: Waiting[] = []
  private retainsUntil = FIRST_RETENTION_CHECK
  private asked = 0
  private producers = 0

  constructor(
    protected override readonly env: HostEnv,
    override readonly settings: BrokerSettings,
    readonly machine: Machine,
  ) {
    super(env, settings, { replica: KafkaReplica })
    this.table = new TableReplica(COORDINATOR, env, settings)
  }

  get id(): NodeId {
    return this.env.id
  }

  protected override get controller(): NodeId {
    return this.settings.controller
  }

  /** Returns the local replica of a partition, if there is one. */
  replicaOf(topic: string, index: number): MessagesReplica | undefined {
    return this.messagesOf(partitionName(topic, index))
  }

  /** Returns the local replica of a partition by its name, if there is one. */
  messagesOf(partition: string): MessagesReplica | undefined {
    return this.partitions.get(partition) as MessagesReplica | undefined
  }

  /** Sends a message to another broker. */
  send(to: NodeId, message: unknown): void {
    this.env.send(to, message)
  }

  /** Returns the number by which clients know a broker; -1 for none. */
  numberOf(node: NodeId | null): number {
    return node === null ? -1 : this.settings.brokerNodes.indexOf(node)
  }

  override async receive(message: PartitionedLogMessage, from: NodeId): Promise<void> {
    // Messages of replicas may arrive before the view that creates a partition.
    if ('partition' in message && !this.partitions.has(message.partition)) return
    await super.receive(message, from)
  }

  /** Returns whether the controller has announced a partition. */
  hasPartition(topic: string, index: number): boolean {
    const { topics } = this.cluster
    return Object.hasOwn(topics, topic) && index >= 0 && index < topics[topic].partitions
  }

  /** Returns a text that no other call on any broker has returned. */
  unique(): string {
    return `${this.env.id} ${this.started} ${++this.asked}`
  }

  /** Logs that a feature is missing, and returns this message. Many clients show only the code of an error. */
  refuse(feature: string): string {
    const message = notSimulated(feature)
    this.machine.log(message)
    return message
  }

  /** Returns a number that no other producer has. Each start of a broker has a range of its own. */
  newProducerId(): number {
    const { brokerNodes } = this.settings
    return (
      (this.started * brokerNodes.length + brokerNodes.indexOf(this.env.id)) * 1_000_000 + this.producers++
    )
  }

  /** Creates a topic. Resolves to false if another client has created it, or the controller does not answer in time. */
  async createTopic(name: string, topic: Omit<Topic, 'createdBy'>, timeout: number): Promise<boolean> {
    const createdBy = this.unique()
    await this.change({ type: 'createTopic', name, topic: { ...topic, createdBy } }, timeout)
    const created = this.cluster.topics[name] as Topic | undefined
    return created?.createdBy === createdBy
  }

  /** Adds partitions to a topic. Resolves to false if the controller does not answer in time. */
  async growTopic(name: string, partitions: number, timeout: number): Promise<boolean> {
    const change = { type: 'growTopic', name, partitions } as const
    await this.change(change, timeout)
    return isDone(this.cluster, change)
  }

  /** Replaces the configuration of a topic. Resolves to false if the controller does not answer in time. */
  async configureTopic(name: string, configs: Configs, timeout: number): Promise<boolean> {
    const change = { type: 'configureTopic', name, configs } as const
    await this.change(change, timeout)
    return isDone(this.cluster, change)
  }

  /** Deletes the messages of a partition before an offset. Resolves to false if the controller does not answer in time. */
  async trimTopic(name: string, index: number, start: number, timeout: number): Promise<boolean> {
    const change = {
      type: 'trimTopic',
      name,
      createdBy: this.cluster.topics[name].createdBy,
      index,
      start,
    } as const
    await this.change(change, timeout)
    return isDone(this.cluster, change)
  }

  /** Deletes a topic. Resolves to false if the controller does not answer in time. */
  async deleteTopic(name: string, timeout: number): Promise<boolean> {
    await this.change({ type: 'deleteTopic', name }, timeout)
    return !Object.hasOwn(this.cluster.topics, name)
  }

  protected override ping(): void {
    super.ping()
    for (const { change } of this.waiting) this.env.send(this.controller, change)
    for (const act of this.pulses) act()
    if (this.machine.uptime() >= this.retainsUntil) this.deleteExpired()
  }

  private deleteExpired(): void {
    this.retainsUntil = this.machine.uptime() + RETENTION_CHECK
    for (const [name, { partitions }] of Object.entries(this.cluster.topics))
      for (let i = 0; i < partitions; i++) {
        const replica = this.replicaOf(name, i)
        if (replica?.leads && replica.hasExpired(this.machine.now()))
          void this.trimTopic(name, i, replica.end, RETENTION_CHECK)
      }
  }

  protected override applyView(view: ClusterView): void {
    const isFirst = this.cluster.number === 0
    this.cluster = view as KafkaView
    for (const [name, { replicas }] of Object.entries(view.partitions))
      if (!this.partitions.has(name) && replicas!.includes(this.env.id)) this.add(name)
    for (const [name, { log }] of this.partitions)
      if (!Object.hasOwn(view.partitions, name)) {
        log.truncate(0)
        this.partitions.delete(name)
      }
    for (const [topic, { partitions, configs = {}, starts }] of Object.entries(this.cluster.topics))
      for (let i = 0; i < partitions; i++) {
        const replica = this.replicaOf(topic, i)
        if (replica === undefined) continue
        replica.configure(configs)
        replica.start = starts?.[i] ?? 0
      }
    super.applyView(view)
    if (isFirst) this.whenReady()
    this.waiting = this.waiting.filter((one) => {
      if (!isDone(this.cluster, one.change)) return true
      one.resolve()
      return false
    })
    this.notify()
  }

  private add(name: string): void {
    const replica = name === COORDINATOR ? this.table : new MessagesReplica(name, this.env, this.settings)
    replica.changed = () => this.notify()
    replica.log.recover()
    this.partitions.set(name, replica)
  }

  private notify(): void {
    for (const notify of this.watchers) notify()
  }

  private async change(change: ChangeTopic, timeout: number): Promise<void> {
    if (isDone(this.cluster, change)) return
    this.env.send(this.controller, change)
    await new Promise<void>((resolve) => {
      const waiting = { change, resolve }
      this.waiting.push(waiting)
      this.machine.after(timeout, () => {
        this.waiting = this.waiting.filter((one) => one !== waiting)
        resolve()
      })
    })
  }
}
