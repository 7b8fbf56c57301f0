import {
  at,
  type Check,
  type ClientEnv,
  everyFaultBut,
  kvWorkload,
  linearizable,
  type Nemesis,
  nemesis,
  onlyFaults,
  recovers,
  seconds,
  uniform,
  type Workload,
} from 'seedbed'
import type { Operation } from 'seedbed/history'
import {
  CommitWaitClient,
  commitWait as server,
  snapshotsComplete,
  timestampsFollowTime,
  TimestampTransactions,
  commitWaitTransactions as transactionServer,
} from './index.js'
import {
  causalReverse,
  commitWaitRequestsAreAnswered,
  commitWaitSometimes,
  commitWaitTransactionsSometimes,
  participantsTold,
  readWaited,
  seenWhenPassed,
  timestampsInverted,
} from './invariants.js'
import { timestampAccountsClient } from './transactions/client.js'
import { bank, kv } from 'seedbed/check'
import type { AccountOperation } from 'seedbed/protocols/shards'
import { freeLocksToOldest, locksLostToOlder } from './transactions/lock-invariants.js'
import { oneBank } from '../shards/scenarios.js'
import { ownScenarioOf } from '../common/own-scenario.js'

const ownScenario = ownScenarioOf('commit-wait')

/** Crashes servers just after a write and restarts them at once, so that the timestamp of the transaction has not passed. */
const restartsAfterCommits: Nemesis = Object.assign(
  ({ random, duration, servers }: Parameters<Nemesis>[0]) => {
    const crashes = []
    for (let from = random.int(100, 400); from < duration - 400; from += random.int(200, 600))
      crashes.push(
        at(from)
          .crash(random.pick(servers), { afterEffects: random.int(2, 4), restartAfter: 0 })
          .lasting(random.int(50, 200)),
      )
    return crashes
  },
  { mixes: true },
)

/** Sets each clock wrong by up to `error` ms, and changes the error in the middle of the run. */
const wrongClocks =
  (error: number): Nemesis =>
  ({ random, servers, duration }) =>
    servers.flatMap((node) =>
      [0, duration / 2].map((from) =>
        at(from)
          .fault('clock-offset', { node, by: Number(random.between(-error, error).toFixed(3)) })
          .lasting(duration / 2 - 10),
      ),
    )

/** The other allowed faults. A clock that exceeds its bound breaks all promises. */
const clocksWithinBounds = everyFaultBut(
  'byzantine',
  'kill',
  'lying-flush',
  'lost-record',
  'corrupt-record',
  'clock-jump',
  'clock-drift',
  'clock-strobe',
  'clock-freeze',
)

/** Keys on three servers with separate clocks. `seedbed compare commit-wait` compares runs with and without the wait. @public */
export const commitWait = ownScenario({
  name: 'commit-wait',
  summary: 'transactions ordered by the clocks of three servers, as in Spanner',
  parameters: { wait: true, clients: 4, keys: 4, operations: 25, seconds: 4, bound: 20, error: 20 },
  choices: { wait: [true, false] },
  shrinks: { clients: 1 },
  build: ({ wait, clients, keys, operations, seconds: length, bound, error }) => ({
    servers: { count: 3, process: server({ bound, wait }) },
    clients: { count: clients, process: CommitWaitClient, workload: kvWorkload({ keys, operations }) },
    network: { latency: uniform(1, 5) },
    faults: [
      wrongClocks(error),
      nemesis({ only: ['links', 'partitions', 'nodes', 'disks'], most: 10 }),
      // A supervisor restarts crashed servers at once.
      nemesis({ only: ['crash'], restartAfter: 0, most: 5 }),
      restartsAfterCommits,
    ],
    faultModel: clocksWithinBounds,
    duration: seconds(length),
    checks: [
      snapshotsComplete,
      ...(wait ? [seenWhenPassed, timestampsFollowTime, linearizable(kv())] : []),
      commitWaitRequestsAreAnswered,
      recovers({ within: seconds(5) }),
    ],
    sometimes: [...commitWaitSometimes, wait ? readWaited : timestampsInverted],
  }),
})

const OPENING = 10

/** The number of moments at which all clients are busy. */
const BURSTS = 6

/** Transfers, some of which exceed the balance, and reads of all accounts. */
function transfersAndAudits(accounts: readonly string[], operations: number): Workload {
  const audit: AccountOperation = { f: 'read', accounts }
  return {
    draw: ({ random, duration }) =>
      Array.from({ length: operations }, () => Math.round((duration * random.int(0, BURSTS - 1)) / BURSTS))
        .sort((a, b) => a - b)
        .map((time) => {
          const [from, to] = random.shuffle([...accounts])
          const transfer: AccountOperation = { f: 'transfer', from, to, amount: random.int(1, OPENING) }
          return { at: time, input: random.chance(0.4) ? audit : transfer }
        }),
    // The probe must need locks. An audit would succeed even if a lock is never released.
    probe: (): AccountOperation => ({ f: 'transfer', from: accounts[0], to: accounts[1], amount: 1 }),
  }
}

/** Transfers between accounts on several servers with separate clocks, and audits without locks. @public */
export const commitWaitTransfers = ownScenario({
  name: 'commit-wait-transfers',
  summary: 'transactions over several servers, as in Spanner: every audit sees the whole sum, without locks',
  parameters: {
    wait: true,
    clients: 4,
    // Some accounts share a server, so that some transfers use only one.
    servers: 3,
    accounts: 4,
    operations: 20,
    seconds: 4,
    bound: 20,
    error: 20,
  },
  choices: { wait: [true, false] },
  shrinks: { clients: 1 },
  build: ({ wait, clients, servers, accounts, operations, seconds: length, bound, error }) => {
    const names = Array.from({ length: accounts }, (_, i) => `a${i}`)
    return {
      servers: { count: servers, process: transactionServer({ bound, wait }) },
      clients: {
        count: clients,
        process: timestampAccountsClient({ opening: OPENING }),
        workload: transfersAndAudits(names, operations),
      },
      network: { latency: uniform(1, 5) },
      faults: [
        wrongClocks(error),
        nemesis({ only: ['links', 'partitions', 'nodes', 'disks'], most: 10 }),
        // A supervisor restarts crashed servers at once.
        nemesis({ only: ['crash'], restartAfter: 0, most: 8 }),
        restartsAfterCommits,
      ],
      faultModel: clocksWithinBounds,
      duration: seconds(length),
      checks: [
        snapshotsComplete,
        participantsTold,
        locksLostToOlder(),
        freeLocksToOldest,
        bank({ total: accounts * OPENING, accounts: names }),
        ...(wait ? [seenWhenPassed, timestampsFollowTime, linearizable(oneBank(names, OPENING))] : []),
        commitWaitRequestsAreAnswered,
        recovers({ within: seconds(5) }),
      ],
      sometimes: [...commitWaitTransactionsSometimes, ...(wait ? [readWaited] : [])],
    }
  },
})

const KEYS = ['x', 'y']

/** Writes an increasing number, alternately to both keys, or reads both. */
type Request = { readonly f: 'write'; readonly key: string; readonly value: number } | { readonly f: 'look' }

class PairClient {
  private readonly transactions: TimestampTransactions

  constructor(private readonly env: ClientEnv) {
    this.transactions = new TimestampTransactions(env)
  }

  async invoke(request: Request, id: number): Promise<void> {
    if (request.f === 'look') {
      const seen = await this.transactions.snapshot(KEYS)
      return seen === undefined ? this.env.fail('the read was not answered') : this.env.ok(seen)
    }
    const { key, value } = request
    const end = await this.transactions.readWrite(`${this.env.id}.${id}`, [key], () => ({ [key]: value }))
    if (end === 'committed') this.env.ok()
    else this.env.info(end)
  }
}

/** The first client writes, and the others read. */
const oneWrites = (operations: number): Workload => ({
  draw: ({ client, duration }) =>
    Array.from({ length: operations }, (_, n) => ({
      // Both writes start together, but the second waits for the acknowledgement of the first.
      at: Math.round(((n - (n % 2)) * duration) / operations),
      input: client === 'c1' ? { f: 'write', key: KEYS[n % 2], value: n } : { f: 'look' },
    })),
  probe: () => ({ f: 'look' }),
})

type Write = Extract<Request, { f: 'write' }>

/**
 * Checks strict serializability for a single writer: a read that sees a write also sees all writes that were acknowledged before
 * it began.
 */
const noCausalReverse: Check = {
  name: 'no-causal-reverse',
  kind: 'guarantee',
  needsClients: true,
  monitor: () => ({
    end({ history }) {
      const writes = (history as readonly Operation<Request>[]).filter(
        ({ input }) => input.f === 'write',
      ) as readonly Operation<Write>[]
      for (const { input, output, process } of history as readonly Operation<
        Request,
        Record<string, number | null>
      >[]) {
        if (input.f !== 'look' || output === undefined) continue
        const seen = writes.filter(({ input: { key, value } }) => output[key] === value)
        for (const later of seen)
          for (const earlier of writes) {
            const { key, value } = earlier.input
            if (
              earlier.outcome !== 'ok' ||
              earlier.completed! >= later.invoked ||
              value <= (output[key] ?? -1)
            )
              continue
            const message = `${process} saw ${later.input.key} = ${later.input.value} and ${key} = ${output[key]}, although ${key} = ${value} had been acknowledged before the other write began`
            return { verdict: 'fail', message }
          }
      }
      return { verdict: 'pass' }
    },
  }),
}

/**
 * Reproduces a report by a developer of YugabyteDB (yugabyte/yugabyte-db#22541): a snapshot shows the second of two consecutive
 * writes without the first. A store that only promises serializability may do this. Commit wait prevents it.
 * @public
 */
export const commitWaitCausalReverse = ownScenario({
  name: 'commit-wait-causal-reverse',
  summary: 'YugabyteDB, 2024: a snapshot shows a write without the one before it (--set wait=false shows it)',
  parameters: {
    wait: true,
    strict: true,
    clients: 4,
    operations: 60,
    seconds: 3,
    bound: 20,
  },
  choices: { wait: [true, false] },
  shrinks: { clients: 2 },
  build: ({ wait, strict, clients, operations, seconds: length, bound }) => ({
    servers: { count: 2, process: transactionServer({ bound, wait }) },
    clients: { count: clients, process: PairClient, workload: oneWrites(operations) },
    network: { latency: uniform(1, 3) },
    faults: wrongClocks(bound),
    faultModel: onlyFaults('clock-offset'),
    duration: seconds(length),
    checks: [...(strict ? [noCausalReverse] : []), recovers({ within: seconds(5) })],
    sometimes: [wait ? readWaited : causalReverse],
  }),
})

/** All scenarios of timestamps with commit wait. */
export const commitWaitScenarios = [commitWait, commitWaitTransfers, commitWaitCausalReverse] as const
