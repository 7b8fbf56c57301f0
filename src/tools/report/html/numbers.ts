// These are apart from `page.ts`, so that the engine of the studio loads no styles.

/** Formats a number with thousands separators. */
export function grouped(value: number): string {
  return String(Math.round(value)).replace(/\B(?=(\d{3})+$)/g, ',')
}

/** Formats a time: to the microsecond, and from 10 s on to the millisecond, or with the precision of `step`, ms. */
export function time(at: number, step?: number): string {
  if (at < 10_000) return `${Math.round(at * 1000) / 1000} ms`
  const digits = step === undefined ? 3 : Math.min(6, Math.max(0, Math.ceil(3 - Math.log10(step))))
  return `${(at / 1000).toFixed(digits)} s`
}

/** Formats a number with a noun: `1 operation`, `3,412 operations`. */
export function counted(count: number, thing: string): string {
  return `${grouped(count)} ${thing}${count === 1 ? '' : 's'}`
}
