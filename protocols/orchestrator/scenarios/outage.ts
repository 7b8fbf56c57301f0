import {
  at,
  type Fault,
  type Nemesis,
  onlyFaults,
  type RandomStream,
  seconds,
  services,
  uniform,
} from 'seedbed'
import { kubelet } from '../index.js'
import { appsAreComplete, podsStayWithinSurge } from '../update-invariants.js'
import { evictionsNeedAWitness, onePodPerIdentity, silentMachinesAreLeft } from '../outage-invariants.js'
import { machinesGetTheirTime } from '../rules/machines.js'
import { membersAreReplacedInOrder } from '../rules/pods.js'
import { podEvicted } from '../sometimes.js'
import { apply, clusterChecks, controlPlane, machines } from './cluster.js'
import { ownScenarioOf } from '../../common/own-scenario.js'

const ownScenario = ownScenarioOf('orchestrator')

/** The length of an episode, ms. */
const EPISODE = 600_000

const controlPlaneNodes = ['store', 'api-1', 'api-2', 'controllers-1', 'controllers-2'] as const

/** Returns the faults of a trouble that begins at `ms`. */
type Trouble = (ms: number, random: RandomStream) => readonly Fault[]

/** Each fills an episode. */
const longTroubles: readonly Trouble[] = [
  function apiServersDown(ms, random) {
    const long = random.int(60_000, 500_000)
    return [
      at(ms).crash('api-1').lasting(long),
      at(ms + random.int(0, 5_000))
        .crash('api-2')
        .lasting(long),
    ]
  },
  function controlPlaneCutOff(ms, random) {
    return [
      at(ms)
        .partition([...controlPlaneNodes], [...machines])
        .lasting(random.int(60_000, 500_000)),
    ]
  },
  function machineCutOff(ms, random) {
    return [
      at(ms)
        .partition([...controlPlaneNodes], [random.pick(machines)])
        .lasting(random.int(300_000, 500_000)),
    ]
  },
  function machineDown(ms, random) {
    return [at(ms).crash(random.pick(machines)).lasting(random.int(300_000, 500_000))]
  },
  function twoMachinesDown(ms, random) {
    return random
      .shuffle(machines)
      .slice(2)
      .map((machine) => at(ms).crash(machine).lasting(random.int(400_000, 500_000)))
  },
  function mostMachinesDown(ms, random) {
    const [last, ...others] = random.shuffle(machines).slice(1)
    const length = random.pick([90_000, 450_000])
    return [
      at(ms).crash(last).lasting(520_000),
      ...others.map((machine) => at(ms).crash(machine).lasting(length)),
    ]
  },
]

/** The time between two short troubles, ms. */
const SHORT = 110_000

/** All of them fit into one episode. */
const shortTroubles: readonly Trouble[] = [
  function answersAreLost(ms, random) {
    return [
      apply(ms, 'api-1', 'Deployment', 'web', `v${ms}`),
      at(ms + random.int(30, 60))
        .oneWay(['api-1', 'api-2'], ['controllers-1', 'controllers-2'])
        .lasting(4_000),
      apply(ms, 'api-1', 'StatefulSet', 'db', `v${ms}`),
      at(ms + random.int(0, 20_000))
        .oneWay(['api-1', 'api-2'], [random.pick(machines)])
        .lasting(random.int(10_000, 40_000)),
    ]
  },
  function machineRestartsDuringUpdate(ms, random) {
    const lagging = random.pick(['api-1', 'api-2'])
    const other = lagging === 'api-1' ? 'api-2' : 'api-1'
    const restarts = ms + random.int(30_000, 60_000)
    return [
      at(ms).partition(['store'], [lagging]).lasting(90_000),
      apply(ms + 1_000, other, 'StatefulSet', 'db', `v${ms}`),
      ...machines.map((machine) => at(restarts).crash(machine).lasting(random.int(1_000, 10_000))),
    ]
  },
  function leaderCutOffFromOneServer(ms, random) {
    const [one, other] = random.shuffle(['api-1', 'api-2'])
    return [
      at(ms)
        .partition([random.pick(['controllers-1', 'controllers-2'])], [one])
        .lasting(60_000),
      apply(ms + random.int(20_000, 50_000), other, 'StatefulSet', 'db', `v${ms}`),
    ]
  },
  function leaderCutOffDuringUpdate(ms, random) {
    return [
      apply(ms, 'api-1', 'Deployment', 'web', `v${ms}`),
      at(ms + random.int(20, 60))
        .partition([random.pick(['controllers-1', 'controllers-2'])], ['api-1', 'api-2'])
        .lasting(60_000),
    ]
  },
  function badUpdate(ms, random) {
    return [
      apply(ms, 'api-1', 'StatefulSet', 'db', `bad${ms}`),
      apply(ms + random.int(20_000, 60_000), 'api-1', 'StatefulSet', 'db', `v${ms}`),
    ]
  },
]

/** One episode every 10 minutes. */
const outages: Nemesis = ({ random, duration }) => {
  const count = Math.floor(duration / EPISODE)
  return Array.from({ length: count }, (_, n) => {
    const ms = n * EPISODE + random.int(40_000, 60_000)
    if (random.chance(0.7)) return random.pick(longTroubles)(ms, random)
    return random.shuffle(shortTroubles).flatMap((trouble, k) => trouble(ms + k * SHORT, random))
  }).flat()
}

/**
 * The control plane loses its machines, or a machine fails. Pods are evicted from a machine only if others still report, and a member of a stateful
 * set starts elsewhere only after its predecessor has stopped.
 * @public
 */
export const orchestratorControlPlaneOutage = ownScenario({
  name: 'orchestrator-control-plane-outage',
  summary:
    'Kubernetes: which pods are evicted after an outage, and whether a member of a stateful set runs twice',
  parameters: { seconds: 600 },
  build: ({ seconds: length }) => ({
    servers: services({
      ...controlPlane([
        { kind: 'Deployment', name: 'web', replicas: 3, revision: 'v1' },
        { kind: 'StatefulSet', name: 'db', replicas: 3, revision: 'v1' },
      ]),
      storage: () => ({ receive: () => undefined }),
      ...Object.fromEntries(machines.map((name) => [name, kubelet()])),
    }),
    network: { latency: uniform(1, 10) },
    faults: outages,
    faultModel: onlyFaults('crash', 'partitions'),
    schedules: false,
    duration: seconds(length),
    checks: [
      ...clusterChecks,
      podsStayWithinSurge,
      onePodPerIdentity,
      evictionsNeedAWitness,
      silentMachinesAreLeft,
      machinesGetTheirTime,
      membersAreReplacedInOrder,
      appsAreComplete(seconds(300)),
    ],
    sometimes: [podEvicted],
  }),
})
