import {
  type Check,
  onlyFaults,
  everyFaultBut,
  type FaultModel,
  type Nemesis,
  nemesis,
  recovers,
  seconds,
  uniform,
  type Workload,
} from 'seedbed'
import { commitsAreSigned } from './certificates.js'
import { answersMatchChain } from './chain-rules.js'
import { BlockClient, transactionsOf } from './client.js'
import { byzantineServer, lateMessages, lateViews, lostRequests, restarts } from './faults.js'
import { hotStuff, type HotStuffOptions } from './hotstuff.js'
import { hotStuffInvariants } from './hotstuff-invariants.js'
import {
  agreement,
  answersHold,
  clientsNeedEnoughAnswers,
  locksHold,
  precommitsNeedPrevotes,
  transactionsCommitOnce,
  votesOnce,
} from './invariants.js'
import { LyingServer } from './lying-server.js'
import { hotStuffSometimes, lockSometimes, tendermintSometimes, withholdingSometimes } from './sometimes.js'
import { type ByzantineServers, tendermint } from './tendermint.js'
import type { TendermintMessage } from './tendermint-messages.js'
import type { TendermintOptions } from './tendermint-options.js'
import { votesFollowTheRules } from './tendermint-rules.js'
import { stepsKeepTheirTimeouts } from './tendermint-timeouts.js'
import { forkLeaders, WithholdingLeader } from './withholding-leader.js'
import { ownScenarioOf } from '../common/own-scenario.js'
import { byOptionsOfServers } from '../common/options-of-servers.js'
import { cometBft } from './tendermint-options.js'

const ownScenario = ownScenarioOf('byzantine')

/** Disks keep what was flushed. One server may have a twin. */
const faultModel: FaultModel = {
  survives: [...everyFaultBut('byzantine', 'lying-flush', 'lost-record', 'corrupt-record').survives, 'twins'],
}

const network = ['latency', 'loss', 'duplicate', 'reorder', 'clog', 'partition', 'crash', 'pause'] as const

const FAIR_PHASE = seconds(20)

const forClients = [answersHold, clientsNeedEnoughAnswers, recovers({ within: FAIR_PHASE })]

/**
 * The check `recovers` for Tendermint on a slow network. Restarts can spoil every round while the faults last. If only one server then knows the
 * locked block, rounds fail until that server leads. A client needs two more heights: for its waiting transaction, and for its last one.
 *
 * The limit assumes four servers, and faults that last at most 15 s and end by round 15. The old height then needs up to five rounds of 4 s, and
 * each new height about 10 s. Few runs need that long, so the fair phase is extended only while a client waits.
 */
function recoversSlowly(): Check {
  const check = recovers({ within: 2 * FAIR_PHASE })
  return {
    ...check,
    fairPhase: FAIR_PHASE,
    monitor: (run) => ({
      ...check.monitor(run),
      waits: () =>
        run.now() >= run.fairPhase!.from + FAIR_PHASE &&
        run.nodes.some(({ process }) => process instanceof BlockClient && process.isWaiting),
    }),
  }
}

const voteOf = (message: TendermintMessage) =>
  message.type === 'prevote' || message.type === 'precommit'
    ? { on: `${message.type} of height ${message.height}, round ${message.round}`, vote: message.block }
    : undefined

/** The servers of a protocol with their checks. The timeouts suit a network with latencies up to 20 ms. */
const protocols = {
  tendermint({
    emptyBlocks = true,
    byzantine = {},
  }: Pick<TendermintOptions, 'emptyBlocks'> & ByzantineServers = {}) {
    const options = {
      propose: 300,
      vote: 100,
      delta: 50,
      commit: emptyBlocks ? 100 : 0,
      forward: 500,
      emptyBlocks,
    }
    const others = Object.keys(byzantine)
    const checks = [
      agreement,
      votesOnce(voteOf),
      locksHold,
      precommitsNeedPrevotes,
      transactionsCommitOnce,
      ...forClients,
      commitsAreSigned(others),
      votesFollowTheRules(others),
      ...byOptionsOfServers({ ...cometBft, ...options }, (given) => [stepsKeepTheirTimeouts(given, others)]),
      answersMatchChain(others),
    ]
    return { process: tendermint({ ...options, byzantine }), checks }
  },
  hotstuff(given: HotStuffOptions = {}) {
    const options = { timeout: 100, ...given }
    return { process: hotStuff(options), checks: [...forClients, ...hotStuffInvariants(options)] }
  },
}

interface Size {
  readonly servers: number
  readonly clients: number
  readonly transactions: number
}

const parts = ({ servers, clients, transactions }: Size, { process, checks } = protocols.tendermint()) => ({
  servers: { count: servers, process },
  clients: { count: clients, process: BlockClient, workload: transactionsOf(transactions) },
  network: { latency: uniform(1, 20) },
  checks,
})

const withTwin = (
  { seconds: length, ...size }: Size & { readonly seconds: number },
  protocol = protocols.tendermint(),
  ...more: readonly Nemesis[]
) => ({
  ...parts(size, protocol),
  faults: [
    byzantineServer([100, 800]),
    nemesis({ only: network, most: 6 }),
    restarts(),
    lostRequests,
    ...more,
  ],
  faultModel,
  duration: seconds(length),
  sometimes: tendermintSometimes,
})

/**
 * Tendermint with a Byzantine server that has a twin. Each server leads in turn, so a leader with a twin proposes two blocks, and its votes
 * differ. With four servers, agreement holds.
 * @public
 */
export const bftTwinLeader = ownScenario({
  name: 'bft-twin-leader',
  summary: 'Tendermint, and one leader runs twice with the same key: two proposals, two votes, one chain',
  parameters: { servers: 4, clients: 2, transactions: 10, seconds: 5 },
  build: withTwin,
})

/** The same with a fifth server. It tolerates no second Byzantine server, and quorums need one more vote. Servers rest while no transaction waits. @public */
export const bftFiveServers = ownScenario({
  name: 'bft-five-servers',
  summary: 'Tendermint on five servers, one of them with a twin: quorums need four votes, not three',
  parameters: { servers: 5, clients: 2, transactions: 10, seconds: 5 },
  build: (size) => withTwin(size, protocols.tendermint({ emptyBlocks: false })),
})

/** Tendermint without a Byzantine server. Delays let servers lock different blocks, and one server stops. The others must agree again. @public */
export const bftLockedApart = ownScenario({
  name: 'bft-locked-apart',
  summary: 'Tendermint with late votes: servers lock different blocks, and must release these locks',
  parameters: { servers: 4, clients: 2, transactions: 10, seconds: 5 },
  build: ({ seconds: length, ...size }) => ({
    ...parts(size),
    faults: [lateMessages, nemesis({ only: ['kill'], most: 1 }), restarts()],
    faultModel: onlyFaults('rule', 'kill', 'crash'),
    duration: seconds(length),
    sometimes: lockSometimes,
  }),
})

/** Tendermint with a Byzantine server that makes claims without proof, while the others lock different blocks. @public */
export const bftLyingServer = ownScenario({
  name: 'bft-lying-server',
  summary: 'Tendermint, and one server lies: about its turn, valid rounds, commits, and to clients',
  parameters: { clients: 2, transactions: 10, seconds: 5 },
  build: ({ seconds: length, ...size }) => {
    const protocol = protocols.tendermint({ byzantine: { n4: LyingServer } })
    return {
      ...parts({ ...size, servers: 4 }, protocol),
      faults: [lateMessages, restarts()],
      faultModel: onlyFaults('rule', 'crash'),
      duration: seconds(length),
    }
  },
})

/**
 * Tendermint on a network whose latency exceeds the first timeouts, also after the faults. Servers restart while clients repeat their transactions.
 * @public
 */
export const bftSlowNetwork = ownScenario({
  name: 'bft-slow-network',
  summary: 'Tendermint on a network that is slower than its timeouts: they must grow with each round',
  parameters: { servers: 4, clients: 2, transactions: 3, seconds: 15 },
  build: ({ seconds: length, ...size }) => ({
    ...parts(size),
    checks: protocols.tendermint().checks.map((one) => (one.name === 'recovers' ? recoversSlowly() : one)),
    network: { latency: uniform(350, 400) },
    faults: nemesis({ only: ['crash'], restartAfter: 0 }),
    faultModel: onlyFaults('crash'),
    duration: seconds(length),
  }),
})

/** Chained HotStuff with a Byzantine server that has a twin. @public */
export const bftHotStuff = ownScenario({
  name: 'bft-hotstuff',
  summary: 'chained HotStuff, and one leader runs twice with the same key',
  parameters: { servers: 4, clients: 2, transactions: 10, seconds: 4 },
  build: (size) => ({ ...withTwin(size, protocols.hotstuff(), lateViews), sometimes: hotStuffSometimes }),
})

/** The same without empty blocks. Servers rest while no transaction waits, and must help those that are behind. @public */
export const bftIdleServers = ownScenario({
  name: 'bft-idle-servers',
  summary: 'chained HotStuff without empty blocks: servers rest, and a timeout of one wakes the others',
  parameters: { servers: 4, clients: 2, transactions: 4, seconds: 4 },
  build: (size) => ({
    ...withTwin(size, protocols.hotstuff({ emptyBlocks: false })),
    sometimes: hotStuffSometimes,
  }),
})

/** Chained HotStuff with a Byzantine leader that builds two branches. Neither may be committed before their views are consecutive. @public */
export const bftWithheldCertificates = ownScenario({
  name: 'bft-withheld-certificates',
  summary: 'chained HotStuff, and a leader withholds certificates to build two branches',
  parameters: { clients: 2, transactions: 10, seconds: 3 },
  build: ({ seconds: length, ...size }) => {
    const { process, checks } = protocols.hotstuff({
      leaders: forkLeaders,
      byzantine: { n4: WithholdingLeader },
    })
    return {
      ...parts({ ...size, servers: 4 }, { process, checks }),
      // The two branches are complete after a second.
      faults: restarts(seconds(1)),
      faultModel: onlyFaults('crash'),
      duration: seconds(length),
      sometimes: withholdingSometimes,
    }
  },
})

const clusters = {
  'tendermint-4': ['tendermint', 4],
  'hotstuff-4': ['hotstuff', 4],
  'tendermint-7': ['tendermint', 7],
  'hotstuff-7': ['hotstuff', 7],
} as const

/**
 * Both protocols with four and seven servers, for `seedbed compare bft-agreement`. Transactions do not overlap, and idle servers send nothing, so the cost of an
 * operation is that of one block and of the client's messages.
 * @public
 */
export const bftAgreement = ownScenario({
  name: 'bft-agreement',
  summary: 'Tendermint and HotStuff with four and seven servers: messages and time for one block',
  parameters: { cluster: 'hotstuff-4', transactions: 10, seconds: 10 },
  choices: { cluster: Object.keys(clusters) },
  build: ({ cluster, transactions, seconds: length }) => {
    const [protocol, count] = clusters[cluster]
    const { process, checks } = protocols[protocol]({ emptyBlocks: false })
    const workload: Workload = {
      ...transactionsOf(transactions),
      draw: ({ client, duration }) =>
        Array.from({ length: transactions }, (_, n) => ({
          at: Math.floor((duration * n) / transactions),
          input: `${client}-${n + 1}`,
        })),
    }
    return {
      // All servers take part in the fair phase. Otherwise its timeouts would count as a cost of operations.
      servers: { count, process, quorum: count },
      clients: { count: 1, process: BlockClient, workload },
      network: { latency: uniform(8, 12) },
      checks,
      faults: nemesis({ only: ['crash'], most: 4, mostDown: Math.floor((count - 1) / 3) }),
      faultModel,
      duration: seconds(length),
    }
  },
})

/** All scenarios of Byzantine agreement. */
export const byzantineScenarios = [
  bftTwinLeader,
  bftFiveServers,
  bftLockedApart,
  bftLyingServer,
  bftSlowNetwork,
  bftHotStuff,
  bftIdleServers,
  bftWithheldCertificates,
  bftAgreement,
] as const
