import { everyFaultBut, nemesis, recovers, seconds, services, uniform, type ClientFactory } from 'seedbed'
import {
  devicesSometimes,
  latestIsNewest,
  readingsAccountedFor,
  silenceIsNotZero,
  usageNeverFalls,
  useAddsUp,
} from './checks.js'
import { meterDevice } from './device.js'
import { Dashboard, looks, devices as meters } from './dashboard.js'
import { ingestServer } from './ingest.js'
import { ownScenarioOf } from '../../protocols/common/own-scenario.js'

const ownScenario = ownScenarioOf('devices')

/** Meters that are often disconnected. Dashboards must not show invented values. @public */
export const devices = ownScenario({
  name: 'devices',
  summary: 'the readings of meters arrive late, twice or never, and the numbers still add up',
  parameters: { clients: 3, looks: 30, seconds: 8 },
  shrinks: { clients: 1 },
  build: ({ clients, looks: times, seconds: length }) => ({
    servers: services({
      ingest: ingestServer(),
      ...Object.fromEntries(meters.map((meter) => [meter, meterDevice()])),
    }),
    clients: { count: clients, process: Dashboard as ClientFactory, workload: looks(times) },
    network: { latency: uniform(1, 10) },
    faults: nemesis(),
    // Readings are ordered by the clocks of the devices, so clock faults are left out.
    faultModel: everyFaultBut('byzantine', 'kill', 'lying-flush', 'lost-record', 'corrupt-record', 'clocks'),
    duration: seconds(length),
    checks: [
      latestIsNewest,
      usageNeverFalls,
      useAddsUp,
      silenceIsNotZero,
      ...readingsAccountedFor(seconds(10)),
      recovers({ within: seconds(10) }),
    ],
    sometimes: devicesSometimes,
  }),
})
