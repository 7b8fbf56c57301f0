import type { ShrinkCandidate } from './candidate-runner.js'

/** The lists of a plan that mean the same whether they are empty or absent. */
const OPTIONAL_PLAN_ARRAYS = new Set(['overrides', 'delays', 'losses'])

/** Returns a cache key that is equal for candidates that differ only in field order, or in fields without an effect. */
export function getCandidateKey({ seed, parameters, plan }: ShrinkCandidate): string {
  const counts = ([name, value]: [string, unknown]): boolean =>
    value !== undefined &&
    name !== 'chanceOf' &&
    !(OPTIONAL_PLAN_ARRAYS.has(name) && (value as unknown[]).length === 0)
  const fields = Object.entries(plan)
    .filter(counts)
    .sort(([a], [b]) => (a < b ? -1 : 1))
  return hashToKey(JSON.stringify([plan.chanceOf ?? seed, parameters, fields]))
}

/** Returns a string of a candidate's array lengths, duration and seed. Equal candidates get equal strings, which are cheaper than cache keys. */
export function getSizeKey({ seed, plan }: ShrinkCandidate): string {
  const { faults, operations, delays, losses, overrides, duration, chanceOf = seed } = plan
  const lengths = [faults, operations, delays, losses, overrides].map((list) => list?.length ?? 0)
  return [...lengths, duration, chanceOf].join(' ')
}

/** The factors of two hashes with 32 bits each. */
const HASH_PRIMES = [0x9e3779b1, 0x85ebca6b] as const

/**
 * Hashes a long string to a short key. Plans are long, and thousands of them are cached. A collision of two 64-bit keys is
 * practically impossible.
 */
export function hashToKey(text: string): string {
  let low = text.length
  let high = ~text.length
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i)
    low = mixHash(low ^ code, HASH_PRIMES[0])
    high = mixHash(high ^ code, HASH_PRIMES[1])
  }
  return `${low} ${high}`
}

function mixHash(word: number, prime: number): number {
  const product = Math.imul(word, prime)
  return product ^ (product >>> 15)
}
