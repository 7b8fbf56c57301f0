import { type Objects, PROTECTION } from './objects.js'
import { type Seen, type Resource, type Status, timestamp } from './resource.js'

/** A pod runs after this time, ms. */
const START = 1000
/** A pod that is being deleted ends after this time, ms, unless its grace period is shorter. */
const END = 500
/** The pod of a job is done after this time, ms. */
const WORK = 2000
/** The limit of `setTimeout`, ms. */
const LONGEST_TIMER = 2 ** 31

/**
 * The scheduler and the nodes of a cluster, as far as clients see them: pods run and become ready, the pods of jobs succeed, and volumes are bound. No container runs.
 */
export class Kubelet {
  constructor(private readonly objects: Objects) {}

  react({ type, resource, object }: Seen): void {
    if (resource === 'pods') this.reactToPod(type, object)
    if (resource !== 'persistentvolumeclaims' || type === 'DELETED') return
    if (object.metadata.deletionTimestamp !== undefined) return this.releaseVolume(object)
    if (object.status?.phase === 'Pending')
      this.later(100, resource, object, (claim) => this.setStatus(resource, claim, { phase: 'Bound' }))
  }

  private reactToPod(type: Seen['type'], pod: Resource): void {
    const { deletionTimestamp, deletionGracePeriodSeconds = 0, namespace } = pod.metadata
    if (type === 'DELETED') {
      for (const claimName of volumesOf(pod)) {
        const claim = this.objects.store.get('persistentvolumeclaims', namespace, claimName)
        if (claim?.metadata.deletionTimestamp !== undefined) this.releaseVolume(claim)
      }
    } else if (deletionTimestamp !== undefined) {
      const time = Math.min(END, deletionGracePeriodSeconds * 1000)
      if (time > 0) this.later(time, 'pods', pod, (ending) => this.end(ending))
    } else if (pod.spec?.schedulingGates !== undefined) return
    else if (pod.spec?.nodeName === undefined) this.later(0, 'pods', pod, (next) => this.schedule(next))
    else if (pod.status?.phase === 'Pending')
      this.later(START * (0.5 + this.objects.store.random()), 'pods', pod, (next) => this.run(next))
  }

  /** Lets a volume that is being deleted go, unless a pod uses it. */
  private releaseVolume(claim: Resource): void {
    const { name, namespace, finalizers = [] } = claim.metadata
    const pods = this.objects.store.list('pods', namespace)
    if (!finalizers.includes(PROTECTION) || pods.some((pod) => volumesOf(pod).includes(name))) return
    const others = finalizers.filter((one) => one !== PROTECTION)
    const next = { ...claim, metadata: { ...claim.metadata, finalizers: others } }
    this.objects.write('persistentvolumeclaims', claim, next)
  }

  private schedule(pod: Resource): void {
    this.objects.write('pods', pod, { ...pod, spec: { ...pod.spec, nodeName: 'node-1' } })
  }

  private run(pod: Resource): void {
    if (pod.status?.phase !== 'Pending') return
    const since = timestamp(this.objects.store.now())
    const conditions = ['PodScheduled', 'Initialized', 'ContainersReady', 'Ready'].map((type) => ({
      ...{ type, status: 'True', lastTransitionTime: since },
    }))
    const { containers = [] } = pod.spec ?? {}
    const containerStatuses = containers.map(({ name, image }) => ({
      ...{ name, image, imageID: image, ready: true, started: true, restartCount: 0 },
      state: { running: { startedAt: since } },
    }))
    this.setStatus('pods', pod, {
      phase: 'Running',
      startTime: since,
      podIP: '10.244.0.1',
      conditions,
      containerStatuses,
    })
    const work = pod.metadata.ownerReferences?.some(({ kind }) => kind === 'Job') ? WORK : Infinity
    const deadline = (pod.spec?.activeDeadlineSeconds ?? Infinity) * 1000
    const outcome =
      work <= deadline ? { phase: 'Succeeded' } : { phase: 'Failed', reason: 'DeadlineExceeded' }
    if (Math.min(work, deadline) < LONGEST_TIMER)
      this.later(Math.min(work, deadline), 'pods', pod, (running) => this.setStatus('pods', running, outcome))
  }

  private end(pod: Resource): void {
    const { finalizers = [] } = pod.metadata
    if (finalizers.length === 0) this.objects.remove('pods', pod, { gracePeriodSeconds: 0 })
    else
      this.objects.write('pods', pod, {
        ...pod,
        metadata: { ...pod.metadata, deletionGracePeriodSeconds: 0 },
      })
  }

  private setStatus(resource: string, object: Resource, status: Status): void {
    this.objects.write(resource, object, { ...object, status: { ...object.status, ...status } })
  }

  /** Calls `act` with the current state of an object, if it still exists. */
  private later(ms: number, resource: string, { metadata }: Resource, act: (object: Resource) => void): void {
    setTimeout(() => {
      const now = this.objects.store.get(resource, metadata.namespace, metadata.name)
      if (now?.metadata.uid === metadata.uid) act(now)
    }, ms)
  }
}

/** Returns the names of the volume claims that a pod uses. */
const volumesOf = ({ spec }: Resource): readonly string[] =>
  (spec?.volumes ?? []).flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? [])
