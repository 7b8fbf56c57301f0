import type { Given } from './objects.js'
import { type Seen, type Resource, type Template, timestamp } from './resource.js'
import { ApiError } from './errors.js'
import { Field } from './field.js'
import { Rollout } from './deployments.js'
import { counted, hashOf, isAvailable, isReady, Workloads } from './workloads.js'

/** The time between a change and the reaction of a controller, ms. */
const DELAY = 50
/** The time after which a controller repeats a request that was refused, ms. */
const RETRY = 5000
/** The longest time for which a controller sets a timer, ms. */
const LONGEST = 60_000

/** The label that marks the pods of one version of a stateful set's template. */
const REVISION = 'controller-revision-hash'

/** The controllers of deployments, replica sets, stateful sets and jobs. They keep as many pods as the objects demand. */
export class Controllers extends Workloads {
  private readonly waiting = new Map<string, Resource>()
  /** By the UID of an object, when its next timer expires. */
  private readonly timers = new Map<string, number>()

  /** Looks at an object and at its owners soon after a change. */
  react({ type, object }: Seen): void {
    const owners = (object.metadata.ownerReferences ?? []).flatMap(({ kind, name }) =>
      this.find(kind, object.metadata.namespace, name),
    )
    for (const one of [...(type === 'DELETED' ? [] : [object]), ...owners]) {
      if (!Object.hasOwn(reconcilers, one.kind) || this.waiting.has(one.metadata.uid)) continue
      this.waiting.set(one.metadata.uid, one)
      setTimeout(() => this.reconcile(one), DELAY)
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

const resourceOf = (kind: string): string => `${kind.toLowerCase()}s`

/** Returns a pod of a template. */
const podOf = (template: Template | undefined, metadata: Given['metadata'], labels = {}): Given => ({
  metadata: {
    ...template?.metadata,
    namespace: undefined,
    name: undefined,
    ...metadata,
    labels: { ...template?.metadata?.labels, ...labels },
  },
  spec: template?.spec,
})

/** The work of the controller of each kind. It returns the new status. */
const reconcilers: Readonly<Record<string, (controllers: Workloads, object: Resource) => object>> = {
  Deployment: (controllers, deployment) => new Rollout(controllers, deployment).reconcile(),
  ReplicaSet(controllers, set) {
    const { replicas = 1, template } = set.spec ?? {}
    const pods = controllers.ownedBy(set, 'pods')
    for (let i = pods.length; i < replicas; i++)
      controllers.create(set, 'pods', podOf(template, { generateName: `${set.metadata.name}-` }))
    const readyFirst = pods.toSorted((a, b) => Number(isReady(b)) - Number(isReady(a)))
    controllers.remove('pods', readyFirst.slice(replicas))
    return counted(controllers, pods, set)
  },
  /** Creates its pods one after the other or all at once, and replaces them by those of a new template, the last one first. */
  StatefulSet(controllers, set) {
    const {
      replicas = 1,
      template,
      volumeClaimTemplates = [],
      podManagementPolicy,
      serviceName,
    } = set.spec ?? {}
    const { name } = set.metadata
    const revision = `${name}-${hashOf(template)}`
    const numberOf = ({ metadata }: Resource): number => Number(metadata.name.slice(name.length + 1))
    const pods = controllers.ownedBy(set, 'pods').toSorted((a, b) => numberOf(a) - numberOf(b))
    const podAt = (i: number): Resource | undefined => pods.find((pod) => numberOf(pod) === i)
    const unready = Array.from({ length: replicas }, (_, i) => i).filter(
      (i) => !isAvailable(controllers, podAt(i), set),
    )
    const surplus = pods.filter((pod) => numberOf(pod) >= replicas)
    const old = pods.filter(({ metadata }) => metadata.labels?.[REVISION] !== revision)
    const strategy = new Field(set).at('spec.updateStrategy')
    const first =
      strategy.at('type').text === 'OnDelete'
        ? Infinity
        : (strategy.at('rollingUpdate.partition').number ?? 0)
    const atOnce = podManagementPolicy === 'Parallel' ? Infinity : 1
    if (surplus.length > 0) controllers.remove('pods', surplus.slice(-atOnce))
    else if (unready.length === 0)
      controllers.remove('pods', old.filter((pod) => numberOf(pod) >= first).slice(-1))
    else
      for (const next of unready.slice(0, atOnce)) {
        const own = `${name}-${next}`
        if (controllers.exists(set, own)) continue
        const volumes = volumeClaimTemplates.map((claim) => {
          const claimName = `${claim.metadata.name}-${own}`
          const labels = {
            ...claim.metadata.labels,
            ...(new Field(set).at('spec.selector.matchLabels').value as object),
          }
          controllers.claim(set, { ...claim, metadata: { ...claim.metadata, name: claimName, labels } })
          return { name: claim.metadata.name, persistentVolumeClaim: { claimName } }
        })
        const others = (template?.spec?.volumes ?? []).filter(
          (one) => !volumes.some((volume) => volume.name === one.name),
        )
        const labels = {
          [REVISION]: revision,
          'statefulset.kubernetes.io/pod-name': own,
          'apps.kubernetes.io/pod-index': String(next),
        }
        controllers.create(set, 'pods', {
          ...podOf(template, { name: own }, labels),
          spec: {
            ...template?.spec,
            hostname: own,
            subdomain: serviceName,
            volumes: [...others, ...volumes],
          },
        })
      }
    const currentRevision =
      (old.length > 0 || unready.length > 0 ? set.status?.currentRevision : undefined) ?? revision
    const currentReplicas = pods.filter(
      ({ metadata }) => metadata.labels?.[REVISION] === currentRevision,
    ).length
    return {
      ...counted(controllers, pods, set),
      updatedReplicas: pods.length - old.length,
      currentReplicas,
      currentRevision,
      updateRevision: revision,
    }
  },
  /** Runs `parallelism` pods at a time, until `completions` of them have succeeded. */
  Job(controllers, job) {
    const {
      template,
      suspend,
      backoffLimit = 6,
      activeDeadlineSeconds = Infinity,
      parallelism = 1,
      completions = parallelism,
      ttlSecondsAfterFinished = Infinity,
    } = job.spec ?? {}
    const now = controllers.now()
    const end = job.status?.conditions?.find(
      ({ type, status }) => /^(Complete|Failed)$/.test(type) && status === 'True',
    )
    if (end !== undefined) {
      const left = Date.parse(end.lastTransitionTime ?? '') + ttlSecondsAfterFinished * 1000 - now
      if (left <= 0) controllers.remove('jobs', [job])
      else if (Number.isFinite(left)) controllers.again(job, left)
      return {}
    }
    const pods = controllers.ownedBy(job, 'pods')
    const running = pods.filter(({ status }) => !/Succeeded|Failed/.test(status?.phase ?? ''))
    const succeeded = Math.max(
      job.status?.succeeded ?? 0,
      pods.filter(({ status }) => status?.phase === 'Succeeded').length,
    )
    const failed = Math.max(
      job.status?.failed ?? 0,
      pods.filter(({ status }) => status?.phase === 'Failed').length,
    )
    const at = timestamp(now)
    const startTime = suspend === true ? undefined : (job.status?.startTime ?? at)
    const timeLeft = Date.parse(startTime ?? at) + activeDeadlineSeconds * 1000 - now
    const reason =
      failed > backoffLimit
        ? 'BackoffLimitExceeded'
        : timeLeft <= 0 && succeeded < completions
          ? 'DeadlineExceeded'
          : undefined
    const active =
      suspend === true || reason !== undefined
        ? 0
        : Math.max(0, Math.min(parallelism, completions - succeeded))
    for (let i = running.length; i < active; i++)
      controllers.create(job, 'pods', podOf(template, { generateName: `${job.metadata.name}-` }))
    controllers.remove('pods', running.slice(active))
    const counts = { active, succeeded, failed, startTime }
    const ended = { status: 'True', lastTransitionTime: at }
    if (reason !== undefined) return { ...counts, conditions: [{ type: 'Failed', ...ended, reason }] }
    if (succeeded >= completions)
      return { ...counts, completionTime: at, conditions: [{ type: 'Complete', ...ended }] }
    if (startTime !== undefined && Number.isFinite(timeLeft)) controllers.again(job, timeLeft)
    return counts
  },
}
