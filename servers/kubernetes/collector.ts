import { groupOf, KINDS } from './kinds.js'
import { CLEANUP, FOREGROUND, type Objects, ORPHAN } from './objects.js'
import { type OwnerReference, ownersOf, type Resource, type Seen } from './resource.js'
import type { Definition } from './target.js'

/** An object with the name of its kind. */
type Found = readonly [resource: string, object: Resource]

/**
 * The garbage collector. It deletes objects whose owners are all gone, and carries out deletions that wait for dependents or leave them behind. It also
 * empties deleted namespaces.
 */
export class Collector {
  constructor(private readonly objects: Objects) {}

  /** Does what a change of an object requires. */
  react({ type, resource, object }: Seen): void {
    const { uid, deletionTimestamp, finalizers = [], namespace = '' } = object.metadata
    if (type === 'DELETED') {
      for (const found of this.dependentsOf(uid)) this.collect(found)
      this.cleanUp(resource)
      const place = this.objects.store.get('namespaces', undefined, namespace)
      if (place?.metadata.deletionTimestamp !== undefined) this.empty(place)
    } else if (deletionTimestamp === undefined) this.collect([resource, object])
    else if (object.kind === 'Namespace') this.empty(object)
    else if (finalizers.includes(CLEANUP)) this.cleanUp(object.metadata.name)
    else if (finalizers.includes(ORPHAN)) {
      for (const found of this.dependentsOf(uid)) this.keepOwners(found, (owner) => owner.uid !== uid)
      this.release(object, ORPHAN)
    }
    for (const owner of [...this.objects.store.objects.values()].filter(waitsForDependents))
      this.deleteInForeground(owner)
  }

  /** Deletes an object if no owner remains. Otherwise it only removes the references to the other owners. */
  private collect([resource, { metadata }]: Found): void {
    const object = this.objects.store.get(resource, metadata.namespace, metadata.name)
    if (object === undefined || object.metadata.deletionTimestamp !== undefined) return
    const references = ownersOf(object)
    if (!references.every((reference) => this.canLookUp(reference, object))) return
    const owners = references.map((reference) => this.ownerOf(reference, object))
    const remaining = references.filter((_, i) => owners[i] !== undefined && !waitsForDependents(owners[i]))
    if (remaining.length === references.length) return
    if (remaining.length > 0) return this.keepOwners([resource, object], (one) => remaining.includes(one))
    const passesOn = owners.some(Boolean) && this.dependentsOf(object.metadata.uid).length > 0
    this.objects.remove(resource, object, { propagationPolicy: passesOn ? 'Foreground' : undefined })
  }

  /** Returns whether a reference names a kind that can own this object. With any other reference, the object stays for ever. */
  private canLookUp({ apiVersion, kind }: OwnerReference, { metadata }: Resource): boolean {
    const group = groupOf(apiVersion)
    const known = KINDS.find((one) => one.kind === kind && one.apiVersion === apiVersion)
    const isCustom = group.includes('.') && !KINDS.some((one) => groupOf(one.apiVersion) === group)
    const definition = (isCustom ? this.objects.store.list('customresourcedefinitions') : [])
      .map(({ spec }) => spec as unknown as Definition)
      .find((one) => one.group === group && one.names.kind === kind)
    const isNamespaced = known?.namespaced ?? definition?.scope === 'Namespaced'
    return (known !== undefined || isCustom) && !(isNamespaced && metadata.namespace === undefined)
  }

  /** Looks for an owner by its kind and name in the namespace of its dependent, and then compares the UID. */
  private ownerOf(reference: OwnerReference, { metadata: { namespace } }: Resource): Resource | undefined {
    return [...this.objects.store.objects.values()].find(
      ({ kind, metadata }) =>
        metadata.uid === reference.uid &&
        kind === reference.kind &&
        metadata.name === reference.name &&
        (namespace === undefined || (metadata.namespace ?? namespace) === namespace),
    )
  }

  /** Deletes the dependents of an owner. The owner ends after those with `blockOwnerDeletion`. */
  private deleteInForeground(owner: Resource): void {
    const { uid } = owner.metadata
    for (const found of this.dependentsOf(uid)) this.collect(found)
    const isBlocked = this.all().some(([, object]) =>
      ownersOf(object).some((reference) => reference.uid === uid && reference.blockOwnerDeletion === true),
    )
    if (!isBlocked) this.release(owner, FOREGROUND)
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

  private all(): readonly Found[] {
    return [...this.objects.store.objects].map(([key, object]) => [key.slice(0, key.indexOf('/')), object])
  }

  private dependentsOf(uid: string): readonly Found[] {
    return this.all().filter(([, object]) => ownersOf(object).some((owner) => owner.uid === uid))
  }

  private remove(resource: string, { metadata }: Resource): void {
    const object = this.objects.store.get(resource, metadata.namespace, metadata.name)
    if (object !== undefined && object.metadata.deletionTimestamp === undefined)
      this.objects.remove(resource, object)
  }

  private keepOwners([resource, object]: Found, isKept: (owner: OwnerReference) => boolean): void {
    const ownerReferences = ownersOf(object).filter(isKept)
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

const waitsForDependents = ({ metadata }: Resource): boolean =>
  metadata.deletionTimestamp !== undefined && metadata.finalizers?.includes(FOREGROUND) === true
