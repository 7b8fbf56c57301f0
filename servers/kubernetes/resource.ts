/** A reference from a resource to one that owns it. @public */
export interface OwnerReference {
  readonly apiVersion: string
  readonly kind: string
  readonly name: string
  readonly uid: string
  readonly controller?: boolean
  readonly blockOwnerDeletion?: boolean
}

/** The metadata of a resource. @public */
export interface ResourceMetadata {
  readonly name: string
  readonly namespace?: string
  /** Identifies this object. An object with the same name that is created later has another one. */
  readonly uid: string
  readonly resourceVersion: string
  readonly generation?: number
  readonly creationTimestamp: string
  readonly generateName?: string
  /** Set while the object is being deleted. */
  readonly deletionTimestamp?: string
  readonly deletionGracePeriodSeconds?: number
  readonly finalizers?: readonly string[]
  readonly labels?: Readonly<Record<string, string>>
  readonly annotations?: Readonly<Record<string, string>>
  readonly ownerReferences?: readonly OwnerReference[]
}

/** An object in a Kubernetes cluster. @public */
export interface KubernetesObject {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: ResourceMetadata
  readonly spec?: any
  readonly status?: any
  readonly [field: string]: unknown
}

/** An object as users write it. Its default namespace is `default`. @public */
export interface KubernetesManifest {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: Pick<ResourceMetadata, 'name' | 'namespace' | 'labels' | 'annotations'>
  readonly [field: string]: unknown
}

/** The fields of `spec` that the control plane reads. */
export interface Spec {
  readonly replicas?: number
  readonly parallelism?: number
  readonly completions?: number
  readonly ttlSecondsAfterFinished?: number
  readonly backoffLimit?: number
  readonly activeDeadlineSeconds?: number
  readonly minReadySeconds?: number
  readonly revisionHistoryLimit?: number
  readonly progressDeadlineSeconds?: number
  readonly selector?: object
  readonly template?: Template
  readonly nodeName?: string
  readonly terminationGracePeriodSeconds?: number
  readonly containers?: readonly { readonly name: string; readonly image?: string }[]
  readonly volumes?: readonly {
    readonly name?: string
    readonly persistentVolumeClaim?: { readonly claimName: string }
  }[]
  readonly volumeClaimTemplates?: readonly {
    readonly metadata: Pick<ResourceMetadata, 'name' | 'labels'>
    readonly spec?: Spec
  }[]
  readonly [field: string]: unknown
}

/** The template of the pods of a controller. */
export interface Template {
  readonly metadata?: { readonly labels?: Readonly<Record<string, string>> }
  readonly spec?: Spec
}

export interface Condition {
  readonly type: string
  readonly status: string
  readonly reason?: string
  readonly message?: string
  readonly lastTransitionTime?: string
  readonly lastUpdateTime?: string
}

/** The fields of `status` that the control plane reads. */
export interface Status {
  readonly phase?: string
  readonly conditions?: readonly Condition[]
  readonly replicas?: number
  readonly availableReplicas?: number
  readonly succeeded?: number
  readonly failed?: number
  readonly startTime?: string
  readonly [field: string]: unknown
}

/** An object as the control plane sees it. */
export interface Resource extends KubernetesObject {
  readonly spec?: Spec
  readonly status?: Status
}

export const ownersOf = ({ metadata }: Resource): readonly OwnerReference[] => metadata.ownerReferences ?? []

/** A change of an object. Its revision is the `resourceVersion` of the object. */
export interface Change {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED'
  /** The plural name of its kind, with the group of custom resources: `pods`, `databases.example.com`. */
  readonly resource: string
  readonly name: string
  readonly revision: number
  readonly object: Resource
  /** The node whose request made the change. Absent for changes by the control plane. */
  readonly by?: string
  /** ms since 1970. */
  readonly at: number
}

/** The part of a change to which controllers react. */
export type Seen = Pick<Change, 'type' | 'resource' | 'object'>

/** A change with the object as it was before. */
export interface Event extends Change {
  readonly before: Resource | undefined
}

/** Kinds that controllers write regularly. */
export const REGULAR: ReadonlySet<string> = new Set(['leases', 'events'])

/** The file on the disk that contains all changes. */
export const CHANGES = 'kubernetes changes'

/** The name of an object among all: `pods/default/web-1`. */
export const keyOf = (resource: string, namespace: string | undefined, name: string): string =>
  `${resource}/${namespace ?? ''}/${name}`

/** Returns all objects after a list of changes, by key. */
export function applied(
  changes: readonly Change[],
  objects = new Map<string, Resource>(),
): Map<string, Resource> {
  for (const { type, resource, object } of changes) {
    const key = keyOf(resource, object.metadata.namespace, object.metadata.name)
    if (type === 'DELETED') objects.delete(key)
    else objects.set(key, object)
  }
  return objects
}

/** Returns a time in the format of Kubernetes, which has no milliseconds. */
export const timestamp = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+/, '')
