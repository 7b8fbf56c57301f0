// These are apart from `page.ts`, so that the engine of the studio loads no styles.
import { formatThousands } from '../../../engine/input/format-count.js'

/** Rounds a number, and formats it with thousands separators. */
export function grouped(value: number): string {
  return formatThousands(Math.round(value))
}

/** Formats a time: to the microsecond, and from 10 s on to the millisecond, or with the precision of `step`, ms. */
export function time(at: number, step?: number): string {
  if (at < 10_000) return `${Math.round(at * 1000) / 1000} ms`
  const digits = step === undefined ? 3 : Math.min(6, Math.max(0, Math.ceil(3 - Math.log10(step))))
  return `${(at / 1000).toFixed(digits)} s`
}
