/** From this seed on, most runs disable stack traces for speed. */
export const MIN_SEED_WITHOUT_STACK_TRACES = 100

/**
 * Returns whether a seed is first run without stack traces, for speed. If it does not pass, it is repeated with them. Every seventh seed
 * keeps them, as a sample of where servers throw errors. Strategies rotate by seed, and a prime interval samples them all.
 */
export const skipsStackTraces = (seed: number): boolean =>
  seed >= MIN_SEED_WITHOUT_STACK_TRACES && seed % 7 !== 0
