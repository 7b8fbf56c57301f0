import type { ServerResponse } from 'node:http'
import { isDeepStrictEqual } from 'node:util'
import type { ApiServer } from './api-server.js'
import { served } from './admission.js'
import { expired } from './errors.js'
import { isOn, revisionIn } from './parameters.js'
import type { Event, Resource } from './resource.js'
import { selector } from './selectors.js'
import { listed, type Store } from './store.js'
import { kindNameOf, targetOf } from './target.js'

/** The time between two bookmarks, which tell a client the last revision, ms. */
const BOOKMARKS = 60_000
/** A watch without `timeoutSeconds` ends after this time or up to twice as long, s. */
const LONGEST = 1800
/** The time between a change of a definition and the end of its watches, ms. */
const TEARDOWN = 1000

/** Returns the time until the watch ends with 410 Gone, ms, if it loses the event with this revision. */
export type Loses = (revision: number) => number | undefined

/** Sends changes of objects to a client until one of them ends the connection. */
export async function watch(
  server: ApiServer,
  store: Store,
  url: URL,
  response: ServerResponse,
  loses: Loses,
): Promise<void> {
  const { searchParams: query, pathname } = url
  const target = targetOf(store, pathname)
  const { resource, namespace } = target
  const asked = revisionIn(query)
  // Only version 0 accepts the objects of an outdated cache.
  const source = asked === 0 ? server : store
  const from = asked || source.revision
  const fits = selector(store, target, query)
  const isWanted = ({ metadata }: Resource): boolean =>
    namespace === undefined || metadata.namespace === namespace
  /** Set after a lost event. The client gets nothing more until this timer ends the watch. */
  let gap: NodeJS.Timeout | undefined
  const line = (type: string, object: object): string => `${JSON.stringify({ type, object })}\n`
  const send = (type: string, object: object): void => {
    if (gap === undefined && !response.writableEnded) response.write(line(type, object))
  }
  const isLost = (revision: number): boolean => {
    const time = gap === undefined ? loses(revision) : undefined
    if (time !== undefined)
      gap = setTimeout(() => response.end(line('ERROR', expired(from, revision).status)), time)
    return gap !== undefined
  }

  response.writeHead(200, { 'content-type': 'application/json' })
  response.flushHeaders()
  if (asked && from < store.forgotten) {
    send('ERROR', expired(from, store.forgotten).status)
    return void response.end()
  }
  const opened = store.revision
  /** An object that no longer fits the selector counts as deleted. */
  const sendEvent = ({ type, resource: changed, object, before, revision }: Event): void => {
    const isDefinition = changed === 'customresourcedefinitions' && object.metadata.name === resource
    // A server sets a kind up again when its definition changes, which ends its watches.
    if (
      isDefinition &&
      revision > opened &&
      before &&
      (type === 'DELETED' || !isDeepStrictEqual(before.spec, object.spec))
    )
      setTimeout(() => response.end(), TEARDOWN)
    if (changed !== resource || !isWanted(object)) return
    const had = before !== undefined && fits(before)
    const has = type !== 'DELETED' && fits(object)
    if (!(has || had) || isLost(revision)) return
    const shown = has
      ? object
      : { ...before!, metadata: { ...before!.metadata, resourceVersion: String(revision) } }
    send(has ? (had ? 'MODIFIED' : 'ADDED') : 'DELETED', served(store, target, shown))
  }
  if (!asked)
    for (const object of listed(source.objects, resource, namespace))
      if (isWanted(object) && fits(object)) send('ADDED', served(store, target, object))
  const bookmark = (): void =>
    send('BOOKMARK', {
      kind: kindNameOf(store, target) ?? '',
      apiVersion: target.apiVersion,
      metadata: { resourceVersion: String(Math.max(from, server.revision)) },
    })
  const stop = server.watch(from, sendEvent)
  const bookmarks = isOn(query, 'allowWatchBookmarks') ? setInterval(bookmark, BOOKMARKS) : undefined
  const seconds = Number(query.get('timeoutSeconds')) || LONGEST * (1 + store.random())
  const end = setTimeout(() => response.end(), seconds * 1000)
  // One more bookmark comes 2 s before the end.
  const last = bookmarks && seconds > 2 ? setTimeout(bookmark, (seconds - 2) * 1000) : undefined
  response.on('close', () => {
    stop()
    clearInterval(bookmarks)
    clearTimeout(end)
    clearTimeout(last)
    clearTimeout(gap)
  })
}
