import { type Env, type Fault, type Nemesis, onlyFaults, recovers, seconds, services, uniform } from 'seedbed'
import { kubelet, type Manifest } from '../index.js'
import {
  appsAreComplete,
  enoughPodsAreAvailable,
  noRequestIsRefused,
  podsStayWithinSurge,
  somePodsStayReady,
} from '../update-invariants.js'
import { CanaryPipeline, MeasuredKubelet } from '../release-pipeline.js'
import { proxyClient } from '../client.js'
import { releasesAreJudged } from '../rules/releases.js'
import { releaseWithdrawn } from '../sometimes.js'
import { apply, calls, clusterChecks, controlPlane, machines } from './cluster.js'
import { ownScenarioOf } from '../../common/own-scenario.js'

const ownScenario = ownScenarioOf('orchestrator')

interface Strategy {
  readonly recreate?: boolean
  readonly preStop?: number
  readonly canaries?: number
}

/** Ways to replace the pods of a deployment. */
const strategies: Readonly<Record<string, Strategy>> = {
  recreate: { recreate: true },
  rolling: {},
  'rolling-without-sleep': { preStop: 0 },
  canary: { canaries: 1 },
}

const worker: Manifest = { kind: 'Deployment', name: 'worker', replicas: 2, revision: 'v1', recreate: true }

/** The time between two releases, ms. */
const RELEASES = 90_000

/** Users release a revision every 90 s. Half of them answer some requests with an error, although their probes succeed. */
const releases: Nemesis = ({ random, duration }) => {
  const faults: Fault[] = []
  const first = random.pick(['v', 'wrong'])
  for (let ms = random.int(25_000, 35_000), n = 2; ms < duration; ms += RELEASES, n++) {
    const quality = n % 2 === 0 ? first : first === 'v' ? 'wrong' : 'v'
    faults.push(
      { at: ms, fault: 'operate', node: 'pipeline', command: 'release', given: `${quality}${n}` },
      apply(ms, 'api-1', 'Deployment', 'worker', `v${n}`),
    )
  }
  return faults
}

/**
 * Releases by several strategies. `seedbed compare orchestrator-strategies` compares the shares of requests that succeed. With
 * `--set tolerated=false`, refused requests and outages are failures.
 * @public
 */
export const orchestratorStrategies = ownScenario({
  name: 'orchestrator-strategies',
  summary: 'Kubernetes: releases by several strategies, half of them with a mistake that only requests show',
  parameters: {
    strategy: 'canary',
    replicas: 4,
    maxSurge: 25,
    maxUnavailable: 25,
    clients: 6,
    operations: 100,
    seconds: 200,
    tolerated: true,
  },
  choices: { strategy: Object.keys(strategies) },
  build: ({
    strategy,
    replicas,
    maxSurge,
    maxUnavailable,
    clients,
    operations,
    seconds: length,
    tolerated,
  }) => {
    const { recreate = false, preStop = 5_000, canaries = replicas } = strategies[strategy]
    const machine = kubelet({ preStop }, MeasuredKubelet)
    const web: Manifest = {
      kind: 'Deployment',
      name: 'web',
      replicas,
      revision: 'v1',
      recreate,
      maxSurge,
      maxUnavailable,
    }
    return {
      servers: services({
        // A worker must never run in two revisions, so it has outages.
        ...controlPlane(tolerated ? [web, worker] : [web]),
        pipeline: (env: Env) => new CanaryPipeline(env, canaries),
        ...Object.fromEntries(machines.map((name) => [name, machine])),
      }),
      clients: { count: clients, process: proxyClient({ app: 'web' }), workload: calls(operations) },
      network: { latency: uniform(1, 10) },
      faults: releases,
      faultModel: onlyFaults(),
      schedules: false,
      duration: seconds(length),
      checks: [
        ...clusterChecks,
        enoughPodsAreAvailable,
        releasesAreJudged('web', canaries),
        appsAreComplete(seconds(120)),
        podsStayWithinSurge,
        recovers({ within: seconds(60) }),
        ...(tolerated ? [] : [somePodsStayReady, noRequestIsRefused]),
      ],
      sometimes: [releaseWithdrawn],
    }
  },
})
