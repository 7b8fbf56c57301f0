import { linearizable, nemesis, recovers, seconds, uniform, at, type Nemesis } from 'seedbed'
import { kv as kvModel } from 'seedbed/check'
import { paxosInvariants, paxosRegisters as registers, registersClient, registersWorkload } from './index.js'
import { paxosSometimes } from './sometimes.js'
import { requestsPursued } from './invariants.js'
import { slowInboxes } from '../common/faults.js'
import { ownScenario } from '../common/own-scenario.js'
import { honestDisks } from '../common/fault-models.js'

/**
 * Registers that are written once, each decided by single-decree Paxos, under every fault that it claims to survive.
 * @public
 */
export const paxosRegisters = ownScenario({
  name: 'paxos-registers',
  summary: 'registers written once on five servers, each decided by single-decree Paxos',
  parameters: { servers: 5, clients: 4, keys: 30, operations: 60, seconds: 6 },
  build: ({ servers, clients, keys, operations, seconds: length }) => ({
    servers: { count: servers, process: registers() },
    clients: {
      count: clients,
      process: registersClient(),
      workload: registersWorkload({ keys, operations }),
    },
    network: { latency: uniform(1, 10) },
    faults: [nemesis(), slowInboxes],
    // An acceptor relies on its disk to keep flushed data (§2.5). It detects damaged records and stops, but cannot
    // detect lost ones.
    faultModel: honestDisks,
    duration: seconds(length),
    checks: [...paxosInvariants, linearizable(kvModel()), recovers({ within: seconds(10) }), requestsPursued],
    sometimes: paxosSometimes,
  }),
})

/**
 * Returns faults in which a majority accepts a value, but no server learns that it is chosen. A second majority has
 * only one server in common with the first, and this server has crashed in between. Only its disk shows the accepted
 * value.
 */
const overlappingMajorityFaults: Nemesis = ({ random, duration, servers }) =>
  Array.from({ length: Math.floor(duration / FAULT_INTERVAL) - 1 }, (_, n) => {
    const begin = (n + 1) * FAULT_INTERVAL
    const [one, two, common, four, five] = random.shuffle(servers) as [string, string, string, string, string]
    const crash = begin + random.int(40, 150)
    const end = begin + FAULT_INTERVAL - 50
    return [
      at(begin).rule({ type: 'chosen', action: 'drop' }).until(end),
      at(begin).partition([one, two, common], [four, five]).until(crash),
      at(crash).crash(common).lasting(random.int(1, 20)),
      at(crash).partition([one, two], [common, four, five]).until(end),
    ]
  }).flat()

const FAULT_INTERVAL = 350

/** Registers that are written once, while two majorities with one server in common decide in turn. @public */
export const paxosTwoMajorities = ownScenario({
  name: 'paxos-two-majorities',
  summary: 'two majorities overlap in one server, which crashes and restarts between them',
  parameters: { clients: 4, keys: 30, operations: 60, seconds: 4 },
  build: ({ clients, keys, operations, seconds: length }) => ({
    servers: { count: 5, process: registers() },
    clients: {
      count: clients,
      process: registersClient({ retry: 40, timeout: 1_000 }),
      workload: registersWorkload({ keys, operations }),
    },
    network: { latency: uniform(1, 10) },
    faults: overlappingMajorityFaults,
    faultModel: honestDisks,
    duration: seconds(length),
    checks: [...paxosInvariants, linearizable(kvModel()), recovers({ within: seconds(10) })],
    sometimes: paxosSometimes.filter(({ name }) => name.startsWith('a proposer went on')),
    reliesOn: { messages: ['chosen'], also: ['five servers that are proposers, acceptors and learners'] },
  }),
})

/** All scenarios of single-decree Paxos. */
export const paxosScenarios = [paxosRegisters, paxosTwoMajorities] as const
