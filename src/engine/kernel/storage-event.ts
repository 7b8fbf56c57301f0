/** Marks the internal timers that simulate the latency of asynchronous storage calls, as in the trace label `storage: put("term", 6) completes`. */
export const STORAGE_LABEL_PREFIX = 'storage: '

/** Returns the description of the storage call whose latency a timer event simulates; undefined for the user's own timers. */
export const getStorageLabel = (payload: unknown): string | undefined =>
  typeof payload === 'string' && payload.startsWith(STORAGE_LABEL_PREFIX)
    ? payload.slice(STORAGE_LABEL_PREFIX.length)
    : undefined

/** Returns a timer event's name. For a simulated storage call, it drops the arguments: `put("term", 6) completes` becomes `put() completes`. */
export const getTimerName = (payload: unknown): string =>
  getStorageLabel(payload)?.replace(/\(.*\)/s, '()') ?? String(payload)

/** The name, as passed to `rarely()`, of the seed-enabled behaviour that makes some storage calls take up to half a second. */
export const STORAGE_STALLS = 'storage stalls'
