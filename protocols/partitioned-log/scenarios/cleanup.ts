import { everyFaultBut, nemesis, operator, recovers, seconds, uniform, type Workload } from 'seedbed'
import {
  partitionClient,
  partitionedLog,
  partitionedLogInvariants,
  type PartitionOperation,
  TableReader,
} from '../index.js'
import {
  compactionKeepsNewest,
  deleteMarkersStay,
  skippedMessagesTold,
  tablesEqualLog,
} from '../invariants/cleanup.js'
import { compactionSometimes, expirySometimes } from '../sometimes.js'
import type { KeyedValue } from '../messages.js'
import { logStartCommitted } from '../invariants/replication.js'
import { messagesStayInTime } from '../invariants/retention.js'
import { messagesWorkload } from './messages-workload.js'
import { logOffsets } from 'seedbed/check'
import { ownScenarioOf } from '../../common/own-scenario.js'
import { byOptionsOfServers } from '../../common/options-of-servers.js'
import { serversReturn } from '../../common/fault-models.js'

const ownScenario = ownScenarioOf('partitioned-log')

const BROKERS = 3

/** Returns a workload of messages that each set or delete a key. */
function changes(keys: number, partitions: number, operations: number): Workload {
  const messages = messagesWorkload({ partitions, operations, polls: 0 })
  return {
    draw: (site) =>
      messages.draw(site).map(({ at, input }) => {
        const { value, ...send } = input as Extract<PartitionOperation, { f: 'send' }>
        const isDeleted = site.random.chance(0.3)
        const change = { key: `k${site.random.int(0, keys - 1)}`, value: isDeleted ? null : value }
        return { at, input: { ...send, value: change satisfies KeyedValue } }
      }),
    probe: ({ client, random, asked = 0 }): PartitionOperation => ({
      f: 'send',
      key: `p${random.int(0, partitions - 1)}`,
      value: { key: 'last', value: `${client}.${asked}` },
    }),
  }
}

/**
 * A log that keeps the newest message of each key, and servers that build tables from it. A table is in memory. After a crash it
 * is built again from the log, and must contain all committed changes.
 * @public
 */
export const partitionedLogCompacted = ownScenario({
  name: 'partitioned-log-compacted',
  summary:
    'a log keeps the newest message of each key: tables that are built from it after crashes miss no change and no delete',
  parameters: {
    readers: 2,
    partitions: 2,
    keys: 6,
    deleteRetention: 500,
    clients: 3,
    operations: 50,
    seconds: 6,
  },
  shrinks: { clients: 1, readers: 1, partitions: 1 },
  build: ({ readers, partitions, keys, deleteRetention, clients, operations, seconds: length }) => ({
    servers: {
      count: 1 + BROKERS + readers,
      process: partitionedLog(
        { partitions, brokers: BROKERS, cleanup: 'compact', deleteRetention },
        { consumer: TableReader },
      ),
    },
    clients: {
      count: clients,
      process: partitionClient({ brokers: BROKERS }),
      workload: changes(keys, partitions, operations),
    },
    network: { latency: uniform(1, 10) },
    faults: nemesis(),
    // The retention of delete markers is measured by monotonic clocks, so clock drift is left out. Wrong wall clocks have no
    // effect.
    faultModel: everyFaultBut(
      'byzantine',
      'kill',
      'lying-flush',
      'lost-record',
      'corrupt-record',
      'clock-drift',
    ),
    duration: seconds(length),
    checks: [
      ...partitionedLogInvariants,
      compactionKeepsNewest,
      ...byOptionsOfServers({ deleteRetention }, (given) => [deleteMarkersStay(given.deleteRetention)]),
      tablesEqualLog({ within: seconds(5) }),
      recovers({ within: seconds(5) }),
    ],
    sometimes: compactionSometimes,
  }),
})

/**
 * Old messages are removed before some clients have read them. These clients receive the skipped offsets and continue according
 * to `reset`.
 * @public
 */
export const partitionedLogRetention = ownScenario({
  name: 'partitioned-log-retention',
  summary:
    'old messages are removed by age and number: late readers receive the skipped offsets, and continue at the oldest message or at the end',
  parameters: {
    reset: 'earliest',
    retention: 1_000,
    retained: 15,
    brokers: 3,
    partitions: 2,
    clients: 4,
    operations: 60,
    seconds: 10,
  },
  choices: { reset: ['earliest', 'latest'] },
  shrinks: { clients: 1, partitions: 1 },
  build: ({ reset, retention, retained, brokers, partitions, clients, operations, seconds: length }) => ({
    servers: {
      count: 1 + brokers,
      process: partitionedLog({ partitions, cleanup: 'delete', retention, retained }),
      groups: { controller: 'n1' },
    },
    clients: {
      count: clients,
      process: partitionClient({ reset }),
      workload: messagesWorkload({ partitions, operations, polls: 0.3 }),
    },
    network: { latency: uniform(1, 10) },
    faults: [
      nemesis(),
      // Brokers that lead again after they have cut their logs.
      operator({
        every: [50, 500],
        gives: ({ random }) => ({
          node: 'controller',
          command: 'elect',
          given: { partition: `p${random.int(0, partitions - 1)}`, to: `n${random.int(2, brokers + 1)}` },
        }),
      }),
    ],
    faultModel: serversReturn,
    duration: seconds(length),
    checks: [
      ...partitionedLogInvariants,
      logStartCommitted,
      ...byOptionsOfServers({ retention, retained }, (given) => [messagesStayInTime(given)]),
      skippedMessagesTold,
      logOffsets(),
      recovers({ within: seconds(5) }),
    ],
    sometimes: expirySometimes,
  }),
})
