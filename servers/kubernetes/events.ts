import { decoded, typeOf } from './decode.js'

/** The names of the fields of an event in `v1`, and in `events.k8s.io/v1`. */
const NAMES = [
  ['involvedObject', 'regarding'],
  ['message', 'note'],
  ['reportingComponent', 'reportingController'],
  ['source', 'deprecatedSource'],
  ['count', 'deprecatedCount'],
  ['firstTimestamp', 'deprecatedFirstTimestamp'],
  ['lastTimestamp', 'deprecatedLastTimestamp'],
]

/** Returns an event in the form of a group, because both groups serve the same events. Other objects stay as they are. */
export function inGroup<T extends { readonly kind: string; readonly apiVersion: string }>(
  apiVersion: string,
  object: T,
): T {
  const type = object.kind === 'Event' && object.apiVersion !== apiVersion && typeOf(apiVersion, 'Event')
  if (!type) return object
  const renamed = Object.entries(object).map(([key, value]) => {
    const names = NAMES.find((pair) => pair.includes(key))
    return [names?.[Number(apiVersion !== 'v1')] ?? key, value] as const
  })
  return decoded(type, { ...Object.fromEntries(renamed), apiVersion }) as T
}
