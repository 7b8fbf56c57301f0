import { everyFaultBut, nemesis, recovers, seconds, services, uniform, type ClientFactory } from 'seedbed'
import {
  lastChangeIsTold,
  noticesAreSent,
  parcelsSometimes,
  parcelsWhereTheyAre,
  scansArrive,
  statusGoesForward,
  toldOnce,
} from './checks.js'
import { Courier, rounds, terminals } from './courier.js'
import { trackingServer } from './tracking.js'
import { terminalServer } from './terminal.js'
import { mailServer } from './mailer.js'
import { ownScenarioOf } from '../../protocols/common/own-scenario.js'

const ownScenario = ownScenarioOf('parcels')

/** Parcels that are scanned at terminals which are often disconnected. @public */
export const parcels = ownScenario({
  name: 'parcels',
  summary: 'parcels are scanned at terminals, and scans arrive late, twice and in any order',
  parameters: { clients: 4, parcels: 5, seconds: 8 },
  shrinks: { clients: 1 },
  build: ({ clients, parcels: count, seconds: length }) => ({
    servers: services({
      tracking: trackingServer(),
      mailer: mailServer(),
      ...Object.fromEntries(terminals.map((terminal) => [terminal, terminalServer()])),
    }),
    clients: { count: clients, process: Courier as ClientFactory, workload: rounds({ parcels: count }) },
    network: { latency: uniform(1, 10) },
    faults: nemesis(),
    // Scans are ordered by the clocks of terminals, so clock faults are left out.
    faultModel: everyFaultBut('byzantine', 'kill', 'lying-flush', 'lost-record', 'corrupt-record', 'clocks'),
    duration: seconds(length),
    checks: [
      statusGoesForward,
      toldOnce,
      scansArrive(seconds(10)),
      noticesAreSent(seconds(10)),
      lastChangeIsTold,
      parcelsWhereTheyAre,
      recovers({ within: seconds(10) }),
    ],
    sometimes: parcelsSometimes,
  }),
})
