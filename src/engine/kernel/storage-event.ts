/** A step of an asynchronous storage call is a timer. Its trace event has a label, such as `put("term", 6) completes`, after this prefix. */
export const STORAGE_EVENT = 'storage: '

/** Returns the label in the payload of a timer event; undefined for a timer of the user. */
export const storageLabelOf = (payload: unknown): string | undefined =>
  typeof payload === 'string' && payload.startsWith(STORAGE_EVENT)
    ? payload.slice(STORAGE_EVENT.length)
    : undefined

/** Returns the name of a timer event, without the arguments of a storage call. */
export const timerNameOf = (payload: unknown): string =>
  storageLabelOf(payload)?.replace(/\(.*\)/s, '()') ?? String(payload)

/** The name of the rare path on which a storage call takes up to half a second. */
export const STORAGE_STALLS = 'storage stalls'
