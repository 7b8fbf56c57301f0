import { kvWorkload, linearizable, recovers, seconds, services, uniform } from 'seedbed'
import { kv } from 'seedbed/check'
import { fencedStorage, leaseServer, lockClient, oldHoldersRefused, oneHolder } from '../index.js'
import { freeAfterTtl, locksGivenBack, releasedIsFree, tokensGrow } from '../lease-invariants.js'
import { leaseLockSometimes } from '../sometimes.js'
import {
  anyTrouble,
  lateWrites,
  longPauses,
  storageRestarts,
  survivesAnyTrouble,
  wrongClocks,
} from './workload.js'
import { ownScenario } from '../../common/own-scenario.js'

/** Clients change a file in turn, under a lock on one server, as with Redis. @public */
export const leaseLock = ownScenario({
  name: 'lease-lock',
  summary: 'an expiring lock on one server (SET NX PX), and a storage that refuses old holders',
  parameters: { clients: 4, files: 1, operations: 12, seconds: 10, ttl: 300, drift: 5 },
  shrinks: { clients: 1 },
  build: ({ clients, files, operations, seconds: length, ttl, drift }) => {
    const clockError = drift / 100
    return {
      servers: services({ lock: leaseServer({ longestTtl: ttl }), storage: fencedStorage() }),
      clients: {
        count: clients,
        process: lockClient({
          servers: ['lock'],
          storage: 'storage',
          ttl,
          clockError,
          timeout: 100,
          drafts: true,
        }),
        workload: kvWorkload({ keys: files, operations }),
      },
      network: { latency: uniform(1, 10) },
      faults: [anyTrouble, longPauses, lateWrites, storageRestarts, wrongClocks(clockError)],
      faultModel: survivesAnyTrouble,
      duration: seconds(length),
      checks: [
        oneHolder,
        oldHoldersRefused,
        freeAfterTtl({ ttl, clockError }),
        linearizable(kv()),
        releasedIsFree,
        locksGivenBack,
        tokensGrow,
        recovers({ within: seconds(5) }),
      ],
      sometimes: leaseLockSometimes,
    }
  },
})
