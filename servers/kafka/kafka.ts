import type { NodeId, ProcessFactory } from 'seedbed'
import { defineServer, type Server } from 'seedbed/server'
import type { ControllerSettings } from './controller.js'
import { kafkaMessages } from './describe.js'
import { KafkaNode } from './kafka-node.js'
import {
  brokerOptions,
  clusterOptions,
  type Filled,
  filled,
  type KafkaClusterOptions,
  type KafkaOptions,
  singleBroker,
} from './options.js'

/** The interval at which followers ask their leader, and brokers report to the controller, ms: `replica.fetch.wait.max.ms`. */
const INTERVAL = 500

/**
 * Returns a node that runs a simulated Kafka broker. Programs connect to its name in the scenario with their usual client, such as kafkajs.
 *
 * @throws InputError when an option is unknown or its value is invalid
 *
 * @example
 * ```ts
 * import { programs } from 'seedbed/node'
 * import { kafka } from 'seedbed/kafka'
 * programs({ kafka: kafka({ topics: { orders: 3 } }) }).count // => 1
 * ```
 * @public
 */
export const kafka: Server<KafkaOptions> = defineServer({
  name: 'kafka',
  product: 'Kafka',
  options: brokerOptions,
  prepare: (options) => filled('kafka', { ...singleBroker, ...options }),
  create: (env, given) => new KafkaNode(env, settingsOf(given, [env.id], env.id)),
  messages: kafkaMessages,
  received: (node: KafkaNode) => node.received,
  env: (host, { port }) => ({
    KAFKA_BROKERS: `${host}:${port}`,
    KAFKA_BROKER: `${host}:${port}`,
    KAFKA_BOOTSTRAP_SERVERS: `${host}:${port}`,
    KAFKA_HOST: host,
  }),
  init: {
    images: ['kafka', 'kafka-native', 'cp-kafka', 'cp-server', 'redpanda'],
    packages: ['kafkajs', '@platformatic/kafka'],
    schemes: ['kafka'],
    url: (address) => address,
  },
})

/** A broker or the controller of a cluster. */
const clusterNode = defineServer({
  name: 'kafkaCluster',
  product: 'Kafka',
  options: { ...brokerOptions, ...clusterOptions },
  prepare(options) {
    const { brokers, controller } = nodesOf(options)
    return settingsOf(filled('kafkaCluster', options), brokers, controller)
  },
  create: (env, settings) => new KafkaNode(env, settings),
  messages: kafkaMessages,
  received: (node: KafkaNode) => node.received,
})

function nodesOf({
  name = clusterOptions.name.default,
  brokers = clusterOptions.brokers.default,
}: Pick<KafkaClusterOptions, 'name' | 'brokers'>): {
  readonly brokers: readonly NodeId[]
  readonly controller: NodeId
} {
  return {
    brokers: Array.from({ length: brokers }, (_, i) => `${name}-${i + 1}`),
    controller: `${name}-controller`,
  }
}

/**
 * Returns the nodes of a Kafka cluster: the brokers `kafka-1`, `kafka-2`, … and `kafka-controller`, which decides which broker leads a partition.
 *
 * @throws InputError when an option is unknown or its value is invalid
 *
 * @example
 * ```ts
 * import { programs } from 'seedbed/node'
 * import { kafkaCluster } from 'seedbed/kafka'
 * const servers = programs({ ...kafkaCluster({ topics: { orders: 3 }, 'min.insync.replicas': 2 }) })
 * servers.names // => ['kafka-1', 'kafka-2', 'kafka-3', 'kafka-controller']
 * ```
 * @public
 */
export function kafkaCluster(options: KafkaClusterOptions = {}): Readonly<Record<string, ProcessFactory>> {
  const node = clusterNode(options)
  const { brokers, controller } = nodesOf(options)
  return Object.fromEntries([...brokers, controller].map((name) => [name, node]))
}

function settingsOf(given: Filled, brokerNodes: readonly NodeId[], controller: NodeId): ControllerSettings {
  const replicas = given['default.replication.factor']
  const flushInterval = given['log.flush.interval.ms']
  const topics = Object.entries(given.topics).map(([name, partitions]) => [name, { partitions, replicas }])
  return {
    brokerNodes,
    controller,
    topics: Object.fromEntries(topics) as ControllerSettings['topics'],
    port: given.port,
    flushMessages: given['log.flush.interval.messages'],
    autoCreate: given['auto.create.topics.enable'],
    kraft: given.kraft,
    numPartitions: given['num.partitions'],
    replicationFactor: replicas,
    rebalanceDelay: given['group.initial.rebalance.delay.ms'],
    minSession: given['group.min.session.timeout.ms'],
    maxSession: given['group.max.session.timeout.ms'],
    maxTransaction: given['transaction.max.timeout.ms'],
    maxBytes: given['message.max.bytes'],
    minInSync: given['min.insync.replicas'],
    uncleanElection: given['unclean.leader.election.enable'],
    flushInterval: flushInterval === Infinity ? 0 : flushInterval,
    ping: INTERVAL,
    silence: given['broker.session.timeout.ms'],
    lag: given['replica.lag.time.max.ms'],
    // The other options belong to parts of the protocol that Kafka's requests replace.
    partitions: 0,
    brokers: Infinity,
    eligibleLeaders: true,
    commit: 'after',
    work: 0,
    session: 0,
    cleanup: 'none',
    segment: 1,
    retention: Infinity,
    retained: Infinity,
    reset: 'earliest',
    compactionLag: 0,
    deleteRetention: 0,
  }
}
