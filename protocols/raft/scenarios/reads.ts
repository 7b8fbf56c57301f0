import { linearizable, nemesis, recovers, seconds } from 'seedbed'
import { kv as kvModel, sometimesFault } from 'seedbed/check'
import { kv, raft, raftInvariants } from '../index.js'
import { leasedReadsConfirmed, readsAnswered, readsConfirmed } from '../invariants/reads.js'
import { leaseSometimes, raftSometimes, readSometimes } from '../sometimes.js'
import { leasing, reading } from '../options.js'
import { electionStorm, together } from '../../common/faults.js'
import { everyKindAnswered } from '../../replicated-log/progress.js'
import { ownScenario } from '../../common/own-scenario.js'
import { kvUnderElections } from '../../common/kv-on-log.js'
import { type KvCommand } from 'seedbed/protocols/state-machines'

/** Requires responses to reads that bypass the log, for clients that retry after 80 to 160 ms. */
export const readLivenessCheck = readsAnswered({
  within: seconds(1.2),
  isRead: (command) => (command as KvCommand).f === 'get',
})

/** Reads that bypass the log, at leaders and followers, while leaders change without knowing of each other. @public */
export const raftReads = ownScenario({
  name: 'raft-reads',
  summary: 'reads without log entries, at leaders and followers: none is stale',
  parameters: { servers: 3, clients: 4, keys: 2, operations: 100, seconds: 15, latency: 20 },
  build: ({ servers, ...sizes }) => ({
    servers: { count: servers, process: raft({ stateMachine: kv, ...reading }) },
    ...kvUnderElections(sizes, { mix: { get: 8 } }),
    checks: [
      ...raftInvariants,
      linearizable(kvModel()),
      recovers({ within: seconds(30) }),
      readLivenessCheck,
      readsConfirmed,
      everyKindAnswered,
    ],
    sometimes: [...raftSometimes, ...readSometimes],
  }),
})

const clockFaults = nemesis({
  only: ['clock-offset', 'clock-drift', 'clock-jump', 'clock-strobe', 'clock-freeze', 'pause', 'slow'],
})

/**
 * Reads under a lease, while clocks jump, drift and stop and servers pause. A lease is safe as long as clock drift has
 * a bound.
 * @public
 */
export const raftLeases = ownScenario({
  name: 'raft-leases',
  summary: 'reads under a lease, with clocks that drift, jump and stop',
  parameters: { servers: 5, clients: 4, keys: 2, operations: 150, seconds: 15, latency: 5 },
  build: ({ servers, ...sizes }) => ({
    servers: { count: servers, process: raft({ stateMachine: kv, ...leasing }) },
    ...kvUnderElections(sizes, { mix: { get: 8 }, faults: together(electionStorm(), clockFaults) }),
    checks: [
      ...raftInvariants,
      leasedReadsConfirmed({ lease: leasing.electionTimeout[0] / leasing.clockDriftBound }),
      linearizable(kvModel()),
      recovers({ within: seconds(30) }),
      readLivenessCheck,
      everyKindAnswered,
    ],
    sometimes: [
      ...leaseSometimes,
      sometimesFault('a clock that jumped', 'clock-jump'),
      sometimesFault('a clock that ran too fast or too slowly', 'clock-drift'),
      sometimesFault('a server that stood still', 'pause'),
    ],
  }),
})
