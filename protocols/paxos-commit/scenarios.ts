import { seconds, uniform, everyFaultBut, recovers, sometimes, at, type Nemesis, nemesis } from 'seedbed'
import {
  commitInvariants,
  nobodyWaitsInVain,
  Records,
  recordsInvariants,
  transactionClient,
  type Outcome,
} from 'seedbed/protocols/atomic-commit'
import { sometimesNoted } from '../atomic-commit/sometimes.js'
import { paxosCommitInvariants, paxosCommit as servers, type Instances } from './index.js'
import { paxosCommitSometimes } from './sometimes.js'
import { transfers } from '../common/workloads.js'
import { crashesBetweenEffects, together } from '../common/faults.js'
import { ownScenarioOf } from '../common/own-scenario.js'
import { serversReturn } from '../common/fault-models.js'

const ownScenario = ownScenarioOf('paxos-commit')

/**
 * No faults: ballot 0 must suffice, and no server may ask for a decision. The participant that works last votes without
 * being asked, as Gray and Lamport assume when they count messages.
 * @public
 */
export const paxosCommitCalm = ownScenario({
  name: 'paxos-commit-calm',
  summary: 'Paxos Commit without faults: each transaction ends in ballot 0',
  parameters: { f: 1, participants: 3, records: 3, clients: 3, operations: 12, seconds: 4 },
  shrinks: { clients: 1 },
  build: ({ f, participants, records, clients, operations, seconds: length }) => ({
    servers: {
      count: 2 * f + 1 + participants,
      process: servers({ resource: () => new Records(), f, initiator: 'participant' }),
    },
    clients: {
      count: clients,
      process: transactionClient(),
      workload: transfers({ first: 2 * f + 2, participants, records, operations }),
    },
    network: { latency: uniform(1, 10) },
    schedules: false,
    duration: seconds(length),
    checks: [...commitInvariants, ...recordsInvariants, ...paxosCommitInvariants, nobodyWaitsInVain],
    sometimes: [
      sometimesNoted('a transaction committed', 'learned', ({ outcome }) => outcome === 'commit'),
      sometimesNoted('a participant voted no', 'voted', ({ vote }) => vote === 'no'),
      sometimesNoted('work refused, since others held the records', 'refused'),
    ],
  }),
})

/**
 * The case that blocks two-phase commit forever (`two-phase-commit-blocked`): the leader dies when it has all votes and
 * has sent no decision. Here, another acceptor begins a ballot, all participants learn the outcome, and clients get
 * their answers from another acceptor.
 * @public
 */
export const paxosCommitLeaderDies = ownScenario({
  name: 'paxos-commit-leader-dies',
  summary: 'the leader crashes between votes and decision: another acceptor completes each transaction',
  parameters: { participants: 3, records: 3, clients: 3, operations: 40, seconds: 4 },
  build: ({ participants, records, clients, operations, seconds: length }) => ({
    servers: {
      count: 3 + participants,
      process: servers({ resource: () => new Records(), f: 1, coordinators: 3 }),
      // All servers except the leader.
      quorum: 2 + participants,
    },
    clients: {
      count: clients,
      process: transactionClient({ timeout: 1_000, coordinators: 3 }),
      workload: transfers({ first: 4, participants, records, operations }),
    },
    network: { latency: uniform(1, 10) },
    faults: ({ random }) => {
      const death = random.int(500, 1_500)
      return [
        { at: death - 100, fault: 'rule', rule: { type: 'decision', action: 'drop' }, until: death },
        { at: death, fault: 'kill', node: 'n1' },
      ]
    },
    faultModel: everyFaultBut('byzantine', 'lying-flush', 'lost-record'),
    duration: seconds(length),
    checks: [
      ...commitInvariants,
      ...recordsInvariants,
      ...paxosCommitInvariants,
      recovers({ within: seconds(5) }),
    ],
    sometimes: [
      sometimes(
        'the leader is dead, and a participant learned from another acceptor that all is committed',
        (run) => ({
          noted: (_node, kind, data: { outcome: string }) =>
            kind === 'learned' && data.outcome === 'commit' && !run.nodes[0].up,
        }),
      ),
      sometimes('the leader is dead, and another acceptor tells a client that all is committed', (run) => ({
        noted: (_node, kind, data: { outcome: string }) =>
          kind === 'answered' && data.outcome === 'commit' && !run.nodes[0].up,
      })),
    ],
    reliesOn: { messages: ['decision'], also: ['the first leader is n1'] },
  }),
})

/**
 * Returns faults in which only n1 has all votes, and its messages are lost. n2 knows the transaction, but not all
 * votes. It aborts the transaction with n3 in a ballot that no other server learns of. Then n1 can reach only n3 of
 * this majority: n3 gets late votes, a ballot of n1 that is lower than the promised one, and a higher one, for which n1
 * reports its votes and n3 the later ones.
 */
const crossingMajorities: Nemesis = ({ random, duration, servers: [n1, n2, n3, ...participants] }) =>
  Array.from({ length: Math.floor(duration / EPISODE) - 1 }, (_, n) => {
    const begin = n * EPISODE + random.int(100, 300)
    const crossing = begin + random.int(400, 600)
    const end = crossing + 200
    const heard = random.pick(participants)
    return [
      at(begin).rule({ type: 'decision', from: n2, action: 'drop' }).until(end),
      at(begin).rule({ type: 'phase1a', from: n1, to: n3, action: 'hold' }).until(crossing),
      at(begin)
        .partition([n1, ...participants], [n1, n3], [n2, n3], [n2, heard])
        .until(crossing),
      // n3 has promised n2's ballot, and does not know its proposal yet.
      at(crossing - random.int(0, 200))
        .rule({ type: 'phase2a', from: n2, to: n3, action: 'hold' })
        .until(crossing + random.int(40, 120)),
      at(crossing)
        .partition([n1, n3, ...participants], [n2, n3])
        .until(end),
    ]
  })
    .flat()
    .sort((a, b) => a.at - b.at)

const EPISODE = 900

/** Returns whether it has accepted a vote of every participant itself, and none is no. */
const hasAllVotes = ({ participants, accepted }: Instances): boolean =>
  participants.every((id) => {
    const found = accepted.get(id)
    return found !== undefined && found.ballot.round === 0 && found.choice.vote !== 'no'
  })

/**
 * n1 has all votes for a commit, but n2 and n3 have aborted the transaction. The acceptor in both majorities decides.
 * @public
 */
export const paxosCommitTwoMajorities = ownScenario({
  name: 'paxos-commit-two-majorities',
  summary: 'one acceptor has all votes, the others abort in a higher ballot; then delayed messages arrive',
  parameters: { participants: 3, records: 8, clients: 6, operations: 30, seconds: 5 },
  shrinks: { clients: 1 },
  build: ({ participants, records, clients, operations, seconds: length }) => ({
    servers: {
      count: 3 + participants,
      process: servers({ resource: () => new Records(), f: 1 }),
    },
    clients: {
      count: clients,
      process: transactionClient({ timeout: 1_000 }),
      workload: transfers({ first: 4, participants, records, operations }),
    },
    network: { latency: uniform(1, 10) },
    faults: crossingMajorities,
    faultModel: serversReturn,
    duration: seconds(length),
    checks: [
      ...commitInvariants,
      ...recordsInvariants,
      ...paxosCommitInvariants,
      recovers({ within: seconds(5) }),
    ],
    sometimes: [
      sometimes('an acceptor had all votes, each a yes, and the others aborted by a ballot', (run) => ({
        noted: (_node, kind, { transaction, outcome }: { transaction: string; outcome?: Outcome }) =>
          kind === 'decided' &&
          outcome === 'abort' &&
          run.nodes.some(({ process }) => {
            const known = (process as Acceptor | null)?.instances?.get(transaction)
            return known !== undefined && hasAllVotes(known)
          }),
      })),
    ],
    reliesOn: { messages: ['decision'], also: ['leaders that send phase1a and phase2a'] },
  }),
})

interface Acceptor {
  readonly instances?: ReadonlyMap<string, Instances>
}

/**
 * Transactions with three participants by Paxos Commit with three acceptors, under every fault that it claims to
 * survive.
 * @public
 */
export const paxosCommit = ownScenario({
  name: 'paxos-commit',
  summary: 'transactions over several participants, each of whose votes is chosen by Paxos',
  parameters: { f: 1, coordinators: 1, participants: 3, records: 3, clients: 3, operations: 25, seconds: 6 },
  shrinks: { clients: 1 },
  build: ({ f, coordinators, participants, records, clients, operations, seconds: length }) => ({
    servers: {
      count: 2 * f + 1 + participants,
      process: servers({ resource: () => new Records(), f, coordinators }),
    },
    clients: {
      count: clients,
      process: transactionClient({ coordinators }),
      workload: transfers({ first: 2 * f + 2, participants, records, operations }),
    },
    network: { latency: uniform(1, 10) },
    faults: together(nemesis(), crashesBetweenEffects(2 * f + 1)),
    // A participant that never comes back cannot decide, and a server that forgets flushed data may break its vote or
    // promise.
    faultModel: serversReturn,
    duration: seconds(length),
    checks: [
      ...commitInvariants,
      ...recordsInvariants,
      ...paxosCommitInvariants,
      recovers({ within: seconds(5) }),
    ],
    sometimes: paxosCommitSometimes,
  }),
})

/** All scenarios of Paxos Commit. */
export const paxosCommitScenarios = [
  paxosCommit,
  paxosCommitCalm,
  paxosCommitLeaderDies,
  paxosCommitTwoMajorities,
] as const
