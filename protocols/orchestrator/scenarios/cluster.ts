import { type Check, type Fault, type Workload } from 'seedbed'
import {
  apiInvariants,
  controllerManager,
  type Kind,
  type Manifest,
  orchestratorApi,
  orchestratorStore,
} from '../index.js'
import { clientsKeepRevisionsAndUids, listsAreFresh, writesKeepTheirConditions } from '../rules/api.js'
import { oneActingLeader } from '../outage-invariants.js'
import { partsReactInTime } from '../rules/duties.js'
import { podsFollowTheirDeployment, podsGetAFittingMachine } from '../rules/pods.js'
import { probesDecideReadiness } from '../rules/machines.js'
import { endpointsFollowPods, podsGetAnOpenMachine, recreatedPodsDoNotOverlap } from '../guarantees.js'

/** Calls at random times. The first pods start within 10 s. */
export const calls = (operations: number): Workload => ({
  draw: ({ random, duration }) =>
    Array.from({ length: operations }, () => ({ at: random.int(10_000, duration), input: null })).sort(
      (one, other) => one.at - other.at,
    ),
  probe: () => null,
})

/** The rules for API servers and their clients. */
export const apiChecks: readonly Check[] = [
  ...apiInvariants,
  listsAreFresh,
  writesKeepTheirConditions,
  clientsKeepRevisionsAndUids,
]

/** The rules for each cluster with machines. */
export const clusterChecks: readonly Check[] = [
  ...apiChecks,
  oneActingLeader,
  podsFollowTheirDeployment,
  podsGetAFittingMachine,
  recreatedPodsDoNotOverlap,
  podsGetAnOpenMachine,
  probesDecideReadiness,
  partsReactInTime,
  endpointsFollowPods,
]

/** The machines of a cluster. */
export const machines = ['node-1', 'node-2', 'node-3', 'node-4'] as const

export const nodes: readonly Extract<Manifest, { kind: 'Node' }>[] = machines.map((name) => ({
  kind: 'Node',
  name,
  ready: true,
}))

/** Makes a command of a user to an API server. */
export const command = (ms: number, name: string, given: object, node = 'api-1'): Fault => ({
  at: ms,
  fault: 'operate',
  node,
  command: name,
  given,
})

/** Makes a command that changes the revision of an application. */
export const apply = (ms: number, node: string, kind: Kind, name: string, revision: string): Fault =>
  command(ms, 'apply', { kind, name, revision }, node)

/**
 * Returns the processes of the control plane, with these objects and the machines.
 *
 * @param capacity - the number of pods of each machine. Default: no limit
 */
export const controlPlane = (manifests: readonly Manifest[], capacity?: number) => ({
  store: orchestratorStore({
    manifests: [
      ...nodes.map((node) => (capacity === undefined ? node : { ...node, capacity })),
      ...manifests,
    ],
  }),
  'api-1': orchestratorApi(),
  'api-2': orchestratorApi(),
  'controllers-1': controllerManager(),
  'controllers-2': controllerManager(),
})
