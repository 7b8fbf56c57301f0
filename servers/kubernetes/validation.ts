import { DNS_LABEL, type Field, type Format, format, KEY, SUBDOMAIN } from './field.js'
import { checkLabels, checkPodChange, checkPodSpec, checkPort, PROTOCOLS } from './pod-validation.js'
import { amountOf } from './quantity.js'
import { labelSelector, selectorText } from './selectors.js'

/** The largest size of all annotations, and of the data of a ConfigMap or Secret, bytes. */
const [ANNOTATIONS, DATA] = [256 * 1024, 1024 * 1024]

const SEGMENT = format(/^(?!\.\.?$)[^/%]+$/, 1024, "a name without '/' and '%'")
const DATA_KEY = format(/^(?!\.$|\.\.)[-.\w]+$/, 253, "letters, digits, '-', '_' or '.'")

/** The kinds whose names are not subdomains. */
const NAMES: Readonly<Record<string, Format | undefined>> = {
  Namespace: DNS_LABEL,
  StatefulSet: DNS_LABEL,
  Event: SEGMENT,
  PodDisruptionBudget: SEGMENT,
  Role: SEGMENT,
  RoleBinding: SEGMENT,
  ClusterRole: SEGMENT,
  ClusterRoleBinding: SEGMENT,
  Service: format(
    /^[a-z]([-a-z\d]*[a-z\d])?$/,
    63,
    "a DNS-1035 label of lowercase letters, digits and '-' that begins with a letter",
  ),
  CronJob: {
    fits: (name) => name.length <= 52 && SUBDOMAIN.fits(name),
    expected: 'must be a subdomain with at most 52 characters',
  },
}

function checkMaps(metadata: Field): void {
  checkLabels(metadata.at('labels'))
  const annotations = metadata.at('annotations')
  for (const [key] of annotations.entries()) annotations.with(key.toLowerCase()).required().fits(KEY)
  if (
    annotations.entries().reduce((sum, [key, { text }]) => sum + Buffer.byteLength(key + text), 0) >
    ANNOTATIONS
  )
    annotations.tooLong(ANNOTATIONS)
}

/** Checks the metadata of any object. @param kind - undefined for custom resources */
export function checkMetadata(object: Field, old: Field, kind: string | undefined): void {
  const metadata = object.at('metadata')
  const before = old.at('metadata')
  metadata
    .at('name')
    .required()
    .fits(NAMES[kind ?? ''] ?? SUBDOMAIN)
  checkMaps(metadata)
  const owners = metadata.at('ownerReferences')
  for (const owner of owners.items())
    for (const key of ['apiVersion', 'kind', 'name', 'uid']) owner.at(key).required()
  if (owners.items().filter((owner) => owner.at('controller').value === true).length > 1)
    owners.invalid('Only one reference can have Controller set to true')
  const finalizers = metadata.at('finalizers')
  for (const finalizer of finalizers.items()) {
    finalizer.required().fits(KEY)
    const needsDomain = kind !== undefined && !/^(Lease|CustomResourceDefinition)$/.test(kind)
    if (needsDomain && !/\/|^(kubernetes|orphan|foregroundDeletion)$/.test(finalizer.text))
      finalizer.invalid('name is neither a standard finalizer name nor is it fully qualified')
    if (
      before.at('deletionTimestamp').isSet &&
      !before
        .at('finalizers')
        .items()
        .some((one) => one.equals(finalizer))
    )
      finalizers.forbidden(
        `no new finalizers can be added if the object is being deleted, found new finalizers "${finalizer.text}"`,
      )
  }
  if (old.isSet) metadata.at('deletionTimestamp').stays(before.at('deletionTimestamp'))
}

type Check = (object: Field, old: Field) => void

/** Checks that a change has kept the fields at these paths. */
function checkKept(object: Field, old: Field, ...paths: readonly string[]): void {
  if (old.isSet) for (const path of paths) object.at(path).stays(old.at(path))
}

/** Returns the keys whose values differ in two objects. */
const changedKeys = (a: Field, b: Field): readonly string[] =>
  [...a.entries(), ...b.entries()].map(([key]) => key).filter((key) => !a.child(key).equals(b.child(key)))

function checkSelector(selector: Field): void {
  checkLabels(selector.at('matchLabels'))
  for (const term of selector.at('matchExpressions').items()) {
    term.at('key').required().fits(KEY)
    term.at('operator').oneOf('In', 'NotIn', 'Exists', 'DoesNotExist')
    if (term.at('operator').text.endsWith('In'))
      checkLabels(
        term.with(
          Object.fromEntries(
            term
              .at('values')
              .required()
              .items()
              .map(({ text }, i) => [i, text]),
          ),
        ),
      )
  }
}

/** Checks the fields that all controllers of pods have. */
function checkWorkload(object: Field, old: Field, policies = ['Always']): void {
  const spec = object.at('spec')
  const selector = spec.at('selector')
  const labels = spec.at('template.metadata.labels')
  for (const [, field] of spec.entries()) field.between(0)
  checkMaps(spec.at('template.metadata'))
  checkSelector(selector.required())
  if (selector.isSet && selector.entries().length === 0) selector.invalid('empty selector is invalid')
  if (
    object.causes.length === 0 &&
    !labelSelector(selectorText(selector))(labels.value as Record<string, string> | undefined)
  )
    labels.invalid('`selector` does not match template `labels`')
  const claims = spec
    .at('volumeClaimTemplates')
    .items()
    .map((claim) => claim.at('metadata.name').text)
  checkPodSpec(spec.at('template.spec'), policies, claims)
  if (policies.includes('Always') && spec.at('template.spec.activeDeadlineSeconds').isSet)
    spec.at('template.spec.activeDeadlineSeconds').forbidden('it is not supported for this kind')
  checkKept(object, old, 'spec.selector')
}

function checkStrategy(strategy: Field, other: string): void {
  const rolling = strategy.at('rollingUpdate')
  strategy.at('type').oneOf('RollingUpdate', other)
  if (strategy.at('type').text === other && rolling.isSet)
    rolling.forbidden(`may not be specified when strategy \`type\` is '${other}'`)
  for (const [, field] of rolling.entries()) {
    field.between(0)
    if (field.number === undefined) field.fits(format(/^\d+%$/, 10, 'a number or a percentage'))
  }
  if (
    ['maxSurge', 'maxUnavailable'].every(
      (key) => rolling.at(key).number === 0 || rolling.at(key).text === '0%',
    )
  )
    rolling.at('maxUnavailable').invalid('may not be 0 when `maxSurge` is 0')
}

/** Checks a ConfigMap or a Secret. @param binary - the field whose values are in base64 */
function checkData(object: Field, old: Field, binary: string): void {
  let size = 0
  for (const map of ['data', 'binaryData'])
    for (const [key] of object.at(map).entries()) {
      const value = object.at(map).entry(key)
      value.with(key).required().fits(DATA_KEY)
      size += Buffer.byteLength(value.text, map === binary ? 'base64' : 'utf8')
      if (map === 'data' && object.at('binaryData').child(key).isSet)
        value.invalid('duplicate of key present in binaryData')
    }
  if (size > DATA) object.at('data').tooLong(DATA)
  if (old.at('immutable').value !== true) return
  for (const key of ['immutable', 'data', 'binaryData'])
    if (!object.at(key).equals(old.at(key)))
      object.at(key).forbidden('field is immutable when `immutable` is set')
}

function checkService(object: Field, old: Field): void {
  const spec = object.at('spec')
  const type = spec.at('type')
  const address = spec.at('clusterIP')
  const ports = spec.at('ports')
  type.oneOf('ClusterIP', 'NodePort', 'LoadBalancer', 'ExternalName')
  spec.at('sessionAffinity').oneOf('None', 'ClientIP')
  spec.at('externalTrafficPolicy').oneOf('Cluster', 'Local')
  if (spec.at('externalTrafficPolicy').isSet && type.text === 'ClusterIP' && !spec.at('externalIPs').isSet)
    spec.at('externalTrafficPolicy').invalid('may only be set for externally-accessible services')
  checkLabels(spec.at('selector'))
  if (type.text === 'ExternalName') spec.at('externalName').required()
  else if (address.text !== 'None') ports.required()
  else if (type.text !== 'ClusterIP') address.invalid(`may not be set to 'None' for ${type.text} services`)
  ports.unique('name')
  ports.unique('port', 'protocol')
  for (const port of ports.items()) {
    if (ports.items().length > 1) port.at('name').required()
    port.at('name').fits(DNS_LABEL)
    checkPort(port.at('port'))
    checkPort(port.at('targetPort'))
    port.at('protocol').oneOf(...PROTOCOLS)
    if (type.text === 'ClusterIP' && port.at('nodePort').isSet)
      port.at('nodePort').forbidden("may not be used when `type` is 'ClusterIP'")
  }
  if (address.isSet && old.at('spec.clusterIP').isSet && !address.equals(old.at('spec.clusterIP')))
    spec.at('clusterIPs').entry('0').with([address.text]).invalid('may not change once set')
}

function checkClaimSpec(spec: Field): void {
  const size = spec.at('resources.requests.storage')
  for (const mode of spec.at('accessModes').required().items())
    mode.oneOf('ReadWriteOnce', 'ReadOnlyMany', 'ReadWriteMany', 'ReadWriteOncePod')
  if ((amountOf(size.required().text) ?? 1n) <= 0n) size.invalid('must be greater than zero')
}

function checkClaim(object: Field, old: Field): void {
  const spec = object.at('spec')
  const before = old.at('spec')
  const size = spec.at('resources.requests.storage')
  checkClaimSpec(spec)
  if (!old.isSet) return
  const isFree = (key: string): boolean =>
    /^(volumeName|storageClassName)$/.test(key)
      ? before.at(key).value === undefined
      : /^(resources|volumeAttributesClassName)$/.test(key) && old.at('status.phase').text === 'Bound'
  if (!changedKeys(spec, before).every(isFree))
    spec.forbidden(
      'spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims',
    )
  if ((amountOf(size.text) ?? 0n) < (amountOf(before.at('resources.requests.storage').text) ?? 0n))
    size.forbidden('field can not be less than previous value')
}

/** Returns the labels that the server gives to the pods of a job. */
export const jobLabels = (name: string, uid: string): Record<string, string> => ({
  'batch.kubernetes.io/controller-uid': uid,
  'batch.kubernetes.io/job-name': name,
  'controller-uid': uid,
  'job-name': name,
})

/** Rejects a job with its own selector, or with the labels of the job from which it was copied. */
function checkGeneratedLabels(job: Field): void {
  const expected = jobLabels(job.at('metadata.name').text, job.at('metadata.uid').text)
  const labels = job.at('spec.template.metadata.labels')
  const selector = job.at('spec.selector')
  if (job.causes.length === 0 && !labelSelector(selectorText(selector))(expected))
    selector.invalid('`selector` not auto-generated')
  for (const [key, value] of Object.entries(expected))
    if (labels.entry(key).text !== value) labels.entry(key).invalid(`must be '${value}'`)
}

const checkBinding: Check = (object, old) => {
  object.at('roleRef.name').required()
  object
    .at('roleRef.kind')
    .oneOf('ClusterRole', ...(object.at('kind').text === 'RoleBinding' ? ['Role'] : []))
  for (const subject of object.at('subjects').items()) {
    subject.at('name').required()
    subject.at('kind').oneOf('ServiceAccount', 'User', 'Group')
  }
  checkKept(object, old, 'roleRef')
}

const checkRole: Check = (object) => {
  for (const rule of object.at('rules').items())
    for (const key of rule.at('nonResourceURLs').isSet ? ['verbs'] : ['verbs', 'apiGroups', 'resources'])
      rule.at(key).required()
}

/** The keys that secrets of some types must have. */
const SECRET_KEYS = new Map([
  ['kubernetes.io/tls', ['tls.crt', 'tls.key']],
  ['kubernetes.io/dockerconfigjson', ['.dockerconfigjson']],
  ['kubernetes.io/ssh-auth', ['ssh-privatekey']],
])

const CHECKS: Readonly<Record<string, Check | undefined>> = {
  Service: checkService,
  PersistentVolumeClaim: checkClaim,
  ReplicaSet: checkWorkload,
  Role: checkRole,
  ClusterRole: checkRole,
  RoleBinding: checkBinding,
  ClusterRoleBinding: checkBinding,
  ConfigMap: (object, old) => checkData(object, old, 'binaryData'),
  Secret(object, old) {
    checkData(object, old, 'data')
    checkKept(object, old, 'type')
    for (const key of SECRET_KEYS.get(object.at('type').text) ?? [])
      if (object.at('data').child(key).value === undefined) object.at('data').entry(key).required()
  },
  Pod(object, old) {
    checkPodSpec(object.at('spec'), ['Always', 'OnFailure', 'Never'])
    if (old.isSet) checkPodChange(object.at('spec'), old.at('spec'))
  },
  Deployment(object, old) {
    checkWorkload(object, old)
    checkStrategy(object.at('spec.strategy'), 'Recreate')
    object.at('spec.progressDeadlineSeconds').between((object.at('spec.minReadySeconds').number ?? 0) + 1)
  },
  DaemonSet: checkWorkload,
  StatefulSet(object, old) {
    const spec = object.at('spec')
    checkWorkload(object, old)
    checkStrategy(spec.at('updateStrategy'), 'OnDelete')
    spec.at('serviceName').fits(DNS_LABEL)
    for (const claim of spec.at('volumeClaimTemplates').items()) checkClaimSpec(claim.at('spec'))
    spec.at('podManagementPolicy').oneOf('OrderedReady', 'Parallel')
    const free = [
      'replicas',
      'ordinals',
      'template',
      'updateStrategy',
      'revisionHistoryLimit',
      'persistentVolumeClaimRetentionPolicy',
      'minReadySeconds',
    ]
    if (old.isSet && changedKeys(spec, old.at('spec')).some((key) => !free.includes(key)))
      spec.forbidden(
        `updates to statefulset spec for fields other than '${free.slice(0, -1).join("', '")}' and '${free.at(-1)}' are forbidden`,
      )
  },
  Job(object, old) {
    checkWorkload(object, old, ['OnFailure', 'Never'])
    checkKept(object, old, 'spec.completions', 'spec.completionMode', 'spec.podFailurePolicy')
    if (!old.isSet && object.at('spec.manualSelector').value !== true) checkGeneratedLabels(object)
    // A job that has never run may still change where its pods run.
    const isWaiting = old.at('spec.suspend').value === true && !old.at('status.startTime').isSet
    const moves = changedKeys(object.at('spec.template.spec'), old.at('spec.template.spec')).every((key) =>
      /^(nodeSelector|affinity|tolerations|schedulingGates)$/.test(key),
    )
    if (!isWaiting || !moves) checkKept(object, old, 'spec.template')
  },
  CronJob(object) {
    const spec = object.at('spec')
    spec
      .at('schedule')
      .required()
      .fits(
        format(/^\s*(@\w.*|([\w*?/,-]+\s+){4}[\w*?/,-]+\s*)$/, 1024, 'five fields, or a word such as @daily'),
      )
    spec.at('concurrencyPolicy').oneOf('Allow', 'Forbid', 'Replace')
    checkPodSpec(spec.at('jobTemplate.spec.template.spec'), ['OnFailure', 'Never'])
  },
  Lease(object) {
    object.at('spec.leaseDurationSeconds').between(1)
    object.at('spec.leaseTransitions').between(0)
  },
  PodDisruptionBudget(object) {
    const spec = object.at('spec')
    checkSelector(spec.at('selector'))
    if (spec.at('minAvailable').isSet && spec.at('maxUnavailable').isSet)
      spec.invalid('minAvailable and maxUnavailable cannot be both set')
  },
  HorizontalPodAutoscaler(object) {
    object.at('spec.minReplicas').between(1)
    object.at('spec.maxReplicas').between(object.at('spec.minReplicas').number ?? 1)
    for (const key of ['kind', 'name']) object.at('spec.scaleTargetRef').at(key).required()
  },
  Ingress(object) {
    if (!object.at('spec.defaultBackend').isSet) object.at('spec.rules').required()
    for (const path of object
      .at('spec.rules')
      .items()
      .flatMap((rule) => rule.at('http.paths').items()))
      path.at('pathType').required().oneOf('Exact', 'Prefix', 'ImplementationSpecific')
  },
  Event(object, old) {
    if (object.at('apiVersion').text !== 'v1' && !old.isSet)
      for (const key of ['eventTime', 'type', 'reason', 'action', 'reportingController', 'reportingInstance'])
        object.at(key).required()
    const place = object.at('involvedObject.namespace')
    if (
      object.at('involvedObject').isSet &&
      !object.at('eventTime').isSet &&
      (place.text || 'default') !== object.at('metadata.namespace').text
    )
      place.invalid('does not match event.namespace')
  },
  StorageClass(object, old) {
    object.at('provisioner').required()
    checkKept(object, old, 'provisioner', 'parameters', 'reclaimPolicy', 'volumeBindingMode')
  },
}

/** Checks the numbers in the status of a built-in object. */
export function checkStatus(status: Field): void {
  for (const [, field] of status.entries()) field.between(0)
}

/** Checks an object of a built-in kind, and its change. `old` has no value for a new object. */
export const checkKind = (kind: string, object: Field, old: Field): void => CHECKS[kind]?.(object, old)
