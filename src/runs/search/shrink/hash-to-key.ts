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
