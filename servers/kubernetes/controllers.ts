import { type Condition, type Resource, type Seen, timestamp } from './resource.js'
import { ApiError } from './errors.js'
import { Rollout } from './deployments.js'
import { reconcileJob, TRACKING } from './jobs.js'
import { reconcileStatefulSet } from './stateful-sets.js'
import {
  controllerOf,
  counted,
  hasEnded,
  isEnding,
  isReady,
  podOf,
  resourceOf,
  withCondition,
  Workloads,
} from './workloads.js'

/** The time between a change and the reaction of a controller, ms. */
const DELAY = 50
/** The time after which a controller repeats a request that was refused, ms. */
const RETRY = 5000
/** The longest time for which a controller sets a timer, ms. */
const LONGEST = 60_000

/** The resources whose controllers adopt objects of a kind. */
const ADOPTERS: Readonly<Record<string, readonly string[] | undefined>> = {
  Pod: ['replicasets', 'statefulsets', 'jobs'],
  ReplicaSet: ['deployments'],
}

/** The controllers of deployments, replica sets, stateful sets and jobs. They keep as many pods as the objects demand. */
export class Controllers extends Workloads {
  private readonly waiting = new Map<string, Resource>()
  /** By the UID of an object, when its next timer expires. */
  private readonly timers = new Map<string, number>()

  /** Looks at an object and at its controller soon after a change. Without one, it looks at all that could adopt the object. */
  react({ type, object }: Seen): void {
    const { kind, metadata } = object
    const controller = controllerOf(object)
    const owners =
      controller === undefined
        ? (ADOPTERS[kind] ?? []).flatMap((resource) => this.objects.store.list(resource, metadata.namespace))
        : this.find(controller.kind, metadata.namespace, controller.name)
    if (kind === 'Job' || metadata.finalizers?.includes(TRACKING)) this.releaseUntracked(metadata.namespace)
    for (const one of [...(type === 'DELETED' ? [] : [object]), ...owners]) {
      if (!Object.hasOwn(reconcilers, one.kind) || this.waiting.has(one.metadata.uid)) continue
      this.waiting.set(one.metadata.uid, one)
      setTimeout(() => this.reconcile(one), DELAY)
    }
  }

  /** Releases the pods that no job will count. */
  private releaseUntracked(namespace: string | undefined): void {
    const jobs = this.objects.store.list('jobs', namespace).filter((job) => !isEnding(job))
    for (const pod of this.objects.store.list('pods', namespace)) {
      const hasJob = jobs.some(({ metadata }) => metadata.uid === controllerOf(pod)?.uid)
      if (!hasJob && pod.metadata.finalizers?.includes(TRACKING)) this.release(pod, TRACKING)
    }
  }

  private reconcile({ kind, metadata }: Resource): void {
    this.waiting.delete(metadata.uid)
    const [current] = this.find(kind, metadata.namespace, metadata.name)
    if (current === undefined || current.metadata.deletionTimestamp !== undefined) return
    try {
      const status = reconcilers[kind](this, current)
      const [now] = this.find(kind, metadata.namespace, metadata.name)
      if (now !== undefined)
        this.objects.write(resourceOf(kind), now, { ...now, status: { ...now.status, ...status } })
    } catch (error) {
      // A pod may be invalid, or its namespace may be closed.
      if (!(error instanceof ApiError)) throw error
      this.explain(current, error.message)
      this.again(current, RETRY)
    }
  }

  again(object: Resource, time: number): void {
    const { uid } = object.metadata
    const wait = Math.min(time, LONGEST)
    const at = this.now() + wait
    if ((this.timers.get(uid) ?? Infinity) <= at) return
    this.timers.set(uid, at)
    setTimeout(() => {
      if (this.timers.get(uid) !== at) return
      this.timers.delete(uid)
      this.reconcile(object)
    }, wait)
  }

  private find(kind: string, namespace: string | undefined, name: string): readonly Resource[] {
    const found = Object.hasOwn(reconcilers, kind)
      ? this.objects.store.get(resourceOf(kind), namespace, name)
      : undefined
    return found === undefined ? [] : [found]
  }
}

const costOf = ({ metadata }: Resource): number =>
  Number(metadata.annotations?.['controller.kubernetes.io/pod-deletion-cost']) || 0

/** The work of the controller of each kind. It returns the new status. */
const reconcilers: Readonly<Record<string, (controllers: Workloads, object: Resource) => object>> = {
  Deployment: (controllers, deployment) => new Rollout(controllers, deployment).reconcile(),
  StatefulSet: reconcileStatefulSet,
  Job: reconcileJob,
  ReplicaSet(controllers, set) {
    const { replicas = 1, template } = set.spec ?? {}
    controllers.adopt(set, 'pods')
    const pods = controllers.ownedBy(set, 'pods').filter((pod) => !hasEnded(pod))
    let conditions: readonly Condition[] = []
    try {
      for (let i = pods.length; i < replicas; i++)
        controllers.create(set, 'pods', podOf(template, { generateName: `${set.metadata.name}-` }))
    } catch (error) {
      if (!(error instanceof ApiError)) throw error
      // The first message stays, because each attempt names another pod.
      const failure = {
        type: 'ReplicaFailure',
        status: 'True',
        reason: 'FailedCreate',
        message: error.message,
      }
      conditions = set.status?.conditions ?? withCondition([], failure, timestamp(controllers.now()))
      controllers.explain(set, error.message)
      controllers.again(set, RETRY)
    }
    const readyFirst = pods.toSorted(
      (a, b) => Number(isReady(b)) - Number(isReady(a)) || costOf(b) - costOf(a),
    )
    controllers.remove('pods', readyFirst.slice(replicas))
    return { ...counted(controllers, pods, set), fullyLabeledReplicas: pods.length, conditions }
  },
}
