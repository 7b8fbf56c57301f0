import { linearizable, recovers, seconds } from 'seedbed'
import { kv as kvModel, sometimesFault } from 'seedbed/check'
import { PlainRaft, raftInvariants } from '../index.js'
import { raftSometimes } from '../sometimes.js'
import { requestsTakenUp, votersWait } from '../invariants/leaders.js'
import { everyKindAnswered, retriesAnswered } from '../../replicated-log/progress.js'
import { ownScenario } from '../../common/own-scenario.js'
import { byOptionsOfServers } from '../../common/options-of-servers.js'
import { majorityOfServers } from '../../common/ready-factory.js'
import { kvOnLog } from '../../common/kv-on-log.js'

/**
 * A replicated key-value store on `PlainRaft`, with the clients and faults of `raft-kv`.
 * @public
 */
export const raftPlain = ownScenario({
  name: 'raft-plain',
  summary: 'Figure 2 and clients without any extension, under every fault that Raft claims to survive',
  parameters: { servers: 5, clients: 4, keys: 3, operations: 50, seconds: 30 },
  shrinks: { servers: 3, clients: 1 },
  build: ({ servers, ...sizes }) => ({
    servers: { count: servers, quorum: majorityOfServers(servers), process: PlainRaft },
    ...kvOnLog(sizes),
    checks: [
      ...raftInvariants,
      ...byOptionsOfServers({ electionTimeout: [150] }, ({ electionTimeout: [timeout] }) => [
        votersWait({ timeout }),
      ]),
      requestsTakenUp,
      linearizable(kvModel()),
      recovers({ within: seconds(15) }),
      retriesAnswered({ within: seconds(2) }),
      everyKindAnswered,
    ],
    sometimes: [
      ...raftSometimes,
      sometimesFault('a crash between two effects of one handler', 'crash:between-effects'),
    ],
  }),
})
