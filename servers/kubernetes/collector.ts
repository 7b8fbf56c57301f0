import type { OwnerReference, Resource, Seen } from './resource.js'
import { CLEANUP, FOREGROUND, type Objects, ORPHAN } from './objects.js'

/** An object with the name of its kind. */
type Found = readonly [resource: string, object: Resource]

/**
 * The garbage collector. It deletes objects whose owners are all gone, by their UIDs, and carries out deletions that wait for dependents or leave them behind. It also
 * empties deleted namespaces.
 */
export class Collector {
  constructor(private readonly objects: Objects) {}

  /** Does what a change of an object requires. */
  react({ type, resource, object }: Seen): void {
    const { uid, deletionTimestamp, finalizers = [] } = object.metadata
    if (type === 'DELETED') {
      for (const [resource, dependent] of this.dependentsOf(uid))
        if (!this.hasOwner(dependent)) this.remove(resource, dependent)
      this.cleanUp(resource)
      return this.releaseOwnersOf(object)
    }
    // An object may be created after its owner is gone.
    if (type === 'ADDED' && ownersOf(object).length > 0 && !this.hasOwner(object))
      this.remove(resource, object)
    if (deletionTimestamp === undefined) return
    if (object.kind === 'Namespace') return this.empty(object)
    if (finalizers.includes(CLEANUP)) this.cleanUp(object.metadata.name)
    if (finalizers.includes(ORPHAN)) {
      for (const found of this.dependentsOf(uid)) this.forget(found, uid)
      this.release(object, ORPHAN)
    } else if (finalizers.includes(FOREGROUND)) {
      for (const [resource, dependent] of this.dependentsOf(uid)) this.remove(resource, dependent)
      if (this.dependentsOf(uid).length === 0) this.release(object, FOREGROUND)
    }
  }

  /** Deletes everything in a namespace that is being deleted, and then the namespace. */
  private empty({ metadata: { name } }: Resource): void {
    for (const [resource, object] of this.all())
      if (object.metadata.namespace === name) this.remove(resource, object)
    const isEmpty = !this.all().some(([, { metadata }]) => metadata.namespace === name)
    const current = this.objects.store.get('namespaces', undefined, name)
    if (isEmpty && current?.metadata.deletionTimestamp !== undefined)
      this.objects.write('namespaces', current, { ...current, spec: {} })
  }

  /** Deletes the custom resources of a definition that is being deleted, and then the definition. */
  private cleanUp(resource: string): void {
    const { store } = this.objects
    const definition = store.get('customresourcedefinitions', undefined, resource)
    if (definition?.metadata.deletionTimestamp === undefined) return
    for (const object of store.list(resource)) this.remove(resource, object)
    if (store.list(resource).length === 0) this.release(definition, CLEANUP)
  }

  /** An owner that is deleted in the foreground ends after its last dependent. */
  private releaseOwnersOf({ metadata: { ownerReferences = [], namespace } }: Resource): void {
    for (const { uid } of ownerReferences) {
      const [, owner] = this.all().find(([, { metadata }]) => metadata.uid === uid) ?? []
      const waits = owner?.metadata.finalizers?.includes(FOREGROUND) === true
      if (waits && this.dependentsOf(uid).length === 0) this.release(owner, FOREGROUND)
    }
    const place = this.objects.store.get('namespaces', undefined, namespace ?? '')
    if (place?.metadata.deletionTimestamp !== undefined) this.empty(place)
  }

  private all(): readonly Found[] {
    return [...this.objects.store.objects].map(([key, object]) => [key.slice(0, key.indexOf('/')), object])
  }

  private dependentsOf(uid: string): readonly Found[] {
    return this.all().filter(([, object]) => ownersOf(object).some((owner) => owner.uid === uid))
  }

  private hasOwner(object: Resource): boolean {
    const uids = new Set(this.all().map(([, { metadata }]) => metadata.uid))
    return ownersOf(object).some(({ uid }) => uids.has(uid))
  }

  private remove(resource: string, { metadata }: Resource): void {
    const object = this.objects.store.get(resource, metadata.namespace, metadata.name)
    if (object !== undefined && object.metadata.deletionTimestamp === undefined)
      this.objects.remove(resource, object)
  }

  /** Removes the reference to an owner. */
  private forget([resource, object]: Found, uid: string): void {
    const ownerReferences = ownersOf(object).filter((owner) => owner.uid !== uid)
    this.objects.write(resource, object, { ...object, metadata: { ...object.metadata, ownerReferences } })
  }

  private release(object: Resource, finalizer: string): void {
    const [resource, current] =
      this.all().find(([, { metadata }]) => metadata.uid === object.metadata.uid) ?? []
    if (resource === undefined || current === undefined) return
    const finalizers = current.metadata.finalizers?.filter((one) => one !== finalizer)
    this.objects.write(resource, current, { ...current, metadata: { ...current.metadata, finalizers } })
  }
}

const ownersOf = ({ metadata }: Resource): readonly OwnerReference[] => metadata.ownerReferences ?? []
