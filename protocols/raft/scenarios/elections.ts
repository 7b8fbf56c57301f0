import { at, linearizable, type Nemesis, recovers, seconds } from 'seedbed'
import { kv as kvModel } from 'seedbed/check'
import { kv, raft, raftInvariants, raftOperator } from '../index.js'
import { handsOver } from '../invariants/membership.js'
import { hasty, streaming } from '../options.js'
import { leaderHearsMajority, requestsTakenUp, steadyLeader, votersWait } from '../invariants/leaders.js'
import { raftSometimes, streamingSometimes } from '../sometimes.js'
import { everyKindAnswered, leaderStays, retriesAnswered } from '../../replicated-log/progress.js'
import { withoutOperator } from '../../common/workloads.js'
import { ownScenario } from '../../common/own-scenario.js'
import { byOptionsOfServers } from '../../common/options-of-servers.js'
import { kvOnLog, kvUnderElections } from '../../common/kv-on-log.js'

/**
 * Raft without pre-vote, with election timeouts near the latency of the network: elections overlap, split and follow
 * each other.
 * @public
 */
export const raftElections = ownScenario({
  name: 'raft-elections',
  summary: 'election timeouts too short for the network: constant elections',
  parameters: { servers: 5, clients: 4, keys: 2, operations: 100, seconds: 15, latency: 20 },
  shrinks: { servers: 3, clients: 1 },
  build: ({ servers, ...sizes }) => ({
    servers: { count: servers, process: raft({ stateMachine: kv, ...hasty }) },
    ...kvUnderElections(sizes),
    checks: [
      ...raftInvariants,
      ...byOptionsOfServers({ electionTimeout: hasty.electionTimeout }, ({ electionTimeout: [timeout] }) => [
        votersWait({ timeout }),
      ]),
      requestsTakenUp,
      linearizable(kvModel()),
      recovers({ within: seconds(30) }),
      retriesAnswered({ within: seconds(1) }),
      leaderStays({ lasting: 500, within: seconds(30) }),
      everyKindAnswered,
    ],
    sometimes: raftSometimes,
  }),
})

/** Cuts off one server at a time. */
const isolateOneServerAtATime: Nemesis = ({ random, duration, servers }) => {
  const faults = []
  for (let ms = 1_500; ms < duration - 3_000; ms += random.int(2_500, 4_000)) {
    const one = random.pick(servers)
    const others = servers.filter((id) => id !== one)
    faults.push(at(ms).partition([one], others).lasting(random.int(800, 2_000)))
  }
  return faults
}

/** A server returns after a partition. With pre-vote, it does not depose the leader. @public */
export const raftRejoin = ownScenario({
  name: 'raft-rejoin',
  summary: 'a server that was cut off rejoins without deposing the leader',
  parameters: { servers: 5, clients: 2, keys: 2, operations: 40, seconds: 15 },
  shrinks: { servers: 3, clients: 1 },
  build: ({ servers, ...sizes }) => ({
    servers: { count: servers, process: raft({ stateMachine: kv }) },
    ...kvOnLog(sizes, { faults: isolateOneServerAtATime }),
    checks: [
      ...raftInvariants,
      steadyLeader({ after: 150 }),
      linearizable(kvModel()),
      recovers({ within: seconds(5) }),
      leaderHearsMajority({ within: 900 }),
      leaderStays({ lasting: 1_000, within: seconds(5) }),
      everyKindAnswered,
    ],
  }),
})

/** Leadership transfers all the time, with batching, pipelining, parallel disk writes and leases. @public */
export const raftTransfers = ownScenario({
  name: 'raft-transfers',
  summary: 'leadership transfers under load, with batching and pipelining',
  parameters: { servers: 5, clients: 5, keys: 2, operations: 150, seconds: 15, latency: 5 },
  build: ({ servers, ...sizes }) => ({
    servers: { count: servers, process: raft({ stateMachine: kv, ...streaming }) },
    ...kvUnderElections(sizes, {
      client: raftOperator,
      mix: { get: 8 },
      operator: {
        client: 'c1',
        every: [200, 600],
        command: (random) => ({ f: 'transferLeadership', to: `n${random.int(1, servers)}` }),
      },
    }),
    checks: [
      ...raftInvariants,
      withoutOperator(linearizable(kvModel())),
      recovers({ within: seconds(30) }),
      everyKindAnswered,
    ],
    sometimes: [...raftSometimes, ...streamingSometimes],
  }),
})

/** Crashes one server for a third of the run. */
const crashOneServer: Nemesis = ({ random, duration, servers }) => [
  at(Math.round(duration / 4))
    .crash(random.pick(servers))
    .lasting(Math.round(duration / 3)),
]

/**
 * Leadership transfers in a healthy network, with one server down for a while. A running target must become the next
 * leader.
 * @public
 */
export const raftHandovers = ownScenario({
  name: 'raft-handovers',
  summary: 'leadership transfers in a healthy network: the chosen server leads next',
  parameters: { clients: 4, keys: 2, operations: 150, seconds: 12, latency: 5 },
  shrinks: { clients: 1 },
  build: (sizes) => ({
    servers: { count: 5, process: raft({ stateMachine: kv, ...streaming }) },
    ...kvOnLog(sizes, {
      client: raftOperator,
      clientOptions: { retry: [100, 140], timeout: 3_000 },
      mix: { get: 2 },
      operator: {
        client: 'c1',
        every: [500, 800],
        command: (random) => ({ f: 'transferLeadership', to: `n${random.int(1, 5)}` }),
      },
      faults: crashOneServer,
    }),
    // The checks depend on the duration of a transfer.
    schedules: false,
    checks: [
      ...raftInvariants,
      ...byOptionsOfServers({ electionTimeout: [150, 300] }, ({ electionTimeout: [, longest] }) => [
        handsOver({ within: Math.max(400, longest + 100), settled: Math.max(250, longest - 50) }),
      ]),
      withoutOperator(linearizable(kvModel())),
      recovers({ within: seconds(10) }),
    ],
    sometimes: [
      ...raftSometimes.filter(({ name }) => name === 'leader change'),
      ...streamingSometimes.filter(({ name }) => name === 'a leader that another had told to lead'),
    ],
  }),
})
