import { at, kvWorkload, nemesis, recovers, seconds, uniform, type Nemesis } from 'seedbed'
import { catchesUp } from 'seedbed/protocols/replicated-log'
import { zookeeper as servers, zookeeperInvariants, zookeeperStore } from '../index.js'
import { linearizableWrites, membersListed, sessionsInTime } from '../invariants.js'
import { zookeeperSometimes } from '../sometimes.js'
import { ownScenario } from '../../common/own-scenario.js'
import { honestDisks } from '../../common/fault-models.js'

/**
 * Pauses the leader until the others have elected a new one. Then clients that have seen later states connect to the old leader
 * before it notices. The last server leads, because it wins an election among equals.
 */
const pausedLeader: Nemesis = ({ random, duration, servers, clients }) => {
  const from = random.int(0, duration / 2)
  return [
    at(from).pause(servers.at(-1)!).lasting(900),
    at(from + 700)
      .partition(clients, servers.slice(0, -1))
      .lasting(400),
  ]
}

/** A store on ZooKeeper, under every fault that it should survive, at its servers and its clients. @public */
export const zookeeper = ownScenario({
  name: 'zookeeper',
  summary: 'nodes, watches, sessions and ephemeral nodes on ZAB, and clients that change servers',
  parameters: { servers: 3, clients: 4, keys: 5, operations: 80, seconds: 4, timeout: 200, snapshots: 60 },
  shrinks: { servers: 3, clients: 1 },
  build: ({ servers: count, clients, keys, operations, seconds: length, timeout, snapshots }) => ({
    servers: { count, process: servers({ snapshotThreshold: snapshots, syncLimit: 10 }) },
    clients: {
      count: clients,
      process: zookeeperStore({ timeout, watch: true, member: true }),
      workload: kvWorkload({ keys, operations, mix: { get: 5, put: 3, cas: 2, delete: 0 } }),
    },
    network: { latency: uniform(1, 10) },
    faults: [
      nemesis(),
      nemesis({ nodes: ['client'], only: ['crash', 'partition', 'pause'], most: 4 }),
      pausedLeader,
    ],
    // Like ZAB, it relies on its disk to keep flushed data.
    faultModel: honestDisks,
    duration: seconds(length),
    checks: [
      ...zookeeperInvariants,
      membersListed,
      linearizableWrites,
      sessionsInTime({ timeout }),
      recovers({ within: seconds(15) }),
      catchesUp({ within: seconds(15) }),
    ],
    sometimes: zookeeperSometimes,
  }),
})
