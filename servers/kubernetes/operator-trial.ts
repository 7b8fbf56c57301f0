import type { TrialCluster, TrialOptions } from '../../protocols/orchestrator/trial/trial.js'
import { trialOf } from '../../protocols/orchestrator/internal.js'
import { InputError } from 'seedbed'
import { shown } from 'seedbed/server'
import { changesOn } from './cluster.js'
import { USER } from './commands.js'
import { REVISION } from './deployments.js'
import { Field } from './field.js'
import { type KubernetesManifest, type KubernetesObject, REGULAR } from './resource.js'

type Parts = ReturnType<typeof trialOf>

/** Options of `operatorTrial`. @public */
export interface OperatorTrialOptions extends TrialOptions<KubernetesManifest, KubernetesObject> {
  /** The result of `programs`: the operator, and `kubernetes()` under the name `kubernetes`. */
  readonly servers: Parts['servers']
}

const NODE = 'kubernetes'

/** Fields that count changes or that the cluster draws at random, at any depth. */
const IGNORED = new Set([
  'resourceVersion',
  'generation',
  'observedGeneration',
  REVISION,
  'nodePort',
  'healthCheckNodePort',
])

/** Returns whether a field names a version of a template by its hash. The template may contain random names, and is compared itself. */
const hasHash = (field: string, value: unknown): boolean =>
  /^(current|update)Revision$/.test(field) ||
  (field === 'message' && /^(Created new replica set|ReplicaSet) "/.test(String(value)))

/** Returns the part of an object that the cluster has drawn, and that other objects may repeat. */
function randomNameOf(object: KubernetesObject): string | undefined {
  if (isRandom(object)) return object.metadata.name
  const address = new Field(object).at('spec.clusterIP').text
  return object.kind === 'Service' && address.includes('.') ? address : undefined
}

/** Returns whether a name is generated. The pods of a stateful set have a `generateName` too, but end with their number. */
const isRandom = ({ metadata: { name, generateName } }: KubernetesObject): boolean =>
  generateName !== undefined &&
  name.startsWith(generateName) &&
  !/^\d{1,4}$/.test(name.slice(generateName.length))

/** Sorts lists whose order depends on the order of writes. */
function inOrder(field: string, value: unknown): unknown {
  if (!Array.isArray(value) || (field !== 'finalizers' && field !== 'conditions')) return value
  const key = (item: unknown): string => (item as { type?: string } | null)?.type ?? String(item)
  return value.toSorted((a, b) => (key(a) < key(b) ? -1 : 1))
}

const cluster: TrialCluster<KubernetesObject> = {
  nodes: [NODE],
  stall: (at, lasting) => ({ at, fault: 'operate', node: NODE, command: 'stall-caches', given: lasting }),
  changes: ({ nodes }, controller) =>
    changesOn(nodes.find(({ id }) => id === NODE)!)
      .filter(({ resource }) => !REGULAR.has(resource))
      .map(({ type, object, by }) => ({
        object,
        removed: type === 'DELETED',
        by: by === controller ? 'controller' : by === USER ? 'user' : undefined,
      })),
  uidOf: ({ metadata }) => metadata.uid,
  hasDeletionMark: ({ metadata }) => metadata.deletionTimestamp !== undefined,
  labelOf(object) {
    const { namespace, name, generateName } = object.metadata
    const path = [namespace, isRandom(object) ? `${generateName}*` : name]
    return `${object.kind} ${path.filter((part) => part !== undefined).join('/')}`
  },
  randomNameOf,
  fieldsOf: (object) =>
    JSON.parse(
      JSON.stringify(object, (field, value) =>
        IGNORED.has(field) || hasHash(field, value) ? undefined : inOrder(field, value),
      ),
    ) as object,
}

/**
 * Returns the parts of a scenario that tests any operator. Each run declares some of the states, one after the other, and may disturb the operator once:
 * by a lost watch event, a crash, or an outdated list. The operator must reach the same objects as in a new cluster that gets only the last state
 * (`same-end-state`), and write no object more often than without the disturbance (`no-extra-writes`).
 *
 * @throws InputError for an unknown option or an invalid value
 *
 * @example
 * ```ts
 * import { kubernetes, operatorTrial } from 'seedbed/kubernetes'
 * import { programs } from 'seedbed/node'
 * const orders = { apiVersion: 'example.com/v1', kind: 'Database', metadata: { name: 'orders' } }
 * const trialOf = (operator) =>
 *   operatorTrial({
 *     servers: programs({ kubernetes: kubernetes(), operator }),
 *     controller: 'operator',
 *     states: [[], [orders]],
 *   })
 * ```
 * @public
 */
export function operatorTrial({ servers, ...options }: OperatorTrialOptions): Parts {
  if (servers?.names?.includes(NODE) !== true)
    throw new InputError(
      'operatorTrial.servers',
      `found ${shown(servers?.names)}; expected the result of programs({ kubernetes: kubernetes(), … })`,
    )
  const parts = trialOf('operatorTrial', cluster, servers, options)
  for (const [n, state] of options.states.entries())
    for (const manifest of state as readonly (Partial<KubernetesManifest> | null)[])
      if (
        ![manifest?.apiVersion, manifest?.kind, manifest?.metadata?.name].every(
          (one) => typeof one === 'string',
        )
      )
        throw new InputError(
          `operatorTrial.states[${n}]`,
          `found ${shown(manifest)}; expected objects with apiVersion, kind and metadata.name`,
        )
  return parts
}
