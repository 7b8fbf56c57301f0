import { type Check, nemesis, recovers, seconds, uniform, type Workload } from 'seedbed'
import { leadsToRecord, logOffsets, recordedOnce } from 'seedbed/check'
import {
  Consumer,
  type LogEntry,
  partitionClient,
  partitionedLog,
  partitionedLogInvariants,
} from '../index.js'
import { allComesOut } from '../invariants/replication.js'
import { commitRefused, consumerGroupSometimes, transactionAborted } from '../sometimes.js'
import { logFile } from '../partition-log.js'
import { OUTPUT } from '../controller.js'
import { PROCESSED } from '../consumer.js'
import { livingConsumersStay, silentConsumersLeave } from '../invariants/groups.js'
import { messagesWorkload } from './messages-workload.js'
import { ownScenarioOf } from '../../common/own-scenario.js'
import { byOptionsOfServers } from '../../common/options-of-servers.js'
import { partitionedLogSettings } from '../options.js'
import { serversReturn } from '../../common/fault-models.js'

const ownScenario = ownScenarioOf('partitioned-log')

const BROKERS = 3

interface Processed {
  readonly message: string
}

const messageOf = (record: LogEntry | Processed): unknown =>
  'message' in record ? record.message : record.value

/** Checks that no message is processed twice. */
const atMostOnce = recordedOnce<Processed>(PROCESSED, messageOf)

/**
 * Checks that each message in the log is processed in the end.
 *
 * @param backlog - the time that one consumer needs for all messages, ms
 */
const atLeastOnce = (partitions: number, backlog = 0): readonly Check[] =>
  Array.from({ length: partitions }, (_, i) =>
    leadsToRecord<LogEntry | Processed>(logFile(`p${i}`), PROCESSED, {
      key: messageOf,
      within: seconds(5) + backlog,
    }),
  )

/** Returns the checks for consumers that commit before they process messages, and for those that commit after it. */
const promises = (
  partitions: number,
  commits: readonly ('before' | 'after')[],
  backlog: number,
): readonly Check[] =>
  commits.flatMap((commit) => (commit === 'before' ? [atMostOnce] : atLeastOnce(partitions, backlog)))

/**
 * Consumers that share the partitions of a log. If they commit first, a crash skips messages. If they process first, a crash
 * repeats some of them. With `--set tolerated=false` both guarantees are checked.
 * @public
 */
export const consumerGroups = ownScenario({
  name: 'consumer-groups',
  summary:
    'consumers commit before or after they process messages: at most once, or at least once (--set tolerated=false checks both)',
  parameters: {
    commit: 'after',
    consumers: 3,
    partitions: 2,
    clients: 2,
    operations: 40,
    seconds: 6,
    work: 40,
    tolerated: true,
  },
  choices: { commit: ['before', 'after'] },
  shrinks: { clients: 1, consumers: 1, partitions: 1 },
  build: ({ commit, consumers, partitions, clients, operations, seconds: length, work, tolerated }) => ({
    servers: {
      count: 1 + BROKERS + consumers,
      process: partitionedLog({ partitions, brokers: BROKERS, commit, work }),
      groups: {
        controller: 'n1',
        consumers: Array.from({ length: consumers }, (_, i) => `n${2 + BROKERS + i}`),
      },
    },
    clients: {
      count: clients,
      process: partitionClient({ brokers: BROKERS }),
      workload: messagesWorkload({ partitions, operations, polls: 0 }),
    },
    network: { latency: uniform(1, 10) },
    faults: nemesis(),
    faultModel: serversReturn,
    duration: seconds(length),
    checks: [
      ...partitionedLogInvariants,
      ...promises(partitions, tolerated ? [commit] : ['before', 'after'], clients * operations * work),
      ...byOptionsOfServers(partitionedLogSettings(), (given) => [livingConsumersStay(given)]),
      ...byOptionsOfServers(partitionedLogSettings(), (given) => [silentConsumersLeave(given)]),
      recovers({ within: seconds(5) }),
    ],
    sometimes: consumerGroupSometimes,
  }),
})

/** A consumer that sometimes needs longer for a message than a session lasts. */
class SlowConsumer extends Consumer {
  protected override async processMessage(message: unknown): Promise<void> {
    if (this.env.random('slow').chance(0.1)) await this.env.sleep(2 * this.settings.session)
    await super.processMessage(message)
  }
}

/** A consumer like Kafka's before KIP-62: it sends no heartbeats while it processes a message. */
class BusyConsumer extends SlowConsumer {
  private isBusy = false

  protected override async heartbeat(): Promise<void> {
    if (!this.isBusy) await super.heartbeat()
  }

  protected override async processMessage(message: unknown): Promise<void> {
    this.isBusy = true
    await super.processMessage(message)
    this.isBusy = false
  }
}

/** Delays a workload until all consumers have joined. */
const later = (workload: Workload): Workload => ({
  ...workload,
  draw: (site) =>
    workload
      .draw({ ...site, duration: site.duration - 500 })
      .map(({ at, input }) => ({ at: at + 500, input })),
})

/**
 * A message is processed twice without any failure (dpkp/kafka-python#544). Processing takes longer than the session, so the
 * group treats the consumer as dead and assigns the partition to another one. The first consumer finishes its work, and its
 * commit is refused. With `--set heartbeats=background` the consumer stays in the group.
 * @public
 */
export const consumerGroupsSlowMessage = ownScenario({
  name: 'consumer-groups-slow-message',
  summary:
    'a slow consumer is treated as dead, and its message is processed twice (expected; --set tolerated=false reports it)',
  parameters: { heartbeats: 'between-messages', clients: 2, operations: 20, seconds: 6, tolerated: true },
  choices: { heartbeats: ['between-messages', 'background'] },
  shrinks: { clients: 1 },
  build: ({ heartbeats, clients, operations, seconds: length, tolerated }) => {
    const isBusy = heartbeats === ('between-messages' as string)
    return {
      servers: {
        count: 6,
        process: partitionedLog({ brokers: 3 }, { consumer: isBusy ? BusyConsumer : SlowConsumer }),
      },
      clients: {
        count: clients,
        process: partitionClient({ brokers: 3 }),
        workload: later(messagesWorkload({ partitions: 2, operations, polls: 0 })),
      },
      network: { latency: uniform(1, 10) },
      duration: seconds(length),
      checks: [
        ...(isBusy && tolerated ? [] : [atMostOnce]),
        ...atLeastOnce(2),
        recovers({ within: seconds(5) }),
      ],
      sometimes: isBusy ? [commitRefused] : [],
    }
  },
})

/**
 * Consumers that send results in one transaction with their offsets. Each result appears once in the output, also after crashes.
 * `log-offsets` detects duplicates.
 * @public
 */
export const consumerGroupsTransactions = ownScenario({
  name: 'consumer-groups-transactions',
  summary:
    'consumers commit offsets and results in one transaction: each message is processed effectively once',
  parameters: { consumers: 3, partitions: 2, clients: 2, operations: 60, seconds: 6 },
  shrinks: { clients: 1, consumers: 1, partitions: 1 },
  build: ({ consumers, partitions, clients, operations, seconds: length }) => ({
    servers: {
      count: 1 + BROKERS + consumers,
      process: partitionedLog({ partitions, brokers: BROKERS, commit: 'with-output' }),
    },
    clients: {
      count: clients,
      process: partitionClient({ brokers: BROKERS }),
      workload: messagesWorkload({ partitions, operations, polls: 0.4, polled: OUTPUT }),
    },
    network: { latency: uniform(1, 10) },
    faults: nemesis(),
    faultModel: serversReturn,
    duration: seconds(length),
    checks: [
      ...partitionedLogInvariants,
      logOffsets(),
      ...byOptionsOfServers(partitionedLogSettings(), (given) => [livingConsumersStay(given)]),
      allComesOut({ within: seconds(5) }),
      recovers({ within: seconds(5) }),
    ],
    sometimes: [...consumerGroupSometimes, transactionAborted],
  }),
})
