/** Chooses the entries of a recording that are requests to the service. */
import { isReading } from '../operation.js'
import type { Entry } from './har.js'

const ASSET_USE =
  /^(image|script|style|stylesheet|font|media|audio|video|track|texttrack|manifest|\w*worker)$/
const ASSET_TYPE = /^(image|font|audio|video)\/|css|javascript|ecmascript|font|wasm|manifest/
const ASSET_PATH = /\.(m?js|css|map|png|jpe?g|gif|webp|avif|svg|ico|woff2?|ttf|webmanifest)$/i
const LOCAL = /^(localhost|127(\.\d+){3}|\[::1\]|0\.0\.0\.0)$|\.localhost$/

/** Names a local host, an IP address, or the last two parts of a domain. */
const siteOf = ({ url: { hostname } }: Entry): string =>
  LOCAL.test(hostname) ? 'local' : /\d$/.test(hostname) ? hostname : hostname.split('.').slice(-2).join('.')

const isAsset = (entry: Entry): boolean =>
  isReading(entry) &&
  (ASSET_USE.test(entry.use) || ASSET_TYPE.test(entry.type) || ASSET_PATH.test(entry.url.pathname))

/** Returns whether the browser has sent a request by itself, or keeps its connection open. */
const isOfBrowser = ({ method, status, type, headers, url }: Entry): boolean =>
  ['OPTIONS', 'CONNECT'].includes(method) ||
  status === 101 ||
  (method === 'GET' && type.includes('event-stream')) ||
  url.searchParams.has('EIO') ||
  'next-router-prefetch' in headers ||
  /prefetch/.test(headers['sec-purpose'] ?? headers.purpose ?? '')

/** Returns the origins of the service: those of one site that are no login provider, and serve more than pages. */
function ownOrigins(entries: readonly Entry[]): Set<string> {
  const providers = entries
    .filter(({ url }) => ['client_id', 'response_type'].every((name) => url.searchParams.has(name)))
    .filter(({ url }) => !url.searchParams.get('redirect_uri')?.startsWith(url.origin))
    .map(({ url }) => url.origin)
  const all = entries.filter(({ url }) => !providers.includes(url.origin))
  const writes = all.filter((entry) => !isReading(entry) && entry.use !== 'ping')
  const scores = new Map(writes.map((entry) => [siteOf(entry), siteOf(entry) === 'local' ? Infinity : 0]))
  // Trackers get writing requests too, but the user has opened none of their pages.
  for (const entry of all.filter((one) => scores.has(siteOf(one))))
    scores.set(siteOf(entry), scores.get(siteOf(entry))! + weightOf(entry))
  const [site] = [...scores].sort(([, a], [, b]) => b - a).at(0) ?? []
  const used = [...writes, ...all.filter(({ type }) => type.includes('json'))]
  return new Set(used.filter((entry) => siteOf(entry) === site).map(({ url }) => url.origin))
}

const weightOf = ({ method, type, headers }: Entry): number =>
  method === 'GET' && type.includes('html') && headers['sec-fetch-dest'] !== 'iframe' ? 1000 : 1

/** Returns the requests to the service, and the numbers of the others by their kind. */
export function selected(entries: readonly Entry[]): { own: Entry[]; leftOut: Map<string, number> } {
  const leftOut = new Map<string, number>()
  let own = [...entries]
  const leave = (kind: string, isLeft: (entry: Entry) => boolean): void => {
    const rest = own.filter((entry) => !isLeft(entry))
    if (rest.length < own.length) leftOut.set(kind, own.length - rest.length)
    own = rest
  }
  leave('for assets', isAsset)
  leave('for preflights, prefetches or streams', isOfBrowser)
  leave('without an answer', ({ status }) => status < 200)
  const origins = ownOrigins(own)
  leave('to other hosts', ({ url }) => !origins.has(url.origin))
  const lost = own.filter(({ hidesWrite }) => hidesWrite).length
  if (lost > 0)
    leftOut.set('that Safari has not saved, because they were redirected (record with another browser)', lost)
  const seen = new Set<string>()
  leave('that repeat a read', (entry) => {
    if (!isReading(entry)) seen.clear()
    const key = isReading(entry) && `${entry.url.href} ${entry.status} ${entry.answer().text}`
    return key !== false && seen.size === seen.add(key).size
  })
  return { own, leftOut }
}
