import { at, type FaultModel, type Nemesis, nemesis, onlyFaults, recovers, uniform } from 'seedbed'
import { DoubleSpender } from './double-spender.js'
import {
  chainsAgree,
  confirmationsAreDeep,
  minersExtendTheLongestChain,
  paymentsMatchChain,
  paymentsReturn,
} from './invariants.js'
import { Merchant, paymentsOf } from './merchant.js'
import { miner } from './miner.js'
import {
  blocksMatchPower,
  blocksSurviveCrashes,
  merchantsWaitForConfirmation,
  minersFollowTheSteps,
} from './miner-invariants.js'
import { chainSometimes } from './sometimes.js'
import { ownScenarioOf } from '../common/own-scenario.js'
import { byOptionsOfServers } from '../common/options-of-servers.js'

const ownScenario = ownScenarioOf('proof-of-work')

const faultModel: FaultModel = onlyFaults('partition', 'crash', 'kill', 'pause', 'loss', 'latency', 'clog')

const HOUR = 3_600_000
/** The longest time for recovery, ms: a hundred times the mean time between two blocks. */
const WITHIN = 100 * 600_000

/** The blocks of one miner arrive two hours late, when they are no longer the highest. Then another miner restarts. */
const staleBlocks: Nemesis = Object.assign(
  ({ random, duration, servers }: Parameters<Nemesis>[0]) => {
    const [late, other] = random.shuffle(servers)
    const arrive = random.int(duration / 4, duration / 2)
    return [
      at(Math.max(0, arrive - 2 * HOUR))
        .fault('clog', { from: [late] })
        .until(arrive),
      at(arrive + 10_000)
        .crash(other)
        .lasting(1_000),
    ]
  },
  { mixes: true },
)

/** Miners crash between two of their effects, and restart at once. */
const restarts: Nemesis = Object.assign(
  ({ random, duration, servers }: Parameters<Nemesis>[0]) =>
    Array.from({ length: random.int(0, 4) }, () =>
      at(random.int(0, duration - 1))
        .crash(random.pick(servers), { afterEffects: random.int(1, 12), restartAfter: 0 })
        .until(duration),
    ),
  { mixes: true },
)

/** A merchant cannot reach some miners, or all of them, for a while. */
const cutOffMerchant: Nemesis = Object.assign(
  ({ random, duration, servers, clients }: Parameters<Nemesis>[0]) => {
    const from = random.int(0, duration - 1)
    const miners = random.shuffle(servers).slice(0, random.int(1, servers.length))
    return clients.slice(0, 1).map((merchant) =>
      at(from)
        .partition([merchant], miners)
        .until(Math.min(duration, from + 4 * HOUR)),
    )
  },
  { mixes: true },
)

/**
 * A chain with proof of work. The first miner pays a merchant, and tries to take the payment back with a secret chain. The deeper the payment is in the
 * chain before the merchant delivers, the rarer the attack succeeds.
 * @public
 */
export const chainDoubleSpend = ownScenario({
  name: 'chain-double-spend',
  summary:
    'a miner with 30 % of the computing power pays, waits for the delivery, and takes the payment back',
  parameters: { miners: 4, share: 0.3, depth: 2, merchants: 2, payments: 5, hours: 20 },
  build: ({ miners, share, depth, merchants, payments, hours }) => ({
    servers: {
      count: miners,
      process: miner({ first: share, depth }, { attacker: DoubleSpender }),
    },
    clients: { count: merchants, process: Merchant, workload: paymentsOf(payments) },
    network: { latency: uniform(50, 2_000) },
    faults: [nemesis({ most: 6 }), staleBlocks, restarts, cutOffMerchant],
    faultModel,
    duration: hours * HOUR,
    limits: { virtualMs: hours * HOUR + 3 * WITHIN },
    checks: [
      paymentsMatchChain,
      ...byOptionsOfServers({ depth }, (given) => [confirmationsAreDeep(given.depth)]),
      minersExtendTheLongestChain,
      chainsAgree(WITHIN),
      paymentsReturn(WITHIN),
      recovers({ within: WITHIN }),
      ...byOptionsOfServers({ depth }, (given) => [minersFollowTheSteps(given.depth)]),
      blocksSurviveCrashes,
      merchantsWaitForConfirmation,
    ],
    sometimes: chainSometimes,
  }),
})

/** Honest miners for two weeks. Each must find its share of the blocks, also after restarts. @public */
export const chainMiningPower = ownScenario({
  name: 'chain-mining-power',
  summary: 'honest miners find blocks in proportion to their computing power, one in ten minutes',
  parameters: { miners: 3, share: 0.2, hours: 336 },
  build: ({ miners, share, hours }) => ({
    servers: { count: miners, process: miner({ first: share }) },
    network: { latency: uniform(50, 2_000) },
    faults: restarts,
    faultModel: onlyFaults('crash'),
    duration: hours * HOUR,
    limits: { virtualMs: 2 * hours * HOUR },
    checks: [
      ...byOptionsOfServers({ interval: 600_000, first: share }, ({ interval, first }) => [
        blocksMatchPower(interval, first),
      ]),
      blocksSurviveCrashes,
    ],
  }),
})

/** All scenarios of proof of work. */
export const proofOfWorkScenarios = [chainDoubleSpend, chainMiningPower] as const
