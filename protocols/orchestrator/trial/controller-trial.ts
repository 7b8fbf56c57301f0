import { at, type ProcessFactory, type ScenarioOptions, services } from 'seedbed'
import { apiServers } from '../controller.js'
import type { Change, KubeObject, Manifest } from '../objects.js'
import { orchestratorStore } from '../store.js'
import { type Audited, TrialApiServer } from './trial-api-server.js'
import { type TrialCluster, trialOf, type TrialOptions } from './trial.js'

/** Options of `controllerTrial`. @public */
export interface ControllerTrialOptions extends TrialOptions<Manifest, KubeObject> {
  /** The controller, and other processes that it needs. The trial adds `store`, `api-1` and `api-2`. */
  readonly servers: Readonly<Record<string, ProcessFactory>>
}

const cluster: TrialCluster<KubeObject> = {
  nodes: apiServers,
  stall: (time, lasting) => at(time).partition(['store'], ['api-2']).lasting(lasting),
  changes({ nodes }, controller) {
    const read = <R>(ids: readonly string[], file: string): readonly R[] =>
      nodes.flatMap((node) => (ids.includes(node.id) ? node.readDisk<R>(file) : []))
    const authors = new Map(read<Audited>(apiServers, 'audit').map(({ revision, node }) => [revision, node]))
    return read<Change>(['store'], 'changes')
      .filter(({ object }) => object.kind !== 'Lease' && object.kind !== 'Leadership')
      .map(({ revision, object, removed }) => {
        const node = authors.get(revision)
        const isOfUser = authors.has(revision) && node === undefined
        return { object, removed, by: node === controller ? 'controller' : isOfUser ? 'user' : undefined }
      })
  },
  uidOf: ({ uid }) => uid,
  hasDeletionMark: ({ deleting }) => deleting === true,
  labelOf: ({ kind, name }) => `${kind} ${name}`,
  randomNameOf: () => undefined,
  fieldsOf: ({ uid: _uid, resourceVersion: _version, ...fields }) => fields,
}

/**
 * Returns the parts of a scenario that tests any controller written against `Env`. Each run declares some of the states, one after the other, and
 * may disturb the controller once: by a lost watch event, a crash, or an outdated list. The controller must reach the same objects as in a new cluster
 * that gets only the last state (`same-end-state`), and write no object more often than without the disturbance (`no-extra-writes`).
 *
 * @throws InputError for an unknown option or an invalid value
 *
 * @example
 * ```ts
 * import { run, scenario } from 'seedbed'
 * import { controllerTrial, databaseOperator } from 'seedbed/protocols/orchestrator'
 * const trial = controllerTrial({
 *   servers: { operator: databaseOperator() },
 *   controller: 'operator',
 *   states: [[], [{ kind: 'Database', name: 'orders', size: 1 }]],
 * })
 * const { verdict } = await run(scenario({ name: 'databases', ...trial }), { seed: 1 })
 * verdict // => 'pass'
 * ```
 * @public
 */
export function controllerTrial(given: ControllerTrialOptions): ScenarioOptions {
  // The copy lets `trialOf` report a missing argument as missing options.
  const { servers, ...options } = { ...given }
  const all = services({
    store: orchestratorStore(),
    'api-1': TrialApiServer,
    'api-2': TrialApiServer,
    ...servers,
  })
  return trialOf('controllerTrial', cluster, all, options)
}
