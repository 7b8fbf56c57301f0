import type { KafkaBroker } from '../broker.js'
import { type Handlers, versions } from '../conversation.js'
import { COORDINATOR, partitionName } from '../controller.js'
import { isTopicName } from '../options.js'
import type { Configs } from '../replica.js'
import { configsOf } from '../topic-configs.js'
import { errors } from '../wire/errors.js'
import type { Response } from '../wire/messages.js'
import { rejectionOf } from './configs.js'

type ClusterRequests =
  | 'ApiVersions'
  | 'SaslHandshake'
  | 'SaslAuthenticate'
  | 'Metadata'
  | 'FindCoordinator'
  | 'CreateTopics'
  | 'CreatePartitions'
  | 'DeleteTopics'

/** The ways to log in that work with any password. */
const MECHANISMS = ['PLAIN', 'OAUTHBEARER']

/** The topics in which Kafka keeps its own state. */
const INTERNAL = ['__consumer_offsets', '__transaction_state']

/** The value for "not requested" in the field for allowed operations. */
const NO_OPERATIONS = -(2 ** 31)

/** Handles the requests about connections, brokers and topics. */
export function clusterHandlers(broker: KafkaBroker): Pick<Handlers, ClusterRequests> {
  const { settings } = broker
  const { brokerNodes, port } = settings
  const brokers = brokerNodes.map((host, id) => ({ id, host, port }))

  /** Returns the error for a topic that cannot be created. */
  const errorOfTopic = (name: string, partitions: number, replicas: number): number => {
    const { topics } = broker.cluster
    if (Object.hasOwn(topics, name)) return errors.TOPIC_ALREADY_EXISTS
    if (INTERNAL.includes(name)) broker.refuse(`the topic ${name}`)
    // The names of Kafka's metrics do not distinguish these two characters.
    const collides = Object.keys(topics).some((one) => one.replaceAll('.', '_') === name.replaceAll('.', '_'))
    if (!isTopicName(name) || collides || INTERNAL.includes(name)) return errors.INVALID_TOPIC_EXCEPTION
    if (partitions < 1) return errors.INVALID_PARTITIONS
    return replicas < 1 || replicas > brokers.length ? errors.INVALID_REPLICATION_FACTOR : errors.NONE
  }

  /** Returns the error for a client that chooses the brokers of partitions. With one broker, there is no choice. */
  const errorOfAssignments = (assignments: readonly { readonly brokers: readonly number[] }[]) => {
    const error = errors.INVALID_REPLICA_ASSIGNMENT
    if (assignments.length > 0 && brokers.length > 1)
      return { error, message: broker.refuse('the assignment of replicas by a client') }
    return assignments.every((one) => one.brokers.join() === '0') ? undefined : { error }
  }

  /** Creates a topic and returns the error for the client. */
  const create = async (
    name: string,
    partitions: number,
    replicas: number,
    timeout: number,
    configs: Configs = {},
  ): Promise<number> => {
    const error = errorOfTopic(name, partitions, replicas)
    if (error !== errors.NONE) return error
    const topic = { partitions, replicas, ...(Object.keys(configs).length > 0 && { configs }) }
    const isCreated = await broker.createTopic(name, topic, timeout)
    if (isCreated) return errors.NONE
    return Object.hasOwn(broker.cluster.topics, name) ? errors.TOPIC_ALREADY_EXISTS : errors.REQUEST_TIMED_OUT
  }

  return {
    ApiVersions: () => versions,

    SaslHandshake({ mechanism }) {
      if (MECHANISMS.includes(mechanism)) return { mechanisms: MECHANISMS }
      broker.refuse(`the SASL mechanism ${mechanism}`)
      return { error: errors.UNSUPPORTED_SASL_MECHANISM, mechanisms: MECHANISMS }
    },

    SaslAuthenticate: () => ({}),

    Metadata({ topics: asked, autoCreate }, _asker, version): Response<'Metadata'> {
      const { topics } = broker.cluster
      const isForAll = asked === null || (version === 0 && asked.length === 0)
      const names = isForAll ? Object.keys(topics) : asked.map(({ name }) => name)
      const creates = autoCreate && settings.autoCreate
      const missing =
        creates && !settings.kraft ? errors.LEADER_NOT_AVAILABLE : errors.UNKNOWN_TOPIC_OR_PARTITION
      for (const name of names)
        if (!Object.hasOwn(topics, name) && creates)
          void create(name, settings.numPartitions, settings.replicationFactor, 30_000)
      return {
        brokers,
        clusterId: 'seedbed',
        // Clients send changes of topics to this broker, which forwards them.
        controller: broker.numberOf(broker.id),
        operations: NO_OPERATIONS,
        topics: names.map((name) => {
          const operations = NO_OPERATIONS
          if (!isTopicName(name) || (creates && errorOfTopic(name, 1, 1) === errors.INVALID_TOPIC_EXCEPTION))
            return { name, operations, error: errors.INVALID_TOPIC_EXCEPTION }
          if (!Object.hasOwn(topics, name)) return { name, operations, error: missing }
          const partitions = Array.from({ length: topics[name].partitions }, (_, i) =>
            describe(broker, name, i),
          )
          return { name, operations, partitions }
        }),
      }
    },

    FindCoordinator({ key, keys }) {
      const { leader } = broker.cluster.partitions[COORDINATOR]
      const found =
        leader === null
          ? { id: -1, host: '', port: -1, error: errors.COORDINATOR_NOT_AVAILABLE }
          : brokers[broker.numberOf(leader)]
      return { ...found, key, coordinators: keys.map((one) => ({ ...found, key: one })) }
    },

    CreateTopics: async ({ topics, timeout, validateOnly }) => ({
      topics: await Promise.all(
        topics.map(async ({ name, partitions: count, replicas: copies, assignments, configs: entries }) => {
          const configs = configsOf(entries)
          const problem = rejectionOf(broker, configs)
          if (problem !== undefined) return { name, error: errors.INVALID_CONFIG, message: problem }
          const refused = errorOfAssignments(assignments)
          if (refused !== undefined) return { name, ...refused }
          const partitions = assignments.length || (count === -1 ? settings.numPartitions : count)
          const asked = assignments[0]?.brokers.length ?? copies
          const replicas = asked === -1 ? settings.replicationFactor : asked
          const error = validateOnly
            ? errorOfTopic(name, partitions, replicas)
            : await create(name, partitions, replicas, timeout, configs)
          const message = error === errors.TOPIC_ALREADY_EXISTS ? `Topic '${name}' already exists.` : null
          return { name, error, message, partitions, replicas }
        }),
      ),
    }),

    CreatePartitions: async ({ topics, timeout, validateOnly }) => ({
      topics: await Promise.all(
        topics.map(async ({ name, count, assignments }) => {
          const topic = Object.hasOwn(broker.cluster.topics, name) ? broker.cluster.topics[name] : undefined
          if (topic === undefined) return { name, error: errors.UNKNOWN_TOPIC_OR_PARTITION }
          if (count <= topic.partitions) {
            const message = `Topic currently has ${topic.partitions} partitions, which is higher than the requested ${count}.`
            return { name, error: errors.INVALID_PARTITIONS, message }
          }
          const refused = errorOfAssignments(assignments ?? [])
          if (refused !== undefined) return { name, ...refused }
          const isDone = validateOnly || (await broker.growTopic(name, count, timeout))
          return { name, error: isDone ? errors.NONE : errors.REQUEST_TIMED_OUT }
        }),
      ),
    }),

    DeleteTopics: async ({ names, timeout }) => ({
      topics: await Promise.all(
        names.map(async (name) => {
          if (!Object.hasOwn(broker.cluster.topics, name))
            return { name, error: errors.UNKNOWN_TOPIC_OR_PARTITION }
          const isDeleted = await broker.deleteTopic(name, timeout)
          return { name, error: isDeleted ? errors.NONE : errors.REQUEST_TIMED_OUT }
        }),
      ),
    }),
  }
}

function describe(broker: KafkaBroker, topic: string, index: number) {
  const state = broker.cluster.partitions[partitionName(topic, index)]
  const numbers = (nodes: readonly string[] = []): readonly number[] =>
    nodes.map((node) => broker.numberOf(node))
  return {
    error: state.leader === null ? errors.LEADER_NOT_AVAILABLE : errors.NONE,
    index,
    leader: broker.numberOf(state.leader),
    leaderEpoch: state.epoch,
    replicas: numbers(state.replicas),
    inSync: numbers(state.inSync),
  }
}
