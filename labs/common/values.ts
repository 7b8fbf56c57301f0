/** Texts that a test for truth, trimming, splitting or parsing would change. */
export const TEXTS: readonly string[] = ['', '0', ' ', 'null', 'a,b', ' Two words: "ä"\n', 'long'.repeat(300)]

/** Numbers that a test for truth or rounding would change. Their sums are exact. */
export const NUMBERS: readonly number[] = [0, 2.5, -7, 0.125, 2 ** 40 + 1, -1]

/** Values of all simple types, except null. */
export const VALUES: readonly unknown[] = ['', 0, false, '0', true, -2.5, 'null', ' Two words: "ä"\n']

/** Keys that contain each other, or differ only slightly. */
export const KEYS: readonly string[] = ['k10', 'k1', 'K1', 'k 1', '1', '01', '']

/** Growing terms, ballots, views and versions. Each pair has the opposite order as texts. */
export const STEPS: readonly (readonly [number, number])[] = [
  [9, 10],
  [99, 100],
  [99_999, 100_000],
  [9_999_999_999, 10_000_000_000],
]

/** Returns the numbers from `count` down to 1. Ids with these numbers are parts of earlier ones: `t1` follows `t10`. */
export const countdown = (count: number): number[] => Array.from({ length: count }, (_, i) => count - i)

/** Returns a value as it is written in a message of the lab. */
export function shown(value: unknown): string {
  const text = JSON.stringify(value) ?? 'undefined'
  return text.length > 60 ? `${text.slice(0, 60)}…` : text
}
