/** From this seed on, most runs disable stack traces for speed. */
export const FIRST_STACKLESS_SEED = 100

/**
 * Returns whether a seed is first run without stack traces, for speed. If it does not pass, it is repeated with them. Every seventh seed
 * keeps them, as a sample of where servers throw errors. Strategies rotate by seed, and a prime interval samples them all.
 */
export const isStacklessSeed = (seed: number): boolean => seed >= FIRST_STACKLESS_SEED && seed % 7 !== 0
