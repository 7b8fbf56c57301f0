import { defaultsOf } from './defaults.js'
import { type ApiError, badRequest } from './errors.js'
import { type Fields, isFields } from './field.js'
import { FIELDS } from './fields.js'
import { groupOf, isBuiltIn } from './kinds.js'
import { canonicalQuantity } from './quantity.js'

/** A field of a built-in type. */
export interface Member {
  readonly type: string
  /** Whether it has a zero value instead of being absent. */
  readonly always: boolean
  /** The key by which strategic patches merge this list; empty for a list of texts. */
  readonly mergeKey: string | undefined
}

/** The first fields of common types, in the order of Kubernetes. Programs that compare objects as JSON see it. */
const ORDER: Readonly<Record<string, string | undefined>> = {
  'meta.ObjectMeta':
    'name generateName namespace uid resourceVersion generation creationTimestamp deletionTimestamp deletionGracePeriodSeconds labels annotations ownerReferences',
  'meta.OwnerReference': 'apiVersion kind name uid controller',
  'meta.LabelSelector': 'matchLabels',
  'meta.Condition': 'type status observedGeneration lastTransitionTime reason',
  Container:
    'name image command args workingDir ports envFrom env resources volumeMounts livenessProbe readinessProbe startupProbe lifecycle terminationMessagePath terminationMessagePolicy imagePullPolicy',
  ContainerPort: 'name hostPort containerPort protocol',
  PodSpec:
    'volumes initContainers containers restartPolicy terminationGracePeriodSeconds activeDeadlineSeconds dnsPolicy nodeSelector serviceAccountName serviceAccount nodeName securityContext',
  Probe: 'exec httpGet tcpSocket grpc initialDelaySeconds timeoutSeconds periodSeconds successThreshold',
  Volume: 'name',
  VolumeMount: 'name readOnly',
  ConfigMapVolumeSource: 'name items',
  SecretVolumeSource: 'secretName items',
  Toleration: 'key operator value',
  ServicePort: 'name protocol appProtocol port targetPort',
  ServiceSpec: 'ports selector clusterIP clusterIPs type sessionAffinity',
  'apps.DeploymentSpec': 'replicas selector template strategy minReadySeconds revisionHistoryLimit',
  'apps.DeploymentStrategy': 'type',
  'apps.StatefulSetUpdateStrategy': 'type',
  'apps.RollingUpdateDeployment': 'maxUnavailable',
  'rbac.Subject': 'kind apiGroup name',
  'rbac.PolicyRule': 'verbs apiGroups resources resourceNames',
  'coordination.LeaseSpec': 'holderIdentity leaseDurationSeconds acquireTime renewTime',
}

let types: ReadonlyMap<string, ReadonlyMap<string, Member>> | undefined

/** Returns the fields of a built-in type. */
export function membersOf(type: string): ReadonlyMap<string, Member> | undefined {
  types ??= new Map(
    FIELDS.split('\n').map((line) => {
      const [name, ...fields] = line.split(' ')
      const first = (ORDER[name] ?? (line.includes(' metadata:') ? 'kind apiVersion metadata' : '')).split(
        ' ',
      )
      const rank = (field: string): number => (first.includes(field) ? first.indexOf(field) : first.length)
      const members = fields.map((field) => {
        const [, key, own, always, mergeKey] = /^(.+):([^!@]+)(!?)(?:@(.*))?$/.exec(field)!
        return [key, { type: own, always: always !== '', mergeKey }] as const
      })
      return [name, new Map(members.sort(([a], [b]) => rank(a) - rank(b)))]
    }),
  )
  return types.get(type)
}

/** Returns the name of the type of a built-in kind, such as `apps.Deployment`; undefined for definitions and custom resources. */
export function typeOf(apiVersion: string, kind: string): string | undefined {
  const [group] = groupOf(apiVersion).split('.')
  const type = group === '' ? kind : `${group}${apiVersion.endsWith('v2') ? 'V2' : ''}.${kind}`
  return isBuiltIn(apiVersion, kind) && membersOf(type) !== undefined ? type : undefined
}

/** Fields that are left out when they are `false` or 0. For all others, these values differ from an absent one. */
const WITHOUT_ZERO =
  /\.(host(IPC|Network|PID|Port)|stdin(Once)?|tty|readOnly|paused|publishNotReadyAddresses|unschedulable|minReadySeconds|nodePort|targetPort|healthCheckNodePort|generation|observedGeneration)$|^Probe\.|Status\.(\w*[rR]eplicas|active|succeeded|failed)$|^autoscaling\.ScaleSpec/
/** Fields in which an empty text differs from an absent one. */
const WITH_EMPTY =
  /^(PersistentVolumeClaimSpec\.storageClassName|coordination\.LeaseSpec\.holderIdentity|HostPathVolumeSource\.type|Typed\w+\.apiGroup|discovery\.EndpointPort\.name)$/

function isAbsent(field: string, { type }: Member, value: unknown): boolean {
  if (value === '') return type === 'string' && !WITH_EMPTY.test(field)
  if (value === false || value === 0)
    return (
      (type === 'boolean' ? value === false : /^int/i.test(type) && value === 0) && WITHOUT_ZERO.test(field)
    )
  if (Array.isArray(value)) return type.startsWith('[]') && value.length === 0
  return isFields(value)
    ? type.startsWith('{}') && Object.keys(value).length === 0
    : value === undefined || value === null
}

const ZERO: Fields = { string: '', byte: '', Quantity: '0', boolean: false, int32: 0, int64: 0 }

export const BASE64 = /^[A-Za-z\d+/]*={0,2}$/
export const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/

function timeOf(value: unknown, isMicro: boolean): string | undefined {
  const [whole, fraction = ''] = (typeof value === 'string' && TIME.exec(value)) || []
  if (whole === undefined || Number.isNaN(Date.parse(whole)) || (isMicro && fraction.length !== 7))
    return undefined
  return new Date(whole).toISOString().replace(/\.\d+/, isMicro ? fraction : '')
}

const int32 = (value: unknown): unknown =>
  typeof value === 'number' && (value | 0) === value ? value : undefined

/** The types without fields. Each function returns the stored form of a value, or undefined if it has another type. */
const SIMPLE: Readonly<Record<string, ((value: unknown) => unknown) | undefined>> = {
  any: (value) => value,
  string: (value) => (typeof value === 'string' ? value : undefined),
  boolean: (value) => (typeof value === 'boolean' ? value : undefined),
  int32,
  int64: (value) => (Number.isInteger(value) ? value : undefined),
  IntOrString: (value) => (typeof value === 'string' ? value : int32(value)),
  Quantity: (value) =>
    typeof value === 'string' || typeof value === 'number' ? canonicalQuantity(String(value)) : undefined,
  Time: (value) => timeOf(value, false),
  MicroTime: (value) => timeOf(value, true),
  byte(value) {
    const text = typeof value === 'string' ? value.replace(/[\r\n]/g, '') : '?'
    return text.length % 4 === 0 && BASE64.test(text) ? text : undefined
  },
}

/**
 * Returns a value of a built-in type as Kubernetes stores it: with defaults, and without empty and unknown fields.
 *
 * @param unknown - receives the paths of the unknown fields
 * @throws ApiError when a value has the wrong type
 */
export function decoded(type: string, given: unknown, path = '', unknown: string[] = []): unknown {
  const value = given ?? ZERO[type] ?? (type.startsWith('[]') ? [] : {})
  const wrong = (): ApiError =>
    badRequest(
      `cannot unmarshal ${JSON.stringify(value).slice(0, 100)} into the field ${path} of type ${type}`,
    )
  const simple = SIMPLE[type]
  if (simple !== undefined) {
    const stored = simple(value)
    if (stored === undefined) throw wrong()
    return stored
  }
  if (type.startsWith('[]')) {
    if (!Array.isArray(value)) throw wrong()
    return value.map((item, i) => decoded(type.slice(2), item, `${path}[${i}]`, unknown))
  }
  if (!isFields(value)) throw wrong()
  const inner = (key: string): string => (path === '' ? key : `${path}.${key}`)
  if (type.startsWith('{}'))
    return Object.fromEntries(
      Object.keys(value)
        .sort()
        .map((key) => [key, decoded(type.slice(2), value[key], inner(key), unknown)]),
    )
  const members = membersOf(type)!
  const present = Object.fromEntries(
    Object.entries(value).filter(([key, one]) => {
      const member = members.get(key)
      if (member === undefined) unknown.push(inner(key))
      return member !== undefined && !isAbsent(`${type}.${key}`, member, one)
    }),
  )
  const all = { ...defaultsOf(type, present), ...present }
  // The documentation of a scale gives it a default that the server leaves out.
  if (type === 'autoscaling.ScaleSpec' && all.replicas === undefined) return {}
  const result: Record<string, unknown> = {}
  for (const [key, member] of members)
    if (all[key] !== undefined || member.always)
      result[key] = decoded(member.type, all[key], inner(key), unknown)
    else if (member.type.endsWith('Time') && /(Condition|Event)$/.test(type)) result[key] = null
  return result
}
