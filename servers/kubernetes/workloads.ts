import { createHash } from 'node:crypto'
import type { Given, Objects } from './objects.js'
import type { Condition, Resource, Spec } from './resource.js'
import { collectionOf } from './target.js'

/** The operations with which controllers read and change the objects that they own. */
export abstract class Workloads {
  constructor(protected readonly objects: Objects) {}

  /** Looks at an object again after a time, ms. */
  abstract again(object: Resource, time: number): void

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

  /** Changes the number of pods that a replica set keeps, and other settings. */
  scale(set: Resource, replicas: number, settings: Spec = {}): void {
    const spec = { ...set.spec, ...settings, replicas }
    if (JSON.stringify(spec) !== JSON.stringify(set.spec))
      this.objects.write('replicasets', set, { ...set, spec })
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

/** Returns the name of a version of a template. */
export const hashOf = (template: unknown): string =>
  createHash('sha256').update(JSON.stringify(template)).digest('hex').slice(0, 10)

const readiness = ({ status, metadata }: Resource): Condition | undefined =>
  status?.conditions?.find(
    ({ type, status: value }) =>
      type === 'Ready' && value === 'True' && metadata.deletionTimestamp === undefined,
  )

export const isReady = (pod: Resource): boolean => readiness(pod) !== undefined

/** Returns whether a pod has been ready for the `minReadySeconds` of its owner. If only time is missing, the owner's controller runs again after it. */
export function isAvailable(workloads: Workloads, pod: Resource | undefined, owner: Resource): boolean {
  const ready = pod && readiness(pod)
  if (ready === undefined) return false
  const seconds = owner.spec?.minReadySeconds ?? 0
  const left =
    seconds === 0 ? 0 : Date.parse(ready.lastTransitionTime ?? '') + seconds * 1000 - workloads.now()
  if (left > 0) workloads.again(owner, left)
  return left <= 0
}

/** Returns the numbers of pods as the status of all kinds contains them. */
export const counted = (
  workloads: Workloads,
  pods: readonly Resource[],
  owner: Resource,
): Readonly<Record<'replicas' | 'readyReplicas' | 'availableReplicas' | 'observedGeneration', number>> => ({
  replicas: pods.length,
  readyReplicas: pods.filter(isReady).length,
  availableReplicas: pods.filter((pod) => isAvailable(workloads, pod, owner)).length,
  observedGeneration: owner.metadata.generation ?? 0,
})
