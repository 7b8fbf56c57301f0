import {
  at,
  kvWorkload,
  linearizable,
  onlyFaults,
  operator,
  recovers,
  seconds,
  uniform,
  type Nemesis,
  nemesis,
  sometimes,
  type Workload,
} from 'seedbed'
import { kv as kvModel, type Model, bank } from 'seedbed/check'
import { kv } from 'seedbed/protocols/state-machines'
import {
  shardClient,
  shardInvariants,
  shards,
  type AccountOperation,
  accounts as accountsOf,
  shards as servers,
  transferClient,
} from './index.js'
import { replicaGroups, CONTROLLER } from './configuration.js'
import { shardsArrive, shardSometimes } from './invariants.js'
import { lateMessages } from '../common/faults.js'
import { ownScenario } from '../common/own-scenario.js'
import { serversReturn } from '../common/fault-models.js'

/** Returns the number of servers for the groups and their controller, and the groups for plans. */
function serversOf(groups: number, replicas: number) {
  const count = (1 + groups) * replicas
  const ids = Array.from({ length: count }, (_, i) => `n${i + 1}`)
  return { count, groups: replicaGroups(ids, replicas) }
}

/** Operators let groups join and leave, and move single shards, as fast as the groups can follow. */
const rebalancing = (groups: number, shards: number, every: readonly [number, number]): Nemesis =>
  operator({
    every,
    gives: ({ random }) => {
      const group = `g${random.int(1, groups)}`
      const command = random.pick(['join', 'leave', 'move', 'move'])
      const given = command === 'move' ? { group, shard: random.int(0, shards - 1) } : { group }
      return { node: CONTROLLER, command, given }
    },
  })

/**
 * Drops all answers to clients for a short time. Their commands are carried out, and the shard may move before they repeat them.
 */
const lostAnswers: Nemesis = Object.assign(
  ({ random, duration }: Parameters<Nemesis>[0]) => {
    const spells = []
    for (let from = random.int(300, 1_200); from < duration - 700; from += random.int(600, 1_500))
      spells.push(at(from).rule({ type: 'clientReply', action: 'drop' }).lasting(random.int(100, 600)))
    return spells
  },
  { mixes: true },
)

/** A key-value store in shards that constantly move between groups, under all faults that it claims to survive. @public */
export const shardedKv = ownScenario({
  name: 'sharded-kv',
  summary: 'a key-value store in shards, each on a group of servers, while shards move between groups',
  parameters: { groups: 3, replicas: 3, shards: 5, clients: 4, keys: 4, operations: 60, seconds: 5 },
  shrinks: { clients: 1 },
  build: ({ groups, replicas, shards, clients, keys, operations, seconds: length }) => ({
    servers: { ...serversOf(groups, replicas), process: servers({ stateMachine: kv, shards, replicas }) },
    clients: {
      count: clients,
      process: shardClient({ shards, replicas }),
      workload: kvWorkload({ keys, operations, mix: { append: 3 } }),
    },
    network: { latency: uniform(1, 10) },
    faults: [nemesis(), rebalancing(groups, shards, [150, 600]), lostAnswers],
    // A group that has lost its majority for good could never give its shards away, and a server that loses flushed data would
    // break its promises.
    faultModel: serversReturn,
    duration: seconds(length),
    checks: [
      ...shardInvariants,
      linearizable(kvModel()),
      shardsArrive({ within: seconds(10) }),
      recovers({ within: seconds(5) }),
    ],
    sometimes: shardSometimes,
  }),
})

const OPENING = 10

type Balances = Readonly<Record<string, number>>

/** A model of the whole bank as one object. If the history is linearizable, the transactions are strictly serializable. */
export const oneBank = (accounts: readonly string[], opening: number): Model<Balances, AccountOperation> => ({
  name: 'one-bank',
  init: () => Object.fromEntries(accounts.map((account) => [account, opening])),
  step(balances, operation, output) {
    if (operation.f === 'read') {
      const seen = output as Balances | undefined
      return seen === undefined || accounts.every((account) => seen[account] === balances[account])
        ? balances
        : undefined
    }
    const { from, to, amount } = operation
    const covered = balances[from] >= amount
    if (output !== undefined && output !== covered) return undefined
    return covered ? { ...balances, [from]: balances[from] - amount, [to]: balances[to] + amount } : balances
  },
  identity: (balances) => accounts.map((account) => balances[account]).join(),
  pure: ({ f }, output) => f === 'read' || output === false,
})

/** Mostly transfers, some of which exceed the balance, and some reads of all accounts. */
function banking(accounts: readonly string[], operations: number): Workload {
  const read: AccountOperation = { f: 'read', accounts }
  return {
    draw: ({ random, duration }) =>
      Array.from({ length: operations }, () => Math.round(duration * random.next()))
        .sort((a, b) => a - b)
        .map((time) => {
          const [from, to] = random.shuffle([...accounts])
          const transfer: AccountOperation = { f: 'transfer', from, to, amount: random.int(1, OPENING) }
          return { at: time, input: random.chance(0.3) ? read : transfer }
        }),
    probe: () => read,
  }
}

/** Clients coordinate transactions. They crash between any two effects, and leave accounts held. */
const clientsCrash: Nemesis = Object.assign(
  ({ random, duration, clients }: Parameters<Nemesis>[0]) => {
    const crashes = []
    for (let from = random.int(200, 1_000); from < duration - 500; from += random.int(500, 1_500))
      crashes.push(
        at(from)
          .crash(random.pick(clients), { afterEffects: random.int(1, 10) })
          .lasting(random.int(50, 400)),
      )
    return crashes
  },
  { mixes: true },
)

const finished = (outcome: string, commit: boolean) =>
  sometimes(`a forsaken transaction that another client ${outcome}`, () => ({
    kinds: ['finished-for-another'],
    noted: (_node, _kind, data: { readonly commit: boolean }) => data.commit === commit,
  }))

/**
 * Transfers between accounts in different shards, by two-phase commit over their logs, while shards move and clients crash in the
 * middle of transactions.
 * @public
 */
export const shardedBank = ownScenario({
  name: 'sharded-bank',
  summary:
    'transfers across shards that move: money is conserved, and transactions are strictly serializable',
  parameters: { groups: 2, replicas: 3, shards: 3, clients: 3, accounts: 3, operations: 12, seconds: 5 },
  shrinks: { clients: 1 },
  build: ({ groups, replicas, shards, clients, accounts, operations, seconds: length }) => {
    const names = Array.from({ length: accounts }, (_, i) => `a${i}`)
    return {
      servers: {
        ...serversOf(groups, replicas),
        process: servers({ stateMachine: accountsOf({ opening: OPENING }), shards, replicas }),
      },
      clients: {
        count: clients,
        process: transferClient({ shards, replicas }),
        workload: banking(names, operations),
      },
      network: { latency: uniform(1, 10) },
      faults: [nemesis(), rebalancing(groups, shards, [300, 1_000]), clientsCrash],
      faultModel: serversReturn,
      duration: seconds(length),
      checks: [
        ...shardInvariants,
        bank({ total: accounts * OPENING, accounts: names }),
        linearizable(oneBank(names, OPENING)),
        shardsArrive({ within: seconds(10) }),
        recovers({ within: seconds(10) }),
      ],
      sometimes: [finished('aborted', false), finished('committed', true)],
    }
  },
})

const REPLICAS = 3

const layout = { shards: 2, replicas: REPLICAS, joined: 2 }

/** Pauses one server after the other, so that they answer old messages late. */
const pauses: Nemesis = ({ random, duration, servers }) => {
  const faults = []
  for (let from = random.int(200, 400); from < duration - 600; from += random.int(300, 700))
    faults.push(
      at(from)
        .pause(random.pick(servers.slice(REPLICAS)))
        .lasting(random.int(150, 500)),
    )
  return faults
}

/** An operator moves the same shard back and forth. */
const backAndForth = operator({
  every: [150, 400],
  gives: ({ random }) => ({
    node: CONTROLLER,
    command: 'move',
    given: { shard: 0, group: random.pick(['g1', 'g2']) },
  }),
})

/** Delays copies of shards so long that the shard may have moved away and back in the meantime. */
const lateCopies = lateMessages({ type: 'shard', by: [300, 900], every: [100, 400] })

/**
 * Reproduces a report about Dgraph (dgraph-io/dgraph#8581): a tablet was unreadable after it had been moved to another group and
 * back. The thread does not name a cause. In this scenario, a paused server confirms the first move late, when the shard is back.
 * A group that does not check which move is confirmed then removes its only copy. The correct store checks it; `--mutant
 * removes-by-shard-alone` shows the accident.
 * @public
 */
export const shardMovedBack = ownScenario({
  name: 'shard-moved-back',
  summary:
    'Dgraph, 2023: a shard is unreadable after it was moved away and back (--mutant removes-by-shard-alone shows it)',
  parameters: { clients: 2, operations: 40, seconds: 5 },
  shrinks: { clients: 1 },
  build: ({ clients, operations, seconds: length }) => ({
    servers: { ...serversOf(2, REPLICAS), process: shards({ stateMachine: kv, ...layout }) },
    clients: {
      count: clients,
      process: shardClient(layout),
      workload: kvWorkload({ keys: 2, operations }),
    },
    network: { latency: uniform(1, 10) },
    faults: [pauses, backAndForth, lateCopies],
    faultModel: onlyFaults('pause', 'rule'),
    schedules: false,
    duration: seconds(length),
    checks: [
      ...shardInvariants,
      linearizable(kvModel()),
      shardsArrive({ within: seconds(10) }),
      recovers({ within: seconds(5) }),
    ],
    sometimes: shardSometimes.filter(({ name }) => name.startsWith('a shard that came back')),
  }),
})

/** All scenarios of the sharded store. */
export const shardScenarios = [shardedKv, shardedBank, shardMovedBack] as const
