import { at, nemesis, recovers, seconds, services, sometimes, uniform, type Nemesis } from 'seedbed'
import { fencing } from 'seedbed/check'
import { fencedStorage } from 'seedbed/protocols/locks'
import { zookeeper } from '../index.js'
import { ephemeralsWithTheirSessions, lockExcludes } from '../invariants.js'
import { sessionsLastTheirTimeout } from '../session-invariants.js'
import { zookeeperLock as lockClient, type LockOperation } from '../lock-client.js'
import { lockWorkload } from './workloads.js'
import { ownScenario } from '../../common/own-scenario.js'
import { serversReturn } from '../../common/fault-models.js'

/** Disconnects clients from all ZooKeeper servers, but not from the storage. They lose the lock without noticing. */
const cutOff =
  (servers: readonly string[]): Nemesis =>
  ({ random, duration, clients }) =>
    Array.from({ length: 6 }, () => {
      const from = random.int(0, duration)
      return at(from)
        .partition([random.pick(clients)], servers)
        .until(from + random.int(300, 900))
    })

/** Converts an operation to the form that `fencing` expects. */
const asFenced = ({ input, output }: { readonly input: unknown; readonly output?: unknown }) => {
  const { f } = input as LockOperation
  const { token, accepted } = (output ?? {}) as { readonly token?: number; readonly accepted?: boolean }
  if (f === 'acquire') return { input, output }
  return f === 'write' && token !== undefined ? { input: { f, token }, output: accepted } : undefined
}

/**
 * Reached when the storage refuses a write because its client has lost the lock. This is correct behaviour, because the client
 * could not be informed in time.
 */
const refusedHolder = sometimes('a write that was refused, because its client had lost the lock', () => ({
  end: ({ history }) =>
    history.some(({ output }) => (output as { accepted?: boolean } | null | undefined)?.accepted === false),
}))

/** The lock of ZooKeeper's recipes page, with a storage that refuses writes of former holders. @public */
export const zookeeperLock = ownScenario({
  name: 'zookeeper-lock',
  summary: 'a lock made of sequential ephemeral nodes, and a storage that refuses writes of former holders',
  parameters: { clients: 3, times: 8, holds: 1_000, seconds: 8, timeout: 200 },
  shrinks: { clients: 2 },
  build: ({ clients, times, holds, seconds: length, timeout }) => {
    const server = zookeeper({ ensemble: 3 })
    const members = { z1: server, z2: server, z3: server }
    return {
      servers: services({ ...members, storage: fencedStorage() }),
      clients: {
        count: clients,
        process: lockClient({ timeout, connectsTo: Object.keys(members), storage: 'storage' }),
        workload: lockWorkload({ times, holds }),
      },
      network: { latency: uniform(1, 10) },
      faults: [
        nemesis(),
        nemesis({ nodes: ['client'], only: ['crash', 'pause'], most: 4 }),
        cutOff(Object.keys(members)),
      ],
      // There is only one storage, so it must survive.
      faultModel: serversReturn,
      duration: seconds(length),
      checks: [
        lockExcludes,
        fencing({ view: asFenced }),
        ephemeralsWithTheirSessions,
        sessionsLastTheirTimeout,
        recovers({ within: seconds(10) }),
      ],
      sometimes: [refusedHolder],
    }
  },
})
