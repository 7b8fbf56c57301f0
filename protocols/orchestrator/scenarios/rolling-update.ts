import { at, type Fault, type Nemesis, onlyFaults, recovers, seconds, services, uniform } from 'seedbed'
import { kubelet } from '../index.js'
import {
  appsAreComplete,
  constantLoadKeepsReplicas,
  enoughPodsAreAvailable,
  noRequestIsRefused,
  podsStayWithinSurge,
  somePodsStayReady,
} from '../update-invariants.js'
import { proxyClient } from '../client.js'
import { deletedPodCalled } from '../sometimes.js'
import { apply, calls, clusterChecks, controlPlane, machines } from './cluster.js'
import { ownScenarioOf } from '../../common/own-scenario.js'

const ownScenario = ownScenarioOf('orchestrator')

/** Users roll out new revisions. Some do not work, and are replaced. A process of the control plane may crash, and the database may be slow. */
const rollouts: Nemesis = ({ random, duration }) => {
  const faults: Fault[] = []
  for (
    let ms = random.int(20_000, 40_000), n = 2;
    ms < duration - 10_000;
    ms += random.int(15_000, 60_000), n++
  )
    faults.push(
      apply(
        ms,
        random.pick(['api-1', 'api-2']),
        'Deployment',
        'web',
        `${random.chance(0.2) ? 'bad' : 'v'}${n}`,
      ),
    )
  const updates = faults.map((fault) => fault.at)
  faults.push(apply(random.int(20_000, duration), 'api-2', 'Deployment', 'admin', 'v2'))
  faults.push(apply(duration - 1, 'api-1', 'Deployment', 'web', 'last'))
  if (random.chance(0.5)) {
    const begin = random.int(20_000, duration - 60_000)
    faults.push(at(begin).slow('database', 1_500).lasting(random.int(40_000, 60_000)))
  }
  if (random.chance(0.5))
    faults.push(
      // The first requests of an update are under way after about 50 ms.
      at(
        updates.length > 0 && random.chance(0.6)
          ? random.pick(updates) + random.int(30, 90)
          : random.int(10_000, duration - 20_000),
      )
        .crash(random.pick(['controllers-1', 'controllers-2', 'api-1', 'api-2']))
        .lasting(random.int(2_000, 10_000)),
    )
  return faults
}

/**
 * Users update a deployment while clients call it. Proxies learn late that a pod is being deleted. With `--set preStop=0` a pod stops at once, and
 * refuses their requests.
 * @public
 */
export const orchestratorRollingUpdate = ownScenario({
  name: 'orchestrator-rolling-update',
  summary:
    'Kubernetes: requests during rolling updates, with proxies that learn late which pods are being deleted',
  parameters: { replicas: 5, clients: 3, operations: 60, preStop: 5_000, proxyDelay: 1_000, seconds: 180 },
  build: ({ replicas, clients, operations, preStop, proxyDelay, seconds: length }) => {
    const autoscale = { load: 50 * replicas, target: 50 }
    const machine = kubelet({ preStop, database: 'database' })
    return {
      servers: services({
        ...controlPlane([
          { kind: 'Deployment', name: 'web', replicas, revision: 'v1', autoscale },
          // A single pod needs a surge.
          { kind: 'Deployment', name: 'admin', replicas: 1, revision: 'v1' },
        ]),
        database: () => ({ serve: () => 'a row' }),
        ...Object.fromEntries(machines.map((name) => [name, machine])),
      }),
      clients: {
        count: clients,
        process: proxyClient({ app: 'web', proxyDelay }),
        workload: calls(operations),
      },
      network: { latency: uniform(1, 10) },
      faults: rollouts,
      faultModel: onlyFaults('crash', 'slow'),
      schedules: false,
      duration: seconds(length),
      checks: [
        ...clusterChecks,
        podsStayWithinSurge,
        enoughPodsAreAvailable,
        somePodsStayReady,
        constantLoadKeepsReplicas,
        noRequestIsRefused,
        appsAreComplete(seconds(120)),
        recovers({ within: seconds(60) }),
      ],
      sometimes: [deletedPodCalled],
    }
  },
})
