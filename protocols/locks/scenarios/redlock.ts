import { recovers, seconds, uniform } from 'seedbed'
import { leaseServer, lockClient, oneHolder } from '../index.js'
import { freeAfterTtl, locksGivenBack, releasedIsFree, tokensGrow } from '../lease-invariants.js'
import { redlockSometimes } from '../sometimes.js'
import { anyTrouble, longPauses, survivesAnyTrouble, turns, wrongClocks } from './workload.js'
import { ownScenario } from '../../common/own-scenario.js'

/** Clients take turns under a lock that more than half of several servers must grant. There is no token for a storage. @public */
export const redlock = ownScenario({
  name: 'redlock',
  summary: 'Redlock: an expiring lock on more than half of several independent servers',
  parameters: { servers: 5, clients: 3, locks: 1, operations: 12, seconds: 10, ttl: 300, drift: 5 },
  shrinks: { servers: 3, clients: 1 },
  build: ({ servers, clients, locks, operations, seconds: length, ttl, drift }) => {
    const clockError = drift / 100
    return {
      servers: { count: servers, process: leaseServer({ longestTtl: ttl }) },
      clients: {
        count: clients,
        process: lockClient({ ttl, clockError }),
        workload: turns({ operations, locks }),
      },
      network: { latency: uniform(1, 10) },
      faults: [anyTrouble, longPauses, wrongClocks(clockError)],
      faultModel: survivesAnyTrouble,
      duration: seconds(length),
      checks: [
        oneHolder,
        freeAfterTtl({ ttl, clockError }),
        releasedIsFree,
        locksGivenBack,
        tokensGrow,
        recovers({ within: seconds(10) }),
      ],
      sometimes: redlockSometimes,
    }
  },
})

/**
 * Clients request one lock at the same time, and often none of them gets more than half of the servers. There are no faults.
 * @public
 */
export const redlockRace = ownScenario({
  name: 'redlock-race',
  summary: 'Redlock: clients request a lock at the same time, and each gets it from only a few servers',
  parameters: { servers: 5, clients: 3, ttl: 10_000 },
  shrinks: { servers: 3, clients: 2 },
  build: ({ servers, clients, ttl }) => ({
    servers: { count: servers, process: leaseServer({ longestTtl: 0 }) },
    clients: {
      count: clients,
      process: lockClient({ ttl, work: 20, patience: ttl }),
      workload: turns({ operations: 0 }),
    },
    network: { latency: uniform(1, 10) },
    // The probes at the end make all clients request the lock at once.
    duration: 10,
    checks: [oneHolder, recovers({ within: ttl / 2 })],
  }),
})
