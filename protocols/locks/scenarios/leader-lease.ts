import { at, kvWorkload, linearizable, recovers, seconds, services, uniform, type Nemesis } from 'seedbed'
import { kv } from 'seedbed/check'
import { fencedStorage, leaseLeader, leaseServer, oldHoldersRefused, oneHolder } from '../index.js'
import { leaderLeaseSometimes } from '../sometimes.js'
import { locksGivenBack, releasedIsFree, tokensGrow } from '../lease-invariants.js'
import {
  anyTrouble,
  candidates,
  lateWrites,
  leaderClient,
  storageRestarts,
  survivesAnyTroubleOnce,
  wrongClocks,
} from './workload.js'
import { ownScenario } from '../../common/own-scenario.js'

/**
 * Disconnects candidates from the lock server, but not from clients and storage. A leader continues until its lease has ended by
 * its clock.
 */
const cutFromLock: Nemesis = ({ random, duration }) =>
  Array.from({ length: 10 }, () =>
    at(random.int(500, duration - 1_000))
      .partition([random.pick(candidates)], ['lock'])
      .lasting(random.int(300, 1_000)),
  )

/** Servers elect a leader by a lease, and the leader answers reads from memory. @public */
export const leaderLease = ownScenario({
  name: 'leader-lease',
  summary: 'a leader by lease that answers reads from memory',
  parameters: {
    clients: 4,
    files: 2,
    operations: 30,
    seconds: 10,
    ttl: 300,
    drift: 5,
  },
  shrinks: { clients: 1 },
  build: ({ clients, files, operations, seconds: length, ttl, drift }) => {
    const clockError = drift / 100
    const candidate = leaseLeader({ servers: ['lock'], storage: 'storage', ttl, clockError })
    return {
      servers: services({
        lock: leaseServer({ longestTtl: ttl }),
        storage: fencedStorage(),
        ...Object.fromEntries(candidates.map((name) => [name, candidate])),
      }),
      clients: {
        count: clients,
        process: leaderClient,
        workload: kvWorkload({ keys: files, operations }),
      },
      network: { latency: uniform(1, 10) },
      faults: [anyTrouble, cutFromLock, lateWrites, storageRestarts, wrongClocks(clockError)],
      faultModel: survivesAnyTroubleOnce,
      duration: seconds(length),
      checks: [
        oldHoldersRefused,
        oneHolder,
        linearizable(kv()),
        releasedIsFree,
        locksGivenBack,
        tokensGrow,
        recovers({ within: seconds(10) }),
      ],
      sometimes: leaderLeaseSometimes,
    }
  },
})
