import { at, everyFaultBut, seconds, sometimes, uniform, nemesis, onlyFaults, recovers } from 'seedbed'
import {
  Records,
  transactionClient,
  commitInvariants,
  recordsInvariants,
} from 'seedbed/protocols/atomic-commit'
import { commitOnlyIfAllVotedYes } from '../atomic-commit/invariants/causes.js'
import { decisionsAreFinal } from '../atomic-commit/invariants/decisions.js'
import { locksAreHeld } from '../atomic-commit/invariants/records.js'
import { threePhaseCommit as servers } from './index.js'
import { nobodyIsUncertain, precommitsKept, threePhaseSometimes } from './invariants.js'
import { transfers } from '../common/workloads.js'
import { crashesBetweenEffects, powerFailure, together } from '../common/faults.js'
import { ownScenario } from '../common/own-scenario.js'

/**
 * Three-phase commit assumes that a silent server is down. If a partition begins between the votes and the second
 * phase, both sides run: the side that knows that all have voted yes commits, and the other aborts. This violates AC1,
 * but it is expected, and no check reports it.
 * @public
 */
export const threePhaseCommitSplit = ownScenario({
  name: 'three-phase-commit-split',
  summary:
    'a partition between votes and second phase: one side commits, the other aborts (expected: the protocol assumes no partitions)',
  parameters: { records: 3, clients: 3, operations: 40, seconds: 4 },
  build: ({ records, clients, operations, seconds: length }) => ({
    servers: { count: 4, process: servers({ resource: () => new Records(), bound: 10 }) },
    clients: {
      count: clients,
      process: transactionClient({ timeout: 500 }),
      workload: transfers({ participants: 3, records, operations }),
    },
    network: { latency: uniform(1, 10) },
    faults: ({ random, duration }) =>
      Array.from({ length: Math.floor(duration / EPISODE) - 1 }, (_, n) => {
        const begin = (n + 1) * EPISODE + random.int(0, 100)
        const [near, ...far] = random.shuffle(['n2', 'n3', 'n4'])
        return at(begin).partition(['n1', near], far).lasting(400)
      }),
    faultModel: everyFaultBut('byzantine', 'lying-flush', 'lost-record'),
    schedules: false,
    duration: seconds(length),
    // In a partition, the protocol does not guarantee that all participants decide the same.
    checks: [commitOnlyIfAllVotedYes, decisionsAreFinal, locksAreHeld],
    defaultChecks: false,
    sometimes: [
      sometimes('the split: one side of a partition has committed what the other has aborted', () => {
        const outcomes = new Map<string, string>()
        return {
          noted(_node, kind, data: { transaction: string; outcome: string }) {
            if (kind !== 'learned') return false
            const other = outcomes.get(data.transaction) ?? data.outcome
            outcomes.set(data.transaction, data.outcome)
            return other !== data.outcome
          },
        }
      }),
    ],
    reliesOn: {
      messages: [],
      also: ['the coordinator is n1', 'participants that take silence for death within 400 ms'],
    },
  }),
})

const EPISODE = 600

/** Transactions with three participants, with crashes as the only faults, and with all messages in time. @public */
export const threePhaseCommit = ownScenario({
  name: 'three-phase-commit',
  summary: 'transactions over several participants in three phases: crashes alone, and messages in time',
  parameters: { participants: 3, records: 3, clients: 3, operations: 25, seconds: 6 },
  shrinks: { clients: 1 },
  build: ({ participants, records, clients, operations, seconds: length }) => ({
    servers: {
      count: participants + 1,
      process: servers({ resource: () => new Records(), bound: 10 }),
    },
    clients: {
      count: clients,
      process: transactionClient(),
      workload: transfers({ participants, records, operations }),
    },
    network: { latency: uniform(1, 10) },
    faults: together(nemesis(), crashesBetweenEffects(1), powerFailure),
    // The protocol requires synchrony: a message that has not arrived in time was not sent. Therefore, there is no
    // message loss, no partition, and no slow clock or disk.
    faultModel: onlyFaults('crash', 'duplicate', 'partial-write', 'torn-write'),
    schedules: false,
    duration: seconds(length),
    checks: [
      ...commitInvariants,
      ...recordsInvariants,
      nobodyIsUncertain,
      precommitsKept,
      recovers({ within: seconds(5) }),
    ],
    sometimes: threePhaseSometimes,
  }),
})

/** All scenarios of three-phase commit. */
export const threePhaseScenarios = [threePhaseCommit, threePhaseCommitSplit] as const
