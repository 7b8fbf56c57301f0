import { linearizable, nemesis, recovers, seconds } from 'seedbed'
import { kv as kvModel } from 'seedbed/check'
import { kv, raft, raftInvariants } from '../index.js'
import { compacting, expiring, whole } from '../options.js'
import {
  electionSometimes,
  leaseSometimes,
  raftSometimes,
  readSometimes,
  sessionSometimes,
  snapshotSometimes,
  streamingSometimes,
} from '../sometimes.js'
import { raftSessionOperator } from '../operator.js'
import { replicasAgree } from '../../replicated-log/invariants.js'
import { sessionsLast } from '../invariants/reads.js'
import { catchesUp, logSessionClient } from 'seedbed/protocols/replicated-log'
import { everyKindAnswered, logStaysShort } from '../../replicated-log/progress.js'
import { electionStorm, together } from '../../common/faults.js'
import { readLivenessCheck } from './reads.js'
import { createMembershipScenario } from './raft-membership.js'
import { ownScenario } from '../../common/own-scenario.js'
import { byOptionsOfServers } from '../../common/options-of-servers.js'
import { kvUnderElections } from '../../common/kv-on-log.js'

/** Logs of a few entries, while leaders change: followers receive snapshots in chunks. @public */
export const raftSnapshots = ownScenario({
  name: 'raft-snapshots',
  summary: 'short logs: followers that lag behind get snapshots in chunks',
  parameters: { servers: 5, clients: 4, keys: 2, operations: 100, seconds: 15, latency: 20 },
  build: ({ servers, ...sizes }) => ({
    servers: { count: servers, process: raft({ stateMachine: kv, ...compacting }) },
    ...kvUnderElections(sizes),
    checks: [
      ...raftInvariants,
      replicasAgree,
      linearizable(kvModel()),
      recovers({ within: seconds(30) }),
      catchesUp({ within: seconds(30) }),
      logStaysShort({ entries: 60 }),
      everyKindAnswered,
    ],
    sometimes: [...raftSometimes, ...snapshotSometimes],
  }),
})

const clockFaults = nemesis({
  only: ['clock-offset', 'clock-drift', 'clock-jump', 'clock-strobe', 'clock-freeze'],
})

/** Client sessions that expire during retries, on servers whose clocks differ. @public */
export const raftSessions = ownScenario({
  name: 'raft-sessions',
  summary: 'client sessions expire, on all servers at the same log entry',
  parameters: { servers: 5, clients: 4, keys: 4, operations: 40, seconds: 15, latency: 20 },
  build: ({ servers, ...sizes }) => ({
    servers: { count: servers, process: raft({ stateMachine: kv, ...expiring }) },
    ...kvUnderElections(sizes, {
      client: logSessionClient,
      mix: { cas: 4 },
      faults: together(electionStorm(), clockFaults),
    }),
    checks: [
      ...raftInvariants,
      replicasAgree,
      ...byOptionsOfServers({ sessionTimeout: expiring.sessionTimeout }, (given) => [
        sessionsLast({ timeout: given.sessionTimeout }),
      ]),
      linearizable(kvModel()),
      recovers({ within: seconds(30) }),
      everyKindAnswered,
    ],
    sometimes: [...raftSometimes, ...sessionSometimes],
  }),
})

/** The states that a campaign must reach to cover every Raft extension. */
const statesOfAllFeatures = new Set([
  ...electionSometimes,
  ...leaseSometimes,
  ...readSometimes,
  ...sessionSometimes,
  ...snapshotSometimes,
  ...streamingSometimes,
])

/** All features at once, under every fault that they claim to survive. @public */
export const raftFull = createMembershipScenario({
  name: 'raft-full',
  summary:
    'all Raft features at once: membership changes, leases, snapshots, pipelining, transfers, sessions',
  options: whole,
  slowest: 8,
  client: raftSessionOperator,
  faults: together(electionStorm(), nemesis()),
  checks: [sessionsLast({ timeout: whole.sessionTimeout }), readLivenessCheck],
  sometimes: [...statesOfAllFeatures].filter((one) => !raftSometimes.includes(one)),
})
