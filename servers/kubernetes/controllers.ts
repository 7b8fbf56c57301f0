import { createHash } from 'node:crypto'
import type { Given, Objects } from './objects.js'
import { type Seen, type Resource, type Template, timestamp } from './resource.js'
import { ApiError } from './errors.js'
import { Field } from './field.js'
import { collectionOf } from './target.js'

/** The time between a change and the reaction of a controller, ms. */
const DELAY = 50
/** The time after which a controller repeats a request that was refused, ms. */
const RETRY = 5000
/** The longest time for which a controller sets a timer, ms. */
const LONGEST = 60_000

/** Marks the pods of one version of a template. */
const HASH = 'pod-template-hash'

/** The same for the pods of a stateful set. */
const REVISION = 'controller-revision-hash'

const hashOf = (template: unknown): string =>
  createHash('sha256').update(JSON.stringify(template)).digest('hex').slice(0, 10)

const isReady = ({ status, metadata }: Resource): boolean =>
  metadata.deletionTimestamp === undefined &&
  status?.conditions?.some(({ type, status: value }) => type === 'Ready' && value === 'True') === true

/** The controllers of deployments, replica sets, stateful sets and jobs. They keep as many pods as the objects demand. */
export class Controllers {
  private readonly waiting = new Map<string, Resource>()
  /** The UIDs of the objects for which `again` has set a timer. */
  private readonly timed = new Set<string>()

  constructor(private readonly objects: Objects) {}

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

  /** Looks at an object again after a time, ms. */
  again(object: Resource, time: number): void {
    if (this.timed.has(object.metadata.uid)) return
    this.timed.add(object.metadata.uid)
    setTimeout(
      () => {
        this.timed.delete(object.metadata.uid)
        this.reconcile(object)
      },
      Math.min(time, LONGEST),
    )
  }

  private find(kind: string, namespace: string | undefined, name: string): readonly Resource[] {
    const found = Object.hasOwn(reconcilers, kind)
      ? this.objects.store.get(resourceOf(kind), namespace, name)
      : undefined
    return found === undefined ? [] : [found]
  }

  /** Returns the objects that an owner controls and that are not being deleted. */
  ownedBy(owner: Resource, resource: string): readonly Resource[] {
    return this.objects.store
      .list(resource, owner.metadata.namespace)
      .filter(
        ({ metadata }) =>
          metadata.deletionTimestamp === undefined &&
          metadata.ownerReferences?.some(({ uid }) => uid === owner.metadata.uid) === true,
      )
  }

  create(owner: Resource, resource: string, { metadata, ...body }: Given): void {
    const { apiVersion, kind, metadata: own } = owner
    const { name, uid, namespace } = own
    const reference = { apiVersion, kind, name, uid, controller: true, blockOwnerDeletion: true }
    this.objects.create(collectionOf(resource, namespace), {
      ...body,
      metadata: { ...metadata, ownerReferences: [reference] },
    })
  }

  remove(resource: string, objects: readonly Resource[]): void {
    for (const object of objects) this.objects.remove(resource, object)
  }

  /** Returns whether a pod with this name exists, also one that is ending. */
  exists({ metadata }: Resource, pod: string): boolean {
    return this.objects.store.get('pods', metadata.namespace, pod) !== undefined
  }

  /** Creates a volume for a pod of a stateful set. It stays when the set is deleted. */
  claim({ metadata: { namespace } }: Resource, body: Given): void {
    const resource = 'persistentvolumeclaims'
    if (this.objects.store.get(resource, namespace, body.metadata!.name!) === undefined)
      this.objects.create(collectionOf(resource, namespace), body)
  }

  /** Changes the number of pods that a replica set keeps. */
  scale(set: Resource, replicas: number): void {
    this.objects.write('replicasets', set, { ...set, spec: { ...set.spec, replicas } })
  }

  /** Returns whether a pod of one of these owners exists, also one that is ending. */
  hasPods(owners: readonly Resource[]): boolean {
    return this.objects.store
      .list('pods')
      .some(({ metadata }) =>
        owners.some((owner) => owner.metadata.uid === metadata.ownerReferences?.[0].uid),
      )
  }

  now(): number {
    return this.objects.store.now()
  }
}

const resourceOf = (kind: string): string => `${kind.toLowerCase()}s`

/** Returns the numbers of pods as the status of all kinds contains them. */
const counted = (pods: readonly Resource[], { metadata }: Resource): object => {
  const ready = pods.filter(isReady).length
  const numbers = { replicas: pods.length, readyReplicas: ready, availableReplicas: ready }
  return { ...numbers, observedGeneration: metadata.generation }
}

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
const reconcilers: Readonly<Record<string, (controllers: Controllers, object: Resource) => object>> = {
  /** Replaces pods by those of a new template as soon as the new ones are ready. */
  Deployment(controllers, deployment) {
    const { replicas = 1, template, selector, paused } = deployment.spec ?? {}
    const hash = hashOf(template)
    const sets = controllers.ownedBy(deployment, 'replicasets')
    const current = sets.find(({ metadata }) => metadata.labels?.[HASH] === hash)
    const labels = { ...template?.metadata?.labels, [HASH]: hash }
    const older = sets.filter((set) => set !== current)
    const recreates = new Field(deployment).at('spec.strategy.type').text === 'Recreate'
    const matchLabels = { ...(new Field(selector).at('matchLabels').value as object), [HASH]: hash }
    const running = sets.filter(({ spec }) => spec?.replicas !== 0)
    if (paused === true) {
      // A paused deployment still scales, but starts no pods of a new template.
      const only = running.length === 0 ? current : running.length === 1 ? running[0] : undefined
      if (only !== undefined) controllers.scale(only, replicas)
    } else if (recreates && controllers.hasPods(older)) controllers.again(deployment, DELAY * 10)
    else if (current === undefined)
      controllers.create(deployment, 'replicasets', {
        metadata: { name: `${deployment.metadata.name}-${hash}`, labels },
        spec: {
          replicas,
          selector: { ...selector, matchLabels },
          template: { ...template, metadata: { ...template?.metadata, labels } },
        },
      })
    else if (current.spec?.replicas !== replicas) controllers.scale(current, replicas)
    const pods = sets.flatMap((set) => controllers.ownedBy(set, 'pods'))
    const updated = current === undefined ? [] : controllers.ownedBy(current, 'pods')
    const isDone = updated.filter(isReady).length >= replicas
    for (const set of older)
      if (paused !== true && (isDone || recreates) && set.spec?.replicas !== 0) controllers.scale(set, 0)
    const available = { type: 'Available', status: pods.some(isReady) || replicas === 0 ? 'True' : 'False' }
    const progressing = {
      type: 'Progressing',
      status: 'True',
      reason: isDone ? 'NewReplicaSetAvailable' : 'ReplicaSetUpdated',
    }
    return {
      ...counted(pods, deployment),
      updatedReplicas: updated.length,
      unavailableReplicas: Math.max(0, replicas - pods.filter(isReady).length),
      conditions: [available, progressing],
    }
  },
  ReplicaSet(controllers, set) {
    const { replicas = 1, template } = set.spec ?? {}
    const pods = controllers.ownedBy(set, 'pods')
    for (let i = pods.length; i < replicas; i++)
      controllers.create(set, 'pods', podOf(template, { generateName: `${set.metadata.name}-` }))
    controllers.remove('pods', pods.slice(replicas))
    return counted(pods, set)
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
    const unready = Array.from({ length: replicas }, (_, i) => i).filter((i) => !isReady(podAt(i) ?? set))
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
      ...counted(pods, set),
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
      parallelism = 1,
      completions = parallelism,
      ttlSecondsAfterFinished = Infinity,
    } = job.spec ?? {}
    const now = controllers.now()
    if (
      job.status?.conditions?.some(
        ({ type, status }) => /^(Complete|Failed)$/.test(type) && status === 'True',
      )
    ) {
      const left = Date.parse(job.status.completionTime as string) + ttlSecondsAfterFinished * 1000 - now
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
    const active = suspend === true ? 0 : Math.max(0, Math.min(parallelism, completions - succeeded))
    for (let i = running.length; i < active; i++)
      controllers.create(job, 'pods', podOf(template, { generateName: `${job.metadata.name}-` }))
    controllers.remove('pods', running.slice(active))
    const at = timestamp(now)
    const counts = {
      active,
      succeeded,
      startTime: suspend === true ? undefined : (job.status?.startTime ?? at),
    }
    if (succeeded < completions) return counts
    return {
      ...counts,
      completionTime: at,
      conditions: [{ type: 'Complete', status: 'True', lastTransitionTime: at }],
    }
  },
}
