import { at, type Nemesis, onlyFaults, seconds, services, uniform } from 'seedbed'
import { kubelet, type Manifest } from '../index.js'
import { appsAreComplete, enoughPodsAreAvailable, podsStayWithinSurge } from '../update-invariants.js'
import { removedPodsStop } from '../rules/machines.js'
import { replicasChangeInTime, replicasFollowTheLoad } from '../rules/scaling.js'
import { replicasReduced } from '../sometimes.js'
import { clusterChecks, command, controlPlane, machines } from './cluster.js'
import { ownScenarioOf } from '../../common/own-scenario.js'
import { overloadAddsReplicas, replicasFitTheLoad } from '../guarantees.js'

const ownScenario = ownScenarioOf('orchestrator')

/** The wanted usage of a pod, in percent. */
const TARGET = 50

/** Returns the fields of a deployment with this load. Only `search` has a section `behavior`. */
const loaded = (name: string, load: number) =>
  ({ kind: 'Deployment', name, autoscale: { load, target: TARGET, hasBehavior: name === 'search' } }) as const

/** The load rises, wavers and falls. A user removes a pod by force, and a controller manager may crash. */
const loads: Nemesis = ({ random, duration }) => {
  const faults = ['web', 'search'].flatMap((name) => {
    const high = random.int(5, 9) * TARGET
    const low = random.int(1, 3) * TARGET
    return [
      command(random.int(10_000, 30_000), 'apply', loaded(name, high - 20)),
      command(random.int(70_000, 80_000), 'apply', loaded(name, high + 15)),
      command(random.int(100_000, 130_000), 'apply', loaded(name, low - 20)),
    ]
  })
  faults.push(command(random.int(20_000, 200_000), 'delete', { kind: 'Pod', name: 'db-0', now: true }))
  if (random.chance(0.5))
    faults.push(
      at(random.int(60_000, 300_000))
        .crash(random.pick(['controllers-1', 'controllers-2']))
        .lasting(2_000),
    )
  return faults.filter((fault) => fault.at < duration).sort((one, other) => one.at - other.at)
}

const manifests: readonly Manifest[] = [
  { ...loaded('web', 40), replicas: 1, revision: 'v1' },
  { ...loaded('search', 40), replicas: 1, revision: 'v1' },
  { kind: 'Deployment', name: 'sensor', replicas: 1, revision: 'flaky' },
  { kind: 'StatefulSet', name: 'db', replicas: 1, revision: 'v1' },
]

/**
 * The load of two deployments rises and falls. Their pods sleep for longer than their grace period when they end. The probes of another pod fail
 * from time to time.
 * @public
 */
export const orchestratorAutoscaling = ownScenario({
  name: 'orchestrator-autoscaling',
  summary: 'Kubernetes: replicas follow a load that rises and falls, probes fail, and pods are killed',
  parameters: { seconds: 500 },
  build: ({ seconds: length }) => ({
    servers: services({
      ...controlPlane(manifests),
      storage: () => ({ receive: () => undefined }),
      ...Object.fromEntries(machines.map((name) => [name, kubelet({ preStop: 60_000 })])),
    }),
    network: { latency: uniform(1, 10) },
    faults: loads,
    faultModel: onlyFaults('crash'),
    schedules: false,
    duration: seconds(length),
    checks: [
      podsStayWithinSurge,
      enoughPodsAreAvailable,
      replicasFollowTheLoad,
      replicasChangeInTime,
      overloadAddsReplicas,
      replicasFitTheLoad(seconds(900)),
      removedPodsStop,
      ...clusterChecks,
      appsAreComplete(seconds(120)),
    ],
    sometimes: [replicasReduced],
  }),
})
