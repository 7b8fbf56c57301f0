import {
  PartitionReplica,
  type LogEntry,
  type PartitionedLogSettings,
} from 'seedbed/protocols/partitioned-log'
import { logFile } from '../../protocols/partitioned-log/internal.js'
import type { HostEnv, NodeId } from 'seedbed'

/** The configuration of a topic by name, as clients write it. It replaces the settings of the brokers. */
export type Configs = Readonly<Record<string, string>>

/** The settings of a broker. */
export interface BrokerSettings extends PartitionedLogSettings {
  /** The nodes of all brokers. The position of a node is the number by which clients know it. */
  readonly brokerNodes: readonly NodeId[]
  /** The node that decides which brokers lead. */
  readonly controller: NodeId
  readonly port: number
  /** `log.flush.interval.messages`. */
  readonly flushMessages: number
  /** `auto.create.topics.enable`. */
  readonly autoCreate: boolean
  /** Whether it answers like a broker without ZooKeeper while it creates a topic. */
  readonly kraft: boolean
  /** `num.partitions`. */
  readonly numPartitions: number
  /** `default.replication.factor`. */
  readonly replicationFactor: number
  /** `group.initial.rebalance.delay.ms`. */
  readonly rebalanceDelay: number
  readonly minSession: number
  readonly maxSession: number
  /** `transaction.max.timeout.ms`. */
  readonly maxTransaction: number
  /** `message.max.bytes`. */
  readonly maxBytes: number
}

/** A broker's copy of a partition, on top of `protocols/partitioned-log`. */
export class KafkaReplica extends PartitionReplica {
  /** Called after each change of the messages that clients can read, and when another broker leads. */
  changed: () => void = () => {}
  /** The largest batch, bytes. */
  protected maxBytes: number
  /** The configuration of its topic. */
  protected configs: Configs = {}
  private flushMessages: number
  private unflushed = 0

  constructor(
    name: string,
    protected override readonly env: HostEnv,
    protected override readonly settings: BrokerSettings,
  ) {
    super(name, env, settings)
    this.maxBytes = settings.maxBytes
    this.flushMessages = settings.flushMessages
  }

  /** Applies the configuration of its topic. */
  configure(configs: Configs): void {
    this.configs = configs
    this.maxBytes = Number(configs['max.message.bytes'] ?? this.settings.maxBytes)
    this.flushMessages = Number(configs['flush.messages'] ?? this.settings.flushMessages)
  }

  /** Whether `acks=all` is possible: `min.insync.replicas` are in sync. */
  get isSafe(): boolean {
    return this.hasEnough
  }

  /** Whether this broker leads and has committed everything that earlier leaders may have committed. */
  get isLoaded(): boolean {
    return this.leads && this.highWatermark >= this.epochStart
  }

  protected override get controller(): NodeId {
    return this.settings.controller
  }

  protected override append(entries: readonly LogEntry[]): void {
    if (entries.length === 0) return
    this.log.append(entries)
    for (const entry of entries) this.unflushed += this.countIn(entry)
    if (this.unflushed < this.flushMessages) return
    this.unflushed = 0
    this.env.disk.flushOnly([logFile(this.name)])
  }

  /** Returns the number of messages in an entry. */
  protected countIn(_entry: LogEntry): number {
    return 1
  }

  protected override advance(): void {
    const before = this.highWatermark
    super.advance()
    if (this.highWatermark > before) this.changed()
  }

  protected override beginEpoch(): void {
    super.beginEpoch()
    this.changed()
  }
}
