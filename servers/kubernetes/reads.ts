import { served } from './admission.js'
import type { ApiServer } from './api-server.js'
import { ApiError, badRequest, expired, notFound } from './errors.js'
import { inGroup } from './events.js'
import { revisionIn } from './parameters.js'
import { keyOf, type Resource } from './resource.js'
import { selector } from './selectors.js'
import { listed, type Store } from './store.js'
import { definitionOf, kindNameOf, type Target } from './target.js'

/** The objects of the cluster at a revision. */
interface Snapshot {
  readonly objects: ReadonlyMap<string, Resource>
  readonly revision: number
}

/**
 * Returns the objects that a read may see: those of the cache if it accepts old data, otherwise the current ones.
 *
 * @throws ApiError when the cache does not reach the revision in time
 */
async function visible(store: Store, server: ApiServer, query: URLSearchParams): Promise<Snapshot> {
  const revision = revisionIn(query)
  if (revision === undefined) return store
  const match =
    query.get('resourceVersionMatch') || (revision > 0 && Number(query.get('limit')) > 0 ? 'Exact' : '')
  if (match !== 'Exact' || revision > store.revision) await server.reach(revision)
  if (match !== 'Exact') return server
  if (revision < store.forgotten) throw expired(revision, store.forgotten)
  return { objects: store.at(revision), revision }
}

/** @throws ApiError when the object does not exist */
export async function read(
  store: Store,
  server: ApiServer,
  target: Target,
  query: URLSearchParams,
): Promise<Resource> {
  const { resource, namespace, name = '' } = target
  const object = (await visible(store, server, query)).objects.get(keyOf(resource, namespace, name))
  if (object === undefined) throw notFound(resource, name)
  return served(store, target, object)
}

/** Returns the snapshot of the first page of a list, and the key of the last object so far. */
function continued(store: Store, token: string): Snapshot & { readonly after: string } {
  const [, digits, after] = /^(\d+) (.+)$/.exec(Buffer.from(token, 'base64url').toString()) ?? []
  if (digits === undefined) throw badRequest('continue key is not valid')
  const revision = Number(digits)
  if (revision < store.forgotten)
    throw new ApiError(
      410,
      'Expired',
      'The provided continue parameter is too old to display a consistent list result.',
    )
  return { objects: store.at(revision), revision, after }
}

/** Returns a list, or one page of it. All pages show the same revision. */
export async function list(
  store: Store,
  server: ApiServer,
  target: Target,
  query: URLSearchParams,
): Promise<object> {
  const { resource, namespace } = target
  const fits = selector(store, target, query)
  const token = query.get('continue') ?? ''
  if (token !== '' && revisionIn(query))
    throw badRequest('specifying resource version is not allowed when using continue')
  const {
    objects,
    revision,
    after = '',
  }: Snapshot & { readonly after?: string } = token === ''
    ? await visible(store, server, query)
    : continued(store, token)
  const key = ({ metadata }: Resource): string => keyOf(resource, metadata.namespace, metadata.name)
  const all = listed(objects, resource, namespace).filter((object) => key(object) > after && fits(object))
  // A cache answers with all objects at once.
  const limit =
    (token === '' && revisionIn(query) === 0 ? 0 : Math.max(0, Number(query.get('limit')))) || Infinity
  if (all.length <= limit) return listOf(store, target, all, revision)
  const isSelected = Boolean(query.get('labelSelector') || query.get('fieldSelector'))
  return listOf(store, target, all.slice(0, limit), revision, {
    continue: Buffer.from(`${revision} ${key(all[limit - 1])}`).toString('base64url'),
    remainingItemCount: isSelected ? undefined : all.length - limit,
  })
}

export function listOf(
  store: Store,
  target: Target,
  items: readonly Resource[],
  revision: number,
  metadata = {},
): object {
  const { known, apiVersion, resource } = target
  return {
    kind:
      definitionOf(store, resource)?.names.listKind ??
      `${kindNameOf(store, target) ?? items[0]?.kind ?? ''}List`,
    apiVersion,
    metadata: {
      resourceVersion: String(revision),
      ...(known === undefined && { continue: '' }),
      ...metadata,
    },
    // As in Kubernetes, objects in lists of its own kinds do not repeat the kind.
    items:
      known === undefined
        ? items.map((item) => served(store, target, item))
        : items
            .map((item) => inGroup(apiVersion, item))
            .map(({ kind: _kind, apiVersion: _version, ...item }) => item),
  }
}
