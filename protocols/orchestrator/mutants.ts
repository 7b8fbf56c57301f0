import { type Env, type Mutant, type ProcessFactory, services } from 'seedbed'
import type { Context, Result } from 'seedbed/protocols/service'
import { ask } from '../service/remote.js'
import { ApiServer, orchestratorApi } from './api-server.js'
import { Autoscaler } from './autoscaler.js'
import { type ControllerClasses, controllerManager } from './controller-manager.js'
import { databaseOperator, DatabaseOperator } from './database-operator.js'
import { DeploymentController } from './deployments.js'
import { kubelet, Kubelet, type KubeletOptions } from './kubelet.js'
import { ControllerElection } from './leader-election.js'
import { NodeLifecycle } from './node-lifecycle.js'
import type { Change, KubeObject, ObjectOf, ObjectRef } from './objects.js'
import { StatefulSetController } from './stateful-sets.js'
import { maintenanceMutants } from './maintenance/mutants.js'
import { clusterMutants } from './rules/cluster-mutants.js'
import { serviceMutants } from './rules/service-mutants.js'
import { trialMutants } from './trial/mutants.js'
import { mutantsOf } from '../common/mutants-of.js'

const inOperator = mutantsOf(
  'orchestrator',
  'orchestrator-time-travel',
  (operator: typeof DatabaseOperator) => services.with({ operator: databaseOperator.with(operator) }),
)

const inApiServers = mutantsOf('orchestrator', 'orchestrator-time-travel', (server: typeof ApiServer) => {
  const api = orchestratorApi.with(server)
  return services.with({ 'api-1': api, 'api-2': api })
})

const inControllers = mutantsOf(
  'orchestrator',
  'orchestrator-control-plane-outage',
  (controllers: ControllerClasses) => {
    const changed = controllerManager.with(controllers)
    return services.with({ 'controllers-1': changed, 'controllers-2': changed })
  },
)

const inKubelets = mutantsOf('orchestrator', 'orchestrator-rolling-update', (machine: typeof Kubelet) => {
  const changed: ProcessFactory = kubelet.with(machine)
  return services.with({ 'node-1': changed, 'node-2': changed, 'node-3': changed, 'node-4': changed })
})

/** Well-known mistakes with Kubernetes, each a small change to one method. @internal */
export const orchestratorMutants: readonly Mutant[] = [
  inOperator(
    {
      name: 'deletes-by-name',
      summary:
        'after a restart, the operator sees the deletion mark of an earlier database with the same name, and deletes the volume that is in use',
      source: 'percona K8SPSMDB-430; instaclustr/cassandra-operator#402',
      caughtBy: 'live-volumes-are-kept',
      difficulty: 'd2',
    },
    class extends DatabaseOperator {
      protected override partsOf({ name }: ObjectOf<'Database'>): readonly ObjectRef[] {
        return [
          { kind: 'Volume', name },
          { kind: 'Secret', name },
        ]
      }
    },
  ),
  inOperator(
    {
      name: 'checks-the-first-part-only',
      summary:
        'a crash comes between two requests, and the next pass finds the first part and takes the second for granted: the database never gets its password',
      source: 'rabbitmq/cluster-operator#782',
      caughtBy: 'databases-are-complete',
      difficulty: 'd1',
    },
    class extends DatabaseOperator {
      protected override async setUp(database: ObjectOf<'Database'>): Promise<void> {
        if (!this.objects.get('Volume', database.name)) await super.setUp(database)
      }
    },
  ),
  inOperator(
    {
      name: 'edge-triggered',
      summary:
        'the operator handles only changes that it has seen: it misses a deletion mark while it is down, and the volume stays for ever',
      source: 'instaclustr/cassandra-operator#398',
      caughtBy: 'deleted-databases-disappear',
      difficulty: 'd1',
    },
    class extends DatabaseOperator {
      private handled = new Set<number>()

      protected override databases(): readonly ObjectOf<'Database'>[] {
        const all = super.databases()
        const changed = all.filter(({ resourceVersion }) => !this.handled.has(resourceVersion))
        const isFirst = this.handled.size === 0
        this.handled = new Set([0, ...all.map(({ resourceVersion }) => resourceVersion)])
        return isFirst ? changed.filter(({ deleting }) => !deleting) : changed
      }
    },
  ),
  inApiServers(
    {
      name: 'never-answers-gone',
      summary:
        'an API server that has just started answers watches for changes that it does not know: the watcher misses them, and never lists again',
      source: 'kubernetes.io/docs/reference/using-api/api-concepts, "410 Gone responses"',
      caughtBy: 'watches-have-no-gaps',
      difficulty: 'd1',
    },
    class extends ApiServer {
      protected override knowsSince(): boolean {
        return true
      }
    },
  ),
  inApiServers(
    {
      name: 'last-update-wins',
      summary:
        'an API server accepts updates of old versions: a kubelet reports that a pod is ready, and removes the deletion mark that it has not seen',
      source: 'kubernetes.io/docs/reference/using-api/api-concepts, "Resource versions"',
      caughtBy: 'stale-updates-are-refused',
      difficulty: 'd0',
      scenario: 'orchestrator-rolling-update',
    },
    class extends ApiServer {
      override async update(object: KubeObject, context: Context): Promise<Result<Change>> {
        const found = await this.store.read(object, context.within(1_000))
        if (!found.ok || found.value === null) return super.update(object, context)
        return super.update({ ...object, resourceVersion: found.value.resourceVersion }, context)
      }
    },
  ),
  inControllers(
    {
      name: 'no-expectations',
      summary:
        'the cache of the controller does not show the new pod yet, so the controller creates another one',
      source: 'ray-project/kuberay#715; kubernetes/kubernetes#129795',
      caughtBy: 'pods-stay-within-surge',
      difficulty: 'd0',
      scenario: 'orchestrator-rolling-update',
    },
    {
      deployments: class extends DeploymentController {
        protected override seesOwnWrites(): boolean {
          return true
        }
      },
    },
  ),
  inControllers(
    {
      name: 'autoscaler-counts-surge-pods',
      summary:
        'to change nothing, the autoscaler returns the number of existing pods: during an update there are more, so each update adds replicas',
      source: 'kubernetes/kubernetes#78712, #72775',
      caughtBy: 'constant-load-keeps-replicas',
      difficulty: 'd0',
      scenario: 'orchestrator-rolling-update',
    },
    {
      autoscaler: class extends Autoscaler {
        protected override unchanged({ name }: ObjectOf<'Deployment'>): number {
          return this.podsOf(name).length
        }
      },
    },
  ),
  inKubelets(
    {
      name: 'no-pre-stop',
      summary: 'a pod stops as soon as it is deleted, while proxies still send it requests',
      source: 'kubernetes/kubernetes#43576, #86280',
      caughtBy: 'no-request-is-refused',
      difficulty: 'd0',
    },
    class extends Kubelet {
      protected override preStop(): number {
        return 0
      }
    },
  ),
  inKubelets(
    {
      name: 'readiness-checks-the-database',
      summary:
        'a pod is ready only while its database answers in time: a slow database makes all pods unready, although they could answer from their caches',
      source: 'mozilla/kitsune#3421; kubernetes/kubernetes#115917',
      caughtBy: 'some-pods-stay-ready',
      difficulty: 'd1',
    },
    class extends Kubelet {
      protected override async isReady(pod: ObjectOf<'Pod'>): Promise<boolean> {
        return (await ask(this.env, 'database', 'read', 1_000)) !== undefined && super.isReady(pod)
      }
    },
  ),
  inKubelets(
    {
      name: 'kubelet-lists-old-pods',
      summary:
        'a restarted kubelet reads from an API server that lags behind, and starts a pod that runs on another machine by now',
      source: 'kubernetes/kubernetes#59848, #60478',
      caughtBy: 'one-pod-per-identity',
      difficulty: 'd2',
      scenario: 'orchestrator-control-plane-outage',
    },
    class extends Kubelet {
      constructor(env: Env, options: KubeletOptions) {
        super(env, { ...options, firstRead: 'any' })
      }
    },
  ),
  inControllers(
    {
      name: 'unreachable-means-stopped',
      summary:
        'the controller removes the pods of an unreachable machine by force: their successors start while they still run, and both write to one volume',
      source: 'kubernetes/kubernetes#61832, fixed by #35235',
      caughtBy: 'one-pod-per-identity',
      difficulty: 'd1',
    },
    {
      lifecycle: class extends NodeLifecycle {
        protected override async evict(node: string): Promise<void> {
          for (const pod of this.objects.all('Pod'))
            if (pod.node === node)
              await this.api.remove({ kind: 'Pod', name: pod.name, uid: pod.uid, now: true })
        }
      },
    },
  ),
  inControllers(
    {
      name: 'deposed-leader-writes',
      summary:
        'the request for the renewal of a leader hangs for a minute, and the leader goes on for so long, although its successor has started after 15 s',
      source: 'kubernetes/kubernetes#44887, #23731',
      caughtBy: 'one-acting-leader',
      difficulty: 'd1',
    },
    {
      election: class extends ControllerElection {
        protected override patience(): number {
          return 60_000
        }
      },
    },
  ),
  inControllers(
    {
      name: 'evicts-after-an-outage',
      summary:
        'the control plane was cut off from all machines, takes them for dead, and deletes every pod as soon as it can',
      source: 'kubernetes/kubernetes#24200, fixed by #25571',
      caughtBy: 'evictions-need-a-witness',
      difficulty: 'd1',
    },
    {
      lifecycle: class extends NodeLifecycle {
        protected override isCutOff(): boolean {
          return false
        }
      },
    },
  ),
  inControllers(
    {
      name: 'bad-revision-blocks-its-repair',
      summary:
        'a stateful set waits until all members are ready before it replaces one: after a revision that does not work, it never applies the corrected one',
      source: 'kubernetes/kubernetes#67250; documented as "Forced rollback"',
      caughtBy: 'apps-are-complete',
      difficulty: 'd0',
    },
    {
      statefulSets: class extends StatefulSetController {
        protected override brokenOf(): undefined {
          return undefined
        }
      },
    },
  ),
  ...maintenanceMutants,
  ...clusterMutants,
  ...serviceMutants,
  ...trialMutants,
]
