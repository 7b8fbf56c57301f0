import { kvWorkload, linearizable, recovers, seconds, services, uniform } from 'seedbed'
import { kv } from 'seedbed/check'
import { fencedStorage, lockCell, lockClient, oldHoldersRefused, oneHolder, SessionLock } from '../index.js'
import { freeAfterFailure, lockDelayKept, servedInTurn } from '../service-invariants.js'
import { lockServiceSometimes } from '../sometimes.js'
import {
  anyTrouble,
  lateWrites,
  longPauses,
  storageRestarts,
  survivesAnyTrouble,
  wrongClocks,
} from './workload.js'
import { ownScenario } from '../../common/own-scenario.js'

const cell = ['lock-1', 'lock-2', 'lock-3']

/** Clients change a file in turn, under a lock of a replicated service such as Chubby. @public */
export const lockService = ownScenario({
  name: 'lock-service',
  summary:
    'a lock service on a replicated log: sessions, sequencers, lock-delay, and a queue for waiting clients',
  parameters: {
    clients: 4,
    files: 1,
    operations: 8,
    seconds: 10,
    ttl: 300,
    lockDelay: 250,
    drift: 5,
  },
  shrinks: { clients: 1 },
  build: ({ clients, files, operations, seconds: length, ttl, lockDelay, drift }) => {
    const clockError = drift / 100
    return {
      servers: services({
        ...Object.fromEntries(cell.map((name) => [name, lockCell()])),
        storage: fencedStorage(),
      }),
      clients: {
        count: clients,
        process: lockClient(
          {
            servers: cell,
            storage: 'storage',
            ttl,
            lockDelay,
            clockError,
            patience: 6_000,
            work: 500,
            drafts: true,
          },
          { locks: SessionLock },
        ),
        workload: kvWorkload({ keys: files, operations }),
      },
      network: { latency: uniform(1, 10) },
      faults: [anyTrouble, longPauses, lateWrites, storageRestarts, wrongClocks(clockError)],
      faultModel: survivesAnyTrouble,
      duration: seconds(length),
      checks: [
        oneHolder,
        oldHoldersRefused,
        lockDelayKept({ lockDelay, clockError }),
        freeAfterFailure({ ttl, lockDelay }),
        servedInTurn,
        linearizable(kv()),
        recovers({ within: seconds(10) }),
      ],
      sometimes: lockServiceSometimes,
    }
  },
})
