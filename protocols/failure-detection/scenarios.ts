import {
  type Nemesis,
  at,
  nemesis,
  onlyFaults,
  recovers,
  seconds,
  uniform,
  type Workload,
  everyFaultBut,
} from 'seedbed'
import {
  DetectorClient,
  detectorServer,
  FixedTimeout,
  PhiAccrual,
  viewsComeTrue,
  Swim,
  swimInvariants,
} from './index.js'
import {
  adaptsToLoss,
  failuresNoticed,
  heartbeatSometimes,
  noFalseAlarms,
  swimSometimes,
} from './invariants.js'
import { membersProbedInTurn } from './swim/invariants.js'
import { ownScenario } from '../common/own-scenario.js'

const detectors = {
  fixed: { detector: FixedTimeout, notices: seconds(7) },
  phi: { detector: PhiAccrual, notices: seconds(30) },
}

/** Questions of each client at random times. */
const questions = (count: number): Workload => ({
  draw: ({ random, duration }) =>
    Array.from({ length: count }, () => random.between(0, duration))
      .sort((a, b) => a - b)
      .map((at) => ({ at: Math.round(at), input: { f: 'who-is-up' } })),
  probe: () => ({ f: 'who-is-up' }),
})

/** Up to two times in a run, some servers do not hear some others for a while. Clients still reach all. */
const oneWayCuts: Nemesis = ({ random, servers, duration }) =>
  Array.from({ length: servers.length < 2 ? 0 : random.int(0, 2) }, () => {
    const mixed = random.shuffle(servers)
    const place = random.int(1, mixed.length - 1)
    const from = mixed.slice(0, place)
    const to = mixed.slice(place)
    return at(random.int(0, 0.7 * duration))
      .fault('loss', { from, to, rate: 1 })
      .lasting(random.int(0.01 * duration, 0.2 * duration))
  })

const LATENCY = 10

/** Few enough intervals that a detector forgets old ones in each run. */
const SAMPLES = 40

/**
 * Servers send each other heartbeats. Clients ask them which servers are up, and check the answers. `seedbed compare heartbeats`
 * compares a fixed timeout with φ.
 * @public
 */
export const heartbeats = ownScenario({
  name: 'heartbeats',
  summary: 'servers that watch each other by heartbeats, with a fixed timeout or by φ; clients ask who is up',
  parameters: {
    detector: 'phi',
    servers: 5,
    clients: 3,
    operations: 30,
    seconds: 120,
    timeout: 2_000,
    loss: 0.2,
  },
  choices: { detector: Object.keys(detectors) },
  shrinks: { servers: 2, clients: 1 },
  build: ({ timeout, loss, detector: name, servers, clients, operations, seconds: length }) => {
    const { detector, notices } = detectors[name]
    return {
      servers: { count: servers, process: detectorServer({ timeout, samples: SAMPLES }, detector) },
      clients: { count: clients, process: DetectorClient, workload: questions(operations) },
      network: { latency: uniform(1, LATENCY) },
      faults: [
        ...(loss > 0 ? [at(0).fault('loss', { from: ['server'], to: ['server'], rate: loss })] : []),
        oneWayCuts,
        nemesis({ only: ['nodes', 'clocks', 'loss'] }),
      ],
      // Other faults make heartbeats late, which causes false alarms.
      faultModel: onlyFaults('crash', 'kill', 'flap', 'pause', 'partition', 'loss', 'clocks'),
      schedules: false,
      duration: seconds(length),
      checks: [
        noFalseAlarms(LATENCY),
        adaptsToLoss({ samples: SAMPLES }),
        failuresNoticed(notices),
        viewsComeTrue(seconds(60)),
        recovers({ within: seconds(60) }),
      ],
      sometimes: heartbeatSometimes,
    }
  },
})

/** Servers that probe each other, and report the results to the others. @public */
export const swim = ownScenario({
  name: 'swim',
  summary: 'a group that detects failed members by probes and gossip, like memberlist',
  parameters: { servers: 5, seconds: 90 },
  shrinks: { servers: 2 },
  build: ({ servers, seconds: length }) => ({
    servers: { count: servers, process: detectorServer({}, Swim) },
    network: { latency: uniform(1, 10) },
    faults: nemesis(),
    // The time of a suspect depends on the clock of the member that suspects it, and a timer keeps the rate that the clock had
    // when it was set.
    faultModel: everyFaultBut('byzantine', 'disks', 'clock-drift'),
    duration: seconds(length),
    checks: [...swimInvariants, membersProbedInTurn, viewsComeTrue(seconds(600))],
    sometimes: swimSometimes,
  }),
})

/** All scenarios of failure detection. */
export const failureDetectionScenarios = [heartbeats, swim] as const
