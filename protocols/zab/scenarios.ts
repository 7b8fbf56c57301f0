import { linearizable, recovers, seconds } from 'seedbed'
import { kv as kvModel, sometimesFault } from 'seedbed/check'
import { catchesUp } from 'seedbed/protocols/replicated-log'
import { everyKindAnswered, leaderStays, logStaysShort, retriesAnswered } from '../replicated-log/progress.js'
import { kv } from 'seedbed/protocols/state-machines'
import { zab, zabInvariants } from './index.js'
import { zabSometimes } from './sometimes.js'
import { impatient } from './messages.js'
import { ownScenario } from '../common/own-scenario.js'
import { kvOnLog, kvUnderElections } from '../common/kv-on-log.js'

/** The key-value store of `raft-kv` on ZAB, with the same clients and checks. @public */
export const zabKv = ownScenario({
  name: 'zab-kv',
  summary: 'a key-value store on five ZAB servers, linearizable under every fault that ZAB claims to survive',
  parameters: { servers: 5, clients: 4, keys: 3, operations: 50, seconds: 30, snapshots: 40 },
  shrinks: { servers: 3, clients: 1 },
  build: ({ servers, snapshots, ...sizes }) => ({
    servers: { count: servers, process: zab({ stateMachine: kv, snapshotThreshold: snapshots }) },
    ...kvOnLog(sizes),
    checks: [
      ...zabInvariants,
      linearizable(kvModel()),
      recovers({ within: seconds(15) }),
      catchesUp({ within: seconds(15) }),
      leaderStays({ lasting: 1_000, within: seconds(15) }),
      retriesAnswered({ within: seconds(2) }),
      ...(snapshots > 0 ? [logStaysShort({ entries: 4 * snapshots })] : []),
      everyKindAnswered,
    ],
    sometimes: [
      ...zabSometimes,
      sometimesFault('a crash between two effects of one handler', 'crash:between-effects'),
    ],
  }),
})

/** Leaders change so often that each finds different histories. @public */
export const zabLeaders = ownScenario({
  name: 'zab-leaders',
  summary: 'five ZAB servers whose limits are too short: leaders change constantly',
  parameters: { servers: 5, clients: 4, keys: 2, operations: 100, seconds: 15, latency: 10 },
  shrinks: { servers: 3, clients: 1 },
  build: ({ servers, ...sizes }) => ({
    servers: { count: servers, process: zab({ stateMachine: kv, ...impatient }) },
    ...kvUnderElections(sizes),
    checks: [
      ...zabInvariants,
      linearizable(kvModel()),
      recovers({ within: seconds(30) }),
      catchesUp({ within: seconds(30) }),
      leaderStays({ lasting: 500, within: seconds(30) }),
      retriesAnswered({ within: seconds(1) }),
      logStaysShort({ entries: 60 }),
      everyKindAnswered,
    ],
    sometimes: zabSometimes,
  }),
})

/** All scenarios of ZAB. @public */
export const zabScenarios = [zabKv, zabLeaders] as const
