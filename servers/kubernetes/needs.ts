// Finds the objects and keys that a pod lacks for its start. Each function returns the first one, in the words of Kubernetes.
import { Field } from './field.js'
import type { Resource } from './resource.js'
import type { Store } from './store.js'

/** A real cluster puts this config map into each namespace. */
const AUTHORITY = 'kube-root-ca.crt'

/** Returns the names of the volume claims that a pod uses. */
export const volumesOf = ({ spec }: Resource): readonly string[] =>
  (spec?.volumes ?? []).flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? [])

export function missingClaim(store: Store, pod: Resource): string | undefined {
  for (const name of volumesOf(pod)) {
    const claim = store.get('persistentvolumeclaims', pod.metadata.namespace, name)
    if (claim === undefined) return `persistentvolumeclaim "${name}" not found`
    if (claim.metadata.deletionTimestamp !== undefined)
      return `persistentvolumeclaim "${name}" is being deleted`
  }
  return undefined
}

/** Follows the references to a secret and to a config map in fields such as `secretKeyRef` and `configMapKeyRef`. */
function missingIn(
  store: Store,
  { metadata: { namespace } }: Resource,
  source: Field,
  suffix: string,
): readonly string[] {
  return ['Secret', 'ConfigMap'].flatMap((kind) => {
    const reference = source.at(kind[0].toLowerCase() + kind.slice(1) + suffix)
    const name = reference.at('name').text || reference.at('secretName').text
    if (name === '' || name === AUTHORITY || reference.at('optional').value === true) return []
    const found = new Field(store.get(`${kind.toLowerCase()}s`, namespace, name))
    if (!found.isSet) return [`${kind.toLowerCase()} "${name}" not found`]
    return [reference, ...reference.at('items').items()]
      .map((one) => one.at('key').text)
      .filter(
        (key) =>
          key !== '' && ['data', 'binaryData'].every((map) => found.at(map).child(key).value === undefined),
      )
      .map((key) => `couldn't find key ${key} in ${kind} ${namespace}/${name}`)
  })
}

export const missingFile = (store: Store, pod: Resource): string | undefined => {
  const mounted = containersOf(pod).flatMap((one) =>
    one
      .at('volumeMounts')
      .items()
      .map((mount) => mount.at('name').text),
  )
  return new Field(pod)
    .at('spec.volumes')
    .items()
    .filter((volume) => mounted.includes(volume.at('name').text))
    .flatMap((volume) => [volume, ...volume.at('projected.sources').items()])
    .flatMap((source) => missingIn(store, pod, source, ''))
    .at(0)
}

export const missingVariable = (store: Store, pod: Resource): string | undefined =>
  containersOf(pod)
    .flatMap((container) => [
      ...container
        .at('envFrom')
        .items()
        .flatMap((source) => missingIn(store, pod, source, 'Ref')),
      ...container
        .at('env')
        .items()
        .flatMap((one) => missingIn(store, pod, one.at('valueFrom'), 'KeyRef')),
    ])
    .at(0)

const containersOf = ({ spec }: Resource): readonly Field[] =>
  ['initContainers', 'containers'].flatMap((list) => new Field(spec).at(list).items())
