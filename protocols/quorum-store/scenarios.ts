import {
  at,
  kvWorkload,
  lognormal,
  type Nemesis,
  nemesis,
  onlyFaults,
  operator,
  recovers,
  seconds,
  uniform,
  type Workload,
} from 'seedbed'
import {
  cartClient,
  eventualInvariants,
  quorumClient,
  quorumInvariants,
  Ring,
  quorumStore as servers,
  siblingsStore,
} from './index.js'
import { deletedStaysDeleted, steadyInvariants } from './invariants/index.js'
import {
  graceSometimes,
  memberSometimes,
  quorumSometimes,
  siblingsSometimes,
  sloppySometimes,
} from './sometimes.js'
import {
  membersAreRemembered,
  replacedVersionsVanish,
  replicasConverge,
  tombstonesArePurged,
  withTimeFor,
} from './invariants/convergence.js'
import { setFull } from 'seedbed/check'
import { crashesBetweenEffects } from '../common/faults.js'
import { ownScenarioOf } from '../common/own-scenario.js'
import { byOptionsOfServers } from '../common/options-of-servers.js'
import { serversReturn } from '../common/fault-models.js'

const ownScenario = ownScenarioOf('quorum-store')

/** Adds a random quorum size to some of the operations on a key-value store. */
function ownQuorums(operations: Workload, n: number): Workload {
  return {
    ...operations,
    draw: (site) =>
      operations.draw(site).map(({ at, input }) => {
        if (!site.random.chance(0.1)) return { at, input }
        const option = (input as { readonly f: string }).f === 'get' ? 'r' : 'w'
        return { at, input: { ...(input as object), [option]: site.random.int(1, n) } }
      }),
  }
}

/** A store with quorums in which the last write wins, under all faults that it claims to survive. @public */
export const quorumStore = ownScenario({
  name: 'quorum-store',
  summary: 'a key-value store with quorums, like Dynamo and Cassandra: the last write wins',
  parameters: { servers: 5, clients: 4, keys: 2, operations: 60, seconds: 2, n: 3, r: 2, w: 2 },
  shrinks: { clients: 1 },
  build: ({ servers: count, clients, keys, operations, seconds: length, n, r, w }) => ({
    // Each key has its own replicas, so enough servers must run for a quorum of any key.
    servers: {
      count,
      process: servers({ n, r, w, handoff: 500, antiEntropy: 1_000, outdated: 5 }),
      quorum: count - n + Math.max(r, w),
    },
    clients: {
      count: clients,
      process: quorumClient({ timeout: 300 }),
      workload: ownQuorums(
        kvWorkload({ keys, operations, mix: { get: 10, put: 2, delete: 0.5, cas: 0 } }),
        n,
      ),
    },
    network: { latency: lognormal(2, 2) },
    faults: [nemesis(), crashesBetweenEffects(count)],
    faultModel: serversReturn,
    duration: seconds(length),
    // Each server compares its records with one other server a second.
    checks: [...withTimeFor(seconds(count - 1), quorumInvariants), recovers({ within: seconds(5) })],
    sometimes: quorumSometimes,
  }),
})

/**
 * Any two servers form a quorum. Clients get answers even if no replica is available, but may miss writes that other clients have
 * made elsewhere.
 * @public
 */
export const quorumStoreSloppy = ownScenario({
  name: 'quorum-store-sloppy',
  summary: 'a sloppy quorum with hinted handoff: always writable, but reads may miss writes',
  parameters: { servers: 5, clients: 4, keys: 5, operations: 60, seconds: 3, n: 3, r: 2, w: 2 },
  shrinks: { clients: 1 },
  build: ({ servers: count, clients, keys, operations, seconds: length, n, r, w }) => ({
    servers: { count, process: servers({ n, r, w, sloppy: true }), quorum: Math.max(r, w) },
    clients: {
      count: clients,
      process: quorumClient({ timeout: 300 }),
      workload: kvWorkload({ keys, operations, mix: { cas: 0 } }),
    },
    network: { latency: lognormal(2, 2) },
    faults: nemesis(),
    faultModel: serversReturn,
    duration: seconds(length),
    checks: [...eventualInvariants, ...steadyInvariants, recovers({ within: seconds(5) })],
    sometimes: sloppySometimes,
  }),
})

/**
 * Servers join the ring and leave it, and records move to their new replicas. Acknowledged writes are never lost, but reads may
 * miss them for a while.
 * @public
 */
export const quorumStoreMembers = ownScenario({
  name: 'quorum-store-members',
  summary: 'a quorum store whose servers join and leave: records move, and none is lost',
  parameters: { servers: 6, members: 4, clients: 4, keys: 6, operations: 60, seconds: 3 },
  shrinks: { clients: 1 },
  build: ({ servers: count, members, clients, keys, operations, seconds: length }) => ({
    servers: { count, process: servers({ members }) },
    clients: {
      count: clients,
      process: quorumClient({ timeout: 300 }),
      workload: kvWorkload({ keys, operations, mix: { cas: 0 } }),
    },
    network: { latency: uniform(1, 10) },
    faults: [
      nemesis(),
      operator({
        every: [200, 600],
        gives: ({ random, servers }) => ({
          node: servers[0],
          command: random.pick(['join', 'leave']),
          given: { server: random.pick(servers) },
        }),
      }),
    ],
    faultModel: serversReturn,
    duration: seconds(length),
    checks: [...eventualInvariants, membersAreRemembered, recovers({ within: seconds(5) })],
    sometimes: memberSometimes,
  }),
})

/** Adds unique items to one cart, and reads it. */
function shopping(operations: number): Workload {
  return {
    draw({ client, random, duration }) {
      const times = Array.from({ length: operations }, () => Math.round(duration * random.next()))
      return times
        .sort((a, b) => a - b)
        .map((at, n) => ({
          at,
          input: random.chance(0.5) ? { f: 'add', value: `${client}.${n}` } : { f: 'read' },
        }))
    },
    probe: () => ({ f: 'read' }),
  }
}

/**
 * Several clients fill one cart, which is a single record. No client removes items of others by writing at the same time.
 * @public
 */
export const quorumStoreSiblings = ownScenario({
  name: 'quorum-store-siblings',
  summary: 'a shopping cart on quorums that keeps concurrent versions: no item is lost',
  parameters: { servers: 5, clients: 4, operations: 25, seconds: 3, n: 3, r: 2, w: 2 },
  shrinks: { clients: 1 },
  build: ({ servers: count, clients, operations, seconds: length, n, r, w }) => ({
    servers: { count, process: siblingsStore({ n, r, w }), quorum: count - n + Math.max(r, w) },
    clients: { count: clients, process: cartClient(), workload: shopping(operations) },
    network: { latency: uniform(1, 10) },
    faults: nemesis(),
    faultModel: serversReturn,
    duration: seconds(length),
    checks: [
      setFull({ linearizable: true }),
      replacedVersionsVanish,
      replicasConverge,
      recovers({ within: seconds(5) }),
    ],
    sometimes: siblingsSometimes,
  }),
})

const SERVERS = ['n1', 'n2', 'n3', 'n4', 'n5']

const REPLICAS = ['n1', 'n2', 'n3']

const virtualNodes = 32

/** Returns keys whose replicas are exactly these three servers. The other two only coordinate requests and keep hints. */
function keysOfReplicas(count: number): readonly string[] {
  const ring = SERVERS.reduce((all, server) => all.with(server), new Ring({ virtualNodes }))
  const keys: string[] = []
  for (let n = 0; keys.length < count; n++)
    if (ring.preferenceList(`r${n}`, 3).every((server) => REPLICAS.includes(server))) keys.push(`r${n}`)
  return keys
}

/**
 * Each client writes its own records, deletes them soon, and reads them much later, because an earlier read would repair a
 * mistake.
 */
function deletions(records: number): Workload {
  const keyOf = (client: string, n: number): string =>
    keysOfReplicas(records * 9)[Number(client.slice(1)) * records + n]
  return {
    draw({ client, random, duration }) {
      return Array.from({ length: records }, (_, n) => keyOf(client, n))
        .flatMap((key) => {
          const written = random.int(0, 1_400)
          return [
            { at: written, input: { f: 'put', key, value: `${client}.${key}` } },
            { at: written + random.int(100, 600), input: { f: 'delete', key } },
            ...Array.from({ length: 3 }, () => ({
              at: random.int(duration / 2, duration),
              input: { f: 'get', key },
            })),
          ]
        })
        .sort((a, b) => a.at - b.at)
    },
    probe: ({ client }) => ({ f: 'put', key: `${client}.probe`, value: client }),
  }
}

/**
 * A replica is down for a second. Just before it returns, the servers that keep hints for it go down until all tombstones are
 * purged.
 */
const outages: Nemesis = ({ random }) => {
  const down = random.int(300, 800)
  const up = down + 1_000
  return [
    at(down).crash(random.pick(REPLICAS)).until(up),
    ...['n4', 'n5'].map((server) =>
      at(up - random.int(10, 150))
        .crash(server)
        .lasting(random.int(4_000, 4_500)),
    ),
  ]
}

/** Starts a repair at a random server at fixed intervals, like a cron job. */
const repairs = (every: number): Nemesis =>
  operator({ every: [every, every], gives: () => ({ node: 'server', command: 'repair' }) })

/**
 * Reproduces the effect of repairs that are rarer than the purge of tombstones (scylladb/scylladb#3560): a replica that has
 * missed a deletion restores the record. By default repairs are frequent enough; `--set repair=4000` shows the accident.
 * @public
 */
export const deletedRecordReturns = ownScenario({
  name: 'deleted-record-returns',
  summary: 'purged tombstones: a deleted record returns if repairs are too rare (--set repair=4000 shows it)',
  parameters: { clients: 4, records: 4, seconds: 9, grace: 3_000, repair: 1_000 },
  shrinks: { clients: 1 },
  build: ({ clients, records, seconds: length, grace, repair }) => ({
    servers: {
      count: SERVERS.length,
      process: servers({ grace, antiEntropy: 0, virtualNodes }),
      quorum: SERVERS.length,
    },
    clients: { count: clients, process: quorumClient(), workload: deletions(records) },
    network: { latency: uniform(1, 10) },
    faults: [outages, repairs(repair)],
    faultModel: onlyFaults('crash'),
    schedules: false,
    duration: seconds(length),
    checks: [
      deletedStaysDeleted,
      ...byOptionsOfServers({ grace }, (given) => [tombstonesArePurged(given.grace)]),
      replicasConverge,
      recovers({ within: seconds(5) }),
    ],
    sometimes: graceSometimes,
  }),
})

/** All scenarios of quorum stores. */
export const quorumStoreScenarios = [
  quorumStore,
  quorumStoreSloppy,
  quorumStoreSiblings,
  quorumStoreMembers,
  deletedRecordReturns,
] as const
