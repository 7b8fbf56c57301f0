import {
  at,
  type ClientEnv,
  constant,
  type Nemesis,
  type NodeView,
  onlyFaults,
  recovers,
  seconds,
  services,
  sometimes,
  uniform,
  type Workload,
} from 'seedbed'
import { Lock, Membership, zookeeper, type ZooKeeperServer, zookeeperStore } from '../index.js'
import { clientOrder, lockExcludes, membersListed, sessionGuarantees } from '../invariants.js'
import { LockWithOrphans, MembershipByName } from '../mutants.js'
import { refusesLaterClient, staleRead } from '../sometimes.js'
import { zookeeperLock } from '../lock-client.js'
import { ZooKeeperStore } from '../store-client.js'
import { syncAwaitsProposals } from '../sync-invariants.js'
import { lockWorkload, registerWorkload } from './workloads.js'
import { noStaleRead } from 'seedbed/check'
import { fencedStorage } from 'seedbed/protocols/locks'
import { ownScenario } from '../../common/own-scenario.js'

/**
 * Delays all messages to the first server for half of the run, while clients lose their connections to the others. The last
 * server leads, because it wins an election among equals.
 */
const lag: Nemesis = ({ random, duration, servers, clients }) => {
  const [follower, ...others] = servers
  const from = duration / 4
  const until = (3 * duration) / 4
  const late = { from: others, to: [follower], extra: constant(400) }
  const moves = Array.from({ length: 6 }, () => random.int(from, until))
  return [
    at(from).fault('latency', late).until(until),
    ...moves.map((ms) =>
      at(ms)
        .partition([random.pick(clients)], [random.pick(others)])
        .lasting(250),
    ),
  ]
}

/**
 * A slow follower still answers reads. Its clients may read data that was overwritten long before, but none of them reads older
 * data than before. A `sync` before each read makes the follower catch up first. `seedbed compare zookeeper-stale-read` compares
 * the two.
 * @public
 */
export const zookeeperStaleRead = ownScenario({
  name: 'zookeeper-stale-read',
  summary:
    'reads from a slow follower are stale, but never older than before; --set sync=true makes it catch up first',
  parameters: { sync: false, clients: 4, keys: 2, operations: 100, seconds: 4 },
  choices: { sync: [false, true] },
  shrinks: { clients: 2 },
  build: ({ sync, clients, keys, operations, seconds: length }) => ({
    servers: { count: 3, process: zookeeper({ syncLimit: 10 }) },
    clients: {
      count: clients,
      process: zookeeperStore({ sync, timeout: 200 }),
      workload: registerWorkload({ keys, operations, gets: 3, puts: 1 }),
    },
    network: { latency: uniform(1, 10) },
    faults: lag,
    faultModel: onlyFaults('latency', 'partition'),
    schedules: false,
    duration: seconds(length),
    checks: [
      sessionGuarantees,
      ...(sync ? [noStaleRead(), syncAwaitsProposals] : []),
      recovers({ within: seconds(5) }),
    ],
    sometimes: sync ? [refusesLaterClient] : [refusesLaterClient, staleRead],
  }),
})

/**
 * Disconnects the leader from the other servers, but not from its clients. The last server leads, because it wins an election
 * among equals.
 */
const deposed: Nemesis = ({ random, duration, servers }) => {
  const from = random.int(duration / 4, duration / 2)
  return [
    at(from)
      .partition(servers.slice(-1), servers.slice(0, -1))
      .until(from + 1_200),
  ]
}

/** Writes before each read. The write needs a quorum, and the read after it returns all earlier writes. */
class WritesFirst extends ZooKeeperStore {
  protected override async get(path: string) {
    await this.zookeeper.setData('/', null)
    return super.get(path)
  }
}

const isReader = (client: string): boolean => Number(client.slice(1)) % 2 === 1

/**
 * Readers may connect to the replaced leader, writers may not: their writes would wait there, and so would each `sync` behind
 * them.
 */
const storeClient =
  (before: string) =>
  (env: ClientEnv): ZooKeeperStore => {
    const servers = env.nodes('server')
    // The timeout is long enough that no session ends during the partition, because the end of a session is also a write.
    const timeout = 1_000
    if (!isReader(env.id)) return new ZooKeeperStore(env, { connectsTo: servers.slice(0, -1), timeout })
    return before === 'write'
      ? new WritesFirst(env, { timeout })
      : new ZooKeeperStore(env, { timeout, sync: true })
  }

const workload = (operations: number): Workload => {
  const reads = registerWorkload({ keys: 1, operations, gets: 1, puts: 0 })
  const writes = registerWorkload({ keys: 1, operations, gets: 0, puts: 1 })
  return { ...reads, draw: (site) => (isReader(site.client) ? reads : writes).draw(site) }
}

/**
 * Shows why a read after a `sync` may still be stale (ZooKeeper's internals page, on consistency guarantees; ZOOKEEPER-1675,
 * apache/zookeeper#2069). The leader answers a `sync` without asking a quorum, and a leader that was replaced without noticing
 * has nothing new to send. With `--set before=write` no read is stale.
 * @public
 */
export const zookeeperTwoLeaders = ownScenario({
  name: 'zookeeper-two-leaders',
  summary: 'a read after a sync at a replaced leader is stale (expected; --set before=write prevents it)',
  parameters: { before: 'sync', clients: 4, operations: 200, seconds: 4 },
  choices: { before: ['sync', 'write'] },
  shrinks: { clients: 2 },
  build: ({ before, clients, operations, seconds: length }) => {
    const cured = (before as string) === 'write'
    return {
      servers: { count: 3, process: zookeeper({ syncLimit: 10 }) },
      clients: { count: clients, process: storeClient(before), workload: workload(operations) },
      network: { latency: uniform(1, 10) },
      faults: deposed,
      faultModel: onlyFaults('partition'),
      schedules: false,
      duration: seconds(length),
      checks: [
        clientOrder,
        sessionGuarantees,
        ...(cured ? [noStaleRead()] : [syncAwaitsProposals]),
        recovers({ within: seconds(5) }),
      ],
      sometimes: cured ? [] : [staleRead],
    }
  },
})

/** Drops all answers to single clients for a while. Their sessions continue. */
const unanswered: Nemesis = ({ random, duration, servers, clients }) =>
  Array.from({ length: 6 }, () => {
    const client = random.pick(clients)
    return at(random.int(0, duration))
      .fault('loss', { from: servers, to: [client], rate: 1 })
      .lasting(350)
  })

/** Reached when one session has two nodes in the queue: it waits for itself, and all others wait for it. */
const blocked = sometimes('a lock that waits for its own client', ({ nodes }) => ({
  end: () =>
    (nodes as readonly NodeView<ZooKeeperServer>[]).some(({ process }) => {
      const owners = [...(process?.tree?.ephemerals.values() ?? [])]
      return new Set(owners).size < owners.length
    }),
}))

/**
 * Reported for an early version of Curator (Netflix/curator#3), and now mentioned in ZooKeeper's recipes. The answer to a
 * `create` is lost, the client creates its lock node again, and is in the queue twice. While its session lasts, no client gets
 * the lock. With `--set guid=true` the client recognizes its first node by a unique name.
 * @public
 */
export const zookeeperOrphan = ownScenario({
  name: 'zookeeper-orphan',
  summary:
    'a repeated create leaves an orphaned node, which blocks the lock forever (expected; --set guid=true prevents it)',
  parameters: { guid: false, clients: 3, times: 20, seconds: 5 },
  choices: { guid: [false, true] },
  shrinks: { clients: 1 },
  build: ({ guid, clients, times, seconds: length }) => {
    const server = zookeeper({ ensemble: 3 })
    const members = { z1: server, z2: server, z3: server }
    return {
      servers: services({ ...members, storage: fencedStorage() }),
      clients: {
        count: clients,
        process: zookeeperLock(
          { connectsTo: Object.keys(members), storage: 'storage' },
          { lock: guid ? Lock : LockWithOrphans },
        ),
        workload: lockWorkload({ times, holds: 20 }),
      },
      network: { latency: uniform(1, 10) },
      faults: unanswered,
      faultModel: onlyFaults('loss'),
      schedules: false,
      duration: seconds(length),
      checks: guid ? [lockExcludes, recovers({ within: seconds(5) })] : [lockExcludes],
      sometimes: guid ? [] : [blocked],
      // After this mistake no client gets an answer any more.
      defaultChecks: guid,
    }
  },
})

/** Restarts each member before its session ends. */
const restarts: Nemesis = ({ random, duration, clients }) =>
  clients.map((client) => {
    const from = random.int(500, duration / 2)
    return at(from)
      .crash(client, { restartAfter: random.int(10, 300) })
      .until(from + 400)
  })

/** Reached when a client believes it is a member, but no server has its node. */
const missing = sometimes('a member that is on no list', ({ nodes }) => ({
  end: () => {
    const servers = (nodes as readonly NodeView<ZooKeeperServer>[]).filter(({ role }) => role === 'server')
    return (nodes as readonly NodeView<ZooKeeperStore>[]).some(({ role, process }) => {
      const joined = role === 'client' ? process?.joined : null
      return joined ? servers.every((server) => !server.process?.tree.stat(joined.node)) : false
    })
  },
}))

/**
 * Reported in PhantomThief/zkconfig-resources#26, after a network outage. A member returns with a new session, finds a node with
 * its name, and treats "node exists" as success. But the node belongs to its previous session and is deleted with it, so the
 * member stays missing. With `--set looks=true` the member checks which session the node belongs to.
 * @public
 */
export const zookeeperNodeExists = ownScenario({
  name: 'zookeeper-node-exists',
  summary:
    'a member treats "node exists" as success, and stays missing from the list (expected; --set looks=true prevents it)',
  parameters: { looks: false, clients: 3, operations: 40, seconds: 4 },
  choices: { looks: [false, true] },
  shrinks: { clients: 1 },
  build: ({ looks, clients, operations, seconds: length }) => ({
    servers: { count: 3, process: zookeeper() },
    clients: {
      count: clients,
      process: zookeeperStore({ member: true }, { membership: looks ? Membership : MembershipByName }),
      workload: registerWorkload({ keys: 1, operations, gets: 1, puts: 1 }),
    },
    network: { latency: uniform(1, 10) },
    faults: restarts,
    faultModel: onlyFaults('crash'),
    schedules: false,
    duration: seconds(length),
    checks: looks ? [clientOrder, membersListed, recovers({ within: seconds(5) })] : [clientOrder],
    sometimes: looks ? [] : [missing],
  }),
})
