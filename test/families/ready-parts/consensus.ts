import { Records, transactionClient } from 'seedbed/protocols/atomic-commit'
import { multiPaxos } from 'seedbed/protocols/multi-paxos'
import { paxos, paxosRegisters, registersClient } from 'seedbed/protocols/paxos'
import { raft, raftClient, raftOperator } from 'seedbed/protocols/raft'
import {
  logClient,
  logSessionClient as raftSessionClient,
  logSessionClient,
} from 'seedbed/protocols/replicated-log'
import { raftSessionOperator } from '../../../protocols/raft/operator.js'
import { registerClient } from 'seedbed/protocols/register'
import { twoPhaseCommit } from 'seedbed/protocols/two-phase-commit'
import * as scenarios from 'seedbed/scenarios'

export const factories = {
  raft: { make: raft, required: {}, optional: 'heartbeat' },
  multiPaxos: { make: multiPaxos, required: {}, optional: 'window' },
  twoPhaseCommit: { make: twoPhaseCommit, required: { resource: () => new Records() }, optional: 'patience' },
  paxos: { make: paxos, required: {}, optional: 'retry' },
  paxosRegisters: { make: paxosRegisters, required: {}, optional: 'retry' },
  raftClient: { make: raftClient, required: {}, optional: 'retry' },
  raftSessionClient: { make: raftSessionClient, required: {}, optional: 'retry' },
  raftOperator: { make: raftOperator, required: {}, optional: 'retry' },
  raftSessionOperator: { make: raftSessionOperator, required: {}, optional: 'retry' },
  logClient: { make: logClient, required: {}, optional: 'retry' },
  logSessionClient: { make: logSessionClient, required: {}, optional: 'retry' },
  registerClient: { make: registerClient, required: {}, optional: 'retry' },
  registersClient: { make: registersClient, required: {}, optional: 'retry' },
  transactionClient: { make: transactionClient, required: {}, optional: 'retry' },
}

export const clients = {
  raftClient: { scenario: scenarios.raftKv },
  logClient: { scenario: scenarios.duellingProposers },
  logSessionClient: { scenario: scenarios.raftSessions },
  raftSessionClient: { scenario: scenarios.raftSessions },
  raftOperator: { scenario: scenarios.raftHandovers },
  raftSessionOperator: { scenario: scenarios.raftFull },
  registerClient: { scenario: scenarios.abdRegister },
  registersClient: { scenario: scenarios.paxosRegisters },
  transactionClient: { scenario: scenarios.twoPhaseCommit },
}
