/** Shortens texts and durations for messages and reports. */

/** Returns at most `most` characters of a text. A shortened text ends with `mark`. */
export const truncate = (text: string, most: number, mark = '…'): string =>
  text.length > most ? text.slice(0, most - mark.length) + mark : text

/** Formats a duration as a whole number of one unit. */
export function formatDuration(ms: number): string {
  const [size, unit] =
    ms < 2000 ? [1, 'ms'] : ms < 120_000 ? [1000, 's'] : ms < 7_200_000 ? [60_000, 'min'] : [3_600_000, 'h']
  return `${Math.round(ms / size)} ${unit}`
}

export function formatRemainingTime(seconds: number): string {
  if (seconds < 100) return `${Math.ceil(seconds)} s`
  return seconds < 6_000 ? `${Math.round(seconds / 60)} min` : `${(seconds / 3_600).toFixed(1)} h`
}

/** Formats a time in ms with microsecond precision. From 10 s on, uses seconds, with the precision of `step` (default: 1 ms). */
export function formatMs(at: number, step = 1): string {
  if (at < 10_000) return `${Math.round(at * 1000) / 1000} ms`
  const digits = [1000, 100, 10, 1, 0.1, 0.01].filter((size) => step < size).length
  return `${(at / 1000).toFixed(digits)} s`
}
