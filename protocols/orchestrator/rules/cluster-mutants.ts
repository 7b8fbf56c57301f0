import { type Mutant, type ProcessFactory, services } from 'seedbed'
import { mutantsOf } from '../../common/mutants-of.js'
import { Autoscaler } from '../autoscaler.js'
import { type ControllerClasses, controllerManager } from '../controller-manager.js'
import { DeploymentController } from '../deployments.js'
import { kubelet, Kubelet } from '../kubelet.js'
import { NodeLifecycle } from '../node-lifecycle.js'
import type { ObjectOf } from '../objects.js'
import { EndpointsController, PodScheduler } from '../placement.js'
import { StatefulSetController } from '../stateful-sets.js'

type Pod = ObjectOf<'Pod'>
type Changed = Readonly<Record<string, ProcessFactory>>

const mutant = mutantsOf('orchestrator', 'orchestrator-rolling-update', (changed: Changed) =>
  services.with(changed),
)

const inManagers = (classes: ControllerClasses): Changed => {
  const changed = controllerManager.with(classes)
  return { 'controllers-1': changed, 'controllers-2': changed }
}

const inKubelets = (machine: typeof Kubelet): Changed => {
  const changed = kubelet.with(machine)
  return { 'node-1': changed, 'node-2': changed, 'node-3': changed, 'node-4': changed }
}

/** Mistakes of controller managers and kubelets that break one of their rules. */
export const clusterMutants: readonly Mutant[] = [
  mutant(
    {
      name: 'recreate-ignores-terminating-pods',
      summary: 'with `recreate`, new pods start while the old ones are still ending',
      source: 'Kubernetes documentation, "Deployments"',
      caughtBy: 'pods-follow-their-deployment',
      difficulty: 'd0',
      scenario: 'orchestrator-strategies',
    },
    inManagers({
      deployments: class extends DeploymentController {
        protected override podsOf(app: string) {
          return super.podsOf(app).filter(({ deleting }) => !deleting)
        }
      },
    }),
  ),
  mutant(
    {
      name: 'members-replaced-at-once',
      summary: 'a stateful set replaces all old members together',
      source: 'Kubernetes documentation, "StatefulSets"',
      caughtBy: 'members-are-replaced-in-order',
      difficulty: 'd0',
      scenario: 'orchestrator-control-plane-outage',
    },
    inManagers({
      statefulSets: class extends StatefulSetController {
        protected override brokenOf(old: readonly Pod[]) {
          return old.find(({ deleting }) => !deleting)
        }
      },
    }),
  ),
  mutant(
    {
      name: 'pods-on-one-machine',
      summary: 'the scheduler gives all pods to the first machine',
      source: 'Kubernetes documentation, "Kubernetes Scheduler"',
      caughtBy: 'pods-get-a-fitting-machine',
      difficulty: 'd0',
    },
    inManagers({
      scheduler: class extends PodScheduler {
        override async sync(): Promise<void> {
          const [{ name: node }] = this.objects.all('Node')
          for (const pod of this.objects.all('Pod'))
            if (pod.node === undefined) await this.api.update({ ...pod, node })
        }
      },
    }),
  ),
  mutant(
    {
      name: 'dead-machines-stay-endpoints',
      summary: 'the pods of an unreachable machine keep getting requests',
      source: 'Kubernetes documentation, "Node Status"',
      caughtBy: 'parts-react-in-time',
      difficulty: 'd1',
      scenario: 'orchestrator-control-plane-outage',
    },
    inManagers({
      endpoints: class extends EndpointsController {
        protected override addressesOf(app: string) {
          return this.podsOf(app).flatMap(({ uid, node, ready, deleting }) =>
            node !== undefined && ready && !deleting ? { uid, node } : [],
          )
        }
      },
    }),
  ),
  mutant(
    {
      name: 'no-grace-period',
      summary: 'a machine counts as unreachable after 15 s, and not after 50 s',
      source: 'Kubernetes documentation, "Nodes"',
      caughtBy: 'machines-get-their-time',
      difficulty: 'd1',
      scenario: 'orchestrator-control-plane-outage',
    },
    inManagers({
      lifecycle: class extends NodeLifecycle {
        protected override isSilent(name: string, now: number): boolean {
          return super.isSilent(name, now + 35_000)
        }
      },
    }),
  ),
  mutant(
    {
      name: 'no-stabilization',
      summary: 'the autoscaler removes pods as soon as the load falls',
      source: 'Kubernetes documentation, "Horizontal Pod Autoscaling"',
      caughtBy: 'replicas-follow-the-load',
      difficulty: 'd0',
      scenario: 'orchestrator-autoscaling',
    },
    inManagers({
      autoscaler: class extends Autoscaler {
        protected override stabilized(_deployment: unknown, recommended: number): number {
          return recommended
        }
      },
    }),
  ),
  mutant(
    {
      name: 'replicas-rounded-down',
      summary: 'the autoscaler rounds down, so pods stay overloaded',
      source: 'Kubernetes documentation, "Horizontal Pod Autoscaling"',
      caughtBy: 'replicas-change-in-time',
      difficulty: 'd0',
      scenario: 'orchestrator-autoscaling',
    },
    inManagers({
      autoscaler: class extends Autoscaler {
        protected override recommend({
          autoscale,
        }: Required<Pick<ObjectOf<'Deployment'>, 'autoscale'>>): number {
          return Math.max(1, Math.floor(autoscale.load / autoscale.target))
        }
      },
    }),
  ),
  mutant(
    {
      name: 'running-means-ready',
      summary: 'a pod counts as ready as soon as it runs',
      source: 'Kubernetes documentation, "Liveness, Readiness, and Startup Probes"',
      caughtBy: 'probes-decide-readiness',
      difficulty: 'd0',
      scenario: 'orchestrator-drain',
    },
    inKubelets(
      class extends Kubelet {
        protected override async isReady(): Promise<boolean> {
          return true
        }
      },
    ),
  ),
  mutant(
    {
      name: 'removed-pod-runs-on',
      summary: 'a pod whose object was removed by force is never stopped',
      source: 'Kubernetes documentation, "Force Delete StatefulSet Pods"',
      caughtBy: 'removed-pods-stop',
      difficulty: 'd0',
      scenario: 'orchestrator-autoscaling',
    },
    inKubelets(
      class extends Kubelet {
        protected override stopOthers(): void {}
      },
    ),
  ),
]
