import { DNS_LABEL, type Field, format, KEY, LABEL_VALUE, SUBDOMAIN } from './field.js'
import { amountOf } from './quantity.js'

const PORT_NAME = format(
  /^(?=.*[a-z])[a-z\d]+(-[a-z\d]+)*$/,
  15,
  "lowercase letters and digits with '-' between them, and contain a letter",
)
const VARIABLE = format(/^[ -<>-~]+$/, 32_768, "printable ASCII characters other than '='")

export function checkLabels(labels: Field): void {
  for (const [key, { value }] of labels.entries()) {
    labels.with(key).required().fits(KEY)
    labels.with(value).fits(LABEL_VALUE)
  }
}

/** Checks a port that is given by its number or its name. */
export function checkPort(port: Field): void {
  if (port.required().number === undefined) port.fits(PORT_NAME)
  else port.between(1, 65_535)
}

export const PROTOCOLS = ['TCP', 'UDP', 'SCTP']

/** Checks that an object has exactly one of some fields. */
export function checkChoice(object: Field, isChoice: (key: string) => boolean): void {
  const count = object.entries().filter(([key]) => isChoice(key)).length
  if (object.isSet && count !== 1) object.invalid('must specify exactly one type')
}

function checkContainer(container: Field, volumes: readonly string[]): void {
  container.at('name').required().fits(DNS_LABEL)
  container.at('image').required()
  container.at('imagePullPolicy').oneOf('Always', 'IfNotPresent', 'Never')
  container.at('terminationMessagePolicy').oneOf('File', 'FallbackToLogsOnError')
  container.at('ports').unique('name')
  for (const port of container.at('ports').items()) {
    port.at('name').fits(PORT_NAME)
    checkPort(port.at('containerPort'))
    port.at('hostPort').between(1, 65_535)
    port.at('protocol').oneOf(...PROTOCOLS)
  }
  for (const variable of container.at('env').items()) {
    variable.at('name').required().fits(VARIABLE)
    const source = variable.at('valueFrom')
    checkChoice(source, () => true)
    if (source.isSet && variable.at('value').isSet)
      source.invalid('may not be specified when `value` is not empty')
    for (const reference of [source.at('secretKeyRef'), source.at('configMapKeyRef')].filter(
      ({ isSet }) => isSet,
    )) {
      reference.at('name').required().fits(SUBDOMAIN)
      reference.at('key').required()
    }
  }
  for (const source of container.at('envFrom').items()) checkChoice(source, (key) => key !== 'prefix')
  container.at('volumeMounts').unique('mountPath')
  for (const mount of container.at('volumeMounts').items()) {
    mount.at('mountPath').required()
    if (!volumes.includes(mount.at('name').text)) mount.at('name').invalid('Not found')
  }
  for (const name of ['livenessProbe', 'readinessProbe', 'startupProbe']) {
    const probe = container.at(name)
    checkChoice(probe, (key) => /^(exec|httpGet|tcpSocket|grpc)$/.test(key))
    for (const [, field] of probe.entries()) field.between(0)
    probe.at('grpc.port').between(1, 65_535)
    if (name !== 'readinessProbe') probe.at('successThreshold').between(1, 1)
  }
  const resources = container.at('resources')
  for (const side of ['limits', 'requests'])
    for (const [name, amount] of resources.at(side).entries()) {
      if (!/^(cpu|memory|ephemeral-storage)$|^hugepages-|\//.test(name))
        amount.invalid('must be a standard resource for containers')
      if (amount.text.startsWith('-')) amount.invalid('must be greater than or equal to 0')
      const limit = resources.at('limits').child(name)
      if (limit.isSet && amountOf(amount.text)! > amountOf(limit.text)!)
        amount.invalid(`must be less than or equal to ${name} limit of ${limit.text}`)
    }
}

/**
 * Checks the spec of a pod or of a template.
 *
 * @param policies - the allowed values of `restartPolicy`
 * @param claims - the names of the volumes that a stateful set adds
 */
export function checkPodSpec(spec: Field, policies: readonly string[], claims: readonly string[] = []): void {
  const volumes = spec.at('volumes').items()
  spec.at('volumes').unique('name')
  for (const volume of volumes) {
    volume.at('name').required().fits(DNS_LABEL)
    checkChoice(volume, (key) => key !== 'name')
    for (const path of [
      'secret.secretName',
      'configMap.name',
      'persistentVolumeClaim.claimName',
      'hostPath.path',
    ])
      if (volume.at(path.split('.')[0]).isSet) volume.at(path).required()
    for (const [, source] of volume.entries()) source.at('defaultMode').between(0, 0o777)
  }
  const containers = [...spec.at('containers').required().items(), ...spec.at('initContainers').items()]
  spec
    .at('containers')
    .with(containers.map(({ value }) => value))
    .unique('name')
  for (const container of containers)
    checkContainer(container, [...claims, ...volumes.map((volume) => volume.at('name').text)])
  spec.at('restartPolicy').oneOf(...policies)
  spec.at('dnsPolicy').oneOf('ClusterFirst', 'ClusterFirstWithHostNet', 'Default', 'None')
  spec.at('serviceAccountName').fits(SUBDOMAIN)
  spec.at('hostname').fits(DNS_LABEL)
  spec.at('subdomain').fits(DNS_LABEL)
  spec.at('activeDeadlineSeconds').between(1)
  checkLabels(spec.at('nodeSelector'))
  for (const toleration of spec.at('tolerations').items()) {
    toleration.at('operator').oneOf('Equal', 'Exists')
    toleration.at('effect').oneOf('NoSchedule', 'PreferNoSchedule', 'NoExecute')
    if (toleration.at('operator').text !== 'Exists') toleration.at('key').required()
    else if (toleration.at('value').isSet)
      toleration.at('operator').invalid("value must be empty when `operator` is 'Exists'")
  }
}

/** Checks a change of the spec of a pod. */
export function checkPodChange(spec: Field, old: Field): void {
  const fixed = (of: Field): Field =>
    of.with(
      of.entries().flatMap(([key, field]) => {
        if (/^(tolerations|activeDeadlineSeconds|schedulingGates)$/.test(key)) return []
        const isContainers = key === 'containers' || key === 'initContainers'
        return [
          [
            key,
            isContainers
              ? field.items().map(({ value }) => ({ ...(value as object), image: '' }))
              : field.value,
          ],
        ]
      }),
    )
  const keeps = (all: Field, some: Field): boolean =>
    some
      .items()
      .every((one) =>
        all
          .items()
          .some((other) => one.at('key').equals(other.at('key')) && one.at('name').equals(other.at('name'))),
      )
  if (
    !fixed(spec).equals(fixed(old)) ||
    !keeps(spec.at('tolerations'), old.at('tolerations')) ||
    !keeps(old.at('schedulingGates'), spec.at('schedulingGates'))
  )
    spec.forbidden(
      'pod updates may not change fields other than images, `spec.activeDeadlineSeconds` and `spec.tolerations` (only additions)',
    )
}
