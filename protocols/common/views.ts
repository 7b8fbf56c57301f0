/** The process of a hosted program or of a cluster's member. */
export interface Hosted {
  readonly exports: unknown
  readonly view?: unknown
}

const HOSTED = Symbol.for('seedbed.hosted')

export const isHosted = (process: object): process is Hosted => HOSTED in process

/** Converts a bigint if a number can hold it exactly. Returns other values unchanged. */
export const asNumber = <T>(value: T): T =>
  typeof value === 'bigint' && Number.isSafeInteger(Number(value)) ? (Number(value) as T) : value

/** Formats a value as JSON, which may contain bigints. */
export const toJson = (value: unknown): string =>
  JSON.stringify(value, (_key, part: unknown) => (typeof part === 'bigint' ? `${part}n` : part))
