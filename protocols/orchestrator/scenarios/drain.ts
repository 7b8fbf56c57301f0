import { at, type Fault, type Nemesis, onlyFaults, seconds, services, uniform } from 'seedbed'
import { controllerManager, kubelet, orchestratorApi } from '../index.js'
import { appsAreComplete, enoughPodsAreAvailable } from '../update-invariants.js'
import { CapacityScheduler } from '../maintenance/scheduler.js'
import { Drainer } from '../maintenance/drainer.js'
import { drainsAreComplete } from '../rules/pods.js'
import { drainsEnd, machinesAreNotOvercommitted, podsAreAccepted } from '../maintenance/invariants.js'
import { podsAreAdmitted } from '../rules/api.js'
import { podEvicted } from '../sometimes.js'
import { apply, clusterChecks, controlPlane, machines } from './cluster.js'
import { ownScenarioOf } from '../../common/own-scenario.js'

const ownScenario = ownScenarioOf('orchestrator')

/** The number of pods of a machine. */
const CAPACITY = 3

/** Users drain machines, and release revisions of `reports`, which do not work. They correct it in the end. */
const maintenance: Nemesis = ({ random, duration }) => {
  const faults: Fault[] = []
  for (let ms = random.int(30_000, 60_000); ms < duration; ms += random.int(10_000, 100_000))
    faults.push({ at: ms, fault: 'operate', node: 'drainer', command: 'drain', given: random.pick(machines) })
  // Requests of the drainer and of the scheduler get no answer.
  if (faults.length > 0 && random.chance(0.5))
    faults.push(
      at(faults[0].at + random.int(100, 3_000))
        .crash(random.pick(['api-1', 'api-2']))
        .lasting(6_000),
    )
  if (random.chance(0.7))
    for (let ms = random.int(30_000, 60_000); ms < duration; ms += random.int(20_000, 60_000))
      faults.push(apply(ms, 'api-1', 'Deployment', 'reports', `bad${ms}`))
  if (random.chance(0.5))
    faults.push(
      at(random.int(10_000, duration - 20_000))
        .crash(random.pick(['controllers-1', 'controllers-2', 'api-1', 'api-2']))
        .lasting(random.int(2_000, 10_000)),
    )
  return [
    ...faults.sort((one, other) => one.at - other.at),
    apply(duration - 1, 'api-1', 'Deployment', 'reports', 'v2'),
  ]
}

/**
 * Users drain machines of a cluster with little spare capacity. One application does not work, and another one must admit each new pod.
 * @public
 */
export const orchestratorDrain = ownScenario({
  name: 'orchestrator-drain',
  summary:
    'Kubernetes: machines are drained for maintenance, with little spare capacity, budgets and a webhook',
  parameters: { seconds: 240 },
  build: ({ seconds: length }) => {
    const api = orchestratorApi({ webhook: 'webhook' })
    const controllers = controllerManager({}, { scheduler: CapacityScheduler })
    const machine = kubelet({ capacity: CAPACITY, preStop: 15_000 })
    return {
      servers: services({
        ...controlPlane(
          [
            { kind: 'Deployment', name: 'webhook', replicas: 1, revision: 'v1', maxSurge: 0 },
            // It was running before each pod needed its consent.
            { kind: 'Pod', name: 'webhook-0', app: 'webhook', revision: 'v1', ready: false },
            { kind: 'Deployment', name: 'web', replicas: 4, revision: 'v1' },
            { kind: 'Deployment', name: 'reports', replicas: 3, revision: 'bad1' },
          ],
          CAPACITY,
        ),
        'api-1': api,
        'api-2': api,
        'controllers-1': controllers,
        'controllers-2': controllers,
        drainer: Drainer,
        ...Object.fromEntries(machines.map((name) => [name, machine])),
      }),
      network: { latency: uniform(1, 10) },
      faults: maintenance,
      faultModel: onlyFaults('crash'),
      schedules: false,
      duration: seconds(length),
      checks: [
        ...clusterChecks,
        machinesAreNotOvercommitted,
        podsAreAccepted,
        enoughPodsAreAvailable,
        podsAreAdmitted('webhook'),
        drainsAreComplete,
        drainsEnd(seconds(120)),
        appsAreComplete(seconds(240)),
      ],
      sometimes: [podEvicted],
    }
  },
})
