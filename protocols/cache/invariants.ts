import { type Check, sometimes, type Sometimes } from 'seedbed'
import { PASS } from 'seedbed/check'
import type { KvCommand } from 'seedbed/protocols/state-machines'
import type { Operation } from 'seedbed/history'
import { byOptionsOfServers } from '../common/options-of-servers.js'
import type { CacheAnswerNote, CacheFillNote, CacheLoadNote, InvalidationNote } from './messages.js'
import { type ReadThroughCacheSettings, cacheSettings, type ReadThroughCacheOptions } from './options.js'
import { checkList, conformance, guarantee } from '../common/kinds.js'
import { perIncarnation } from '../common/per-incarnation.js'
import { CLOCK_GRAIN } from '../common/nodes.js'
import { ReadThroughCache } from './read-through-cache.js'

/**
 * Checks that after an invalidation a cache answers with that version or a newer one, as long as it remembers the invalidation.
 * This includes stale answers.
 * @internal
 */
export const freshAfterInvalidation: Check = guarantee(
  perIncarnation(
    'fresh-after-invalidation',
    ['cache-invalidated', 'cache-answer'],
    () => new Map<string, InvalidationNote[]>(),
    (note: InvalidationNote | CacheAnswerNote, invalidations, kind) => {
      const handled = invalidations.get(note.key) ?? []
      if (kind === 'cache-invalidated') {
        invalidations.set(note.key, [...handled, note])
        return undefined
      }
      const { key, version, asked, at } = note as CacheAnswerNote
      const newer = handled.find((one) => one.at < asked && one.version > version)
      if (newer === undefined) return undefined
      return `version ${version} of ${key} was the answer at ${at} ms, although the invalidation of version ${newer.version} had been handled at ${newer.at} ms`
    },
  ),
)

/** Checks that a cache never has more than one running load of a key. @internal */
export const oneLoadAtATime: Check = conformance(
  perIncarnation(
    'one-load-at-a-time',
    ['cache-load'],
    () => new Map<string, number>(),
    ({ key, event }: CacheLoadNote, loads) => {
      const underWay = (loads.get(key) ?? 0) + (event === 'begin' ? 1 : -1)
      loads.set(key, underWay)
      return underWay > 1 ? `${underWay} loads of ${key} run at the same time` : undefined
    },
  ),
)

/**
 * Checks that a key is not loaded for `retryAfter` ms after a failed load, however many readers there are. A store in trouble
 * must not get more work.
 * @internal
 */
export const failedLoadsSpaced = ({ retryAfter }: { readonly retryAfter: number }): Check =>
  conformance(
    perIncarnation(
      'failed-loads-spaced',
      ['cache-load'],
      () => new Map<string, number>(),
      ({ key, event, at, failed }: CacheLoadNote, failures) => {
        if (event === 'end') {
          if (failed) failures.set(key, at)
          else failures.delete(key)
          return undefined
        }
        const since = at - (failures.get(key) ?? -Infinity)
        if (since > retryAfter - CLOCK_GRAIN) return undefined
        return `${key} is loaded again ${since.toFixed(1)} ms after a failed load; the pause must be at least ${retryAfter} ms`
      },
    ),
  )

/**
 * Checks that no answer is older than `ttl` ms, or `staleFor` ms more if the store does not answer. The age counts from the
 * beginning of the load.
 * @internal
 */
export const answersWithinTtl = ({
  ttl,
  staleFor = 0,
}: {
  readonly ttl: number
  readonly staleFor?: number
}): Check =>
  conformance(
    perIncarnation(
      'answers-within-ttl',
      ['cache-load', 'cache-answer'],
      () => new Map<string, { began: number; version?: number; since: number }>(),
      (note: CacheLoadNote | CacheAnswerNote, loads, kind) => {
        const load = loads.get(note.key) ?? { began: note.at, since: note.at }
        loads.set(note.key, load)
        if (kind === 'cache-load') {
          const { event, at, version } = note as CacheLoadNote
          if (event === 'begin') load.began = at
          // The value of a late fill is used only for waiting readers. The value in the cache keeps its age.
          else if (version !== undefined) Object.assign(load, { version, since: load.began })
          return undefined
        }
        const { key, at, stale } = note as CacheAnswerNote
        const age = at - load.since
        const most = ttl + (stale ? staleFor : 0)
        if (age <= most + CLOCK_GRAIN) return undefined
        return `the answer for ${key} was ${age.toFixed(1)} ms old; the limit is ${most} ms`
      },
    ),
  )

/**
 * Checks that entries do not all have the same lifetime. Otherwise entries that were loaded together would expire together, and
 * the store would get all loads at once.
 * @internal
 */
export const expiriesSpread: Check = conformance(
  perIncarnation(
    'expiries-spread',
    ['cache-fill'],
    (): { lifetime: number; times: number } => ({ lifetime: 0, times: 0 }),
    ({ lifetime }: CacheFillNote, last) => {
      last.times = lifetime === last.lifetime ? last.times + 1 : 1
      last.lifetime = lifetime
      if (last.times < EQUAL_IN_A_ROW) return undefined
      return `${EQUAL_IN_A_ROW} entries in a row have a lifetime of ${lifetime} ms: entries that were loaded together expire together`
    },
  ),
)

/** The number of equal lifetimes in a row that cannot be a coincidence. */
const EQUAL_IN_A_ROW = 4

/** The factor by which clocks and messages may extend the lifetime of a value. */
const ALLOWANCE = 1.5

type Done = Operation<KvCommand, unknown>

/**
 * Checks the reads of clients against the history of writes. The value must have been written to this key, and must not have been
 * replaced long before the read: a cache may use an old value for `ttl` and `staleFor` ms. Each write needs a unique value.
 * @internal
 */
export function readsAreRecent(options: ReadThroughCacheOptions = {}): Check {
  const { ttl, staleFor } = cacheSettings(options)
  const most = ALLOWANCE * (ttl + staleFor)
  return {
    name: 'reads-are-recent',
    kind: 'guarantee',
    needsClients: true,
    monitor: () => ({
      end({ history }) {
        const writes = new Map<string, Done[]>()
        for (const operation of history as readonly Done[])
          if (operation.input.f === 'put')
            writes.set(operation.input.key, [...(writes.get(operation.input.key) ?? []), operation])
        for (const read of history as readonly Done[]) {
          const { input, outcome, output, invoked, process } = read
          if (input.f !== 'get' || outcome !== 'ok') continue
          const ofKey = writes.get(input.key) ?? []
          const shown = `${process} read ${JSON.stringify(output)} from ${input.key}`
          const written = ofKey.find((write) => write.input.f === 'put' && write.input.value === output)
          if (output !== null && !(written !== undefined && written.invoked <= read.completed!))
            return {
              verdict: 'fail',
              message: `${shown}, which no client had written there`,
              details: { operations: [read] },
            }
          const since =
            written === undefined ? -Infinity : written.outcome === 'ok' ? written.completed! : Infinity
          const newer = ofKey.find(
            (write) => write.outcome === 'ok' && write.invoked >= since && write.completed! < invoked - most,
          )
          if (newer !== undefined)
            return {
              verdict: 'fail',
              message: `${shown}, which had been replaced ${(invoked - newer.completed!).toFixed(0)} ms before`,
              details: { operations: [newer, read] },
            }
        }
        return PASS
      },
    }),
  }
}

/**
 * Returns the conformance rules of a cache, with or without invalidations.
 *
 * @param options - the limits to check. Default: the options of the running caches
 * @public
 */
export function cacheInvariants(options: ReadThroughCacheOptions = {}): readonly Check[] {
  const make = (settings: ReadThroughCacheSettings): Check[] => [
    oneLoadAtATime,
    failedLoadsSpaced(settings),
    answersWithinTtl(settings),
    ...(settings.jitter > 0 ? [expiriesSpread] : []),
  ]
  const usual = cacheSettings(options)
  if (Object.keys(usual).every((name) => name in options)) return checkList(make(usual))
  return checkList(
    byOptionsOfServers(usual, make, (server: object) => {
      const cache = Object.values(server).find((field) => field instanceof ReadThroughCache)
      return cache && { ...cache['settings'], ...options }
    }),
  )
}

const answered = (name: string, is: (note: CacheAnswerNote) => boolean): Sometimes =>
  sometimes(name, () => ({
    kinds: ['cache-answer'],
    noted: (_node, _kind, note) => is(note as CacheAnswerNote),
  }))

/** Reached when a load is not kept because of an invalidation during the load. @internal */
export const lateFill = sometimes('a load that was invalidated on its way', () => ({
  kinds: ['late-fill'],
  noted: () => true,
}))

/** Reached when an expired value is used because the store does not answer. @internal */
export const staleAnswer = answered('a stale answer while the store does not answer', ({ stale }) => stale)

/** States that a campaign must reach. @internal */
export const cacheSometimes: readonly Sometimes[] = [
  sometimes('an answer from memory', () => {
    const loaded = new Map<string, number>()
    return {
      kinds: ['cache-load', 'cache-answer'],
      noted({ id }, kind, note: CacheLoadNote | CacheAnswerNote) {
        const key = `${id} ${note.key}`
        if (kind === 'cache-load') loaded.set(key, note.at)
        return kind === 'cache-answer' && (note as CacheAnswerNote).asked > (loaded.get(key) ?? Infinity)
      },
    }
  }),
  sometimes('a load that failed', () => ({
    kinds: ['cache-load'],
    noted: (_node, _kind, { failed }: CacheLoadNote) => failed === true,
  })),
]
