import {
  at,
  everyFaultBut,
  seconds,
  sometimes,
  uniform,
  type RunView,
  nemesis,
  recovers,
  type Nemesis,
  type Scenario,
  type Sometimes,
} from 'seedbed'
import {
  commitSafety,
  Records,
  recordsInvariants,
  transactionClient,
  answersShowReads,
  commitInvariants,
} from 'seedbed/protocols/atomic-commit'
import { branchesOn } from '../atomic-commit/invariants/facts.js'
import { locksAreHeld, recordsAddUp } from '../atomic-commit/invariants/records.js'
import { refusesOnlyForCause, votesNoOnlyForCause } from '../atomic-commit/invariants/causes.js'
import { twoPhaseCommit as servers, type TwoPhaseOptions } from './index.js'
import {
  asksInTime,
  heuristicsAreKept,
  heuristicsAreReported,
  nothingStaysInDoubt,
  allIsForgotten,
} from './invariants.js'
import {
  heuristicSometimes,
  cooperativeSometimes,
  presumptionSometimes,
  twoPhaseSometimes,
} from './sometimes.js'
import { transfers } from '../common/workloads.js'
import { crashesBetweenEffects, lateMessages, together } from '../common/faults.js'
import { ownScenarioOf } from '../common/own-scenario.js'
import { serversReturn } from '../common/fault-models.js'
import { byOptionsOfServers } from '../common/options-of-servers.js'

const ownScenario = ownScenarioOf('two-phase-commit')

const inquiryIntervalChecks = byOptionsOfServers({ inquiry: 80 }, ({ inquiry }) => [
  asksInTime({ within: Math.max(seconds(1), 4 * inquiry) }),
])

/** Returns whether the coordinator is down and participants that have voted yes know no outcome. */
const hasBlockedParticipant = ({ nodes }: RunView): boolean =>
  !nodes[0].up &&
  nodes.some((node) => [...branchesOn(node).values()].some(({ status }) => status === 'prepared'))

/**
 * Two-phase commit is a blocking protocol: the coordinator fails permanently before its decision arrives. A participant
 * that has voted yes must neither commit nor abort, and keeps its records locked forever. This violates termination
 * (AC5) as expected, so no check reports it.
 * @public
 */
export const twoPhaseCommitBlocked = ownScenario({
  name: 'two-phase-commit-blocked',
  summary: 'the coordinator crashes between votes and decision: participants block (expected)',
  parameters: { participants: 3, records: 3, clients: 3, operations: 40, seconds: 4 },
  build: ({ participants, records, clients, operations, seconds: length }) => ({
    servers: { count: participants + 1, process: servers({ resource: () => new Records() }) },
    clients: {
      count: clients,
      process: transactionClient({ timeout: 500 }),
      workload: transfers({ participants, records, operations }),
    },
    network: { latency: uniform(1, 10) },
    faults: ({ random }) => {
      const death = random.int(500, 1_500)
      return [
        at(death - 100)
          .rule({ type: 'decision', action: 'drop' })
          .until(death),
        { at: death, fault: 'kill', node: 'n1' },
      ]
    },
    faultModel: everyFaultBut('byzantine', 'lying-flush', 'lost-record'),
    duration: seconds(length),
    // Two-phase commit guarantees neither recovery nor a decision of all participants here.
    checks: [...commitSafety, ...recordsInvariants],
    defaultChecks: false,
    sometimes: [
      sometimes(
        'the coordinator is dead, and to the end a participant that voted yes waits for its decision',
        (run) => ({
          end: () => hasBlockedParticipant(run),
        }),
      ),
      sometimes(
        'a client was told that all is committed, and a participant that voted yes will never know',
        (run) => {
          const confirmedCommits = new Set<string>()
          return {
            noted: (_node, kind, data: { transaction: string; outcome: string }) => {
              if (kind === 'answered' && data.outcome === 'commit') confirmedCommits.add(data.transaction)
              return false
            },
            end: () =>
              hasBlockedParticipant(run) &&
              run.nodes.some((node) =>
                [...branchesOn(node).values()].some(
                  ({ transaction, status }) => status === 'prepared' && confirmedCommits.has(transaction),
                ),
              ),
          }
        },
      ),
    ],
    // In some runs the coordinator is cut off before it decides, so a missing decision does not mean that the message
    // type is wrong.
    reliesOn: { also: ['the coordinator is n1', 'decisions are messages of the type "decision"'] },
  }),
})

/**
 * Returns faults that drop the coordinator's decisions, and then keep it down until in-doubt participants decide
 * heuristically.
 */
function createCoordinatorOutages(): Nemesis {
  const draw: Nemesis = ({ random, duration, servers: [coordinator] }) => {
    const faults = []
    for (
      let begin = random.int(300, 900);
      begin < duration - FAULT_INTERVAL;
      begin += FAULT_INTERVAL + random.int(0, 400)
    ) {
      const gone = begin + random.int(20, 100)
      faults.push(
        at(begin).rule({ type: 'decision', action: 'drop' }).until(gone),
        at(gone).crash(coordinator).lasting(random.int(500, 900)),
      )
    }
    return faults
  }
  return Object.assign(draw, { mixes: true })
}

const FAULT_INTERVAL = 1_500

/**
 * Participants in doubt that commit or roll back by themselves after some time, as XA allows. Their decision may differ
 * from the coordinator's, which violates AC1. The checks require that each difference is reported.
 * @public
 */
export const twoPhaseCommitHeuristic = ownScenario({
  name: 'two-phase-commit-heuristic',
  summary: 'heuristic decisions: participants in doubt decide alone, and mismatches are reported',
  parameters: { participants: 3, records: 3, clients: 3, operations: 25, seconds: 6, heuristicAfter: 4 },
  shrinks: { clients: 1 },
  build: ({ participants, records, clients, operations, seconds: length, heuristicAfter }) => ({
    servers: {
      count: participants + 1,
      process: servers({ resource: () => new Records(), heuristicAfter }),
    },
    clients: {
      count: clients,
      process: transactionClient(),
      workload: transfers({ participants, records, operations }),
    },
    network: { latency: uniform(1, 10) },
    faults: together(createCoordinatorOutages(), nemesis()),
    faultModel: serversReturn,
    duration: seconds(length),
    // The safety checks apply to participants that wait for the decision. Heuristic decisions must only be reported.
    checks: [
      ...commitSafety,
      recordsAddUp,
      locksAreHeld,
      refusesOnlyForCause,
      votesNoOnlyForCause,
      answersShowReads,
      refusesOnlyForCause,
      votesNoOnlyForCause,
      heuristicsAreKept,
      heuristicsAreReported,
      nothingStaysInDoubt,
      recovers({ within: seconds(5) }),
    ],
    sometimes: heuristicSometimes,
    reliesOn: {
      messages: ['decision'],
      also: ['the coordinator is n1', 'participants that decide alone after heuristicAfter inquiries'],
    },
  }),
})

interface Variant {
  readonly name: string
  readonly summary: string
  readonly options: Partial<TwoPhaseOptions>
  readonly sometimes: readonly Sometimes[]
  /** Further faults, in addition to those of all variants. */
  readonly faults?: Nemesis
}

/** Creates a scenario for a variant of two-phase commit, under every fault that it claims to survive. */
function createVariantScenario({ name, summary, options, sometimes, faults = () => [] }: Variant): Scenario {
  /** The number of nodes that only coordinate. */
  const coordinators = options.colocated === true ? 0 : 1
  return ownScenario({
    name,
    summary,
    parameters: { participants: 3, records: 3, clients: 3, operations: 25, seconds: 6 },
    shrinks: { clients: 1 },
    build: ({ participants, records, clients, operations, seconds: length }) => ({
      servers: {
        count: coordinators + participants,
        process: servers({ resource: () => new Records(), ...options }),
      },
      clients: {
        count: clients,
        process: transactionClient(),
        workload: transfers({ first: coordinators + 1, participants, records, operations }),
      },
      network: { latency: uniform(1, 10) },
      faults: together(nemesis(), crashesBetweenEffects(1), faults),
      faultModel: serversReturn,
      duration: seconds(length),
      checks: [
        ...commitInvariants,
        ...recordsInvariants,
        answersShowReads,
        ...(options.presumes === undefined ? [] : [allIsForgotten]),
        recovers({ within: seconds(5) }),
        ...inquiryIntervalChecks,
      ],
      sometimes,
    }),
  })
}

/** Two-phase commit in which every outcome is acknowledged before the coordinator forgets it. @public */
export const twoPhaseCommitPresumedNothing = createVariantScenario({
  name: 'two-phase-commit-presumed-nothing',
  summary: 'presumed nothing (R*): each outcome is acknowledged, then forgotten',
  options: { presumes: 'nothing' },
  sometimes: presumptionSometimes,
})

/** Two-phase commit in which an unknown transaction counts as aborted. @public */
export const twoPhaseCommitPresumedAbort = createVariantScenario({
  name: 'two-phase-commit-presumed-abort',
  summary: 'presumed abort: a transaction without a record was aborted',
  options: { presumes: 'abort' },
  sometimes: presumptionSometimes,
})

/** Two-phase commit in which an unknown transaction counts as committed. @public */
export const twoPhaseCommitPresumedCommit = createVariantScenario({
  name: 'two-phase-commit-presumed-commit',
  summary: 'presumed commit: a transaction without a record was committed',
  options: { presumes: 'commit' },
  sometimes: presumptionSometimes,
})

/** Two-phase commit in which in-doubt participants also ask each other for the decision. @public */
export const twoPhaseCommitCooperative = createVariantScenario({
  name: 'two-phase-commit-cooperative',
  summary: 'cooperative termination: participants in doubt ask each other',
  options: { cooperative: true },
  sometimes: cooperativeSometimes,
  // Delay prepare requests so that they race with a peer's inquiry (after 80 ms) and with `workTimeout` (100 ms).
  faults: lateMessages({ type: 'prepare', by: [70, 100], every: [100, 600] }),
})

/** Two-phase commit in which the coordinator is also a participant, and the last participant votes without a request. @public */
export const twoPhaseCommitColocated = createVariantScenario({
  name: 'two-phase-commit-colocated',
  summary: 'two-phase commit with an unsolicited vote and a coordinator that takes part',
  // The last participant works and votes after the others have worked, which takes twice as long.
  options: { colocated: true, initiator: 'participant', patience: 240 },
  sometimes: twoPhaseSometimes,
})

/** Transactions with three participants, under every fault that two-phase commit claims to survive. @public */
export const twoPhaseCommit = ownScenario({
  name: 'two-phase-commit',
  summary: 'transactions over several participants, committed by all or by none, in two phases',
  parameters: { participants: 3, records: 3, clients: 3, operations: 25, seconds: 6 },
  shrinks: { clients: 1 },
  build: ({ participants, records, clients, operations, seconds: length }) => ({
    servers: {
      count: participants + 1,
      process: servers({ resource: () => new Records() }),
    },
    clients: {
      count: clients,
      process: transactionClient(),
      workload: transfers({ participants, records, operations }),
    },
    network: { latency: uniform(1, 10) },
    faults: together(nemesis(), crashesBetweenEffects(1)),
    // A participant that never comes back cannot decide, and one that forgets flushed records may break its vote.
    faultModel: serversReturn,
    duration: seconds(length),
    checks: [
      ...commitInvariants,
      ...recordsInvariants,
      answersShowReads,
      recovers({ within: seconds(5) }),
      ...inquiryIntervalChecks,
    ],
    sometimes: twoPhaseSometimes,
  }),
})

/** The scenarios of two-phase commit. */
export const twoPhaseScenarios = [
  twoPhaseCommit,
  twoPhaseCommitPresumedNothing,
  twoPhaseCommitPresumedAbort,
  twoPhaseCommitPresumedCommit,
  twoPhaseCommitCooperative,
  twoPhaseCommitColocated,
  twoPhaseCommitBlocked,
  twoPhaseCommitHeuristic,
] as const
