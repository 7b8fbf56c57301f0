import { NoSuchPage, NotSimulated } from './errors.js'
import { groupOf, type Kind, kindOf, KINDS, WITH_SCALE, WITH_STATUS } from './kinds.js'
import type { Schema } from './schema.js'
import type { Store } from './store.js'

/** The objects that a path names, such as `/apis/apps/v1/namespaces/default/deployments/web/status`. */
export interface Target {
  /** The group and version, such as `apps/v1`. */
  readonly apiVersion: string
  /** The plural name of the kind, with the group of custom resources. */
  readonly resource: string
  /** Undefined for custom resources. */
  readonly known: Kind | undefined
  /** Undefined for objects without a namespace, and for requests about all namespaces. */
  readonly namespace: string | undefined
  readonly name: string | undefined
  /** `status`, `scale` or `eviction`, if the path ends with it. */
  readonly sub: string | undefined
}

/** Paths of Kubernetes that this server does not have. */
const MISSING =
  /^\/(openapi|metrics|logs|openid|\.well-known|apis\/((admissionregistration|apiregistration|authentication|authorization|certificates|flowcontrol\.apiserver|resource)\.k8s\.io|autoscaling\/v1)|(api|apis\/[^/]+)\/[^/]+\/watch)(\/|$)/
const MISSING_KINDS =
  /^(bindings|componentstatuses|csi(drivers|nodes|storagecapacities)|volumeattributesclasses|ipaddresses|servicecidrs)$/
const MISSING_PARTS =
  /^(pods\/(log|exec|attach|portforward|binding|ephemeralcontainers|resize)|(pods|services|nodes)\/proxy|serviceaccounts\/token|namespaces\/finalize)$/

/** Returns the objects that a path names. @throws NoSuchPage when the cluster has no such kind */
export function targetOf(store: Store, path: string): Target {
  if (MISSING.test(path)) throw new NotSimulated(`the path ${path}`)
  const [root, ...rest] = path.split('/').filter(Boolean).map(decodeURIComponent)
  const apiVersion = rest.splice(0, root === 'api' ? 1 : 2).join('/')
  if ((root !== 'api' && root !== 'apis') || rest.length === 0) throw new NoSuchPage()
  // `namespaces/default` is an object itself, `namespaces/default/pods` a list in it.
  const isInside = rest[0] === 'namespaces' && rest.length > 2 && !/^(status|finalize)$/.test(rest[2])
  const namespace = isInside ? rest.splice(0, 2)[1] : undefined
  const [plural, name, sub] = rest
  const known = kindOf(apiVersion, plural)
  const group = groupOf(apiVersion)
  const resource = known === undefined ? `${plural}.${group}` : plural
  const target = { apiVersion, resource, known, namespace, name, sub }
  if (MISSING_PARTS.test(`${resource}/${sub}`)) throw new NotSimulated(`the subresource ${resource}/${sub}`)
  const isOwnGroup = KINDS.some((kind) => groupOf(kind.apiVersion) === group)
  if (isOwnGroup && MISSING_KINDS.test(plural)) throw new NotSimulated(`the resource ${plural}`)
  // In a group that has never had a definition, all custom resources exist.
  const isFree = !isOwnGroup && group.includes('.') && !store.definedGroups.has(group)
  if (rest.length > 3 || !(isFree || exists(store, target)) || !hasPart(store, target)) throw new NoSuchPage()
  return target
}

function exists(store: Store, target: Target): boolean {
  const { known, resource, namespace, name } = target
  if (known === undefined && versionOf(store, target)?.served !== true) return false
  const isNamespaced = known?.namespaced ?? definitionOf(store, resource)?.scope === 'Namespaced'
  return isNamespaced ? namespace !== undefined || name === undefined : namespace === undefined
}

function hasPart(store: Store, target: Target): boolean {
  const { resource, sub } = target
  if (sub === 'status') return hasStatus(store, target)
  if (sub === 'scale') return scalePaths(store, target) !== undefined
  return sub === undefined || (sub === 'eviction' && resource === 'pods')
}

/** The fields of an object that its subresource `scale` shows, such as `.spec.replicas`. */
export interface ScalePaths {
  readonly specReplicasPath: string
  readonly statusReplicasPath: string
  readonly labelSelectorPath?: string
}

/** One version of a kind of custom resources. */
export interface Version {
  readonly name: string
  readonly served?: boolean
  readonly storage?: boolean
  readonly schema?: { readonly openAPIV3Schema?: Schema }
  readonly subresources?: { readonly status?: object; readonly scale?: ScalePaths }
  readonly selectableFields?: readonly { readonly jsonPath: string }[]
}

/** The definition of a kind of custom resources. */
export interface Definition {
  readonly group: string
  readonly scope: string
  readonly names: {
    readonly plural: string
    readonly kind: string
    readonly listKind?: string
    readonly shortNames?: readonly string[]
    readonly categories?: readonly string[]
  }
  readonly versions: readonly Version[]
}

/** Returns the definition of a kind such as `databases.example.com`, if the cluster has one. */
export const definitionOf = (store: Store, resource: string): Definition | undefined =>
  store.get('customresourcedefinitions', undefined, resource)?.spec as Definition | undefined

export const versionOf = (store: Store, { resource, apiVersion }: Target): Version | undefined =>
  definitionOf(store, resource)?.versions.find(({ name }) => name === apiVersion.split('/')[1])

/** Returns the kind of the objects; undefined for custom resources without a definition. */
export const kindNameOf = (store: Store, { known, resource }: Target): string | undefined =>
  known?.kind ?? definitionOf(store, resource)?.names.kind

/** Returns whether a kind has a separate status, which other updates leave alone. */
export function hasStatus(store: Store, target: Target): boolean {
  if (target.known !== undefined) return WITH_STATUS.has(target.resource)
  const version = versionOf(store, target)
  return version === undefined || version.subresources?.status !== undefined
}

/** Returns undefined for kinds without the subresource `scale`. */
export function scalePaths(store: Store, target: Target): ScalePaths | undefined {
  const { known, resource } = target
  if (known === undefined ? definitionOf(store, resource) === undefined : WITH_SCALE.has(resource))
    return { specReplicasPath: '.spec.replicas', statusReplicasPath: '.status.replicas' }
  return versionOf(store, target)?.subresources?.scale
}

/** Returns the target for new objects of a built-in kind. */
export function collectionOf(resource: string, namespace: string | undefined): Target {
  const known = KINDS.find((kind) => kind.resource === resource)!
  return { apiVersion: known.apiVersion, resource, known, namespace, name: undefined, sub: undefined }
}
