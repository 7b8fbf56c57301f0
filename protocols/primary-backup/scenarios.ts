import {
  at,
  kvWorkload,
  linearizable,
  type Nemesis,
  nemesis,
  onlyFaults,
  operator,
  recovers,
  type RunView,
  seconds,
  sometimes,
  uniform,
} from 'seedbed'
import { primaryBackupInvariants, Replica, replicationInvariants, primaryBackup as servers } from './index.js'
import { acknowledgedWritesSurvive, losesAtMost } from './invariants/writes.js'
import { Copy } from './copy.js'
import {
  everyoneTakesPart,
  headAnswersRetries,
  onePrimaryAView,
  silentPrimariesAreReplaced,
  viewsFollowPings,
} from './invariants/views.js'
import { primaryBackupSometimes, writesLost } from './sometimes.js'
import { logClient } from 'seedbed/protocols/replicated-log'
import { everyKindAnswered } from '../replicated-log/progress.js'
import { kv } from 'seedbed/protocols/state-machines'
import { kv as kvModel } from 'seedbed/check'
import { ownScenario } from '../common/own-scenario.js'
import { serversReturn } from '../common/fault-models.js'

/**
 * Returns a partition: the primary, a backup and half of the clients are on one coast, the view service and all others
 * on the other.
 */
const cutOff: Nemesis = ({ random, servers, clients }) => {
  const half = Math.floor(clients.length / 2)
  const east = ['n2', 'n3', ...clients.slice(0, half)]
  const west = [...servers, ...clients].filter((id) => !east.includes(id))
  return [at(random.int(2_000, 8_000)).partition(east, west).lasting(seconds(43))]
}

const bothSides = sometimes('writes acknowledged on both sides of the cut', () => {
  let latest = 0
  return {
    kinds: ['answered'],
    noted: (_node, _kind, { view, write }: { view: number; write: boolean }) => {
      if (write) latest = Math.max(latest, view)
      return write && view < latest
    },
  }
})

/**
 * The incident at GitHub on 21 October 2018 (https://github.blog/2018-10-30-oct21-post-incident-analysis/). The data
 * centre with the primary is cut off for 43 seconds, and a backup on the other coast is promoted. Both sides then have
 * writes that the other lacks. Here, the writes of the old primary are dropped when it returns. GitHub kept them, and
 * needed a day to merge the two. With `--set replication=synchronous`, no write is lost.
 * @public
 */
export const primaryBackup43Seconds = ownScenario({
  name: 'primary-backup-43-seconds',
  summary:
    'GitHub, 21 October 2018: a cut of 43 s, a failover, and writes on both sides (expected; --set tolerated=0 counts the lost ones)',
  parameters: { clients: 4, operations: 300, seconds: 60, replication: 'asynchronous', tolerated: 600 },
  choices: { replication: ['asynchronous', 'semi-synchronous', 'synchronous'] },
  build: ({ clients, operations, seconds: length, replication, tolerated }) => ({
    servers: {
      count: 5,
      process: servers({ stateMachine: kv, replication, ping: 500, silence: seconds(3) }),
    },
    clients: {
      count: clients,
      process: logClient({ retry: [400, 600], timeout: seconds(3) }),
      workload: kvWorkload({ operations }),
    },
    network: { latency: uniform(20, 40) },
    faults: cutOff,
    faultModel: onlyFaults('partition'),
    schedules: false,
    duration: seconds(length),
    checks: [...replicationInvariants, losesAtMost({ writes: tolerated }), recovers({ within: seconds(20) })],
    sometimes: [bothSides, writesLost],
  }),
})

/**
 * The primary answers before its backups have a write, so a failover may lose the newest ones: about as many as are
 * acknowledged during one message delay. This is expected. `--set tolerated=0` reports how many.
 * @public
 */
export const primaryBackupAsync = ownScenario({
  name: 'primary-backup-async',
  summary:
    'asynchronous backups: a failover loses acknowledged writes (expected; --set tolerated=0 counts them)',
  parameters: { replicas: 3, clients: 4, keys: 3, operations: 400, seconds: 4, tolerated: 25 },
  shrinks: { clients: 1 },
  build: ({ replicas, clients, keys, operations, seconds: length, tolerated }) => ({
    servers: {
      count: 1 + replicas,
      process: servers({ stateMachine: kv, replication: 'asynchronous' }),
    },
    clients: {
      count: clients,
      process: logClient({ retry: [60, 120], timeout: 1_000 }),
      workload: kvWorkload({ keys, operations }),
    },
    network: { latency: uniform(1, 10) },
    faults: nemesis({ only: ['crash'], spare: ['n1'] }),
    // A primary that does not learn of the next view continues alone, and loses all its later writes: see
    // `primary-backup-43-seconds`.
    faultModel: { ...onlyFaults('crash'), mostDown: 1 },
    schedules: false,
    duration: seconds(length),
    // Not linearizable, because values that a client has read may be lost.
    checks: [...replicationInvariants, losesAtMost({ writes: tolerated }), recovers({ within: seconds(5) })],
    sometimes: [writesLost],
  }),
})

/** A copy that loses its content in a crash. */
class CopyInMemory extends Copy {
  override flush(): void {}
}

/** A replica that always becomes an exact copy of its primary, like in Redis. */
class ExactCopy extends Replica {
  protected override isNews(): boolean {
    return true
  }
}

/** The same without persistence. */
class InMemory extends ExactCopy {
  override copy = new CopyInMemory(this.settings.stateMachine(), this.env.disk, this.settings.logLength)
}

/** Restarts the primary before its timeout. */
const quickRestart: Nemesis = ({ random, duration }) => [
  at(random.int(1_000, duration - 1_000))
    .crash('n2', { restartAfter: random.int(5, 50) })
    .until(duration),
]

/**
 * The Redis documentation warns of this case (redis/redis-doc, docs/management/replication.md, on masters without
 * persistence). The primary has nothing on disk, crashes, and restarts so quickly that it stays the primary. It starts
 * empty, and its replicas delete their copies to match it. With `--set persistence=true`, no write is lost.
 * @public
 */
export const primaryBackupEmptyRestart = ownScenario({
  name: 'primary-backup-empty-restart',
  summary:
    'Redis without persistence: a primary restarts empty, and its replicas delete what they have (expected; --set tolerated=0 counts it)',
  parameters: { clients: 4, operations: 100, seconds: 5, persistence: false, tolerated: 400 },
  shrinks: { clients: 1 },
  choices: { persistence: [false, true] },
  build: ({ clients, operations, seconds: length, persistence, tolerated }) => ({
    servers: {
      count: 4,
      process: servers<unknown>(
        { stateMachine: kv, replication: 'asynchronous' },
        { replica: persistence ? ExactCopy : InMemory },
      ),
    },
    clients: {
      count: clients,
      process: logClient({ retry: [60, 120], timeout: 1_000 }),
      workload: kvWorkload({ operations }),
    },
    network: { latency: uniform(1, 10) },
    faults: quickRestart,
    faultModel: onlyFaults('crash'),
    schedules: false,
    duration: seconds(length),
    // The copies differ, because the primary writes its log again in the same view.
    checks: [onePrimaryAView, losesAtMost({ writes: tolerated }), recovers({ within: seconds(5) })],
    sometimes: persistence ? [] : [writesLost],
  }),
})

/** Backups with different logs during a promotion, so that not every backup may be promoted. */
const lagging = sometimes('backups that hold different amounts when one is promoted', (run: RunView) => ({
  kinds: ['view'],
  noted: (_node, _kind, { failover }: { failover: boolean }) => {
    const held = run.nodes.flatMap(({ process }) => (process as Replica | null)?.copy?.last.index ?? [])
    return failover && new Set(held).size > 1
  },
}))

/** Returns faults in which one backup lags behind the other when the primary dies for good. */
const primaryDies: Nemesis = ({ random, duration }) => {
  const death = random.int(500, duration - 1_000)
  const slow = random.pick(['n3', 'n4'])
  return [
    at(death - random.int(100, 400))
      .latency(uniform(20, 100), { from: ['n2'], to: [slow] })
      .until(death),
    { at: death, fault: 'kill', node: 'n2' },
  ]
}

/**
 * The primary waits for one of two backups. Whether a write survives the primary depends on which backup replaces it.
 * @public
 */
export const primaryBackupSemiSync = ownScenario({
  name: 'primary-backup-semi-sync',
  summary: 'the primary waits for one backup and dies: the one that has most must take its place',
  parameters: { clients: 4, keys: 3, operations: 150, seconds: 3 },
  shrinks: { clients: 1 },
  build: ({ clients, keys, operations, seconds: length }) => ({
    servers: {
      count: 4,
      process: servers({ stateMachine: kv, replication: 'semi-synchronous' }),
      quorum: 3,
    },
    clients: {
      count: clients,
      process: logClient({ retry: [60, 120], timeout: 1_000 }),
      workload: kvWorkload({ keys, operations }),
    },
    network: { latency: uniform(1, 10) },
    faults: primaryDies,
    faultModel: onlyFaults('kill', 'latency'),
    // If a backup is silent for longer than the timeout, the view service does not know its log.
    schedules: false,
    duration: seconds(length),
    checks: [
      ...replicationInvariants,
      acknowledgedWritesSurvive,
      linearizable(kvModel()),
      recovers({ within: seconds(5) }),
    ],
    sometimes: [lagging],
  }),
})

/**
 * A store on a primary and its backups. It answers when all of them have a write, under every fault that it claims to
 * survive.
 * @public
 */
export const primaryBackup = ownScenario({
  name: 'primary-backup',
  summary: 'a key-value store with a primary and synchronous backups: no acknowledged write is ever lost',
  parameters: { replicas: 3, clients: 4, keys: 3, operations: 60, seconds: 10, failover: 'automatic' },
  shrinks: { clients: 1 },
  choices: { failover: ['automatic', 'operator'] },
  build: ({ replicas, clients, keys, operations, seconds: length, failover }) => ({
    servers: {
      count: 1 + replicas,
      process: servers({ stateMachine: kv, failover }),
      groups: { 'view-service': 'n1' },
    },
    clients: {
      count: clients,
      process: logClient({ retry: [60, 120], timeout: 1_000 }),
      workload: kvWorkload({ keys, operations }),
    },
    network: { latency: uniform(1, 10) },
    faults: [
      nemesis(),
      operator({
        every: [500, 2_000],
        gives: ({ random }) => ({
          node: 'view-service',
          command: 'failover',
          given: { to: `n${random.int(2, replicas + 1)}` },
        }),
      }),
    ],
    // A view service that never comes back cannot replace a primary, and a server that forgets flushed data may lose
    // acknowledged writes.
    faultModel: serversReturn,
    duration: seconds(length),
    checks: [
      ...primaryBackupInvariants,
      viewsFollowPings({ automatic: failover === 'automatic' }),
      silentPrimariesAreReplaced,
      linearizable(kvModel()),
      everyoneTakesPart,
      headAnswersRetries,
      recovers({ within: seconds(5) }),
      everyKindAnswered,
    ],
    sometimes: primaryBackupSometimes,
  }),
})

/** All scenarios of primary–backup replication. */
export const primaryBackupScenarios = [
  primaryBackup,
  primaryBackupSemiSync,
  primaryBackupAsync,
  primaryBackup43Seconds,
  primaryBackupEmptyRestart,
] as const
