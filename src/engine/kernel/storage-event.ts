/** The prefix of trace labels such as `put("term", 6) completes`. Each stage of an asynchronous storage call is simulated by a timer with such a label. */
export const STORAGE_LABEL_PREFIX = 'storage: '

/** Extracts the storage call's label from a timer event's payload; undefined for the user's own timers. */
export const getStorageLabel = (payload: unknown): string | undefined =>
  typeof payload === 'string' && payload.startsWith(STORAGE_LABEL_PREFIX)
    ? payload.slice(STORAGE_LABEL_PREFIX.length)
    : undefined

/** Returns the name of a timer event, without the arguments of a storage call. */
export const getTimerName = (payload: unknown): string =>
  getStorageLabel(payload)?.replace(/\(.*\)/s, '()') ?? String(payload)

/** The name of the `rarely` path on which a storage call takes up to half a second. */
export const STORAGE_STALLS = 'storage stalls'
