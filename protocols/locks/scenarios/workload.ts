import {
  at,
  type ClientEnv,
  everyFaultBut,
  kvWorkload,
  nemesis,
  type Nemesis,
  uniform,
  type Workload,
} from 'seedbed'
import { LogClient, type NumberedRequest } from 'seedbed/protocols/replicated-log'
import { envWith } from '../../replicated-log/client.js'
import type { Json } from 'seedbed/protocols/state-machines'
import { permanentFaults } from '../../common/fault-models.js'

/** No lock can survive data loss or servers that never return. */
export const survivesAnyTrouble = everyFaultBut(...permanentFaults)

/**
 * The same without duplicated messages. Here requests come over a connection, which never delivers a message twice, so servers
 * need not recognize copies.
 */
export const survivesAnyTroubleOnce = everyFaultBut(...permanentFaults, 'duplicate')

/**
 * All these faults, for servers and clients. Clocks with a wrong rate are separate, because their error has a bound: see
 * `wrongClocks`.
 */
export const anyTrouble = nemesis({
  nodes: ['server', 'client'],
  only: [
    'links',
    'partitions',
    'nodes',
    'disks',
    'clock-offset',
    'clock-jump',
    'clock-strobe',
    'clock-freeze',
  ],
})

/** The servers that elect a leader. */
export const candidates = ['a', 'b', 'c']

/** A client that sends each operation to a random candidate, like a load balancer. The candidate refers it to the leader. */
class Visitor extends LogClient {
  override invoke(input: Json, id: number): void {
    this.target = this.env.random('candidate').pick(candidates)
    super.invoke(input, id)
  }
}

/** Returns a client that does not repeat requests, because the servers do not recognize copies and a write could count twice. */
export const leaderClient = (env: ClientEnv<NumberedRequest>): LogClient =>
  new Visitor(envWith(env, { nodes: () => candidates }), { retry: [1_000, 1_000], timeout: 200 })

/** Pauses clients for longer than a lock lasts, as garbage collection or a closed laptop does. */
export const longPauses: Nemesis = ({ random, duration, clients }) =>
  Array.from({ length: 8 }, () =>
    at(random.int(0, duration - 1_000))
      .pause(random.pick(clients))
      .lasting(random.int(200, 1_000)),
  )

/** Delays some messages to the storage for longer than a lock lasts. */
export const lateWrites: Nemesis = ({ random, duration }) =>
  Array.from({ length: 3 }, () =>
    at(random.int(0, duration - 1_000))
      .latency(uniform(0, 1_000), { to: ['storage'] })
      .lasting(random.int(200, 1_000)),
  )

/** Restarts the storage at once after a crash. It must still refuse the tokens that it refused before. */
export const storageRestarts = nemesis({ only: ['crash'], nodes: ['storage'], restartAfter: 0, most: 8 })

/** Returns a workload in which clients hold a lock for some time and write nothing. */
export const turns = ({ operations, locks = 1 }: { operations: number; locks?: number }): Workload =>
  kvWorkload({ keys: locks, operations, mix: { get: 0, put: 1, cas: 0, delete: 0 } })

/** Gives every clock a wrong rate for the whole run. `error` is the maximum error, as a fraction. */
export const wrongClocks =
  (error: number): Nemesis =>
  ({ random, servers, clients, duration }) =>
    [...servers, ...clients].map((node) =>
      at(0)
        .fault('clock-drift', { node, rate: Number(random.between(1 - error, 1 + error).toFixed(3)) })
        .until(duration),
    )
