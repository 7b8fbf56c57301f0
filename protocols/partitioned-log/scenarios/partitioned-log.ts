import { at, nemesis, type Nemesis, onlyFaults, operator, recovers, seconds, uniform } from 'seedbed'
import { logOffsets } from 'seedbed/check'
import {
  acknowledgedMessagesSurvive,
  partitionClient,
  partitionedLogInvariants,
  partitionedLog as servers,
} from '../index.js'
import { eligibleLeads, entriesCutOff, messagesLost, partitionedLogSometimes } from '../sometimes.js'
import {
  enoughInSync,
  everyoneInSync,
  oneLeaderAnEpoch,
  pollsShowMessages,
} from '../invariants/replication.js'
import { everyKindAnswered } from '../../replicated-log/progress.js'
import { lateMessages } from '../../common/faults.js'
import { messagesWorkload } from './messages-workload.js'
import { ownScenarioOf } from '../../common/own-scenario.js'
import { byOptionsOfServers } from '../../common/options-of-servers.js'
import { serversReturn } from '../../common/fault-models.js'

const ownScenario = ownScenarioOf('partitioned-log')

/** Partitions with a leader and replicas, under every fault that they should survive. @public */
export const partitionedLog = ownScenario({
  name: 'partitioned-log',
  summary: 'partitions with in-sync replicas: no acknowledged message is lost, and each is written once',
  parameters: { brokers: 3, partitions: 2, minInSync: 2, clients: 4, operations: 60, seconds: 10 },
  shrinks: { clients: 1, partitions: 1 },
  build: ({ brokers, partitions, minInSync, clients, operations, seconds: length }) => ({
    servers: {
      count: 1 + brokers,
      process: servers({ partitions, minInSync }),
      groups: { controller: 'n1' },
    },
    clients: {
      count: clients,
      process: partitionClient(),
      workload: messagesWorkload({ partitions, operations, polls: 0.5 }),
    },
    network: { latency: uniform(1, 10) },
    faults: [
      nemesis(),
      operator({
        every: [500, 2_000],
        gives: ({ random }) => ({
          node: 'controller',
          command: 'elect',
          given: { partition: `p${random.int(0, partitions - 1)}`, to: `n${random.int(2, brokers + 1)}` },
        }),
      }),
    ],
    // The controller must come back to name new leaders, and all servers must keep the data that they have flushed.
    faultModel: serversReturn,
    duration: seconds(length),
    checks: [
      ...partitionedLogInvariants,
      logOffsets(),
      recovers({ within: seconds(5) }),
      ...byOptionsOfServers({ minInSync }, (given) => [enoughInSync(given)]),
      everyoneInSync,
      pollsShowMessages,
      everyKindAnswered,
    ],
    sometimes: partitionedLogSometimes,
  }),
})

/**
 * An operator changes the leader again and again, while producers send many messages and some brokers learn of each change late. So the
 * logs of the brokers often differ at several epochs.
 * @public
 */
export const partitionedLogElections = ownScenario({
  name: 'partitioned-log-elections',
  summary: 'the leader changes many times per second, and the logs of the brokers differ at several epochs',
  parameters: { brokers: 3, clients: 6, operations: 120, seconds: 3 },
  shrinks: { clients: 1 },
  build: ({ brokers, clients, operations, seconds: length }) => ({
    servers: {
      count: 1 + brokers,
      process: servers({ partitions: 1 }),
      groups: { controller: 'n1' },
    },
    clients: {
      count: clients,
      process: partitionClient(),
      workload: messagesWorkload({ partitions: 1, operations, polls: 0.2 }),
    },
    network: { latency: uniform(1, 10) },
    faults: [
      lateMessages({ type: 'view', by: [20, 150], every: [20, 100] }),
      operator({
        every: [5, 200],
        gives: ({ random }) => ({
          node: 'controller',
          command: 'elect',
          given: { partition: 'p0', to: `n${random.int(2, brokers + 1)}` },
        }),
      }),
    ],
    faultModel: onlyFaults('rule'),
    duration: seconds(length),
    checks: [...partitionedLogInvariants, logOffsets(), recovers({ within: seconds(5) }), everyoneInSync],
    sometimes: [entriesCutOff],
  }),
})

/** Disconnects one follower after the other, and then crashes the leader. */
const oneAfterTheOther: Nemesis = ({ random, servers, clients }) => {
  const begin = random.int(500, 2_000)
  const alone = begin + random.int(400, 800)
  const cutOff = (id: string, from: number) => {
    const others = [...servers, ...clients].filter((one) => one !== id)
    return at(from).partition([id], others).until(4_000)
  }
  return [
    cutOff('n4', begin),
    cutOff('n3', alone),
    at(alone + random.int(250, 400))
      .crash('n2', { restartAfter: random.int(5, 50) })
      .until(4_000),
  ]
}

/**
 * The last replica standing, as described in KIP-966
 * (https://cwiki.apache.org/confluence/display/KAFKA/KIP-966%3A+Eligible+Leader+Replicas). The operating system decides when
 * entries are flushed. The last replica in sync restarts without its newest entries and leads again. The others cut their logs to
 * match it, so the last copies of acknowledged messages are lost. With `--set eligible=true` the controller knows a replica that
 * has all messages and makes it the leader.
 * @public
 */
export const partitionedLogLastReplica = ownScenario({
  name: 'partitioned-log-last-replica',
  summary:
    'KIP-966: the last replica in sync restarts without its newest entries and leads again (expected; --set tolerated=0 reports the lost messages)',
  parameters: { eligible: false, clients: 4, operations: 60, seconds: 6, tolerated: 400 },
  choices: { eligible: [false, true] },
  shrinks: { clients: 1 },
  build: ({ eligible, clients, operations, seconds: length, tolerated }) => ({
    servers: {
      count: 4,
      process: servers({ partitions: 1, flushInterval: seconds(3), eligibleLeaders: eligible }),
    },
    clients: {
      count: clients,
      process: partitionClient(),
      workload: messagesWorkload({ partitions: 1, operations, polls: 0 }),
    },
    network: { latency: uniform(1, 10) },
    faults: oneAfterTheOther,
    faultModel: onlyFaults('partition', 'crash'),
    schedules: false,
    duration: seconds(length),
    checks: [
      oneLeaderAnEpoch,
      acknowledgedMessagesSurvive({ except: eligible ? 0 : tolerated }),
      recovers({ within: seconds(5) }),
    ],
    sometimes: [eligible ? eligibleLeads : messagesLost],
  }),
})
