import {
  constant,
  everyFaultBut,
  kvWorkload,
  linearizable,
  type RandomStream,
  recovers,
  seconds,
} from 'seedbed'
import { kv as kvModel } from 'seedbed/check'
import { type MembershipChange, multiPaxos, multiPaxosInvariants } from '../index.js'
import { contending, flexible, reconfigured } from '../options.js'
import {
  gapFilled,
  multiPaxosSometimes,
  reconfigurationSometimes,
  secondPhaseAlone,
  windowFull,
} from '../sometimes.js'
import { noEndlessDuel } from '../invariants.js'
import { requestsProposed } from '../requests-proposed.js'
import { logClient } from 'seedbed/protocols/replicated-log'
import { retriesAnswered } from '../../replicated-log/progress.js'
import { kv } from 'seedbed/protocols/state-machines'
import { withoutOperator } from '../../common/workloads.js'
import { ownScenarioOf } from '../../common/own-scenario.js'
import { kvUnderElections } from '../../common/kv-on-log.js'

const ownScenario = ownScenarioOf('multi-paxos')

/** Leaders change so often that each finds proposals of earlier ones. @public */
export const multiPaxosLeaders = ownScenario({
  name: 'multi-paxos-leaders',
  summary: 'five Multi-Paxos servers whose timeouts are too short: leaders change constantly',
  parameters: { servers: 5, clients: 4, keys: 2, operations: 100, seconds: 15, latency: 20 },
  shrinks: { servers: 3, clients: 1 },
  build: ({ servers, ...sizes }) => ({
    servers: { count: servers, process: multiPaxos({ stateMachine: kv, ...contending }) },
    ...kvUnderElections(sizes),
    checks: [
      ...multiPaxosInvariants(),
      linearizable(kvModel()),
      recovers({ within: seconds(30) }),
      retriesAnswered({ within: seconds(1) }),
      requestsProposed,
    ],
    sometimes: [...multiPaxosSometimes, gapFilled],
  }),
})

const { phase2 } = flexible.quorums

/**
 * Two of four servers choose a value. A new leader asks three, so at least one of them knows the value (Howard et al.,
 * "Flexible Paxos", §4).
 * @public
 */
export const multiPaxosFlexible = ownScenario({
  name: 'multi-paxos-flexible',
  summary: 'four Multi-Paxos servers with flexible quorums: 3 to elect a leader, 2 to accept',
  parameters: { clients: 4, keys: 2, operations: 100, seconds: 15, latency: 20 },
  shrinks: { clients: 1 },
  build: (sizes) => ({
    servers: { count: 4, process: multiPaxos({ stateMachine: kv, ...flexible }) },
    ...kvUnderElections(sizes),
    checks: [
      ...multiPaxosInvariants({ quorum: () => phase2 }),
      linearizable(kvModel()),
      recovers({ within: seconds(30) }),
    ],
    sometimes: [...multiPaxosSometimes, gapFilled, secondPhaseAlone],
  }),
})

/**
 * No faults, and the same latency for all messages: only the choice of a distinguished proposer ends a duel.
 * @public
 */
export const duellingProposers = ownScenario({
  name: 'duelling-proposers',
  summary: 'five Multi-Paxos servers in a healthy network; each client knows a different server',
  parameters: { servers: 5, clients: 4, keys: 2, operations: 10, seconds: 5 },
  shrinks: { servers: 3 },
  build: ({ servers, clients, keys, operations, seconds: length }) => ({
    servers: { count: servers, process: multiPaxos({ stateMachine: kv }) },
    clients: { count: clients, process: logClient(), workload: kvWorkload({ keys, operations }) },
    network: { latency: constant(5) },
    duration: seconds(length),
    checks: [
      ...multiPaxosInvariants(),
      linearizable(kvModel()),
      noEndlessDuel({ within: seconds(5) }),
      recovers({ within: seconds(5) }),
    ],
  }),
})

/** Generates a random membership change. It may replace all acceptors at once, because each slot has its own. */
const generateMembershipChange =
  (servers: number) =>
  (random: RandomStream): MembershipChange => {
    const all = Array.from({ length: servers }, (_, i) => `n${i + 1}`)
    const shuffled = random.shuffle(all)
    const add = shuffled.slice(0, random.int(0, 3))
    return { f: 'changeMembership', add, remove: shuffled.slice(add.length, random.int(1, servers)) }
  }

/** The acceptors change all the time, several at once, while leaders change, too. @public */
export const multiPaxosMembership = ownScenario({
  name: 'multi-paxos-membership',
  summary: 'constant membership changes in Multi-Paxos: 3 acceptors out of 5 servers',
  parameters: { servers: 5, clients: 4, keys: 2, operations: 80, seconds: 15, latency: 20 },
  build: ({ servers, ...sizes }) => ({
    servers: {
      count: servers,
      process: multiPaxos({ stateMachine: kv, ...reconfigured }),
      // Any one server may be the only acceptor.
      quorum: servers,
    },
    ...kvUnderElections(sizes, {
      operator: {
        client: 'c1',
        every: [100, 500],
        command: generateMembershipChange(servers),
      },
    }),
    // A majority of the acceptors must recover. Faults are generated without knowing the acceptors, so no server may fail
    // permanently.
    faultModel: everyFaultBut('equivocate', 'lying-flush', 'lost-record', 'kill', 'corrupt-record'),
    checks: [
      ...multiPaxosInvariants({ members: reconfigured.members }),
      withoutOperator(linearizable(kvModel())),
      recovers({ within: seconds(30) }),
    ],
    sometimes: [...multiPaxosSometimes, gapFilled, windowFull, ...reconfigurationSometimes],
  }),
})
