import { linearizable, recovers, seconds, uniform } from 'seedbed'
import { kv as kvModel } from 'seedbed/check'
import { fastPaxosInvariants, fastPaxosRegisters as registers } from './index.js'
import { fastPaxosSometimes } from './invariants.js'
import { registersClient, registersWorkload } from 'seedbed/protocols/paxos'
import { requestsPursued } from '../paxos/invariants.js'
import { electionStorm } from '../common/faults.js'
import { ownScenario } from '../common/own-scenario.js'
import { honestDisks } from '../common/fault-models.js'

/**
 * The registers of `paxos-registers`, each decided by Fast Paxos: mostly in the fast round, and after collisions in a
 * later one.
 * @public
 */
export const fastPaxosRegisters = ownScenario({
  name: 'fast-paxos-registers',
  summary: 'registers written once on five servers, each decided by Fast Paxos',
  parameters: { servers: 5, clients: 6, keys: 90, operations: 100, seconds: 6 },
  build: ({ servers, clients, keys, operations, seconds: length }) => ({
    servers: { count: servers, process: registers() },
    clients: {
      count: clients,
      process: registersClient(),
      workload: registersWorkload({ keys, operations }),
    },
    network: { latency: uniform(1, 10) },
    faults: electionStorm(),
    faultModel: honestDisks,
    duration: seconds(length),
    checks: [
      ...fastPaxosInvariants,
      linearizable(kvModel()),
      recovers({ within: seconds(10) }),
      requestsPursued,
    ],
    sometimes: fastPaxosSometimes,
  }),
})
