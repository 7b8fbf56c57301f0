import { nemesis, recovers, seconds, uniform, type Workload } from 'seedbed'
import { stock, tcc, tccClient, tccInvariants, type Branch } from './index.js'
import { tccSometimes } from './sometimes.js'
import { lastUnitsAreSold } from './invariants.js'
import { ownScenarioOf } from '../common/own-scenario.js'
import { serversReturn } from '../common/fault-models.js'

const ownScenario = ownScenarioOf('tcc')

/** Journeys that are booked at three participants with TCC, under every fault that it should survive. @public */
export const tccBookings = ownScenario({
  name: 'tcc-bookings',
  summary: 'journeys with several bookings, all or none, with try, confirm and cancel',
  parameters: { participants: 3, units: 40, clients: 3, operations: 20, seconds: 6 },
  shrinks: { clients: 1 },
  build: ({ participants, units, clients, operations, seconds: length }) => ({
    servers: {
      count: participants + 1,
      process: tcc({ resource: () => stock(units) }),
    },
    clients: { count: clients, process: tccClient(), workload: journeys({ participants, operations }) },
    network: { latency: uniform(1, 10) },
    faults: nemesis(),
    // Participants must come back to release their reservations, and must keep the data that they have flushed.
    faultModel: serversReturn,
    duration: seconds(length),
    checks: [...tccInvariants, lastUnitsAreSold(units), recovers({ within: seconds(5) })],
    sometimes: tccSometimes,
  }),
})

/** The fraction of journeys that book twice at one participant. */
const TWICE = 0.25

/**
 * Returns a workload of journeys. Each books a few units at several participants, all or none. Some have two branches at the same
 * participant.
 */
function journeys({ participants, operations }: { participants: number; operations: number }): Workload {
  const names = Array.from({ length: participants }, (_, i) => `n${i + 2}`)
  return {
    draw: ({ random, duration }) =>
      Array.from({ length: operations }, () => Math.round(duration * random.next()))
        .sort((a, b) => a - b)
        .map((at) => {
          const chosen = random.shuffle(names).slice(0, random.int(2, participants))
          const input: Branch[] = chosen.map((participant) => ({ participant, wants: random.int(1, 3) }))
          return { at, input }
        })
        .map(({ at, input }) => {
          if (!random.chance(TWICE)) return { at, input }
          const again: Branch = { participant: input[0].participant, wants: random.int(1, 3) }
          return { at, input: [...input, again] }
        }),
    probe: () => names.map((participant): Branch => ({ participant, wants: 1 })),
  }
}
