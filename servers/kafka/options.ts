import { InputError } from 'seedbed'
import { option, type ServerOption, shown } from 'seedbed/server'

/** Settings of a broker, with the names, units and defaults of `server.properties`. @public */
export interface KafkaSettings {
  /** Whether a client's question for an unknown topic creates it. Default: true. */
  readonly 'auto.create.topics.enable'?: boolean
  /** The number of partitions of topics that are created without one. Default: 1. */
  readonly 'num.partitions'?: number
  /**
   * The number of messages after which a partition is flushed to the disk. A crash of the machine loses unflushed messages, also confirmed ones. 1 flushes
   * before each confirmation. Default: Infinity, the operating system writes them after 30 seconds.
   */
  readonly 'log.flush.interval.messages'?: number
  /** The time after which messages are flushed to the disk, ms. Default: Infinity. */
  readonly 'log.flush.interval.ms'?: number
  /** The time for which an empty consumer group waits for more members before it begins, ms. Default: 3000. */
  readonly 'group.initial.rebalance.delay.ms'?: number
  /** The shortest `session.timeout.ms` that a consumer may ask for. Default: 6000. */
  readonly 'group.min.session.timeout.ms'?: number
  /** The longest `session.timeout.ms` that a consumer may ask for. Default: 1800000. */
  readonly 'group.max.session.timeout.ms'?: number
  /** The longest transaction that a producer may ask for, ms. Default: 900000. */
  readonly 'transaction.max.timeout.ms'?: number
  /** The largest batch that a producer may send, bytes. Default: 1048588. */
  readonly 'message.max.bytes'?: number
}

/** Settings for the replication between brokers, with the names, units and defaults of `server.properties`. @public */
export interface ReplicationSettings {
  /** The number of replicas that must be in sync before a message with `acks=all` is accepted. Default: 1. */
  readonly 'min.insync.replicas'?: number
  /** Whether a replica that is not in sync may lead if no other can. Messages that it lacks are lost. Default: false. */
  readonly 'unclean.leader.election.enable'?: boolean
  /** The number of brokers that have a copy of each topic. Default: 3, or all brokers if there are fewer. Kafka's own default is 1. */
  readonly 'default.replication.factor'?: number
  /** The time for which a replica may lag behind its leader before it is out of sync, ms. Default: 30000. */
  readonly 'replica.lag.time.max.ms'?: number
  /** The time without a heartbeat after which the controller replaces a broker, ms. Default: 9000. */
  readonly 'broker.session.timeout.ms'?: number
}

/** Options of `kafka`. @public */
export interface KafkaOptions extends KafkaSettings {
  /** The topics that exist from the beginning, with the number of their partitions. Default: none. */
  readonly topics?: Readonly<Record<string, number>>
  /** The port on which brokers listen. Default: 9092. */
  readonly port?: number
  /**
   * Whether brokers answer `UNKNOWN_TOPIC_OR_PARTITION` while they create a topic automatically, as Kafka without ZooKeeper does. `subscribe` of kafkajs then
   * fails. Default: false, they answer `LEADER_NOT_AVAILABLE`.
   */
  readonly kraft?: boolean
}

/** Options of `kafkaCluster`. @public */
export interface KafkaClusterOptions extends KafkaOptions, ReplicationSettings {
  /** The beginning of the nodes' names. Default: `kafka`. */
  readonly name?: string
  /** The number of brokers. Default: 3. */
  readonly brokers?: number
}

/** An integer from `min`, or Infinity. */
const limit = <T extends number | undefined>(value: T, min: number): ServerOption<number | T> => {
  const finite = option.integer(value, { min })
  return { ...finite, accepts: (given) => given === Infinity || finite.accepts(given) }
}

export const brokerOptions = {
  port: option.port(9092),
  topics: option.other<Readonly<Record<string, number>>>(
    {},
    'an object such as { orders: 3 }',
    (topics) => typeof topics === 'object' && topics !== null && !Array.isArray(topics),
  ),
  kraft: option.flag(false),
  'auto.create.topics.enable': option.flag(true),
  'num.partitions': limit(1, 1),
  'log.flush.interval.messages': limit(Infinity, 1),
  'log.flush.interval.ms': limit(Infinity, 1),
  'group.initial.rebalance.delay.ms': limit(3000, 0),
  'group.min.session.timeout.ms': limit(6000, 1),
  'group.max.session.timeout.ms': limit(1_800_000, 1),
  'transaction.max.timeout.ms': limit(900_000, 1),
  'message.max.bytes': limit(1_048_588, 0),
}

export const clusterOptions = {
  name: option.other('kafka', 'the beginning of a host name', (name) => typeof name === 'string'),
  brokers: option.integer(3, { min: 1, max: 100 }),
  'min.insync.replicas': limit(1, 1),
  'unclean.leader.election.enable': option.flag(false),
  'default.replication.factor': limit(undefined, 1),
  'replica.lag.time.max.ms': limit(30_000, 1000),
  'broker.session.timeout.ms': limit(9000, 1000),
}

type ValuesOf<T> = { readonly [K in keyof T]: T[K] extends ServerOption<infer Value> ? Value : never }
type AllOptions = ValuesOf<typeof brokerOptions & typeof clusterOptions>

/** The options of a cluster with one broker. */
export const singleBroker = {
  ...Object.fromEntries(Object.entries(clusterOptions).map(([name, one]) => [name, one.default])),
  brokers: 1,
} as ValuesOf<typeof clusterOptions>

/** All options with their defaults. */
export type Filled = AllOptions & { readonly 'default.replication.factor': number }

/**
 * Returns the options with the number of copies, whose default depends on the number of brokers.
 *
 * @param of - the function whose options they are
 * @throws InputError for an invalid topic, and for more copies than brokers
 */
export function filled(of: string, options: AllOptions): Filled {
  const { brokers, 'default.replication.factor': copies = Math.min(3, brokers) } = options
  if (copies > brokers)
    throw new InputError(
      `${of}.default.replication.factor`,
      `${copies} copies need more than ${brokers} brokers`,
    )
  checkTopics(of, options.topics)
  return { ...options, 'default.replication.factor': copies }
}

/** The rules of Kafka for names of topics. */
export const isTopicName = (name: string): boolean => /^[\w.-]{1,249}$/.test(name) && !/^\.\.?$/.test(name)

function checkTopics(of: string, topics: Readonly<Record<string, number>>): void {
  for (const [name, partitions] of Object.entries(topics)) {
    if (!isTopicName(name))
      throw new InputError(
        `${of}.topics`,
        `${shown(name)} is not a name: use letters, digits, ".", "_" and "-"`,
      )
    if (!Number.isInteger(partitions) || partitions < 1 || partitions > 1000)
      throw new InputError(
        `${of}.topics.${name}`,
        `${shown(partitions)} is not a number of partitions from 1 to 1000`,
      )
  }
}
