import {
  at,
  kvWorkload,
  linearizable,
  type Nemesis,
  onlyFaults,
  recovers,
  seconds,
  services,
  uniform,
} from 'seedbed'
import {
  fencedStorage,
  type Lease,
  leaseLeader,
  LeaseLock,
  leaseServer,
  lockCell,
  LockCellServer,
  lockClient,
  LockClient,
  oldHoldersRefused,
  oneHolder,
  SessionLock,
} from '../index.js'
import { oldHolderRefused, oldHolderWrites, twoHolders } from '../sometimes.js'
import { releasedIsFree, tokensGrow } from '../lease-invariants.js'
import { candidates, leaderClient, turns } from './workload.js'
import { kv } from 'seedbed/check'
import type { LockCommand } from 'seedbed/protocols/state-machines'
import { ownScenario } from '../../common/own-scenario.js'
import { agreement } from '../../replicated-log/invariants.js'

/** A client that checks after a lost connection whether its lock still exists. It finds the lock of its old session. */
class Returning extends SessionLock {
  private before: Lease | undefined

  override async acquire(lock: string): Promise<Lease | undefined> {
    const lease = (await super.acquire(lock)) ?? (await this.found(lock))
    this.before = lease ?? this.before
    return lease
  }

  private async found(lock: string): Promise<Lease | undefined> {
    const { before, session } = this
    if (session === undefined || before?.token === undefined) return undefined
    const isThere = await this.ask({ f: 'check', lock, sequencer: before.token })
    return isThere === true ? { ...before, until: session.until } : undefined
  }
}

/**
 * CURATOR-498 (apache/curator#1018) and CURATOR-604 (apache/curator#1121): a client loses its connection to ZooKeeper, returns
 * with a new session, finds the lock of its old session, and treats it as its own. Then the old session expires, its lock is
 * deleted, and the next client gets the lock. With `--set checksSession=true` a lock is valid only for the session that acquired
 * it.
 * @public
 */
export const lockDeadSession = ownScenario({
  name: 'lock-dead-session',
  summary:
    'ZooKeeper and Curator: a client uses the lock of its expired session (expected; --set checksSession=true prevents it)',
  parameters: { checksSession: false, clients: 3, operations: 20, seconds: 30, tolerated: true },
  choices: { checksSession: [false, true] },
  shrinks: { clients: 2 },
  build: ({ checksSession, clients, operations, seconds: length, tolerated }) => ({
    servers: { count: 3, process: lockCell() },
    clients: {
      count: clients,
      process: lockClient(
        { ttl: 1_000, work: 1_000, patience: 10_000 },
        { locks: checksSession ? SessionLock : Returning },
      ),
      workload: turns({ operations }),
    },
    network: { latency: uniform(1, 10) },
    faults: ({ random, duration, clients: all, servers: cell }) =>
      Array.from({ length: 20 }, () =>
        at(random.int(1_000, duration - 1_000))
          .partition([random.pick(all)], cell)
          .lasting(300),
      ),
    faultModel: onlyFaults('partition'),
    schedules: false,
    duration: seconds(length),
    checks: [
      ...(checksSession || !tolerated ? [oneHolder] : []),
      agreement,
      recovers({ within: seconds(15) }),
    ],
    sometimes: checksSession ? [] : [twoHolders],
  }),
})

/** A client that counts its lease from the answer instead of the request. */
class FromAnswer extends LeaseLock {
  protected override endOfLease(): number {
    return super.endOfLease(this.env.uptime())
  }
}

/**
 * M. Kleppmann's second example against Redlock ("How to do distributed locking", 2016): a client requests the lock and is paused
 * while the grants wait for it. When it continues, they are old. S. Sanfilippo answers ("Is Redlock safe?", 2016,
 * http://antirez.com/news/101) that a client must check its clock again after it has received them.
 * mike-marcacci/node-redlock#369 fixes a library that did not. With `--set countFrom=request` no client holds the lock too long.
 * @public
 */
export const lockLateGrant = ownScenario({
  name: 'lock-late-grant',
  summary:
    'Redlock: a client is paused while it is granted the lock, and holds it too long (expected; --set countFrom=request prevents it)',
  parameters: { countFrom: 'answer', servers: 5, clients: 3, operations: 60, seconds: 20, tolerated: true },
  choices: { countFrom: ['answer', 'request'] },
  shrinks: { servers: 3, clients: 2 },
  build: ({ countFrom, servers, clients, operations, seconds: length, tolerated }) => {
    const tooLong = countFrom === 'answer'
    return {
      servers: { count: servers, process: leaseServer() },
      clients: {
        count: clients,
        process: lockClient({}, { locks: tooLong ? FromAnswer : LeaseLock }),
        workload: turns({ operations }),
      },
      network: { latency: uniform(5, 25) },
      faults: ({ random, duration, clients: all }) =>
        Array.from({ length: 30 }, () =>
          at(random.int(500, duration - 500))
            .pause(random.pick(all))
            .lasting(400),
        ),
      faultModel: onlyFaults('pause'),
      schedules: false,
      duration: seconds(length),
      checks: [
        ...(!tooLong || !tolerated ? [oneHolder] : []),
        releasedIsFree,
        recovers({ within: seconds(10) }),
      ],
      sometimes: tooLong ? [twoHolders] : [],
    }
  },
})

/** A client that works like most code: it acquires the lock, works and writes, without checking its clock. */
class Trusting extends LockClient {
  protected override async work(): Promise<boolean> {
    await this.env.sleep(this.settings.work)
    return true
  }
}

/**
 * The accident that M. Kleppmann describes ("How to do distributed locking", 2016,
 * https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html) and that happened in HBase. A client with a lock is
 * paused for longer than the lock lasts, continues, and overwrites data of the next holder. With `--set fencing=true` the storage
 * refuses this write.
 * @public
 */
export const lockPause = ownScenario({
  name: 'lock-pause',
  summary:
    'a holder is paused for longer than its lock lasts, and then writes (expected; --set fencing=true prevents it, --set tolerated=false reports it)',
  parameters: { fencing: false, clients: 3, operations: 30, seconds: 20, tolerated: true },
  choices: { fencing: [false, true] },
  shrinks: { clients: 2 },
  build: ({ fencing, clients, operations, seconds: length, tolerated }) => ({
    servers: services({ lock: leaseServer({ longestTtl: 500 }), storage: fencedStorage({ fencing }) }),
    clients: {
      count: clients,
      process: lockClient(
        { servers: ['lock'], storage: 'storage', ttl: 500, work: 100 },
        { client: Trusting },
      ),
      workload: kvWorkload({ keys: 1, operations, mix: { get: 2, append: 3, put: 0, cas: 0, delete: 0 } }),
    },
    network: { latency: uniform(1, 10) },
    faults: ({ random, duration, clients: all }) =>
      Array.from({ length: 6 }, (_, i) =>
        at(Math.round((duration * (i + random.next())) / 7))
          .pause(random.pick(all))
          .lasting(random.int(1_000, 2_000)),
      ),
    faultModel: onlyFaults('pause'),
    schedules: false,
    duration: seconds(length),
    checks: [
      ...(fencing || !tolerated ? [oldHoldersRefused, linearizable(kv())] : []),
      tokensGrow,
      recovers({ within: seconds(5) }),
    ],
    sometimes: [fencing ? oldHolderRefused : oldHolderWrites],
  }),
})

/**
 * Makes the clocks of all candidates slow and that of the lock server fast. Sometimes a candidate cannot reach the lock server.
 */
const slowLeaders =
  (error: number): Nemesis =>
  ({ random, duration }) => [
    ...candidates.map((node) =>
      at(0)
        .fault('clock-drift', { node, rate: 1 - error })
        .until(duration),
    ),
    at(0)
      .fault('clock-drift', { node: 'lock', rate: 1 + error })
      .until(duration),
    ...Array.from({ length: 12 }, () =>
      at(random.int(1_000, duration - 1_000))
        .partition([random.pick(candidates)], ['lock'])
        .lasting(800),
    ),
  ]

/**
 * A lease is measured by two clocks (etcd-io/etcd#11490). If their error exceeds the bound that the holder assumes, here 5 %,
 * there can be two leaders, and clients of the old one read stale data. With `--set clocks=within` the error is exactly at the
 * bound.
 * @public
 */
export const lockSlowClock = ownScenario({
  name: 'lock-slow-clock',
  summary:
    'the clock of a leader with a lease is slower than allowed: two leaders, stale reads (expected; --set clocks=within prevents it)',
  parameters: { clocks: 'beyond', clients: 4, operations: 200, seconds: 20, tolerated: true },
  choices: { clocks: ['beyond', 'within'] },
  shrinks: { clients: 2 },
  build: ({ clocks, clients, operations, seconds: length, tolerated }) => {
    const beyond = clocks === 'beyond'
    const candidate = leaseLeader({ servers: ['lock'], storage: 'storage' })
    return {
      servers: services({
        lock: leaseServer(),
        storage: fencedStorage(),
        ...Object.fromEntries(candidates.map((name) => [name, candidate])),
      }),
      clients: {
        count: clients,
        process: leaderClient,
        workload: kvWorkload({ keys: 1, operations, mix: { get: 3, put: 1, cas: 0, delete: 0 } }),
      },
      network: { latency: uniform(1, 10) },
      faults: slowLeaders(beyond ? 0.5 : 0.05),
      faultModel: onlyFaults('clock-drift', 'partition'),
      schedules: false,
      duration: seconds(length),
      checks: [
        ...(beyond && tolerated ? [] : [oneHolder, linearizable(kv())]),
        tokensGrow,
        recovers({ within: seconds(5) }),
      ],
      sometimes: beyond ? [twoHolders] : [],
    }
  },
})

/** A lock service that uses the clock of the client that sends a command. */
class ByCallers extends LockCellServer {
  protected override timeFor(command: LockCommand): number {
    return 'time' in command ? command.time : 0
  }
}

/**
 * johanhaleby/occurrent#662 and denoland/celld#132: the end of a lease is written by the wall clock of its holder and compared
 * with the wall clock of the next client. If that clock is ahead by more than the remaining time, the lease counts as expired.
 * With `--set clock=log` all times come from one clock.
 * @public
 */
export const lockWritersClock = ownScenario({
  name: 'lock-writers-clock',
  summary:
    'the end of a lease is written by one clock and checked by another, which is ahead (expected; --set clock=log prevents it)',
  parameters: { clock: 'callers', clients: 3, operations: 30, seconds: 10, tolerated: true },
  choices: { clock: ['callers', 'log'] },
  shrinks: { clients: 2 },
  build: ({ clock, clients, operations, seconds: length, tolerated }) => {
    const byCallers = clock === 'callers'
    return {
      servers: { count: 3, process: lockCell({}, { server: byCallers ? ByCallers : LockCellServer }) },
      clients: {
        count: clients,
        process: lockClient({}, { locks: SessionLock }),
        workload: turns({ operations }),
      },
      network: { latency: uniform(1, 10) },
      faults: ({ random, clients: all, duration }) => [
        at(random.int(1_000, duration / 2))
          .fault('clock-jump', { node: random.pick(all), by: 1_000 })
          .until(duration),
      ],
      faultModel: onlyFaults('clock-jump'),
      schedules: false,
      duration: seconds(length),
      checks: [
        ...(!byCallers || !tolerated ? [oneHolder] : []),
        agreement,
        recovers({ within: seconds(10) }),
      ],
      sometimes: byCallers ? [twoHolders] : [],
    }
  },
})
