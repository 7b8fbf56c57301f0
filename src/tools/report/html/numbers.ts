// Number formatting. It is separate from `page.ts`, so that the studio's engine does not bundle the styles.
import { formatThousands } from '../../../engine/input/format-count.js'

/** Rounds a number, and formats it with thousands separators. */
export function formatInteger(value: number): string {
  return formatThousands(Math.round(value))
}

/** Formats a time in ms with microsecond precision. From 10 s on, uses seconds, with the precision of `step` (default: 1 ms). */
export function formatMs(at: number, step?: number): string {
  if (at < 10_000) return `${Math.round(at * 1000) / 1000} ms`
  const digits = step === undefined ? 3 : Math.min(6, Math.max(0, Math.ceil(3 - Math.log10(step))))
  return `${(at / 1000).toFixed(digits)} s`
}
