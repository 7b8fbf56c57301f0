/** A kind of objects that every cluster has. */
export interface Kind {
  readonly resource: string
  readonly kind: string
  /** The group and version, such as `apps/v1`. */
  readonly apiVersion: string
  readonly namespaced: boolean
}

/** The kinds by group and version. The names in the second list are not in a namespace. */
const NAMES: Readonly<Record<string, readonly [namespaced: string, others: string]>> = {
  v1: [
    'pods Pod, services Service, endpoints Endpoints, configmaps ConfigMap, secrets Secret, events Event, serviceaccounts ServiceAccount, persistentvolumeclaims PersistentVolumeClaim, replicationcontrollers ReplicationController, resourcequotas ResourceQuota, limitranges LimitRange, podtemplates PodTemplate',
    'namespaces Namespace, nodes Node, persistentvolumes PersistentVolume',
  ],
  'apps/v1': [
    'deployments Deployment, replicasets ReplicaSet, statefulsets StatefulSet, daemonsets DaemonSet, controllerrevisions ControllerRevision',
    '',
  ],
  'batch/v1': ['jobs Job, cronjobs CronJob', ''],
  'autoscaling/v2': ['horizontalpodautoscalers HorizontalPodAutoscaler', ''],
  'policy/v1': ['poddisruptionbudgets PodDisruptionBudget', ''],
  'coordination.k8s.io/v1': ['leases Lease', ''],
  'discovery.k8s.io/v1': ['endpointslices EndpointSlice', ''],
  'events.k8s.io/v1': ['events Event', ''],
  'networking.k8s.io/v1': ['ingresses Ingress, networkpolicies NetworkPolicy', 'ingressclasses IngressClass'],
  'rbac.authorization.k8s.io/v1': [
    'roles Role, rolebindings RoleBinding',
    'clusterroles ClusterRole, clusterrolebindings ClusterRoleBinding',
  ],
  'node.k8s.io/v1': ['', 'runtimeclasses RuntimeClass'],
  'scheduling.k8s.io/v1': ['', 'priorityclasses PriorityClass'],
  'storage.k8s.io/v1': ['', 'storageclasses StorageClass, volumeattachments VolumeAttachment'],
  'apiextensions.k8s.io/v1': ['', 'customresourcedefinitions CustomResourceDefinition'],
}

/** All kinds that exist without a definition. */
export const KINDS: readonly Kind[] = Object.entries(NAMES).flatMap(([apiVersion, lists]) =>
  lists.flatMap((list, i) =>
    list
      .split(', ')
      .filter(Boolean)
      .map((pair): Kind => {
        const [resource, kind] = pair.split(' ')
        return { resource, kind, apiVersion, namespaced: i === 0 }
      }),
  ),
)

/** Groups whose objects have a number for each change of their `spec`. */
const NUMBERED = /^(apps|batch|policy|networking\.k8s\.io|apiextensions\.k8s\.io|discovery\.k8s\.io)\//

/** Returns whether an object has a `generation`. */
export const hasGeneration = (apiVersion: string, kind: string): boolean =>
  /^(Pod|PodTemplate|ReplicationController)$/.test(kind) ||
  NUMBERED.test(apiVersion) ||
  !isBuiltIn(apiVersion, kind)

export const isBuiltIn = (apiVersion: string, kind: string): boolean =>
  KINDS.some((known) => known.kind === kind && known.apiVersion === apiVersion)

/** Returns the group in a text such as `apps/v1`; empty for `v1`. */
export const groupOf = (apiVersion: string): string =>
  apiVersion.slice(0, Math.max(0, apiVersion.indexOf('/')))

const words = (text: string): ReadonlySet<string> => new Set(text.split(' '))

/** Kinds with the subresource `status`. */
export const WITH_STATUS = words(
  'pods services persistentvolumeclaims replicationcontrollers resourcequotas namespaces nodes persistentvolumes deployments replicasets statefulsets daemonsets jobs cronjobs horizontalpodautoscalers poddisruptionbudgets ingresses volumeattachments customresourcedefinitions',
)
/** Kinds with the subresource `scale`. */
export const WITH_SCALE = words('deployments replicasets statefulsets replicationcontrollers')
/** Kinds whose updates must state a `resourceVersion`, like those of custom resources. */
export const NEEDS_VERSION = words('leases poddisruptionbudgets customresourcedefinitions volumeattachments')
/** Kinds whose objects `PUT` creates if they are missing. */
export const CREATED_BY_PUT = words(
  'leases services endpoints events limitranges roles rolebindings clusterroles clusterrolebindings',
)
/** Kinds whose deletion answers with the object, instead of a `Status`. */
export const RETURNS_DELETED = words(
  'pods podtemplates services serviceaccounts resourcequotas persistentvolumes persistentvolumeclaims storageclasses volumeattachments',
)
/** Kinds whose dependents stay, unless the deletion has a `propagationPolicy`. */
export const ORPHANS = words('jobs replicationcontrollers')

/** Returns the kind of a path such as `apps/v1` and `deployments`; undefined for custom resources. */
export const kindOf = (apiVersion: string, resource: string): Kind | undefined =>
  KINDS.find((kind) => kind.apiVersion === apiVersion && kind.resource === resource)
